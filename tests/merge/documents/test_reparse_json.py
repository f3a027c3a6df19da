"""Parsing JSON only where it differs from another version gives what parsing all of it gives."""

import json
import subprocess
import sys
from copy import deepcopy
from random import Random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.errors import InvalidDocument
from pyvcs.merge import merge_file
from pyvcs.merge.documents.document import Document
from pyvcs.merge.documents.json_text import JSON
from pyvcs.merge.documents.node import Node
from pyvcs.merge.json.value import MAX_DEPTH, MAX_KEYS_LENGTH, all_values
from support.counted_work import counted_calls

SCALARS = [0, 1, 12, True, None, 1.5, 1e30, "a b", "é", 'q"]', "a/b", "\\", "😀"]
DAMAGE = [
    *',:"[]{}0 \n\r\\\ufeff',
    *["", "e5", "//c\n", "NaN", '"a": 1,', '"\\u0061": 1,', "\\ud800", "1" * 1001],
    "[" * (MAX_DEPTH - 1) + "]" * (MAX_DEPTH - 1) + ",",
    "k" * (MAX_KEYS_LENGTH - 1),
]


def drawn_value(rng: Random, levels: int) -> Any:
    if levels == 0:
        return rng.choice(SCALARS)
    members = [drawn_value(rng, rng.randrange(levels)) for _ in range(rng.randrange(7))]
    return rng.choice([members, dict(zip("abcdef", members, strict=False))])


def edited(value: Any, rng: Random) -> Any:
    """Return a value in which a member is changed, deleted, moved or copied."""
    if not value or not isinstance(value, (dict, list)):
        return drawn_value(rng, rng.randrange(2))
    value = deepcopy(value)
    key: Any = rng.choice(list(value) if isinstance(value, dict) else range(len(value)))
    action = rng.choice(["change", "change", "delete", "move", "copy"])
    if action == "change":
        value[key] = edited(value[key], rng)
    elif action == "delete":
        del value[key]
    else:
        member = value.pop(key) if action == "move" else value[key]
        if isinstance(value, dict):
            value[rng.choice("abcxyz")] = member
        else:
            value.insert(rng.randint(0, len(value)), member)
    return value


def damaged(text: str, rng: Random) -> str:
    position = rng.randint(0, len(text))
    return text[:position] + rng.choice(DAMAGE) + text[position + rng.randrange(2) :]


def positions(node: Node) -> object:
    members = [(one.start, one.label_end, one.end, positions(one.node)) for one in node.members]
    return node.start, node.end, members


def outcome(text: str, like: Document | None) -> object:
    """Return the values of a text with all their positions, or why it is invalid."""
    try:
        document = JSON.read(text.encode(), like)
    except InvalidDocument as error:
        return repr(error)
    containers = [id(one) for one in all_values(document.value) if isinstance(one, (dict, list))]
    assert len(set(containers)) == len(containers), "an edit of one would change the other"
    return repr(document.value), positions(document.node(document.style))


@pytest.mark.slow
@pytest.mark.parametrize("min_reused", [0, 30])
@given(seed=st.integers(0, 2**64))
def test_another_version_changes_no_value_position_or_error(min_reused: int, seed: int) -> None:
    rng = Random(seed)
    indent, newline = rng.choice([None, 1, 2]), rng.choice(["\n", "\r\n"])
    value = drawn_value(rng, levels=4)
    like = None
    with pytest.MonkeyPatch.context() as settings:
        settings.setattr("pyvcs.merge.documents.reparse_json.MIN_REUSED", min_reused)
        for _ in range(4):
            text = json.dumps(value, indent=indent, ensure_ascii=not indent).replace("\n", newline)
            for new in (text, *(damaged(text, rng) for _ in range(6))):
                assert outcome(new, like) == outcome(new, None)
            like = JSON.read(text.encode(), like)
            value = edited(edited(value, rng), rng)


@pytest.mark.parametrize("depth", [MAX_DEPTH - 2, MAX_DEPTH - 1])
def test_the_levels_above_a_new_part_count_towards_the_limit(depth: int) -> None:
    text = json.dumps({"a": ["x" * 5_000, 0]})
    new = text.replace("0", "[" * depth + "]" * depth)
    found = outcome(new, JSON.read(text.encode()))
    assert found == outcome(new, None)
    assert ("nested deeper" in found) == (depth + 2 > MAX_DEPTH)


@pytest.mark.slow
def test_a_merge_parses_unchanged_records_once() -> None:
    def text(*changed: int) -> bytes:
        records = [{"id": n, "sold": n in changed} for n in range(300)]
        return json.dumps({"records": records}, indent=2).encode()

    with counted_calls() as calls:
        merged = merge_file("a.json", base=text(), ours=text(9), theirs=text(59))
    assert merged.value == text(9, 59)
    assert 300 < calls["_object"] < 320


@pytest.mark.slow
def test_many_changes_deep_down_are_not_parsed_again_at_each_level() -> None:
    def text(number: int) -> bytes:
        value: Any = [{"n": number}] * 500
        for _ in range(40):
            value = [value, *[number] * 20]
        return json.dumps(value).encode()

    like = JSON.read(text(1))
    with counted_calls() as calls:
        JSON.read(text(2), like)
    assert calls["_object"] < 10 * 500


HOSTILE_MERGE = """
import sys
from pyvcs.merge.file.merge_file import merge_versions
sys.setrecursionlimit(int(sys.argv[1]))
base = str(list(range(2000))).encode()
for opening in (b"[", b'{"a":'):
    hostile = base.replace(b"1500", opening * 500_000)
    print(merge_versions(b"a.json", base=base, ours=hostile, theirs=b"[]").note)
"""


@pytest.mark.slow
@pytest.mark.parametrize("recursion_limit", [1000, 10**8])
def test_hostile_nesting_in_a_side_never_overflows_the_stack(recursion_limit: int) -> None:
    notes = subprocess.check_output([sys.executable, "-c", HOSTILE_MERGE, str(recursion_limit)])
    assert notes.splitlines() == [b"merged as text: nested deeper than 100"] * 2
