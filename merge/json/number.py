"""JSON numbers that keep their format: 1.0, 1e0 and 1 are equal, but written differently."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TypeAlias

MAX_NUMBER_LENGTH = 1_000
"""Maximum length of a number."""

Decimal: TypeAlias = tuple[bool, str, int]

Json: TypeAlias = "dict[str, Json] | list[Json] | str | int | float | bool | Number | None"
"""A JSON value in Python."""

_PLAIN = re.compile(r"(?:0|-?[1-9][0-9]{0,14})|-?(?:0|[1-9][0-9]{0,14})\.[0-9]{1,15}")
"""Numbers that mean the same in JSON, in TOML and in all versions of YAML."""

_GRAMMAR = re.compile(r"(-?)(0|[1-9][0-9]*)(?:\.([0-9]+))?(?:[eE]([+-]?[0-9]+))?")


class NumberTooLong(ValueError):
    """The number has more than MAX_NUMBER_LENGTH characters."""


@dataclass(frozen=True, slots=True)
class Number:
    """A number as it is written in JSON. It is equal to every number with the same value.

    This is only for numbers that int and float would write differently. The value is never
    computed, so a huge exponent does no harm.
    """

    spelling: str

    def __post_init__(self) -> None:
        if len(self.spelling) > MAX_NUMBER_LENGTH:
            raise NumberTooLong(f"a number can have at most {MAX_NUMBER_LENGTH:,} characters")
        if not _GRAMMAR.fullmatch(self.spelling):
            raise ValueError(f"{self.spelling!r} is not a JSON number")

    def __eq__(self, other: object) -> bool:
        if isinstance(other, Number):
            return self.spelling == other.spelling or decimal(self) == decimal(other)
        if isinstance(other, (int, float)) and not isinstance(other, bool):
            return decimal(self) == decimal(other)
        return NotImplemented

    def __hash__(self) -> int:
        negative, digits, exponent = decimal(self)
        if exponent >= 0 and len(digits) + exponent <= MAX_NUMBER_LENGTH:
            return hash(int(f"{'-' * negative}{digits or '0'}{'0' * exponent}"))
        return hash(float(self.spelling))


def decimal(number: float | Number) -> Decimal:
    """Return sign, digits and power of ten: equal for equal numbers.

    >>> decimal(Number("-12.50")), decimal(Number("0e5"))
    ((True, '125', -1), (False, '', 0))
    """
    spelling = number.spelling if isinstance(number, Number) else repr(number)
    found = _GRAMMAR.fullmatch(spelling)
    if not found:
        raise ValueError(f"{spelling} is not a JSON number")
    sign, whole, fraction, power = found.groups(default="")
    digits = (whole + fraction).lstrip("0")
    short = digits.rstrip("0")
    if not short:
        return False, "", 0
    return bool(sign), short, int(power or "0") - len(fraction) + len(digits) - len(short)


def read_int(spelling: str) -> int | Number:
    """Parse an integer."""
    return int(spelling) if len(spelling) < 16 and spelling != "-0" else Number(spelling)


def read_float(spelling: str) -> float | Number:
    """Parse a number with a fraction or an exponent."""
    if len(spelling) < 24 and "e" not in spelling and "E" not in spelling and spelling != "-0.0":
        value = float(spelling)
        if repr(value) == spelling:
            return value
    return Number(spelling)


def number_or_text(scalar: str) -> float | Number | str:
    """Return a scalar without quotes as a number, if all formats agree that it is one.

    >>> number_or_text("3.10"), number_or_text("010"), number_or_text("1.2.3")
    (Number(spelling='3.10'), '010', '1.2.3')
    """
    if not _PLAIN.fullmatch(scalar):
        return scalar
    return read_float(scalar) if "." in scalar else int(scalar)
