"""`pyvcs git install-driver`, `driver-status` and `uninstall-driver`."""

import os
from collections.abc import Iterator, Sequence

import click

from pyvcs.cli.exit_codes import ANSWER_IS_NO, DONE
from pyvcs.cli.format.json import path_shape
from pyvcs.cli.format.text import counted
from pyvcs.cli.output import info, write, write_json
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.ext.git_driver.driver_setup import (
    DriverStatus,
    install_merge_driver,
    merge_driver_status,
    uninstall_merge_driver,
)
from pyvcs.paths.path_text import some_paths
from pyvcs.paths.tree_paths import base_name

_global_option = click.option(
    "--global",
    "is_global",
    is_flag=True,
    help="For all your repositories, not only for this one.",
)


@click.command("install-driver")
@_global_option
@click.option(
    "--private",
    "is_private",
    is_flag=True,
    help="Write to .git/info/attributes, not .gitattributes.",
)
@click.option(
    "--pattern",
    "patterns",
    multiple=True,
    metavar="PATTERN",
    help="Files to merge with pyvcs (can be repeated). Adds to the existing patterns."
    " To remove one, delete its line from the attributes file.",
)
@click.option(
    "--only-conflicts/--no-only-conflicts",
    default=None,
    help="Start pyvcs only if git's merge has a conflict. That is much faster for many files, but"
    " elsewhere it finds no duplicate keys, and applies no rules or checks.",
)
@click.option("--diff/--no-diff", default=None, help="Let `git diff` show documents by value.")
@click.pass_obj
def install_driver_command(
    session: Session,
    is_global: bool,
    is_private: bool,
    patterns: tuple[str, ...],
    only_conflicts: bool | None,
    diff: bool | None,
) -> None:
    """Let git merge JSON, tables and other data files with pyvcs.

    Changes git's configuration and .gitattributes (with --global, your own attributes file), so
    that merge, rebase, cherry-pick and stash pop use pyvcs. Your own lines are kept, and take
    precedence. Merge rules are read from .pyvcs.toml in the repository. Running it
    again keeps your earlier options, and leaves your files alone.

    \b
    Example:
      pyvcs git install-driver --pattern '*.json' --pattern '*.ipynb'
    """
    if is_global and is_private:
        raise Usage("use either --private (one repository) or --global (all)")
    installed = install_merge_driver(
        session.folder,
        is_global=is_global,
        is_private=is_private,
        patterns=patterns,
        only_conflicts=only_conflicts,
        diff=diff,
    )
    if not installed.patterns:
        write(f"the driver is installed, but no files use it: {installed.path} has no patterns")
        info("hint: `pyvcs git install-driver --private` sets patterns for all commits")
        return
    merged = some_paths([os.fsencode(pattern) for pattern in installed.patterns], limit=3)
    write(f"git merges {merged} with pyvcs; see {installed.path}")
    info("note: git's -X ours and -X theirs skip these files; use `pyvcs resolve PATH --ours`")
    if only_conflicts:
        info("note: where git merges cleanly, pyvcs doesn't start, and finds no duplicate keys")
    if installed.overridden:
        paths = some_paths([os.fsencode(path) for path in installed.overridden])
        info(f"hint: your own attributes choose another merge driver for {paths}")
    if installed.to_commit:
        info("hint: commit .gitattributes to share the patterns with your team")


@click.command("driver-status")
@click.option("--json", "as_json", is_flag=True, help="Print the status and all files as JSON.")
@click.pass_obj
def driver_status_command(session: Session, as_json: bool) -> int:
    """Show whether git merges with pyvcs here, and which files.

    It also lists the files that pyvcs could merge, but that git doesn't pass to it. The exit code
    is 1 if pyvcs merges no files here.
    """
    status = merge_driver_status(session.folder)
    if as_json:
        write_json(_status_shape(status))
    else:
        for line in _status_lines(status):
            write(line)
        if not status.runs:
            info("hint: run `pyvcs git install-driver`")
        elif not status.files:
            info("hint: `pyvcs git install-driver --private` sets patterns for all commits")
    return DONE if status.is_active else ANSWER_IS_NO


def _status_lines(status: DriverStatus) -> Iterator[str]:
    if status.python is None:
        yield "not active: the driver is not installed"
    elif not status.runs:
        yield f"not active: {status.python} can't start pyvcs, so git merges by itself"
    elif not status.files:
        yield "not active: the driver is installed, but no tracked file has its attribute"
    else:
        when = "where its own merge stops" if status.only_conflicts else "if both sides changed one"
        yield f"active: git merges {counted(len(status.files), 'file')} with pyvcs, {when}"
        yield from _lines_by_extension(status.files)
        if status.diff:
            yield "`git diff` shows documents by value"
    if status.runs and status.other_files:
        yield f"pyvcs could also merge {counted(len(status.other_files), 'file')}:"
        yield from _lines_by_extension(status.other_files)


def _lines_by_extension(paths: Sequence[bytes]) -> Iterator[str]:
    """Yield a line for each kind of file, with the first few paths."""
    by_extension: dict[bytes, list[bytes]] = {}
    for path in paths:
        file_name = base_name(path)
        extension = file_name.rpartition(b".")[2]
        by_extension.setdefault(extension, []).append(path)
    return (f"  {some_paths(group, limit=3)}" for group in by_extension.values())


def _status_shape(status: DriverStatus) -> dict[str, object]:
    return {
        "active": status.is_active,  #: whether git uses the driver
        "python": status.python,  #: the interpreter that git starts
        "runs": status.runs,  #: whether that interpreter can run pyvcs
        "only_conflicts": status.only_conflicts,  #: an option of `install-driver`
        "diff": status.diff,  #: an option of `install-driver`
        "files": [path_shape(path) for path in status.files],  #: the files that pyvcs merges
        #: the files that it could also merge
        "other_files": [path_shape(path) for path in status.other_files],
    }


@click.command("uninstall-driver")
@_global_option
@click.pass_obj
def uninstall_driver_command(session: Session, is_global: bool) -> None:
    """Undo what install-driver did."""
    is_still_named = uninstall_merge_driver(session.folder, is_global=is_global)
    write("git no longer uses pyvcs to merge")
    if is_still_named:
        info(
            "hint: .gitattributes still lists the driver; without it, git merges these files itself"
        )
