"""Warn about stale saves, in which an editor overwrites lines that a sync has just brought.

That happens if the editor still has the old version of the file open, and doesn't reload it. We
suspect it if a save removes the lines that a sync brought in the last hour, and has no edited form
of them. The edit may be intended, so it is committed anyway. If we know that it isn't, because no
program has read these lines, unread_arrivals.py keeps them in a conflict instead.
"""

from __future__ import annotations

import os
import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import islice
from typing import Any, NamedTuple, TypeAlias

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.file_format import is_binary
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import Difference, File
from pyvcs.paths.path_text import path_text
from pyvcs.paths.tree_paths import shell_word
from pyvcs.refs.operation_log import LoggedOperation, OperationKind
from pyvcs.refs.ref_codec import decode_held, decode_position
from pyvcs.replica import Replica
from pyvcs.worktree.held_files import WorktreeBase, base_differences
from pyvcs.worktree.repeated_folders import checkout_differences

RECENT_MS = 60 * 60 * 1000
"""For this long, a change counts as one that has just arrived."""

MAX_OPERATIONS = 200
"""How far to look back in the operation log."""

MAX_TEXT_BYTES = 1024 * 1024
"""A larger file is not checked."""

MAX_CHECKED_LINES = 100
"""For how many lines of an arrival to look for an edited form. Each search reads all new lines."""

MIN_KEPT_WORDS = 0.8
"""The share of its words that an edited line keeps. Two new tasks often begin alike, as "pay the
gas bill" and "pay the phone bill" do, and a false alarm costs less than a lost task."""

_WORD = re.compile(r"\w+(?:[.:-]\d+)*")
"""A number, a date or a time is one word: 0.9 is no closer to 0.4 than to 2.2."""

Lines: TypeAlias = Counter[str]
"""How often a text has each line. Lines without a word are left out."""


class Edit(NamedTuple):
    """The lines of a file before and after a change."""

    before: Lines
    after: Lines

    @property
    def added(self) -> Lines:
        """The lines that are new, or occur more often."""
        return self.after - self.before

    @property
    def removed(self) -> Lines:
        """The lines that are gone, or occur less often."""
        return self.before - self.after


class UnseenVersion(NamedTuple):
    """A `version` of a file that no program has read, and the last one that a program may know."""

    base: File | None
    version: File


def stale_save_warnings(
    replica: Replica, commit: Oid, *, resolved: Collection[bytes], tip: Oid
) -> list[str]:
    """Return a warning for each file in which a new commit overwrites a recent arrival.

    `resolved` are the files whose conflicts the commit resolves. A person chose their content.
    Lines that are in a conflict of `tip`, which is that commit or its child, aren't lost.
    """
    store = replica.store
    parents = store.commit(commit).parents
    if not parents:
        return []
    differences = checkout_differences(store, parents[0], commit).found
    saves = {
        save.path: save
        for save in differences
        if save.before is not None and save.after is not None and save.path not in resolved
    }
    arrivals = [arrival for arrival in _recent_arrivals(replica) if arrival.path in saves]
    if not arrivals:
        return []
    conflicts = conflicts_without_pointers(replica, tip)
    stale = set()
    for arrival in arrivals:
        save = saves[arrival.path]
        if save.path in stale:
            continue
        arrived = _read_edit(store, arrival)
        saved = _read_edit(store, save)
        if arrived is None or saved is None:
            continue
        in_conflict = _lines_in_conflict(conflicts, save.path)
        if is_stale(arrival=arrived, save=saved, in_conflict=in_conflict):
            stale.add(save.path)
    return [_warning(path, parents[0]) for path in sorted(stale)]


def is_stale(*, arrival: Edit, save: Edit, in_conflict: Collection[str] = ()) -> bool:
    """Return whether a save removes the lines of an earlier arrival, rather than editing them.

    Other changes may lie between the two. A save that keeps one of these lines isn't stale, because
    the editor must have loaded them. Lines `in_conflict` aren't lost: the conflict file has them.
    """
    arrived = arrival.added & save.before
    if not arrived <= save.removed or _keeps_new_words(arrived, arrival=arrival, save=save):
        return False
    replaced = arrival.removed
    old = [_words(line) for line in replaced + (save.removed - arrived)]
    typed = [_words(line) for line in save.added - replaced]
    return not all(
        line in in_conflict or _has_edited_form(_words(line), typed=typed, old=old)
        for line in islice(arrived, MAX_CHECKED_LINES)
    )


def _keeps_new_words(arrived: Lines, *, arrival: Edit, save: Edit) -> bool:
    """Return whether a save keeps the words that the `arrived` lines brought, and reverts none."""
    brought = _count_words(arrived) - _count_words(arrival.removed)
    restores_old_line = bool(arrival.removed & save.added)
    if not brought or restores_old_line:
        return False
    lost = brought & (_count_words(save.removed) - _count_words(save.added))
    if arrival.before:
        return not lost
    # No editor can have loaded an older version of a new file, so most of its words are enough.
    return 2 * lost.total() < brought.total()


def _has_edited_form(line: set[str], *, typed: list[set[str]], old: list[set[str]]) -> bool:
    """Return whether a `typed` line was made from `line`. Each line is given as its words.

    It must have most of these words, except numbers, which people often correct. And it must be no
    closer to one of the `old` lines, which the arrival or the save replaced: a paragraph without
    its new sentence was made from the old paragraph.
    """
    wording = {word for word in line if not word[0].isdigit()} or line
    similar = [words for words in typed if len(words & wording) / len(wording) >= MIN_KEPT_WORDS]
    if not similar:
        return False
    closest = min(similar, key=lambda words: len(words ^ line))
    return all(len(closest ^ line) <= len(closest ^ words) for words in old)


def _lines_in_conflict(conflicts: Collection[OpenConflict], path: bytes) -> set[str]:
    """Return the lines of all sides of the open conflicts in a file."""
    return {
        line
        for conflict in conflicts
        if conflict.path == path
        for side in conflict.hunk.contents
        for line in side.decode(errors="replace").splitlines()
    }


def _recent_arrivals(replica: Replica) -> Iterator[Difference]:
    """Yield the changes that syncs have brought into the working tree, the newest first."""
    oldest_ms = replica.now_ms() - RECENT_MS
    for operation in islice(replica.ref_store.operations(), MAX_OPERATIONS):
        if operation.milliseconds < oldest_ms:
            return
        if operation.kind is OperationKind.FOLLOW:
            yield from base_changes(replica, operation)


def base_changes(replica: Replica, operation: LoggedOperation) -> Sequence[Difference]:
    """Return how an operation has changed the unedited files, unless it is the first checkout."""
    if "head" not in operation.before:
        return []
    before = _base(operation.before["head"])
    if before.commit is None:
        return []
    return base_differences(replica.store, before, _base(operation.after["head"])).found


def _base(head: Mapping[str, Any]) -> WorktreeBase:
    return WorktreeBase(decode_position(head).commit, decode_held(head))


def _read_edit(objects: ObjectReader, difference: Difference) -> Edit | None:
    """Return the lines of both versions of a file, or None if one is too large, or binary."""
    before = _read_lines(objects, difference.before)
    after = _read_lines(objects, difference.after)
    return None if before is None or after is None else Edit(before, after)


def _read_lines(objects: ObjectReader, file: File | None) -> Lines | None:
    if file is None:
        return Counter()
    _, blob = file
    content = objects.blob_up_to(blob, MAX_TEXT_BYTES)
    if content is None or is_binary(content):
        return None
    return count_lines(content.decode(errors="replace"))


def count_lines(text: str) -> Lines:
    """Return how often a text has each line with a word."""
    return Counter(line for line in text.splitlines() if _WORD.search(line))


def _words(line: str) -> set[str]:
    return set(_WORD.findall(line.casefold()))


def _count_words(lines: Lines) -> Counter[str]:
    return Counter(_WORD.findall(" ".join(lines.elements()).casefold()))


def _warning(path: bytes, parent: Oid) -> str:
    version = f"{parent.short()}:{os.fsdecode(path)}"
    return (
        f"saving {path_text(path)} overwrote lines that had just arrived. If your editor"
        f" didn't reload the file, `pyvcs cat {shell_word(version)}` shows the version with them"
    )
