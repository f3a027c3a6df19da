"""While `.pyvcs.toml` is invalid, no merge passes that its rules might have stopped."""

import json
from pathlib import Path

import pytest

from pyvcs.ext.git_driver.merge_driver import merge_for_git
from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.rules.rules_file import rules_from
from pyvcs.merge.suggestions.side_cost import choice_in, side_cost
from pyvcs.merge.versions import Versions
from support.generators.pasts import Past


def section(path: str, pointer: str, setting: str) -> str:
    return f'[[file]]\npath = "{path}"\n[[file.place]]\npointer = "{pointer}"\n{setting}\n'


WHOLE = "version = 1\n" + section("a.json", "", "whole = true")
COUNTER = "version = 1\n" + section("a.json", "/n", 'merge = "counter"')
FAULTS = [section("b.json", "", 'ordered = "yes"'), "[[file\n", "[builtin]\ncompose = 1\n"]
BASE, RAISED, APPROVED = '{"n": 1, "ok": 0}', '{"n": 2, "ok": 0}', '{"n": 1, "ok": 1}'


def has_conflicts(rules: str, ours: dict[str, str], theirs: dict[str, str]) -> bool:
    past = Past()
    root = past.commit({".pyvcs.toml": rules, "a.json": BASE, "logo.png": "\0"})
    return bool(past.conflicts(past.merge(past.go_on(root, ours), past.go_on(root, theirs))))


@pytest.mark.parametrize("fault", FAULTS)
def test_neither_a_repository_nor_git_approves_a_raised_invoice(tmp_path: Path, fault: str) -> None:
    """Law: While `.pyvcs.toml` is invalid, no file that both sides changed merges cleanly."""
    assert has_conflicts(WHOLE + fault, {"a.json": RAISED}, {"a.json": APPROVED})
    versions = [text.encode() for text in (BASE, RAISED, APPROVED)]
    rules = (WHOLE + fault).encode()
    for_git = merge_for_git(
        versions, path="a.json", top=str(tmp_path), style="merge", rules_file=rules
    )
    assert not for_git.is_clean


@pytest.mark.parametrize("fault", FAULTS)
@pytest.mark.parametrize("rules", [WHOLE, COUNTER])
def test_changes_of_one_side_merge(rules: str, fault: str) -> None:
    assert not has_conflicts(rules + fault, {"a.json": RAISED}, {"logo.png": "\0\0"})


@pytest.mark.parametrize("fault", FAULTS)
def test_a_repair_applies_to_the_merge_that_brings_it(fault: str) -> None:
    repair = {".pyvcs.toml": COUNTER, "a.json": APPROVED}
    assert not has_conflicts(COUNTER + fault, {"a.json": RAISED}, repair)


@pytest.mark.parametrize("fault", FAULTS)
def test_equal_changes_need_a_review_only_if_there_may_be_counters(fault: str) -> None:
    ours, theirs = {"a.json": RAISED}, {"a.json": RAISED, "new": ""}
    assert has_conflicts(COUNTER + fault, ours, theirs)
    assert not has_conflicts(WHOLE + fault, ours, theirs)


def test_a_valid_section_still_applies() -> None:
    rules = rules_from((COUNTER + FAULTS[0]).encode(), b"a.json")
    raised = RAISED.encode()
    merged = merge_versions(b"a.json", base=BASE.encode(), ours=raised, theirs=raised, rules=rules)
    assert json.loads(merged.content)["n"] == 3


def test_a_side_of_the_review_may_not_drop_the_other_edits() -> None:
    rules = rules_from(FAULTS[1].encode(), b"a.json")
    texts = Versions(BASE, RAISED, APPROVED).map(str.encode)
    merged = merge_versions(b"a.json", **texts._asdict(), rules=rules)
    cost = side_cost(choice_in(b"a.json", rules, merged, texts, "ours"))
    assert cost is not None
    assert cost.dropped == ["the change of /ok"]
