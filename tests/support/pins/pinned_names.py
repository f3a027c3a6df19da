"""Pin the tables of names that tell the engine how a file or a member merges.

No generator would guess a name that is added to one of them. So the table itself is the result.
"""

import inspect
from collections.abc import Callable, Iterator
from dataclasses import fields

from pyvcs.merge.file_format import NAMES
from pyvcs.merge.json.items.match_items import ID_FIELDS, PERMANENT_IDS
from pyvcs.merge.json.value_rules import ValueRule
from pyvcs.merge.rules.rules import _TABLE, PROSE_MEMBERS
from support.pins.pinned_files import Family


def _file_names(matches: Callable[[bytes], bool]) -> list[bytes]:
    """Return the names that were given to `_named`. Any other test of a path is code."""
    variables = inspect.getclosurevars(matches).nonlocals if inspect.isfunction(matches) else {}
    return sorted(variables.get("file_names", ()))


def _settings(rule: ValueRule) -> list[str]:
    """Leave out defaults and the names of functions, so that refactoring changes no pin."""
    return sorted(
        field.name if callable(value) else f"{field.name}={value!a}"
        for field in fields(rule)
        if (value := getattr(rule, field.name)) != field.default
    )


def _lines() -> Iterator[str]:
    for name, matches, by_pointer in _TABLE:
        for pointers, rule in by_pointer.items():
            for pointer in pointers.split(" "):
                yield f"{name} {_file_names(matches)} {pointer!a} {_settings(rule)}"
    for file_format, names in sorted(NAMES.items()):
        yield f"{file_format} {sorted(names)}"
    yield f"ids {PERMANENT_IDS} {ID_FIELDS}"
    yield f"prose {sorted(PROSE_MEMBERS)}"


FAMILIES: dict[str, tuple[Family, int]] = {"built-in names": (lambda _: "\n".join(_lines()), 1)}
"""One family, with a line for each rule."""
