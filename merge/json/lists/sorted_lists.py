"""Find the sort order that a merge restores in a list whose `order` is `sorted` or `free`.

`sorted` doesn't say how to compare, so we infer that from the versions: descending, for example, or
ignoring case. A `free` list is only sorted if it has strings that are sorted in all versions.
"""

from collections.abc import Callable, Hashable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal
from functools import partial
from itertools import chain, pairwise
from numbers import Real
from string import ascii_lowercase, ascii_uppercase
from typing import Any

from pyvcs.merge.json.check_value import is_python_scalar
from pyvcs.merge.json.equality import canonical_text
from pyvcs.merge.json.value import Json, Number, decimal
from pyvcs.merge.json.value_rules import ValueRule
from pyvcs.merge.sequence.sort_order import COLLATIONS

type _SortKey = Callable[[Any], Any]

_MIN_SORTED_VALUES = 3
"""Two values are always in some order, so they don't show how a list is sorted."""

_PACKAGE_SORT_TABLE = str.maketrans(ascii_uppercase + "<=>~![;@", ascii_lowercase + " " * 8)


def sort_key(versions: Sequence[dict[Hashable, Json]], rule: ValueRule) -> _SortKey | None:
    """Return how to sort a list: as its rule says, or as all versions of a set are sorted."""
    if rule.sorted_by is not None:
        return _declared_key([list(items.values()) for items in versions], rule.sorted_by)
    if not all(isinstance(item, str) for items in versions for item in items.values()):
        return None
    keys: list[_SortKey] = [_package_sort_key, str]
    for key in keys:
        if all(_is_sorted(items.values(), key) for items in versions):
            return key
    return None


def _declared_key(lists: Sequence[list[Json]], field: str) -> _SortKey:
    """Return the key for the rule `sorted`. Items without a number or a string come last."""

    def sortable_values(items: list[Json]) -> list[Json]:
        values = (_sorted_value(item, field) for item in items)
        return list(filter(_is_sortable, values))

    base, *sides = map(sortable_values, lists)
    order = _order_of(base, sides)

    def key(item: Json) -> tuple[object, ...]:
        value = _sorted_value(item, field)
        if not _is_sortable(value):
            return 1, canonical_text(item)
        return 0, order(value), _default_order(value), canonical_text(item)

    return key


def _order_of(base: list[Json], sides: Sequence[list[Json]]) -> _SortKey:
    """Return an order that fits the base or both sides. Prefer the one that fits the most sides.

    A side need not be sorted: people may just append an item, and leave the sorting to the merge.
    """
    versions = [base, *sides]
    if len(set(map(_text, base))) < _MIN_SORTED_VALUES:
        return _default_order
    if all(_is_sorted(values, _default_order) for values in versions):
        return _default_order  # This is the usual case, and saves trying all others.

    def fits(order: _SortKey) -> bool:
        return _is_sorted(base, order) or all(_is_sorted(side, order) for side in sides)

    return max(
        filter(fits, _possible_orders(chain.from_iterable(versions))),
        key=lambda order: len([side for side in sides if _is_sorted(side, order)]),
        default=_default_order,
    )


def _possible_orders(values: Iterable[Json]) -> list[_SortKey]:
    """Return the ways in which people sort some values, the most likely one first.

    Numbers only sort by their value. If you append 5 to `[10, 20]`, you don't mean to sort texts.
    """
    ascending: list[_SortKey] = [_default_order]
    if all(isinstance(value, str) for value in values):
        ascending += [partial(_collated, collation) for collation in COLLATIONS]
        ascending.append(_package_sort_key)
    return [*ascending, *map(_descending, ascending)]


def _descending(order: _SortKey) -> _SortKey:
    return lambda value: _Reversed(order(value))


@dataclass(frozen=True, slots=True)
class _Reversed:
    key: Any

    def __lt__(self, other: _Reversed) -> bool:
        return bool(other.key < self.key)


def _is_sorted(values: Iterable[Json], order: _SortKey) -> bool:
    return not any(later < earlier for earlier, later in pairwise(map(order, values)))


def _collated(collation: Callable[[bytes], object], value: Json) -> object:
    return collation(_text(value).encode(errors="surrogatepass"))


def _text(value: Json) -> str:
    return value.spelling if isinstance(value, Number) else str(value)


def _package_sort_key(text: str) -> Any:
    """Order texts as package managers do: without case, and `a>=1` before `a-b`."""
    return text.translate(_PACKAGE_SORT_TABLE), text


def _default_order(value: Any) -> tuple[int, object]:
    """Order numbers by their value, and then strings by code point."""
    return (1, value) if isinstance(value, str) else (0, _number_sort_key(value))


def _is_sortable(value: Json) -> bool:
    return isinstance(value, (str, int, float, Number)) and not isinstance(value, bool)


def _sorted_value(item: Json, field: str) -> Json:
    value = item.get(field) if field and isinstance(item, dict) else item
    return _sortable_json(value) if is_python_scalar(value) else value


def _sortable_json(scalar: object) -> Number | str:
    """Return a number or a text that sorts like a scalar of Python, such as a date."""
    if isinstance(scalar, (Decimal, Real)):  # The numbers of numpy are real.
        with suppress(ValueError):  # such as 1/3
            return Number(str(scalar))
    if isinstance(scalar, datetime) and scalar.tzinfo is not None:
        return str(scalar.astimezone(UTC))
    return str(scalar)


def _number_sort_key(number: float | Number) -> tuple[int, int, Decimal]:
    """Order numbers by their exact value. The exponent is apart, as a Decimal may not hold it."""
    negative, digits, power = decimal(number)
    if not digits:
        return 0, 0, Decimal(0)
    magnitude = len(digits) + power
    if negative:
        return -1, -magnitude, Decimal(f"-0.{digits}")
    return 1, magnitude, Decimal(f"0.{digits}")
