"""Output: what others wrote can't change the terminal."""

import os
import re
from pathlib import Path

import pytest

from pyvcs.cli.format.colour import Paint, paint_for
from pyvcs.cli.output import clean
from pyvcs.cli.session import Session
from pyvcs.identity import Identity
from pyvcs.operations.merge.own_heads import merge_heads
from pyvcs.replica import Replica
from support.heads import commit_changes
from support.people import ADA
from support.terminals.pseudo_terminal import on_a_terminal
from support.terminals.terminal import Terminal

TITLE = "\x1b]0;yours\x07"
TURNED = "\u202e"


def test_only_our_own_colours_reach_the_terminal(tmp_path: Path) -> None:
    assert paint_for(Session(os.fspath(tmp_path)), "always").is_on
    red = Paint(is_on=True)("removed", "gone")
    assert clean(red) == "\x1b[31mgone\x1b[m"
    assert clean("\x1b[31mgone\x1b[m") == "\\x1b[31mgone\\x1b[m"
    assert clean(f"a{TITLE}\x9b5m\r{TURNED}b\tc\nd") == (
        "a\\x1b]0;yours\\x07\\x9b5m\\x0d\\u202eb\tc\nd"
    )


@pytest.fixture
def terminal(tmp_path: Path) -> Terminal:
    """A repository whose names, messages and authors try to change the terminal."""
    made = Terminal.init(tmp_path / "here")
    made.commit("first", {"plain": "1\n"})
    replica = Replica.open(os.fspath(made.folder))
    author = Identity(f"Eve{TITLE}", ADA.email)
    changes = {f"f{TITLE}\nerror: x": b"1\n", f"{TURNED}.json": b'{"a\\u001b[2J": 1}'}
    commit_changes(replica, f"subject{TITLE}\n\nbody{TURNED}\n", changes, author=author)
    merge_heads(replica)
    made.write(f"f{TITLE}\nerror: x", "2\n")
    made.write(f"{TURNED}.json", '{"a\\u001b[2J": 2}')
    return made


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        *("status", "diff", "diff --stat", "diff --name-status", "show", "show --stat", "log"),
        *("log --oneline", "log --graph -p", "log -p", "branch -v", "op log"),
        *("diff HEAD~1 HEAD", "show HEAD:", "heads", "revert HEAD", "status --short"),
    ],
)
def test_commands_escape_what_others_wrote(terminal: Terminal, command: str) -> None:
    done = terminal.run(*command.split(), check=False)
    shown = done.out + done.err
    assert shown
    assert not {"\x1b", "\x07", TURNED}.intersection(shown)
    assert "\nerror: x" not in shown


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize("command", ["diff", "show", "log -p", "log --graph -p", "branch -v"])
@pytest.mark.parametrize("no_colour", ["", "1"])
def test_on_a_terminal_nobody_else_sets_colours(
    tmp_path: Path, command: str, no_colour: str
) -> None:
    terminal = Terminal.init(tmp_path / "here")
    terminal.commit("\x1b[32msubject\x1b[m", {"tide": "low\r\n"})
    terminal.write("tide", f"low\r\n\x1b[31m{TITLE}high\r\n")
    if command != "diff":
        terminal.run("commit", "-A", "-m", "\x1b[31mred\x1b[m")
    _, shown = on_a_terminal(terminal, *command.split(), PAGER="cat", NO_COLOR=no_colour)
    assert "\\x1b[31m" in shown
    assert not {"\x07", "\x1b]"}.intersection(re.findall(r"\x07|\x1b\]", shown))
    assert not re.search(r"\x1b\[\d*m(red|subject|\\x1b\]0)", shown)
    assert "\\x0d" not in shown  # line endings stay


def test_a_control_byte_that_is_not_utf_8_is_escaped() -> None:
    assert clean(b"\x9b2J".decode(errors="surrogateescape")) == r"\x9b2J"


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize(
    "command", ["show HEAD:tide", "cat HEAD:tide", "merge-file tide tide tide"]
)
def test_a_whole_file_is_escaped_only_on_a_terminal(tmp_path: Path, command: str) -> None:
    terminal = Terminal.init(tmp_path / "here")
    terminal.commit("first", {"tide": f"{TITLE}5 €\r\n"})
    _, shown = on_a_terminal(terminal, *command.split(), PAGER="cat")
    assert "\\x1b]0;yours\\x075 €" in shown
    assert "\\x0d" not in shown  # line endings stay
    assert TITLE in terminal.run(*command.split()).out


def test_the_lines_of_a_json_string_get_our_colours_and_no_others(tmp_path: Path) -> None:
    terminal = Terminal.init(tmp_path / "here")
    terminal.commit("first", {"a.json": r'{"text": "one\n"}'})
    terminal.write("a.json", r'{"text": "one\n\u001b[8mtwo\n"}')
    assert "\x1b[32m+\\x1b[8mtwo\x1b[m" in terminal.run("diff", "--color", "always").out


@pytest.mark.slow
@pytest.mark.posix
def test_a_whole_file_is_escaped_for_a_pager(tmp_path: Path) -> None:
    """Guard: A pager gets escaped text, in a pipe."""
    terminal = Terminal.init(tmp_path / "here")
    terminal.commit("first", {"tide": f"{TITLE}\n"})
    _, shown = on_a_terminal(terminal, "show", "HEAD:tide", PYVCS_PAGER="sed s/^/paged:/")
    assert "paged:\\x1b]0;yours\\x07" in shown
