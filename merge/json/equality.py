"""Compare JSON values: by value, or down to key order and number format.

Python's `==` is fast, but true equals 1 and false equals 0. So values that are equal for Python are
compared again, first by their `marshal` bytes, which is fast as well: equal bytes mean identical
values. `marshal` may write equal values differently, and then they are compared one by one.
"""

from __future__ import annotations

import marshal
from collections.abc import Callable, Hashable, Sequence
from json.encoder import encode_basestring as quote
from math import isfinite
from operator import is_
from typing import Any

from pyvcs.merge.json.value import Json, Number, SideValue, decimal

_written: Callable[[Any, int], bytes] = marshal.dumps
_PLAIN = 2
"""Version of marshal's format. Later versions may write the same value in different ways."""


def equal_values(a: SideValue, b: SideValue) -> bool:
    """Whether two values are equal, whatever the order of keys and the format of numbers."""
    return a is b or (a == b and (_written_alike(a, b) or _agree(a, b, exactly=False)))


def all_differ(base: SideValue, ours: SideValue, theirs: SideValue) -> bool:
    """Return whether both sides changed a value, and in different ways."""
    return not (
        equal_values(ours, theirs) or equal_values(base, ours) or equal_values(base, theirs)
    )


def identical_values(a: SideValue, b: SideValue) -> bool:
    """Whether two values are equal, with the same order of keys and format of numbers."""
    return a is b or (a == b and (_written_alike(a, b) or _agree(a, b, exactly=True)))


def _written_alike(a: SideValue, b: SideValue) -> bool:
    """Whether marshal writes the same bytes for two equal values. False if it can't write them."""
    if type(a) is str or (type(a) is type(b) is list and all(map(is_, a, b))):
        return True
    try:
        return _written(a, _PLAIN) == _written(b, _PLAIN)
    except ValueError:  # a Number, or nested too deeply
        return False


def _agree(a: SideValue, b: SideValue, *, exactly: bool) -> bool:
    """Whether equal values have equal booleans; with `exactly`, also key order and formats."""
    pairs: list[tuple[SideValue, SideValue]] = [(a, b)]
    left: Sequence[SideValue]
    right: Sequence[SideValue]
    while pairs:
        a, b = pairs.pop()
        if isinstance(a, dict) and isinstance(b, dict):
            if list(a) == list(b):
                left, right = list(a.values()), list(b.values())
            elif exactly:
                return False
            else:
                left, right = list(a.values()), [b[key] for key in a]
        elif isinstance(a, list) and isinstance(b, list):
            left, right = a, b
        else:
            left, right = [a], [b]
        if not _scalars_agree(left, right, exactly=exactly):
            return False
        kinds = set(map(type, left))
        if dict in kinds or list in kinds:
            both = zip(left, right, strict=True)
            pairs.extend((x, y) for x, y in both if isinstance(x, (dict, list)))
    return True


def _scalars_agree(left: Sequence[SideValue], right: Sequence[SideValue], *, exactly: bool) -> bool:
    """Whether equal scalars agree pairwise, as in `_agree`."""
    kinds = list(map(type, left))
    alike = all(map(is_, kinds, map(type, right)))
    if alike and not (exactly and (Number in kinds or float in kinds)):
        return True
    for x, y in zip(left, right, strict=True):
        if isinstance(x, bool) != isinstance(y, bool):
            return False
        if exactly and not isinstance(x, (dict, list)) and number_literal(x) != number_literal(y):
            return False
    return True


def number_literal(scalar: object) -> object:
    """Return a number as it is written, and any other scalar as it is."""
    if isinstance(scalar, Number):
        return ("number", scalar.spelling)
    if isinstance(scalar, (int, float)):
        return ("number", repr(scalar))
    return scalar


_SMALL_BITS = 60
"""Maximum number of bits of an integer whose hash is the integer itself."""


class ValueKeys:
    """Hashable keys for JSON values: equal values have equal keys.

    Only compare keys of one instance. Keys of containers are cached by identity, and by their
    `marshal` bytes, so containers must not change.
    """

    __slots__ = ("_known", "_numbers", "_seen")

    def __init__(self) -> None:
        self._known: dict[int, tuple[Json, Hashable]] = {}  # keeps the value alive
        self._numbers: dict[Hashable, int] = {}
        self._seen: dict[bytes, Hashable] = {}  # by marshal bytes

    def of(self, value: Json) -> Hashable:
        """Return the key of a value."""
        if type(value) is str:
            return value
        if isinstance(value, (dict, list)):
            known = self._known.get(id(value))
            if known is None:
                known = self._known[id(value)] = value, self._as_written(value)
            return known[1]
        return _scalar_key(value)

    def _as_written(self, value: dict[str, Json] | list[Json]) -> Hashable:
        try:
            written = _written(value, _PLAIN)
        except ValueError:  # a Number, or nested too deeply
            return self._walked(value)
        key = self._seen.get(written)
        if key is None:
            key = self._seen[written] = self._walked(value)
        return key

    def _walked(self, value: Json) -> Hashable:
        parts: Hashable
        if isinstance(value, dict):
            walked = self._walked
            kind, parts = "object", frozenset([(key, walked(of)) for key, of in value.items()])
        elif isinstance(value, list):
            kind, parts = "list", tuple(map(self._walked, value))
        else:
            return _scalar_key(value)
        return kind, self._numbers.setdefault(parts, len(self._numbers))


def _scalar_key(value: str | float | Number | None) -> Hashable:
    """Return a hashable key for a scalar: true differs from 1, and few numbers have the same hash.

    In Python, all multiples of 2^61 - 1 have the same hash, and so would all numbers that are
    rounded to the same float.
    """
    if type(value) is int and value.bit_length() <= _SMALL_BITS:
        return value  # by far the most
    if isinstance(value, bool):
        return "bool", value
    if isinstance(value, Number) or type(value) is int:
        spelled = decimal(value)
        number = float(value.spelling if isinstance(value, Number) else repr(value))
        return number if isfinite(number) and decimal(number) == spelled else spelled
    return value


def canonical_text(value: Json) -> str:
    """Return a text that is the same for equal values, to choose between values consistently.

    Keys are sorted, and numbers are written as sign, digits and power of ten. The text is not valid
    JSON.
    """
    if isinstance(value, dict):
        return (
            "{"
            + ",".join(f"{quote(key)}:{canonical_text(value[key])}" for key in sorted(value))
            + "}"
        )
    if isinstance(value, list):
        return "[" + ",".join(map(canonical_text, value)) + "]"
    if isinstance(value, (int, float, Number)) and not isinstance(value, bool):
        negative, digits, power = decimal(value)
        return f"{'-' * negative}{digits or '0'}e{power}"
    return quote(value) if isinstance(value, str) else repr(value)
