"""`pyvcs git diff-driver`, which `git diff` runs to show documents by value."""

from dataclasses import replace
from functools import partial

import click

from pyvcs.cli.format.colour import paint_for
from pyvcs.cli.format.diff import OutputFormat, print_files
from pyvcs.cli.output import write
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.objects.kind import Mode
from pyvcs.queries.diff import diff_files
lazy from pyvcs.ext.git_driver.merge_driver import read_rules_file


@click.command("diff-driver", hidden=True)
@click.argument("words", nargs=-1, metavar="PATH [OLD ID MODE NEW ID MODE [NEW-PATH HEADER]]")
@click.option("--color", type=click.Choice(("always", "never")), help="Whether to use colour.")
@click.pass_obj
def diff_driver_command(session: Session, words: tuple[str, ...], color: str | None) -> None:
    """Compare two versions of a file for `git diff`, with the arguments that git passes."""
    if len(words) == 1:
        write(f"* Unmerged path {words[0]}")
        return
    if len(words) < 7:
        raise Usage("diff-driver takes the arguments that git passes to an external diff")
    path, old, _, old_mode, new, _, new_mode, *renamed = words
    special = {"100755": Mode.EXECUTABLE, "120000": Mode.SYMLINK}
    before, after = (special.get(mode, Mode.FILE) for mode in (old_mode, new_mode))
    names = (path, renamed[0] if renamed else path)
    file_diff = diff_files(old, new, names=names, modes=(before, after), is_rename=bool(renamed))
    if file_diff:
        file_diff = replace(file_diff, rules_files=partial(_rules_files, session.folder))
        output = OutputFormat(patch_option="--no-ext-diff")
        print_files([file_diff], output, paint_for(session, color or "never"))


def _rules_files(top: str) -> list[bytes | None]:
    return [read_rules_file(top)]
