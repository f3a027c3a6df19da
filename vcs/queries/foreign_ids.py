"""Find a commit by the id that another system, such as git, has for it.

The core knows no such system. An extension offers a `Lookup` as an entry point, in pyproject.toml.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from typing import TypeAlias

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import MIN_PREFIX_DIGITS

Lookup: TypeAlias = Callable[[ObjectStore, str], Oid | None]
"""Takes the first hex digits of an id, in lower case, and returns the commit or None."""


def commit_by_foreign_id(store: ObjectStore, prefix: str) -> Oid | None:
    """Return the commit whose id in another system begins with `prefix`, or None.

    Raises Ambiguous if several match.
    """
    digits = prefix.lower()
    if len(digits) < MIN_PREFIX_DIGITS or not re.fullmatch("[0-9a-f]+", digits):
        return None
    for lookup in _lookups():
        commit = lookup(store, digits)
        if commit is not None:
            return commit
    return None


@cache
def _lookups() -> list[Lookup]:
    from importlib.metadata import entry_points

    lookups = []
    for entry_point in entry_points(group="pyvcs.foreign_ids"):
        with suppress(ModuleNotFoundError):  # the extension was deleted
            lookups.append(entry_point.load())
    return lookups
