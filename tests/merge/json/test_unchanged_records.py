"""Unchanged records cost little. Those that are only equal for Python count as changed."""

from __future__ import annotations

from typing import Any

import pytest

from pyvcs.merge import merge_json
from support.counted_work import counted_calls

SIZE = 200


def versions() -> dict[str, Any]:
    def records() -> list[dict[str, Any]]:
        return [{"id": number, "x": 1, "version": 1} for number in range(SIZE)]

    base, ours, theirs = records(), records(), records()
    ours[1]["x"] = theirs[2]["x"] = 7
    return {"base": base, "ours": ours, "theirs": theirs}


def test_an_unchanged_record_is_not_compared_again() -> None:
    lists = versions()
    with counted_calls() as calls:
        merge_json(**lists)
    assert calls["written_alike"] < SIZE / 4


@pytest.mark.parametrize("side", ["ours", "theirs"])
@pytest.mark.parametrize(
    "record",
    [
        {"id": 5, "x": True, "version": 1},
        {"id": 5, "x": 1.0, "version": 1},
        {"id": 5, "version": 1, "x": 1},
    ],
)
def test_a_change_that_python_overlooks_is_kept(side: str, record: dict[str, Any]) -> None:
    lists = versions()
    lists[side][5] = record
    assert repr(merge_json(**lists).value[5]) == repr(record)


def test_a_rule_is_checked_once_for_an_unchanged_record() -> None:
    lists = versions()
    lists["theirs"][5]["version"] = True
    with counted_calls() as calls, pytest.warns(UserWarning, match="can't apply to /5/version"):
        merge_json(**lists, rules={"/*/version": "max"})
    assert calls["misfit"] < SIZE + 10


def test_integers_are_compared_without_their_digits() -> None:
    lists = versions()
    with counted_calls() as calls:
        merge_json(**lists, rules={"/*/version": "max"})
    assert calls["decimal"] == 0
