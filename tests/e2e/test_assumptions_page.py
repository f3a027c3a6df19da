"""Each note of a merge and its rules work as the help and docs/reference/merging.md say."""

import json
import re
from pathlib import Path
from textwrap import dedent
from typing import get_args

import pytest

from pyvcs.cli.commands.help import topic_text
from pyvcs.merge.assumptions import AssumptionKind
from support.page_examples import Example, examples_of, reference_page

ON_THE_PAGE = examples_of(reference_page("merging.md"))["look-up-a-note"]
EXAMPLES = {
    "both-sides-added-items": Example(ON_THE_PAGE.text + "The kind is `order-of-new-items`."),
    **examples_of(Path(__file__).with_name("assumption_examples.md").read_text(encoding="utf-8")),
}
each_example = pytest.mark.parametrize("example", EXAMPLES.values(), ids=EXAMPLES)


def kind_of(example: Example) -> str:
    [kind] = re.findall(r"The kind is `(.*?)`", example.text)
    return kind


def is_confirming(rule: str) -> bool:
    return rule.splitlines()[-1].startswith(("order =", "identity ="))


def settings_tried(example: Example) -> set[str]:
    """Return the last line of each rule, as a table of notes would write it."""
    last_lines = (rule.splitlines()[-1].partition("  #")[0] for rule in example.rules_to_try)
    return {re.sub(r"identity = .*", 'identity = "FIELD"', line) for line in last_lines}


def test_each_kind_has_an_example() -> None:
    assert set(map(kind_of, EXAMPLES.values())) == set(get_args(AssumptionKind.__value__))


@pytest.mark.slow
@each_example
def test_the_example_gives_its_result_and_its_note(example: Example, tmp_path: Path) -> None:
    done = example.merge(tmp_path / "people", example.given_rules)
    assert (tmp_path / "people" / example.path).read_text() == example.versions["result"]
    assert example.is_printed_by(done) if example.message else "note:" not in done.err, done

    report = json.loads(example.merge(tmp_path / "program", example.given_rules, "--json").out)
    assert {each["kind"] for each in report["assumed"]} == {kind_of(example)}


@pytest.mark.slow
@each_example
def test_each_rule_turns_off_the_note_or_gives_a_conflict(example: Example, tmp_path: Path) -> None:
    assert not all(map(is_confirming, example.rules_to_try))
    for number, rule in enumerate(example.rules_to_try):
        folder = tmp_path / str(number)
        done = example.merge(folder, rule, "--json")
        if is_confirming(rule):
            assert "# reports a conflict" not in rule
            assert (done.code, json.loads(done.out)["assumed"]) == (0, []), rule
            assert (folder / example.path).read_text() == example.versions["result"]
        else:
            assert "# turns off" not in rule
            assert done.code == 1, rule


@pytest.mark.slow
@each_example
def test_strict_makes_each_assumption_a_conflict(example: Example, tmp_path: Path) -> None:
    strict = '[[file]]\npath = "*"\n[[file.place]]\npointer = ""\nstrict = true\n'
    rules = (example.given_rules or "version = 1\n") + strict
    assert example.merge(tmp_path, rules).code == 1


def test_the_help_gives_the_rules_of_each_note() -> None:
    text = topic_text("merging") or ""
    _header, *rows, (_, *for_others) = re.findall(
        r"^  (\S.*?)  +(\S.*?)  +(\S.*)$", text, re.MULTILINE
    )
    for example in filter(lambda each: each.message, EXAMPLES.values()):
        listed = [rules for words, *rules in rows if words in example.message] or [for_others]
        tried = settings_tried(example)
        assert [set(rules) - {"-"} for rules in listed] == [tried], example.message

    [complete_rule] = re.findall(r"^  version = 1\n.*?\n(?=\n\S)", text, re.MULTILINE | re.DOTALL)
    assert dedent(complete_rule).rstrip() in ON_THE_PAGE.text
