"""An error names the `identity` rule that avoids its conflicts, and no rule that doesn't."""

import json
from ast import literal_eval
from typing import Any

import pytest

from pyvcs.errors import Unresolved
from pyvcs.merge import Merged, merge_file, merge_json


def _versions(rows: list[Any], their_field: str = "b") -> dict[str, Any]:
    """Return lists in which our side changes a unique string, and so may replace, each row."""
    base = [row | {"a": f"old {n}", "b": 0} for n, row in enumerate(rows)]
    ours, theirs = ([row | edit for row in base] for edit in ({"a": "new"}, {their_field: 2}))
    return {"base": {"rows": base}, "ours": {"rows": ours}, "theirs": {"rows": theirs}}


def _named_rules(merged: Merged[Any]) -> Any:
    with pytest.raises(Unresolved) as raised:
        _ = merged.value
    return literal_eval(str(raised.value).partition("rules=")[2] or "None")


def test_a_rule_of_your_own_is_not_questioned() -> None:
    versions = _versions([{"code": f"C{n}"} for n in range(6)])
    assert _named_rules(merge_json(**versions, rules={"/rows": {"whole": True}})) is None


@pytest.mark.parametrize("is_nested", [False, True])
def test_the_named_rule_avoids_the_conflicts(is_nested: bool) -> None:
    rows = [{"kind": "town", "code": f"C{n}"} for n in range(6)]
    versions = _versions([{"about": row} if is_nested else row for row in rows])
    assert merge_json(**versions, rules=_named_rules(merge_json(**versions))).is_clean
    texts: dict[str, Any] = {name: json.dumps(value).encode() for name, value in versions.items()}
    rules = _named_rules(merge_file("a.yaml", **texts, rules=None))
    assert merge_file("a.yaml", **texts, rules=rules).is_clean


@pytest.mark.parametrize(
    "versions",
    [
        _versions([{"code": f"C{n}"} for n in range(4)], their_field="a"),
        _versions([{"code": f"C{n // 2}", "rank": n} for n in range(6)]),
        _versions([{"name": f"C{n}"} for n in range(6)], their_field="a"),
    ],
    ids=["the same field", "only a number is unique", "true conflicts"],
)
def test_no_rule_is_named(versions: dict[str, Any]) -> None:
    assert _named_rules(merge_json(**versions)) is None
