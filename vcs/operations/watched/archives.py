"""Recognize an archive that has a secret, or an ignored file.

Idea.        Each member is searched as if it were a file of its own. An ignored file is recognized
             by its name and size. An archive is recognized by its content, because a wheel or an
             Office document is a zip file, too.
Cost.        A changed archive is unpacked in each poll until it is committed, or held. Of a binary
             member of a zip file, only the first piece is unpacked.
Not handled. The contents of an archive in an archive, and of encrypted members.
"""

import os
import tarfile
import zipfile
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from io import BytesIO
from itertools import islice
from posixpath import splitext
from typing import IO, Any
lazy from compression import bz2, gzip, lzma, zstd

from pyvcs.errors import PathUnknown
from pyvcs.operations.watched.ignored_copies import older_originals
from pyvcs.paths.tree_paths import base_name
from pyvcs.queries.taken_changes import Review
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.worktree.changes import oid_if_readable
from pyvcs.worktree.ignore_rules import is_allowed_here
from pyvcs.worktree.skipped import Hold, SkipReason
from pyvcs.worktree.unwanted_files import MAX_NEW_BYTES, Secrecy, sample_of, secrecy
from pyvcs.worktree.worktree import PIECE, WorktreeEntry

MAX_LISTED_FILES = 20_000
MAX_UNPACKED_BYTES = 256 << 20

_COMPRESSIONS: dict[bytes, Callable[[IO[bytes]], Any]] = {
    b"\x1f\x8b\b": lambda file: gzip.open(file),
    b"BZh": lambda file: bz2.open(file),
    b"\xfd7z": lambda file: lzma.open(file),
    b"]\0\0": lambda file: lzma.open(file),  # the older format, `.lzma`
    b"(\xb5/": lambda file: zstd.open(file),
    b"P*M": lambda file: zstd.open(file),  # `pzstd` begins with a frame that readers skip.
}
"""By the first three bytes. A build of Python may lack a module, so each is loaded when needed."""

type _Opener = Callable[[], IO[bytes] | None]
type _Listing = list[tuple[bytes, int, Secrecy]]


def private_archives(review: Review) -> Iterator[Hold]:
    """Hold the archives with a new secret, or a file with the name and size of an ignored one."""
    scan = review.scan
    files = [each.found for each in review.changes if each.found and each.found.mode.is_file]
    for file in files:
        listing: _Listing = []
        with (
            suppress(OSError, PathUnknown),  # The commit reports that.
            scan.worktree.opened(file, may_change=True) as descriptor,
            open(descriptor, "rb", closefd=False) as content,
        ):
            listing = _search(file.path, content)
        listed = {(base_name(name), size) for name, size, _ in listing}
        originals = older_originals(scan, file, {size for _, size in listed})
        has_ignored = any((base_name(each.path), each.stat.size) in listed for each in originals)
        if has_ignored or _has_new_secret(scan, file, listing):
            yield Hold(SkipReason.ARCHIVE, [file.path], kept_out=[file.path])


def _has_new_secret(scan: WorktreeScan, file: WorktreeEntry, listing: _Listing) -> bool:
    """Return whether an archive has a secret that you haven't shared, even before a rename."""
    secrets = [(name, level) for name, _, level in listing if level]
    if not secrets or is_allowed_here(scan.worktree, file.path):
        return False
    before = scan.changes[file.path].before
    if before is None or not scan.store.has(before.oid):
        committed = {each.before.oid for each in scan.changes.values() if each.before}
        return oid_if_readable(scan.worktree, file) not in committed
    old = BytesIO(scan.store.blob_up_to(before.oid, MAX_NEW_BYTES) or b"")
    shared = {name: level for name, _, level in _search(file.path, old)}
    return any(level > shared.get(name, Secrecy.NONE) for name, level in secrets)


def _search(path: bytes, file: IO[bytes]) -> _Listing:
    """Return the name, size and secrecy of each member, as far as the archive can be read."""
    listing: _Listing = []
    remaining = MAX_UNPACKED_BYTES

    def pieces(open_member: _Opener) -> Iterator[bytes]:
        nonlocal remaining
        with suppress(Exception):  # The members after an encrypted one still count.
            content = open_member()
            while content and (piece := content.read(min(PIECE, remaining))):
                remaining -= len(piece)
                yield piece

    with suppress(Exception):  # Each compression has its own errors for a damaged file.
        for name, size, open_member in islice(_members(path, file), MAX_LISTED_FILES):
            if size:
                listing.append((name, size, secrecy(name, sample_of(pieces(open_member)))))
    return listing


def _members(path: bytes, file: IO[bytes]) -> Iterator[tuple[bytes, int, _Opener]]:
    """Yield the members of a zip or tar file. Another compressed file has one, of unknown size."""
    decompress = None if _is_tar(file) else _COMPRESSIONS.get(_start(file, 3))
    if decompress:
        file = decompress(file)
    if _is_tar(file):
        with tarfile.open(fileobj=file, mode="r:") as tar:
            for each in tar:
                yield os.fsencode(each.name), each.size, partial(tar.extractfile, each)
                if each.offset_data + each.size > MAX_UNPACKED_BYTES:
                    return  # We would have to unpack this member to find the next name.
    elif decompress:
        yield splitext(path)[0], -1, lambda: file
    elif zipfile.is_zipfile(file):  # This looks at the end, since a program may come first.
        with zipfile.ZipFile(file) as zipped:
            for member in zipped.infolist():
                name = member.filename.replace("\\", "/")  # PowerShell 5 writes backslashes.
                with suppress(UnicodeError):  # `zip` and macOS write UTF-8 without saying so.
                    name = name.encode("cp437").decode()
                yield os.fsencode(name), member.file_size, partial(zipped.open, member)


def _is_tar(file: IO[bytes]) -> bool:
    """Check the first header's checksum. The old format, which automake writes, has no magic."""
    try:
        tarfile.TarInfo.frombuf(_start(file, tarfile.BLOCKSIZE), "utf-8", "replace")
    except tarfile.HeaderError:
        return False
    return True


def _start(file: IO[bytes], size: int) -> bytes:
    start = file.read(size)
    file.seek(0)
    return start
