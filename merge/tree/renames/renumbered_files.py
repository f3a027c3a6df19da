"""Drop the renames of files that may have been renumbered.

Idea.        Ann moves `old/s1/env` ... `old/s9/env` to `new/s2/env` ... `new/s10/env`. She may have
             deleted the first and added the last, or shifted all. So if the numbers of a *series*
             (paths that differ only in digits) have changed, the paths prove nothing. An edited
             file must then keep a line that no other file of its series had.
Cost.        Reads the deleted files of a series at most once.
Not handled. Files that swap their numbers, or whose content is unchanged. Letters as numbers.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping
from functools import cache

from pyvcs.merge.tree.renames.detect import Contents, Files
from pyvcs.merge.tree.renames.similarity import MAX_BYTES, spans_of
from pyvcs.objects.store.tree_files import File

_NUMBER = re.compile(rb"[0-9]+")


def without_renumbered(
    contents: Contents, renames: Mapping[bytes, bytes], deleted: Files, added: Files
) -> dict[bytes, bytes]:
    """Return {old path: new path}, except where the new file may be another one of the series."""
    old_paths = _paths_by_series(deleted)
    new_paths = _paths_by_series(added)

    def spans(file: File) -> set[bytes]:
        return set(spans_of(contents.blob_up_to(file.oid, MAX_BYTES) or b"").counts)

    @cache
    def unique_spans(series: bytes) -> set[bytes]:
        counts = Counter(span for path in old_paths[series] for span in spans(deleted[path]))
        return {span for span, files in counts.items() if files == 1}

    @cache
    def keeps_numbers(old_series: bytes, new_series: bytes) -> bool:
        before, after = old_paths[old_series], new_paths[new_series]
        return len(before) == len(after) and _numbers(before) == _numbers(after)

    def is_doubtful(old: bytes, new: bytes) -> bool:
        series = _series_of(old)
        if len(old_paths[series]) == 1 or deleted[old].oid == added[new].oid:
            return False
        if keeps_numbers(series, _series_of(new)):
            return False
        return unique_spans(series).isdisjoint(spans(deleted[old]) & spans(added[new]))

    return {old: new for old, new in renames.items() if not is_doubtful(old, new)}


def _series_of(path: bytes) -> bytes:
    return _NUMBER.sub(b"0", path)


def _paths_by_series(paths: Iterable[bytes]) -> dict[bytes, list[bytes]]:
    by_series: dict[bytes, list[bytes]] = {}
    for path in paths:
        by_series.setdefault(_series_of(path), []).append(path)
    return by_series


def _numbers(paths: Iterable[bytes]) -> list[list[bytes]]:
    """Return the numbers that tell the paths of a series apart, for each place where they vary.

    >>> _numbers([b"v2/s7/env", b"v2/s8/env"])
    [[b'7', b'8']]
    """
    columns = zip(*map(_NUMBER.findall, paths), strict=True)
    return sorted(sorted(column) for column in columns if len(set(column)) > 1)
