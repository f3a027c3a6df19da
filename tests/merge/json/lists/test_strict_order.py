"""In a `strict` list, you are asked about every doubt."""

from typing import Any

import pytest

from pyvcs.merge import merge_json


def lists(base: str, ours: str, theirs: str, field: str = "id") -> dict[str, Any]:
    versions = {"base": base, "ours": ours, "theirs": theirs}
    return {side: [{field: key} for key in keys] for side, keys in versions.items()}


@pytest.mark.parametrize(
    "versions",
    [
        pytest.param(lists("a", "ax", "ay"), id="both append a record with an id"),
        pytest.param(lists("ab", "axb", "xab"), id="both add a record, at different positions"),
        pytest.param(lists("abc", "bac", "axbc"), id="one adds a record between two that swap"),
        pytest.param(lists("ab", "abx", "bya", field="sku"), id="either record may have moved"),
    ],
)
def test_strict_asks_about_an_order_that_is_otherwise_free(versions: dict[str, Any]) -> None:
    assert merge_json(**versions).is_clean
    conflicts = merge_json(**versions, strict=True).conflicts
    assert [conflict.kind for conflict in conflicts] == ["order"]


def test_appended_records_merge_also_if_a_record_moves_elsewhere() -> None:
    rules = {"": {"order": "appended"}}
    merged = merge_json(**lists("abc", "bacx", "abcy"), rules=rules, strict=True)
    assert [record["id"] for record in merged.value] == list("bacxy")
