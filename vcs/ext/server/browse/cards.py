"""Describe conflicts for the page: the choices of each, and what each choice gives."""

import logging
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache

from pyvcs.conflicts import open_conflicts
from pyvcs.conflicts.current_content import CurrentContents
from pyvcs.conflicts.describe import ConflictDetails, describe_conflicts
from pyvcs.conflicts.former_keys import former_key
from pyvcs.conflicts.messages import conflict_location, reopened_sentence
from pyvcs.conflicts.plan_resolutions import chosen_content, conflict_file_of
from pyvcs.conflicts.planned_files import CommittedFiles, PlannedFiles, UnmarkedFiles
from pyvcs.errors import RevisionUnknown
from pyvcs.ext.live.choices import resolution_of_choice, side_numbers, still_fits
from pyvcs.ext.live.document_conflicts import in_file_json, list_names, side_excerpt
from pyvcs.ext.server.browse.answered import rival_answers
from pyvcs.ext.server.browse.files import file_changes, hunks, preview
from pyvcs.ext.server.browse.merging import in_worktree_json
from pyvcs.ext.server.browse.rows import present_header, row_json
from pyvcs.ext.server.browse.table_views import diff_json, dropped_json
from pyvcs.ext.server.browse.tables import rows_below
from pyvcs.ext.server.browse.typed import accepts_text, table_header, typed_content
from pyvcs.ext.server.documents import Documents, path_json
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict, TableCause
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.origins import commit_origin
from pyvcs.merge.conflicts.value_hunks import decode_content
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.result import ConflictKind, Suggestion
from pyvcs.merge.table.named_rows import text_of
from pyvcs.merge.table.preamble import first_header
from pyvcs.objects.oid import Oid
from pyvcs.queries.diff import diff_commits, with_renames
from pyvcs.queries.pathspec import Pathspec
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica

_log = logging.getLogger(__name__)


def cards_of(
    documents: Documents, selected: Sequence[OpenConflict], commit: Oid | None
) -> dict[OpenConflict, dict[str, Json]]:
    """Describe some conflicts of a commit, or else of the working tree."""
    replica = documents.replica
    files = UnmarkedFiles(replica) if commit is None else CommittedFiles(replica, commit)
    current = CurrentContents(files)
    answers = rival_answers(replica, commit, selected) if commit else {}
    cards: dict[OpenConflict, dict[str, Json]] = {}
    for path in {conflict.path for conflict in selected}:
        in_file = [conflict for conflict in selected if conflict.path == path]
        try:
            described = describe_conflicts(replica, in_file, commit)
            for each, details in zip(in_file, described, strict=True):
                cards[each] = _conflict(documents, files, current, details, answers.get(each, ()))
        except Exception:  # noqa: BLE001 - Whatever it is, you can still resolve the other files.
            _log.exception("cannot show the conflicts in %r", path_json(path))
            cards |= {each: _without_sides(each) for each in in_file}
    return cards


def _with_writers(
    replica: Replica, details: ConflictDetails, commits: Sequence[Oid]
) -> ConflictDetails:
    """Return a conflict as if some commits had written its sides."""
    hunk = details.conflict.hunk
    stored, shown = [], []
    for side, described, commit in zip(hunk.sides, details.sides, commits, strict=True):
        stored.append(replace(side, origins=(commit_origin(replica.store, commit),)))
        shown.append(replace(described, commit=commit))
    conflict = replace(details.conflict, hunk=replace(hunk, sides=tuple(stored)))
    return replace(details, conflict=conflict, sides=tuple(shown))


def _without_sides(conflict: OpenConflict) -> dict[str, Json]:
    """Return what a card needs at least. That has nothing to choose from."""
    return {
        "id": conflict.hunk.id,
        "fingerprint": conflict.fingerprint,
        "path": path_json(conflict.path),
        "pointer": conflict.pointer,
        "kind": conflict.kind.value,
        "message": f"This page can't show {conflict_location(conflict)}. Run `pyvcs conflicts`.",
        "sides": [],
    }


def cards_in_merge(
    documents: Documents, selected: Sequence[OpenConflict], draft: Oid
) -> dict[OpenConflict, dict[str, Json]]:
    """Describe conflicts of a merge in progress, from its draft as far as that is up to date.

    The draft lacks the conflicts that a key or a cell has narrowed. It also has the old columns
    of a table from which another choice has removed one.
    """
    replica = documents.replica
    in_draft, on_disk = CommittedFiles(replica, draft), UnmarkedFiles(replica)

    @cache
    def has_other_columns(path: bytes) -> bool:
        if format_of(path) != "table" or not (content := on_disk.read(path)):
            return False
        return first_header(content, ()) != first_header(in_draft.read(path) or b"", ())

    listed = open_conflicts.conflicts_in_commit(replica, draft)
    current = {each for each in listed if not has_other_columns(each.path)}
    cards = cards_of(documents, [each for each in selected if each in current], draft)
    cards |= cards_of(documents, [each for each in selected if each not in current], None)
    return {each: card | in_worktree_json(documents.replica, each) for each, card in cards.items()}


def cards_of_narrowed(
    documents: Documents, committed: Sequence[OpenConflict]
) -> dict[OpenConflict, dict[str, Json]]:
    """Describe what is left of those `committed` conflicts that the owner has resolved in part.

    `resolve --pointer` writes the chosen cell into all sides, but only in the working tree.
    """
    if not committed:
        return {}
    replica = documents.replica
    scan = WorktreeScan(replica, replica.refs.position.commit)
    by_id = {(each.file, each.hunk.id): each for each in committed}
    narrowed = {
        now: old
        for now in open_conflicts.conflicts_in_worktree(scan)
        if (old := by_id.get((now.file, now.hunk.id))) and now.fingerprint != old.fingerprint
    }
    return {narrowed[now]: card for now, card in cards_of(documents, list(narrowed), None).items()}


def resolution_of(
    files: PlannedFiles, details: ConflictDetails, take: Json
) -> bytes | Suggestion | None:
    """Return the resolution for the `take` of a request. Raises Usage if there is none."""
    if isinstance(take, dict):
        return typed_content(files, details.conflict, take)
    return resolution_of_choice(files, details, take)


def _conflict(
    documents: Documents,
    files: PlannedFiles,
    current: CurrentContents,
    details: ConflictDetails,
    answers: Sequence[Oid],
) -> dict[str, Json]:
    conflict = details.conflict
    file = conflict_file_of(files, conflict)
    stored = table_header(file, conflict)
    header = stored and present_header(details, stored)

    def content_json(content: bytes, rows: bytes = b"") -> dict[str, Json]:
        shape = _content(files, file, conflict, details.to_show(content))
        if header and "text" in shape:
            found = rows_below(header, conflict.path, rows or content) or []
            shape["rows"] = [list(row.cells) for row in found]
        return shape

    def fits_json(take: Json) -> dict[str, Json]:
        return {"fits": still_fits(files, current, details, take)}

    # No conflict file has such a conflict, so it only tells who chose the sides of a reopened one.
    credited = _with_writers(documents.replica, details, answers) if answers else details
    sides = [
        _side(documents, credited, number)
        | content_json(details.sides[number - 1].content, details.sides[number - 1].rows)
        | fits_json(number)
        for number in side_numbers(details)
    ]
    # A typed value replaces a later edit, but typed lines are merged with it, as a side is.
    text_fits = conflict.form is ConflictForm.VALUES or any(side["fits"] for side in sides)
    is_cut = any(side.get("cut") for side in sides)
    is_shown_whole = not (is_cut or details.is_about_lookalikes)
    shape: dict[str, Json] = {
        **_without_sides(conflict),
        "state": current.state(conflict),
        "message": details.sentence,
        "records": list(details.records),
        **in_file_json(details),
        "lists": list_names(details),
        "sides": list(sides),
        "lookalikes": details.is_about_lookalikes,
        # A typed value would also replace what isn't shown.
        "accepts_text": accepts_text(file, conflict) and is_shown_whole and text_fits,
    }
    if answers:
        shape |= {"message": reopened_sentence(credited.conflict), "reopened": True}
    if current.is_edited(conflict):
        shape["current"] = content_json(conflict.readable(current.of(conflict) or b""))
    if edit := _edit_against_deletion(documents, files, details):
        shape["edit"] = edit
    if problem := conflict.table_problem:
        shape["cause"] = problem.cause.value
        if problem.cause is TableCause.DROPPED_COLUMN:
            shape["removal"] = {"side": problem.actor + 1, "columns": len(problem.about)}
    if stored and header and not is_cut:
        shape |= row_json(files, conflict, stored=stored, present=header)
        if "row_columns" in shape and text_fits:  # Unlike lines, a row needn't be in UTF-8.
            shape["accepts_text"] = True
        shape["columns"] = list(header.cells)
        shape["key"] = list(_key_of_rows(details))
    is_renamed = conflict.kind in (ConflictKind.RENAME_RENAME, ConflictKind.RENAME_DELETE)
    is_about_content = conflict.form in (
        ConflictForm.VALUES,
        ConflictForm.LINES,
        ConflictForm.FILES,
    )
    is_new_document = conflict.pointer == "" and not conflict.hunk.base
    is_new_file = conflict.kind is ConflictKind.ADD_ADD or is_new_document
    if is_renamed or (is_about_content and not is_new_file and not conflict.is_only_moved):
        shape["base"] = content_json(details.base, details.base_rows) | fits_json("base")
    if details.may_keep_both or details.is_about_lookalikes:
        both = chosen_content(files, conflict, "both", details.ours)
        shape["both"] = content_json(both or b"") | fits_json("both")
    if guess := details.suggestion:
        suggested = _value(guess.value) | fits_json("suggestion")
        shape["suggestion"] = {"name": guess.name, "why": guess.why, **suggested}
    return shape


def _edit_against_deletion(
    documents: Documents, files: PlannedFiles, details: ConflictDetails
) -> Json:
    """Return what has changed in a file that the other side has deleted, or else None."""
    conflict, replica = details.conflict, documents.replica
    is_deleted = conflict.kind in (ConflictKind.MODIFY_DELETE, ConflictKind.RENAME_DELETE)
    writers = [side.commit for side in details.sides if side.commit]
    if not is_deleted or len(writers) != 2 or files.commit is None:
        return None
    names = Pathspec(frozenset(filter(None, (conflict.path, conflict.hunk.base))))
    for base in replica.history.merge_bases(writers[:1], writers[1:]):
        if replica.history.is_ancestor(base, files.commit):  # Otherwise, it may be private.
            for file in with_renames(diff_commits(replica, base, files.commit, names)):
                if file.path == conflict.path and not file.has_same_content:
                    return file_changes(replica.store, file)
    return None


def _side(documents: Documents, details: ConflictDetails, number: int) -> dict[str, Json]:
    """Return who wrote a side. A visitor isn't the person whose side this repository calls ours."""
    index = number - 1
    side = details.sides[index]
    origins = details.conflict.hunk.sides[index].origins
    shape: dict[str, Json] = {
        "take": number,
        "yours": documents.rights.is_owner and details.is_called_ours and index == details.ours,
        "authors": [{"name": origin.author, "machine": origin.machine} for origin in origins],
    }
    if (old_key := former_key(documents.replica.store, details, index)) is not None:
        shape["renamed_from"] = old_key
    if side.cells:
        shape["table"] = diff_json(side.cells)
    if side.dropped:
        shape["drops"] = dropped_json(side.dropped)
    if side.commit:
        with suppress(RevisionUnknown):  # A conflict file can name a commit of a private branch.
            shape["commit"] = documents.commit_json(documents.commit(str(side.commit)))
    return shape


def _key_of_rows(details: ConflictDetails) -> Sequence[str]:
    """Return the declared or guessed columns by which the sides' rows were matched, if any."""
    return next((side.cells.new.key_names for side in details.sides if side.cells), ())


def _content(
    files: PlannedFiles, conflict_file: ConflictFile, conflict: OpenConflict, content: bytes
) -> dict[str, Json]:
    """Return the `value`, `lines`, `file` or `path` of a resolution; nothing if it removes."""
    value = decode_content(conflict.form, content)
    if not isinstance(value, bytes):
        return _value(value)
    if conflict.form in (ConflictForm.LINES, ConflictForm.FILES):
        return _lines(conflict_file, conflict, content)
    if conflict.form is ConflictForm.PATHS and content == conflict.hunk.shown:
        content = conflict.path  # This choice leaves the file where it has moved since the merge.
    shape: dict[str, Json] = {"path": path_json(content)}
    is_version = conflict.kind in (ConflictKind.COPY, ConflictKind.MODIFY_DELETE)
    if is_version and (file := files.file(content)):
        shape["file"] = preview(files.replica.store, content, file)
    return shape


def _lines(file: ConflictFile, conflict: OpenConflict, content: bytes) -> dict[str, Json]:
    """Return the `lines` to show. Unless they are `cut`, add their `text`."""
    shape = hunks(side_excerpt(file, conflict.hunk, content))
    if not shape["cut"]:
        shape["text"] = text_of(content).removeprefix("\ufeff")
    return shape


def _value(value: SideValue) -> dict[str, Json]:
    return {} if value is ABSENT else {"value": value}
