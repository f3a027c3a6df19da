"""Recognize an archive with private files by the names and sizes that it lists."""

import os
import re
import tarfile
import zipfile
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice

from pyvcs.operations.watched.ignored_copies import older_originals
from pyvcs.paths.tree_paths import base_name
from pyvcs.queries.taken_changes import Review
from pyvcs.worktree.ignore_rules import is_allowed_here
from pyvcs.worktree.skipped import Hold, SkipReason
from pyvcs.worktree.unwanted_files import has_secret_name

MAX_LISTED_FILES = 20_000
MAX_UNPACKED_BYTES = 256 << 20
"""A compressed tar file has no index, so we have to unpack it to find the next name."""

_ARCHIVE = rb"(?i)\.(zip|tar|t?gz|t?bz2?|t?xz|t?zst)\b"


def private_archives(review: Review) -> Iterator[Hold]:
    """Hold the archives that list a secret, or a file with the name and size of an ignored one."""
    scan = review.scan
    files = [each.found for each in review.changes if each.found and each.found.mode.is_file]
    for file in files:
        if not re.search(_ARCHIVE, base_name(file.path)):
            continue
        members = islice(_members(os.fsdecode(scan.worktree.absolute(file.path))), MAX_LISTED_FILES)
        listed = {(base_name(os.fsencode(name)), size) for name, size in members}
        originals = older_originals(scan, file, {size for _, size in listed})
        has_ignored = any((base_name(each.path), each.stat.size) in listed for each in originals)
        has_secret = any(has_secret_name(name) for name, size in listed if size)
        if has_ignored or (has_secret and not is_allowed_here(scan.worktree, file.path)):
            yield Hold(SkipReason.ARCHIVE, [file.path], kept_out=[file.path])


def _members(path: str) -> Iterator[tuple[str, int]]:
    """Yield the name and size of each member, as far as the archive can be read."""
    with suppress(Exception):  # Each compression has its own errors for a damaged file.
        if not tarfile.is_tarfile(path):
            with zipfile.ZipFile(path) as zipped:
                for member in zipped.infolist():
                    name = member.filename
                    with suppress(UnicodeError):  # `zip` and macOS write UTF-8 without saying so.
                        name = name.encode("cp437").decode()
                    yield name, member.file_size
            return
        with tarfile.open(path) as tar:
            for each in tar:
                yield each.name, each.size
                if each.offset_data + each.size > MAX_UNPACKED_BYTES:
                    return
