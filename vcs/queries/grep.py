"""Grep: find the lines of a commit's files that match a pattern."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass

from pyvcs.merge.file_format import is_binary
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.worktree.files import is_selected
from pyvcs.worktree.repeated_folders import listed_files

_MAY_LEAVE_LINE = re.compile(r"\(\?|\[\^|\\[^\Wbdw]|[\0-\r]")
"""Matches a pattern that may match beyond the end of a line: `(?!x)`, `[^x]`, `\\s`, `\\Z`."""


@dataclass(frozen=True, slots=True)
class FoundLine:
    """A matching line: its number from 1, and its text. For a binary file, 0 and no text."""

    path: bytes
    number: int
    text: str


def grep(
    objects: ObjectReader, tree: Oid, pattern: re.Pattern[str], paths: Collection[bytes] = ()
) -> Iterator[FoundLine]:
    """Yield every line that matches the pattern in the files of a tree, at or below `paths`.

    Lines are decoded as UTF-8; other bytes become lone surrogates. A binary file is yielded once.
    """
    anywhere = None  # a quick search for the whole file, as most files have no match
    if not _MAY_LEAVE_LINE.search(pattern.pattern):
        anywhere = re.compile(pattern.pattern, pattern.flags | re.MULTILINE)
    for path, (mode, oid) in listed_files(objects, tree):
        if mode is Mode.SYMLINK or not is_selected(path, paths):
            continue
        content = objects.blob(oid)
        text = content.decode("utf-8", "surrogateescape")
        if is_binary(content):
            if pattern.search(text):
                yield FoundLine(path, 0, "")
            continue
        if anywhere is not None and not anywhere.search(text):
            continue
        for number, line in enumerate(text.removesuffix("\n").split("\n"), 1):
            if pattern.search(line):
                yield FoundLine(path, number, line.removesuffix("\r"))
