"""`pyvcs merge`, `cherry-pick` and `revert`: apply the changes of other commits."""

from __future__ import annotations

from collections.abc import Collection

import click

from pyvcs import MergeOutcome, Oid, Picked, Picking, Repository
from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.format.json import Shape, conflict_shape, merge_shape, oid_shape
from pyvcs.cli.format.suggestion import accepted_line
from pyvcs.cli.format.text import conflict_lines, refresh_hints
from pyvcs.cli.hooks import telling_of_moves
from pyvcs.cli.parser.completion import complete
from pyvcs.cli.parser.parameters import (
    git_defaults,
    number,
    quiet_option,
)
from pyvcs.cli.session import Session
from pyvcs.cli.suggestions import warn_of_checks
from pyvcs.cli.terminal.output import info, write, write_json, write_warning
from pyvcs.merge.suggestions.names import SETTING, accepted_names
from pyvcs.worktree.path_text import conflict_line

_WORDS = {
    "up-to-date": "Already up to date",
    "fast-forward": "Fast-forward to",
    "canonical": "Merged into",
    "authored": "Merged into",
}


@click.command("merge")
@click.argument("others", metavar="[OTHER]...", nargs=-1, shell_complete=complete("revisions"))
@click.option("-m", "--message", metavar="MSG", help="Create a merge commit with this message.")
@quiet_option
@click.option(
    "--json", "as_json", is_flag=True, help="Print the new tip and the conflicts as JSON."
)
@git_defaults("--ff", "--no-edit")
@click.pass_obj
def merge(session: Session, others: tuple[str, ...], message: str | None, as_json: bool) -> int:
    """Merge branches or commits into the current branch.

    Without -m, you get the canonical merge: every replica that merges the same commits computes
    the same one. With -m, you create a merge commit of your own. Conflicts are recorded, the
    exit code is 1, and you resolve them in a later commit. If the setting merge.accept names
    suggestions, they are accepted in a commit of yours, on top of the merge.

    Without OTHER, update your files to the tip of the current branch, in case other replicas
    synced commits to it. `pyvcs status` tells you if there are any.

    \b
    Example:
      pyvcs merge topic
      pyvcs merge -m "Bring in both" topic other
    """
    repository = session.repository
    names = accepted_names(repository.config.get(SETTING))
    with telling_of_moves(session, "post-merge"):
        outcome = repository.merge(*others, message=message, accept=names)
    merged = repository.read_commit(outcome.tip).parents[0] if outcome.accepted else outcome.tip
    for note in outcome.notes:
        info(f"warning: {note}")
    for each in outcome.accepted:
        assert each.accepted is not None
        info(accepted_line(each.path, each.pointer, each.accepted))
    if as_json:
        write_json(merge_shape(outcome))
    else:
        write(f"{_WORDS[outcome.kind.value]} {merged.short()}")
        if outcome.tip != merged:
            write(f"Accepted suggestions in {outcome.tip.short()}")
        for line in conflict_lines(outcome.conflicts):
            write_warning(f"Conflict: {line}")
    failed = []
    if outcome.before != merged:
        failed = warn_of_checks(session, merged, result=outcome.tip, schemas=True)
    if not as_json:
        _tell_lock_files(session, outcome, merged, failed)
    if outcome.conflicts and not as_json:
        info("hint: edit the files or use `pyvcs resolve`, then `pyvcs commit`")
    return CONFLICTS if outcome.conflicts else DONE


def _tell_lock_files(
    session: Session, outcome: MergeOutcome, merged: Oid, told: list[bytes]
) -> None:
    """Say how to update the lock files that differ from all sides of the merge."""
    if outcome.before not in (None, merged):
        paths = [path for path in session.repository.merged_lock_files(merged) if path not in told]
        for line in refresh_hints(paths, {each.path for each in outcome.conflicts}):
            info(line)


parent_option = click.option(
    "-m",
    "--parent",
    type=number(1),
    metavar="N",
    help="For a merge: compare it with parent N.",
)


@click.command("cherry-pick")
@click.argument(
    "revisions", nargs=-1, required=True, metavar="REV...", shell_complete=complete("revisions")
)
@parent_option
@click.option("--json", "as_json", is_flag=True, help="Print the new commits as JSON.")
@git_defaults("--no-edit")
@click.pass_obj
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

    picking = session.repository.cherry_pick(*revisions, parent=parent)
    return _report(session, "cherry-pick", picking, as_json)


def _report(session: Session, name: str, picking: Picking, as_json: bool) -> int:
    """Print the new commits of the command `name`, and return the exit code."""
    if as_json:
        write_json([_picked_shape(each) for each in picking.made])
    else:
        _print_picked(session, picking.made)
    for oid in picking.skipped:
        subject = session.repository.read_commit(oid).subject
        info(f"skipped {oid.short()} {subject}: its changes are already here")
    conflicts = picking.made[-1].conflicts
    steps = ["resolve the conflicts and commit"] if conflicts else []
    if picking.left:
        steps.append(f"continue with `pyvcs {name} {' '.join(map(Oid.short, picking.left))}`")
    if steps:
        info(f"hint: {', then '.join(steps)}")
    return CONFLICTS if conflicts else DONE


def _print_picked(session: Session, made: tuple[Picked, ...]) -> None:
    branch = session.repository.head().branch or "detached"
    for each in made:
        subject = session.repository.read_commit(each.oid).subject
        write(f"[{branch} {each.oid.short()}] {subject}")
        for conflict in each.conflicts:
            write(f"Conflict: {conflict_line(conflict)}")


def _picked_shape(picked: Picked) -> Shape:
    return {
        "id": str(picked.oid),
        "source": oid_shape(picked.source),
        "conflicts": [conflict_shape(conflict) for conflict in picked.conflicts],
    }


@click.command("revert")
@click.argument(
    "revisions", nargs=-1, required=True, metavar="REV...", shell_complete=complete("revisions")
)
@parent_option
@click.option("--json", "as_json", is_flag=True, help="Print the new commits as JSON.")
@git_defaults("--no-edit")
@click.pass_obj
def revert(session: Session, revisions: tuple[str, ...], parent: int | None, as_json: bool) -> int:
    """Undo the changes of earlier commits, in new commits.

    A range A..B is reverted newest first; commits whose changes are already gone are skipped.
    If there is a conflict, it is recorded in the new commit, the commits after it are not
    reverted, and the exit code is 1. `pyvcs undo` undoes everything.

    \b
    Example:
      pyvcs revert HEAD~1
      pyvcs revert v1..HEAD
    """

    picking = session.repository.revert(*revisions, parent=parent)
    code = _report(session, "revert", picking, as_json)
    sources = [*(each.source for each in picking.made), *picking.skipped, *picking.left]
    if _is_on_other_branch(session.repository, sources):
        info(
            "hint: merging the same branch again won't bring these changes back;"
            " for that, revert the new commit first"
        )
    return code


def _is_on_other_branch(repository: Repository, sources: Collection[Oid]) -> bool:
    """Return whether a later merge could be expected to bring back a reverted commit."""
    if any(len(repository.read_commit(oid).parents) > 1 for oid in sources):
        return True
    here = repository.head().branch
    return any(it.name != here for oid in sources for it in repository.list_branches(contains=oid))
