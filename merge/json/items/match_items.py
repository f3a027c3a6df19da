"""Match the items of two versions of a list: which item in `after` was which item in `before`?

Idea.        Items with an identity, such as an `id`, match by it, wherever they moved. Others match
             if they are equal: first in order, like lines in a diff, then those that have moved.
             The remaining items were edited. Match records that keep half of the strings that are
             unique in their list. Then match similar items: first within each *gap* between
             matched items, if the pair is unambiguous or kept its position; then anywhere. Finally,
             an item at the position of another one has replaced it.
Invariant.   No item matches two others. Items with different identities are never the `same`.
Cost.        A diff, and SimilarItems between two matches.
Result.      Matches: the `same` items merge inside, `replaced` ones only as a whole. Records that
             could still pair in several ways are `untraced`, even if their positions pair them.
Source.      Matching in order is Myers' diff.
Not handled. Items that got another identity, and were also moved or edited.
"""

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple, cast

from pyvcs.merge.json.check_value import is_python_scalar
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.similar_items import SimilarItems
from pyvcs.merge.json.items.unique_strings import match_by_strings
from pyvcs.merge.json.pointer import split_pointer
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import ITEM_ITSELF, ItemIdentity, ValueRule
from pyvcs.merge.sequence.matching import interned, matched_runs

type IndexMap = dict[int, int]
"""Maps the index of an item in `after` to the index of its match in `before`."""

type Ids = Sequence[Hashable | None]
"""The identity of each item in a version, or None if it has none."""

PERMANENT_IDS = ("id", "_id", "@id", "uuid", "guid")
"""Fields that, unlike a name, never change: with another value, it is another record."""

ID_FIELDS = (*PERMANENT_IDS, "key", "name")
"""Fields that may identify the items of a list; the first one that does is used."""


@dataclass(frozen=True, slots=True)
class ListVersion:
    """The items of one version, with their identities, and the texts that identify them, if any."""

    items: Sequence[Json]
    ids: Ids
    texts: Sequence[str] | None = None

    @property
    def values(self) -> Sequence[Json]:
        """The text of each item, or the whole items, for comparisons."""
        return self.items if self.texts is None else self.texts

    def without_id(self, indices: Sequence[int]) -> list[int]:
        """Return the items that are not identified by an identity."""
        return [index for index in indices if self.texts is not None or self.ids[index] is None]


class Unmatched(NamedTuple):
    """The indices of items that have no match yet: `old` into `before`, and `new` into `after`."""

    old: Sequence[int]
    new: Sequence[int]

    @property
    def max_pairs(self) -> int:
        """How many matches there could be among these items."""
        return min(len(self.old), len(self.new))

    def without(self, matches: IndexMap) -> Unmatched:
        """Return the items that remain after some more matches."""
        matched_old = set(matches.values())
        return Unmatched(
            old=[index for index in self.old if index not in matched_old],
            new=[index for index in self.new if index not in matches],
        )

    def gaps(self, matches: IndexMap) -> Iterator[Unmatched]:
        """Yield the runs of old and new items that follow the same match, or begin both lists."""
        old_runs = _consecutive_runs(self.old)
        for new_start, new_run in _consecutive_runs(self.new).items():
            old_predecessor = matches.get(new_start - 1)
            old_start = 0 if old_predecessor is None else old_predecessor + 1
            if old_start in old_runs:
                yield Unmatched(old_runs[old_start], new_run)


@dataclass(frozen=True, slots=True)
class Matches:
    """The items that are surely the `same` in two versions, and those that `replaced` another."""

    same: IndexMap
    replaced: IndexMap
    untraced: Sequence[Unmatched] = ()
    """Groups of old and new records. Any new one may be an edit of any old one in its group."""


def match_lists(
    before: Sequence[Json],
    after: Sequence[Json],
    keys: ValueKeys,
    identity: ItemIdentity | None = None,
) -> IndexMap:
    """Map the index of each item in `after` to its index in `before`. New items are left out.

    >>> match_lists([{"id": 1}, {"id": 2}], [{"id": 2, "done": True}], ValueKeys())
    {0: 1}
    """
    old_ids, new_ids = item_ids([before, after], keys, identity)
    matches = match_items(ListVersion(before, old_ids), ListVersion(after, new_ids), keys)
    return matches.same | matches.replaced


def match_for_layout(before: Sequence[Json], after: Sequence[Json], keys: ValueKeys) -> IndexMap:
    """Match as `match_lists` does, but also follow renamed and edited Kubernetes objects."""
    old, new = map(ListVersion, (before, after), item_ids([before, after], keys))
    matched = match_lists(before, after, keys)
    return matched | match_successors(old, new, keys, matched)


def match_items(
    before: ListVersion, after: ListVersion, keys: ValueKeys, *, in_place: bool = True
) -> Matches:
    """Match items by identity, equality and similarity; with `in_place`, finally by position."""
    all_items = Unmatched(range(len(before.items)), range(len(after.items)))
    same = match_evident(before, after, keys)
    if len(same) < all_items.max_pairs:
        same |= _match_unique_strings(before, after, keys, same)
    if len(same) == all_items.max_pairs:
        return Matches(same, replaced={})

    similar = SimilarItems(before.values, after.values, keys)
    unmatched = all_items.without(same)
    edited: IndexMap = {}
    for gap in unmatched.gaps(same):
        edited |= _match_edited(similar, before.without_id(gap.old), after.without_id(gap.new))
    same |= edited

    unmatched = unmatched.without(edited)
    replaced = similar.match(before.without_id(unmatched.old), after.without_id(unmatched.new))
    # A single unique string is too little for a merge, but as two records, they could both stay.
    replaced |= _match_unique_strings(before, after, keys, same | replaced, trusts_one=True)
    groups = [unmatched.without(replaced)]
    if in_place:
        in_gaps, groups = _match_gaps(before, after, keys, similar, by_content=same | replaced)
        replaced |= in_gaps
    groups = [_may_pair(before, after, group) for group in groups]
    untraced = [group for group in groups if _looks_rewritten(before, after, similar, group)]
    return Matches(same, replaced, untraced)


def match_evident(before: ListVersion, after: ListVersion, keys: ValueKeys) -> IndexMap:
    """Match items by identity and equality. `match_items` only adds to these matches."""
    all_items = Unmatched(range(len(before.items)), range(len(after.items)))
    same = _match_identities(before, after)
    if len(same) < all_items.max_pairs:
        same |= _match_equal(before, after, keys, all_items.without(same))
    return same


def _match_gaps(
    before: ListVersion,
    after: ListVersion,
    keys: ValueKeys,
    similar: SimilarItems,
    *,
    by_content: IndexMap,
) -> tuple[IndexMap, list[Unmatched]]:
    """Match the items between those that match `by_content`.

    Also returns the items that only their position matches, or nothing, in groups that may pair.
    """
    unmatched = Unmatched(range(len(before.items)), range(len(after.items))).without(by_content)
    gaps = list(unmatched.gaps(by_content))
    replaced: IndexMap = {}
    sure: IndexMap = {}
    likely: IndexMap = {}
    for gap in gaps:
        old, new = before.without_id(gap.old), after.without_id(gap.new)
        # An edit leaves only half of {"item": "milk", "n": 1}, so less is enough in its gap.
        alike = similar.match(old, new, percent=25, rival_percent=25)
        pairs = _match_in_place(before, after, keys, gap) or alike
        replaced |= pairs
        # A position alone proves nothing: one deletion and one insertion shift all between.
        confirmed = dict(pairs.items() & alike.items())
        if not new or not any(is_record(before.items[index]) for index in old):
            sure |= pairs  # They are equal except for an identity, or the rows of a matrix.
        elif 2 * len(confirmed) > min(len(old), len(new)):  # Fewer may be alike by chance.
            likely |= confirmed

    traced = sure | likely
    left = _may_pair(before, after, unmatched.without(traced))
    old_order = [by_content[new] for new in sorted(by_content)]
    # If only a few records match by content, they may have kept their order by chance.
    if old_order != sorted(old_order) or _is_most_of(before, left):
        return replaced, [unmatched.without(sure)]
    groups = [gap.without({new: traced[new] for new in gap.new if new in traced}) for gap in gaps]
    # If a migration gathers its records, one gap has too many new ones, and another too many old.
    may_have_moved = sum(group.max_pairs for group in groups) < left.max_pairs
    if may_have_moved and _have_other_fields(before, after, left):
        return replaced, [left]
    return replaced, groups


def _looks_rewritten(
    before: ListVersion, after: ListVersion, similar: SimilarItems, group: Unmatched
) -> bool:
    """Return whether the new records of a group may be its old ones, in more than one way.

    If Ann deletes two tasks from a long list and adds two others, nothing suggests that. It is
    different if they have other fields, are most of the list, or are similar but have rivals.
    """
    if len(group.old) * len(group.new) < 2:
        return False
    if _have_other_fields(before, after, group) or _is_most_of(before, group):
        return True
    return similar.are_alike(group.old, group.new)


def _have_other_fields(before: ListVersion, after: ListVersion, group: Unmatched) -> bool:
    """Return whether a group has several old and new records, and none of the same shape."""
    old_shapes = {_shape(before.values[index]) for index in group.old}
    new_shapes = {_shape(after.values[index]) for index in group.new}
    return group.max_pairs > 1 and old_shapes.isdisjoint(new_shapes)


def _is_most_of(version: ListVersion, group: Unmatched) -> bool:
    """Return whether a group could have several pairs, which are more than half of a list."""
    return group.max_pairs > 1 and 2 * group.max_pairs > len(version.items)


def _shape(item: Json) -> Hashable:
    """Return the fields of an object, or the length of a row."""
    if isinstance(item, dict):
        return frozenset(item)
    return len(item) if isinstance(item, list) else None


def _may_pair(before: ListVersion, after: ListVersion, group: Unmatched) -> Unmatched:
    """Return the objects and rows of a group that may be one of its other version."""
    old = [index for index in group.old if isinstance(before.items[index], (dict, list))]
    new = [index for index in group.new if isinstance(after.items[index], (dict, list))]
    # Identities only tell two items apart if both have one.
    old_without_id, new_without_id = before.without_id(old), after.without_id(new)
    return Unmatched(
        old=old if new_without_id else old_without_id,
        new=new if old_without_id else new_without_id,
    )


def is_record(item: Json) -> bool:
    """Return whether an item is an object, or a list with a string or boolean, like a table row."""
    if isinstance(item, list):
        return any(isinstance(cell, (str, bool)) for cell in item)
    return isinstance(item, dict)


def match_renamed(
    before: ListVersion, after: ListVersion, keys: ValueKeys, matched: IndexMap
) -> IndexMap:
    """Match the similar items that are not `matched` yet, although their identities differ."""
    unmatched = Unmatched(range(len(before.items)), range(len(after.items))).without(matched)
    old = [index for index in unmatched.old if before.ids[index] is not None]
    new = [index for index in unmatched.new if after.ids[index] is not None]
    return SimilarItems(before.values, after.values, keys).match(old, new) if old and new else {}


def match_successors(
    before: ListVersion, after: ListVersion, keys: ValueKeys, matched: IndexMap
) -> IndexMap:
    """Match Kubernetes objects that aren't `matched` yet with those whose positions they took."""
    if not _has_qualified_names(before):
        return {}
    unmatched = Unmatched(range(len(before.items)), range(len(after.items))).without(matched)
    successors: IndexMap = {}
    for gap in unmatched.gaps(matched):
        successors |= _match_in_place(before, after, keys, gap)
    similar = SimilarItems(before.values, after.values, keys)
    for old, new in unmatched.without(successors).gaps(matched | successors):
        successors |= (
            zip(new, old, strict=True) if len(old) == len(new) else similar.match(old, new)
        )
    return successors


def _has_qualified_names(version: ListVersion) -> bool:
    """Return whether the identities in a list are those of Kubernetes objects."""
    for item, item_id in zip(version.items, version.ids, strict=True):
        if item_id is not None:
            return item_id == qualified_name(item)  # All identities of a list are of one sort.
    return False


def _match_identities(before: ListVersion, after: ListVersion) -> IndexMap:
    """Match the items that have the same identity."""
    old_by_id = {item_id: old for old, item_id in enumerate(before.ids) if item_id is not None}
    return {
        new: old_by_id[item_id] for new, item_id in enumerate(after.ids) if item_id in old_by_id
    }


def _match_equal(
    before: ListVersion, after: ListVersion, keys: ValueKeys, unmatched: Unmatched
) -> IndexMap:
    """Match those of the unmatched items that are equal."""
    old_values, new_values = interned(
        [keys.of(before.values[index]) for index in unmatched.old],
        [keys.of(after.values[index]) for index in unmatched.new],
    )
    pairs = _equal_pairs(old_values, new_values)
    return {unmatched.new[new]: unmatched.old[old] for new, old in pairs.items()}


def _equal_pairs(before: Sequence[int], after: Sequence[int]) -> IndexMap:
    """Match equal values: first those that a diff keeps in order, then those that moved."""
    pairs = {
        new_start + offset: old_start + offset
        for old_start, new_start, length in matched_runs(before, after)
        for offset in range(length)
    }
    unmatched = Unmatched(range(len(before)), range(len(after))).without(pairs)
    old_by_value: dict[int, list[int]] = {}
    for old in reversed(unmatched.old):  # Backwards, so that `pop` returns the first one.
        old_by_value.setdefault(before[old], []).append(old)
    for new in unmatched.new:
        if candidates := old_by_value.get(after[new]):
            pairs[new] = candidates.pop()
    return pairs


def _match_unique_strings(
    before: ListVersion,
    after: ListVersion,
    keys: ValueKeys,
    matched: IndexMap,
    *,
    trusts_one: bool = False,
) -> IndexMap:
    """Match the records without an identity that keep at least half of their unique strings.

    They have to stay in their gap between the `matched` items. Elsewhere, such a record may well
    be a new one, which its author wrote after deleting the old one.
    """
    unmatched = Unmatched(range(len(before.items)), range(len(after.items))).without(matched)
    old = before.without_id(unmatched.old)
    new = {index: after.values[index] for index in after.without_id(unmatched.new)}
    if not old or not any(isinstance(item, dict) for item in new.values()):
        return {}
    gaps = list(unmatched.gaps(matched))
    in_place: IndexMap = {}
    for gap in gaps:
        if len(gap.old) == len(gap.new):
            in_place.update(zip(gap.new, gap.old, strict=True))
    pairs = match_by_strings(
        before.values, old, new, keys, in_place=None if trusts_one else in_place
    )
    return {
        index: pairs[index]
        for gap in gaps
        for index in gap.new
        if index in pairs and gap.old[0] <= pairs[index] <= gap.old[-1]
    }


def _match_edited(similar: SimilarItems, old: Sequence[int], new: Sequence[int]) -> IndexMap:
    """Match the similar items of one gap that have no rival, or that kept their position."""
    matches = similar.match(old, new, rival_percent=25)
    if len(matches) < len(old) == len(new):
        by_similarity = similar.match(old, new).items()
        by_position = zip(new, old, strict=True)
        matches.update(by_similarity & by_position)
    return matches


def _match_in_place(
    before: ListVersion, after: ListVersion, keys: ValueKeys, gap: Unmatched
) -> IndexMap:
    """Match the new items of one gap with those that they replace.

    This needs an equal number of items without an identity, or an item that is equal except for its
    identity: it was renamed, or got one.
    """
    had_ids = any(before.ids[old] is not None for old in gap.old)
    has_ids = any(after.ids[new] is not None for new in gap.new)
    if not had_ids and not has_ids:
        if len(gap.old) != len(gap.new):
            return {}
        return dict(zip(gap.new, gap.old, strict=True))
    old_by_content = _by_unique_content(before, gap.old, keys)
    return {
        new: old_by_content[content]
        for content, new in _by_unique_content(after, gap.new, keys).items()
        if content in old_by_content
    }


def _by_unique_content(
    version: ListVersion, indices: Sequence[int], keys: ValueKeys
) -> dict[Hashable, int]:
    """Return the indices of some items by their `_content`, leaving out those that share it."""
    contents = [_content(version.items[index], version.ids[index], keys) for index in indices]
    counts = Counter(contents)
    return {
        content: index
        for content, index in zip(contents, indices, strict=True)
        if content is not None and counts[content] == 1
    }


def _content(item: Json, item_id: Hashable, keys: ValueKeys) -> Hashable:
    """Return a key for the members of an item without its identity; None if there are none."""
    if not isinstance(item, dict):
        return None
    id_field = None
    if item_id is not None:
        id_field = min((field for field in item if keys.of(item[field]) == item_id), default=None)
    members = {field: value for field, value in item.items() if field != id_field}
    is_qualified = item_id is not None and item_id == qualified_name(item)
    if isinstance(metadata := item.get("metadata"), dict) and is_qualified:
        # The kind stays, because no renaming turns a Service into a Job.
        members["metadata"] = metadata | {"namespace": None, "name": None}
    return keys.of(members) if members else None


def _consecutive_runs(indices: Sequence[int]) -> dict[int, list[int]]:
    """Return the runs of consecutive indices, by their first index."""
    runs: dict[int, list[int]] = {}
    run: list[int] = []
    for index in indices:
        if not run or index != run[-1] + 1:
            run = []
            runs[index] = run
        run.append(index)
    return runs


def item_ids(
    versions: Sequence[Sequence[Json]], keys: ValueKeys, identity: ItemIdentity | None = None
) -> list[Ids]:
    """Return the identities of the items of each version.

    An identity is the value in the first field that is different in all items of a version. In a
    rule, the field may be a pointer into the items, or several fields that identify them together.
    If no field will do, Kubernetes objects are identified by their `qualified_name`.

    >>> item_ids([[{"name": "a"}, 5], [{"name": "b"}]], ValueKeys())
    [['a', None], ['b']]
    """
    if callable(identity):
        return identity(versions)
    has_objects = any(isinstance(item, dict) for items in versions for item in items)
    if has_objects or identity == ITEM_ITSELF:
        fields = ID_FIELDS if identity is None else (identity, *ID_FIELDS)
        for columns in _candidate_ids(versions, fields, keys):
            present = [[value for value in column if value is not None] for column in columns]
            are_distinct = all(len(set(values)) == len(values) for values in present)
            if any(present) and are_distinct:
                return columns
    return [[None] * len(items) for items in versions]


def ids_without_repeats(
    versions: Sequence[Sequence[Json]], rule: ValueRule, keys: ValueKeys
) -> list[Ids] | None:
    """Return the declared ids, with None for each one that any version has twice.

    Returns None if no declared id repeats, so that `item_ids` applies.

    >>> rule = ValueRule(identity="n", is_declared=True)
    >>> ids_without_repeats([[{"n": 1}, {"n": 2}], [{"n": 1}, {"n": 1}]], rule, ValueKeys())
    [[None, 2], [None, None]]
    """
    if not rule.is_declared or not isinstance(rule.identity, (str, tuple)):
        return None
    columns = [field_ids(items, rule.identity, keys) for items in versions]
    repeated = {each for ids in columns for each, times in Counter(ids).items() if times > 1}
    if repeated <= {None}:
        return None
    return [[None if each in repeated else each for each in ids] for ids in columns]


def _candidate_ids(
    versions: Sequence[Sequence[Json]], fields: Sequence[str | tuple[str, ...]], keys: ValueKeys
) -> Iterator[list[Ids]]:
    """Yield each way to identify the items of all versions, the most reliable one first."""
    for field in fields:
        yield [field_ids(items, field, keys) for items in versions]
    yield [list(map(qualified_name, items)) for items in versions]


def identity_of(value: Json, keys: ValueKeys) -> Hashable:
    """Return the first field that may identify an object, with its key; None if it has none."""
    if isinstance(value, dict):
        for field in ID_FIELDS:
            if field not in value:
                continue
            if isinstance(value[field], (str, int)) or is_python_scalar(value[field]):
                return field, keys.of(value[field])
        if name := qualified_name(value):
            return "name", name
    return None


def card_name(card: Json, keys: ValueKeys) -> Hashable:
    """Return the identity of a card, or else its whole value."""
    return identity_of(card, keys) or keys.of(card)


def qualified_name(value: Json) -> str | None:
    """Return the kind, namespace and name of a Kubernetes object as one id; None for other values.

    >>> qualified_name({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}})
    'Service//web'
    """
    key = kubernetes_key(value)
    if not key:
        return None
    return f"{key['/kind']}/{key.get('/metadata/namespace', '')}/{key['/metadata/name']}"


def kubernetes_key(value: object) -> dict[str, Json]:
    """Return the values that identify a Kubernetes object, by their pointers; {} for other values.

    Other data has a `kind` and a `metadata.name`, too, so we require an `apiVersion`. That is no
    part of the key, because an upgrade changes it.
    """
    if not isinstance(value, dict) or "apiVersion" not in value:
        return {}
    metadata = value.get("metadata")
    if not isinstance(metadata, dict):
        return {}
    match value.get("kind"), metadata.get("namespace"), metadata.get("name"):
        case str(kind), None | "", str(name):
            return {"/kind": kind, "/metadata/name": name}
        case str(kind), str(namespace), str(name):
            return {"/kind": kind, "/metadata/namespace": namespace, "/metadata/name": name}
    return {}


def is_counted(record_id: Json) -> bool:
    """Return whether an id has only digits, so that another list may have given out the same."""
    return bytes.isdigit(str(record_id).encode(errors="replace"))


def permanent_ids(value: Json, keys: ValueKeys) -> dict[str, Hashable]:
    """Return the ids of a record by their fields, the highest-ranking one first."""
    if not isinstance(value, dict):
        return {}
    return {field: keys.of(value[field]) for field in PERMANENT_IDS if can_be_id(value.get(field))}


def have_different_ids(first: Json, second: Json, keys: ValueKeys) -> bool:
    """Return whether two records differ in the highest-ranking id that both of them have."""
    if isinstance(first, dict) and isinstance(second, dict):
        for field in PERMANENT_IDS:
            one, other = first.get(field), second.get(field)
            if type(one) is type(other) is str:  # A string is its own key.
                return one != other
            if can_be_id(one) and can_be_id(other):
                return keys.of(one) != keys.of(other)
    return False


def are_ids_from_rule(version: ListVersion, identity: ItemIdentity | None, keys: ValueKeys) -> bool:
    """Return whether a version has the identities that a rule asks for, and not guessed ones."""
    if identity is None:
        return False
    if callable(identity):
        return True
    pairs = zip(version.ids, field_ids(version.items, identity, keys), strict=True)
    return all(own is None or own == declared for own, declared in pairs)


def field_ids(items: Sequence[Json], field: str | tuple[str, ...], keys: ValueKeys) -> Ids:
    """Return what each item has in a field: a string or a number, or None.

    >>> field_ids([{"id": "a"}, "b"], "id", ValueKeys()), field_ids(["b"], ITEM_ITSELF, ValueKeys())
    (['a', None], ['b'])
    """
    if isinstance(field, tuple):
        columns = [field_ids(items, single_field, keys) for single_field in field]
        return [None if None in row else row for row in zip(*columns, strict=True)]
    if field == ITEM_ITSELF:
        items = [item if isinstance(item, dict) else {field: item} for item in items]
    if field.startswith("/"):
        *steps, field = split_pointer(field)
        for step in steps:
            items = [item.get(step) if isinstance(item, dict) else None for item in items]
    values = [item.get(field) if isinstance(item, dict) else None for item in items]
    if set(map(type, values)) <= {str, type(None)}:
        return cast("Ids", values)  # A string is its own key.
    return [keys.of(value) if can_be_id(value) else None for value in values]


def id_members(item: object) -> dict[str, Json]:
    """Return the members by which people know a record, such as its id and its name."""
    if not isinstance(item, dict):
        return {}
    nested = {pointer.removeprefix("/"): part for pointer, part in kubernetes_key(item).items()}
    return nested | {field: item[field] for field in ID_FIELDS if can_be_id(item.get(field))}


def can_be_id(value: Json) -> bool:
    """Return whether a value is a scalar that can tell many records apart."""
    if type(value) is str:
        return True
    if isinstance(value, dict) and len(value) == 1:
        # Extended JSON, which MongoDB exports, wraps a scalar in its type: {"$oid": "5f1d"}.
        [(key, member)] = value.items()
        return key.startswith("$") and can_be_id(member)
    return value is not None and not isinstance(value, (bool, dict, list))
