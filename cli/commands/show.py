"""`pyvcs show`: show a commit and its changes, or one of its files."""

from collections.abc import Sequence
from typing import Any

import click

from pyvcs.cli.commands.cat import names_a_file, print_stored
from pyvcs.cli.format.colour import paint_for
from pyvcs.cli.format.diff import OutputFormat, diff_options, file_diff_shape, print_files
from pyvcs.cli.format.json import JsonObject, assumed_shape, commit_shape, conflict_shape
from pyvcs.cli.format.log import LogPrinter, commit_options
from pyvcs.cli.format.text import conflict_lines, time_text
from pyvcs.cli.output import write, write_data, write_exact_json
from pyvcs.cli.pager import pager
from pyvcs.cli.parser.parameters import CommandWithPaths, git_defaults
from pyvcs.cli.parser.revisions_and_paths import commit_and_paths
from pyvcs.cli.session import Session
from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.history.assumption_lines import all_assumption_lines
from pyvcs.objects.oid import Oid
from pyvcs.operations.tag import read_tag, tags_at
from pyvcs.queries.assumed import assumed_by
from pyvcs.queries.branches import branches_at
from pyvcs.queries.commit_files import read_commit
from pyvcs.queries.diff import show
from pyvcs.replica import Replica
lazy from pyvcs.queries.signatures import signature_sentence


@click.command("show", cls=CommandWithPaths)
@click.argument("arguments", nargs=-1, metavar="[REVISION] [-- PATH...]")
@diff_options
@commit_options
@click.option("-s", "--no-patch", is_flag=True, help="Don't show the changes.")
@click.option("--json", "as_json", is_flag=True, help="Print commit and changed paths as JSON.")
@git_defaults("--find-renames", "--patch", "-M", "-p", "-u")
@click.pass_obj
def show_command(
    session: Session,
    /,
    arguments: tuple[str, ...],
    color: str,
    no_patch: bool,
    as_json: bool,
    after: list[str] | None,
    **output_options: Any,
) -> None:
    """Show a commit and what it changed, or a file of a commit.

    You see the changes since the commit's first parent. For a merge, you also see what it has
    assumed. An automatic merge usually shows no changes, because it has none of its own. For an
    annotated tag, the tag's message comes first.

    REVISION:PATH prints a file as it was in that commit, and :PATH prints the staged file.

    \b
    Example:
      pyvcs show HEAD~1
      pyvcs show HEAD~1:package.json
    """
    if len(arguments) == 1 and names_a_file(arguments[0]) and not as_json:
        with pager(session):
            print_stored(session, arguments[0])
        return
    oid, paths = commit_and_paths(session, arguments, after)
    replica = session.replica
    output = OutputFormat(**output_options)
    if as_json:
        shape = _shape(replica, oid, paths)
        write_exact_json(shape)
        return
    paint = paint_for(session, color)
    printer = LogPrinter(replica, paint, output, patch=True)
    with pager(session):
        if arguments and not printer.is_short:
            _print_tag(replica, arguments[0])
        for line in printer.commit_lines(oid, read_commit(replica, oid)):
            write_data(line)
        if not printer.is_short:
            _print_signature(replica, oid)
            _print_conflicts(replica, oid)
            _print_assumptions(replica, oid)
        if no_patch:
            return
        if files := show(replica, oid, paths=paths):
            if not output.oneline:
                write()
            print_files(files, output, paint)


def _print_tag(replica: Replica, name: str) -> None:
    """Print the message of an annotated tag, if this is the name of one."""
    tag = read_tag(replica, name)
    if tag is not None:
        write_data(f"tag {name}")
        write_data(f"Tagger: {tag.tagger}")
        write(f"Date:   {time_text(tag.tagged)}")
        write_data(f"\n{tag.message}")


def _print_signature(replica: Replica, oid: Oid) -> None:
    if not read_commit(replica, oid).may_be_signed:
        return
    if sentence := signature_sentence(replica, oid):
        write_data(f"\n{sentence}")


def _print_conflicts(replica: Replica, oid: Oid) -> None:
    unresolved = conflicts_in_commit(replica, oid)
    if unresolved:
        write()
    for line in conflict_lines(replica, unresolved, oid):
        write(f"Conflict: {line}")


def _print_assumptions(replica: Replica, oid: Oid) -> None:
    lines = all_assumption_lines(assumed_by(replica, oid))
    if lines:
        write()
    for line in lines:
        write_data(f"Note: {line}")


def _shape(replica: Replica, oid: Oid, paths: Sequence[bytes]) -> JsonObject:
    commit = read_commit(replica, oid)
    shape = commit_shape(oid, commit, branches_at(replica, oid), tags_at(replica, oid))
    unresolved = conflicts_in_commit(replica, oid)
    shape["conflicts"] = [conflict_shape(conflict) for conflict in unresolved]
    shape["assumed"] = assumed_shape(assumed_by(replica, oid))  #: empty unless it is a merge
    shape["files"] = [file_diff_shape(file) for file in show(replica, oid, paths=paths)]
    return shape
