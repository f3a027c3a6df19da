"""Accept suggestions (`resolve --suggested`), and warn of the checks that a merge fails."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.format.json import Shape
from pyvcs.cli.format.suggestion import (
    accepted_line,
    check_hints,
    check_lines,
    place_text,
    reason_text,
    suggestion_shape,
)
from pyvcs.cli.format.text import refresh_hints
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_json
from pyvcs.conflicts.check_merge import check_merge
from pyvcs.conflicts.open_conflict import open_conflicts
from pyvcs.conflicts.suggested import suggestions_for
from pyvcs.errors import NotARepository, NotFound, Usage
from pyvcs.git.resolve_in_git import ResolvedInGit, resolve_in_git, unmerged_files
from pyvcs.git.run_git import worktree_of
from pyvcs.merge.result import Suggestion
from pyvcs.objects.oid import Oid
from pyvcs.operations.accept import accept
from pyvcs.operations.resolve import conflicts_at
from pyvcs.worktree.path_text import show_paths_from

_NONE = "there is no suggestion for it"
_UNFIT = "its suggestion doesn't fit the file as it is now"


class Outcome(NamedTuple):
    """A place in conflict: its accepted suggestion, or why it is still open, or neither."""

    path: bytes
    pointer: str | None
    accepted: Suggestion | None = None
    why_open: str = ""


def accept_suggested(
    session: Session, paths: Sequence[str], pointer: str | None, *, as_json: bool
) -> int:
    """Accept the suggestions at or below some paths, or all; say what stays open.

    Returns the exit code. Raises NotFound if there is no conflict.
    """
    top = _top_of_git(session)
    outcomes = (
        _in_pyvcs(session, paths, pointer) if top is None else _in_git(session, top, paths, pointer)
    )
    seen = []
    for outcome in outcomes:
        seen.append(outcome)
        if not as_json:
            write(_line(outcome))
    still_open = {each.path for each in seen if each.why_open}
    if as_json:
        write_json([*map(_shape, seen)])
    elif done := sorted({each.path for each in seen if not each.why_open}):
        for hint in refresh_hints(done, still_open):
            info(hint)
        if top is None:
            info("hint: `pyvcs commit` records it")
        else:
            info("hint: files without conflicts are staged; `git status` says how to continue")
    return CONFLICTS if still_open else DONE


def _top_of_git(session: Session) -> str | None:
    """Return the working tree of git, if the conflicts to resolve are git's."""
    try:
        if session.repository._replica.git is None or not unmerged_files(session.folder):
            return None
    except NotARepository:
        if worktree_of(session.folder) is None:
            raise
    return worktree_of(session.folder)


def _in_pyvcs(session: Session, paths: Sequence[str], pointer: str | None) -> Iterator[Outcome]:
    repository = session.repository
    found = (
        conflicts_at(repository._replica, path, pointer) for path in session.paths(paths) or [b""]
    )
    items = list({item.oid: item for each in found for item in each}.values())
    with repository._replica.ref_store.one_command():
        accepted = accept(repository._replica, items)
    for item, suggestion in accepted:
        yield Outcome(item.conflict.path, item.conflict.pointer, suggestion)
    asked = {item.oid for item in items}
    left = [item for item in open_conflicts(repository._replica) if item.oid in asked]
    unfit = suggestions_for(repository._replica.store, left, repository._replica.worktree.read)
    for (path, at), item in {(it.conflict.path, it.conflict.pointer): it for it in left}.items():
        yield Outcome(path, at, why_open=_UNFIT if item.oid in unfit else _NONE)


def _in_git(
    session: Session, top: str, paths: Sequence[str], pointer: str | None
) -> Iterator[Outcome]:
    if pointer is not None:
        raise Usage("--pointer doesn't work in a merge of git", hint="name only the file")
    for asked in [[path] for path in paths] or [[]]:
        if not unmerged_files(session.folder, asked):
            raise NotFound(
                f"git has no conflict in {asked[0] if asked else top}",
                hint="`git status` lists them",
            )
    show_paths_from(session.folder, os.fsencode(top))
    for done in resolve_in_git(top, unmerged_files(session.folder, paths)):
        yield from _outcomes(done)


def _outcomes(done: ResolvedInGit) -> Iterator[Outcome]:
    if done.merge is None:
        yield Outcome(done.path, None, why_open=done.obstacle)
        return
    for each in done.merge.accepted:
        yield Outcome(done.path, each.pointer, each.suggestion)
    for each in done.merge.merged.conflicts:
        why = reason_text(each) or (_UNFIT if each.suggestion else _NONE)
        yield Outcome(done.path, each.pointer, why_open=why)
    if done.merge.is_clean and not done.merge.accepted:
        yield Outcome(done.path, None)


def _line(outcome: Outcome) -> str:
    if outcome.accepted:
        return accepted_line(outcome.path, outcome.pointer, outcome.accepted)
    place = place_text(outcome.path, outcome.pointer)
    if outcome.why_open:
        return f"{place}: still in conflict: {outcome.why_open}"
    return f"{place}: merged by its content, without a conflict"


def _shape(outcome: Outcome) -> Shape:
    return {
        "path": outcome.path.decode("utf-8", "surrogateescape"),
        "pointer": outcome.pointer,
        "accepted": suggestion_shape(outcome.accepted),
        "open": outcome.why_open or None,
    }


def warn_of_checks(
    session: Session,
    merge: Oid,
    *,
    result: Oid | None = None,
    schemas: bool = False,
    branch: str | None = None,
) -> list[bytes]:
    """Print the warnings for a commit, if it is a merge. Return the paths of the files.

    `branch` is named if it is not the current one. The other arguments are those of `check_merge`.
    """
    repository = session.repository
    if len(repository._replica.store.commit(merge).parents) < 2:
        return []  # the usual case, which needs none of the imports
    where = "" if branch in (None, repository._replica.refs.position.branch) else f" (on {branch})"
    found = check_merge(repository._replica, merge, result=result, schemas=schemas)
    for path, failed in found.items():
        for line in check_lines(path, failed):
            info(f"warning: failed check{where}: {line}")
        for hint in check_hints(path, failed):
            info(f"{hint}, then `pyvcs commit`")
        for hint in refresh_hints([path], [path]):
            info(hint)
    return [*found]
