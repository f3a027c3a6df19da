"""`pyvcs blame`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Any

import click

from pyvcs.cli.format.colour import Paint, color_option, paint_for
from pyvcs.cli.format.json import Shape, identity_shape, path_shape, time_shape
from pyvcs.cli.format.json_changes import value_text
from pyvcs.cli.parser.completion import complete
from pyvcs.cli.parser.revisions_and_paths import commit_and_paths
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import write, write_exact_json
from pyvcs.cli.terminal.pager import pager
from pyvcs.errors import Usage
from pyvcs.queries.blame import blame_lines, blame_values
from pyvcs.queries.commit_files import read_commit
from pyvcs.worktree.path_text import path_text

if TYPE_CHECKING:
    from pyvcs.objects.oid import Oid
    from pyvcs.queries.blame import Blamed
    from pyvcs.replica import Replica


_LINES = re.compile(r"(\d{0,9})(?:,(\+?)(\d{0,9}))?")


@click.command("blame")
@click.argument(
    "arguments",
    nargs=-1,
    metavar="[REVISION] [--] PATH",
    shell_complete=complete("revisions", "paths"),
)
@click.option("--pointer", metavar="POINTER", help="A value in a document, such as /steps/0.")
@click.option("-L", "lines", metavar="FIRST,LAST", help="Only these lines; or FIRST,+COUNT.")
@color_option
@click.option("--json", "as_json", is_flag=True, help="Print the lines, or values, as JSON.")
@click.pass_obj
def blame_command(
    session: Session,
    arguments: tuple[str, ...],
    pointer: str | None,
    lines: str | None,
    color: str,
    as_json: bool,
) -> None:
    """Show which commit last changed each line, or each value.

    REVISION is HEAD by default. With --pointer, you see who set that value in a JSON, YAML, TOML
    or INI document, and each value below it.

    \b
    Example:
      pyvcs blame soup.json --pointer /steps
    """
    replica = session.replica
    commit, path = _file(session, arguments)
    if pointer is not None and lines is not None:
        raise Usage("use either -L or --pointer")
    paint = paint_for(session, color)
    if pointer is not None:
        values = blame_values(replica, path, pointer, commit)
        found: list[tuple[Any, Any, Blamed[Any]]] = list(values)
    else:
        numbered = enumerate(blame_lines(replica, path, commit), 1)
        found = [
            (number, line.decode("utf-8", "surrogateescape").rstrip("\r\n"), blamed)
            for number, (line, blamed) in numbered
        ]
        found = found[_slice(lines, len(found))]
    with pager(session):
        if as_json:
            write_exact_json([_blame_shape(replica, *each) for each in found])
        else:
            for text in _texts(replica, path, found, paint):
                write(text)


def _file(session: Session, words: Sequence[str]) -> tuple[Oid, bytes]:
    """Return the commit and the path. The last word is the path, even if a branch has that name."""
    if not 1 <= len(words) <= 2:
        raise Usage("give one PATH, with a REVISION before it if it is not HEAD")
    commit, [path] = commit_and_paths(session, words[:-1], words[-1:])
    return commit, path


def _slice(lines: str | None, count: int) -> slice:
    if lines is None:
        return slice(None)
    match = _LINES.fullmatch(lines)
    first, last = (int(match[1] or 1), int(match[3] or count)) if match else (0, 0)
    if match and match[2]:
        last = min(first + last - 1, count)
    if not 1 <= first <= last or first > count:
        raise Usage(f"{lines!r} is not a range of the {count} lines; write it like -L 10,20")
    return slice(first - 1, last)


def _texts(
    replica: Replica, path: bytes, found: list[tuple[Any, Any, Blamed[Any]]], paint: Paint
) -> Iterator[str]:
    """Yield a line for each element: commit, earlier position if it moved, author, date, text."""
    who = {}
    for _, _, blamed in found:
        commit = read_commit(replica, blamed.commit)
        name = "(merge)" if commit.author is None else commit.author.name
        who[blamed.commit] = name, time_shape(commit.authored)[:10]
    widest = max((len(name) for name, _ in who.values()), default=0)
    moved = any(blamed.path != path for _, _, blamed in found)
    paths = max((len(path_text(blamed.path)) for _, _, blamed in found), default=0)
    digits = len(str(found[-1][0])) if found else 0
    for place, element, blamed in found:
        name, day = who[blamed.commit]
        where = f" {path_text(blamed.path):<{paths}}" if moved else ""
        head = f"{paint('commit', blamed.commit.short())}{where} {name:<{widest}} {day}"
        if isinstance(place, str):
            yield f"{head} {paint('place', place or '(the whole document)')}: {value_text(element)}"
        else:
            yield f"{head} {place:>{digits}}) {element}"


def _blame_shape(replica: Replica, place: Any, element: Any, blamed: Blamed[Any]) -> Shape:
    commit = read_commit(replica, blamed.commit)
    if isinstance(place, str):
        shape = {"pointer": place, "value": element, "source_pointer": blamed.place}
    else:
        shape = {"line": place, "text": element, "source_line": blamed.place}
    return {
        **shape,
        "commit": str(blamed.commit),
        "path": path_shape(blamed.path),
        "author": identity_shape(commit.author),
        "time": time_shape(commit.committed),
        "subject": commit.subject,
    }
