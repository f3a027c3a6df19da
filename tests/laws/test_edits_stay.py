"""An edit stays where it was made: with its item, or between the markers of a conflict."""

from __future__ import annotations

import re
from collections.abc import Callable
from random import Random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from replicas import Team, assert_whole

from pyvcs.merge.json.merge_json import merge_json

FIELDS = ("port", "retries", "cache")


def item(who: str) -> dict[str, Any]:
    """An item that no `id` identifies; all begin with the same settings."""
    return {"who": who, **dict.fromkeys(FIELDS, 0)}


def edited(random: Random, items: list[dict[str, Any]], side: int) -> list[dict[str, Any]]:
    """Items of which a side edited, deleted and inserted some."""
    found = []
    for n, old in enumerate(items):
        if random.random() < 0.2:
            found.append({"who": f"{side}{n}", **dict.fromkeys(FIELDS, side + 2)})
        if random.random() < 0.85:
            changes = {field: side for field in FIELDS if random.random() < 0.15}
            found.append(old | changes)
    return found


@given(st.integers(0, 2**64))
def test_no_item_gets_the_edit_of_another(seed: int) -> None:
    random = Random(seed)
    base = [item(who) for who in "abcdef"[: random.randint(1, 6)]]
    ours, theirs = edited(random, base, 1), edited(random, base, 2)
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    mirrored = merge_json(base=base, ours=theirs, theirs=ours)
    assert merged.value == mirrored.value
    if not merged.is_clean:
        return
    versions = [{each["who"]: each for each in side} for side in (base, ours, theirs)]
    names = [each["who"] for each in merged.value]
    assert len(set(names)) == len(names)
    for found in merged.value:
        old, one, other = (version.get(found["who"], item(found["who"])) for version in versions)
        for field in FIELDS:
            made = {side[field] for side in (one, other) if side[field] != old[field]}
            assert found[field] in (made or {old[field]})


TEXT = b"top\n1\n2\n%s\n3\n"
ELSEWHERE: dict[str, Callable[[bytes], bytes]] = {
    "another line": lambda shown: shown.replace(b"top", b"TOP"),
    "a side": lambda shown: shown.replace(b"side 0", b"SIDE 0"),
    "the base": lambda shown: shown.replace(b"old", b"OLD"),
    "an answer": lambda _: TEXT % b"ANSWER",
}


@pytest.mark.parametrize("replaced", [0, 1])
@pytest.mark.parametrize("other", ELSEWHERE)
def test_no_edit_between_markers_is_lost(other: str, replaced: int) -> None:
    """Insert or replace each line of a conflict with three sides, while another person edits."""
    for at in range(3, 13):
        team = Team(3)
        ann, bob, cid = team.replicas
        team.commit(0, {"f": TEXT % b"old"})
        for number in (1, 2):
            team.replicas[number].sync(ann)
        for number in range(3):
            team.commit(number, {"f": TEXT % (b"side %d" % number)})
        for peer in (cid, bob):
            ann.sync(peer)
        shown = ann.read("main", "f")
        lines = shown.splitlines(keepends=True)
        lines[at : at + replaced] = [b"MINE\n"]
        theirs = ELSEWHERE[other](shown)
        team.commit(0, {"f": b"".join(lines)})
        team.commit(1, {"f": theirs})
        ann.sync(bob)
        written = {b"MINE", *theirs.splitlines()} - {*shown.splitlines()}
        assert written <= {*ann.read("main", "f").splitlines()}
        assert_whole([ann])


@pytest.mark.parametrize("edit", [b"new\n", b"old\ntop\n", b"3\nold\n", b"old\nold\n"])
def test_an_edit_of_the_base_is_a_side_and_the_base_stays_whole(edit: bytes) -> None:
    """Also if the edit only has lines that the file has elsewhere."""
    team = Team(2)
    ann, bob = team.replicas
    team.commit(0, {"f": TEXT % b"old"})
    bob.sync(ann)
    for number in range(2):
        team.commit(number, {"f": TEXT % (b"side %d" % number)})
    ann.sync(bob)
    shown = ann.read("main", "f")
    team.commit(0, {"f": shown.replace(b"old\n", edit)})
    team.commit(1, {"f": shown.replace(b"top", b"TOP")})
    ann.sync(bob)
    _, *parts, _ = re.split(rb"(?m)^[<|=>]{7}.*\n", ann.read("main", "f"))
    assert parts.pop(1) == b"old\n"
    assert sorted(parts) == sorted([b"side 0\n", b"side 1\n", edit])
