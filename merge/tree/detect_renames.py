"""Detect renames: find deleted files that are similar to added ones.

Idea.        Pair files in three passes: first files with the same content; then files with a
             unique name (or in a moved folder) that are at least 75 % similar; then all others that
             are at least 50 % similar, the most similar pairs first. Among equal candidates, the
             nearest path wins, see nearest_paths.py. Of the rest, paths that differ only in case or
             Unicode form name the same file, as they do on many disks.
Invariant.   No file is paired twice. The result depends only on paths and contents.
Cost.        Reads the contents of the deleted and added files that the first pass leaves.
Source.      git diffcore-rename.c; the passes and their thresholds.
Not handled. Copies, see renames_of_side.py; a file deleted and added at the same path; empty files.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Mapping, Sequence
from typing import Protocol

from pyvcs.merge.tree.directory_cache import base_name
from pyvcs.merge.tree.nearest_paths import moved_folder, moved_path, nearest_pairs
from pyvcs.merge.tree.similarity import (
    MAX_BYTES,
    MIN_BASENAME_SCORE,
    Spans,
    most_similar,
    similarity,
    spans_of,
)
from pyvcs.objects.codec import encode, oid_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File
from pyvcs.objects.tree import folded

_EMPTY = oid_of(encode(b""))

Files = Mapping[bytes, File]
Renames = dict[bytes, bytes]
"""Old paths by new path."""


class Contents(Protocol):
    """Contents by oid: the blobs of a store, or files that are not stored yet."""

    def blob_up_to(self, oid: Oid, max_bytes: int) -> bytes | None:
        """Return the content of a file, or None if it is larger."""


def detect_renames(contents: Contents, deleted: Files, added: Files) -> Renames:
    """Return the old path of each renamed file, by its new path.

    If several files are equally similar and equally near, the order of `deleted` and `added`
    decides.
    """
    search = _Search(contents, deleted, added)
    search.by_content()
    search.by_name()
    search.by_similarity()
    search.by_spelling()
    return search.found


class _Search:
    """The files that are not paired yet, and the renames found so far."""

    def __init__(self, contents: Contents, deleted: Files, added: Files) -> None:
        self.contents = contents
        self.deleted = dict(deleted)
        self.added = dict(added)
        self.found: Renames = {}
        self.spans: dict[Oid, Spans | None] = {}

    def pair(self, old: bytes, new: bytes) -> None:
        """Record that a file was renamed."""
        self.found[new] = old
        del self.deleted[old], self.added[new]

    def folder_moves(self) -> dict[bytes, bytes]:
        """Return the folder that most renamed files of each folder moved to, by old folder."""
        votes: dict[bytes, Counter[bytes]] = {}
        for new, old in self.found.items():
            before, after = moved_folder(old, new)
            if before:
                votes.setdefault(before, Counter())[after] += 1
        return {before: targets.most_common(1)[0][0] for before, targets in votes.items()}

    def by_spelling(self) -> None:
        """Pair files whose paths a tree can't hold together, however their contents differ."""
        olds = {folded(old): old for old in self.deleted} if self.added else {}
        for new in list(self.added) if olds else ():
            old = olds.get(folded(new), new)
            if old != new and old in self.deleted:
                self.pair(old, new)

    def by_content(self) -> None:
        """Pair files with equal content: first those with the same name, then the nearest.

        If only one pair is possible, it also shows where the folder moved.
        """
        for with_name in (True, False):
            groups = self._equal_files(with_name=with_name)
            for olds, news in groups:
                if len(olds) == len(news) == 1:
                    self.pair(olds[0], news[0])
            moves = self.folder_moves()
            for olds, news in groups:
                if len(olds) > 1 or len(news) > 1:
                    free = set(news)
                    expected = {old: moved_path(old, moves) for old in olds}
                    near = {old: new if new in free else old for old, new in expected.items()}
                    for old, new in nearest_pairs(near, news):
                        self.pair(old, new)

    def _equal_files(self, *, with_name: bool) -> list[tuple[list[bytes], list[bytes]]]:
        """Return the deleted and added paths of each content that was both deleted and added."""

        def key(path: bytes, file: File) -> Hashable:
            mode, oid = file
            return oid, mode.is_file, base_name(path) if with_name else None

        olds: dict[Hashable, list[bytes]] = {}
        for old, file in self.deleted.items():
            olds.setdefault(key(old, file), []).append(old)
        news: dict[Hashable, list[bytes]] = {}
        for new, file in self.added.items():
            if key(new, file) in olds and file[1] != _EMPTY:
                news.setdefault(key(new, file), []).append(new)
        return [(olds[each], paths) for each, paths in news.items()]

    def by_name(self) -> None:
        """Pair files whose name is unique among the deleted and added files, if clearly similar."""
        if not self.deleted or not self.added:
            return
        old_names, new_names = _names(self.deleted), _names(self.added)
        moves = self.folder_moves()
        for old in list(self.deleted):
            name = base_name(old)
            olds, news = old_names[name], new_names.get(name, ())
            new = news[0] if len(olds) == len(news) == 1 else moved_path(old, moves)
            if new in self.added and self._alike(old, new) >= MIN_BASENAME_SCORE:
                self.pair(old, new)

    def by_similarity(self) -> None:
        """Pair the most similar files."""
        for *_, old, new in most_similar(self._measured(self.deleted), self._measured(self.added)):
            if old in self.deleted and new in self.added:
                self.pair(old, new)

    def _alike(self, old: bytes, new: bytes) -> int:
        one, other = self._spans(self.deleted[old]), self._spans(self.added[new])
        return 0 if one is None or other is None else similarity(one, other, MIN_BASENAME_SCORE)

    def _measured(self, files: Files) -> dict[bytes, Spans]:
        found = ((path, self._spans(file)) for path, file in files.items())
        return {path: spans for path, spans in found if spans is not None}

    def _spans(self, file: File) -> Spans | None:
        """Return the spans of a file; None if it is a symlink, empty or very large."""
        mode, oid = file
        if not mode.is_file:
            return None
        if oid not in self.spans:
            content = self.contents.blob_up_to(oid, MAX_BYTES)
            self.spans[oid] = spans_of(content) if content else None
        return self.spans[oid]


def _names(paths: Iterable[bytes]) -> dict[bytes, Sequence[bytes]]:
    found: dict[bytes, list[bytes]] = {}
    for path in paths:
        found.setdefault(base_name(path), []).append(path)
    return dict(found)
