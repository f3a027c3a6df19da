"""docs/reference/merging.md predicts merges, and its conflicts and their rules are real."""

import re
from pathlib import Path

import pytest

from pyvcs.merge import merge_file, merge_json
from support.page_examples import Example, examples_of, reference_page
from support.terminals.terminal import Terminal

PAGE = reference_page("merging.md")
CONFLICTS = {"look-alikes": examples_of(PAGE)["look-alikes"]} | examples_of(
    Path(__file__).with_name("conflict_examples.md").read_text(encoding="utf-8")
)
_HEADER, *ROWS = re.findall(r"^\| (.*) \|$", PAGE.partition("\n## ")[0], re.MULTILINE)

TEA, PIE = "- {id: tea, n: 40}|", "- {id: pie, n: 25}|"
MENU = "id,m,n|tea,12,40|pie,9,25|"

# For each row of the table: a file name, and its base, ours and theirs. `|` ends a line.
EXAMPLES = [
    [("a.yml", "a: 1|", "a: 2|", "a: 1|"), ("a.yml", "a: 1|", "a: 2|", "a: 2|")],
    [
        ("a.yml", "- {id: t, a: 1, b: 1}|", "- {id: t, a: 2, b: 1}|", "- {id: t, a: 1, b: 2}|"),
        ("a.csv", MENU, MENU.replace("12", "14"), MENU.replace("40", "38")),
    ],
    [
        ("a.yml", "a: 1|", "a: 2|", "a: 3|"),
        ("a.yml", "a: 1|b: 1|", "a: 2|b: 1|", "b: 1|"),
        ("a.csv", MENU, MENU.replace("12", "14"), MENU.replace("12", "15")),
    ],
    [
        ("a.yml", TEA + PIE, TEA.replace("40", "38") + PIE, PIE + TEA),
        ("a.csv", MENU, MENU.replace("40", "38"), "id,m,n|pie,9,25|tea,12,40|"),
    ],
    [
        ("a.yml", TEA, TEA + PIE, TEA + "- {id: jam}|"),
        ("a.yml", "[tea]|", "[tea, pie]|", "[tea, jam]|"),
        ("a.csv", MENU, MENU + "jam,3,7|", MENU + "bun,2,30|"),
    ],
    [
        ("a.yml", "[tea, pie, jam]|", "[pie, jam, tea]|", "[pie, jam]|"),
        ("a.yml", "[a, b, c, d, e]|", "[b, c, a, d, e]|", "[b, c, d, e, a]|"),
        ("a.csv", "id|elm|ash|oak|fir|", "id|ash|oak|elm|fir|", "id|ash|oak|fir|"),
    ],
    [("a.yml", TEA + PIE, (TEA + PIE).replace("}", ", tax: 7}"), TEA + PIE + "- {id: jam}|")],
    [("a.yml", "a: 1|", "a: 1|b: 2|", "a: 1|b: 3|")],
    [("a.yml", "[1, 2, 3]|", "[9, 2, 3]|", "[1, 8, 3]|")],
]


@pytest.mark.parametrize(("row", "examples"), list(zip(ROWS, EXAMPLES, strict=True)))
def test_each_row_predicts_whether_you_get_a_conflict(
    row: str, examples: list[tuple[str, ...]]
) -> None:
    for name, *versions in examples:
        base, ours, theirs = (text.replace("|", "\n").encode() for text in versions)
        merged = merge_file(name, base=base, ours=ours, theirs=theirs)
        assert bool(merged.conflicts) == ("Conflict" in row), versions


def test_a_merge_preserves_comments_and_the_order_of_keys() -> None:
    merged = merge_file(
        "menu.yaml",
        base=b"tea: 2  # a cup\nsoup: 4\ntags: [hot]\n",
        ours=b"tea: 3  # a cup\nsoup: 4\ntags: [hot, new]\n",
        theirs=b"tea: 2  # a cup\nsoup: 5\ntags: [hot, vegan]\n",
    )
    assert merged.value == b"tea: 3  # a cup\nsoup: 5\ntags: [hot, new, vegan]\n"


def test_a_log_may_have_look_alikes() -> None:
    base, rules = ["click"], {"": {"order": "appended"}}
    assert merge_json(
        base=base, ours=[*base, "flask"], theirs=[*base, "Flask>=2"], rules=rules
    ).is_clean


def test_new_command_line_options_of_both_sides_need_no_rule() -> None:
    merged = merge_json(base=["-x"], ours=["-x", "--quiet"], theirs=["-x", "--fast"])
    assert sorted(merged.value) == ["--fast", "--quiet", "-x"]


def test_a_column_of_one_value_can_be_removed_beside_a_new_row_with_that_value() -> None:
    base = b"sku,price,unit\ntea,2,EUR\npie,5,EUR\n"
    ours, theirs = b"sku,price\ntea,2\npie,5\n", base + b"jam,3,EUR\n"
    assert merge_file("a.csv", base=base, ours=ours, theirs=theirs).value == ours + b"jam,3\n"


@pytest.mark.slow
@pytest.mark.parametrize("example", CONFLICTS.values(), ids=CONFLICTS)
def test_an_example_prints_its_conflict_unless_you_add_its_rule(
    example: Example, tmp_path: Path
) -> None:
    done = example.merge(tmp_path / "default", example.given_rules)
    assert done.code == 1
    if not example.message.startswith("Conflict:"):  # A merge only counts several conflicts.
        done = Terminal(tmp_path / "default").run("conflicts", check=False)
    assert example.is_printed_by(done), done.out
    for rule in example.rules_to_try:
        assert example.merge(tmp_path / "with rule", rule).code == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("anchor", "options", "kept"),
    [
        ("look-alikes", "--both", ["flask", "Flask>=2"]),
        ("commands-and-steps", "--ours", ["a.py, b.py"]),
        ("a-new-entry-in-an-old-form", "", ["tax: 2", "team"]),
        ("when-a-conflict-covers-several-records", "--identity task", ["1, task: test, min: 60"]),
        ("renamed-keys", "--theirs", ["checkout: Pay here"]),
        ("yaml-aliases", "--theirs", ["lost: Missing"]),
        ("when-both-sides-edit-a-row", "--identity no", ["7,Ann Fox,Ely,yes"]),
    ],
)
def test_the_advised_resolution_keeps_both_changes(
    anchor: str, options: str, kept: list[str], tmp_path: Path
) -> None:
    example, ann = CONFLICTS[anchor], Terminal(tmp_path)
    example.merge(tmp_path, "")
    ann.run("resolve", example.path, *options.split())
    ann.run("commit", "--no-edit")
    resolved = ann.read(example.path)
    assert [text for text in kept if text not in resolved] == []
    assert "Gone" not in resolved
