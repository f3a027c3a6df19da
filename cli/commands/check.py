"""`pyvcs check`."""

from contextlib import ExitStack
from dataclasses import asdict

import click

from pyvcs.cli.exit_codes import ANSWER_IS_NO, DONE
from pyvcs.cli.format.text import counted
from pyvcs.cli.output import info, write_data, write_json
from pyvcs.cli.session import Session
from pyvcs.git.run_git import git_worktree
from pyvcs.merge.values.violations import Snapshot, violations
from pyvcs.paths.path_text import printable
from pyvcs.queries.checked_files import files_in_git, files_in_pyvcs, has_checks


@click.command("check")
@click.argument("revision", metavar="[REV]", required=False)
@click.option("--since", metavar="REV", help="Leave out the violations that REV has, too.")
@click.option("--json", "as_json", is_flag=True, help="Print the violations as JSON.")
@click.pass_obj
def check_command(session: Session, revision: str | None, since: str | None, as_json: bool) -> int:
    """List repeated values and broken references.

    Checks your files, or those of REV, against the rules `unique`, `identity` and
    `refers-to = "FILE#POINTER"`. Exits with 1 for a violation. It also works in a checkout of git.

    \b
    Example:
      pyvcs check --since origin/main
    """
    top = None if session.has_repository() else git_worktree(session.folder)
    with ExitStack() as stack:

        def files_at(name: str | None) -> Snapshot:
            if top is None:
                return files_in_pyvcs(session.replica, name)
            return stack.enter_context(files_in_git(top, name))

        files = files_at(revision)
        is_checked = has_checks(files)
        found = violations(files, [] if since is None else [files_at(since)])
    if as_json:
        write_json([asdict(violation) for violation in found])
    elif found:
        write_data("\n".join(printable(violation.message) for violation in found))
    if not is_checked:
        info("note: nothing was checked, because .pyvcs.toml has no rule such as `unique`")
    elif not as_json:
        info(counted(len(found), "violation") if found else "No violations")
    return ANSWER_IS_NO if found else DONE
