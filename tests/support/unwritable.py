"""Make a file or folder impossible to replace, also for root, who ignores permissions."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest


@contextmanager
def unwritable(path: Path) -> Iterator[bool]:
    """Protect a file, or the entries of a folder, during the block. Yield whether that works.

    Root makes the path immutable. Other users can only protect a whole folder.
    """
    if _change_attribute("+i", path):
        try:
            yield True
        finally:
            _change_attribute("-i", path)
        return
    folder = path if path.is_dir() else path.parent
    mode = folder.stat().st_mode
    folder.chmod(0o555)
    try:
        yield not os.access(folder, os.W_OK)
    finally:
        folder.chmod(mode)


@contextmanager
def unwritable_or_skip(path: Path) -> Iterator[None]:
    """Protect a path as `unwritable` does, and skip the test if that doesn't work."""
    with unwritable(path) as is_protected:
        if not is_protected:
            pytest.skip("this user can write everywhere")
        yield


def _change_attribute(change: str, path: Path) -> bool:
    if shutil.which("chattr") is None:
        return False
    done = subprocess.run(["chattr", change, path], capture_output=True, check=False)
    return done.returncode == 0
