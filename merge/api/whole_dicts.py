"""Let `merge_json` merge dicts whose keys aren't all strings, such as `{7: "tea"}`.

The engine names the members of a dict by JSON pointers, which consist of strings. So we replace
each other key by a string that remembers the original, and restore the original in every value that
the caller gets back.

That doesn't work if two different keys have the same text, as 7 and "7" do. Such a dict is wrapped
in an object that the engine treats as a single value, so it doesn't merge key by key.
"""

from collections import ChainMap
from collections.abc import Callable, MutableMapping
from dataclasses import dataclass
from enum import Enum
from operator import is_
from typing import Any

from pyvcs.merge.json.check_value import check_argument, is_json_value, is_plain_json
from pyvcs.merge.json.shared_parts import new_parts, share_parts
from pyvcs.merge.json.value import MAX_DEPTH

type _Done = MutableMapping[int, tuple[Any, Any]]
"""Each container and its replacement, by the identity of the container."""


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
        self._keys_by_text: dict[str, object] = {}
        self._wrappers: _Done = {}

    def __setstate__(self, state: dict[str, Any]) -> None:
        """Restore a pickled copy, whose containers have new identities."""
        vars(self).update(state)
        self._wrappers = {id(new): (new, old) for new, old in self._wrappers.values()}

    def wrap(self, name: str, value: Any) -> Any:
        """Return a caller's value as the engine takes it. Raises InvalidValue with its `name`."""
        if is_json_value(value, any_type=True):
            return value
        return check_argument(name, self.wrap_unchecked(value), any_type=True)

    def wrap_versions(self, versions: dict[str, Any], *, model: Any) -> dict[str, Any]:
        """Wrap versions by their names. What they have in common with `model` is checked once."""
        if not is_plain_json(model):
            return {name: self.wrap(name, version) for name, version in versions.items()}
        wrapped = {}
        for name, version in versions.items():
            shared = share_parts(model, version)
            is_valid = shared is model or is_json_value(new_parts(model, shared), any_type=True)
            wrapped[name] = shared if is_valid else self.wrap(name, version)
        return wrapped

    def wrap_unchecked(self, value: Any) -> Any:
        """Wrap a value that came out of a merge, and so needs no check."""
        self._has_wrapped = True
        done: _Done = {}
        wrapped = _replaced(value, self._wrapped, done)
        # What the merge leaves alone is unwrapped to the caller's own object, such as a Counter.
        self._wrappers.update({id(new): (new, old) for old, new in done.values()})
        return wrapped

    def unwrap(self, value: Any) -> Any:
        """Return a value of the engine as the caller knows it."""
        return (
            _replaced(value, _unwrapped, ChainMap({}, self._wrappers))
            if self._has_wrapped
            else value
        )

    def _wrapped(self, item: Any) -> Any:
        if not isinstance(item, dict) or all(isinstance(key, str) for key in item):
            return item
        members = {self._wrapped_key(key): value for key, value in item.items()}
        is_ambiguous = len(members) < len(item) or any(
            self._keys_by_text.setdefault(key, key.original) != key.original
            for key in members
            if isinstance(key, _Key)
        )
        return _WholeDict(item) if is_ambiguous else members

    def _wrapped_key(self, key: object) -> str:
        if isinstance(key, str):
            return key
        plain = key.value if isinstance(key, Enum) else key
        text = str(int(plain) if isinstance(plain, bool) else plain)  # True equals 1.
        wrapped = _Key(self._texts.setdefault(key, text))
        wrapped.original = key
        return wrapped


def _unwrapped(item: Any) -> Any:
    if isinstance(item, dict) and any(isinstance(key, _Key) for key in item):
        return {key.original if isinstance(key, _Key) else key: item[key] for key in item}
    return item.content if isinstance(item, _WholeDict) else item


def _replaced(value: Any, replace: Callable[[Any], Any], done: _Done, depth: int = 0) -> Any:
    """Return a value with each part replaced, from the top. What stays the same is not copied.

    `done` has the containers that were seen, by identity, since the value may have cycles.
    """
    if id(value) in done:
        return done[id(value)][1]
    new = replace(value)
    if not isinstance(new, (dict, list)) or depth > MAX_DEPTH:
        return new
    done[id(value)] = value, new
    old_items = list(new.values()) if isinstance(new, dict) else new
    items = [_replaced(item, replace, done, depth + 1) for item in old_items]
    if not all(map(is_, items, old_items)):
        new = dict(zip(new, items, strict=True)) if isinstance(new, dict) else items
        done[id(value)] = value, new
    return new
