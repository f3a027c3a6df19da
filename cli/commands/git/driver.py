"""`pyvcs git`, and the merge driver. git starts it for each file, so it must import little."""

import os

import click

from pyvcs.cli.exit_codes import DONE
from pyvcs.cli.format.merged_file import conflict_lines, note_lines
from pyvcs.cli.format.stop_hint import stop_hint
from pyvcs.cli.format.suggestion import MAX_SUGGESTIONS
from pyvcs.cli.format.text import refresh_hints
from pyvcs.cli.output import info
from pyvcs.cli.parser.groups import LazyGroup
from pyvcs.cli.parser.parameters import number
from pyvcs.cli.session import Session
from pyvcs.ext.git_driver.merge_driver import (
    IN_CONFLICT,
    MergedForGit,
    merge_for_git,
    new_hints,
)
from pyvcs.merge.text.conflict_markers import STYLES, Style
from pyvcs.paths.path_text import git_argument, printable
from pyvcs.state.atomic_write import replace_file


@click.group(
    "git",
    cls=LazyGroup,
    modules={
        "install-driver": "git.install_driver",
        "driver-status": "git.install_driver",
        "uninstall-driver": "git.install_driver",
        "diff-driver": "git.diff_driver",
    },
)
def git_command() -> None:
    """Let git merge with pyvcs.

    Mergiraf can merge your source code as well. Install it globally, and then run install-driver
    in each repository, without --global.

    \b
    For `jj resolve --tool pyvcs`, add this with `jj config edit --user`:
      [merge-tools.pyvcs]
      merge-args = ["git", "driver", "$base", "$left", "$right", "-o", "$output",
        "--path", "$path", "--marker-size", "$marker_length", "--style", "diff3"]
      merge-conflict-exit-codes = [10]

    \b
    For Mercurial, add this to ~/.hgrc. A value in conflict gets no markers:
      [merge-tools]
      pyvcs.executable = pyvcs
      pyvcs.args = merge-file $local $base $other -o $output
      [merge-patterns]
      **.json = pyvcs

    \b
    Example:
      pyvcs git install-driver
    """


@git_command.command("driver", hidden=True)
@click.argument("base")
@click.argument("ours")
@click.argument("theirs")
@click.option("--path", required=True, help="The path of the file in the repository (%P).")
@click.option(
    "--marker-size",
    type=number(1, 1000),
    default=7,
    show_default=True,
    help="The length of conflict markers (%L).",
)
@click.option(
    "--labels",
    nargs=3,
    default=("base", "ours", "theirs"),
    show_default=True,
    help="Labels of the conflict markers.",
)
@click.option(
    "--style",
    type=click.Choice(STYLES),
    help="The style of conflict markers, instead of git's merge.conflictStyle.",
)
@click.option("-o", "--output", metavar="OUT", help="Write the result to OUT, not to OURS.")
@click.pass_obj
def driver_command(
    session: Session,
    base: str,
    ours: str,
    theirs: str,
    path: str,
    marker_size: int,
    labels: tuple[str, str, str],
    style: Style | None,
    output: str | None,
) -> int:
    """Merge three files for git, and write the result to OURS.

    Exits with 0 if the result is clean, and with 10 if there are conflicts. If anything else goes
    wrong, OURS is unchanged, and the command that install-driver configured runs git's own merge.

    \b
    Example:
      pyvcs git driver %O %A %B --path %P --marker-size %L
    """
    versions = [session.read(file) for file in (base, ours, theirs)]
    result = merge_for_git(
        versions, path=path, top=session.folder, marker_size=marker_size, labels=labels, style=style
    )
    if result.content is not None:
        replace_file(session.output(output or ours), result.content)
    name, merged = os.fsencode(path), result.merged
    lines = [*note_lines(path, merged), *conflict_lines(path, merged, limit=MAX_SUGGESTIONS)]
    if result.content is None:
        lines.append(f"note: {path}: treated as binary, so it has only our side, and no markers")
    for line in lines:
        info(f"pyvcs: {printable(line)}")
    reminders = [f"pyvcs: {error}" for error in result.errors]
    if result.is_clean:
        reminders += refresh_hints([name])
    for line in new_hints(reminders, session.folder):
        info(line)
    if not result.is_clean:
        info(_conflict_hint(name, result))
    return DONE if result.is_clean else IN_CONFLICT


def _conflict_hint(path: bytes, result: MergedForGit) -> str:
    """Return the one hint for a file in conflict. Git tells the driver nothing of other files."""
    if result.content is None:
        step = f"take a side with `git checkout --ours {git_argument(path)}` or `--theirs`"
    elif all(conflict.is_review_of_new_entry for conflict in result.merged.conflicts):
        step = "the file has all edits and no markers; check the new entries"
    else:
        step = "edit the file until it has what you want of each side"
    return stop_hint(
        [path],
        suggestions=[conflict.suggestion for conflict in result.merged.conflicts],
        take_side=lambda lock_file: f"git checkout HEAD -- {git_argument(lock_file)}",
        by_hand=f"{step}, then run `git add {git_argument(path)}`",
    )
