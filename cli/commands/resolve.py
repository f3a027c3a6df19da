"""`pyvcs resolve`."""

import os
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import groupby
from operator import attrgetter
from typing import Any

import click

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.format.conflict import choice_lines
from pyvcs.cli.format.conflict_hints import dropped_cells_hint, hint_for_markers, resolution_hints
from pyvcs.cli.format.json import JsonObject, conflict_shape, path_shape
from pyvcs.cli.format.suggestion import accepted_line, location_text, suggestion_shape, taken_line
from pyvcs.cli.format.table_changes import (
    changes_in_conflicts,
    dropped_lines,
    row_lines,
    rows_in_conflicts,
)
from pyvcs.cli.format.text import counted, refresh_hints
from pyvcs.cli.output import info, info_data, write_data, write_json
from pyvcs.cli.parser.parameters import number, pointers_option
from pyvcs.cli.session import Session, check_pathspec
from pyvcs.conflicts.choose_sides import Writer
from pyvcs.conflicts.describe import describe_conflicts
from pyvcs.conflicts.messages import conflict_location
from pyvcs.conflicts.open_conflicts import expand_conflicted, open_conflicts
from pyvcs.conflicts.plan_resolutions import SideChoice
from pyvcs.conflicts.resulting_rows import ResultingRows
from pyvcs.errors import Refused, Usage
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.file_format import format_of
from pyvcs.merge.result import ConflictKind, SideName
from pyvcs.operations.resolve.by_identity import resolve_by_identity
from pyvcs.operations.resolve.by_suggestion import Acceptance, accept_suggestions
from pyvcs.operations.resolve.in_worktree import DroppedEdits, Resolved, edit_conflicts, resolve
from pyvcs.operations.resolve.with_tool import resolve_with_tool
from pyvcs.paths.path_text import key_text, path_text, printable, show_paths_from
from pyvcs.paths.tree_paths import base_name
from pyvcs.replica import Replica
from pyvcs.state.git_checkout import is_git_rebasing
from pyvcs.state.programs import shell_command
lazy from pyvcs.ext.git_driver.resolve_in_git import (
    accept_suggestions_in_git,
    resolve_by_identity_in_git,
)
lazy from pyvcs.git.run_git import git_worktree

_AFTER_GIT = "hint: files without conflicts are staged; `git status` says how to continue"


@dataclass(frozen=True, kw_only=True)
class _ResolveOptions:
    """The options of `pyvcs resolve`: which conflicts to resolve, and in which way."""

    pointers: tuple[str, ...]
    hunk_id: str | None
    ours: bool
    theirs: bool
    side: int | Writer | None
    base: bool
    both: bool
    suggested: bool
    identity: tuple[str, ...]
    value: str | None
    tool: str | None
    edit: bool
    force: bool
    as_json: bool

    def check(self) -> None:
        """Raise Usage if the options contradict each other."""
        ways = {
            "--ours": self.ours,
            "--theirs": self.theirs,
            "--side": self.side is not None,
            "--base": self.base,
            "--both": self.both,
            "--suggested": self.suggested,
            "--identity": bool(self.identity),
            "--value": self.value is not None,
            "--tool": self.tool is not None,
            "--edit": self.edit,
        }
        chosen = [option for option, is_given in ways.items() if is_given]
        if len(chosen) > 1:
            raise Usage(f"use only one of {', '.join(ways)}")
        if self.hunk_id is not None and self.edit:
            raise Usage("--id doesn't work with --edit", hint="name only the file")
        if self.identity and (self.pointers or self.hunk_id or self.as_json):
            raise Usage("--identity works without --pointer, --id and --json")

    @property
    def side_to_take(self) -> SideChoice | int | Writer | None:
        """The name or number of the chosen side, or None if no side was chosen."""
        if self.ours:
            return "ours"
        if self.theirs:
            return "theirs"
        if self.base:
            return "base"
        if self.both:
            return "both"
        return self.side

    @property
    def takes_one_side(self) -> bool:
        """Whether a single side was chosen, or the base."""
        return self.side_to_take not in (None, "both")


def _number_or_name(word: str) -> int | Writer:
    return number(1)(word) if word.isdecimal() else Writer(word)


@click.command("resolve")
@click.argument("paths", nargs=-1, metavar="PATH...")
@click.option("--ours", is_flag=True, help="Take our side.")
@click.option("--theirs", is_flag=True, help="Take their side.")
@click.option(
    "--side",
    metavar="N|NAME",
    type=_number_or_name,
    help="Take side N, or that of a person or machine.",
)
@click.option("--base", is_flag=True, help="Take the base: the state before both changes.")
@click.option(
    "--both",
    is_flag=True,
    help="Take the lines or list items of both sides, ours first, or their new keys.",
)
@click.option("--suggested", is_flag=True, help="Accept the suggestions; also in a merge of git.")
@click.option(
    "--identity",
    metavar="FIELD",
    multiple=True,
    help="Match rows or records by FIELD from now on; repeatable.",
)
@pointers_option
@click.option("--id", "hunk_id", metavar="ID", help="Only the conflict with this id.")
@click.option("--value", metavar="JSON", help="Set the value in conflict to this one.")
@click.option("--tool", metavar="CMD", help="Run a merge tool on $BASE $OURS $THEIRS $MERGED.")
@click.option("--edit", is_flag=True, help="Write markers into the file.")
@click.option("--force", is_flag=True, help="Take a side even if it drops undisputed edits.")
@click.option("--json", "as_json", is_flag=True, help="Print the resolved conflicts as JSON.")
@click.pass_obj
def resolve_command(session: Session, /, paths: tuple[str, ...], **typed: Any) -> int:
    """Mark conflicts as resolved, or take one side.

    First run `pyvcs conflicts` to see the sides. Taking a side changes only the part in conflict,
    and keeps the rest of the file. If the conflict is about the order of items, you keep the items
    of both sides. Your next commit records the resolution.

    If a data file had to merge by lines, a side can lack edits that nobody disputes. pyvcs then
    refuses that side and lists those edits. Edit the file instead, or drop them with --force.

    The exit code is 1 if a conflict stays open. That happens if you have edited that part of the
    file, or if the side is ambiguous, as --theirs is among three sides.

    --side chooses one person's version throughout the file. Conflicts in which that person has no
    side stay open. A number refers to the person who has that side in the first such conflict. In a
    rebase, use `--side yours` or `--side upstream` instead of --ours and --theirs.

    --pointer selects the conflicts at or inside a value, and `*` stands for any row, record or key.
    In a table, it can select single cells. The other cells of their rows stay in conflict.

    With --suggested, PATH is optional, and conflicts without a suggestion keep their markers.

    You can also use --suggested, --ours and --theirs when git has stopped in a merge, rebase or
    cherry-pick. pyvcs stages each file that has no conflict left, and leaves alone the files that
    you have edited.

    \b
    Example:
      pyvcs resolve package.json --pointer /version --theirs
      pyvcs resolve stock.csv --pointer '/*/price' --ours
    """
    options = _ResolveOptions(**typed)
    options.check()
    if not (paths or options.suggested) and options.hunk_id is None:
        raise Usage("name a PATH, or `.` for all", hint="`pyvcs conflicts` lists the conflicts")
    for path in paths:  # Git would take an empty path for all files.
        check_pathspec(path)
    git_root = _git_root(session)
    if options.identity:
        return _declare_identity(session, paths, options.identity, git_root)
    if options.suggested or git_root:
        return _accept_suggested(session, paths, options, git_root)
    if options.edit:
        _print_markers(session.replica, edit_conflicts(session.replica, *_selected(session, paths)))
        return DONE
    if session.replica.refs.is_rebasing:
        options = _in_rebase(options)
    resolved = _resolve(session.replica, _selected(session, paths), options)
    print_resolved(session.replica, resolved.done, as_json=options.as_json, tables=resolved.tables)
    for table, count in Counter(conflict.path for conflict in resolved.in_part).items():
        rows = counted(count, "row")
        info(f"Resolved a part of {rows} in {path_text(table)}; other cells are still in conflict")
    if options.takes_one_side:
        orders = [each for each in resolved.done if each.kind is ConflictKind.ORDER]
        _mention_kept_items(map(conflict_location, orders))
    _mention_dropped_cells(session.replica, resolved.dropped)
    _print_still_open(session.replica, resolved.left, resolved.missing_sides)
    return CONFLICTS if resolved.left else DONE


def _selected(session: Session, paths: Sequence[str]) -> list[bytes]:
    return expand_conflicted(session.replica, session.paths(paths))


def _resolve(replica: Replica, paths: Sequence[bytes], options: _ResolveOptions) -> Resolved:
    """Resolve conflicts with a tool, a side or a value. Without any, keep the files as they are."""
    pointers = options.pointers
    hunk_id = options.hunk_id
    if options.tool is not None:
        tool = partial(_run_tool, options.tool)
        return resolve_with_tool(replica, *paths, pointers=pointers, hunk_id=hunk_id, tool=tool)
    value = None if options.value is None else options.value.encode("utf-8", "surrogateescape")
    return resolve(
        replica,
        *paths,
        pointers=pointers,
        hunk_id=hunk_id,
        take=options.side_to_take,
        value=value,
        force=options.force,
    )


def _print_markers(replica: Replica, paths: Sequence[bytes]) -> None:
    for path in paths:
        write_data(f"Wrote markers into {path_text(path)}")
    if paths:
        info(f"hint: {hint_for_markers(replica)}")
    else:
        info("There is no conflict here that markers can show; see `pyvcs conflicts`")


def print_resolved(
    replica: Replica,
    resolved: Sequence[OpenConflict],
    *,
    as_json: bool,
    tables: Mapping[bytes, ResultingRows] | None = None,
) -> None:
    """Print the conflicts that you have resolved, their rows in `tables`, and what to do next."""
    if as_json:
        write_json([conflict_shape(conflict) for conflict in resolved])
    elif resolved:
        paths = sorted({conflict.path for conflict in resolved})
        left = open_conflicts(replica, paths=paths, with_pointers=False)
        still_open = Counter(conflict.path for conflict in left)
        for path, of_file in groupby(resolved, key=attrgetter("path")):
            for line in dict.fromkeys(_resolved_lines([*of_file], still_open)):
                write_data(line)
            if tables and path in tables:
                write_data("\n".join(f"  {line}" for line in row_lines(*tables[path])))
        for hint in (*refresh_hints(paths, still_open), *resolution_hints(replica)):
            info(hint)


def _resolved_lines(resolved: Sequence[OpenConflict], still_open: Counter[bytes]) -> Iterator[str]:
    """Yield a line for each conflict. Call a file resolved only if no conflict is left in it."""
    done = Counter(conflict.path for conflict in resolved)
    for conflict in resolved:
        path = conflict.path
        if conflict.pointer or not still_open[path]:
            yield f"Resolved {conflict_location(conflict)}"
        else:
            total = done[path] + still_open[path]
            yield f"Resolved {done[path]} of {total} conflicts in {path_text(path)}"


def _mention_kept_items(orders: Iterable[str]) -> None:
    """Say for the location of each order that a side drops no item, as its markers suggest."""
    for location in dict.fromkeys(orders):
        info(
            f"note: in {location}, taking a side only chooses the order, and keeps the items of"
            " both sides; edit the file to remove one"
        )


def _mention_dropped_cells(replica: Replica, tables: Iterable[DroppedEdits]) -> None:
    """Name the edits that were lost with the rest of their rows, although nobody disputed them."""
    for path, rows, key in tables:
        info(f"note: in {path_text(path)}, a side is a whole row, so it also drops these changes:")
        info_data("\n".join(f"  {line}" for line in dropped_lines(rows)))
        info(dropped_cells_hint(replica, path, key))


def _in_rebase(options: _ResolveOptions) -> _ResolveOptions:
    """Translate `--side yours` and `--side upstream`. Raises Usage for --ours and --theirs."""
    if options.ours or options.theirs:
        raise Usage(
            "--ours and --theirs are ambiguous in a rebase, because git swaps their meanings",
            hint="`--side yours` keeps the side of your commit, and `--side upstream` the other",
        )
    side = options.side
    return replace(options, ours=side == Writer("yours"), theirs=side == Writer("upstream"))


def _print_still_open(
    replica: Replica, still_open: Sequence[OpenConflict], reasons: Mapping[OpenConflict, str]
) -> None:
    """Say why some conflicts are still open, and what to do about them."""
    details = dict(zip(reasons, describe_conflicts(replica, reasons), strict=True))
    for conflict in still_open:
        reason = reasons.get(conflict, "the resolution doesn't fit the file as it is now")
        info(f"Still open: {conflict_location(conflict)} (id {conflict.hunk.id}), because {reason}")
        if conflict in details:
            info_data("\n".join(choice_lines(details[conflict])))
    has_changed_files = len(still_open) > len(reasons)  # Only a missing side has a reason.
    if has_changed_files:
        info(
            "hint: `pyvcs conflicts` shows the sides; "
            "edit or delete FILE, then run `pyvcs resolve FILE`"
        )


def _run_tool(tool: str, conflict: OpenConflict, contents: Mapping[str, bytes]) -> bytes:
    """Run a merge tool on the sides of a conflict, and return the resolved file or value.

    The command runs in a shell. The variables BASE, OURS, THEIRS and MERGED are paths of files; in
    a document, they contain only the value in conflict. Raises Refused if its exit code is not 0.
    """
    name = base_name(conflict.path).decode(errors="replace")
    suffix = os.path.splitext(name)[1] if conflict.pointer is None else ".json"
    if not suffix[1:].isalnum():
        suffix = ""  # A batch file would run whatever follows an `&` in the name.
    with tempfile.TemporaryDirectory(prefix="pyvcs-") as folder:
        files = {side: os.path.join(folder, side.lower() + suffix) for side in contents}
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


def _accept_suggested(
    session: Session, paths: Sequence[str], options: _ResolveOptions, git_root: str | None
) -> int:
    """Accept the suggestions at or below some paths, or all; say what stays open.

    In a merge of git, a side that the options choose takes the place of the suggestions.
    Returns the exit code. Raises NotFound if there is no conflict.
    """
    pointers, hunk_id, as_json = options.pointers, options.hunk_id, options.as_json
    outcomes = (
        accept_suggestions(
            session.replica, *_selected(session, paths), pointers=pointers, hunk_id=hunk_id
        )
        if git_root is None
        else _accept_in_git(session, git_root, paths, options)
    )
    reported = []
    for unescaped in outcomes:
        outcome = replace(unescaped, why_open=printable(unescaped.why_open))
        reported.append(outcome)
        if not as_json:
            write_data(_table_lines(git_root, outcome, options) or _acceptance_line(outcome))
    if options.takes_one_side:
        orders = [each for each in reported if each.is_order]
        _mention_kept_items(location_text(each.path, each.pointer) for each in orders)
    still_open = {outcome.path for outcome in reported if outcome.why_open}
    if as_json:
        write_json([_acceptance_shape(outcome) for outcome in reported])
    elif resolved := sorted({outcome.path for outcome in reported if not outcome.why_open}):
        for hint in refresh_hints(resolved, still_open):
            info(hint)
        if not still_open.issuperset(resolved):
            for hint in [_AFTER_GIT] if git_root else resolution_hints(session.replica):
                info(hint)
    return CONFLICTS if still_open else DONE


def _declare_identity(
    session: Session, paths: Sequence[str], key: Sequence[str], git_root: str | None
) -> int:
    """Merge by an identity, and say where it was declared. Return the exit code."""
    if git_root is None:
        outcomes = resolve_by_identity(session.replica, *_selected(session, paths), key=key)
    else:
        show_paths_from(session.folder, os.fsencode(git_root))
        outcomes = resolve_by_identity_in_git(session.folder, paths, key)
    for outcome in outcomes:
        path = outcome.rule.path
        for pointer in outcome.rule.pointers:
            location = printable(location_text(path, pointer))
            write_data(f"{location}: declared {key_text(key)} as the identity in .pyvcs.toml")
        if outcome.left:
            write_data(f"Still open: {counted(outcome.left, 'conflict')} in {path_text(path)}")
        else:
            write_data(f"Resolved {path_text(path)}")
    if any(outcome.left for outcome in outcomes):
        return CONFLICTS
    for hint in [_AFTER_GIT] if git_root else resolution_hints(session.replica):
        info(hint)
    return DONE


def _git_root(session: Session) -> str | None:
    """Return the working tree of git, if the conflicts to resolve are git's."""
    if session.has_repository():
        return None
    return git_worktree(session.folder)


def _accept_in_git(
    session: Session, git_root: str, paths: Sequence[str], options: _ResolveOptions
) -> Iterator[Acceptance]:
    if options.pointers or options.hunk_id is not None:
        option = "--pointer" if options.pointers else "--id"
        raise Usage(f"{option} doesn't work in a merge of git", hint="name only the file")
    show_paths_from(session.folder, os.fsencode(git_root))
    side = None if options.suggested else _side_in_git(git_root, options)
    return accept_suggestions_in_git(session.folder, paths, side, force=options.force)


def _side_in_git(git_root: str, options: _ResolveOptions) -> SideName:
    """Return git's name for the chosen side. Raises Usage if the options choose none."""
    if is_git_rebasing(git_root):
        chosen = _in_rebase(options)
        options = replace(chosen, ours=chosen.theirs, theirs=chosen.ours)
    if not (options.ours or options.theirs):
        raise Usage(
            "in a merge of git, use --ours, --theirs, --suggested or --identity",
            hint="or edit the file, and `git add` it",
        )
    return "ours" if options.ours else "theirs"


def _table_lines(git_root: str | None, outcome: Acceptance, options: _ResolveOptions) -> str:
    """Show the rows that a side gives in git, and what it drops. A wide row would hide that."""
    if not (git_root and outcome.text and format_of(outcome.path) == "table") or options.suggested:
        return ""
    side = 0 if _side_in_git(git_root, options) == "ours" else 1
    lines = [f"  {line}" for line in rows_in_conflicts(outcome.text, side)]
    if dropped := changes_in_conflicts(outcome.text, 1 - side):
        lines += ["and dropped", *(f"  {line}" for line in dropped)]
    title = f"{path_text(outcome.path)}: took the rows of that side"
    return "\n".join([title, *lines]) if lines else ""


def _acceptance_line(outcome: Acceptance) -> str:
    location = location_text(outcome.path, outcome.pointer)
    if outcome.accepted and outcome.accepted.name == "side":
        return taken_line(location, outcome.accepted)
    if outcome.accepted:
        return accepted_line(location, outcome.accepted)
    if outcome.why_open:
        return f"{location}: still in conflict: {outcome.why_open}"
    if outcome.is_by_hand:
        return f"{location}: resolved by hand, so your lines stay"
    return f"{location}: merged by its content, without a conflict"


def _acceptance_shape(outcome: Acceptance) -> JsonObject:
    return {
        "path": path_shape(outcome.path),
        "pointer": outcome.pointer,
        "accepted": suggestion_shape(outcome.accepted),  #: null if none was accepted
        "open": outcome.why_open or None,  #: why the conflict is still open, or null
    }
