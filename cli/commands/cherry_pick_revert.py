"""`pyvcs cherry-pick` and `revert`, which apply or undo the changes of earlier commits."""

import shlex
from collections.abc import Callable, Collection, Sequence

import click

from pyvcs.cli.commands._continue_abort import merging_options, run_action
from pyvcs.cli.output import info
from pyvcs.cli.parser.parameters import (
    CommandWithPaths,
    git_defaults,
    number,
    pointers_option,
    spelling_option,
)
from pyvcs.cli.reports.pick import report_picks
from pyvcs.cli.session import Session
from pyvcs.errors import RevisionUnknown, Usage
from pyvcs.objects.oid import Oid
from pyvcs.operations.rewrite.cherry_pick import cherry_pick, revert
from pyvcs.operations.rewrite.partial_revert import Files, selected_part
from pyvcs.queries.branches import head, list_branches
from pyvcs.queries.parents import seen_parents
from pyvcs.queries.revision import resolve_range
from pyvcs.replica import Replica

_merging_options = merging_options("continue", "skip", "abort")
_json_option = click.option(
    "--json", "as_json", is_flag=True, help="Print the new commits as JSON."
)


def _picking_options[F: Callable[..., object]](command: F) -> F:
    """Add the options that `cherry-pick` and `revert` both take."""
    parent = click.option(
        "-m", "--parent", type=number(1), metavar="N", help="For a merge: compare it with parent N."
    )
    return parent(_merging_options(_json_option(git_defaults("--no-edit")(command))))


@click.command("cherry-pick")
@click.argument("revisions", nargs=-1, metavar="REV...")
@_picking_options
@click.pass_obj
def cherry_pick_command(
    session: Session,
    revisions: tuple[str, ...],
    parent: int | None,
    action: str | None,
    as_json: bool,
) -> int:
    """Copy commits to the current branch.

    Each REV becomes a new commit with the same message and author. A range A..B is copied oldest
    first. A commit is skipped if your branch already has its changes.

    If there is a conflict, the command stops with exit code 1. Resolve it and use --continue, or
    give up with --abort.

    \b
    Example:
      pyvcs cherry-pick topic~2 topic
      pyvcs cherry-pick main..topic
    """
    if action:
        return run_action(
            session.replica, action, has_arguments=bool(revisions or parent or as_json)
        )
    result = cherry_pick(session.replica, *revisions, parent=parent)
    return report_picks(session.replica, result, as_json=as_json)


@click.command("revert", cls=CommandWithPaths)
@click.argument("revisions", nargs=-1, metavar="REV... [-- PATH...]")
@pointers_option
@spelling_option
@_picking_options
@click.pass_obj
def revert_command(
    session: Session,
    revisions: tuple[str, ...],
    parent: int | None,
    action: str | None,
    as_json: bool,
    after: list[str] | None,
    pointers: tuple[str, ...],
    spelling: bool,
) -> int:
    """Undo the changes of earlier commits, in new commits.

    A range A..B is reverted newest first. A commit is skipped if its changes are already gone,
    or if you have reverted it before.

    If there is a conflict, the command stops with exit code 1. Resolve it and use --continue, or
    give up with --abort.

    With PATHs, it undoes only what one commit changed in these files or folders.

    \b
    Example:
      pyvcs revert HEAD~1
      pyvcs revert v1..HEAD
      pyvcs revert HEAD~1 -- locale/fr.json
      pyvcs revert HEAD~1 --pointer '/*/zip' -- people.csv
      pyvcs revert HEAD~1 --spelling
    """
    if action:
        has_arguments = bool(revisions or parent or as_json or after or pointers or spelling)
        return run_action(session.replica, action, has_arguments=has_arguments)
    if after == []:  # An empty variable in a script must not revert everything.
        raise Usage("no path follows `--`", hint="leave it out to revert the whole commit")
    if after is None:
        options = [word for pointer in pointers for word in ("--pointer", pointer)]
        options += ["--parent", str(parent)] if parent else []
        options += ["--spelling"] if spelling else []
        _check_no_paths(session, revisions, options)
    files = Files(session.paths(after), may_be_patterns=True) if after else None
    part = selected_part(files, pointers, spelling=spelling)
    result = revert(session.replica, *revisions, parent=1 if spelling else parent, part=part)
    code = report_picks(session.replica, result, as_json=as_json)
    sources = [*(commit.source for commit in result.created), *result.dropped]
    if not (result.conflicts or spelling) and _may_be_merged_again(session.replica, sources):
        info(
            "hint: merging the same branch again won't bring these changes back;"
            " for that, revert the new commit first"
        )
    return code


def _check_no_paths(session: Session, words: Sequence[str], options: Sequence[str]) -> None:
    """Raise RevisionUnknown with a hint about `--` if a word after the first is no revision.

    The hint repeats the `options`, because without `--pointer`, it would revert whole files.
    """
    for index, word in enumerate(words[1:], start=1):
        try:
            resolve_range(session.replica, word)
        except RevisionUnknown as error:
            command = shlex.join(
                ["pyvcs", "revert", *words[:index], *options, "--", *words[index:]]
            )
            error.set_hint(f"if it is a path, put `--` before it: `{command}`")
            raise


def _may_be_merged_again(replica: Replica, sources: Collection[Oid]) -> bool:
    """Return whether a later merge could be expected to bring back a reverted commit."""
    if any(len(seen_parents(replica, oid)) > 1 for oid in sources):
        return True
    current = head(replica).branch
    return any(
        branch.name != current for oid in sources for branch in list_branches(replica, contains=oid)
    )
