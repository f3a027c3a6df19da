"""The search for dotted names of TOML skips the values without one, and misses nothing."""

from collections.abc import Iterator
from random import Random

from hypothesis import given
from hypothesis import strategies as st

from pyvcs.errors import InvalidDocument
from pyvcs.merge.documents.read_toml import dotted_members, read_toml
from pyvcs.merge.json.value import Json
from support.counted_work import counted_calls
from support.generators.drawn_sources import drawn_source


def dotted_paths(value: Json, path: tuple[str, ...] = ()) -> Iterator[str]:
    """Visit every value, and yield the paths of the names with a dot, without list indices."""
    if isinstance(value, list):
        for item in value:
            yield from dotted_paths(item, path)
    elif isinstance(value, dict):
        for name, member in value.items():
            if "." in name:
                yield ".".join((*path, name))
            yield from dotted_paths(member, (*path, name))


@given(st.integers(0, 2**64))
def test_it_finds_what_a_visit_of_all_values_finds(seed: int) -> None:
    text = "deep = [[{a = {b.c = 1}}], {d = 2}]\n" + drawn_source("toml", Random(seed))
    try:
        root = read_toml(text)
    except InvalidDocument:
        return
    found = [".".join((*member.table, *member.keys)) for member in dotted_members(root)]
    assert found == list(dotted_paths(root.value))


def test_it_does_not_enter_tables_without_a_dotted_name() -> None:
    root = read_toml("[plain]\n" + "".join(f"k{n} = 1\n" for n in range(100)) + "[a.b]\n")
    with counted_calls() as calls:
        assert len(list(dotted_members(root))) == 1
    assert calls["dotted_members"] < 10
