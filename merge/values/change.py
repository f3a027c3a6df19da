"""One change of a value, and the comparison of two versions that finds it."""

from collections.abc import Collection
from typing import Any, NamedTuple, Protocol

from pyvcs.merge.json.value import Json, SideValue
from pyvcs.merge.values.selector import Selector


class Change(NamedTuple):
    """A value in two versions. `before` or `after` is ABSENT if it was added or removed.

    `pointer` is where it is in the later version, or else where it was. A move is one change, with
    the former pointer as its `source`. `records` has the ids of the records or the key of the row.
    `place` only means something to the comparison.
    """

    pointer: str
    before: SideValue
    after: SideValue
    records: tuple[dict[str, Json], ...]
    place: Any
    source: str | None = None
    is_edit: bool = True
    """False if the value is the same for a merge, as after `14` was saved as `14.0`."""
    spellings: tuple[str, str] | None = None
    """The old and the new text, if nothing else differs, as in `"no"` and `no`."""
    is_wider: bool = False
    """Whether it is about more than was selected, like the removal of the row of a cell."""
    is_optional: bool = False
    """Whether it is wider, and only a `*` has led into it. Then it is not part of a selection."""
    is_guess: bool = False
    """Whether it is unclear which record of the other version it belongs to."""
    address: tuple[int | None, int | None] | None = None
    """The line and the column of a cell in the later version."""


class Comparison(Protocol):
    """An earlier and a later version of a file."""

    def find(self, selector: Selector) -> list[Change] | None:
        """Return each selected value that differs, as a whole; None if neither version has any.

        Raises Usage if a step without `*` fits several records.
        """

    def changes(self, selector: Selector) -> list[Change] | None:
        """Like `find`, but return the smallest changes in those values."""

    def earlier(self, selector: Selector) -> Selector | None:
        """Return the selector for the same values in the earlier version, if there can be one."""

    def linked(self, changes: Collection[Change]) -> list[Change]:
        """Return the other changes that a rule, such as `together`, ties to these."""

    def without(self, changes: Collection[Change]) -> bytes:
        """Return the later version without some changes. All other values keep their bytes.

        Raises CannotWrite if they depend on others.
        """
