"""`pyvcs show`."""

from __future__ import annotations

from collections.abc import Sequence

from pyvcs.cli.commands.cat import names_a_file, print_stored
from pyvcs.cli.format.colour import paint_for
from pyvcs.cli.format.diff import Form, file_diff_shape, form_options, print_files
from pyvcs.cli.format.json import Shape, commit_shape, conflict_shape
from pyvcs.cli.format.log_printer import LogPrinter, commit_options
from pyvcs.cli.format.text import conflict_lines, time_text
from pyvcs.cli.parser.command import argument, command, option
from pyvcs.cli.parser.revisions_and_paths import commit_and_paths
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import write, write_exact_json
from pyvcs.cli.terminal.pager import pager
from pyvcs.conflicts.unresolved import sorted_conflicts
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.plumbing.diff import FileDiff, diff_commits
from pyvcs.plumbing.diff_renames import with_renames
from pyvcs.repository import Repository


@command("show", with_paths=True)
@argument(
    "arguments",
    nargs=-1,
    metavar="[REVISION] [-- PATH...]",
    completes="revisions paths",
)
@form_options
@commit_options
@option("-s", "--no-patch", is_flag=True, help="Don't show the changes.")
@option("--json", "as_json", is_flag=True, help="Print commit and changed paths as JSON.")
def show(
    session: Session,
    arguments: tuple[str, ...],
    color: str,
    oneline: bool,
    template: str | None,
    no_patch: bool,
    as_json: bool,
    after: list[str] | None,
    **form: bool,
) -> None:
    """Show a commit and what it changed, or a file of a commit.

    REVISION:PATH prints the file as it was in that commit. Changes are shown against the first
    parent. For an annotated tag, its message comes first.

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
    repository = session.repository
    if as_json:
        write_exact_json(_shape(repository, oid, paths))
        return
    look, paint = Form(**form), paint_for(session, color)
    printer = LogPrinter(repository, paint, look, patch=True, oneline=oneline, template=template)
    with pager(session):
        if arguments and not printer.is_short:
            _print_tag(repository, arguments[0])
        for line in printer.commit_lines(oid):
            write(line)
        if not printer.is_short:
            _print_conflicts(repository, oid)
        if files := () if no_patch else _files(repository, oid, paths):
            if not oneline:
                write()
            print_files(files, look, paint)


def _files(repository: Repository, oid: Oid, paths: Sequence[bytes]) -> Sequence[FileDiff]:
    parents = repository.store.commit(oid).parents
    return with_renames(diff_commits(repository, parents[0] if parents else None, oid, paths))


def _print_tag(repository: Repository, name: str) -> None:
    """Print the message of an annotated tag, if this is the name of one."""
    heads = repository.refs.tag(name).oids
    if name in repository.refs.tips or len(heads) != 1:
        return
    if repository.store.kind(heads[0]) is Kind.TAG:
        tag = repository.store.tag(heads[0])
        for line in (f"tag {name}", f"Tagger: {tag.tagger}", f"Date:   {time_text(tag.tagged)}"):
            write(line)
        write(f"\n{tag.message}")


def _print_conflicts(repository: Repository, oid: Oid) -> None:
    conflicts = repository.store.commit(oid).conflicts
    if conflicts:
        write()
    for line in conflict_lines(sorted_conflicts(repository.store, conflicts)):
        write(f"Conflict: {line}")


def _shape(repository: Repository, oid: Oid, paths: Sequence[bytes]) -> Shape:
    commit = repository.store.commit(oid)
    shape = commit_shape(oid, commit, repository.branches_at(oid), repository.tags_at(oid))
    conflicts = sorted_conflicts(repository.store, commit.conflicts)
    shape["conflicts"] = [conflict_shape(conflict) for conflict in conflicts]
    shape["files"] = [file_diff_shape(file) for file in _files(repository, oid, paths)]
    return shape
