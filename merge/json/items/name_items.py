"""Give names to the items in three versions of a list. Items with equal names are the same item.

The name of an item of base is its index, also on each side. The name of a new item is its identity
or its value, so if both sides added it, it is one item, wherever they put it. Where values repeat,
only those that both sides added at the same position are the same item.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from pyvcs.merge.json.equality import ValueKeys, all_differ, equal_values
from pyvcs.merge.json.items.free_order import has_free_order
from pyvcs.merge.json.items.match_items import (
    Ids,
    IndexMap,
    ListVersion,
    Matches,
    are_ids_from_rule,
    field_ids,
    have_different_ids,
    ids_without_repeats,
    item_ids,
    match_items,
    match_renamed,
    match_successors,
    permanent_ids,
)
from pyvcs.merge.json.items.replaced_records import maybe_replaced
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.merge.json.value_rules import ValueRule
from pyvcs.merge.sequence.matching import longest_increasing

_BEFORE_FIRST = -1
"""The start of a list, as the index of an item that all others follow."""


@dataclass(frozen=True, slots=True)
class ItemNames:
    """Which items of three lists are the same, and how far the merge can rely on that."""

    names: Sequence[Sequence[Hashable]]
    """The name of each item: one sequence for base, one for ours, and one for theirs."""
    indivisible: frozenset[Hashable] = frozenset()
    """Items whose versions may be unrelated records, so that their members must not be mixed."""
    guessed: frozenset[Hashable] = frozenset()
    """Items that no rule identifies."""
    ambiguous: frozenset[Hashable] = frozenset()
    """Items that a person has to decide about, such as a new item that may be an edited one."""
    has_ids: bool = False
    """Whether some items of base have an identity."""
    may_have_ties: bool = True
    """Whether another matching may be just as good, because items moved or repeat."""
    untraced: frozenset[Hashable] = frozenset()
    """Ambiguous records that may only seem to be deleted, replaced or new, as after a migration."""
    replacements: frozenset[Hashable] = frozenset()
    """The first new item of each side, if both may replace one item, and yet both stay."""
    has_free_order: bool = False
    """Whether the order of the items that the sides insert at one position is no conflict."""
    has_free_moves: bool = False
    """Whether, in a free order, it is no conflict that the sides moved an item differently."""
    moved_and_deleted: frozenset[Hashable] = frozenset()
    """Items that one side has moved, and the other has deleted. They stay, and are in conflict."""
    may_guess: bool = True
    """Whether the merge may assume something. Under `strict`, it has to ask."""

    def without_guesses(self) -> ItemNames:
        """Return a copy with which a merge asks wherever it would assume something."""
        indivisible = self.indivisible.union(self.guessed)
        return replace(
            self,
            indivisible=indivisible,
            guessed=frozenset(),
            has_free_order=False,
            may_guess=False,
        )

    def with_untraced(self, names: set[Hashable]) -> ItemNames:
        """Return a copy in which some more records are untraced, and therefore ambiguous."""
        return replace(self, ambiguous=self.ambiguous | names, untraced=self.untraced | names)


def name_items(
    versions: Sequence[list[Json]],
    rule: ValueRule,
    keys: ValueKeys,
    *,
    doubts: Collection[Hashable] = (),
) -> ItemNames:
    """Match the items of base, ours and theirs, and return their names.

    An item whose id is among the `doubts` doesn't merge inside: it may be another record now.
    """
    unique_ids = ids_without_repeats(versions, rule, keys)
    ids = unique_ids or item_ids(versions, keys, rule.identity)
    base, ours, theirs = _list_versions(versions, ids, rule)
    our_matches = _match_side(base, ours, rule, keys, opposite=theirs)
    their_matches = _match_side(base, theirs, rule, keys, opposite=ours)
    if unique_ids:
        our_matches = _with_namesakes(our_matches, base, ours, rule, keys)
        their_matches = _with_namesakes(their_matches, base, theirs, rule, keys)
    has_repeats = any(_has_repeats(version, keys) for version in (base, ours, theirs))
    if not has_repeats and (our_matches.replaced or their_matches.replaced):
        our_matches, their_matches = (
            _without_twins(our_matches, ours, _added_once(theirs, their_matches, keys), keys),
            _without_twins(their_matches, theirs, _added_once(ours, our_matches, keys), keys),
        )
    added_by_both = _added_once(ours, our_matches, keys) & _added_once(theirs, their_matches, keys)
    base_names = range(len(base.items))
    our_names = _names(ours, our_matches, added_by_both, keys)
    their_names = _names(theirs, their_matches, added_by_both, keys)
    our_items = dict(zip(our_names, ours.items, strict=True))
    their_items = dict(zip(their_names, theirs.items, strict=True))

    guessed = _guessed_items(base, ours, our_names, rule, keys)
    guessed |= _guessed_items(base, theirs, their_names, rule, keys)
    indivisible: set[Hashable] = set()
    if unique_ids:  # As in a table, a record whose id repeats merges as a whole.
        indivisible.update(guessed)
    elif not rule.same_records:
        indivisible.update(name for name in base_names if base.ids[name] in doubts)
        indivisible.update(_replaced_items(base, ours, our_matches))
        indivisible.update(_replaced_items(base, theirs, their_matches))
        if base.texts is None:
            indivisible.update(maybe_replaced(keys, base=base, ours=our_items, theirs=their_items))
    if base.texts is None:
        indivisible.update(("new", fingerprint) for fingerprint in added_by_both)

    ambiguous: set[Hashable] = set()
    if rule.identity is None:
        ambiguous.update(_possible_edits(base.items, keys, side=our_items, opposite=their_names))
        ambiguous.update(_possible_edits(base.items, keys, side=their_items, opposite=our_names))
    has_all_ids = base.texts is None and None not in (*base.ids, *ours.ids, *theirs.ids)
    if rule.identity is None and not has_all_ids:  # A new id never equals an edited record's.
        ambiguous.update(_shared_edits(base.items, keys, side=our_items, opposite=their_items))
        ambiguous.update(_shared_edits(base.items, keys, side=their_items, opposite=our_items))

    untraced = {
        *_disputed_untraced(base.items, our_matches, rule, side=our_items, opposite=their_items),
        *_disputed_untraced(base.items, their_matches, rule, side=their_items, opposite=our_items),
    }

    return ItemNames(
        [base_names, our_names, their_names],
        indivisible=frozenset(indivisible),
        guessed=frozenset(guessed - indivisible),
        ambiguous=frozenset(ambiguous | untraced),
        has_ids=any(item_id is not None for item_id in base.ids),
        may_have_ties=has_repeats or _has_moves(our_names) or _has_moves(their_names),
        untraced=frozenset(untraced),
        has_free_order=has_free_order(versions, rule, keys),
    )


def _with_namesakes(
    matches: Matches, base: ListVersion, side: ListVersion, rule: ValueRule, keys: ValueKeys
) -> Matches:
    """Take a side's new records with a repeated id for edits of the missing ones, in their order.

    Otherwise, two different edits of such a record could both stay, as two new records.
    """
    assert isinstance(rule.identity, str | tuple)
    matched = matches.same | matches.replaced
    kept = set(matched.values())
    missing: defaultdict[Hashable, list[int]] = defaultdict(list)
    for old, old_id in enumerate(field_ids(base.items, rule.identity, keys)):
        if old_id is not None and old not in kept:
            missing[old_id].append(old)
    edited = {
        new: missing[new_id].pop(0)
        for new, new_id in enumerate(field_ids(side.items, rule.identity, keys))
        if new not in matched and missing[new_id]
    }
    return replace(matches, replaced=matches.replaced | edited)


def _without_twins(
    matches: Matches, side: ListVersion, added: set[Hashable], keys: ValueKeys
) -> Matches:
    """Take an item for new if the opposite side has `added` it, whatever was in its position."""
    pairs = matches.replaced.items()
    replaced = {new: old for new, old in pairs if _fingerprint(side, new, keys) not in added}
    return replace(matches, replaced=replaced)


def _list_versions(
    versions: Sequence[list[Json]], ids: Sequence[Ids], rule: ValueRule
) -> list[ListVersion]:
    """Return the lists with the identities of their items, and with texts if all items have one."""
    if rule.content:
        texts = [item_texts(items, rule.content) for items in versions]
        if None not in texts:
            return list(map(ListVersion, versions, ids, texts))
    return list(map(ListVersion, versions, ids))


def item_texts(items: Sequence[Json], fields: Sequence[str]) -> list[str] | None:
    """Return the text of each item in the first field that it has; None if an item has none."""
    texts: list[str] = []
    for item in items:
        if not isinstance(item, dict):
            return None
        text = next((item[field] for field in fields if field in item), None)
        if isinstance(text, list) and all(isinstance(line, str) for line in text):
            text = "".join(map(str, text))
        if not isinstance(text, str):
            return None
        texts.append(text)
    return texts


def _match_side(
    base: ListVersion, side: ListVersion, rule: ValueRule, keys: ValueKeys, *, opposite: ListVersion
) -> Matches:
    """Match a side with base. An item with another identity is no replacement, but a new item.

    If the two were one item in conflict, taking one side would lose the item of the other. The
    exception is a record that got another name, while the `opposite` side edited, renamed or
    deleted it: a person has to say whether it is still the same record.

    A Kubernetes object also replaces the one whose position it took, if the opposite side left that
    one alone. As a new item, it would be sorted among the opposite side's new ones without a
    conflict, and a renamed Deployment could end up before its Namespace.
    """
    matches = match_items(base, side, keys, in_place=rule.has_positions)
    if base.texts is not None:
        return matches  # These items are known by their texts, whatever their identities are.
    declared = _declared_items(base, rule, keys)
    opposite_by_id = dict(zip(opposite.ids, opposite.items, strict=True))

    def may_be_one_item(new: int, old: int) -> bool:
        if base.ids[old] is None or side.ids[new] is None:
            return True
        if old in declared or side.ids[new] in opposite_by_id:
            return False
        return not equal_values(base.items[old], opposite_by_id.get(base.ids[old]))

    def is_undisputed(new: int, old: int) -> bool:
        if base.ids[old] is None or side.ids[new] is None:
            return False
        is_left_alone = equal_values(base.items[old], opposite_by_id.get(base.ids[old]))
        return is_left_alone and side.ids[new] not in opposite_by_id

    def without_other_ids(pairs: IndexMap) -> IndexMap:
        # If one id repeats, the whole list matches by names or similarity. Its ids still count.
        return {
            new: old
            for new, old in pairs.items()
            if base.items[old] is side.items[new]
            or old in declared
            or not have_different_ids(base.items[old], side.items[new], keys)
        }

    pairs = matches.replaced | match_renamed(base, side, keys, matches.same | matches.replaced)
    replaced = {new: old for new, old in pairs.items() if may_be_one_item(new, old)}
    if rule.has_positions:
        successors = match_successors(base, side, keys, matches.same | replaced)
        replaced |= {new: old for new, old in successors.items() if is_undisputed(new, old)}
    return Matches(without_other_ids(matches.same), without_other_ids(replaced), matches.untraced)


def _declared_items(base: ListVersion, rule: ValueRule, keys: ValueKeys) -> set[int]:
    """Return the names of the items of base that the rule's `identity` identifies."""
    if not are_ids_from_rule(base, rule.identity, keys):
        return set()
    return {name for name, item_id in enumerate(base.ids) if item_id is not None}


def _guessed_items(
    base: ListVersion,
    side: ListVersion,
    names: Sequence[Hashable],
    rule: ValueRule,
    keys: ValueKeys,
) -> set[Hashable]:
    """Return the `names` of a side, except those that match base by the rule's `identity`."""
    declared: dict[Hashable, int] = {
        base.ids[name]: name for name in _declared_items(base, rule, keys)
    }
    return {
        name for name, item_id in zip(names, side.ids, strict=True) if declared.get(item_id) != name
    }


def _replaced_items(base: ListVersion, side: ListVersion, matches: Matches) -> Iterator[int]:
    """Yield the names of the items of base that a side has replaced."""
    for index, base_index in matches.replaced.items():
        only_got_an_identity = base.ids[base_index] is None and side.ids[index] is not None
        if not only_got_an_identity:
            yield base_index


def _fingerprint(side: ListVersion, index: int, keys: ValueKeys) -> Hashable:
    """Return what a new item is recognized by: its text, or else its identity, or its value."""
    if side.texts is not None:
        return side.texts[index]
    if side.ids[index] is not None:
        return "id", side.ids[index]
    return keys.of(side.items[index])


def _added_once(side: ListVersion, matches: Matches, keys: ValueKeys) -> set[Hashable]:
    """Return the fingerprints of the items that a side added exactly once."""
    matched = matches.same | matches.replaced
    added = (index for index in range(len(side.items)) if index not in matched)
    counts = Counter(_fingerprint(side, index, keys) for index in added)
    return {fingerprint for fingerprint, times in counts.items() if times == 1}


def _names(
    side: ListVersion, matches: Matches, added_by_both: set[Hashable], keys: ValueKeys
) -> list[Hashable]:
    """Return the names of the items of one side."""
    base_indices = matches.same | matches.replaced
    names: list[Hashable] = []
    anchor = _BEFORE_FIRST  # The item of base that the next new item follows.
    occurrences: Counter[Hashable] = Counter()
    for index in range(len(side.items)):
        if index in base_indices:
            anchor = base_indices[index]
            names.append(anchor)
            continue
        fingerprint = _fingerprint(side, index, keys)
        if fingerprint in added_by_both:
            names.append(("new", fingerprint))
        else:
            names.append(("new", fingerprint, anchor, occurrences[anchor, fingerprint]))
            occurrences[anchor, fingerprint] += 1
    return names


def _disputed_untraced(
    base: Sequence[Json],
    matches: Matches,
    rule: ValueRule,
    *,
    side: Mapping[Hashable, Json],
    opposite: Mapping[Hashable, Json],
) -> set[Hashable]:
    """Return the names of a side's untraced records, where it matters which of them is which.

    It matters in a group if the opposite side has edited, deleted or moved one of its old records.
    If both sides have dropped them all, it only matters if their new records outnumber the old
    ones: some of the new ones may then be two forms of one record.
    """
    if not matches.untraced:
        return set()
    names = list(side)
    left_in_place = _left_in_place(opposite) if rule.has_positions else opposite.keys()
    added_by_opposite = sum(1 for name in opposite if not isinstance(name, int))

    def has_two_changes(name: int) -> bool:
        return all_differ(base[name], side.get(name, ABSENT), opposite.get(name, ABSENT))

    def is_disputed(old: set[int], new: set[Hashable]) -> bool:
        if any(map(has_two_changes, old)):
            return True
        own = [name for name in new if not equal_values(side[name], opposite.get(name, ABSENT))]
        if not own:
            return False  # Both sides made the same change.
        if not any(name in opposite for name in old):
            return len(own) + added_by_opposite > len(old)
        return any(name not in side and name not in left_in_place for name in old)

    disputed: set[Hashable] = set()
    for group in matches.untraced:
        old, new = set(group.old), {names[index] for index in group.new}
        if is_disputed(old, new):
            disputed |= old | new
    return disputed


def _left_in_place(names: Iterable[Hashable]) -> set[int]:
    """Return the names of the items of base that a side has neither deleted nor moved."""
    indices = _base_indices(names)
    return {indices[position] for position in longest_increasing(indices)}


def _possible_edits(
    base: Sequence[Json],
    keys: ValueKeys,
    *,
    side: Mapping[Hashable, Json],
    opposite: Sequence[Hashable],
) -> Iterator[Hashable]:
    """Yield the names of new items that may really be edited ones, and of their possible originals.

    A new item in the position of a deleted one may be that item, rewritten. This only matters if
    the opposite side deleted or moved it: an edit would then conflict, or have to move along.
    A record with a new id is never an edit of a record with another one.
    """
    deleted = set(range(len(base))).difference(side)
    if not deleted:
        return
    deleted_ids = {name: permanent_ids(base[name], keys) for name in deleted}
    known_ids = {field_and_id for ids in deleted_ids.values() for field_and_id in ids.items()}
    opposite_names = set(opposite)
    left_in_place = _left_in_place(opposite)

    def originals_after(anchor: int) -> list[int]:
        """Return the deleted items right after one, unless `opposite` left them all in place."""
        end = anchor + 1
        while end in deleted:
            end += 1
        run = list(range(anchor + 1, end))
        # Ann swaps the rows a and b, while Bob edits a and deletes b. Only one row counts as moved,
        # but both are in dispute. Otherwise, taking her side would lose the other one.
        return [] if left_in_place.issuperset(run) else run

    def has_new_id(item: Json) -> bool:
        ids = permanent_ids(item, keys)
        return bool(ids) and known_ids.isdisjoint(ids.items())

    for anchor, new_names in _new_items_by_anchor(side).items():
        originals = originals_after(anchor)
        without_ids = [name for name in originals if not deleted_ids[name]]
        only_here = [name for name in new_names if name not in opposite_names] if originals else []
        with_new_id = {name for name in only_here if has_new_id(side[name])}
        others = set(only_here) - with_new_id
        for names, candidates in (with_new_id, without_ids), (others, originals):
            if names and candidates:
                yield from names
                yield from candidates


def _new_items_by_anchor(names: Iterable[Hashable]) -> dict[int, list[Hashable]]:
    """Return the names of the new items of a side, by the item of base that they follow."""
    new_names: dict[int, list[Hashable]] = {}
    anchor = _BEFORE_FIRST
    for name in names:
        if isinstance(name, int):  # An item of base is named by its index there.
            anchor = name
        else:
            new_names.setdefault(anchor, []).append(name)
    return new_names


def _shared_edits(
    base: Sequence[Json],
    keys: ValueKeys,
    *,
    side: Mapping[Hashable, Json],
    opposite: Mapping[Hashable, Json],
) -> Iterator[Hashable]:
    """Yield the names of new items that equal an edit of the opposite side, and of the edited ones.

    Both sides may have made that edit. The item that looks like the old one is then the new one,
    and must not be edited, too.
    """
    added = {
        keys.of(item): name
        for name, item in side.items()
        if not isinstance(name, int) and name not in opposite
    }
    if not added:
        return
    for name, old in enumerate(base):
        if name in side and name in opposite and not equal_values(old, opposite[name]):
            edited = keys.of(opposite[name])
            if edited in added and edited != keys.of(side[name]):
                # Both sides drop "--slow" from a command, and Ann also appends the full command.
                # That looks like a move, so Bob's edit would drop "--slow" from it, too.
                yield name
                yield added[edited]


def _base_indices(names: Iterable[Hashable]) -> list[int]:
    """Return the names of those items that come from base."""
    return [name for name in names if isinstance(name, int)]


def _has_moves(names: Sequence[Hashable]) -> bool:
    indices = _base_indices(names)
    return indices != sorted(indices)


def _has_repeats(version: ListVersion, keys: ValueKeys) -> bool:
    """Return whether a version has two equal items without an identity."""
    indices = version.without_id(range(len(version.items)))
    distinct_values = {keys.of(version.values[index]) for index in indices}
    return len(distinct_values) < len(indices)
