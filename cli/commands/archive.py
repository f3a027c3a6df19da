"""`pyvcs archive`: write the files of a commit to a tar or zip file."""

import sys
from typing import Literal

import click

from pyvcs.cli.format.text import counted, left_out_lines
from pyvcs.cli.output import info, write
from pyvcs.cli.parser.parameters import CommandWithPaths
from pyvcs.cli.parser.revisions_and_paths import commit_and_paths
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.operations.archive import archive
from pyvcs.queries.commit_files import left_out
from pyvcs.queries.patterns import expand_tracked


@click.command("archive", cls=CommandWithPaths)
@click.argument("words", nargs=-1, metavar="[REVISION] [PATH]...")
@click.option(
    "-o",
    "--output",
    default="-",
    show_default=True,
    metavar="FILE",
    help="The file (- for stdout).",
)
@click.option(
    "--format",
    "form",
    type=click.Choice(("tar", "tar.gz", "zip")),
    help="The format (default: by the name of FILE, or tar).",
)
@click.option("--prefix", default="", metavar="FOLDER/", help="Put this before every path.")
@click.pass_obj
def archive_command(
    session: Session,
    words: tuple[str, ...],
    output: str,
    form: Literal["tar", "tar.gz", "zip"] | None,
    prefix: str,
    after: list[str] | None,
) -> None:
    """Write the files of a commit to a tar or zip file.

    REVISION is HEAD by default. With PATHs, write only these. The same commit always gives the
    same bytes. FILE is overwritten only if it is an archive itself.

    \b
    Example:
      pyvcs archive v1.0 -o soup-1.0.tar.gz --prefix soup-1.0/
      pyvcs archive HEAD | tar x -C /srv/soup
    """
    replica = session.replica
    commit, paths = commit_and_paths(session, words, after)
    paths = expand_tracked(replica, paths, commit)
    if output == "-" and sys.stdout.isatty():
        raise Usage("a terminal can't show an archive", hint="write it to a file: `-o FILE`")
    kind = form or ("tar" if output == "-" else None)
    count = archive(replica, session.output(output), commit, kind=kind, prefix=prefix, paths=paths)
    for line in left_out_lines(left_out(replica, commit)):
        info(line)
    say = info if output == "-" else write
    say(f"wrote {counted(count, 'file')} of {commit.short()} to {output}")
