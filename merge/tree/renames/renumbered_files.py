"""Tell whether numbered files may have got other numbers while they moved.

Ann moves `old/s1/env` ... `old/s9/env` to `new/s2/env` ... `new/s10/env`. She may have deleted the
first and added the last, or shifted all. So if the numbers of a *series* (paths that differ only in
digits) have changed, equal numbers don't prove that two paths are the same file.
"""

import re
from collections.abc import Iterable

_NUMBER = re.compile(rb"[0-9]+")


class Numbering:
    """The numbers in some paths, by series. This doesn't notice if two files swap their numbers."""

    def __init__(self, paths: Iterable[bytes]) -> None:
        members: dict[bytes, list[bytes]] = {}
        for path in paths:
            members.setdefault(_series_of(path), []).append(path)
        self._by_series = {series: _varying_numbers(each) for series, each in members.items()}

    def around(self, path: bytes) -> str:
        """Return the numbers of the series of a path, in a form that is quick to compare.

        >>> old, new = Numbering([b"v1/s7", b"v1/s8"]), Numbering([b"v2/s7", b"v2/s8"])
        >>> old.around(b"v1/s7") == new.around(b"v2/s7")
        True
        """
        return self._by_series[_series_of(path)]


def _series_of(path: bytes) -> bytes:
    return _NUMBER.sub(b"0", path)


def _varying_numbers(series: Iterable[bytes]) -> str:
    """Return the numbers that tell the paths of a series apart, for each place where they vary."""
    columns = zip(*map(_NUMBER.findall, series), strict=True)
    return repr(sorted(sorted(column) for column in columns if len(set(column)) > 1))
