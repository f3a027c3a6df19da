"""Decide how the items of a sorted list or a set compare."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from decimal import Decimal
from functools import partial
from itertools import pairwise
from numbers import Real
from string import ascii_lowercase, ascii_uppercase
from sys import maxsize
from typing import Any

from pyvcs.merge.json.check_value import is_python_scalar
from pyvcs.merge.json.equality import canonical_text
from pyvcs.merge.json.value import Json, Number, decimal
from pyvcs.merge.json.value_rules import ValueRule
from pyvcs.merge.sequence.sort_order import Row, find_order

_MIN_SORTED_ITEMS = 3
"""A shorter base may be in some order by chance."""

_PACKAGE_SORT_TABLE = str.maketrans(ascii_uppercase + "<=>~![;@", ascii_lowercase + " " * 8)


def sort_key(
    versions: Sequence[dict[Hashable, Json]], rule: ValueRule
) -> Callable[[Any], Any] | None:
    """Return how to sort a list: as its rule says, or as all versions of a set are sorted."""
    if rule.sorted_by is not None:
        return _declared_key([list(items.values()) for items in versions], rule.sorted_by)
    if not all(isinstance(item, str) for items in versions for item in items.values()):
        return None
    keys: list[Callable[[Any], Any]] = [_package_sort_key, str]
    for key in keys:
        if all(a <= b for items in versions for a, b in pairwise(map(key, items.values()))):
            return key
    return None


def _declared_key(lists: Sequence[list[Json]], field: str) -> Callable[[Any], Any]:
    """Sort by `_rank`, unless all versions agree on another order that a table could have."""
    rank = partial(_rank, field=field)
    follows_rank = all(a[:2] <= b[:2] for items in lists for a, b in pairwise(map(rank, items)))
    if follows_rank or len(lists[0]) < _MIN_SORTED_ITEMS:
        return rank

    def row(item: Json) -> Row:
        value = _sorted_value(item, field)
        text = value.spelling if isinstance(value, Number) else "" if value is None else str(value)
        return (text.encode(errors="surrogatepass"),)

    base, *sides = ([row(item) for item in items] for items in lists)
    order = find_order(base, sides)
    return lambda item: (order.key(row(item)) or [maxsize], rank(item))


def _package_sort_key(text: str) -> Any:
    """Order texts as package managers do: without case, and `a>=1` before `a-b`."""
    return text.translate(_PACKAGE_SORT_TABLE), text


def _rank(item: Json, field: str) -> tuple[int, object, str]:
    """Order the items of a sorted list: numbers, then strings, then all others by their text."""
    value = _sorted_value(item, field)
    if isinstance(value, (int, float, Number)) and not isinstance(value, bool):
        return 0, _number_sort_key(value), canonical_text(item)
    if isinstance(value, str):
        return 1, value, canonical_text(item)
    return 2, "", canonical_text(item)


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
