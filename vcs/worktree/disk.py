"""Find out what the disk of a working tree can't store, and how it compares names.

Idea.        Create a file in the repository's folder, and see what becomes of it. Record the
             result with the identity of the disk, and probe again if that changes. Limits only add
             up: files that were on a USB stick don't get their modes back on a better disk.
Cost.        One `stat` and one small read.
Source.      git probes once, in `init`: core.ignoreCase, core.precomposeUnicode, core.fileMode and
             core.symlinks. The names are from Microsoft's "Naming Files, Paths, and Namespaces".
"""

import errno
import os
import stat
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from enum import Flag, auto
from unicodedata import is_normalized, normalize

from pyvcs.objects.backends.folder import Folder
from pyvcs.objects.tree import folded, without_ignorable
from pyvcs.state.location import FORMAT_KEY

KEY = "disk"

IMPOSSIBLE = (errno.ENAMETOOLONG, errno.EINVAL, errno.EILSEQ)
"""Errors for names that the file system doesn't support."""

ABSENT = (errno.ENOENT, errno.ENOTDIR, *IMPOSSIBLE)
"""Errors of `lstat` for paths without a file."""

MAX_TARGET = 4095
"""The length of the longest target of a symlink on any system."""

_UNSUPPORTED = (errno.EPERM, errno.EACCES, errno.ENOSYS, errno.EOPNOTSUPP, errno.ENOTSUP)
_NEW = os.O_WRONLY | os.O_CREAT | os.O_EXCL
_IS_WINDOWS = os.name == "nt"
_RESERVED_CHARACTERS = b'<>:"\\|?*' + bytes(range(32))
_PORTS = [port + digit for port in ("COM", "LPT") for digit in "123456789¹²³"]
_DEVICES = frozenset(("CON", "PRN", "AUX", "NUL", "CONIN$", "CONOUT$", *_PORTS))
_MAX_NAME = 255
"""Windows counts units of UTF-16."""

_MAX_PATH = 248
"""From this length on, Windows needs a prefix before the path of a folder."""


class Limit(Flag):
    """What a disk does differently from a commit."""

    NONE = 0
    SPELLING = auto()
    """It finds a file under other spellings too: another case, or another Unicode composition."""
    COMPOSITION = auto()
    """It lists names decomposed, however they were written."""
    MODES = auto()
    """It has no executable bit."""
    SYMLINKS = auto()
    """It has no symlinks."""
    NAMES = auto()
    """It has only the names that Windows allows."""
    LOST_SYMLINKS = auto()
    """The files were copied here from a disk that has symlinks, so those are gone."""


_FAT = Limit.SPELLING | Limit.MODES | Limit.SYMLINKS | Limit.NAMES


def limits_of(folder: bytes) -> Limit:
    """Return the limits of all disks that the repository in `folder` has been on.

    If the disk can't be written to, assumes the worst that fits the files there.
    """
    status = os.stat(folder)
    identity = f"{sys.platform} {status.st_dev} {status.st_ino} {status.st_mode:o}"
    recorded, recorded_identity = _read_record(folder)
    if recorded_identity == identity:
        return recorded
    # pyvcs never makes this file executable, but a disk without modes shows every file so.
    has_lost_modes = _is_executable(os.path.join(folder, FORMAT_KEY.encode()))
    try:
        probed = _probe(folder)
    except OSError:
        may_be_fat = has_lost_modes or _IS_WINDOWS
        return recorded | (_FAT if may_be_fat else Limit.SPELLING)
    if has_lost_modes:
        probed |= Limit.MODES
    had_symlinks = recorded_identity != "" and Limit.SYMLINKS not in recorded
    if had_symlinks and Limit.SYMLINKS in probed:
        probed |= Limit.LOST_SYMLINKS
    names = " ".join(str(limit.name).lower() for limit in recorded | probed)
    with suppress(OSError), open(KEY, "wb", opener=Folder(folder).open) as file:
        file.write(f"{names}\n{identity}\n".encode())
    return recorded | probed


def _read_record(folder: bytes) -> tuple[Limit, str]:
    """Return the recorded limits, and the identity of the disk; it is "" if there is no record."""
    try:
        with open(KEY, "rb", opener=Folder(folder).open) as file:
            names, identity, _ = file.read().decode("ascii").split("\n")
        return Limit(sum({Limit[name.upper()].value for name in names.split()})), identity
    except OSError, ValueError, KeyError:
        return Limit.NONE, ""


def _probe(folder: bytes) -> Limit:
    """Try out what the disk stores. Raises OSError if it is read-only or full."""
    stem = temporary_path(folder)
    precomposed, decomposed = (stem + normalize(form, "é").encode() for form in ("NFC", "NFD"))
    with _new_file(stem + b"a") as path:
        has_limit = {
            Limit.SPELLING: os.path.lexists(stem + b"A"),
            Limit.MODES: not _keeps_modes(path),
            Limit.SYMLINKS: _IS_WINDOWS or not _makes_symlinks(stem + b"link"),
        }
    if _can_create(precomposed):
        with _new_file(precomposed):
            has_limit[Limit.SPELLING] |= os.path.lexists(decomposed)
            has_limit[Limit.COMPOSITION] = os.path.basename(decomposed) in os.listdir(folder)
    # Other systems allow more names on the disks of Windows, but a stick may get there next.
    is_of_windows = has_limit[Limit.SPELLING] and has_limit[Limit.MODES]
    has_limit[Limit.NAMES] = _IS_WINDOWS or is_of_windows or not _can_create(stem + b"?")
    return Limit(sum(limit.value for limit, applies in has_limit.items() if applies))


def is_out_of_space(error: OSError) -> bool:
    """Return whether a write failed because of a full disk, a quota, or a limit for files."""
    return error.errno in (errno.ENOSPC, errno.EDQUOT, errno.EFBIG)


def temporary_path(folder: bytes) -> bytes:
    """Return a free path in the folder of a repository. `gc` removes what is left there."""
    return os.path.join(folder, b"tmp-" + os.urandom(8).hex().encode())


@contextmanager
def _new_file(path: bytes) -> Iterator[bytes]:
    os.close(os.open(path, _NEW, 0o666))
    try:
        yield path
    finally:
        os.unlink(path)


def allows_name(folder: bytes, name: bytes) -> bool:
    """Try out a name in the folder of a repository. Raises OSError if the disk can't tell."""
    empty = temporary_path(folder)
    os.mkdir(empty)
    try:
        return _can_create(system_path(os.path.join(empty, b""), name))
    finally:
        os.rmdir(empty)


def _can_create(path: bytes) -> bool:
    """Return whether the disk allows the name of a free path. Raises OSError if it can't tell."""
    try:
        os.close(os.open(path, _NEW, 0o666))
    except OSError as error:
        if error.errno in ABSENT:  # exfat-fuse says ENOENT
            return False
        raise
    os.unlink(path)
    return True


def _is_executable(path: bytes) -> bool:
    try:
        return bool(os.lstat(path).st_mode & stat.S_IXUSR)
    except FileNotFoundError:
        return False


def _keeps_modes(path: bytes) -> bool:
    if _is_executable(path):
        return False
    with _suppress_unsupported():
        os.chmod(path, stat.S_IRWXU)
    return _is_executable(path)


def _makes_symlinks(path: bytes) -> bool:
    """Return whether a symlink can be created at a free path.

    Don't ask on Windows, where a link must know the type of its target. Git makes none there.
    """
    with _suppress_unsupported():
        os.symlink(b"nowhere", path)
        is_link = os.path.islink(path)
        os.unlink(path)
        return is_link
    return False


@contextmanager
def _suppress_unsupported() -> Iterator[None]:
    try:
        yield
    except OSError as error:
        if error.errno not in _UNSUPPORTED:
            raise


def name_refusal(limits: Limit, name: bytes) -> str | None:
    r"""Return why a disk with these limits can't have a name, or None if no rule is against it.

    >>> [name_refusal(Limit.NAMES, name) for name in (b"aux.c", b"C:\\x", b"auxiliary.c")]
    ['a device on Windows', 'a character that Windows does not allow', None]
    """
    if not limits & (Limit.SPELLING | Limit.NAMES):
        return None
    try:
        text = name.decode()
    except UnicodeDecodeError:
        return "not UTF-8"
    if Limit.NAMES not in limits:
        return None
    if name.translate(None, _RESERVED_CHARACTERS) != name:
        return "a character that Windows does not allow"
    if text.endswith((".", " ")):
        return "Windows drops a dot or space at the end"
    if text.partition(".")[0].rstrip(" ").upper() in _DEVICES:
        return "a device on Windows"
    return "File name too long" if len(text.encode("utf-16-le")) > 2 * _MAX_NAME else None


def is_reachable(path: bytes) -> bool:
    r"""Return whether this system takes a path of a commit as it is.

    Windows takes `C:x`, `\\server\x` and `nul` for other locations, so it must never get them.
    """
    return not _IS_WINDOWS or not any(name_refusal(Limit.NAMES, name) for name in path.split(b"/"))


def system_path(prefix: bytes, path: bytes) -> bytes:
    """Return the full path for a path of a commit. `prefix` is absolute, and ends with a slash.

    Raises OSError with EINVAL unless the path `is_reachable`.
    """
    if not _IS_WINDOWS:
        return prefix + path
    if not is_reachable(path):
        raise OSError(errno.EINVAL, "Windows does not allow this name", prefix + path)
    full = prefix + path.replace(b"/", b"\\")
    if len(full) < _MAX_PATH or full.startswith(b"\\\\?\\"):
        return full
    return b"\\\\?\\UNC" + full[1:] if full.startswith(b"\\\\") else b"\\\\?\\" + full


def composed(path: bytes) -> bytes:
    """Return a decomposed path as people type it, and as other systems store it."""
    if path.isascii():
        return path
    names = path.decode("utf-8", "surrogateescape").split("/")
    names = [normalize("NFC", name) if is_normalized("NFD", name) else name for name in names]
    return "/".join(names).encode("utf-8", "surrogateescape")


def likeness(name: bytes) -> str:
    """Return a key that is equal for all names that some disk may confuse, except short names."""
    text = name.decode("utf-8", "surrogateescape")
    if not text.isascii():
        text = normalize("NFD", without_ignorable(text).casefold().upper())
    return text.upper()


class Listings:
    """Tells names apart on a disk that finds one file under several. `absolute` gives full paths.

    Idea.        Don't ask the disk whether a name exists, but whether its folder lists it. Then
                 `readme.md` is gone once it is renamed to `README.md`, as on any other disk.
    Cost.        One `listdir` for each folder, and another one if a file has appeared since.
    """

    def __init__(self, absolute: Callable[[bytes], bytes]) -> None:
        self._absolute = absolute
        self._folders: dict[bytes, dict[str, list[bytes]]] = {}

    def forget(self) -> None:
        """List folders again from now on, because names were removed or changed."""
        self._folders.clear()

    def name_for(self, path: bytes) -> bytes | None:
        """Return the listed name that occupies the last name of `path`, or None if free.

        This is the name itself, another spelling of it, or a name that the disk confuses with it.
        It is b"" if `path` is the short name of some other file, such as `PROGRA~1`.
        """
        folder, _, name = path.rpartition(b"/")
        key = likeness(name)
        if folder not in self._folders:
            self._folders[folder] = self._list(folder)
        elif key not in self._folders[folder] and os.path.lexists(self._absolute(path)):
            self._folders[folder] = self._list(folder)  # The file has appeared since.
        similar = self._folders[folder].get(key, [])
        if name in similar:
            return name
        spellings = [listed for listed in similar if folded(listed) == folded(name)]
        if spellings:
            return spellings[0]
        may_be_alias = bool(similar) or b"~" in name
        if may_be_alias and os.path.lexists(self._absolute(path)):
            return similar[0] if similar else b""
        return None

    def _list(self, folder: bytes) -> dict[str, list[bytes]]:
        by_likeness: dict[str, list[bytes]] = {}
        try:
            for name in os.listdir(self._absolute(folder)):
                by_likeness.setdefault(likeness(name), []).append(name)
        except OSError as error:
            if error.errno not in ABSENT:
                raise
        return by_likeness
