"""Replace files outside the store atomically, such as settings and output files."""

import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager
from io import BufferedWriter, FileIO, UnsupportedOperation
from typing import IO

from pyvcs.objects.backends.files_in_use import retry_if_in_use
from pyvcs.objects.backends.flush import flush_file
from pyvcs.state.permissions import OWNER_ONLY_FILE, Permissions, copy_permissions

STDOUT = "/dev/stdout"
"""This path means the standard output on every system, also on Windows."""


def replace_file(path: str, content: bytes, *, is_owner_only: bool = False) -> None:
    """Replace a file atomically; see `replacing_file`."""
    with replacing_file(path, is_owner_only=is_owner_only) as stream:
        stream.write(content)


@contextmanager
def replacing_file(path: str, *, is_owner_only: bool = False) -> Iterator[IO[bytes]]:
    """Yield a stream whose content replaces a file if the block succeeds.

    The content is written to a new file next to it, flushed, and renamed into place. If the path is
    a symlink, its target is replaced, and keeps its permissions. Pipes, terminals and devices are
    written to directly. With `is_owner_only`, only the owner may read the file. An OSError names
    the given path.
    """
    target = os.path.realpath(path)
    temporary = os.path.join(os.path.dirname(target), f".pyvcs-{os.getpid()}.tmp")
    try:
        if path == STDOUT:
            with BufferedWriter(_Stream(1, "w", closefd=False)) as stream:
                yield stream
            return
        old = _status(path)
        if old is not None and not stat.S_ISREG(old.st_mode):
            with open(path, "wb") as file:
                yield file
            return
        permissions = OWNER_ONLY_FILE if is_owner_only else old and Permissions.of(target, old)
        with open(temporary, "xb", opener=_open_owner_only if permissions else None) as file:
            if permissions:
                copy_permissions(
                    permissions,
                    os.fsencode(temporary),
                    file.fileno(),
                    is_executable=bool(permissions.mode & stat.S_IXUSR),
                    name=os.fsencode(path),
                )
            yield file
            file.flush()
            flush_file(file.fileno())
        retry_if_in_use(os.replace, temporary, target)
    except OSError as error:
        raise OSError(error.errno, error.strerror, path) from None
    finally:
        if os.path.exists(temporary):
            os.unlink(temporary)


class _Stream(FileIO):
    """A file that is only appended to. On Windows, seeking in a pipe would seem to work."""

    def seekable(self) -> bool:
        return False

    def tell(self) -> int:
        raise UnsupportedOperation("a stream has no position")


def _open_owner_only(path: str, flags: int) -> int:
    return os.open(path, flags, 0o600)


def _status(path: str) -> os.stat_result | None:
    try:
        return os.stat(path)
    except FileNotFoundError:
        return None
