"""The examples of docs/reference/wrong-merges.md that are no doctests, run as they stand."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from pyvcs.merge import merge_file, merge_json
from pyvcs.merge.display.assumption_text import assumed_line
from support.project_files import ROOT
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check

PAGE = (ROOT / "docs/reference/wrong-merges.md").read_text(encoding="utf-8")
STRICT = """\
version = 1

[[file]]
path = "plans.json"

[[file.place]]
pointer = ""
strict = true
"""


def section(title: str) -> str:
    return PAGE.split(f"# {title}\n")[1].partition("\n##")[0]


def examples(title: str) -> list[list[str]]:
    """Return the cells of each example in the table of a section, from its base on."""
    _header, *rows = re.findall(r"^\| (.*) \|$", section(title), re.MULTILINE)
    assert rows
    return [row.replace("`", "").split(" | ")[1:] for row in rows]


def as_file(text: str) -> bytes:
    return f"{text}⏎".replace("⏎", "\n").encode()


@pytest.mark.parametrize("example", examples("Strings"), ids=lambda example: example[0])
def test_strings_mix_with_a_line_unless_the_list_is_ordered(example: list[str]) -> None:
    base, ours, theirs, result = map(str.split, example)
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    assert merged.value == result
    assert assumed_line(merged.assumed)
    assert merge_json(base=base, ours=ours, theirs=theirs, rules={"": {"ordered": True}}).conflicts


@pytest.mark.parametrize("has_key", [False, True])
@pytest.mark.parametrize("example", examples("Values that vanish"), ids=lambda example: example[0])
def test_values_vanish_with_or_without_a_line(example: list[str], has_key: bool) -> None:
    *texts, has_line = example
    base, ours, theirs, result = map(as_file, texts)
    rules = {"": {"identity": "id"}} if has_key else {}
    merged = merge_file("stock.csv", base=base, ours=ours, theirs=theirs, rules=rules)
    assert merged.value == result
    assert bool(assumed_line(merged.assumed, "warning")) == (has_line == "yes")


def test_a_comment_at_the_top_misleads_silently_unless_ordered() -> None:
    [example] = examples("Comments")
    base, ours, theirs, result = map(as_file, example)
    merged = merge_file("a.yml", base=base, ours=ours, theirs=theirs)
    assert (merged.value, merged.assumed) == (result, ())
    ordered = {"": {"ordered": True}}
    assert merge_file("a.yml", base=base, ours=ours, theirs=theirs, rules=ordered).conflicts


@pytest.mark.slow
@pytest.mark.posix
def test_the_hook_holds_back_a_wrong_merge_that_strict_accepts(tmp_path: Path) -> None:
    terminal = Terminal(tmp_path / "ann")
    terminal.run("init")
    terminal.commit("start", {".pyvcs.toml": STRICT, "plans.json": '{"solo": {"price": 5}}'})
    terminal.run("clone", ".", "../bob")
    terminal.run("remote", "add", "origin", "../bob")
    bob = terminal.at(tmp_path / "bob")
    bob.commit("team", {"plans.json": '{"solo": {"price": 5}, "team": {"price": 9}}'})
    terminal.commit("tax", {"plans.json": '{"solo": {"price": 5, "tax": 1}}'})

    # The terminal sees what a hook prints only if a shell runs the command.
    check(section("Check the result").replace("sync -q", "sync -q 2>&1"), terminal)
    assert "tax" not in bob.run("show", "main:plans.json").out

    plans = json.loads(terminal.read("plans.json"))
    plans["team"]["tax"] = 2
    terminal.write("plans.json", json.dumps(plans))
    assert terminal.type_line("pyvcs sync").code == 5  # The fix isn't committed.
    assert "tax" not in bob.run("show", "main:plans.json").out

    terminal.commit("tax for teams", {"plans.json": json.dumps(plans)})
    terminal.run("sync")
    assert json.loads(bob.run("show", "main:plans.json").out) == plans
