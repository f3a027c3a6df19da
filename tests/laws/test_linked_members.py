"""If a merge mixes linked members, you are asked about them, whatever else is in conflict.

Taking one side throughout then gives you the linked members of that side.
"""

import json
import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import combinations, product
from pathlib import Path
from typing import Any

import pytest
import yaml

from pyvcs import Identity, Repository
from pyvcs.merge import merge_file, merge_json
from support.heads import add_head
from support.sample_sizes import sample_sizes
from support.terminals.terminal import Terminal

Record = dict[str, int]

LINKED = ("amount", "approved")
BASE = {"amount": 0, "approved": 0, "note": 0, "other": 0}
TOGETHER = {"together": list(LINKED)}
WHOLE = {"whole": True}
ANN, BOB, CID = (Identity(name, f"{name}@example.org") for name in ("Ann", "Bob", "Cid"))


@dataclass(frozen=True)
class Layout:
    """A way to write the record /pay: a `header`, and a `line` for each member."""

    path: str
    header: str = ""
    line: str = ""

    def write(self, record: Record) -> bytes:
        if self.path.endswith(".json"):
            return json.dumps({"pay": record}, indent=1).encode()
        return (self.header + "".join(self.line.format(*item) for item in record.items())).encode()

    def read(self, content: bytes) -> Record:
        text = content.decode()
        record = (tomllib.loads(text) if self.path.endswith(".toml") else yaml.safe_load(text))[
            "pay"
        ]
        return {
            key: value["n"] if isinstance(value, dict) else value for key, value in record.items()
        }


LAYOUTS = {
    "json": Layout("a.json"),
    "yaml": Layout("a.yaml", "pay:\n", "  {}: {}\n\n"),
    "toml": Layout("a.toml", "[pay]\n", "{} = {}\n\n"),
    "dotted table": Layout("a.toml", "", "pay.{} = {}\n\n"),
    "subtables": Layout("a.toml", "", "[pay.{}]\nn = {}\n\n"),
}
each_layout = pytest.mark.parametrize("layout", LAYOUTS.values(), ids=list(LAYOUTS))


def linked(record: Record) -> list[int | None]:
    return [record.get(key) for key in LINKED]


def mixing_edits() -> Iterator[tuple[Record, Record]]:
    """Yield all pairs of small edits in which taking a side member by member gives a mixture."""
    records = [
        {
            key: value
            for key, value in (BASE | {"amount": amount, "approved": approved}).items()
            if value is not None
        }
        for amount, approved in product((0, 1, 2, None), (0, 1, None))
    ]
    for ours, theirs in combinations(records, 2):
        by_member = [
            [(other if side.get(key) == BASE[key] else side).get(key) for key in LINKED]
            for side, other in ((ours, theirs), (theirs, ours))
        ]
        if any(result not in (linked(ours), linked(theirs)) for result in by_member):
            for our_note, their_note in ((0, 0), (1, 2), (2, 1)):
                yield ours | {"note": our_note}, theirs | {"note": their_note}


def rules_file(layout: Layout) -> bytes:
    return (
        f"version = 1\n[[file]]\npath = '{layout.path}'\n"
        f"[[file.place]]\npointer = '/pay'\ntogether = {list(LINKED)}\n"
    ).encode()


@pytest.mark.slow
def test_mixed_members_get_a_review_whatever_else_conflicts() -> None:
    for ours, theirs in mixing_edits():
        merged = merge_json(base=BASE, ours=ours, theirs=theirs, rules={"": TOGETHER})
        assert merged.conflicts[-1].kind == "review"
        assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)


@pytest.mark.slow
@each_layout
@pytest.mark.parametrize("rule", [TOGETHER, WHOLE], ids=["together", "whole"])
def test_one_side_of_a_file_has_its_own_linked_members(layout: Layout, rule: Any) -> None:
    """Law: Taking one side in all conflicts gives you the members that belong `together` as that
    side has them.
    """
    edit = {"other": 1}
    for ours, theirs in mixing_edits():
        merged = merge_file(
            path=layout.path,
            base=layout.write(BASE),
            ours=layout.write(ours),
            theirs=layout.write(theirs | edit),
            rules={"/pay": rule},
        )
        assert layout.read(merged.take("ours")) == (ours if rule is WHOLE else ours | edit)
        assert layout.read(merged.take("theirs")) == theirs | edit


def test_a_toml_table_with_an_unlinked_subtable_gets_one_review() -> None:
    text = b"[pay]\namount = %d\napproved = %d\n[pay.log]\nn = %d\n"
    base, ours, theirs = text % (0, 0, 0), text % (1, 0, 0), text % (0, 1, 1)
    merged = merge_file(
        path="a.toml", base=base, ours=ours, theirs=theirs, rules={"/pay": TOGETHER}
    )
    assert [conflict.pointer for conflict in merged.conflicts] == ["/pay"]
    assert merged.take("ours") == text % (1, 0, 1)


def test_a_linked_member_may_be_written_with_a_dotted_key() -> None:
    text = b"[pay]\namount.net = %d\napproved = %d\nby = 0\n"
    base, ours, theirs = text % (0, 0), text % (1, 0), text % (0, 1)
    rules = {"/pay": {"together": [*LINKED, "by"]}}
    merged = merge_file(path="a.toml", base=base, ours=ours, theirs=theirs, rules=rules)
    assert merged.take("ours") == ours


def test_the_review_also_asks_about_the_order_of_new_members() -> None:
    ours, theirs = (
        BASE | {"amount": 1, "note": 1, "x": 1},
        BASE | {"approved": 1, "note": 2, "y": 1},
    )
    merged = merge_json(
        base=BASE, ours=ours, theirs=theirs, rules={"": TOGETHER | {"ordered": True}}
    )
    assert list(merged.take("ours").items()) == [*ours.items(), ("y", 1)]
    assert list(merged.take("theirs").items()) == [*theirs.items(), ("x", 1)]


def take_throughout(repository: Repository, author: Identity, position: int) -> None:
    """Take the sides of an author, always in the conflict at this position of the list."""
    while conflicts := repository.conflicts():
        conflict = conflicts[position]
        [side] = [side for side in conflict.sides if side.author == author]
        repository.resolve(conflict, side=side, author=CID)


@pytest.mark.slow
@each_layout
@pytest.mark.parametrize("position", [0, -1], ids=["inner first", "outer first"])
@pytest.mark.parametrize("later", [{}, {"other": 1}], ids=["at once", "after another merge"])
@sample_sizes("step", slow=2, fuzz=1)
def test_you_can_take_a_side_in_either_order(
    layout: Layout, position: int, later: Record, step: int
) -> None:
    for ours, theirs in list(mixing_edits())[::step]:
        repository = Repository.in_memory()
        files = {".pyvcs.toml": rules_file(layout), layout.path: layout.write(BASE)}
        base = repository.save(files, "base", author=CID).merged
        for author, record in ((ANN, ours), (BOB, theirs)):
            add_head(
                repository, {layout.path: layout.write(record)}, "edit", onto=base, author=author
            )
        if later:
            repository.save({"unrelated": b""}, "build on the open conflicts", author=CID)
            add_head(
                repository, {layout.path: layout.write(BASE | later)}, "late", onto=base, author=CID
            )
        assert repository.conflicts()[-1].kind == "review"
        for author, record in ((ANN, ours), (BOB, theirs)):
            copy = Repository.in_memory()
            copy.sync(repository)
            take_throughout(copy, author, position)
            assert layout.read(copy.read_bytes(layout.path)) == record | later


@pytest.mark.slow
@each_layout
@pytest.mark.parametrize("amount", [0, 2], ids=["note", "note and amount"])
def test_their_lines_in_each_block_are_their_linked_members(
    tmp_path: Path, layout: Layout, amount: int
) -> None:
    ours = BASE | {"amount": 1, "note": 3}
    theirs = BASE | {"amount": amount, "approved": 1, "note": 2}
    terminal = Terminal.init(tmp_path)
    terminal.commit("base", {".pyvcs.toml": rules_file(layout), layout.path: layout.write(BASE)})
    terminal.run("switch", "-c", "topic")
    terminal.commit("approve", {layout.path: layout.write(theirs)})
    terminal.run("switch", "main")
    terminal.commit("raise", {layout.path: layout.write(ours)})
    terminal.run("config", "sync.conflicts", "continue")
    terminal.run("merge", "topic", check=False)

    their_lines = re.sub(r"(?s)<{7}.*?={7}\n|>{7}.*?\n", "", terminal.read(layout.path))
    terminal.write(layout.path, their_lines)
    terminal.run("commit", "-A", "-m", "take their lines", check=False)
    with Repository.open(tmp_path) as repository:
        assert not repository.conflicts()
    assert layout.read(terminal.read(layout.path).encode()) == theirs
