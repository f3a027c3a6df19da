"""Add the path of a file to the error about a damaged or missing object.

The store knows only oids, so it can't tell the user which file is affected. A caller that knows the
path reads the object inside `with reading_file(path):`.
"""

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
