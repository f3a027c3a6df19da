"""Taking a side leaves one version of each record, and cuts none."""

from __future__ import annotations

from typing import Any

import pytest

from pyvcs.merge import merge_json

WEB = {"name": "web", "image": "nginx", "port": 8080}
DB = {"name": "db", "image": "postgres", "port": 5432}
FRONT = WEB | {"name": "front"}
SITE = WEB | {"name": "site"}


@pytest.mark.parametrize(
    "theirs",
    [
        pytest.param([SITE, DB], id="renamed"),
        pytest.param([SITE | {"debug": True}, DB], id="renamed and edited"),
        pytest.param([DB], id="deleted"),
    ],
)
def test_a_renamed_record_conflicts_with_another_change_of_it(theirs: list[Any]) -> None:
    merged = merge_json(base=[WEB, DB], ours=[FRONT, DB], theirs=theirs)
    assert [conflict.pointer for conflict in merged.conflicts] == ["/0"]
    assert (merged.take("ours"), merged.take("theirs")) == ([FRONT, DB], theirs)


def test_a_record_with_two_new_names_follows_its_move() -> None:
    merged = merge_json(base=[WEB, DB], ours=[FRONT, DB], theirs=[DB, SITE])
    assert (merged.take("ours"), merged.take("theirs")) == ([DB, FRONT], [DB, SITE])


def test_the_same_rename_on_both_sides_is_no_conflict() -> None:
    merged = merge_json(base=[WEB, DB], ours=[FRONT, DB], theirs=[FRONT])
    assert (merged.is_clean, merged.value) == (True, [FRONT])


def test_records_with_a_declared_identity_are_never_renamed() -> None:
    rules = {"": {"identity": "name"}}
    merged = merge_json(base=[WEB, DB], ours=[FRONT, DB], theirs=[SITE, DB], rules=rules)
    assert merged.take("ours") == [FRONT, SITE, DB]
