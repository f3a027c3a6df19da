"""Say which file is damaged. The store knows only oids, so its callers add the path."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from pyvcs.errors import Corrupt, ObjectMissing


@contextmanager
def reading_file(path: bytes) -> Iterator[None]:
    """Name a file in the error, if the block finds a damaged or missing object."""
    try:
        yield
    except (Corrupt, ObjectMissing) as error:
        name = path.decode("utf-8", "replace")
        raise type(error)(f"can't read {name!r}: {error.message}", hint=error.hint) from None
