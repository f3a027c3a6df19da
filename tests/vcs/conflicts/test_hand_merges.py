"""What a person writes into a conflict file is used, or else it stays there."""

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from pyvcs.cli.exit_codes import DONE, REFUSED
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

PLAN = "Plan\n\nWe meet on DAY.\n\nBring tea.\n"
BOTH = PLAN.replace("DAY", "both days")


def in_conflict(folder: Path, plan: str = PLAN) -> Terminal:
    """Return Ann, who has a committed conflict with Ben. Cy got Ann's side first."""
    ann = Terminal.init(folder / "ann")
    ann.commit("plan", {"plan": plan.encode()})
    ann.run("clone", ".", "../ben")
    for person, day in ((ann, "Monday"), (ann.at(folder / "ben"), "Friday")):
        person.run("config", "user.machine", f"{person.folder.name}-pc")
        person.commit(day, {"plan": plan.replace("DAY", day).encode()})
    ann.run("clone", ".", "../cy")
    ann.run("sync", "--no-stop-on-conflict", "../ben", check=False)
    return ann


def without_markers(content: bytes) -> bytes:
    return re.sub(rb"(?s)<{7}.*>{7}.*?\n", b"We meet on both days.\n", content)


def edit(ann: Terminal, change: Callable[[bytes], bytes] = without_markers) -> Path:
    [file] = ann.folder.glob("*.conflict")
    file.write_bytes(change(file.read_bytes()))
    return file


@pytest.mark.parametrize(
    ("bom", "newline", "change"),
    [
        ("", "\n", without_markers),
        ("", "\n", lambda _: BOTH.encode()),
        ("", "\n", lambda old: b"\xef\xbb\xbf" + without_markers(old).replace(b"\n", b"\r\n")),
        ("\ufeff", "\r\n", without_markers),
    ],
)
def test_the_text_is_merged_with_later_edits_of_the_file(
    tmp_path: Path, bom: str, newline: str, change: Callable[[bytes], bytes]
) -> None:
    ann = in_conflict(tmp_path, bom + PLAN.replace("\n", newline))
    file, plan = edit(ann, change), ann.folder / "plan"
    plan.write_bytes(plan.read_bytes().replace(b"tea", b"cake"))
    for command in ("resolve plan", "undo", "resolve plan"):
        ann.run(*command.split())
    assert plan.read_bytes().decode() == bom + BOTH.replace("tea", "cake").replace("\n", newline)
    assert not file.exists()


@pytest.mark.parametrize(
    ("change", "day"),
    [
        (lambda old: old.replace(b"Friday", b"both days"), ""),
        (lambda old: re.sub(rb"<{7}.*\n", b"", old), ""),
        (lambda _: b"Both days.\n", ""),
        (lambda _: b"Plan for both days.\n", ""),
        (lambda _: BOTH.encode("utf-16"), ""),
        (without_markers, "Sunday"),
    ],
)
def test_an_ambiguous_text_is_refused(
    tmp_path: Path, change: Callable[[bytes], bytes], day: str
) -> None:
    ann = in_conflict(tmp_path)
    if day:
        ann.write("plan", PLAN.replace("DAY", day))
    file = edit(ann, change)
    before = file.read_bytes(), ann.read("plan")
    assert ann.run("resolve", "plan", check=False).code == REFUSED
    assert (file.read_bytes(), ann.read("plan")) == before


@pytest.mark.parametrize("change", [without_markers, lambda old: old + b"on both days\n"])
def test_no_other_command_drops_or_commits_it(
    tmp_path: Path, change: Callable[[bytes], bytes]
) -> None:
    ann = in_conflict(tmp_path)
    ann.run("-C", "../ben", "merge", check=False)
    ann.run("-C", "../ben", "resolve", "plan", "--side", "2")
    ann.run("-C", "../ben", "commit", "-am", "resolve")
    file = edit(ann, change)
    text = file.read_bytes()
    commands = "resolve . --ours; add plan; commit -m a plan; restore plan; mv plan b; sync ../ben"
    for command in [*commands.split(";"), f"add {file.name}", f"commit -m a {file.name}"]:
        ann.run(*command.split(), check=False)
        assert [each.read_bytes() for each in ann.folder.glob("*.conflict")] == [text], command
    assert ann.run("log", "--all", "-S", "both days").out == ""
    ann.run("restore", file.name)
    assert not file.exists() or b"both days" not in file.read_bytes()


@pytest.mark.parametrize("remedy", ["resolve", "restore"])
def test_it_stops_no_other_file_once_the_conflict_is_resolved_elsewhere(
    tmp_path: Path, remedy: str
) -> None:
    ann = in_conflict(tmp_path)
    ben = ann.at(tmp_path / "ben")
    ben.run("merge", check=False)
    ben.run("resolve", "plan", "--side", "2")
    ben.commit("resolve", {"news": "rain\n"})
    file = edit(ann)
    watch = "watch", "--once", "--every=0.01", "../ben"
    ann.run(*watch, check=False)
    assert ann.read("news") == "rain\n"
    ann.run("restore", "plan", check=False)
    assert b"both days" in file.read_bytes()
    ann.run(remedy, file.name)
    ann.run(*watch, check=False)
    assert ("both days" in ann.run("conflicts", check=False).out) == (remedy == "resolve")
    assert (ann.read("plan") == ben.read("plan")) or remedy == "resolve"


def test_a_conflict_file_that_a_reset_leaves_is_no_edit(tmp_path: Path) -> None:
    ann = in_conflict(tmp_path)
    cy = ann.at(tmp_path / "cy")
    for person, price in ((ann, "1"), (cy, "2")):
        person.commit("prices", {"a.json": f'{{"tea": {price}}}'})
    ann.run("sync", "--pull", "--no-stop-on-conflict", "../cy", check=False)
    ann.run("tag", "two-sides")
    ann.at(tmp_path / "ben").commit("prices", {"a.json": '{"tea": 3}'})
    ann.run("sync", "--pull", "--no-stop-on-conflict", "../ben", check=False)
    ann.run("switch", "-c", "trial")
    ann.run("reset", "two-sides")
    assert "not committed" not in ann.run("commit", "-am", "three sides").err
    assert ann.run("cat", "HEAD:a.json.conflict").out.count('"by"') == 3


def test_a_side_is_called_ours_only_where_it_was_written(tmp_path: Path) -> None:
    ann = in_conflict(tmp_path)
    assert "  ours: " in ann.run("conflicts", check=False).out
    cy = ann.at(tmp_path / "cy")
    cy.run("sync", "--no-stop-on-conflict", check=False)
    listed = cy.run("conflicts", check=False).out
    assert ("ours" in listed, "(ann-pc):" in listed, "(ben-pc):" in listed) == (False, True, True)
    [file] = cy.folder.glob("*.conflict")
    assert cy.run("resolve", "--id", file.name.split(".")[1], "--ours").code == DONE
    assert "Monday" in cy.read("plan")
