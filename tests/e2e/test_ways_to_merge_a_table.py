"""A table merges the same way, whichever command or function merges it."""

import json
import re
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import NamedTuple

import pytest

from pyvcs.merge import merge_file
from support.generators.git_histories import ENVIRON, GitHistory
from support.terminals.terminal import Done, Terminal

pytestmark = pytest.mark.slow

NAME = "trees.CSV"
BASE = "id,name\n1,ash\n2,box\n3,elm\n4,fir\n"
OURS = BASE + "6,yew\n"
MOVED = BASE.replace("3,elm\n", "") + "3,elm\n"


class Case(NamedTuple):
    """Their version, the result (None for a conflict), a rule to turn on, and other versions."""

    theirs: str
    expected: str | None
    rule: str = ""
    base: str = BASE
    ours: str = OURS

    @property
    def first_files(self) -> dict[str, str]:
        rules = f'version = 1\n[[file]]\npath = "{NAME}"\n'
        if self.rule == "text":
            rules += 'driver = "text"\n'
        elif self.rule == "identity":
            rules += '[[file.place]]\npointer = ""\nidentity = "id"\n'
        elif self.rule == "whole":
            rules += '[[file.place]]\npointer = "/*"\nwhole = true\n'
        elif self.rule:
            rules += f'[[file.place]]\npointer = ""\n{self.rule} = true\n'
        return {NAME: self.base, ".pyvcs.toml": rules}


def with_column(table: str, name: str, cell: str) -> str:
    header, *rows = table.splitlines()
    return "".join([f"{header},{name}\n", *(f"{row},{cell}\n" for row in rows)])


COUNTED = with_column(BASE, "n", "0")
RENAMED = COUNTED.replace("elm", "Elm")
BY_CELLS = {
    "different cells": (COUNTED.replace("elm,0", "elm,7"), RENAMED.replace("Elm,0", "Elm,7")),
    "a new column": (with_column(COUNTED, "bin", "A"), with_column(RENAMED, "bin", "A")),
}
OPT_OUTS = ("text", "strict", "ordered", "whole")

CASES = {
    "different rows": Case(BASE + "5,oak\n", BASE + "5,oak\n6,yew\n"),
    "one id": Case(BASE + "6,oak\n", None),
    "one key far apart": Case(BASE.replace("4,", "6,oak\n4,"), None, "identity"),
    "moved, with a key": Case(MOVED, MOVED + "6,yew\n", "identity"),
    **{rule: Case(BASE + "5,oak\n", None, rule) for rule in ("text", "strict", "ordered")},
    **{
        f"{name}, {rule or 'no rule'}": Case(
            theirs, None if rule in OPT_OUTS else merged, rule, base=COUNTED, ours=RENAMED
        )
        for name, (theirs, merged) in BY_CELLS.items()
        for rule in ("", "identity", *OPT_OUTS)
    },
}


def started(folder: Path, case: Case) -> Terminal:
    ann = Terminal.init(folder / "ann")
    assert "warning" not in ann.commit("base", case.first_files).err
    return ann


def table_after(done: Done, person: Terminal) -> str | None:
    if done.code == 0:
        return person.read(NAME)
    assert NAME in done.out + done.err
    return None


def from_a_branch(command: str, folder: Path, case: Case) -> str | None:
    ann = started(folder, case)
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", {NAME: case.theirs})
    ann.run("switch", "main")
    ann.commit("ours", {NAME: case.ours})
    return table_after(ann.run(command, "topic", check=False), ann)


def stash_pop(folder: Path, case: Case) -> str | None:
    ann = started(folder, case)
    ann.write(NAME, case.theirs)
    ann.run("stash")
    ann.commit("ours", {NAME: case.ours})
    return table_after(ann.run("stash", "pop", check=False), ann)


def clone_of(ann: Terminal) -> Terminal:
    ann.run("clone", ".", "../bob")
    return Terminal(ann.folder.parent / "bob")


def sync(folder: Path, case: Case, *, is_committed: bool) -> str | None:
    ann = started(folder, case)
    bob = clone_of(ann)
    ann.commit("theirs", {NAME: case.theirs})
    bob.write(NAME, case.ours)
    if is_committed:
        bob.commit("ours", {})
    return table_after(bob.run("sync", check=False), bob)


def beside_an_open_conflict(folder: Path, case: Case) -> str | None:
    """Ann and Bob disagree about the first row, and make their changes while that is open."""
    ann = started(folder, case)
    bob = clone_of(ann)
    bob.run("config", "sync.conflicts", "continue")
    ann.commit("one name", {NAME: case.base.replace("ash", "alder")})
    bob.commit("another", {NAME: case.base.replace("ash", "aspen")})
    bob.run("sync", "--pull", check=False)
    shown = "alder" if "alder" in bob.read(NAME) else "aspen"
    ann.commit("theirs", {NAME: case.theirs.replace("ash", "alder")})
    bob.commit("ours", {NAME: case.ours.replace("ash", shown)}, check=False)
    bob.run("sync", "--pull", check=False)
    listed = bob.run("conflicts", "--json", check=False).out
    assert "alder" in listed
    assert "aspen" in listed
    is_only_that_row = len(json.loads(listed)) == 1 and "box" not in listed
    return re.sub("alder|aspen", "ash", bob.read(NAME)) if is_only_that_row else None


def merge_file_command(folder: Path, case: Case) -> str | None:
    ann = Terminal(folder)
    versions = {"base": case.base, NAME: case.ours, "theirs": case.theirs}
    for name, text in (case.first_files | versions).items():
        ann.write(name, text)
    done = ann.run("merge-file", "--rules", ".pyvcs.toml", NAME, "base", "theirs", check=False)
    assert all("; assumed that" in line for line in done.err.splitlines() if "warning" in line)
    return None if "<<<<<<<" in done.out else done.out


def library(_folder: Path, case: Case) -> str | None:
    if case.rule == "text":
        pytest.skip("the library's rules name values, and have no drivers")
    pointer = "/*" if case.rule == "whole" else ""
    rules = {pointer: {case.rule: "id" if case.rule == "identity" else True}} if case.rule else None
    base, ours, theirs = map(str.encode, (case.base, case.ours, case.theirs))
    merged = merge_file(NAME, base=base, ours=ours, theirs=theirs, rules=rules)
    assert not merged.warnings
    return None if merged.conflicts else merged.shown.decode()


def git_driver(folder: Path, case: Case) -> str | None:
    git = GitHistory(folder / "git")
    ann = Terminal(git.folder)
    ann.environ.update(ENVIRON)
    ann.run("git", "install-driver")
    git.commit({name: text.encode() for name, text in case.first_files.items()})
    git.git("switch", "-qc", "topic")
    git.commit({NAME: case.theirs.encode()})
    git.git("switch", "-q", "-")
    git.commit({NAME: case.ours.encode()})
    return table_after(ann.type_line("git merge -m merged topic"), ann)


WAYS = [
    *(
        pytest.param(partial(from_a_branch, command), id=command)
        for command in ("merge", "rebase", "cherry-pick")
    ),
    stash_pop,
    pytest.param(partial(sync, is_committed=True), id="sync"),
    pytest.param(partial(sync, is_committed=False), id="uncommitted"),
    beside_an_open_conflict,
    merge_file_command,
    library,
    pytest.param(git_driver, marks=[pytest.mark.git, pytest.mark.posix]),
]


@pytest.mark.parametrize("name", CASES)
@pytest.mark.parametrize("way", WAYS)
def test_every_way_gives_the_same_table(
    way: Callable[[Path, Case], str | None], name: str, tmp_path: Path
) -> None:
    """Law: The commands, the library and the git driver all merge a table into the same result."""
    assert way(tmp_path, CASES[name]) == CASES[name].expected


@pytest.mark.parametrize("side", ["ours", "theirs"])
@pytest.mark.parametrize("is_stored", [False, True])
def test_a_side_has_a_moved_row_once(side: str, is_stored: bool, tmp_path: Path) -> None:
    moved = BASE.replace("1,ash\n", "") + "1,theirs\n"
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {NAME: BASE})
    bob = clone_of(ann)
    ann.commit("move and edit a row", {NAME: moved})
    bob.commit("edit it, and append a row", {NAME: OURS.replace("ash", "ours")})
    if is_stored:  # The conflict is committed, and has to outlast another merge.
        bob.run("config", "sync.conflicts", "continue")
        bob.run("sync", "--pull", check=False)
        moved = moved.replace("fir", "oak") + "5,fig\n"
        ann.commit("edit the row above it, and append one below", {NAME: moved})
    bob.run("sync", "--pull", check=False)
    bob.run("resolve", f"--{side}", NAME)
    assert bob.read(NAME) == moved.replace("theirs", side) + "6,yew\n"


@pytest.mark.parametrize("side", ["ours", "theirs"])
def test_open_conflicts_outlast_new_neighbours_and_a_sort(side: str, tmp_path: Path) -> None:
    def table(rows: str) -> dict[str, str]:
        return {NAME: "".join(f"{row}\n" for row in ["id,name", *rows.split()])}

    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {NAME: BASE})
    bob = clone_of(ann)
    bob.run("config", "sync.conflicts", "continue")
    bob.commit("edit, delete and add", table("1,ash 2,ours 3,elm 6,yew"))
    for rows in ("1,ash 2,theirs 3,elm 4,fig", "1,ivy 2,theirs 3,oak 4,fig 5,bay"):
        ann.commit("edit", table(rows))
        bob.run("sync", "--pull", check=False)
    bob.commit("sort", table(" ".join(sorted(bob.read(NAME).split()[1:], reverse=True))))
    bob.run("resolve", f"--{side}", NAME)
    disputed = "4,fig" if side == "theirs" else ""
    assert {NAME: bob.read(NAME)} == table(f"6,yew 5,bay {disputed} 3,oak 2,{side} 1,ivy")


@pytest.mark.parametrize(
    ("name", "rule"),
    [
        (NAME, {"order": "sorted", "identity": "id"}),
        (NAME, {"whole": True}),
        ("a.txt", {"strict": True}),
    ],
)
def test_a_rule_without_effect_still_gets_a_warning(name: str, rule: dict[str, object]) -> None:
    text = BASE.encode()
    [warning] = merge_file(name, base=text, ours=text, theirs=text, rules={"": rule}).warnings
    assert "can't apply" in warning


@pytest.mark.parametrize("identity", [{}, {"identity": "id"}])
def test_a_sorted_table_gets_a_warning(identity) -> None:
    text = BASE.encode()
    rules = {"": {"order": "sorted", **identity}}
    [warning] = merge_file(NAME, base=text, ours=text, theirs=text, rules=rules).warnings
    assert "can't apply to a table" in warning


def test_whole_rows_keep_their_cells_together_without_a_warning() -> None:
    base = b"invoice,euros,approved\nr1,90,no\nr2,120,no\n"
    ours, theirs = base.replace(b"120", b"1200"), base.replace(b"120,no", b"120,yes")
    merged = merge_file(NAME, base=base, ours=ours, theirs=theirs, rules={"/*": {"whole": True}})
    assert merged.conflicts
    assert not merged.warnings
