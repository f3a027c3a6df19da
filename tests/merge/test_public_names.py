"""The library door `pyvcs.merge`: complete, pure, and light to import."""

from __future__ import annotations

import inspect
import subprocess
import sys
from importlib import import_module

import pytest

import pyvcs.merge
from pyvcs.merge import merge_json

MERGES = ("diff3", "merge_file", "merge_json", "merge_json_text", "merge_text")

LIGHT = """
import sys
for name in ("dataclasses", "inspect", "decimal"):  # whoever is here already has them
    sys.modules[name] = None  # from now on, importing one fails
from pyvcs.merge import merge_json
assert merge_json(base={"a": [1]}, ours={"a": [2]}, theirs={"a": [1], "b": 1}).is_clean
print(*sorted(name for name in sys.modules))
"""

HEAVY = {
    *("click", "tomllib", "tomlkit", "asyncio", "logging", "tempfile", "subprocess"),
    *("socket", "http", "blake3", "difflib", "unittest", "random"),
}


def test_a_name_that_is_not_there_is_an_attribute_error() -> None:
    with pytest.raises(AttributeError, match="has no attribute 'nothing'"):
        _ = pyvcs.merge.nothing


@pytest.mark.parametrize("name", MERGES)
def test_sides_are_given_by_keyword(name: str) -> None:
    kinds = inspect.signature(getattr(pyvcs.merge, name)).parameters
    for side in ("base", "ours", "theirs"):
        assert kinds[side].kind is inspect.Parameter.KEYWORD_ONLY


def test_the_door_loads_no_more_than_a_merge_needs() -> None:
    done = subprocess.run([sys.executable, "-c", LIGHT], capture_output=True, text=True, check=True)
    loaded = set(done.stdout.split())
    assert not loaded & HEAVY
    ours = {name for name in loaded if name.startswith("pyvcs.") and "merge" not in name}
    tools = ("pyvcs.objects.arguments", "pyvcs.objects.quick_stdlib")
    assert all(name == "pyvcs.objects" or name.startswith(tools) for name in ours)
    for name in (
        "driver",
        "documents.merge_document",
        "rules.rules_file",
        "text.conflict_markers",
        "text.merge_text",
        "tree.merge_trees",
    ):
        assert f"pyvcs.merge.{name}" not in loaded
        import_module(f"pyvcs.merge.{name}")  # the names above are those of files


def test_values_stay_as_they_are() -> None:
    base, ours, theirs = {"l": [1, 2]}, {"l": [1, 2, 3]}, {"l": [0, 1, 2]}
    assert merge_json(base=base, ours=ours, theirs=theirs).value == {"l": [0, 1, 2, 3]}
    assert (base, ours, theirs) == ({"l": [1, 2]}, {"l": [1, 2, 3]}, {"l": [0, 1, 2]})
