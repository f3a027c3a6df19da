"""Refuse a side of stored conflicts that would drop undisputed edits. `side_cost` decides that."""

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from itertools import islice

from pyvcs.conflicts.choose_sides import by_same_writer
from pyvcs.conflicts.describe import with_copy_origins
from pyvcs.conflicts.file_rules import rules_of_file
from pyvcs.conflicts.open_conflicts import command_to_declare, command_to_resolve
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.conflicts.side_commits import SideCommits
from pyvcs.errors import WouldDropEdits
from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.layout_hunks import layout_question
from pyvcs.merge.conflicts.value_hunks import decode_value, document_value
from pyvcs.merge.display.dropped_cards import dropped_cards
from pyvcs.merge.file.cards_in_lines import keep_cards
from pyvcs.merge.file.merged_file import FileConflict
from pyvcs.merge.file_format import BY_VALUE, MAX_MERGE_BYTES, format_of
from pyvcs.merge.json.items.renumbered_records import are_renumbered
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.suggestions.new_identity import Key
from pyvcs.merge.suggestions.side_cost import Choice, Parts, side_cost
from pyvcs.merge.versions import Versions
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, file_at
from pyvcs.paths.path_text import in_quotes, key_text
from pyvcs.refs.ref_codec import decode_position
from pyvcs.replica import Replica
from pyvcs.worktree.conflict_notes import CONFLICT_NOTES
from pyvcs.worktree.edited_conflict_files import MAX_OPERATIONS


def check_sides(
    files: PlannedFiles, file: ConflictFile, chosen: Mapping[OpenConflict, bytes]
) -> None:
    """Raise WouldDropEdits if the sides `chosen` in one conflict `file` drop unrelated edits."""
    sides = {
        conflict: content
        for conflict, content in chosen.items()
        if content in conflict.hunk.contents and conflict.kind is not ConflictKind.ADD_ADD
    }
    for choice in _choices(files, file, sides) if sides else ():
        if cost := side_cost(choice):
            # `resolve --identity` can only merge two sides again.
            key = next(iter(cost.keys.values()), ()) if file.max_sides == 2 else ()
            raise refusal(choice.path, cost.message, "to drop these edits", key)


def check_cards_in_lines(
    files: PlannedFiles, chosen: Mapping[OpenConflict, bytes], before: bytes
) -> None:
    """Raise WouldDropEdits if some sides have lost or doubled a card of a document in `files`.

    That happens if the card has moved into or out of their lines since the merge.
    """
    sides = [conflict for conflict, content in chosen.items() if content in conflict.hunk.contents]
    if not sides:
        return
    path = sides[0].path
    after = [files.read(path) or b""]
    is_document = merge_format(path, rules_of_file(files.replica, files.commit, path)) in BY_VALUE
    if not is_document or keep_cards([before], after):
        return
    originals = {text for conflict in sides for text in _originals(files, conflict)}
    if len(originals) > 2 and not keep_cards([before, *originals], after):  # both sides, and a base
        raise refusal(path, "this side would lose or duplicate a card that has moved")


def _choices(
    files: PlannedFiles, file: ConflictFile, sides: Mapping[OpenConflict, bytes]
) -> Iterator[Choice]:
    """Yield the chosen sides against the first of the rejected ones, against the second, etc."""
    first = next(iter(sides))
    choice = Choice(first.path, rules_of_file(files.replica, files.commit, first.path))
    if first.form is ConflictForm.COPY:
        yield choice._replace(parts=_whole_versions(files, first, sides[first]))
        return
    if first.form is ConflictForm.PATHS or _is_about_layout(first.path, file):
        return
    for rank in range(max(len(conflict.hunk.sides) for conflict in sides) - 1):
        versions = {each: _against(each.hunk, content, rank) for each, content in sides.items()}
        if first.form is ConflictForm.VALUES:
            yield _with_values(choice, files, file, versions)
        else:
            by_id = {conflict.hunk.id: texts for conflict, texts in versions.items()}
            index = first.hunk.contents.index(sides[first])
            others = {}
            for hunk in (hunk for hunk in file.hunks if hunk.id not in by_id):
                same = by_same_writer(files.replica, hunk.sides, first.hunk.sides[index])
                content = same[0].content if same else hunk.content_or_last(index)
                others[hunk.id] = _against(hunk, content, rank)
            yield choice._replace(
                parts=_parts(file, by_id),
                everywhere=_parts(file, others | by_id),
                originals=_originals(files, first),
            )


def _originals(files: PlannedFiles, conflict: OpenConflict) -> Iterator[bytes]:
    """Yield the file as the writers of the sides have committed it, and as they found it."""
    replica, store = files.replica, files.replica.store
    commits = SideCommits(replica, files.commit, conflict.path)
    writers = [oid for side in conflict.hunk.sides for oid in commits.writers(side)]
    bases = replica.history.merge_bases(writers[:1], writers[1:]) if writers[1:] else ()
    for oid in (*writers, *bases):
        if text := _text(files, file_at(store, store.commit(oid).tree, conflict.path)):
            yield text


def _text(files: PlannedFiles, file: File | None) -> bytes:
    is_file = file is not None and file.mode.is_file
    return (file and is_file and files.replica.store.blob_up_to(file.oid, MAX_MERGE_BYTES)) or b""


def _parts(file: ConflictFile, by_id: Mapping[str, Versions[bytes]]) -> Parts:
    return [
        part if isinstance(part, bytes) else by_id.get(part.id, part.shown) for part in file.parts
    ]


def _is_about_layout(path: bytes, file: ConflictFile) -> bool:
    """Return whether a side only answers a question about columns or order, and keeps all rows."""
    return format_of(path) == "table" and layout_question(file) is not None


def _against(hunk: ConflictHunk, taken: bytes, rank: int) -> Versions[bytes]:
    rejected = list(hunk.contents)
    rejected.remove(taken)
    return Versions(hunk.base, taken, rejected[min(rank, len(rejected) - 1)])


def _with_values(
    choice: Choice,
    files: PlannedFiles,
    file: ConflictFile,
    versions: Mapping[OpenConflict, Versions[bytes]],
) -> Choice:
    decoded = {conflict: texts.map(decode_value) for conflict, texts in versions.items()}
    values = [
        FileConflict(conflict.kind, conflict.pointer, *sides)
        for conflict, sides in decoded.items()
        # Otherwise, we needn't parse the document.
        if are_renumbered(sides) or dropped_cards(conflict.kind, "", sides)
    ]
    if not values:
        return choice
    document = document_value(choice.path, files.read(choice.path) or b"", file.format)
    return choice._replace(values=values, document=document)


def _whole_versions(files: PlannedFiles, copy: OpenConflict, taken: bytes) -> Parts:
    """Return the versions of a file that has a conflict copy, or nothing if one is unknown."""
    store = files.replica.store
    bases = _bases_of_copy(files.replica, files.commit, copy) if files.commit else ()
    if not bases:
        return []
    base = file_at(store, store.commit(bases[0]).tree, copy.path)
    rejected = copy.file if taken == copy.path else copy.path
    texts = Versions(base, files.file(taken), files.file(rejected)).map(partial(_text, files))
    return [texts] if all(texts) else []


def _bases_of_copy(replica: Replica, commit: Oid, copy: OpenConflict) -> Sequence[Oid]:
    """Return the commits that a copy was merged from. Unlike other conflicts, it stores no base."""
    store, merging = replica.store, replica.refs.merging
    if merging and merging.draft == commit and merging.todo:
        picked = merging.todo[0]
        if merging.command == "revert":
            return [picked]
        return store.commit(picked).parents[(merging.parent or 1) - 1 :]
    if file_at(store, store.commit(commit).tree, copy.file):
        sides = with_copy_origins(replica, copy, commit).hunk.sides
        first, second = map(SideCommits(replica, commit, copy.path).writers, sides)
    elif edited := _commit_below_edits(replica, copy):
        return [edited]
    else:  # Only the working tree has the conflict, as after `stash pop`.
        last = CONFLICT_NOTES.read(replica.backend).last_merge
        sources = list(filter(store.has, last.sources if last else ()))
        first, second = sources[:1], sources[1:]
    return replica.history.merge_bases(first, second) if first and second else ()


def _commit_below_edits(replica: Replica, copy: OpenConflict) -> Oid | None:
    """Return the commit that your edits were based on, if the copy arose when they left it."""
    for operation in islice(replica.ref_store.operations(), MAX_OPERATIONS):
        if operation.files_after().get(copy.file):
            if "head" not in operation.before:
                return None
            before, after = (
                decode_position(each["head"]) for each in (operation.before, operation.after)
            )
            is_gone = before.commit is None or not replica.store.has(before.commit)
            return None if is_gone or before.commit == after.commit else before.commit
    return None


def refusal(path: bytes, harm: str, wish: str = "to insist", key: Key = ()) -> WouldDropEdits:
    """Return the error for a side that does some `harm`. A `key` would avoid the conflict."""
    hint = (
        f"edit the file until it has what you want, and run `{command_to_resolve(path)}`;"
        f" {wish}, repeat the side with --force"
    )
    python = (
        "save a version that has the edits of both sides, and `resolve` without a side;"
        f" {wish}, pass force=True to `resolve`"
    )
    if key:
        condition = f"if {key_text(key)} identifies the records"
        hint = f"{condition}, `{command_to_declare(path, key)}` keeps both; otherwise {hint}"
        python = f"{condition}, declare it as their `identity`; for now, {python}"
    return WouldDropEdits(f"in {in_quotes(path)}, {harm}", hint=hint, python=python)
