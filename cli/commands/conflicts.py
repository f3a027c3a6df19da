"""`pyvcs conflicts`."""

from __future__ import annotations

from functools import partial

from pyvcs.cli.format.conflict import advice, open_conflict_shape, side_lines
from pyvcs.cli.format.suggestion import suggestion_line, suggestion_shape
from pyvcs.cli.format.text import conflict_line
from pyvcs.cli.parser.command import argument, command, option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import write, write_json
from pyvcs.conflicts.open_conflict import open_conflicts
from pyvcs.conflicts.suggested import suggestions_for
from pyvcs.objects.store.tree_files import content_at
from pyvcs.repository import Repository
from pyvcs.worktree.files import is_selected


@command("conflicts")
@argument("paths", nargs=-1, metavar="[PATH]...", completes="conflicted")
@option("--json", "as_json", is_flag=True, help="Print the conflicts as JSON.")
def conflicts(session: Session, paths: tuple[str, ...], as_json: bool) -> None:
    """List the conflicts in the working tree.

    You see the base and all sides, who wrote them, where and when, and how to resolve each
    conflict. In a document, every value in conflict is listed separately; the document
    itself shows one side. If pyvcs has a suggestion, `pyvcs resolve --suggested` accepts it.

    \b
    Example:
      pyvcs conflicts package.json
    """
    repository = session.repository
    wanted = session.paths(paths)
    items = [item for item in open_conflicts(repository) if is_selected(item.conflict.path, wanted)]
    suggestions = suggestions_for(repository.store, items, partial(_read, repository))
    if as_json:
        write_json(
            [
                open_conflict_shape(repository, item)
                | {"suggestion": suggestion_shape(suggestions.get(item.oid))}
                for item in items
            ]
        )
        return
    for item in items:
        write(conflict_line(item.conflict))
        for line in side_lines(repository, item):
            write(f"  {line}")
        to_do = advice(item.conflict.kind)
        if suggestion := suggestions.get(item.oid):
            write(f"  suggested: {suggestion_line(suggestion)}")
            to_do = f"`resolve --suggested`, or {to_do}"
        write(f"  {'to do:':7} {to_do}")


def _read(repository: Repository, path: bytes) -> bytes | None:
    """Return a file of the working tree, or of the tip if there is none."""
    if repository.has_worktree:
        return repository.worktree.read(path)
    tip = repository.refs.tips[repository.refs.position.branch or ""]
    return content_at(repository.store, repository.store.commit(tip).tree, path)
