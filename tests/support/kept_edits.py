"""Find the edits that the merge of a table or document lacks. This imports nothing of pyvcs.

A file is read as the value at each place, and the order of each list. Nothing is guessed: the `id`
of a row or record names it, a string in a list names itself, and a column keeps its name, except
for upper and lower case. A number is the text that spells it, so 3.10 is not 3.1.

Three things are no loss. A side that has dropped the zeros of several cells has only saved its
table. A side that has sorted a list has moved no item in particular. And a string that one side has
replaced lives on in its replacement, which follows the other side's move.
"""

import json
import re
import tomllib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from itertools import combinations, pairwise, zip_longest

import yaml

type Place = tuple[str, ...]

_NUMBER = re.compile(r"\d+(\.\d+)?")


@dataclass
class _Version:
    """The values of a file, and the names in each of its lists. An empty cell has no value."""

    values: dict[Place, str] = field(default_factory=dict)
    orders: dict[Place, list[str]] = field(default_factory=dict)

    def add(self, place: Place, value: object) -> None:
        """Record a value with all that it holds."""
        if isinstance(value, list):
            names = [item.get("id", "") if isinstance(item, dict) else item for item in value]
            self.orders[place] = [name.lower() for name in names]
            value = dict(zip(self.orders[place], value, strict=True))
        if isinstance(value, dict):
            for name, member in value.items():
                self.add((*place, name), member)
        elif value != "":
            self.values[place] = str(value)

    def below(self, place: Place) -> dict[Place, str]:
        """Return the values at a place, and inside it."""
        return {at: value for at, value in self.values.items() if at[: len(place)] == place}


def lost_edits(name: str, texts: Sequence[str], *, has_free_order: bool = False) -> list[str]:
    r"""Describe each edit that the last of four `texts` lacks: base, ours, theirs and the result.

    With `has_free_order`, the order of rows and items doesn't count. That of columns still does.

    >>> lost_edits("a.csv", [f"id,v\na,{cell}\n" for cell in ("3.10", "3.1", "3.11", "3.11")])
    ['rows/a/v is 3.11 instead of 3.1']
    """
    base, ours, theirs, result = (_read(name, text) for text in texts)
    found = list(_wrong_values(base, (ours, theirs), result, is_table=name.endswith(".csv")))
    for place in base.orders:
        if place == ("columns",) or not has_free_order:
            for side, other in ((ours, theirs), (theirs, ours)):
                faults = _wrong_order(place, base=base, side=side, other=other, result=result)
                found += (f"{'/'.join(place)}: {fault}" for fault in faults)
    return found


def _read(name: str, text: str) -> _Version:
    version = _Version()
    if name.endswith(".csv"):
        version.add((), _table(text))
    elif name.endswith(".json"):
        version.add((), json.loads(text, parse_float=str))
    elif name.endswith(".toml"):
        version.add((), tomllib.loads(text, parse_float=str))
    else:
        version.add((), yaml.load(text, yaml.BaseLoader))
    return version


def _table(text: str) -> dict[str, object]:
    """Read a table without quotes. Its header is the line with `id`, which a title may precede."""
    lines = [line.split(",") for line in text.splitlines()]
    top = next(index for index, cells in enumerate(lines) if "id" in cells)
    names = [name.lower() for name in lines[top]]
    rows = [dict(zip_longest(names, cells, fillvalue="")) for cells in lines[top + 1 :]]
    return {"title": lines[0][0] if top else "", "columns": lines[top], "rows": rows}


def _wrong_values(
    base: _Version, sides: Sequence[_Version], result: _Version, *, is_table: bool
) -> Iterator[str]:
    """Yield each place that lacks what a side did to it, or has changed although no side did."""
    keeps_zeros = [is_table and not _is_saved(base, side) for side in sides]
    for place in sorted({place for each in (base, *sides, result) for place in each.values}):
        old, merged = base.values.get(place), result.values.get(place)
        written = [(side.values.get(place), z) for side, z in zip(sides, keeps_zeros, strict=True)]
        if place[0] == "columns" and old and any(new is None for new, _ in written):
            written = [(None, False)]  # The case of its name is no reason to keep a column.
        for wanted, has_zeros in [each for each in written if each[0] != old] or [(old, False)]:
            if merged != wanted and not _may_yield(old, wanted, merged, keeps_zeros=has_zeros):
                yield f"{'/'.join(place)} is {merged} instead of {wanted}"


def _is_saved(base: _Version, side: _Version) -> bool:
    """Return whether a side has written several numbers in another way."""
    pairs = ((old, side.values.get(place)) for place, old in base.values.items())
    return sum(old != new and _number(old) == _number(new) is not None for old, new in pairs) > 1


def _may_yield(old: str | None, new: str | None, merged: str | None, *, keeps_zeros: bool) -> bool:
    """Return whether `merged` lacks only the spelling of a number, which is outside the law."""
    before, after, now = map(_number, (old, new, merged))
    if after is None or after == now:
        return after is not None
    is_respelled = before == after and old != new
    return is_respelled and not (keeps_zeros and now is not None and not after.is_integer())


def _number(text: str | None) -> float | None:
    return float(text) if text and _NUMBER.fullmatch(text) else None


def _wrong_order(
    place: Place, *, base: _Version, side: _Version, other: _Version, result: _Version
) -> Iterator[str]:
    """Yield the moves of a `side` that a list lacks, and its new items in another position."""
    old, own, others, merged = (v.orders.get(place, []) for v in (base, side, other, result))
    if len(set(merged)) < len(merged):
        yield "an item is there twice"
    for name in old:  # A renamed column counts as new.
        if len({v.values.get((*place, name)) for v in (base, side, other)} - {None}) > 1:
            own = [each for each in own if each != name]
    swapped = _pairs(own) & _pairs(old[::-1])
    if _pairs(others) & _pairs(old[::-1]):  # The other's moves can carry an item past distant ones.
        wanted = swapped.intersection(pairwise(n for n in own if n in old and n in merged))
    else:  # An item that the other edited may sort elsewhere.
        edited = {n for n in old if base.below((*place, n)) != other.below((*place, n))}
        wanted = swapped | {pair for pair in _pairs(own) - _pairs(old) if edited.isdisjoint(pair)}
    for first, second in sorted(wanted & _pairs(merged[::-1])):
        yield f"{first} is not before {second}"
    for name in own:  # If it passed only one item, that may have moved instead.
        has_moved = len(swapped) > 1 and all(name in pair for pair in swapped)
        is_replaced = (*place, name) in base.values and _is_replaced(name, old, others)
        if has_moved and name not in merged and not (is_replaced or _has_sorted(place, old, side)):
            yield f"{name} has moved, but is gone"


def _is_replaced(name: str, old: list[str], names: list[str]) -> bool:
    """Return whether a list has a new name right where an old one was."""
    if name not in old:
        return False
    above = [each for each in old[: old.index(name)] if each in names]
    index = names.index(above[-1]) + 1 if above else 0
    return index < len(names) and names[index] not in old


def _has_sorted(place: Place, old: list[str], side: _Version) -> bool:
    """Return whether a side has put the old items of a list in the order of some field."""
    own = [name for name in side.orders[place] if name in old]
    for field_ in {at[len(place) + 1 :] for at in side.below(place)}:
        texts = [side.values.get((*place, name, *field_), "") for name in own]
        for keys in (texts, [_number(text) or 0 for text in texts]):
            if len(set(keys)) > 1 and sorted(keys) in (keys, keys[::-1]):
                return True
    return False


def _pairs(names: list[str]) -> set[tuple[str, str]]:
    """Return each name with each one that follows it."""
    return set(combinations(names, 2))
