"""Replace files outside the store atomically, such as settings and output files."""

from __future__ import annotations

import os
import stat
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from typing import IO

MAX_SINGLE = 16
"""Up to this many files are flushed one by one. For more, flushing everything is faster."""


def flush_files(paths: Collection[bytes]) -> None:
    """Flush new files and changed directories to disk. Symlinks are skipped."""
    if len(paths) > MAX_SINGLE and hasattr(os, "sync"):
        os.sync()
        return
    for path in paths:
        if os.path.islink(path) or (os.name == "nt" and os.path.isdir(path)):
            continue
        file = os.open(path, os.O_RDWR if os.name == "nt" else os.O_RDONLY)
        try:
            os.fsync(file)
        finally:
            os.close(file)


def replace_file(path: str, content: bytes, *, is_private: bool = False) -> None:
    """Replace a file atomically; see `replacing_file`."""
    with replacing_file(path, is_private=is_private) as stream:
        stream.write(content)


@contextmanager
def replacing_file(path: str, *, is_private: bool = False) -> Iterator[IO[bytes]]:
    """Yield a stream whose content replaces a file if the block succeeds.

    The content is written to a new file next to it, flushed, and renamed into place. If the path is
    a symlink, its target is replaced, and keeps its permissions. Pipes, terminals and devices are
    written to directly. With `is_private`, only the owner may read the file. An OSError names the
    given path.
    """
    target = os.path.realpath(path)
    aside = os.path.join(os.path.dirname(target), f".pyvcs-{os.getpid()}.tmp")
    try:
        mode = _mode(path)  # /dev/stdout can be opened, but a pipe behind it has no path
        if mode is not None and not stat.S_ISREG(mode):
            with open(path, "wb") as file:
                yield file
            return
        with open(aside, "xb", opener=_open_private if is_private else None) as file:
            yield file
            file.flush()
            os.fsync(file.fileno())
        if mode is not None and not is_private:
            os.chmod(aside, stat.S_IMODE(mode))
        os.replace(aside, target)
    except OSError as error:
        raise OSError(error.errno, error.strerror, path) from None
    finally:
        if os.path.exists(aside):
            os.unlink(aside)


def _open_private(path: str, flags: int) -> int:
    return os.open(path, flags, 0o600)


def _mode(path: str) -> int | None:
    try:
        return os.stat(path).st_mode
    except FileNotFoundError:
        return None
