"""All open conflicts of a branch, and how a page resolves one: with a commit on its tip."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from pyvcs.conflicts.answers import text_with_side, value_with_side
from pyvcs.conflicts.edited_files import Taken
from pyvcs.conflicts.open_conflict import Answer, OpenConflict, conflicts_of
from pyvcs.conflicts.suggested import suggestions_for
from pyvcs.conflicts.take_side import CommittedFiles
from pyvcs.errors import NotFound, NotJson, PyvcsError, Refused, Usage
from pyvcs.ext.live.document_version import author_of_side, described_side, is_about_path
from pyvcs.ext.server.browse.files import hunks, preview
from pyvcs.ext.server.documents import Documents, path_json
from pyvcs.merge.display.unified_diff import unified_lines
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.result import TEXT_KINDS, Suggestion
from pyvcs.merge.text.blocks import read_blocks
from pyvcs.merge.text.lines import split_lines
from pyvcs.merge.tree.side import is_inside, marker_commits
from pyvcs.objects.conflict import ConflictSide
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at
from pyvcs.operations.accept import answer_of
from pyvcs.operations.commit_changes import NewEdit, commit_together
from pyvcs.operations.resolve import plan_answer
from pyvcs.queries.snapshot import WorktreeSnapshot
from pyvcs.refs.operation_log import logged_command
from pyvcs.replica import Replica

PAGE_CONFLICTS = 20
"""The conflicts in one page."""
SUGGESTION = "suggestion"
"""The answer that accepts the suggestion."""


def conflicts(documents: Documents, revision: str, skip: int) -> Json:
    """Return a page of the conflicts in a revision, each with what its answers give.

    Only those of a branch are `editable`.
    """
    replica, commit = documents.replica, documents.commit(revision)
    branch = revision or documents.branch
    items, end = conflicts_of(replica, commit), skip + PAGE_CONFLICTS
    paths = {item.conflict.path for item in items[skip:end]}
    found = _suggestions(replica, commit, [item for item in items if item.conflict.path in paths])
    edited = _with_uncommitted(documents, branch, items)
    return {
        "branch": branch,
        "editable": branch in documents.visible_refs().tips and documents.may_edit(branch),
        "conflicts": [
            {**_conflict(replica, commit, item, found), "uncommitted": item.oid in edited}
            for item in items[skip:end]
        ],
        "next": end if len(items) > end else None,
    }


def _suggestions(replica: Replica, commit: Oid, items: list[OpenConflict]) -> dict[Oid, Suggestion]:
    read = partial(content_at, replica.store, replica.store.commit(commit).tree)
    return suggestions_for(replica.store, items, read)


def _with_uncommitted(documents: Documents, branch: str, items: list[OpenConflict]) -> set[Oid]:
    """Return the conflicts in whose files the owner has uncommitted edits or resolutions.

    The working tree could not follow a commit that resolves one of these.
    """
    replica, position = documents.replica, documents.replica.refs.position
    if not (items and documents.rights.is_owner and replica.has_worktree):
        return set()
    if branch != position.branch:
        return set()
    edited = {*WorktreeSnapshot(replica, position.commit).changes}
    edited.update(replica.store.conflict(oid).path for oid in position.resolved)
    return {item.oid for item in items if not edited.isdisjoint(item.conflict.paths)}


def _conflict(
    replica: Replica, commit: Oid, item: OpenConflict, suggestions: Mapping[Oid, Suggestion]
) -> dict[str, Json]:
    conflict = item.conflict
    is_marked = conflict.kind in TEXT_KINDS and is_inside(conflict)
    tree = replica.store.commit(commit).tree
    marked = (content_at(replica.store, tree, conflict.path) or b"") if is_marked else b""

    def lines(text: bytes) -> dict[str, Json]:
        """Return what a text has in place of the blocks with markers, with its context."""
        parts = read_blocks(marked, marker_commits([conflict]))
        around = b"".join(part for part in parts if isinstance(part, bytes))
        return hunks(unified_lines(split_lines(around), split_lines(text)))

    def answer(take: Answer, side: ConflictSide) -> Json:
        author = None if take == "base" else author_of_side(replica, item, side)
        if is_marked:
            shown = lines(text_with_side(replica, marked, item, take))
        else:
            shown = _side(replica, item, side)
        return {"take": take, **({"by": author.name} if author else {}), **shown}

    sides = sorted(enumerate(conflict.sides, 1), key=lambda each: each[1] is not item.ours)
    shape: dict[str, Json] = {
        "id": str(item.oid),
        "path": path_json(conflict.path),
        "pointer": conflict.pointer,
        "kind": str(conflict.kind),
        "sides": [*(answer(*each) for each in sides), answer("base", conflict.base)],
    }
    if is_marked:
        shape["both"] = lines(text_with_side(replica, marked, item, "both"))
    if found := suggestions.get(item.oid):
        shown = lines(found.value) if conflict.pointer is None else _value(found.value)
        shape[SUGGESTION] = {"name": found.name, "why": found.why, **shown}
    return shape


def _side(replica: Replica, item: OpenConflict, side: ConflictSide) -> dict[str, Json]:
    """Return the `value` of a side, its `file`, or nothing if it has neither."""
    conflict = item.conflict
    if is_about_path(conflict):
        return _value(described_side(conflict, side))
    if conflict.pointer is not None:
        try:
            return _value(value_with_side(replica, item, side))
        except NotJson:
            pass  # then show the side as it is stored
    if side.mode is None or side.oid is None:
        return {}
    return {"file": preview(replica.store, conflict.path, (side.mode, side.oid))}


def _value(value: SideValue) -> dict[str, Json]:
    return {} if value is ABSENT else {"value": value}


def resolve(documents: Documents, request: Json) -> Json:
    """Commit an answer to a conflict on the tip of its branch, and return the commit.

    Raises Usage for an invalid request, Refused without the right or if the owner has edited the
    file, and NotFound if the conflict is no longer open.
    """
    given = request if isinstance(request, dict) else {}
    branch, conflict, take = (given.get(name) for name in ("branch", "conflict", "take"))
    is_answer = take in ("base", "both", SUGGESTION) or type(take) is int
    if not (isinstance(branch, str) and isinstance(conflict, str) and is_answer):
        raise Usage("an answer has a branch, the id of a conflict, and what to take")
    replica, tip = documents.replica, documents.visible_refs().tips.get(branch)
    if tip is None or not documents.may_edit(branch):
        raise Refused("your token may not edit this branch")
    items = conflicts_of(replica, tip)
    item = next((each for each in items if str(each.oid) == conflict), None)
    if item is None:
        raise NotFound("this conflict is no longer open", hint="look at the conflicts again")
    if _with_uncommitted(documents, branch, [item]):
        raise Refused("you have uncommitted changes in this file", hint="commit them first")
    author, taken = documents.identity, _taken(replica, tip, item, items, take)
    place = f" at {item.conflict.pointer}" if item.conflict.pointer else ""
    message = f"resolve the conflict in {path_json(item.conflict.path)}{place}"
    edit = NewEdit(message, {}, tip, author, taken=taken, branch=branch)
    [made] = commit_together(
        replica, [edit], command=logged_command("resolve", [item.conflict.path])
    )
    if isinstance(made, PyvcsError):
        raise made
    return {"rev": str(made)}


def _taken(
    replica: Replica, tip: Oid, item: OpenConflict, items: list[OpenConflict], take: Any
) -> Taken:
    """Plan an answer in the files of a commit, as `resolve` does in the working tree."""
    files, path, value = CommittedFiles(replica, tip), item.conflict.path, None
    if take == SUGGESTION:
        here = [each for each in items if each.conflict.path == path]
        if not (found := _suggestions(replica, tip, here).get(item.oid)):
            raise NotFound("this conflict has no suggestion", hint="look at the conflicts again")
        if item.conflict.pointer is None:
            files.write(path, found.value)
            return Taken(item.oid, files.changes)
        take, value = answer_of(item, found)
        if take is None and value is None:
            return Taken(item.oid, {})
    elif item.side(take) is None:
        raise Usage(f"this conflict has no side {take}")
    is_resolved = bool([*plan_answer(files, path, [item], take, value)])
    return Taken(item.oid if is_resolved else None, files.changes)
