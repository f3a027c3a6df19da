"""Cache a method's results in its object, and still free that object as soon as it is unused."""

from collections.abc import Callable
from functools import cache, partial
from types import MethodType
from typing import cast
from weakref import proxy


def cache_method[F: Callable[..., object]](method: F) -> F:
    """`cache(self.method)` is a cycle, which keeps a whole table until Python's next collection."""
    assert isinstance(method, MethodType)
    return cast("F", cache(partial(method.__func__, proxy(method.__self__))))
