"""Reading and saving a large document costs little for the parts that are left alone."""

import json
from collections import UserString
from typing import Any

import pytest

from pyvcs import Repository
from pyvcs.errors import InvalidValue
from support.counted_work import counted_calls
from support.people import ADA

SIZE = 500


def with_shapes() -> Repository:
    shapes = [{"id": number, "x": number + 0.5, "on": 1} for number in range(SIZE)]
    content = json.dumps({"scale": 1.5, "shapes": shapes}, indent=1).replace("1.5,", "1.50,", 1)
    repository = Repository.in_memory()
    repository.save({"a.json": content.encode()}, "first", author=ADA)
    return repository


def test_a_read_writes_no_json() -> None:
    repository = with_shapes()
    with counted_calls() as calls:
        value: Any = repository.read_json("a.json")
    assert calls["_scalar"] < 10
    assert type(value["scale"]) is float


@pytest.mark.slow
def test_a_save_writes_only_what_has_changed() -> None:
    repository = with_shapes()
    before = repository.read_bytes("a.json")
    value = repository.read_json("a.json")
    value["shapes"][0]["on"] = True
    with counted_calls() as calls:
        repository.save({"a.json": value}, "edit", onto="main", author=ADA)
    assert calls["_scalar"] < 10
    assert repository.read_bytes("a.json") == before.replace(b'"on": 1', b'"on": true', 1)


@pytest.mark.slow
def test_unchanged_records_are_parsed_once_and_never_handed_out() -> None:
    repository = with_shapes()
    first = repository.lookup()
    expected = repository.read_json("a.json")
    with counted_calls() as calls:
        for index in range(3):
            value = repository.read_json("a.json", at=first)
            value["shapes"][index]["on"] = expected["shapes"][index]["on"] = "edited"
            repository.save({"a.json": value}, "edit", onto=first, author=ADA)
            for shape in (*value["shapes"], *repository.read_json("a.json")["shapes"]):
                shape.clear()
    assert calls["_read_float"] < SIZE / 4
    assert repository.read_json("a.json") == expected


def test_a_save_copies_and_checks_no_unchanged_record() -> None:
    repository = with_shapes()
    value = json.loads(json.dumps(repository.read_json("a.json")))
    value["shapes"][7]["on"] = 2
    with counted_calls() as calls:
        repository.save({"a.json": value}, "edit", onto="main", author=ADA)
    assert calls["with_plain_numbers"] + calls["_check_container"] < 30


@pytest.mark.parametrize("invalid", [float("nan"), {1: 2}, (1,), UserString("on")])
def test_an_invalid_value_among_unchanged_ones_is_refused(invalid) -> None:
    repository = Repository.in_memory()
    repository.save({"a.json": {"state": "on", "sizes": [1, 2]}}, "first", author=ADA)
    with pytest.raises(InvalidValue, match="at /state"):
        repository.save({"a.json": {"state": invalid, "sizes": [1, 2]}}, "edit", author=ADA)
