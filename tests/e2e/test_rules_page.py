"""The examples of docs/reference/rules.md and of `pyvcs help rules` merge as they say."""

import re
from pathlib import Path
from textwrap import dedent
from typing import Any

import pytest

from pyvcs.cli.commands.help import topic_text
from pyvcs.merge import merge_file, merge_json
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.rules.rules_file import read_rules
from support.page_examples import reference_page
from support.terminals.terminal import Terminal

FILES = re.findall(r"^```toml\n(.*?)^```", reference_page("rules.md"), re.DOTALL | re.MULTILINE)
HELP = topic_text("rules") or ""
CONFLICT = "a conflict"


def test_each_rules_file_is_complete() -> None:
    [in_help] = re.findall(r"^  version = 1\n.*?\n(?=\n\S)", HELP, re.MULTILINE | re.DOTALL)
    assert FILES
    for text in *FILES, dedent(in_help):
        assert not read_rules(text.encode()).skipped


def test_each_rule_that_the_help_lists_is_valid() -> None:
    rules = re.findall(r"^  (\w+ = \S+)  +[a-z]", HELP, re.MULTILINE)
    assert rules
    for rule in rules:
        identity = "" if rule.startswith("identity") else 'identity = "id"'
        text = (
            f'version = 1\n[[file]]\npath = "*"\n[[file.place]]\npointer = ""\n{identity}\n{rule}'
        )
        assert not read_rules(text.encode()).skipped


BILL = {"amount": 1, "approved": False, "payee": "Ann"}
TOGETHER = {"together": ["amount", "approved"]}


@pytest.mark.parametrize(
    ("rule", "base", "ours", "theirs", "result"),
    [
        ({"merge": "counter"}, 10, 12, 9, 11),
        ({"merge": "counter"}, 10, 7, 7, 4),
        ({"merge": "counter"}, 10, 12, "many", CONFLICT),
        ({"merge": "max"}, 5, 3, 5, 5),
        ({"merge": "max"}, "5.00", "120.00", "95.00", "120.00"),
        ({"merge": "max"}, "1.8.0", "1.10.0", "1.9.0", "1.10.0"),
        ({"merge": "max"}, "1.8", "1.10", "1.9", CONFLICT),
        ({"merge": "grow-only-set"}, ["a", "b"], ["a"], ["a", "b"], ["a", "b"]),
        ({"merge": "either"}, "a", "longer", "long", "longer"),
        ({"order": "fixed"}, [1, 2], [5, 2], [1, 6], [5, 6]),
        ({"order": "fixed"}, [1, 2], [5, 2], [1, 2, 3], CONFLICT),
        ({"order": "sorted"}, [], ["flask"], ["Flask>=2"], ["Flask>=2", "flask"]),
        ({"ordered": True}, {"a": 1}, {"a": 1, "b": 2}, {"a": 1, "c": 3}, CONFLICT),
        (TOGETHER, BILL, BILL | {"amount": 2}, BILL | {"approved": True}, CONFLICT),
        (TOGETHER, BILL, BILL | {"amount": 2}, BILL | {"n": 1}, BILL | {"amount": 2, "n": 1}),
    ],
)
def test_a_rule_gives_its_result(
    rule: dict[str, Any], base: Any, ours: Any, theirs: Any, result: Any
) -> None:
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules={"": rule})
    assert (merged.value if merged.is_clean else CONFLICT) == result


def test_two_new_objects_merge_only_if_they_are_not_whole() -> None:
    versions: Any = {"base": {}, "ours": {"db": {"host": "a"}}, "theirs": {"db": {"port": 1}}}
    assert merge_json(**versions).conflicts
    merged = merge_json(**versions, rules={"/db": {"whole": False}})
    assert merged.value == {"db": {"host": "a", "port": 1}}


def test_a_refreshed_preview_does_not_keep_a_deleted_record() -> None:
    base, refreshed = ([{"id": 1, "preview": preview}] for preview in ("old", "new"))
    rules = {"/*/preview": "either"}
    assert merge_json(base=base, ours=[], theirs=refreshed, rules=rules).value == []


def test_a_table_ignores_its_identity_if_it_is_also_sorted() -> None:
    versions = {
        "base": b"ID,a,b\nx,1,1\n",
        "ours": b"ID,a,b\nx,2,1\n",
        "theirs": b"ID,a,b\nx,1,2\n",
    }
    key = {"identity": "id"}
    assert merge_file("a.csv", **versions, rules={"": key}).is_clean
    assert merge_file("a.csv", **versions, rules={"": key | {"order": "sorted"}}).conflicts


def test_a_later_section_cannot_turn_off_strict() -> None:
    section = '[[file]]\npath = "{}"\n[[file.place]]\npointer = ""\nstrict = {}\n'.format
    text = "version = 1\n" + section("*.json", "true") + section("a.json", "false")
    assert rules_for_path(read_rules(text.encode()), b"a.json").rule_for(()).strict


def test_the_rules_for_payments_keep_new_rows_but_no_approval_of_an_old_amount(
    tmp_path: Path,
) -> None:
    terminal = Terminal(tmp_path)
    [rules] = [text for text in FILES if "payments.csv" in text]
    terminal.write("rules.toml", rules)

    def exit_code(ours: str, theirs: str) -> int:
        files = {"payments.csv": ours, "base.csv": "p1,120,no", "theirs.csv": theirs}
        for name, rows in files.items():
            terminal.write(name, f"id,amount,approved {rows} ".replace(" ", "\n"))
        return terminal.run("merge-file", "--rules", "rules.toml", *files, check=False).code

    assert exit_code("p1,120,no p2,5,no", "p1,120,no p3,7,no") == 0
    assert exit_code("p1,1200,no", "p1,120,yes") == 1
