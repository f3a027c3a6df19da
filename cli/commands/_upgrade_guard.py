"""Stop a long-running command with a clear error, once pyvcs has been upgraded under it.

Many modules load only when they are needed. After an upgrade, those on the disk no longer fit those
in memory. Such a mix must not run: it may crash, or mistake its own failure for a merge conflict.
"""

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from glob import glob

import pyvcs
from pyvcs.errors import PyvcsError, Refused


@contextmanager
def stopping_after_upgrade() -> Iterator[None]:
    """Raise Refused if the block needs another module, or crashes, after pyvcs has changed on disk.

    While the files of pyvcs are the same, any error is raised as it is, even an ImportError.
    """
    installation = _Installation()
    sys.meta_path.insert(0, installation)
    try:
        yield
    except Exception as error:
        if isinstance(error, PyvcsError) or not installation.has_changed():
            raise
        raise Refused(
            "pyvcs was upgraded or reinstalled while it was running",
            hint="start it again; a service restarts by itself",
        ) from error
    finally:
        sys.meta_path.remove(installation)


class _Installation:
    """The source files of pyvcs as they are now. It blocks imports once they have changed."""

    def __init__(self) -> None:
        root = os.path.dirname(pyvcs.__file__)
        paths = (
            os.path.join(root, each) for each in glob("**/*.py", root_dir=root, recursive=True)
        )
        self._stamps = {path: _stamp(path) for path in paths}

    def has_changed(self) -> bool:
        return any(_stamp(path) != stamp for path, stamp in self._stamps.items())

    def find_spec(self, name: str, _path: object, _target: object = None) -> None:
        """Leave the search to Python's own finders, unless pyvcs has changed."""
        if name.startswith("pyvcs.") and self.has_changed():
            raise ImportError(f"{name} belongs to another installation of pyvcs")


def _stamp(path: str) -> tuple[int, int] | None:
    """Return the modification time and the size of a file, or None if it is gone."""
    try:
        status = os.stat(path)
    except OSError:
        return None
    return status.st_mtime_ns, status.st_size
