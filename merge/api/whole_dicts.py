"""Let a dict whose keys aren't all strings pass through a merge.

The engine looks into each dict, and names its members by JSON pointers, which have only strings.
So other keys are wrapped on their way in, and unwrapped wherever the caller gets to see a value.
A dict in which two keys have the same text, such as 7 and "7", is wrapped as a whole.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum
from operator import is_
from typing import Any

from pyvcs.merge.json.check_value import check_argument, is_json_value
from pyvcs.merge.json.value import MAX_DEPTH


@dataclass(frozen=True, slots=True)
class _WholeDict:
    """A dict that the engine takes for a scalar, such as a date."""

    content: dict[Any, Any]


class _Key(str):
    """The text that stands for a key in a pointer."""

    original: object

    def __str__(self) -> str:
        return self  # The path of a conflict must keep the original, too.


class WholeDicts:
    """Wraps and unwraps the values of one merge.

    >>> WholeDicts().wrap("ours", {"stock": {7: 1}})
    {'stock': {'7': 1}}
    """

    def __init__(self) -> None:
        self._has_wrapped = False
        """Most merges have no such dict, and need not search their results for one."""
        self._texts: dict[object, str] = {}
        """Equal keys need the same text, even if they print differently, like 1 and 1.0."""

    def wrap(self, name: str, value: Any) -> Any:
        """Return a caller's value as the engine takes it. Raises InvalidValue with its `name`."""
        if is_json_value(value, any_type=True):
            return value
        self._has_wrapped = True
        return check_argument(name, _replaced(value, self._wrapped, {}), any_type=True)

    def unwrap(self, value: Any) -> Any:
        """Return a value of the engine as the caller knows it."""
        return _replaced(value, _unwrapped, {}) if self._has_wrapped else value

    def _wrapped(self, item: Any) -> Any:
        if not isinstance(item, dict) or all(isinstance(key, str) for key in item):
            return item
        members = {self._wrapped_key(key): value for key, value in item.items()}
        return members if len(members) == len(item) else _WholeDict(item)

    def _wrapped_key(self, key: object) -> str:
        if isinstance(key, str):
            return key
        text = str(key.value if isinstance(key, Enum) else key)
        wrapped = _Key(self._texts.setdefault(key, text))
        wrapped.original = key
        return wrapped


def _unwrapped(item: Any) -> Any:
    if isinstance(item, dict) and any(isinstance(key, _Key) for key in item):
        return {key.original if isinstance(key, _Key) else key: item[key] for key in item}
    return item.content if isinstance(item, _WholeDict) else item


def _replaced(
    value: Any, replace: Callable[[Any], Any], done: dict[int, Any], depth: int = 0
) -> Any:
    """Return a value with each part replaced, from the top. What stays the same is not copied.

    `done` has the containers that were seen, by identity, since the value may have cycles.
    """
    if id(value) in done:
        return done[id(value)]
    new = replace(value)
    if not isinstance(new, (dict, list)) or depth > MAX_DEPTH:
        return new
    done[id(value)] = new
    old_items = list(new.values()) if isinstance(new, dict) else new
    items = [_replaced(item, replace, done, depth + 1) for item in old_items]
    if not all(map(is_, items, old_items)):
        done[id(value)] = dict(zip(new, items, strict=True)) if isinstance(new, dict) else items
    return done[id(value)]
