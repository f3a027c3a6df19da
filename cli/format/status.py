"""The state of a repository: in git's format for scripts, and what needs attention.

`status --porcelain` is stable, see docs/formats/porcelain.md.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING

from pyvcs import Mode
from pyvcs.cli.format.colour import Paint
from pyvcs.cli.format.text import counted, orphaned_line, some_paths, waiting_line
from pyvcs.worktree.path_text import conflict_line, quoted_path

if TYPE_CHECKING:
    from pyvcs import Change, Repository, Status


def porcelain_lines(
    status: Status,
    *,
    branch: bool,
    show: Callable[[bytes], str],
    paint: Paint,
) -> Iterator[str]:
    """Yield a line for each path, without line ends; conflicts and changes come first.

    `show` returns a path as text.
    """
    if branch:
        yield f"## {paint('added', _branch(status))}"
    rows = {change.path: _letters(change) for change in status.changes}
    rows.update({conflict.path: "UU" for conflict in status.conflicts})
    for path, letters in sorted(rows.items(), key=lambda row: (row[1] == "??", row[0])):
        yield f"{letters[: -len(letters.strip())]}{paint('removed', letters.strip())} {show(path)}"


def porcelain_path(path: bytes) -> str:
    """Return a path as git does here: also in quotes if it contains a space."""
    text = quoted_path(path, ascii_only=True)
    return f'"{text}"' if " " in text and text[0] != '"' else text


def _letters(change: Change) -> str:
    """Return both columns. The first is for the staging area, which pyvcs doesn't have."""
    if change.before is None:
        return "??"
    if change.found is None:
        return " D"
    is_other_sort = (change.before[0] is Mode.SYMLINK) != (change.found.mode is Mode.SYMLINK)
    return " T" if is_other_sort else " M"


def _branch(status: Status) -> str:
    if status.branch is None:
        return "HEAD (no branch)"
    if status.commit is None and status.tip is None:
        return f"No commits yet on {status.branch}"
    for standing in status.remotes:
        if standing.is_there:
            counts = [("ahead", standing.ahead), ("behind", standing.behind or 0)]
            notes = ", ".join(f"{word} {count}" for word, count in counts if count)
            upstream = f"{status.branch}...{standing.remote}/{status.branch}"
            return upstream + (f" [{notes}]" if notes else "")
    return status.branch


_MAX_CONFLICTS = 20
"""The most conflicts of one branch to list."""


def attention_lines(repository: Repository) -> list[str]:
    """Return a line for each open conflict, and one if the files are behind their branch."""
    return [*dict.fromkeys(_conflict_lines(repository)), *_file_lines(repository)]


def _conflict_lines(repository: Repository) -> Iterator[str]:
    for each in repository.list_branches():
        branch, oids = each.name, repository.read_commit(each.tip).conflicts
        for conflict in repository.read_conflicts(oids[:_MAX_CONFLICTS]):
            yield f"conflict on {branch}: {conflict_line(conflict)}"
        if len(oids) > _MAX_CONFLICTS:
            yield f"{counted(len(oids), 'conflict')} on {branch}; `pyvcs conflicts` lists them"


def _file_lines(repository: Repository) -> Iterator[str]:
    head = repository.head()
    branch = head.branch
    if branch is not None and head.is_orphaned:
        yield orphaned_line(branch)
    if branch is None or repository.root is None or not head.is_behind:
        return
    in_the_way = repository.edits_in_the_way()
    because = f" Edits in {some_paths(in_the_way)} are in the way." if in_the_way else ""
    yield f"{waiting_line(branch, 0)}.{because}"
