"""Let a dict whose keys aren't all strings pass through a merge as one value.

The engine looks into each dict, and names its members by JSON pointers, which have only strings.
So such a dict is wrapped on its way in, and unwrapped wherever the caller gets to see a value.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from operator import is_
from typing import Any

from pyvcs.merge.json.check_value import check_argument, is_json_value
from pyvcs.merge.json.value import MAX_DEPTH


@dataclass(frozen=True, slots=True)
class _WholeDict:
    """A dict that the engine takes for a scalar, such as a date."""

    content: dict[Any, Any]


class WholeDicts:
    """Wraps and unwraps the values of one merge.

    >>> WholeDicts().wrap("ours", {"stock": {7: 1}})
    {'stock': _WholeDict(content={7: 1})}
    """

    def __init__(self) -> None:
        self._has_wrapped = False
        """Most merges have no such dict, and need not search their results for one."""

    def wrap(self, name: str, value: Any) -> Any:
        """Return a caller's value as the engine takes it. Raises InvalidValue with its `name`."""
        if is_json_value(value, any_type=True):
            return value
        self._has_wrapped = True
        return check_argument(name, _replaced(value, _wrapped, {}), any_type=True)

    def unwrap(self, value: Any) -> Any:
        """Return a value of the engine as the caller knows it."""
        return _replaced(value, _unwrapped, {}) if self._has_wrapped else value


def _wrapped(item: Any) -> Any:
    has_other_keys = isinstance(item, dict) and not all(isinstance(key, str) for key in item)
    return _WholeDict(item) if has_other_keys else item


def _unwrapped(item: Any) -> Any:
    return item.content if isinstance(item, _WholeDict) else item


def _replaced(
    value: Any, replace: Callable[[Any], Any], done: dict[int, Any], depth: int = 0
) -> Any:
    """Return a value with each part replaced, from the top. What stays the same is not copied.

    `done` has the containers that were seen, by identity, since the value may have cycles.
    """
    new = replace(value)
    if new is not value or not isinstance(value, (dict, list)) or depth > MAX_DEPTH:
        return new
    if id(value) not in done:
        done[id(value)] = value
        old_items = list(value.values()) if isinstance(value, dict) else value
        items = [_replaced(item, replace, done, depth + 1) for item in old_items]
        if not all(map(is_, items, old_items)):
            is_dict = isinstance(value, dict)
            done[id(value)] = dict(zip(value, items, strict=True)) if is_dict else items
    return done[id(value)]
