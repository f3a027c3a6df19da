"""`pyvcs cherry-pick`."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.format.json import Shape, conflict_shape, oid_shape
from pyvcs.cli.format.text import conflict_line
from pyvcs.cli.parser.command import argument, command, number, option
from pyvcs.cli.parser.revisions_and_paths import commits_of
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_json
from pyvcs.objects.oid import Oid
from pyvcs.porcelain.cherry_pick import Picked, Picking
from pyvcs.repository import Repository

parent_option = option(
    "-m",
    "--parent",
    type=number(1),
    metavar="N",
    help="For a merge: compare it with parent N.",
)


@command("cherry-pick")
@argument("revisions", nargs=-1, required=True, metavar="REV...", completes="revisions")
@parent_option
@option("--json", "as_json", is_flag=True, help="Print the new commits as JSON.")
def cherry_pick(
    session: Session, revisions: tuple[str, ...], parent: int | None, as_json: bool
) -> int:
    """Copy commits to the current branch.

    Each REV becomes a new commit with the same message and author. A range A..B is applied
    oldest first; commits whose changes are already here are skipped. If there is a conflict, it
    is recorded in the new commit, the commits after it are not applied, and the exit code is 1.
    `pyvcs undo` undoes everything.

    \b
    Example:
      pyvcs cherry-pick topic~2 topic
      pyvcs cherry-pick main..topic
    """
    from pyvcs.porcelain.cherry_pick import cherry_pick

    sources = commits_of(session, revisions, newest_first=False)
    return report(
        session, "cherry-pick", partial(cherry_pick, sources=sources, parent=parent), as_json
    )


def report(
    session: Session, name: str, pick: Callable[[Repository], Picking], as_json: bool
) -> int:
    """Run the command `name`, print the new commits, and return the exit code."""
    picking = pick(session.repository)
    if as_json:
        write_json([_shape(each) for each in picking.made])
    else:
        _print_picked(session, picking.made)
    store = session.repository.store
    for oid in picking.skipped:
        info(f"skipped {oid.short()} {store.commit(oid).subject}: its changes are already here")
    conflicts = picking.made[-1].conflicts
    steps = ["resolve the conflicts and commit"] if conflicts else []
    if picking.left:
        steps.append(f"continue with `pyvcs {name} {' '.join(map(Oid.short, picking.left))}`")
    if steps:
        info(f"hint: {', then '.join(steps)}")
    return CONFLICTS if conflicts else DONE


def _print_picked(session: Session, made: tuple[Picked, ...]) -> None:
    branch = session.repository.refs.position.branch or "detached"
    for each in made:
        subject = session.repository.store.commit(each.oid).subject
        write(f"[{branch} {each.oid.short()}] {subject}")
        for conflict in each.conflicts:
            write(f"Conflict: {conflict_line(conflict)}")


def _shape(picked: Picked) -> Shape:
    return {
        "id": str(picked.oid),
        "source": oid_shape(picked.source),
        "conflicts": [conflict_shape(conflict) for conflict in picked.conflicts],
    }
