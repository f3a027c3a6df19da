"""`pyvcs fsck`: check a repository for damage, and repair it."""

import click

from pyvcs.cli.exit_codes import CORRUPT, DONE
from pyvcs.cli.format.json import JsonObject, oid_shape
from pyvcs.cli.format.text import counted
from pyvcs.cli.output import info, write, write_json
from pyvcs.cli.parser.parameters import git_defaults
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.find_replica import find_replica
from pyvcs.operations.fsck import CheckReport, FsckFinding, check
from pyvcs.paths.tree_paths import shell_word
from pyvcs.queries.remotes import remotes
from pyvcs.sync.repair import repair
from pyvcs.sync.storage.check import check_storage


@click.command("fsck")
@click.argument("storage", metavar="[REMOTE]", required=False)
@click.option("--repair", is_flag=True, help="Restore what is damaged, as far as possible.")
@click.option("--from", "source", metavar="REMOTE", help="Copy missing objects from REMOTE.")
@click.option("--json", "as_json", is_flag=True, help="Print the problems as JSON.")
@git_defaults("--full", "--strict")
@click.pass_obj
def fsck_command(
    session: Session, storage: str | None, repair: bool, source: str | None, as_json: bool
) -> int:
    """Check the repository for damage.

    Verifies the hash of every object and every reference, and recomputes all automatic merges.
    Lists lost files and commits. Exits with 7 if anything is damaged.

    With REMOTE, checks a folder or bucket remote instead, by reading it as a clone would. Give
    its name, path or URL. `pyvcs sync --repack` repairs it.

    With --repair, pyvcs restores what it can from the operation log, from the readable parts of
    damaged packs, and from your working tree. With --from, it also copies missing objects from
    another replica.

    If a branch's newest commits can't be restored, it goes back to the ones that are left, and your
    files stay as they are. If no replica has a lost file, `pyvcs filter --lost` removes it from the
    history.

    \b
    Example:
      pyvcs fsck
      pyvcs fsck --repair --from origin
    """
    if source is not None and not repair:
        raise Usage("--from needs --repair", hint="run `pyvcs fsck --repair --from REMOTE`")
    if repair and storage is not None:
        raise Usage(
            "--repair is only for a repository", hint="`pyvcs sync --repack` repairs a remote"
        )
    if repair:
        _repair(session, source)
    report = check(session.replica) if storage is None else _check_storage(session, storage)
    if as_json:
        problems = [_problem_shape(problem) for problem in report.problems]
        notes = [_problem_shape(note) for note in report.notes]
        #: the number of objects, and two lists whose entries have `kind`, `message` and `oid`
        write_json({"objects": report.objects, "problems": problems, "notes": notes})
    else:
        for problem in report.problems:
            write(f"{problem.kind}: {problem.message}")
        for note in report.notes:
            write(f"note: {note.message}")
        verdict = counted(len(report.problems), "problem") if report.problems else "no problems"
        write(f"{counted(report.objects, 'object')} checked, {verdict}")
    if repair and source is None and any(problem.kind == "lost" for problem in report.problems):
        for remote in remotes(session.replica):  # A sync doesn't notice a gap deep in the history.
            command = f"pyvcs fsck --repair --from {shell_word(remote.name)}"
            info(f"hint: `{command}` may bring back what is lost, if you have synced it")
    return DONE if report.is_clean else CORRUPT


def _problem_shape(problem: FsckFinding) -> JsonObject:
    return {"kind": problem.kind, "message": problem.message, "oid": oid_shape(problem.oid)}


def _check_storage(session: Session, storage: str) -> CheckReport:
    replica = session.replica if session.has_repository() else None
    return check_storage(replica, session.remote(storage), progress=session.progress)


def _repair(session: Session, source: str | None) -> None:
    # The format file comes first, because the session can't open the repository without it.
    find_replica(session.folder, repair_format=True)
    remote = None if source is None else session.remote(source)
    for done in repair(session.replica, source=remote):
        info(done)
