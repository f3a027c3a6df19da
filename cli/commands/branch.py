"""`pyvcs branch`."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from pyvcs.cli.parser.command import argument, command, option, quiet_option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import write, write_json
from pyvcs.objects.errors import Corrupt, ObjectMissing, Usage
from pyvcs.objects.oid import Oid
from pyvcs.porcelain.branch import create_branch, delete_branch, rename_branch
from pyvcs.repository import Repository


@command("branch")
@argument("names", nargs=-1, metavar="[NAME] [START]", completes="branches revisions")
@option("-d", "--delete", is_flag=True, help="Delete one or more branches.")
@option("-m", "--move", is_flag=True, help="Rename the branch; arguments: [OLD] NEW.")
@option("-v", "--verbose", is_flag=True, help="Show the subject of each tip.")
@option(
    "--merged/--no-merged",
    default=None,
    help="List the branches that are merged into NAME (or HEAD), or those that are not.",
)
@option("--contains", metavar="REV", completes="revisions", help="List the branches with REV.")
@option("--show-current", is_flag=True, help="Print the name of the current branch.")
@quiet_option
@option("--json", "as_json", is_flag=True, help="Print the branches as JSON.")
def branch(
    session: Session,
    names: tuple[str, ...],
    delete: bool,
    move: bool,
    verbose: bool,
    merged: bool | None,
    contains: str | None,
    show_current: bool,
    as_json: bool,
) -> None:
    """List, create, rename or delete branches.

    NAME is created at START (HEAD by default). Deletions and renames are synced. If someone
    commits to a branch before they receive its deletion, the branch comes back with only these
    commits.

    \b
    Example:
      pyvcs branch topic main~2
      pyvcs branch --move topic done
    """
    repository = session.repository
    if delete and not move:
        _delete(repository, names, as_json)
        return
    if len(names) > 2:
        raise Usage("give only a NAME and a START")
    name, start = (*names, None, None)[:2]
    if move:
        _move(repository, name, start, delete, as_json)
    elif merged is not None:
        is_ancestor, target = repository.history.is_ancestor, repository.resolve(name or "HEAD")
        _list(repository, verbose, as_json, lambda tip: is_ancestor(tip, target) is merged)
    elif contains is not None:
        is_ancestor, commit = repository.history.is_ancestor, repository.resolve(contains)
        _list(repository, verbose, as_json, lambda tip: is_ancestor(commit, tip))
    elif show_current:
        write(repository.refs.position.branch or "")
    elif name is not None:
        _create(repository, name, start or "HEAD", as_json)
    else:
        _list(repository, verbose, as_json)


def _create(repository: Repository, name: str, start: str, as_json: bool) -> None:
    tip = create_branch(repository, name, start)
    if as_json:
        write_json({"name": name, "tip": str(tip), "deleted": False})
    else:
        write(f"Created branch {name} at {tip.short()}")


def _delete(repository: Repository, names: Sequence[str], as_json: bool) -> None:
    if not names:
        raise Usage("name the branch to delete")
    for name in names:
        tip = delete_branch(repository, name)
        if as_json:
            write_json({"name": name, "tip": str(tip), "deleted": True})
        else:
            write(f"Deleted branch {name} (it was {tip.short()})")


def _move(
    repository: Repository, name: str | None, start: str | None, delete: bool, as_json: bool
) -> None:
    if name is None or delete:
        raise Usage("--move takes [OLD] NEW, and no --delete")
    old, new = (name, start) if start else (repository.refs.position.branch, name)
    if old is None:
        raise Usage("you are not on a branch; name the one to rename")
    tip = rename_branch(repository, old, new)
    if as_json:
        write_json({"name": new, "tip": None if tip is None else str(tip), "before": old})
    else:
        write(f"Renamed branch {old} to {new}")


def _list(
    repository: Repository,
    verbose: bool,
    as_json: bool,
    is_shown: Callable[[Oid], bool] = lambda _tip: True,
) -> None:
    refs = repository.refs
    current = refs.position.branch
    names = [name for name in refs.live_branches() if is_shown(refs.tips[name])]
    if as_json:
        write_json(
            [
                {
                    "name": name,
                    "tip": str(refs.tips[name]),
                    "heads": [str(oid) for oid in refs.branch(name).oids],
                    "current": name == current,
                }
                for name in names
            ]
        )
        return
    for name in names:
        heads = len(refs.branch(name).oids)
        siblings = f" ({heads} heads)" if heads > 1 else ""
        subject = f" {_subject(repository, refs.tips[name])}" if verbose else ""
        mark = "*" if name == current else " "
        write(f"{mark} {name} {refs.tips[name].short()}{siblings}{subject}")


def _subject(repository: Repository, tip: Oid) -> str:
    """Return the subject of a commit. If it is damaged, the other branches are still listed."""
    try:
        return repository.store.commit(tip).subject
    except (Corrupt, ObjectMissing) as error:
        return f"(error: {error.message})"
