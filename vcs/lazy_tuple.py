"""A tuple whose items are computed when they are first read."""

from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from typing import Any, overload

from pyvcs.errors import PyvcsError


class LazyTuple[T](Sequence[T]):
    """Compares and prints like the tuple of the items that `compute` returns. Copies are tuples."""

    def __init__(self, compute: Callable[[], Iterable[T]]) -> None:
        self._source: tuple[T, ...] | Callable[[], Iterable[T]] = compute

    def close(self) -> None:
        """Compute the items now, because the replica that has them is about to close."""
        with suppress(PyvcsError, OSError):  # Only a reader of the items should get an error.
            self._items()

    def _items(self) -> tuple[T, ...]:
        source = self._source  # Another thread may replace it.
        if not isinstance(source, tuple):
            self._source = source = tuple(source())
        return source

    @overload
    def __getitem__(self, index: int) -> T: ...

    @overload
    def __getitem__(self, index: slice) -> tuple[T, ...]: ...

    def __getitem__(self, index: int | slice) -> T | tuple[T, ...]:
        return self._items()[index]

    def __len__(self) -> int:
        return len(self._items())

    def __eq__(self, other: object) -> bool:
        return self._items() == other

    def __hash__(self) -> int:
        return hash(self._items())

    def __repr__(self) -> str:
        return repr(self._items())

    def __reduce__(self) -> tuple[Any, ...]:
        return tuple, (self._items(),)
