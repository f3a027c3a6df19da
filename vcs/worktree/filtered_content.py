"""Keep old copies of files from publishing again what a filter has removed.

Idea.        The history has only a slow hash of a removed text, so we can't search a file for it.
             But its versions show where the text was: `wifi: REMOVED` beside your `wifi: hunter2`
             gives a guess, which the hash confirms. Then we search all your files for that text.
Invariant.   Only a file that has a removed text, or is a dropped version, is held.
Cost.        Before the first checkout, each commit is compared with its parent, and small versions
             are read. Later, only changed files are. Each guess takes a fifth of a second.
"""

import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from itertools import chain, islice

from pyvcs.errors import ChangedWhileRead, Usage
from pyvcs.history.commit_history import CommitHistory
from pyvcs.history.notices import DropVersions, Filter, ReplaceText
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.worktree.changes import ChangedFile, changes, oid_if_readable
from pyvcs.worktree.formerly_ignored import SkipTracker
from pyvcs.worktree.removed_texts import FILLER, MIN_TEXT_BYTES, REPLACEMENT, Text
from pyvcs.worktree.skipped import SkipReason
from pyvcs.worktree.stat_cache import StatCache
from pyvcs.worktree.worktree import Worktree, WorktreeEntry

MAX_GUESSES = 40
"""If none of these is a removed text, we assume that the folder doesn't have it."""

MAX_EDIT_GUESSES = 8
"""The same for an edit, since a command or a poll waits for them."""

MAX_COMPARED_BYTES = 32 << 20
"""Larger files give no guesses, but they are searched for the texts that others reveal."""

MAX_OTHER_BYTES = 64 << 10
"""The limit for versions at paths that the folder doesn't have. You may have renamed their file."""

HOW_TO_GO_ON = "take that text out again, or share it with `pyvcs add --force PATH`"

_CONTEXT_BYTES = 16

_WORD = rb"""[^\s"'`=:,;<>()]{%d,}""" % MIN_TEXT_BYTES


def hold_filtered_content(
    store: ObjectStore, history: CommitHistory, filters: list[Filter], worktree: Worktree, tip: Oid
) -> None:
    """Before the first checkout of `tip`, hold the files that have what its filters removed."""
    dropped = {oid for each in filters if isinstance(each, DropVersions) for oid in each.oids}
    if not (dropped or any(isinstance(each, ReplaceText) for each in filters)):
        return
    skips, nothing = SkipTracker(worktree), StatCache.for_commit(store, None, {})
    entries = [each.found for each in changes(worktree, nothing, skips) if each.found]
    oids = {entry: oid_if_readable(worktree, entry) for entry in entries if entry.mode.is_file}
    versions = _versions(store, history, tip) if oids else {}
    unknown = [entry for entry, oid in oids.items() if oid and oid not in versions]
    texts = _confirmed(_guesses(store, worktree, unknown, versions), filters) if unknown else []
    for entry in unknown:
        if oids[entry] in dropped or _has_any(worktree, entry, texts):
            skips.hold(entry.path, SkipReason.FILTERED)
    skips.save()


def returned_texts(
    store: ObjectStore, filters: list[Filter], worktree: Worktree, changed: Collection[ChangedFile]
) -> list[bytes]:
    """Return the files with a removed text, if a change has put it back, as an open editor does."""
    entries = [each.found for each in changed if each.found and each.found.mode.is_file]
    versions: dict[Oid, set[bytes]] = {}
    for each in changed if entries else ():
        if each.before and store.has(each.before.oid):
            old = store.blob_up_to(each.before.oid, MAX_COMPARED_BYTES) or b""
            new = worktree.start_of(each.found, MAX_COMPARED_BYTES)
            mark = FILLER * MIN_TEXT_BYTES if b"\0" in old else REPLACEMENT
            if new.count(mark) < old.count(mark):
                versions.setdefault(each.before.oid, set()).add(each.path)
    texts = _confirmed(
        islice(_guesses(store, worktree, entries, versions), MAX_EDIT_GUESSES), filters
    )
    return [entry.path for entry in entries if texts and _has_any(worktree, entry, texts)]


def _versions(store: ObjectStore, history: CommitHistory, tip: Oid) -> dict[Oid, set[bytes]]:
    """Return each version of a file in the history, with its paths."""
    versions: dict[Oid, set[bytes]] = {}
    for commit in history.latest_first([tip]):
        parent = next(iter(store.commit(commit).parents), None)
        for path, _, file in commit_differences(store, parent, commit):
            if file and file.mode.is_file:
                versions.setdefault(file.oid, set()).add(path)
    return versions


def _has_any(worktree: Worktree, entry: WorktreeEntry, texts: Iterable[Text]) -> bool:
    pieces = worktree.stream(entry).pieces
    return any(text.is_in(pieces()) or text.is_in_utf16(pieces()) for text in texts)


def _confirmed(guesses: Iterator[bytes], filters: list[Filter]) -> list[Text]:
    """Return the texts of these filters, as far as they are among the first guesses."""
    hashes = {each.text_hash for each in filters if isinstance(each, ReplaceText)}
    found: dict[str, Text] = {}
    tried: set[bytes] = set()
    while len(found) < len(hashes) and len(tried) < MAX_GUESSES * len(hashes):
        guess = next((each for each in guesses if each not in tried), None)
        if guess is None:
            break
        tried.add(guess)
        for value in _values_of(guess):
            with suppress(Usage):  # No filter could have removed it.
                text = Text(value)
                if text.hash in hashes:
                    found[text.hash] = text
    return list(found.values())


def _values_of(spelling: bytes) -> set[bytes]:
    """Return what a person may have typed to remove it: the spelling, or its value in JSON."""
    with suppress(ValueError):
        return {spelling, json.loads(b'"%s"' % spelling).encode()}
    return {spelling}


def _guesses(
    store: ObjectStore,
    worktree: Worktree,
    entries: Iterable[WorktreeEntry],
    versions: Mapping[Oid, set[bytes]],
) -> Iterator[bytes]:
    """Yield what the files have in the place of a removed text, the most likely first."""
    small = {entry.path: entry for entry in entries if entry.stat.size <= MAX_COMPARED_BYTES}

    def read(path: bytes) -> bytes:
        with suppress(OSError, ChangedWhileRead):
            return worktree.content(small[path])
        return b""

    old_lines: set[bytes] = set()
    filtered_paths: set[bytes] = set()
    for oid, paths in versions.items():
        ours = paths & small.keys()
        old = store.blob_up_to(oid, MAX_COMPARED_BYTES if ours else MAX_OTHER_BYTES) or b""
        if b"\0" in old:
            for path in ours:
                yield from _at_fillers(old, read(path))
        elif REPLACEMENT in old:
            old_lines.update(old.splitlines())
            filtered_paths |= ours
    if not old_lines:
        return

    def new_lines(path: bytes) -> bytes:
        content = read(path)
        lines = [] if b"\0" in content else content.splitlines()
        return b"\n".join(line for line in lines if line not in old_lines)

    patterns = sorted(set(chain.from_iterable(map(_patterns, old_lines))))
    patterns.sort(key=len, reverse=True)

    def at_replacements(paths: Iterable[bytes]) -> Iterator[bytes]:
        for lines in map(new_lines, sorted(paths)):
            for pattern in patterns:
                yield from re.findall(pattern, lines)

    yield from at_replacements(filtered_paths)
    # You may have edited the rest of that line. Passwords have digits or signs more often.
    old_words = set(re.findall(_WORD, b"\n".join(old_lines)))
    words = (word for path in sorted(filtered_paths) for word in re.findall(_WORD, new_lines(path)))
    yield from sorted((word for word in words if word not in old_words), key=bytes.isalpha)
    yield from at_replacements(small.keys() - filtered_paths)


def _patterns(line: bytes) -> Iterator[bytes]:
    """Yield a regular expression for each text that a filter has replaced in a line.

    >>> [re.findall(each, b"pin=1234;") for each in _patterns(b"pin=REMOVED;")]
    [[b'1234']]
    """
    parts = line.split(REPLACEMENT)
    for number in range(1, len(parts)):
        before, after = parts[number - 1][-_CONTEXT_BYTES:], parts[number][:_CONTEXT_BYTES]
        start = re.escape(before) or b"^"
        end = re.escape(after) or b"$"
        yield b"(?m)%s(.{%d,4096}?)%s" % (start, MIN_TEXT_BYTES, end)


def _at_fillers(old: bytes, ours: bytes) -> Iterator[bytes]:
    """Yield what our binary file has where a filter may have overwritten an old version."""
    for match in re.finditer(FILLER * MIN_TEXT_BYTES + b"+", old):
        guess = ours[match.start() : match.end()]
        if guess.strip(FILLER) and b"\0" not in guess:
            yield guess
