"""The record of files that a checkout left out, because their content was erased.

Such a file is missing, but you didn't delete it. The store can't tell: content may replace its stub
later, and you may delete a file that was erased after it was checked out.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import TypeAlias

from pyvcs.objects.arguments import path_bytes, path_str
from pyvcs.objects.backends.base import Backend
from pyvcs.objects.oid import Oid
from pyvcs.state.state_file import StateFile

AbsentFile: TypeAlias = tuple[bytes, Oid]
"""A path, and the blob that belongs there."""

ABSENT_FILES = StateFile[frozenset[AbsentFile]](
    "absent-files",
    lambda files: {"files": sorted([path_str(path), str(oid)] for path, oid in files)},
    lambda document: frozenset(
        (path_bytes("path", x), Oid.from_hex(y)) for x, y in document["files"]
    ),
    frozenset,
    repair_hint="delete it; then `pyvcs restore` the erased files that count as deleted",
)


def add_absent(backend: Backend, files: Collection[AbsentFile]) -> None:
    """Record that these files are left out. Call this before they go."""
    if files:
        ABSENT_FILES.update(backend, lambda known: known.union(files))


def drop_absent(
    backend: Backend, *, written: Collection[AbsentFile], deleted: Collection[bytes]
) -> None:
    """Record that some files are there now, and that others were deleted on purpose."""
    ABSENT_FILES.update(
        backend,
        lambda known: frozenset(x for x in known.difference(written) if x[0] not in deleted),
    )
