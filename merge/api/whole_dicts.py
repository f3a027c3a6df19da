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


def checked_value(name: str, value: Any) -> Any:
    """Return a caller's value as the engine takes it. Raises InvalidValue, which has its `name`.

    >>> checked_value("ours", {"stock": {7: 1}})
    {'stock': _WholeDict(content={7: 1})}
    """
    if is_json_value(value, any_type=True):
        return value

    def wrap(item: Any) -> Any:
        has_other_keys = isinstance(item, dict) and not all(isinstance(key, str) for key in item)
        return _WholeDict(item) if has_other_keys else item

    wrapped = _replaced(value, wrap, {})
    check_argument(name, wrapped, any_type=True)
    return wrapped


def unwrap_dicts(value: Any) -> Any:
    """Return a value with the dicts that `checked_value` has wrapped."""
    return _replaced(value, lambda item: item.content if isinstance(item, _WholeDict) else item, {})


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
