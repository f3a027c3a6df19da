"""What both sides insert at one position stays, unless a person has to look at it."""

from typing import Any

import pytest

from pyvcs.merge import merge_file, merge_json
from pyvcs.merge.json.merge_json import merge_values
from pyvcs.merge.json.value_rules import FileRules


def appended(base: list[Any], ours: list[Any], theirs: list[Any], **options: Any) -> Any:
    """Return the list to which both sides have appended, or None if that is a conflict."""
    one, other = (
        merge_json(base=base, ours=base + first, theirs=base + second, **options)
        for first, second in ((ours, theirs), (theirs, ours))
    )
    assert (one.shown, one.is_clean) == (other.shown, other.is_clean)
    return one.value if one.is_clean else None


def test_records_need_no_field_in_common() -> None:
    assert appended([{"a": 1}], [{"c": 1}], [{"b": 1}]) == [{"a": 1}, {"b": 1}, {"c": 1}]


@pytest.mark.parametrize(
    "values",
    [[2, 9, 10, 95, 100, 120], [900, 80, 7.5, 7.25, 0, -3], list("aBcDeF")],
)
def test_a_sorted_list_stays_sorted(values: list[Any]) -> None:
    a, b, c, d, e, f = records = [{"at": value, "by": "Ann"} for value in values]
    assert merge_json(base=[a, b, f], ours=[a, b, c, e, f], theirs=[a, b, d, f]).value == records


def test_a_neighbour_without_the_sorted_field_hides_no_order() -> None:
    a, b, c, d, e = ({"by": by, "name": name} for by, name in zip("mzayb", "abcde", strict=True))
    assert appended([a, {"by": "k"}, b, c], [d], [e]) == [a, {"by": "k"}, b, c, d, e]


def test_runs_that_are_sorted_by_chance_stay_together() -> None:
    docs, web = [{"run": "cd docs"}, {"run": "make"}], [{"run": "cd web"}, {"run": "npm ci"}]
    assert appended([], docs, web) == docs + web


def test_an_equal_new_record_only_counts_once_if_something_identifies_it() -> None:
    tea, bun, egg, ham = ({"item": item} for item in ("tea", "bun", "egg", "ham"))
    assert appended([tea, bun, bun], [egg, tea], [ham, tea]) is None
    assert appended([bun], [egg, tea], [ham, tea]) == [bun, egg, ham, tea]


def test_two_moves_conflict_unless_earlier_merges_may_have_made_them() -> None:
    base, ours, theirs = ([{"id": name} for name in names] for names in ("abcd", "bacd", "acdb"))
    sides: dict[str, Any] = {"base": base, "ours": ours, "theirs": theirs}
    assert not merge_json(**sides).is_clean
    assert merge_values(**sides, rules=FileRules(has_virtual_base=True)).is_clean


@pytest.mark.parametrize(
    ("path", "start", "item"),
    [
        (".gitlab-ci.yml", "job:\n  rules:\n", "  - if: %s\n"),
        (".gitlab-ci.yml", "stages:\n", "- %s\n"),
        (".gitlab-ci.yml", "job:\n  before_script:\n", "  - %s\n"),
        ("compose.yaml", "services:\n web:\n  command:\n", "  - %s\n"),
        ("compose.yaml", "services:\n web:\n  entrypoint:\n", "  - %s\n"),
        ("compose.yaml", "services:\n web:\n  env_file:\n", "  - %s\n"),
        ("kustomization.yaml", "patches:\n", "- path: %s\n"),
        ("kustomization.yaml", "patchesStrategicMerge:\n", "- %s\n"),
        ("kustomization.yaml", "replacements:\n", "- path: %s\n"),
        (".pyvcs.toml", '[[file]]\npath = "a"\n', '[[file.place]]\npointer = "/%s"\n'),
        (".pyvcs.toml", "version = 1\n", '[[file]]\npath = "*.%s"\ndriver = "text"\n'),
    ],
)
def test_known_lists_are_ordered(path: str, start: str, item: str) -> None:
    base = (start + item % "a").encode()
    ours, theirs = (base + (item % name).encode() for name in "bc")
    [conflict] = merge_file(path, base=base, ours=ours, theirs=theirs).conflicts
    assert conflict.kind == "order"


def test_the_last_lines_of_a_notebook_cell_are_ordered() -> None:
    """Unlike the other lines, the last one has no line break."""
    base, ours, theirs = (
        b'{"cells": [{"id": "a", "source": [%s]}]}' % line for line in (b"", b'"x"', b'"y"')
    )
    assert not merge_file("a.ipynb", base=base, ours=ours, theirs=theirs).is_clean
    assert merge_file("a.json", base=base, ours=ours, theirs=theirs).is_clean


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "result"),
    [
        ("m", "z a", "b", "m b z a"),
        ("a b c", "d f", "e", "a b c d e f"),
        ("--all --color", "--level 1", "--name x", "--all --color --level 1 --name x"),
        ("a", "user:read", "user:write", "a user:read user:write"),
        ("a", "http://x/?v=1", "http://x/?v=2", "a http://x/?v=1 http://x/?v=2"),
        ("a", "--level=1", "--level=2", None),
        ("a", "--level 1", "--level 2", None),
        ("a", "--level 1", "--level=2", None),
        ("a", "httpx==2.1", "httpx>=2.3", None),
        ("a", "@shop/ui@1", "@shop/ui@^2", None),
        ("a", "node:18", "node:20", None),
        ("a", "Security", "security", None),
        ("a a", "b", "c", None),
    ],
)
def test_both_append_strings(base: str, ours: str, theirs: str, result: str | None) -> None:
    assert appended(base.split(), ours.split(), theirs.split()) == (result and result.split())


@pytest.mark.parametrize("rule", ["ordered", "strict"])
def test_a_rule_asks_about_new_strings(rule: str) -> None:
    assert appended(["a"], ["b"], ["c"], rules={"": {rule: True}}) is None


def test_the_lines_of_a_text_are_ordered() -> None:
    assert appended(["n = 1\n"], ["n += 1\n"], ["print(n)\n"]) is None


@pytest.mark.parametrize(
    ("versions", "result"),
    [
        ("mxy myxp mxyq", "myxpq"),  # Another order of merges looks like a move.
        ("mxyz myzx myz", None),
        ("mxy mx mxyq", "mxq"),
        ("mxy myx mxq", "mqx"),
        ("mxyz xmyz myzx", None),
    ],
)
def test_strings_that_moved_or_were_deleted(versions: str, result: str | None) -> None:
    base, ours, theirs = map(list, versions.split())
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    assert ("".join(merged.value) if merged.is_clean else None) == result
