"""Pair the records of two versions by a name. Each version has its records by position."""

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Mapping


def unique_pairs[T](
    old: Mapping[int, T], new: Mapping[int, T], name: Callable[[T], Hashable]
) -> dict[int, int]:
    """Match the records that are the only ones with their name, in both versions."""

    def by_name(records: Mapping[int, T]) -> dict[Hashable, int]:
        names = list(map(name, records.values()))
        named = dict(zip(names, records, strict=True))
        if len(named) == len(names) and all(names):
            return named
        counts = Counter(names)
        return {each: at for each, at in named.items() if each and counts[each] == 1}

    before = by_name(old)
    return {at: before[each] for each, at in by_name(new).items() if each in before}


def grouped[T](
    old: Mapping[int, T], new: Mapping[int, T], name: Callable[[T], Hashable]
) -> list[tuple[list[int], list[int]]]:
    """Return the old and the new positions for each name that both versions have."""
    groups: defaultdict[Hashable, tuple[list[int], list[int]]] = defaultdict(lambda: ([], []))
    for side, records in enumerate((old, new)):
        for at, record in records.items():
            groups[name(record)][side].append(at)
    return list(filter(all, groups.values()))


def aligned[T](
    old: Iterable[T], new: Iterable[T], pairs: Mapping[T, T]
) -> list[tuple[T | None, T | None]]:
    """Return all pairs in their new order, with each removed item below the one that it followed.

    >>> aligned("abc", "cad", {"a": "a", "c": "c"})
    [('c', 'c'), ('a', 'a'), ('b', None), (None, 'd')]
    """
    kept = set(pairs.values())
    below: defaultdict[T | None, list[tuple[T | None, T | None]]] = defaultdict(list)
    above = None
    for each in old:
        if each in kept:
            above = each
        else:
            below[above].append((each, None))
    result = below.pop(None, [])
    for each in new:
        before = pairs.get(each)
        result += [(before, each), *below.get(before, ())]
    return result
