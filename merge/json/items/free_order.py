"""Keep all records or distinct strings that two sides add at one position, without asking.

Idea.        `merge_order` keeps all items, and reports where their order is open: where both sides
             inserted items, or moved one. As in a table, that alone is no conflict. We accept the
             order, and sort the new items like those around them. You are only asked about
             look-alikes (see lookalikes.py), and in the cases that `_needs_a_person` lists.
Invariant.   Only the order changes, and it doesn't depend on which side is ours.
Cost.        Linear in the size of the list, if it has an open order.
Not handled. Lists in which the first match wins: they need the rule `ordered`.
"""

import re
from collections import Counter
from collections.abc import Collection, Hashable, Mapping, Sequence
from itertools import pairwise
from typing import NamedTuple, cast

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.lookalikes import MIN_RECORDS, Lookalikes, field_texts
from pyvcs.merge.json.items.match_items import PERMANENT_IDS, field_ids, qualified_name
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import Path, ValueRule
from pyvcs.merge.sequence.merge_order import (
    MergedOrder,
    OrderConflict,
    has_three_orders,
    orders_differ,
)
from pyvcs.merge.sequence.sort_order import CONTEXT, Row, find_order

type _Items = Mapping[Hashable, Json]
"""The items of one version of a list, by their names."""

type _Run = OrderConflict[Hashable]
"""A stretch of the merged list whose order is open."""

_COMMAND = re.compile("args|argv|cmd|command|entrypoint", re.ASCII | re.IGNORECASE)
_STEPS = re.compile("steps", re.ASCII | re.IGNORECASE)
_MIN_SORTED_KEYS = 4
"""Fewer keys, such as the fields of a small record, are often in some order by chance."""


class SettledOrder(NamedTuple):
    """An order with the conflicts that remain, and the names of the new items that look alike.

    `assumed` has one item of each stretch whose order was open, and is now settled.
    `moved` has one instead if the sides moved the items of that stretch in different ways.
    """

    order: MergedOrder[Hashable]
    lookalikes: frozenset[Hashable] = frozenset()
    assumed: Collection[Hashable] = ()
    moved: Collection[Hashable] = ()


def has_free_order(versions: Sequence[list[Json]], rule: ValueRule, keys: ValueKeys) -> bool:
    """Return whether lists have only records, whose order no person has to confirm."""
    if rule.ordered or rule.content:  # The cells of a notebook have `content`.
        return False
    # Among other values, as in `["error", {"max": 3}]`, an object may be an argument.
    if all(isinstance(item, dict) for items in versions for item in items):
        return True
    return all(have_ids(items, rule, keys) for items in versions)


def is_a_sequence(path: Path) -> bool:
    """Return whether the key of a list says that its items run in order."""
    return is_a_command(path) or bool(_STEPS.fullmatch(_last_key(path)))


def is_a_command(path: Path) -> bool:
    """Return whether the key of a list says that its items are words that depend on each other."""
    return bool(_COMMAND.fullmatch(_last_key(path)))


def _last_key(path: Path) -> str:
    return str(path[-1]).rpartition(".")[2] if path else ""  # In TOML, a key has dots.


def have_ids(records: Sequence[Json], rule: ValueRule, keys: ValueKeys) -> bool:
    """Return whether each record has its own id: a rule's, a permanent or a Kubernetes one."""
    if callable(rule.identity):
        columns = rule.identity([records])
    elif rule.identity is not None:
        columns = [field_ids(records, rule.identity, keys)]
    else:
        columns = [field_ids(records, field, keys) for field in PERMANENT_IDS]
        columns.append(list(map(qualified_name, records)))
    return any(None not in ids and len(set(ids)) == len(ids) for ids in columns)


def settle_order(
    order: MergedOrder[Hashable],
    versions: Sequence[_Items],
    rule: ValueRule,
    *,
    has_free_moves: bool,
) -> SettledOrder:
    """Settle the open stretches of a free order, as far as no person has to look at them.

    `versions` are the items of base, ours and theirs. If the list `has_free_moves`, it is no
    conflict that the sides moved an item differently.

    >>> from pyvcs.merge import merge_json
    >>> a, b, c, d, e = ({"city": city} for city in "abcde")
    >>> merge_json(base=[a, e], ours=[a, b, d, e], theirs=[a, c, e]).value == [a, b, c, d, e]
    True
    """
    index_of = {name: index for index, name in enumerate(order.items)}
    additions = _Additions(versions, rule)
    names = list(order.items)
    conflicts = []
    lookalikes: set[Hashable] = set()
    assumed = set()
    for run in order.conflicts:
        if _needs_a_person(run, additions, rule, kept=index_of, has_free_moves=has_free_moves):
            conflicts.append(run)
            continue
        lookalikes |= additions.lookalikes(run)
        ours = [index_of[name] for name in run.ours if name in index_of]
        theirs = [index_of[name] for name in run.theirs if name in index_of]
        indices = sorted({*ours, *theirs})
        if not run.base:  # A record that moved, or replaced another one, keeps its place.
            _sort_like_neighbours(names, indices, versions)
        is_asked_about = lookalikes.issuperset(names[index] for index in indices)
        if orders_differ(ours, theirs) and not is_asked_about:
            assumed.add(first_of_one_side([names[index] for index in indices], run))
    return SettledOrder(MergedOrder(tuple(names), tuple(conflicts)), frozenset(lookalikes), assumed)


def first_of_one_side(names: Sequence[Hashable], run: _Run) -> Hashable:
    """Return the first of a run's merged `names` that only one side has, or else the first."""
    own = set(run.ours).symmetric_difference(run.theirs)
    return next((name for name in names if name in own), names[0])


class _Additions:
    """Answers questions about the items that the sides have added in a run."""

    def __init__(self, versions: Sequence[_Items], rule: ValueRule) -> None:
        self._base, self._ours, self._theirs = versions
        self._rule = rule
        self._lookalikes = Lookalikes(ours=self._ours, theirs=self._theirs)

    def lookalikes(self, run: _Run) -> set[Hashable]:
        """Return the names of the look-alikes. Records with different ids are different things."""
        ours, theirs = self._own(run)
        return set() if self._have_ids(run) else self._lookalikes.among(ours=ours, theirs=theirs)

    def have_an_equal_item_that_may_be_two(self, run: _Run) -> bool:
        """Return whether both sides added an item of which a list can well have two.

        The merge has it once, but two equal purchases, or the cleanups of two steps, may both be
        meant.
        """
        new = (name for name in run.ours if name not in self._base)
        equal = (self._ours[name] for name in new if name in self._ours and name in self._theirs)
        return not all(map(self._is_identified, equal))

    def lack_ids_of_their_format(self, run: _Run) -> bool:
        """Return whether a built-in rule gives some no id, as it does where their order matters."""
        return callable(self._rule.identity) and not self._have_ids(run)

    def _own(self, run: _Run) -> tuple[list[Hashable], list[Hashable]]:
        """Return the names that only ours has added, and those that only theirs has."""
        new = set(run.ours).symmetric_difference(run.theirs).difference(self._base)
        ours = [name for name in run.ours if name in new]
        theirs = [name for name in run.theirs if name in new]
        return ours, theirs

    def _have_ids(self, run: _Run) -> bool:
        ours, theirs = self._own(run)
        records = [self._ours[name] for name in ours] + [self._theirs[name] for name in theirs]
        return have_ids(records, self._rule, ValueKeys())

    def _is_identified(self, item: Json) -> bool:
        has_id = have_ids([item], self._rule, ValueKeys())
        return has_id or self._lookalikes.has_identifying_value(item)


def _needs_a_person(
    run: _Run,
    additions: _Additions,
    rule: ValueRule,
    *,
    kept: Collection[Hashable],
    has_free_moves: bool,
) -> bool:
    """Return whether a run stays a conflict of order. `kept` are the names of the merged items."""
    if not has_free_moves and has_three_orders((run.base, run.ours, run.theirs)):
        return True
    # On a board, a card that arrives doesn't replace the card that has left.
    if not rule.moves and _may_depend_on_a_replacement(run, kept):
        return True
    if additions.have_an_equal_item_that_may_be_two(run):
        return True
    return additions.lack_ids_of_their_format(run)


def _may_depend_on_a_replacement(run: _Run, kept: Collection[Hashable]) -> bool:
    """Return whether the place of a new item depends on whether it replaces a deleted one."""
    if not {*run.ours, *run.theirs}.issuperset(run.base):
        return True  # Both sides deleted a record, so both new ones may replace it.
    return _adds_among_deleted(run.ours, kept) or _adds_among_deleted(run.theirs, kept)


def _adds_among_deleted(side: Sequence[Hashable], kept: Collection[Hashable]) -> bool:
    """Return whether a side put a record between two that the other side deleted or replaced.

    Ann renames the steps `build` and `deploy`, and Bob adds a check between them. Her new steps
    stay together, so his check would run too early or too late.
    """
    deleted = [index for index, name in enumerate(side) if name not in kept]
    return any(later - earlier > 1 for earlier, later in pairwise(deleted))


def sorted_keys(order: MergedOrder[str], versions: Sequence[Collection[str]]) -> list[str]:
    """Return the keys of a merged object. Where both sides added some, sorted keys stay sorted.

    `versions` are the keys of base, ours and theirs.
    """
    keys: list[Hashable] = list(order.items)
    runs = [run for run in order.conflicts if not run.base]
    if runs and len(versions[0]) >= _MIN_SORTED_KEYS:
        index_of = {key: index for index, key in enumerate(keys)}
        items: list[_Items] = [{key: key for key in version} for version in versions]
        for run in runs:
            indices = sorted({index_of[key] for key in run.ours + run.theirs})
            _sort_like_neighbours(keys, indices, items)
    return cast("list[str]", keys)


def _sort_like_neighbours(
    names: list[Hashable], indices: Sequence[int], versions: Sequence[_Items]
) -> None:
    """Sort the names at some indices in place, if the items there are sorted in all versions.

    Ann appends `cd docs` and `make`, and Bob `cd web` and `npm ci`. Both runs are sorted, but only
    by chance. So we never tear a run apart unless each side has enough values to show an order,
    and never among the options of a command.
    """
    near = names[max(0, indices[0] - CONTEXT) : indices[-1] + 1 + CONTEXT]
    near_items = [{name: items[name] for name in near if name in items} for items in versions]
    if any(is_option(item) for items in near_items for item in items.values()):
        return
    base, *sides = as_tables(near_items)
    order = find_order(list(base.values()), [list(side.values()) for side in sides])

    def shows_an_order(side: Mapping[Hashable, Row]) -> bool:
        return len({tuple(order.key(row)) for row in side.values()}) >= MIN_RECORDS

    run = [names[index] for index in indices]
    may_tear_a_run = len(run) > len(sides)
    if may_tear_a_run and not all(map(shows_an_order, sides)):
        return
    # Both sides may have an item, in two versions. Take the greater, whichever side is ours.
    rows = {name: max(side[name] for side in sides if name in side) for name in run}
    ranks = {name: order.key(row) for name, row in rows.items()}
    if all(ranks.values()):
        for index, name in zip(indices, sorted(run, key=ranks.__getitem__), strict=True):
            names[index] = name


def is_option(item: Json) -> bool:
    """Return whether an item is an option of a command, so that the next one may be its value."""
    return isinstance(item, str) and item.startswith("-")


def as_tables(versions: Sequence[_Items]) -> list[dict[Hashable, Row]]:
    """Return the items of each version as rows, with a column for each field that most have."""
    tables = [{name: dict(field_texts(item)) for name, item in each.items()} for each in versions]
    records = [record for table in tables for record in table.values()]
    counts = Counter(field for record in records for field in record)
    fields = sorted(field for field, count in counts.items() if 2 * count > len(records))
    return [
        {
            name: tuple(record.get(field, "").encode(errors="surrogatepass") for field in fields)
            for name, record in table.items()
        }
        for table in tables
    ]
