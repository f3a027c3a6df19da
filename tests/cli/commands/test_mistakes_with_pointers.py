"""After a common mistake with `--pointer`, the hint leads to what the user meant."""

import re

import pytest

from support.terminals.terminal import Terminal

OLD = "id,zip,Home town\na,008,Ayr\nb,012,Rye\nc,013,Rye\n"
NEW = "id,zip,Home town\na,8,Ayr\nb,12,Rye\nc,13,Rye\n"


@pytest.fixture
def ann(tmp_path) -> Terminal:
    ann = Terminal.init(tmp_path)
    ann.commit("start", {"t.csv": OLD})
    return ann


def hint_after(terminal: Terminal, line: str) -> str:
    done = terminal.type_line(f"pyvcs {line}")
    assert done.code > 1, done
    return done.err.partition("hint: ")[2]


HINTS = {
    "zip": "'/*/zip'",
    "/zip": "did you mean --pointer '/*/zip'?",
    "/ZIP": "did you mean --pointer '/*/zip'?",
    "/*/Zip": "did you mean --pointer '/*/zip'?",
    "/a/hometown": "did you mean --pointer '/a/Home town'?",
    "/Ayr/zip": "named by the column id; did you mean --pointer /a/zip?",
    "/zip/a": "did you mean --pointer /a/zip?",
    "/Rye/zip": "named by the column id, as in --pointer /a/zip",
    "/*/price": "its columns are id, zip, Home town",
}


@pytest.mark.slow
@pytest.mark.parametrize("command", ["restore", "add", "diff", "blame", "log"])
def test_the_hint_corrects_a_pointer_into_a_table(ann, command) -> None:
    ann.write("t.csv", NEW)
    for pointer, words in HINTS.items():
        assert words in hint_after(ann, f"{command} t.csv --pointer '{pointer}'"), pointer
    assert ann.read("t.csv") == NEW


@pytest.mark.slow
def test_the_hint_about_a_path_keeps_the_pointer_of_a_revert(ann) -> None:
    ann.commit("save", {"t.csv": NEW.replace("Ayr", "Ely")})
    [command] = re.findall("`(pyvcs .*)`", hint_after(ann, "revert HEAD t.csv --pointer '/*/zip'"))
    assert ann.type_line(command).code == 0
    assert ann.read("t.csv") == OLD.replace("Ayr", "Ely")


@pytest.mark.slow
def test_the_hints_lead_through_a_row_with_two_cells_in_conflict(ann) -> None:
    ann.run("switch", "-c", "bob")
    ann.commit("theirs", {"t.csv": OLD.replace("008,Ayr", "001,Ely")})
    ann.run("switch", "main")
    ann.commit("ours", {"t.csv": OLD.replace("008,Ayr", "002,Ham")})
    ann.run("merge", "bob", check=False)
    assert "--pointer /KEY/COLUMN" in ann.run("conflicts", check=False).out
    assert "--ours, --theirs or --value" in hint_after(ann, "resolve t.csv --pointer /a/zip")
    line = "resolve t.csv --pointer /a/zip"
    option = hint_after(ann, f"{line} --value 009").partition(": ")[2].strip()
    assert ann.type_line(f"pyvcs {line} {option}").code == 0
    assert "--pointer" not in ann.run("conflicts", check=False).out
    ann.run("resolve", "t.csv", "--theirs")
    assert ann.read("t.csv") == OLD.replace("008,Ayr", "009,Ely")
