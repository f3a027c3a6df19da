"""Hypothesis strategies for JSON documents, edits and layouts, so that a failed law shrinks."""

import json
from collections.abc import Iterator
from copy import deepcopy
from dataclasses import dataclass
from typing import Any, NamedTuple

from hypothesis import strategies as st

from pyvcs.merge.json.value import Json

MAX_EDITS = 3

keys = st.sampled_from("abcdefgh")
scalars: st.SearchStrategy[Json] = st.integers(0, 999) | st.sampled_from(
    [None, True, False, "", "tea", "green tea"]
)


class Versions(NamedTuple):
    """The three versions of a document."""

    base: Any
    ours: Any
    theirs: Any


def objects(members: st.SearchStrategy[Json]) -> st.SearchStrategy[Any]:
    """Draw an object with a few members."""
    return st.dictionaries(keys, members, min_size=1, max_size=4)


def lists(items: st.SearchStrategy[Json]) -> st.SearchStrategy[Any]:
    """Draw a list of any values, or one of records with unique ids."""
    by_id = st.dictionaries(st.integers(0, 9), objects(items), min_size=1, max_size=3)
    with_ids = by_id.map(lambda records: [{"id": n} | records[n] for n in records])
    return st.lists(items, min_size=1, max_size=4) | with_ids


def containers(members: st.SearchStrategy[Json]) -> st.SearchStrategy[Any]:
    """Draw an object or a list."""
    return objects(members) | lists(members)


small_values: st.SearchStrategy[Json] = st.one_of(
    scalars, containers(scalars), st.builds(list), st.builds(dict)
)
documents = containers(containers(scalars) | containers(small_values) | scalars)


@st.composite
def versions(draw: st.DrawFn, bases: st.SearchStrategy[Json] = documents) -> Versions:
    """Draw a base, and two sides that have each made a few edits to it."""
    base = draw(bases)
    return Versions(base, ours=draw(edited(base)), theirs=draw(edited(base)))


@st.composite
def rival_records(draw: st.DrawFn) -> Versions:
    """Draw a record without an id, in which each side changes one member.

    Only a person can tell whether a side has edited such a record, or replaced it.
    """
    record = draw(st.dictionaries(keys, scalars, min_size=3, max_size=6))
    our_key, their_key, *_ = draw(st.permutations(list(record)))
    ours = record | {our_key: draw(scalars)}
    theirs = record | {their_key: draw(scalars)}
    return Versions(record, ours, theirs)


@st.composite
def doubtful_versions(draw: st.DrawFn) -> Versions:
    """Draw `rival_records` in a list, or below a key that one side renames."""
    records = draw(rival_records())
    if draw(st.booleans()):
        others = draw(st.lists(small_values, max_size=2))
        return Versions(*([record, *others] for record in records))
    return Versions({"a": records.base}, {"b": records.ours}, {"a": records.theirs})


@st.composite
def edited(draw: st.DrawFn, base: Json) -> Json:
    """Draw a copy of an object or list, with a few edits at any depth. No edit changes an id."""
    document = deepcopy(base)
    for _ in range(draw(st.integers(1, MAX_EDITS))):
        container = draw(st.sampled_from(list(_containers_in(document))))
        if isinstance(container, dict):
            _edit_object(draw, container)
        else:
            _edit_list(draw, container)
    return document


def _containers_in(value: Json) -> Iterator[Any]:
    if isinstance(value, (dict, list)):
        yield value
        for member in value.values() if isinstance(value, dict) else value:
            yield from _containers_in(member)


def _edit_object(draw: st.DrawFn, members: dict[str, Json]) -> None:
    editable = [key for key in members if key != "id"]
    edit = draw(st.sampled_from(["replace", "rename", "add", "delete", "reorder"]))
    if edit == "add" or not editable:
        members[draw(keys)] = draw(small_values)
    elif edit == "replace":
        members[draw(st.sampled_from(editable))] = draw(scalars)
    elif edit == "delete":
        del members[draw(st.sampled_from(editable))]
    elif edit == "rename":
        old = draw(st.sampled_from(editable))
        _set_members(
            members, [(key.upper() if key == old else key, members[key]) for key in members]
        )
    else:
        _set_members(members, draw(st.permutations(list(members.items()))))


def _set_members(members: dict[str, Json], pairs: list[tuple[str, Json]]) -> None:
    members.clear()
    members.update(pairs)


def _edit_list(draw: st.DrawFn, items: list[Any]) -> None:
    has_ids = any(isinstance(item, dict) and "id" in item for item in items)
    new_records = st.fixed_dictionaries({"id": st.integers(10, 29), "a": scalars})
    new_items = new_records if has_ids else small_values
    edit = draw(st.sampled_from(["replace", "insert", "delete", "move"]))
    if edit == "insert" or not items:
        items.insert(draw(st.integers(0, len(items))), draw(new_items))
        return
    index = draw(st.integers(0, len(items) - 1))
    if edit == "delete":
        del items[index]
    elif edit == "move" and has_ids:  # Without ids, a move is a deletion and an insertion.
        items.insert(draw(st.integers(0, len(items) - 1)), items.pop(index))
    else:
        items[index] = draw(new_items)


@dataclass(frozen=True)
class Layout:
    """A way to write a value as a file. JSON Lines ignore the `indent`."""

    indent: int | None = 2
    sort_keys: bool = False
    comma: str = ","
    newline: str = "\n"

    def json(self, value: Json) -> bytes:
        """Return a value as a JSON file."""
        return self._file([self._text(value, self.indent)])

    def json_lines(self, records: list[Json]) -> bytes:
        """Return a list as a file with a line for each item."""
        return self._file([self._text(record, indent=None) for record in records])

    def _text(self, value: Json, indent: int | None) -> str:
        separators = self.comma, ": "
        return json.dumps(value, indent=indent, sort_keys=self.sort_keys, separators=separators)

    def _file(self, texts: list[str]) -> bytes:
        return "".join(text + "\n" for text in texts).replace("\n", self.newline).encode()


layouts = st.builds(
    Layout,
    indent=st.sampled_from([2, 0, 4, None]),
    sort_keys=st.booleans(),
    comma=st.sampled_from([",", ", "]),
    newline=st.sampled_from(["\n", "\r\n"]),
)
