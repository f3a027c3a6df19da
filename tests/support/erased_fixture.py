"""The repository and the folder remote in which 0.7.0 has erased two files."""

from __future__ import annotations

import shutil
from pathlib import Path

from support.project_files import ROOT

ERASED = {"key.txt": b"KEY=leaked\n", "photo.bin": b"old\0" + bytes(2_000_000)}
"""The erased versions, by their paths in the commit `v1~1`."""


def copy_erased_fixture(folder: Path) -> Path:
    """Copy both into a new folder, and return the repository. Its `origin` is `../storage`."""
    repository = shutil.copytree(ROOT / "fixtures/erased-0.7.0", folder) / "repository"
    (repository / "dot-pyvcs").rename(repository / ".pyvcs")
    return repository
