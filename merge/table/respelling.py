"""Tell how a spreadsheet or pandas may have rewritten a cell that nobody has edited.

Invariant.   A respelling is exactly what a program makes of the old text. So a number that is off
             by one in its 17th digit is an edit, and so are capitals and trimmed spaces.
Not handled. Whether a program or a person did it. Only the column tells; see respelled_cells.py.
"""

import re
from collections.abc import Hashable, Iterator
from decimal import Decimal
from functools import lru_cache, reduce
from itertools import zip_longest

from pyvcs.merge.table.named_rows import text_of

type Way = tuple[Hashable, ...]
"""A kind of respelling, and any details to which a program sticks within one column."""

NUMBER, MISREAD, ROUNDED, LETTERS = ("number",), ("misread",), ("rounded",), ("letters",)

_MISSING_FOR_PANDAS = frozenset(bytes.split(b"NA N/A n/a #N/A <NA> NULL null None NaN nan"))
_TRUTH_VALUES = (b"True", b"False"), (b"TRUE", b"FALSE"), (b"WAHR", b"FALSCH"), (b"VRAI", b"FAUX")
_IS_TRUE = {bytes.lower(word): word == pair[0] for pair in _TRUTH_VALUES for word in pair}
_NUMBER = re.compile(rb" *(\$?)([+-]?[\d.,]{0,26}\d(?:[eE][+-]?\d{1,3})?)(?: |\xc2\xa0)?(%?) *")
_THOUSANDS = re.compile(rb"[+-]?[1-9]\d{0,2}(?:,\d{3})+(?:\.\d+)?")
_MONTHS = bytes.split(b"jan feb mar apr may jun jul aug sep oct nov dec")
_FIELD = rb"(\d{1,4}+|(?:%b)[a-z]{0,6}+)" % b"|".join(_MONTHS)
_DATE = rb"%b([/. -]|, |(?<=[a-z]))%b(?:(?:[/. -]|, )%b)?" % (_FIELD, _FIELD, _FIELD)
_TIME = rb"(\d\d?):(\d\d)(?::(\d\d(?:\.\d+)?))?(?: ?([AP])M)?"
_MOMENT = re.compile(rb"(?=.)(?:%b)?(?:(?:^|[ T])%b)?" % (_DATE, _TIME), re.IGNORECASE)
_ORDERS = {0: [""], 2: ["md", "dm", "my", "ym"], 3: ["ymd", "dmy", "mdy"]}
_TRAITS_OF_NUMBERS = {
    "leading zero": rb"^\W?0\d",
    "whole": rb"^\D*\d+$",
    "point zero": rb"[.,]0$",
    "final zero": rb"[.,]\d+0$",
    "point": rb"\.0*9\d*$",
    "comma": rb",0*9\d*$",
    "tiny": rb"^\W?0[.,]0000",
    "over 10 digits": rb"9(?:[.,]?\d){10}",
    "over 15 digits": rb"9(?:[.,]?\d){15}",
}
_DIGIT = re.compile(rb"[1-8]|(?<=\d)0")
_ZEROS_AND_NINES = bytes.maketrans(b"12345678", b"99999999")


@lru_cache(maxsize=4096)
def respellings(before: bytes, after: bytes) -> tuple[Way, ...]:
    """Return each way in which saving may have turned a cell into a different one.

    >>> respellings(b"008", b"8"), respellings(b"8", b"008"), respellings(b"ulm", b"Ulm")
    ((('number',),), (), ())
    """
    if before.strip() == after.strip():
        return ()
    if not after:
        return (("missing",),) if before in _MISSING_FOR_PANDAS else ()
    if after.isdigit() and before.lstrip(b"0") == after:  # This is common, and quick to see.
        return (NUMBER,)
    old, new = _NUMBER.fullmatch(before), _NUMBER.fullmatch(after)
    if old and new and old.group(1, 3) == new.group(1, 3) and _values(old[2]) and _values(new[2]):
        return _of_number(old[2], new[2], has_unit=any(old.group(1, 3)))
    if (truth := _IS_TRUE.get(before.lower())) is not None:
        return tuple(("truth", yes) for yes, no in _TRUTH_VALUES if after == (yes if truth else no))
    if not before.isascii():  # `Łódź` has become `?ód?`.
        pairs = zip_longest(text_of(before), text_of(after), fillvalue="")
        return (LETTERS,) if all(a == b or (b == "?" and not a.isascii()) for a, b in pairs) else ()
    return tuple(_of_date(before, after))


def gist(cell: bytes) -> Hashable:
    """Return something that respelling rarely changes. Different values may share it."""
    if (found := _NUMBER.fullmatch(cell)) and (values := _values(found[2])):
        value = float(values[0])
        return f"{value:.2e}" if abs(value) >= 1e11 else round(value, 6)
    if found := _MOMENT.fullmatch(cell):
        return *sorted(_number(field) % 100 for field in _fields(found)), _minutes(found)
    if cell in _MISSING_FOR_PANDAS:
        return b""
    return _IS_TRUE.get(cell.lower(), text_of(cell).encode("ascii", "replace").strip())


def traits(cell: bytes) -> frozenset[Hashable]:
    """Return what a program may change in a cell. It would do so in the whole column."""
    # Where months come first, `25/04/2020` is only a text, and stays as it is.
    if (found := _MOMENT.fullmatch(cell)) and (found[4] or not _NUMBER.fullmatch(cell)):
        layout = re.sub(rb"\d\d?|[A-Za-z]+", b"9", cell)
        return frozenset([(layout, _number(found[1] or b"0") > 12)])
    return _traits_of_number(cell.translate(_ZEROS_AND_NINES))


def shape(cell: bytes) -> bytes:
    """Return a cell with nines for its digits, except for a leading zero."""
    return _DIGIT.sub(b"9", cell)


@lru_cache(maxsize=4096)
def _traits_of_number(cell: bytes) -> frozenset[Hashable]:
    number = found[2] if (found := _NUMBER.fullmatch(cell)) else b""
    return frozenset(name for name, sign in _TRAITS_OF_NUMBERS.items() if re.search(sign, number))


def _values(number: bytes) -> list[Decimal]:
    """Return the readings of a number. `1,200` has two, and the fraction comes first."""
    texts = [number.replace(b",", b".")]
    texts += [number.replace(b",", b"")] if _THOUSANDS.fullmatch(number) else []
    return [Decimal(text.decode()) for text in texts if text.count(b".") < 2]


def _of_number(before: bytes, after: bytes, *, has_unit: bool) -> tuple[Way, ...]:
    olds, new = _values(before), _values(after)[-1 if has_unit else 0]
    is_padded = re.search(rb"[.,]\d+0$", after) and before.replace(b".", b",") != after
    if re.match(rb"\+|-?0\d", after) or (is_padded and len(after) >= len(before) and not has_unit):
        return ()  # No program makes `007` of `7`, or the version 3.10 of 3.1.
    if new in olds:
        return (NUMBER,)
    old = olds[0]
    if after.decode() in (repr(float(old)), repr(_as_pandas_reads(before))):
        return (MISREAD,)
    # Spreadsheets keep 15 digits. Excel writes only 10 of a fraction, and fewer with an exponent.
    last_places = [old.adjusted() - 14, min(0, max(0, old.adjusted()) - 9)]
    if b"E" in after:
        last_places = [new.adjusted() + 1 - max(3, len(new.as_tuple().digits))]
    units = (Decimal(1).scaleb(place) for place in last_places)
    is_close = abs(old - new) < abs(old) / 100
    is_rounded = is_close and any(2 * abs(old - new) <= unit and not new % unit for unit in units)
    return (ROUNDED,) if is_rounded else ()


def _as_pandas_reads(number: bytes) -> float:
    """pandas adds up the first 17 digits as floats, which often spoils the last of them."""
    mantissa, _, exponent = number.lower().lstrip(b"+-").partition(b"e")
    whole, _, fraction = mantissa.replace(b",", b".").partition(b".")
    digits = (whole + fraction)[:17].decode()
    value = reduce(lambda total, digit: total * 10 + int(digit), digits, 0.0)
    shift = int(exponent or 0) + len(whole) - len(digits)
    value = value * float(f"1e{shift}") if shift > 0 else value / float(f"1e{-shift}")
    return -value if number.startswith(b"-") else value


def _of_date(before: bytes, after: bytes) -> Iterator[Way]:
    """Yield each pair of orders in which two cells are one date, and any year that it gained."""
    old, new = _MOMENT.fullmatch(before), _MOMENT.fullmatch(after)
    if not (old and new) or _minutes(old) != _minutes(new):
        return
    drops_seconds = new[5] and not new[7] and _fields(old) != _fields(new)
    if float(old[7] or 0) != float(new[7] or 0) and not drops_seconds:
        return
    for old_order, was in _readings(old, first_year=1930):  # as in spreadsheets
        for new_order, now in _readings(new, first_year=was.get("y", 1930)):
            is_swap = {old_order, new_order} == {"dmy", "mdy"} and old[2] == new[2]
            is_same = was.items() <= now.items() and now.get("d", 1) == was.get("d", 1)
            if is_same and bool(was) == bool(now) and not is_swap:
                year = None if "y" in was else now.get("y")
                yield "year" if year else "date", old_order, new_order, year


def _readings(moment: re.Match[bytes], first_year: int) -> Iterator[tuple[str, dict[str, int]]]:
    """Yield each order, such as "dmy", in which a cell is a date, and its parts by letter."""
    for order in _ORDERS[len(_fields(moment))]:
        texts = dict(zip(order, _fields(moment), strict=True))
        date = {part: _number(text) for part, text in texts.items()}
        year, day = texts.get("y", b"2000"), texts.get("d", b"1")
        if "y" in date and len(year) == 2:
            date["y"] = first_year + (date["y"] - first_year) % 100
        has_year = year.isdigit() and len(year) in ((4,) if order[:1] == "y" else (2, 4))
        has_day = day.isdigit() and int(day) <= 31 and date.get("m", 1) <= 12
        if has_year and has_day and (moment[2] != b"." or order in ("dmy", "ymd")):
            yield order, date


def _fields(moment: re.Match[bytes]) -> list[bytes]:
    return [field for field in moment.group(1, 3, 4) if field]


def _number(field: bytes) -> int:
    return int(field) if field.isdigit() else _MONTHS.index(field[:3].lower()) + 1


def _minutes(moment: re.Match[bytes]) -> int:
    hours, half = int(moment[5] or 0), (moment[8] or b"").upper()
    hours = hours % 12 + (12 if half == b"P" else 0) if half else hours
    return 60 * hours + int(moment[6] or 0)
