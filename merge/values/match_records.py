"""Match the rows or records of two versions, although some of their fields may be damaged.

Idea.        A field that you want back is no evidence. Records match by their key, and otherwise
             only if all their other fields are equal.
Invariant.   A declared key decides. Without one, everything that rests on a resemblance or on a
             position is a *doubt*, so that no record gets the value of another.
Cost.        Linear in the fields of all records, apart from sorting their positions.
Not handled. Without a key, a new record counts as a deleted one if all other fields are equal, and
             it has taken its place or the records were sorted. An edit looks just the same.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping
from itertools import pairwise
from typing import Literal, NamedTuple

from pyvcs.merge.sequence.matching import longest_increasing
from pyvcs.merge.sequence.pairs import aligned, grouped, unique_pairs

_LETTER = re.compile(r"[A-Za-z]|[^\x00-\x7f]")

type Pair = tuple[int | None, int | None]
"""The old and the new position of a record or a column. A version that lacks it has None."""

type KeyKind = Literal["declared", "guessed", "selected"]
"""How far to trust a key. One that is among the selected fields may itself be damaged."""


class Record(NamedTuple):
    """The `key` of a record, if it has one, the fields that are `selected`, and the `others`."""

    key: tuple[Hashable, ...] | None
    selected: tuple[Hashable, ...]
    others: tuple[Hashable, ...]


type Records = Mapping[int, Record]
"""The records of a version, by their positions."""


class Matches(NamedTuple):
    """The old position of each record that isn't new, and the pairs that may be wrong.

    Those of the `doubts` that are `in_place` have each taken the position of their partner.
    """

    pairs: dict[int, int]
    doubts: frozenset[Pair] = frozenset()
    in_place: frozenset[Pair] = frozenset()

    def is_guess(self, pair: Pair, *, is_named: bool) -> bool:
        """Return whether a pair is in doubt. If you name one record, its position is enough."""
        return pair in self.doubts and not (is_named and pair in self.in_place)


def match_records(
    old: Records, new: Records, kind: KeyKind, plain: Callable[[Hashable], Hashable]
) -> Matches:
    """Match two versions. `plain` returns a value without the zeros that a spreadsheet drops."""

    def unmatched(records: Records, matched: Iterable[int]) -> dict[int, Record]:
        return {at: records[at] for at in sorted(records.keys() - matched)}

    def made_plain(record: Record) -> Record:
        key, selected, others = (tuple(map(plain, part or ())) for part in record)
        return Record(key or None, selected, others)

    pairs = unique_pairs(old, new, lambda record: record.key)
    gone = {at: made_plain(each) for at, each in unmatched(old, pairs.values()).items()}
    added = {at: made_plain(each) for at, each in unmatched(new, pairs).items()}
    pairs |= unique_pairs(gone, added, lambda record: record.key)
    doubts = set() if kind == "declared" else _passed_keys(old, new, pairs, kind)
    gone, added = unmatched(gone, pairs.values()), unmatched(added, pairs)
    if kind == "selected":
        gone = {at: record._replace(key=None) for at, record in gone.items()}
        added = {at: record._replace(key=None) for at, record in added.items()}

    twins = _match_by_other_fields(gone, added, pairs)
    edited = {n for n, o in pairs.items() if n in added and gone[o].selected != added[n].selected}
    doubts |= _maybe_replaced(old, pairs, edited)
    gone, added = unmatched(gone, pairs.values()), unmatched(added, pairs)
    places = _in_same_place(old, new, pairs) if gone and added and _is_in_order(pairs) else []
    in_place = [(o, n) for o, n in places if gone[o].key == added[n].key]
    pairs |= {n: o for o, n in in_place}
    # A number that has only lost its zeros confirms the position.
    doubts |= {(o, n) for o, n in in_place if gone[o].selected != added[n].selected}
    gone, added = unmatched(gone, pairs.values()), unmatched(added, pairs)

    # Of the rest, these may be edits of each other: those without a key, or with a corrected one.
    lookalikes = grouped(gone, added, lambda record: record.key)
    if kind == "guessed" and gone and added:
        for o, n in (*places, *_sharing_a_value(old, new)):
            if o in gone and n in added and _are_alike(gone[o], added[n]):
                lookalikes.append(([o], [n]))
    for olds, news in lookalikes:
        doubts |= _as_doubts(olds, news)
    return Matches(pairs, frozenset(doubts | twins), frozenset(in_place))


def _passed_keys(old: Records, new: Records, pairs: dict[int, int], kind: KeyKind) -> set[Pair]:
    """Return all edited pairs if a record seems to have the key of another, as in a ranking."""
    edited = {n: o for n, o in pairs.items() if old[o].others != new[n].others}
    if not edited:
        return set()
    edited_before = set(edited.values())
    alike = unique_pairs(old, new, lambda record: record.others)
    passed = [new[n] for n, o in alike.items() if n in edited or o in edited_before]
    # Two amounts are often equal by chance, but not most of those that have changed.
    are_most = len(passed) > max(1, len(edited) / 2)
    if are_most or any(kind == "selected" or _has_words(record) for record in passed):
        return {(before, after) for after, before in edited.items()}
    return set()


def _has_words(record: Record) -> bool:
    texts = (each.decode("latin-1") if isinstance(each, bytes) else each for each in record.others)
    return any(isinstance(text, str) and _LETTER.search(text) for text in texts)


def _match_by_other_fields(gone: Records, added: Records, pairs: dict[int, int]) -> set[Pair]:
    """Add the records to `pairs` that differ at most in the selected fields. Return the doubts.

    Several that look alike match in their order, unless anything suggests a sort.
    """
    groups = grouped(gone, added, lambda record: (record.key, record.others))
    even = {n: o for olds, news in groups if len(olds) == len(news) for o, n in _zip(olds, news)}
    is_in_order = _is_in_order(pairs | even)
    doubts: set[Pair] = set()
    for olds, news in groups:
        before, after = {o: gone[o] for o in olds}, {n: added[n] for n in news}
        values = {record.selected for record in before.values()}
        changed = (n for o, n in _zip(olds, news) if gone[o].selected != added[n].selected)
        keeps_order = is_in_order and not any(added[n].selected in values for n in changed)
        if len(olds) == len(news) and (len(values) == 1 or keeps_order):
            pairs |= {n: o for o, n in _zip(olds, news)}
            continue
        for same in grouped(before, after, lambda record: record.selected):
            pairs |= {n: o for o, n in _zip(*same)}
        doubts |= _as_doubts(olds, news)
    return doubts


def _maybe_replaced(old: Records, pairs: dict[int, int], edited: set[int]) -> set[Pair]:
    """Return the `edited` pairs, which only their other fields have matched, if that is too little.

    `tea,Ann,3` is gone from the top of a list, and `tea,Ann,9` is new at its end. Only a sort
    explains such a move, and then the other fields must tell the record from those that stayed.
    """
    if not edited or _is_in_order(pairs):
        return set()
    sure = {n: o for n, o in pairs.items() if n not in edited}
    in_order = longest_increasing([pairs[n] for n in sorted(pairs)])
    is_sorted = not _is_in_order(sure) or 2 * len(in_order) < len(pairs)
    common = {old[o].others for o in sure.values()}
    return {(pairs[n], n) for n in edited if not is_sorted or old[pairs[n]].others in common}


def _zip(olds: list[int], news: list[int]) -> Iterator[tuple[int, int]]:
    return zip(olds, news, strict=False)


def _is_in_order(pairs: dict[int, int]) -> bool:
    return all(pairs[a] < pairs[b] for a, b in pairwise(sorted(pairs)))


def _in_same_place(old: Records, new: Records, pairs: dict[int, int]) -> list[tuple[int, int]]:
    """Pair the unmatched records between two matches, if both versions have equally many there."""
    gaps: defaultdict[int | None, tuple[list[int], list[int]]] = defaultdict(lambda: ([], []))
    above = None
    for o, n in aligned(old, new, pairs):
        if o is not None and n is not None:
            above = n
        elif o is not None:
            gaps[above][0].append(o)
        elif n is not None:
            gaps[above][1].append(n)
    return [pair for gap in gaps.values() if len(gap[0]) == len(gap[1]) for pair in _zip(*gap)]


def _as_doubts(olds: list[int], news: list[int]) -> set[Pair]:
    return {(o, None) for o in olds} | {(None, n) for n in news}


def _sharing_a_value(old: Records, new: Records) -> Iterator[tuple[int, int]]:
    """Yield the pairs that alone have some value in a field, or in all unselected fields."""
    width = len(next(iter(old.values())).others)
    for fields in (slice(None), *(slice(index, index + 1) for index in range(width))):
        pairs = unique_pairs(old, new, lambda record: record.others[fields])  # noqa: B023
        yield from ((o, n) for n, o in pairs.items())


def _are_alike(old: Record, new: Record) -> bool:
    """Return whether half of the fields are equal. The key counts, and empty fields don't."""
    filled = [a == b for a, b in zip(old.others, new.others, strict=True) if a or b]
    return 2 * filled.count(True) > len(filled)
