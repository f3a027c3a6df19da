"""`pyvcs conflicts` and `resolve`."""

from __future__ import annotations

import os
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from functools import partial

import click

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.format.conflict import detail_lines, details_shape
from pyvcs.cli.format.json import conflict_shape
from pyvcs.cli.format.status import has_legacy_tip
from pyvcs.cli.parser.completion import complete
from pyvcs.cli.parser.parameters import number
from pyvcs.cli.session import Session
from pyvcs.cli.suggestions import accept_suggested
from pyvcs.cli.terminal.output import info, write, write_json
from pyvcs.conflicts.answers import Answer
from pyvcs.conflicts.describe import describe_conflicts
from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.conflicts.sentences import place_name
from pyvcs.errors import Refused, Usage
from pyvcs.merge.conflicts.conflict import Conflict
from pyvcs.operations.merge_tool import resolve_with_tool
from pyvcs.operations.resolve import edit_conflicts, resolve
from pyvcs.state.programs import shell_command
from pyvcs.worktree.path_text import path_text


@click.command("conflicts")
@click.argument("paths", nargs=-1, metavar="[PATH]...", shell_complete=complete("conflicted"))
@click.option("--json", "as_json", is_flag=True, help="Print the conflicts as JSON.")
@click.pass_obj
def conflicts_command(session: Session, paths: tuple[str, ...], as_json: bool) -> int:
    """List the conflicts in the working tree.

    You see the base and all sides, who wrote them, where and when, and how to resolve each
    conflict. In a document, every value in conflict is listed separately; the document
    itself shows one side. If pyvcs has a suggestion, `pyvcs resolve --suggested` accepts it.
    The exit code is 1 if there is a conflict.

    \b
    Example:
      pyvcs conflicts package.json
    """
    replica = session.replica
    found = describe_conflicts(replica, open_conflicts(replica, paths=session.paths(paths)))
    if as_json:
        write_json([details_shape(details) for details in found])
    else:
        for details in found:
            write("\n".join(detail_lines(details)))
    return CONFLICTS if found or has_legacy_tip(replica) else DONE


@click.command("resolve")
@click.argument("paths", nargs=-1, metavar="PATH...", shell_complete=complete("conflicted"))
@click.option("--ours", is_flag=True, help="Take our side.")
@click.option("--theirs", is_flag=True, help="Take their side.")
@click.option("--side", metavar="N", type=number(1), help="Take side N; 1 is the one in the file.")
@click.option("--base", is_flag=True, help="Take the base: the state before both changes.")
@click.option(
    "--both", is_flag=True, help="Take the lines or list items of both sides, ours first."
)
@click.option("--suggested", is_flag=True, help="Accept the suggestions; also in a merge of git.")
@click.option("--pointer", metavar="P", help="Only this place in a document, like /version.")
@click.option("--id", "place_id", metavar="ID", help="Only the conflict with this id.")
@click.option("--value", metavar="JSON", help="Set the value in conflict to this one.")
@click.option("--tool", metavar="CMD", help="Run a merge tool on $BASE $OURS $THEIRS $MERGED.")
@click.option("--edit", is_flag=True, help="Write markers into the file, with ours on top.")
@click.option("--json", "as_json", is_flag=True, help="Print the resolved conflicts as JSON.")
@click.pass_obj
def resolve_command(
    session: Session,
    paths: tuple[str, ...],
    ours: bool,
    theirs: bool,
    side: int | None,
    base: bool,
    both: bool,
    suggested: bool,
    pointer: str | None,
    place_id: str | None,
    value: str | None,
    tool: str | None,
    edit: bool,
    as_json: bool,
) -> int:
    """Mark conflicts as resolved, or take one side.

    `pyvcs conflicts` shows all sides. Taking a side changes only the part in conflict, not the
    rest of the file. In a conflict of order, it only reorders the items. Your next commit records
    the resolution. The exit code is 1 if a conflict stays open: if the file has changed there,
    or if there is no single such side, as for --theirs among three.

    With --suggested, PATH is optional. This also works while git is in the middle of a merge,
    rebase or cherry-pick: files without conflicts are staged, and files that you have edited stay
    as they are.

    \b
    Example:
      pyvcs resolve package.json --pointer /version --theirs
    """
    flags: dict[Answer, bool] = {"ours": ours, "theirs": theirs, "base": base, "both": both}
    sides = [name for name, taken in flags.items() if taken]
    if side is not None:
        sides.append(side)
    other_ways = [value is not None, tool is not None, edit, suggested]
    if len(sides) + other_ways.count(True) > 1:
        raise Usage(
            "use only one of --ours, --theirs, --side, --base, --both, --suggested, --value,"
            " --tool, --edit"
        )
    if place_id is not None and (suggested or edit):
        raise Usage("--id doesn't work with --suggested or --edit", hint="name only the file")
    if suggested:
        return accept_suggested(session, paths, pointer, as_json=as_json)
    if not paths and place_id is None:
        raise Usage("name a PATH, or `.` for all", hint="`pyvcs conflicts` lists the conflicts")
    replica = session.replica
    asked = session.paths(paths)
    if edit:
        _tell_markers(edit_conflicts(replica, *asked))
        return DONE
    take = sides[0] if sides else None
    if tool is None:
        content = None if value is None else value.encode("utf-8", "surrogateescape")
        resolved = resolve(
            replica, *asked, pointer=pointer, place_id=place_id, take=take, value=content
        )
    else:
        resolved = resolve_with_tool(
            replica, *asked, pointer=pointer, place_id=place_id, tool=partial(_run_tool, tool)
        )
    _tell_done(resolved.done, as_json=as_json)
    _tell_left(resolved.left, resolved.missing_sides)
    return CONFLICTS if resolved.left else DONE


def _tell_markers(paths: Sequence[bytes]) -> None:
    for path in paths:
        write(f"Wrote markers into {path_text(path)}")
    if not paths:
        info("There is no conflict here that markers can show; see `pyvcs conflicts`")
    info("hint: edit the file, then run `pyvcs resolve FILE`")


def _tell_done(done: Sequence[Conflict], *, as_json: bool) -> None:
    if as_json:
        write_json([conflict_shape(conflict) for conflict in done])
    elif done:
        for place in dict.fromkeys(map(place_name, done)):
            write(f"Resolved {place}")
        info("hint: `pyvcs commit` records it")


def _tell_left(left: Sequence[Conflict], reasons: Mapping[Conflict, str]) -> None:
    """Say why some conflicts are still open, and what to do about them."""
    for conflict in left:
        reason = reasons.get(conflict, "the answer doesn't fit the file as it is now")
        info(f"Still open: {place_name(conflict)} (id {conflict.place.id}), because {reason}")
    if reasons:
        info("hint: `pyvcs conflicts` shows the sides; `pyvcs resolve --id ID --side N` takes one")
    if len(left) > len(reasons):
        info("hint: `pyvcs conflicts` shows the sides; edit FILE, then run `pyvcs resolve FILE`")


def _run_tool(tool: str, conflict: Conflict, contents: Mapping[str, bytes]) -> bytes:
    """Run a merge tool on the sides of a conflict, and return the resolved file or value.

    The command runs in a shell. The variables BASE, OURS, THEIRS and MERGED are paths of files; in
    a document, they contain only the value in conflict. Raises Refused if its exit code is not 0.
    """
    name = conflict.path.rpartition(b"/")[2].decode(errors="replace")
    suffix = os.path.splitext(name)[1] if conflict.pointer is None else ".json"
    suffix = suffix if suffix[1:].isalnum() else ""  # a batch file would run what follows `&`
    with tempfile.TemporaryDirectory(prefix="pyvcs-") as folder:
        files = {name: os.path.join(folder, name.lower() + suffix) for name in contents}
        for side, content in contents.items():
            with open(files[side], "wb") as file:
                file.write(content)
        environ = os.environ | files
        command = shell_command(tool, environ=environ)
        code = subprocess.run(command, env=environ, check=False).returncode
        if code:
            raise Refused(
                f"the merge tool exited with {code}: {name} is unchanged",
                hint="a merge tool must exit with 0 after it resolved MERGED",
            )
        with open(files["MERGED"], "rb") as file:
            return file.read()
