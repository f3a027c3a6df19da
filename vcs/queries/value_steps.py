"""Follow values from one version of a file to the one before, and tell how they have changed.

`SelectedValues` compares both versions in full. `OneValue` is several times quicker, because it
usually only has to see that its value is still the same.
"""

from collections.abc import Hashable, Sequence
from functools import lru_cache
from typing import NamedTuple, Protocol

from pyvcs.errors import InvalidDocument, PathUnknown
from pyvcs.history.query_cache import QueryCache
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.values.change import Change
from pyvcs.merge.values.compare import compare
from pyvcs.merge.values.selector import Selector
from pyvcs.queries.blame_search import Elements, FileVersion, FileVersions, Suspects
lazy from pyvcs.merge.display.row_origins import in_saved_form

_STEP_BYTES = 600
"""The estimated memory for one cached step."""


class Edit(NamedTuple):
    """A `ValueChange` without its commit and path."""

    pointer: str
    before: SideValue
    after: SideValue
    records: tuple[dict[str, Json], ...]
    source: str | None = None


class Step[P](NamedTuple):
    """Where some values are in the earlier version, or None if they can't be, and their edits."""

    position: P | None
    edits: Sequence[Edit]


class Tracker[P](Protocol):
    """Follows the values at a position of type `P`."""

    def step(self, old: FileVersion | None, new: FileVersion | None, at: P, /) -> Step[P] | None:
        """Go from `new` to `old`, one of which may be missing. Return None if `old` is invalid."""

    def is_missing(self, at: P, /) -> bool:
        """Return whether it is known that there is nothing at a position."""


class Values[K: Hashable](Elements[K], Protocol):
    """The values in the versions of a file. See document_values.py and table_values.py."""

    newest: FileVersion
    rules: FileRules

    def plain_pointer(self, selector: Selector) -> str | None:
        """Return the pointer for `position`, or None if only a comparison can follow a selector."""

    def position(self, pointer: str) -> K:
        """Return the position of a pointer in the newest version."""

    def nothing_at(self, pointer: str) -> PathUnknown:
        """Return the error for a pointer that leads nowhere."""

    def value(self, file: FileVersion, position: K) -> SideValue:
        """Return the value at a position, or ABSENT."""

    def pointer(self, file: FileVersion, position: K) -> str:
        """Return the pointer of a position."""

    def records(self, file: FileVersion, position: K) -> tuple[dict[str, Json], ...]:
        """Return the ids and names of the records that a position is in."""

    def follow(self, earlier: FileVersion, later: FileVersion, position: K) -> K | None:
        """Return the earlier position of a value, even if it has changed, or None."""

    def source(self, earlier: FileVersion, later: FileVersion, position: K, /) -> str | None:
        """Return the earlier pointer of a card that has come from another list, or None."""


type _Place[K] = tuple[FileVersion, K]
"""A position in a version. While the file is missing, that is the version that came next."""


class OneValue[K: Hashable]:
    """The `Tracker` of a single value."""

    def __init__(self, values: Values[K], cache: QueryCache) -> None:
        self._values, self._cache = values, cache

    def is_missing(self, at: _Place[K]) -> bool:
        """Return whether there is nothing at a position."""
        return self._values.value(*at) is ABSENT

    def step(
        self, old: FileVersion | None, new: FileVersion | None, at: _Place[K]
    ) -> Step[_Place[K]] | None:
        """Go from `new` to `old`, one of which may be missing. Return None if `old` is invalid."""
        values, earlier = self._values, None
        source = values.source(old, *at) if old and new else None
        if old is not None:
            if new and not source and (unchanged := self._unchanged(old, at)) is not None:
                return Step((old, unchanged), ())
            if not values.is_valid(old):
                return None
            if (position := values.follow(old, *at)) is not None:
                earlier = old, position
        before = values.value(*earlier) if earlier else ABSENT
        after = values.value(*at) if new else ABSENT
        edits = []
        if before is not ABSENT or after is not ABSENT:
            holder = earlier if earlier and after is ABSENT else at
            pointer = values.pointer(*(at if new else holder))
            edits.append(Edit(pointer, before, after, values.records(*holder), source))
        return Step(earlier if old else at, edits)

    def _unchanged(self, old: FileVersion, at: _Place[K]) -> K | None:
        values, (file, position) = self._values, at
        key = ("unchanged", values.cache_key, old, at)
        found: K | None = self._cache.get(key)
        if found is None and values.is_valid(old):
            [found] = values.find_unchanged(old, file, Suspects([position], [position]))
            if found is not None and values.cache_key is not None:
                self._cache.put(key, found, size=_STEP_BYTES)
        return found


class SelectedValues:
    """The `Tracker` of all values that a selector means."""

    def __init__(self, versions: FileVersions, rules: FileRules) -> None:
        self._rules = rules
        # The earlier version of one step is the later one of the next.
        self._read = lru_cache(maxsize=3)(versions.read)

    def is_missing(self, _at: Selector) -> bool:
        """Return False."""
        return False

    def step(
        self, old: FileVersion | None, new: FileVersion | None, at: Selector
    ) -> Step[Selector] | None:
        """Go from `new` to `old`, one of which may be missing. Return None if `old` is invalid."""
        file = new or old
        assert file is not None
        before, after = (self._read(each) if each else None for each in (old, new))
        is_table = format_of(file.path) == "table"
        if is_table and before and after:
            before, after = in_saved_form(before, after) or (before, after)
        try:
            versions = compare(file.path, before, after, self._rules, at.key)
        except InvalidDocument:
            return None
        found = {each.place: each for each in versions.changes(at) or () if not each.is_wider}
        for each in versions.find(at) or ():  # The price of a new row belongs to its history.
            if (each.before is ABSENT) != (each.after is ABSENT):
                found.setdefault(each.place, each)
        edits = [
            Edit(each.pointer, each.before, each.after, each.records, each.source)
            for each in found.values()
            if each.is_edit and not (is_table and _is_about_a_title(each))
        ]
        return Step(versions.earlier(at) if old and new else at, edits)


def _is_about_a_title(change: Change) -> bool:
    """Return whether a change of a table adds, removes or renames a column. No cell has that."""
    return change.pointer.startswith("/*/") and not change.records
