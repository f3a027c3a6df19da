"""JSON Patch and JSON Pointer: what doesn't fit is an error, and inputs stay as they are."""

import json
from collections.abc import Callable
from typing import Any

import pytest

from pyvcs.errors import PatchError
from pyvcs.merge.json.json_patch import PatchOperation, patch_json, patched
from pyvcs.merge.json.pointer import resolve_pointer, set_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue

REFUSED: dict[str, tuple[str, str]] = {
    "no parent": ('{"x":1}', '[{"op":"add","path":"/y/z","value":1}]'),
    "below a scalar": ('{"x":1}', '[{"op":"add","path":"/x/z","value":1}]'),
    "a character of a text": ('{"x":"ab"}', '[{"op":"copy","from":"/x/0","path":"/y"}]'),
    "past the end": ("[1]", '[{"op":"add","path":"/2","value":1}]'),
    "far past the end": ("[1]", '[{"op":"add","path":"/' + "9" * 5000 + '","value":1}]'),
    "remove behind the last": ("[1]", '[{"op":"remove","path":"/-"}]'),
    "a leading zero": ("[1,2]", '[{"op":"test","path":"/01","value":2}]'),
    "other digits": ("[1,2]", '[{"op":"test","path":"/\\u0661","value":2}]'),
    "nothing to replace": ("{}", '[{"op":"replace","path":"/a","value":1}]'),
    "no document left": ("{}", '[{"op":"remove","path":""}]'),
    "true is not 1": ('{"a":1}', '[{"op":"test","path":"/a","value":true}]'),
    "into itself": ('{"a":{}}', '[{"op":"move","from":"/a","path":"/a/b"}]'),
    "a pointer without slash": ("{}", '[{"op":"add","path":"a","value":1}]'),
    "an unknown operation": ("{}", '[{"op":"spam","path":""}]'),
    "an operation that is a list": ("{}", '[{"op":["add"],"path":""}]'),
    "no value": ("{}", '[{"op":"add","path":"/a"}]'),
    "no source": ("{}", '[{"op":"move","path":"/a"}]'),
    "a copy without source": ("{}", '[{"op":"copy","path":"/a"}]'),
    "a source that is a number": ("{}", '[{"op":"copy","from":1,"path":"/a"}]'),
    "no path": ("{}", '[{"op":"add","value":1}]'),
    "no object": ("{}", "[1]"),
}

POINTED: dict[str, Json] = {
    "": {
        "foo": ["bar", "baz"],
        "": 0,
        "a/b": 1,
        "c%d": 2,
        "e^f": 3,
        "g|h": 4,
        "i\\j": 5,
        'k"l': 6,
        " ": 7,
        "m~n": 8,
    },
    "/foo": ["bar", "baz"],
    "/foo/0": "bar",
    "/": 0,
    "/a~1b": 1,
    "/c%d": 2,
    "/e^f": 3,
    "/g|h": 4,
    "/i\\j": 5,
    '/k"l': 6,
    "/ ": 7,
    "/m~0n": 8,
}


@pytest.mark.parametrize("apply", [patch_json, patched])
@pytest.mark.parametrize("name", REFUSED)
def test_a_patch_that_does_not_fit_is_refused(name: str, apply: Callable[..., Json]) -> None:
    document, patch = map(json.loads, REFUSED[name])
    with pytest.raises(PatchError):
        apply(document, map(PatchOperation.from_json, patch))


def test_an_error_names_the_operation_and_stays_short() -> None:
    with pytest.raises(PatchError, match=r"^cannot apply 'remove' at '/b': ") as caught:
        patch_json({"a": "x" * 10_000}, [PatchOperation("remove", "/b")])
    assert len(str(caught.value)) < 400


@pytest.mark.parametrize("pointer", POINTED)
def test_pointers_lead_to_values(pointer: str) -> None:
    assert resolve_pointer(POINTED[""], pointer) == POINTED[pointer]


@pytest.mark.slow
def test_copies_of_copies_neither_grow_without_bound_nor_nest_too_deep() -> None:
    for apply in (patch_json, patched):
        with pytest.raises(PatchError, match="copies more than 1,000,000 values"):
            apply([1], [PatchOperation("copy", "/-", source="")] * 60)
    deep: Json = []
    for _ in range(99):
        deep = [deep]
    inner = "/0" * 99 + "/-"
    with pytest.raises(ValueError, match="nested deeper"):
        patch_json(deep, [PatchOperation("copy", inner, source="")])
    deeper = [PatchOperation("copy", "/0" * (100 * 2**n - 1) + "/-", source="") for n in range(8)]
    with pytest.raises(PatchError, match="recursion"):
        patch_json(deep, deeper)


def test_the_value_and_the_operations_stay_as_they_are() -> None:
    added: Json = {"l": []}
    add = PatchOperation("add", "/new", added)
    before: Json = {"old": [0]}
    put_in = (PatchOperation("add", "/new/l/-", 1), PatchOperation("add", "/old/-", 1))
    assert patch_json(before, [add, *put_in]) == {"old": [0, 1], "new": {"l": [1]}}
    assert (before, added) == ({"old": [0]}, {"l": []})


@pytest.mark.parametrize(
    ("pointer", "new", "after"),
    [
        ("/a/1", 9, {"a": [1, 9], "b": 3}),
        ("/a/2", 9, {"a": [1, 2, 9], "b": 3}),
        ("/a/0", ABSENT, {"a": [2], "b": 3}),
        ("/a", ABSENT, {"b": 3}),
        ("/c~1d", [], {"a": [1, 2], "b": 3, "c/d": []}),
        ("", 1, 1),
    ],
)
def test_a_value_is_set_in_a_copy(pointer: str, new: SideValue, after: Json) -> None:
    document: Json = {"a": [1, 2], "b": 3}
    assert set_pointer(document, pointer, new) == after
    assert document == {"a": [1, 2], "b": 3}


@pytest.mark.parametrize(
    ("pointer", "new"), [("", ABSENT), ("/a/2", ABSENT), ("/a/3", 1), ("/c", ABSENT), ("/b/c", 1)]
)
def test_what_leads_nowhere_cannot_be_set(pointer: str, new: SideValue) -> None:
    with pytest.raises(KeyError):
        set_pointer({"a": [1, 2], "b": 3}, pointer, new)


def test_a_patched_value_shares_what_did_not_change() -> None:
    before: Any = {"a": {"b": [1, 2]}, "c": {"d": [3]}, "e": [[4], [5]]}
    copy = json.loads(json.dumps(before))
    added = {"x": [6]}
    patch = [
        PatchOperation("replace", "/a/b/0", 7),
        PatchOperation("add", "/a/new", added),
        PatchOperation("add", "/a/new/x/-", 8),
        PatchOperation("move", "/e/0/0", source="/e/1/0"),
        PatchOperation("copy", "/f", source="/a/new"),
        PatchOperation("remove", "/a/new/x/0"),
    ]
    after: Any = patched(before, patch)
    assert after == patch_json(before, patch)
    assert (before, added) == (copy, {"x": [6]})
    assert after["c"] is before["c"]
    assert after["f"] == {"x": [6, 8]}


@pytest.mark.parametrize("item", ["x" * 100_000, {"x" * 100_000: 1}], ids=["string", "key"])
def test_copies_of_a_long_text_are_refused_before_they_outgrow_a_document(item: Json) -> None:
    for apply in (patch_json, patched):
        with pytest.raises(PatchError, match="copies more than 67,108,864 characters"):
            apply([item], [PatchOperation("copy", "/-", source="")] * 11)


@pytest.mark.parametrize("field", ["op", "path", "value"])
@pytest.mark.parametrize(
    "shared", [[[0] * 1_000] * 3_000, ["x" * 100_000] * 1_000], ids=["lists", "string"]
)
def test_an_operation_has_the_limits_of_a_value(field: str, shared: Json) -> None:
    with pytest.raises(ValueError, match="shared objects"):
        patch_json([], [{"op": "test", "path": "", "value": [], field: shared}])
