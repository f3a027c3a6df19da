"""Subclasses of dict and list that report each edit to their live document.

Assigning a value that isn't valid JSON raises ValueError at once. Otherwise, the later commit would
fail, and all other edits would be lost with it.

A copy is a plain dict or list, which is not connected to the document. `__reduce__` arranges that
for `copy` and `pickle`. `__new__` does so for `dataclasses.asdict`, which calls the class with only
the items.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from contextlib import AbstractContextManager
from typing import Any, Self, SupportsIndex, TypeAlias

from pyvcs.merge.json.check_value import check_argument

Recording: TypeAlias = Callable[[], AbstractContextManager[object]]
"""Returns a context for one edit."""


def live(value: object, recording: Recording) -> Any:
    """Return a value with live dicts and lists instead of plain ones. Live ones stay the same."""
    if isinstance(value, LiveDict | LiveList) and value._recording is recording:
        return value
    if isinstance(value, dict):
        return LiveDict(value, recording)
    if isinstance(value, list | tuple):
        return LiveList(value, recording)
    return value


def plain(value: Any) -> Any:
    """Return a copy with plain dicts and lists."""
    if isinstance(value, dict):
        return {key: plain(member) for key, member in value.items()}
    return [plain(item) for item in value] if isinstance(value, list) else value


class LiveDict(dict[str, Any]):
    """An object in a live document."""

    def __new__(cls, members: Any = (), recording: Recording | None = None) -> Any:
        """Return a plain dict if nothing records its edits."""
        return dict(members) if recording is None else super().__new__(cls)

    def __reduce__(self) -> tuple[Any, ...]:
        return dict, (), None, None, iter(self.items())

    def __init__(self, members: Mapping[str, Any], recording: Recording) -> None:
        super().__init__((key, live(value, recording)) for key, value in members.items())
        self._recording = recording

    def __setitem__(self, key: str, value: object) -> None:
        with self._recording():
            live_value = live(value, self._recording)
            check_argument("this edit", {key: live_value})
            super().__setitem__(key, live_value)

    def __delitem__(self, key: str) -> None:
        with self._recording():
            super().__delitem__(key)

    def __ior__(self, other: Any) -> Self:  # type: ignore[override, misc]
        self.update(other)
        return self

    def update(self, *others: Any, **members: Any) -> None:
        """Set several members."""
        for key, value in dict(*others, **members).items():
            self[key] = value

    def setdefault(self, key: str, default: Any = None) -> Any:
        """Return a member. If it does not exist, set it to `default` first."""
        if key not in self:
            self[key] = default
        return self[key]

    def pop(self, key: str, *default: Any) -> Any:
        """Remove a member and return it."""
        with self._recording():
            return super().pop(key, *default)

    def popitem(self) -> tuple[str, Any]:
        """Remove the last member and return it with its key."""
        with self._recording():
            return super().popitem()

    def clear(self) -> None:
        """Remove all members."""
        with self._recording():
            super().clear()


class LiveList(list[Any]):
    """A list in a live document."""

    def __new__(cls, items: Any = (), recording: Recording | None = None) -> Any:
        """Return a plain list if nothing records its edits."""
        return list(items) if recording is None else super().__new__(cls)

    def __reduce__(self) -> tuple[Any, ...]:
        return list, (), None, iter(self)

    def __init__(self, items: Iterable[Any], recording: Recording) -> None:
        super().__init__(live(item, recording) for item in items)
        self._recording = recording

    def __setitem__(self, index: Any, value: Any) -> None:
        new = list(value) if isinstance(index, slice) else value
        with self._recording():
            live_value = live(new, self._recording)
            check_argument("this edit", live_value)
            super().__setitem__(index, live_value)

    def __delitem__(self, index: SupportsIndex | slice) -> None:
        with self._recording():
            super().__delitem__(index)

    def __iadd__(self, items: Iterable[Any]) -> Self:  # type: ignore[misc]
        self.extend(items)
        return self

    def __imul__(self, times: SupportsIndex) -> Self:
        self[:] = plain(self) * times
        return self

    def insert(self, index: SupportsIndex, item: object) -> None:
        """Insert an item before an index."""
        with self._recording():
            live_value = live(item, self._recording)
            check_argument("this edit", live_value)
            super().insert(index, live_value)

    def append(self, item: object) -> None:
        """Add an item at the end."""
        self.insert(len(self), item)

    def extend(self, items: Iterable[Any]) -> None:
        """Add several items at the end."""
        self[len(self) :] = items

    def pop(self, index: SupportsIndex = -1) -> Any:
        """Remove an item and return it."""
        with self._recording():
            return super().pop(index)

    def remove(self, item: object) -> None:
        """Remove the first item that equals `item`."""
        del self[self.index(item)]

    def clear(self) -> None:
        """Remove all items."""
        del self[:]

    def reverse(self) -> None:
        """Reverse the order of the items."""
        with self._recording():
            super().reverse()

    def sort(self, *, key: Any = None, reverse: bool = False) -> None:
        """Sort the items."""
        with self._recording():
            super().sort(key=key, reverse=reverse)
