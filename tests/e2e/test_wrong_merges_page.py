"""The wrong merges that docs/reference/limits.md describes, and their remedies."""

import json
from pathlib import Path
from typing import Any

import pytest

from pyvcs.merge import merge_file, merge_json
from pyvcs.merge.display.assumption_text import assumed_line
from pyvcs.merge.json.value_rules import FileRules
from support import file_merges
from support.page_examples import Example, reference_page
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check

STRICT = """\
version = 1

[[file]]
path = "plans.json"

[[file.place]]
pointer = ""
strict = true
"""


def section(page: str, title: str) -> str:
    return reference_page(page).split(f"# {title}\n")[1].partition("\n##")[0]


def as_file(text: str) -> bytes:
    return f"{text}|".replace("|", "\n").encode()


PLANS = {"solo": {"price": 5}, "duo": {"price": 8}}
IN_CENTS = {name: {"price": 100 * plan["price"]} for name, plan in PLANS.items()}
TEAM = {"team": {"price": 9}}
RATE_19, RATE_20, RATE_21 = (
    {"year": year, "rate": rate} for year, rate in ((2026, 19), (2027, 20), (2027, 21))
)
DOCS, ADMIN, ALL = {"allow": "/docs"}, {"deny": "/admin"}, {"allow": "*"}

# Base, ours, theirs, the wrong result, and a rule that makes it a conflict.
MISTAKES: dict[str, tuple[Any, Any, Any, Any, dict[str, Any]]] = {
    "added twice": (
        [RATE_19],
        [RATE_19, RATE_20],
        [RATE_19, RATE_21],
        [RATE_19, RATE_20, RATE_21],
        {"identity": "year"},
    ),
    "order": ([DOCS], [DOCS, ADMIN], [DOCS, ALL], [DOCS, ALL, ADMIN], {"ordered": True}),
    "don't fit": (
        {"amount": 120, "approved": False},
        {"amount": 1200, "approved": False},
        {"amount": 120, "approved": True},
        {"amount": 1200, "approved": True},
        {"whole": True},
    ),
}


@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_common_mistake_is_a_conflict_under_its_rule(mistake: str) -> None:
    base, ours, theirs, wrong, rule = MISTAKES[mistake]
    assert merge_json(base=base, ours=ours, theirs=theirs).value == wrong
    assert merge_json(base=base, ours=ours, theirs=theirs, rules={"": rule}).conflicts


def test_a_new_entry_misses_a_new_unit_even_under_strict() -> None:
    merged = merge_json(base=PLANS, ours=IN_CENTS, theirs=PLANS | TEAM, strict=True)
    assert merged.value == IN_CENTS | TEAM


def test_a_short_list_stays_sorted_only_under_its_rule() -> None:
    base, ours, theirs = ["ann"], ["ann", "cy"], ["ann", "bob", "dee"]
    assert merge_json(base=base, ours=ours, theirs=theirs).value == ["ann", "bob", "dee", "cy"]
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules={"": {"order": "sorted"}})
    assert merged.value == ["ann", "bob", "cy", "dee"]


def test_a_deleted_record_comes_back_unless_it_has_an_id() -> None:
    old, new = {"price": 5}, {"price": 6}
    assert "starter" in merge_json(base={"basic": old}, ours={}, theirs={"starter": new}).value
    basic, starter = old | {"id": 1, "name": "basic"}, new | {"id": 1, "name": "starter"}
    assert merge_json(base=[basic], ours=[], theirs=[starter]).conflicts


def test_the_rule_for_invoices_keeps_an_approval_from_another_amount(tmp_path: Path) -> None:
    terminal = Terminal(tmp_path)
    rules = 'version = 1\n[[file]]\npath = "*.csv"\n[[file.place]]\npointer = "/*"\nwhole = true\n'
    terminal.write("rules.toml", rules)
    for name, row in (("invoices", "120,yes"), ("base", "120,no"), ("theirs", "1200,no")):
        terminal.write(f"{name}.csv", f"invoice,amount,approved\nr1,90,no\nr2,{row}\n")
    files = ("invoices.csv", "base.csv", "theirs.csv")
    assert "r2,1200,yes" in terminal.run("merge-file", *files).out
    assert terminal.run("merge-file", "--rules", "rules.toml", *files, check=False).code == 1


TALK = """\
The file is `talk.yaml`.

```text
base    {start: 0, slides: [intro, plan]}
ours    {start: 1, slides: [intro, plan]}
theirs  {start: 0, slides: [title, intro, plan]}
result  {start: 1, slides: [title, intro, plan]}
```

```toml
version = 1

[[file]]
path = "talk.yaml"

[[file.place]]
pointer = ""
together = ["start", "slides"]  # reports a conflict instead
```
"""


@pytest.mark.slow
def test_an_index_points_at_another_item_unless_it_belongs_with_its_list(tmp_path: Path) -> None:
    example = Example(TALK)
    for name, rules in ("default", ""), ("strict", STRICT.replace("plans.json", example.path)):
        assert example.merge(tmp_path / name, rules).err == ""
        assert (tmp_path / name / example.path).read_text() == example.versions["result"]
    [rule] = example.rules_to_try
    assert example.merge(tmp_path / "together", rule).code == 1


@pytest.mark.parametrize(
    "example",
    [
        ("npm run dev", "npm start", "npm run dev fast", "npm start fast"),
        ("read write", "read", "read write admin", "read admin"),
    ],
    ids=lambda example: example[0],
)
def test_strings_mix_with_a_note_unless_a_rule_forbids_it(example: tuple[str, ...]) -> None:
    base, ours, theirs, result = map(str.split, example)
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    assert merged.value == result
    assert assumed_line(merged.assumed)
    for rule in ("ordered", "whole"):
        assert merge_json(base=base, ours=ours, theirs=theirs, rules={"": {rule: True}}).conflicts


@pytest.mark.parametrize("has_key", [False, True])
def test_a_merge_passes_on_that_a_side_has_dropped_leading_zeros(has_key: bool) -> None:
    base, ours, theirs = (as_file(f"id,zip,n|a,{row}") for row in ("007,1", "7,1", "007,2"))
    rules = {"": {"identity": "id"}} if has_key else {}
    merged = merge_file("stock.csv", base=base, ours=ours, theirs=theirs, rules=rules)
    assert merged.value == as_file("id,zip,n|a,7,2")


def test_a_comment_at_the_top_misleads_silently_unless_ordered() -> None:
    base, ours, theirs = map(as_file, ("tea: 1", "# draft|pie: 2|tea: 1", "jam: 3|tea: 1"))
    merged = merge_file("a.yml", base=base, ours=ours, theirs=theirs)
    assert (merged.value, merged.assumed) == (as_file("# draft|jam: 3|pie: 2|tea: 1"), ())
    ordered = {"": {"ordered": True}}
    assert merge_file("a.yml", base=base, ours=ours, theirs=theirs, rules=ordered).conflicts


def test_a_key_that_both_sides_rename_and_edit_stays_under_both_names() -> None:
    merged = merge_json(base={"stop": 1}, ours={"cancel": 2}, theirs={"abort": 3})
    assert merged.value == {"abort": 3, "cancel": 2}


@pytest.mark.parametrize(
    "example",
    [
        ("Ask Ann. She knows.", "Ask Eve. She knows.", "Ask Ann. She pays.", "Ask Eve. She pays."),
        ("Trip", "Trip|Go by bus", "Trip|Go by car", "Trip|Go by bus|Go by car"),
    ],
    ids=lambda example: example[0],
)
def test_sentences_merge_where_lines_conflict(example: tuple[str, ...]) -> None:
    base, ours, theirs, result = map(as_file, example)
    rules = FileRules(driver="sentences")
    merged = file_merges.merge_file("notes.md", base=base, ours=ours, theirs=theirs, rules=rules)
    assert (merged.is_clean, merged.content) == (True, result)
    assert merge_file("notes.md", base=base, ours=ours, theirs=theirs).conflicts


@pytest.mark.slow
@pytest.mark.posix
def test_a_rule_holds_back_the_member_of_a_deleted_team(tmp_path: Path) -> None:
    ann, text = Terminal.init(tmp_path / "ann"), section("rules.md", "Rules for data")
    [rules] = Example(text).blocks("version", "toml")
    teams, members = "id,name\nred,Red\n", "id,email,team\n1,ann@example.org,red\n"
    files = {".pyvcs.toml": rules, "teams.csv": teams + "blue,Blue\n", "members.csv": members}
    ann.commit("start", files)
    ann.run("clone", ".", "../bob")
    ann.commit("add Dan", {"members.csv": members + "2,dan@example.org,blue\n"})
    bob = ann.at(tmp_path / "bob")
    bob.commit("delete a team", {"teams.csv": teams})
    check(text, bob)
    assert ann.run("rev-parse", "main").out == bob.run("rev-parse", "main").out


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
    text = section("hooks.md", "Test a merge before you publish it")
    check(text.replace("sync -q", "sync -q 2>&1"), terminal)
    assert "tax" not in bob.run("show", "main:plans.json").out

    plans = json.loads(terminal.read("plans.json"))
    plans["team"]["tax"] = 2
    terminal.write("plans.json", json.dumps(plans))
    assert terminal.type_line("pyvcs sync").code == 5  # The fix isn't committed.
    assert "tax" not in bob.run("show", "main:plans.json").out

    terminal.commit("tax for teams", {"plans.json": json.dumps(plans)})
    terminal.run("sync")
    assert json.loads(bob.run("show", "main:plans.json").out) == plans
