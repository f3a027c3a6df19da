"""The table of assumptions in merging.md is complete and true, and the help has the same one."""

from __future__ import annotations

import re
import tomllib
from typing import Any, NamedTuple, get_args

import pytest

from pyvcs.cli.commands.help import topic_text
from pyvcs.merge import Merged, merge_file
from pyvcs.merge.assumptions import AssumptionKind
from pyvcs.merge.display.assumption_text import assumed_line
from support.project_files import ROOT

PAGE = (ROOT / "docs/reference/merging.md").read_text(encoding="utf-8")
SECTION = PAGE.partition("## What a merge assumes")[2].partition("\n## ")[0]
HEADER, *ROWS = (
    re.sub(r"[`\\]", "", line).split(" | ")
    for line in re.findall(r"^\| (.*) \|$", SECTION, re.MULTILINE)
)
ROW_OF_KIND = {re.findall(r"\((.*)\)", row[0])[0]: row for row in ROWS}


class Example(NamedTuple):
    """Three versions of a file, in which `|` ends a line. The field `id` identifies its records."""

    name: str
    base: str
    ours: str
    theirs: str
    id: str = "id"

    def merged(self, rule: str = "") -> Merged[bytes]:
        """Merge under a rule as the table writes it."""
        base, ours, theirs = (
            f"{text}|".replace("|", "\n").encode() for text in (self.base, self.ours, self.theirs)
        )
        return merge_file(self.name, base=base, ours=ours, theirs=theirs, rules=self._rules(rule))

    def _rules(self, rule: str) -> dict[str, Any]:
        if rule in ("ordered", "strict"):
            return {"": {rule: True}}
        if rule == "whole":
            return {"/*": {"whole": True}}
        if rule == "identity":
            return {"": {"identity": self.id}}
        return {"": tomllib.loads(rule)} if rule else {}


EXAMPLES = {
    "entry-without-new-field": Example(
        "a.yml", "a: {}|b: {}", "a: {n: []}|b: {n: []}", "a: {}|b: {}|c: {}"
    ),
    "order-of-new-items": Example("a.yml", "[a]", "[a, b]", "[a, c]"),
    "independent-neighbours": Example("a.yml", "[a, b]", "[a]", "[a, b, c]"),
    "independent-replacements": Example(
        "a.jsonl", '{"id": 1}|{"id": 2}', '{"id": 3}|{"id": 1}', '{"id": 1}|{"id": 4}'
    ),
    "moved-items": Example("a.yml", "[c, a, b]", "[a, b, c]", "[a, b]"),
    "same-record-by-values": Example(
        "a.yml", "- {sku: t, a: 1, b: 1}", "- {sku: t, a: 2, b: 1}", "- {sku: t, a: 1, b: 2}", "sku"
    ),
    "same-record-by-lines": Example(
        "a.yml",
        "- a: 1|  sku: t|  b: 1",
        "- a: 2|  sku: t|  b: 1",
        "- a: 1|  sku: t|  b: 2",
        "sku",
    ),
    "same-record-by-id": Example(
        "a.yml", "- {id: t, a: 1, b: 1}", "- {id: t, a: 2, b: 1}", "- {id: t, a: 1, b: 2}"
    ),
    "merged-by-lines": Example(
        "a.yml", "ann:|  a: 1|  b: 1", "eve:|  a: 1|  b: 1", "ann:|  a: 1|  b: 2"
    ),
    "order-of-new-rows": Example("a.csv", "id,n|a,1", "id,n|a,1|b,2", "id,n|a,1|c,3"),
    "independent-cells": Example("a.csv", "id,m,n|a,1,1", "id,m,n|a,2,1", "id,m,n|a,1,2"),
    "independent-column": Example("a.csv", "id,n|a,1|b,2", "id,n|a,1|b,3", "id,n,m|a,1,x|b,2,y"),
    "respelled-number": Example(
        "a.csv", "id,v|a,3.10|b,2.50", "id,v|a,3.1|b,2.5", "id,v|a,4|b,2.50"
    ),
}


def test_each_kind_has_one_row() -> None:
    assert len(ROWS) == len(ROW_OF_KIND)
    assert sorted(ROW_OF_KIND) == sorted(get_args(AssumptionKind))
    assert ROW_OF_KIND.keys() - EXAMPLES.keys() == {"entry-with-removed-field"}  # only if live


def test_the_help_has_the_same_table() -> None:
    """There, a row takes two lines, so only the kinds that commands print have room."""
    rows = re.findall(r"^  (\S.*)\n {6}(.*)", topic_text("merging") or "", re.MULTILINE)
    printed = [row for row in ROWS if not row[0].endswith("*")]
    assert [[first, *re.split(" {2,}", others)] for first, others in rows] == [HEADER, *printed]


@pytest.mark.parametrize("kind", EXAMPLES)
def test_the_rules_of_a_row_confirm_its_assumption_and_ask_about_it(kind: str) -> None:
    assumption, _, confirming, asking = ROW_OF_KIND[kind]
    example = EXAMPLES[kind]

    by_default = example.merged()
    assert by_default.is_clean
    assert {each.kind for each in by_default.assumed} == {kind}
    assert bool(assumed_line(by_default.assumed)) != assumption.endswith("*")

    assert example.merged(asking).conflicts
    assert example.merged("strict").conflicts
    if confirming != "no rule":
        confirmed = example.merged(confirming)
        assert (confirmed.value, confirmed.assumed) == (by_default.value, ())
