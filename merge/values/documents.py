"""The changes between two versions of a document.

Idea.        Lay both versions over each other. Each member of an object or list gets a *slot*, with
             its value before and after. A move links the slot that it left to the one that it took,
             whether it is within a list, to another key, or to another container.
Invariant.   Whichever changes are undone, a moved value is in exactly one of its two slots.
Not handled. Comments, and the order of keys. A value without an id that was both moved and edited.
"""

import re
import sys
from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Sequence
from copy import copy
from functools import cache, lru_cache
from itertools import count, pairwise
from typing import Any, NamedTuple

from pyvcs.errors import CannotWrite, InvalidDocument, Usage
from pyvcs.merge.documents.document import Document, replace_value, with_parts
from pyvcs.merge.documents.node import Member, Node
from pyvcs.merge.documents.write_document import EditedPart
from pyvcs.merge.file_format import JSON_FORMATS
from pyvcs.merge.json.address import record_identity
from pyvcs.merge.json.equality import ValueKeys, equal_values, identical_values
from pyvcs.merge.json.items.match_items import match_lists
from pyvcs.merge.json.json_diff import renamed_members
from pyvcs.merge.json.pointer import is_index, join_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_rules import FileRules, Path
from pyvcs.merge.json.write_json import dump_json
from pyvcs.merge.sequence.matching import longest_increasing
from pyvcs.merge.sequence.pairs import aligned
from pyvcs.merge.values.change import Change
from pyvcs.merge.values.match_records import Matches
from pyvcs.merge.values.quotes import Original, with_quotes_of
from pyvcs.merge.values.records_in_lists import match_listed_records
from pyvcs.merge.values.selector import Selector, fits, is_pattern, on_one_line, step_for

type _Step = Any
"""A key or an index, or None in a version that lacks the member."""

_MAX_CONTAINERS = 256
"""For how many containers we keep the rule and the positions, which may outweigh their values."""


class _Slot:
    """A place in both versions. A moved value has an `origin`, whose `target` it is."""

    __slots__ = (
        *("after", "before", "is_same", "matches", "members"),
        *("new", "old", "origin", "parent", "path", "target"),
    )

    def __init__(
        self, parent: _Slot | None, old: _Step, new: _Step, before: SideValue, after: SideValue
    ) -> None:
        self.parent, self.old, self.new, self.before, self.after = parent, old, new, before, after
        self.path: Path = (*parent.path, old if new is None else new) if parent else ()
        self.members: list[_Slot] | None = None
        self.matches: Matches | None = None
        self.origin: _Slot | None = None
        self.target: _Slot | None = None
        self.is_same: bool | None = None

    def move_to(self, target: _Slot) -> None:
        self.target, target.origin, target.before = target, self, self.before
        self.members, target.members, target.is_same = [], None, None

    def upwards(self) -> Iterator[_Slot]:
        slot: _Slot | None = self
        while slot:
            yield slot
            slot = slot.parent

    @property
    def value(self) -> SideValue:
        return self.before if self.after is ABSENT else self.after

    @property
    def is_lone(self) -> bool:
        """Whether only one version has the value, and it hasn't moved."""
        return not self.target and (self.before is ABSENT) != (self.after is ABSENT)

    @property
    def is_item(self) -> bool:
        return bool(self.path) and isinstance(self.path[-1], int)

    @property
    def is_scalar(self) -> bool:
        """Whether both versions have a value here that is no container."""
        values = self.before, self.after
        return not any(each is ABSENT or isinstance(each, dict | list) for each in values)

    def is_guess(self, *, is_named: bool) -> bool:
        """Return whether it is unclear what this item of a list was, or has become."""
        matches = self.parent.matches if self.parent else None
        pair = (self.origin or self).old, self.new
        return matches is not None and matches.is_guess(pair, is_named=is_named)


class _Hit(NamedTuple):
    """A selected slot, and the outermost value around it that is `lone`.

    It `is_optional` if a `*` has led into that value: a field of all records has only the records
    of both versions.
    """

    slot: _Slot
    lone: _Slot | None = None
    is_optional: bool = False
    is_guess: bool = False


class _Kept(NamedTuple):
    """The old or new value of a slot. It has `members` if they may be of different versions."""

    slot: _Slot
    is_old: bool
    members: dict[_Slot, _Kept] | None = None

    def value(self) -> Json:
        whole = self.slot.before if self.is_old else self.slot.after
        assert whole is not ABSENT
        if self.members is None:
            return whole
        if isinstance(whole, dict):
            return {str(slot.path[-1]): part.value() for slot, part in self.members.items()}
        return [part.value() for part in self.members.values()]


class DocumentComparison:
    """The `Comparison` of two documents; see `compare`. None stands for a missing file."""

    def __init__(
        self,
        old: Document | None,
        new: Document | None,
        rules: FileRules,
        selectors: Sequence[Selector],
        *,
        is_reversed: bool,
    ) -> None:
        self._old, self._new, self._rules, self._keys = old, new, rules, ValueKeys()
        self._selectors, self._is_reversed = selectors, is_reversed
        # Only JSON has no quotes that change the type of a value for some loaders.
        self._sees_text = bool(selectors and old and new and new.format.name not in JSON_FORMATS)
        self._rule_for = lru_cache(_MAX_CONTAINERS)(rules.rule_for)
        self._members_in = lru_cache(_MAX_CONTAINERS)(self._find_members)
        before, after = (each.value if each else ABSENT for each in (old, new))
        self._root = _Slot(None, None, None, before, after)
        self._has_far_moves = False
        self._link_moves()

    def _members(self, slot: _Slot) -> list[_Slot]:
        """Return the members in their new order, with each old one below the one it followed."""
        if slot.members is None:
            slot.members = self._lay_over(slot)
        return slot.members

    def _lay_over(self, slot: _Slot) -> list[_Slot]:
        kind = dict if isinstance(slot.value, dict) else list
        old: Any = kind() if slot.before is ABSENT else slot.before
        new: Any = kind() if slot.after is ABSENT else slot.after
        if not (isinstance(old, kind) and isinstance(new, kind)):
            return []
        if isinstance(old, dict) and isinstance(new, dict) and old.keys() == new.keys():
            return [_Slot(slot, key, key, old[key], value) for key, value in new.items()]
        stayed, moved = self._match_keys(old, new) if kind is dict else self._match_items(slot)
        steps = (each if kind is dict else range(len(each)) for each in (old, new))
        members = [
            _Slot(slot, o, n, ABSENT if o is None else old[o], ABSENT if n is None else new[n])
            for o, n in aligned(next(steps), next(steps), stayed)
        ]
        left = {member.old: member for member in members if member.new is None}
        for member in members:
            if member.new in moved:
                left[moved[member.new]].move_to(member)
        return members

    def _match_keys(self, old: Any, new: Any) -> tuple[dict[_Step, _Step], dict[_Step, _Step]]:
        """Return the old keys of the members that have stayed, and of those that were renamed."""
        renamed = renamed_members(old, new, self._keys)
        if self._selectors:  # `debug: true` hasn't become `cache: true`.
            renamed = {key: was for key, was in renamed.items() if _is_telling(new[key])}
        return {key: key for key in new if key in old}, renamed

    def _match_items(self, slot: _Slot) -> tuple[dict[_Step, _Step], dict[_Step, _Step]]:
        """Return the old indexes of the items that have stayed, and of those that have moved."""
        old, new = slot.before, slot.after
        if not (isinstance(old, list) and isinstance(new, list)):
            return {}, {}
        rule = self._rules.rule_for(slot.path)
        depths = {len(slot.path), len(self._rules.loaded_path(slot.path))}
        into_items = [s.steps[n + 1 :] for s in self._selectors for n in depths if s.steps[n:]]
        if into_items and any(isinstance(item, dict | list) for item in (*old, *new)):
            fields = {steps[0] for steps in into_items if steps} - {"*"}
            slot.matches = match_listed_records(old, new, rule, fields)
            moved = dict(slot.matches.pairs)
        else:
            moved = match_lists(old, new, self._keys, rule.identity)
        order = sorted(moved)
        in_order = longest_increasing([moved[index] for index in order])
        return {order[n]: moved.pop(order[n]) for n in in_order}, moved

    def _node(self, slot: _Slot, *, is_old: bool) -> Node:
        """Return where a version has the value of a slot in its text."""
        slot = (slot.origin or slot) if is_old else slot
        if slot.parent:
            return self._member(slot, is_old=is_old).node
        document = self._old if is_old else self._new
        assert document is not None
        return document.node(document.style)

    def _member(self, slot: _Slot, *, is_old: bool) -> Member:
        members, indexes = self._members_in(slot.parent, is_old=is_old)
        return members[indexes[slot.old if is_old else slot.new]]

    def _find_members(
        self, slot: _Slot, *, is_old: bool
    ) -> tuple[Sequence[Member], dict[_Step, int]]:
        """Return the members of a container in the text, and the index of each step among them."""
        node = self._node(slot, is_old=is_old)
        assert isinstance(node.value, dict | list)
        steps = node.value if isinstance(node.value, dict) else range(len(node.value))
        return node.members, dict(zip(steps, count()))

    def _texts(self, slot: _Slot) -> tuple[str, str]:
        old, new = self._node(slot, is_old=True), self._node(slot, is_old=False)
        return old.text[old.start : old.end], new.text[new.start : new.end]

    def _is_same(self, slot: _Slot) -> bool:
        """Return whether a value is unchanged, down to the quotes of its strings."""
        if slot.is_same is None:
            slot.is_same = identical_values(slot.before, slot.after)
            if slot.is_same and self._sees_text:
                old, new = self._texts(slot)
                # The text of a long string also changes with its indentation.
                slot.is_same = old == new or (slot.is_scalar and "\n" in old + new)
        return slot.is_same

    def _inside(self, slot: _Slot) -> Iterator[_Slot]:
        """Yield a slot and all that are inside it."""
        yield slot
        for member in self._members(slot):
            yield from self._inside(member)

    def _link_moves(self) -> None:
        """Link a removed value to the only added one with its id, or its content."""
        lone = [slot for slot in self._changed(self._root) if slot.is_lone]
        if len({slot.after is ABSENT for slot in lone}) < 2:
            return
        linked: set[_Slot] = set()
        for ends in sorted(self._same_values(lone), key=lambda slots: len(slots[0].path)):
            if len(ends) == 2 and linked.isdisjoint(up for end in ends for up in end.upwards()):
                left, taken = sorted(ends, key=lambda slot: slot.after is not ABSENT)
                if self._is_move(left, taken):
                    left.move_to(taken)
                    linked.update(ends)
                    self._has_far_moves = True

    def _same_values(self, lone: list[_Slot]) -> Collection[list[_Slot]]:
        """Group the records in some added and removed values by id, and the rest by content."""

        @cache
        def ids_in(parent: _Slot, *, is_old: bool) -> Counter[Hashable]:
            items = self._members(parent)
            values = ((each, each.before if is_old else each.after) for each in items)
            return Counter(self._id(each) for each, value in values if value is not ABSENT)

        groups: defaultdict[Hashable, list[_Slot]] = defaultdict(list)
        for slot in (each for top in lone for each in self._inside(top)):
            assert slot.parent is not None
            assert slot.value is not ABSENT
            is_part_of_item = slot.parent.is_lone and any(
                up.is_item for up in slot.parent.upwards()
            )
            if self._record(slot):
                if ids_in(slot.parent, is_old=slot.after is ABSENT)[self._id(slot)] == 1:
                    groups[self._id(slot),].append(slot)
            elif _is_telling(slot.value) and not is_part_of_item:
                name = None if slot.is_item else slot.path[-1]
                groups[name, self._keys.of(slot.value)].append(slot)
        return groups.values()

    def _id(self, slot: _Slot) -> Hashable:
        return self._keys.of(next(iter(self._record(slot).values()), None))

    def _is_move(self, left: _Slot, taken: _Slot) -> bool:
        """Return whether one of two slots with the same value or id has moved to the other."""
        assert left.parent is not None
        assert taken.parent is not None
        if not (left.after is ABSENT is taken.before) or left.parent is taken.parent:
            return False
        if left.parent.is_lone and taken.parent.is_lone:
            return False
        if not (isinstance(left.value, dict) and isinstance(taken.value, dict)):
            return True
        old, new = left.value.keys(), taken.value.keys()
        return 2 * len(old & new) >= len(old | new)  # A user and an order may share an id.

    def _changed(self, slot: _Slot, *, only_moves: bool = False) -> Iterator[_Slot]:
        """Yield the smallest changes in a slot. For a move, that is the slot that it left."""
        if self._is_same(slot):
            return
        members = self._members(slot) if self._has_far_moves or not slot.is_lone else []
        if not only_moves and (slot.is_lone or not members):
            yield slot
        if not (members := [each for each in members if each.origin or not self._is_same(each)]):
            return
        only_moves = only_moves or slot.is_lone
        # This is the order of a JSON Patch: removals from the end, moves, additions, and edits.
        removed = [each for each in members if each.is_lone and each.after is ABSENT]
        for member in reversed(removed) if isinstance(slot.value, list) else removed:
            yield from self._changed(member, only_moves=only_moves)
        yield from (each.origin or each for each in members if each.origin or each.target)
        for member in sorted(members, key=lambda each: not each.is_lone):
            if member.after is not ABSENT:
                yield from self._changed(member, only_moves=only_moves and not member.origin)

    def _record(self, slot: _Slot) -> dict[str, Json]:
        if not isinstance(value := slot.value, dict) or not slot.is_item:
            return {}
        return record_identity(value, self._rule_for(slot.path[:-1]).identity)

    def _fitting(
        self, slot: _Slot, steps: Sequence[str]
    ) -> Collection[tuple[_Slot, Sequence[str]]]:
        """Return the members that the first step means, each with the steps that remain."""
        step, rest, members = steps[0], tuple(steps[1:]), self._members(slot)
        if isinstance(slot.value, list):
            items = members if step == "*" else self._items_named(slot, step, is_last=not rest)
            return dict.fromkeys((each.target or each, rest) for each in items)
        found = [(each, rest) for each in members if fits(step, str(each.path[-1]))]
        if self._rules.toml_keys:  # You can also write TOML's `[a.b]` as two steps.
            depth = len(self._rules.loaded_path(slot.path))
            for each in members:
                names = list(map(str, self._rules.loaded_path(each.path)[depth:]))
                if all(map(fits, steps, names, strict=False)):
                    found.append((each, tuple(steps[len(names) :])))
        return dict.fromkeys((each.target or each, rest) for each, rest in found)

    def _items_named(self, slot: _Slot, step: str, *, is_last: bool) -> Collection[_Slot]:
        """Return the items with an index like `3` or `#3`, or else with an id: `tea`, `id=3`."""

        def with_id(items: Iterable[_Slot]) -> set[_Slot]:
            ids = ((each, self._record(each)) for each in items)
            return {
                each
                for each, record in ids
                for field, value in record.items()
                if fits(step, str(value)) or fits(step, f"{field}={value}")
            }

        index, members = step.removeprefix("#"), self._members(slot)
        if is_index(index, sys.maxsize):
            found = self._items_at(slot, int(index), is_last=is_last)
            unmoved = (each for each in members if not each.target)
            is_unclear = bool(self._selectors and found) and not with_id(unmoved).issubset(found)
        else:
            # An id also names an item that has left for another list, unless one here has it.
            named = with_id(each for each in members if not each.target) or with_id(members)
            found = [each for each in members if each in named]
            is_unclear = len(found) > 1 and not is_pattern([step])
        if is_unclear:
            raise Usage(
                f"{on_one_line(join_pointer(slot.path))}/{step} fits several items",
                hint="write '#2' for the item with that index, or id=2 for the one with that id",
            )
        return found

    def _items_at(self, slot: _Slot, index: int, *, is_last: bool) -> list[_Slot]:
        """Return the item at an index. As in a diff, that may be one that was removed there."""
        found, gone = [], []
        for each in self._members(slot):
            now, then = (each.old, each.new) if self._is_reversed else (each.new, each.old)
            if now == index:
                found.append(each.target or each)
            elif now is None and then == index and each.is_lone and self._selectors:
                gone.append(each)
        if not (found and gone and is_last):
            return found or gone
        if not (found[0].is_lone or self._is_same(found[0])):
            raise Usage(
                f"{on_one_line(join_pointer(slot.path))}/{index} fits a removed and an edited item",
                hint="select a record by its id, as in id=2, or select the whole list",
            )
        return gone + found

    def _select(self, slot: _Slot, steps: Sequence[str], *, changed: bool) -> Iterator[_Hit]:
        """Yield the selected slots. With `changed`, don't look into values that are the same."""
        if not steps:
            yield _Hit(slot)
            return
        if not (slot.is_lone or self._members(slot)):  # It may have had another type.
            for values in ((slot.before, ABSENT), (ABSENT, slot.after)):
                half = _Slot(slot.parent, slot.old, slot.new, *values)
                yield from (
                    _Hit(hit.slot, slot) for hit in self._select(half, steps, changed=False)
                )
        is_named = not is_pattern(steps[:1])
        for member, rest in self._fitting(slot, steps):
            if changed and rest and self._is_same(member):
                continue
            is_guess = (is_named or bool(rest)) and member.is_guess(is_named=is_named)
            is_around = bool(rest) and member.is_lone and not self._root.is_lone
            for hit in self._select(member, rest, changed=changed):
                if is_around and not hit.slot.origin:
                    yield _Hit(hit.slot, member, not (is_named or is_guess), is_guess)
                else:
                    yield hit._replace(is_guess=True) if is_guess else hit

    def _hits(self, selector: Selector) -> list[_Hit] | None:
        """Return the selected slots that may have changed, or None if nothing is selected."""
        hits = list(self._select(self._root, selector.steps, changed=True))
        return (
            hits if hits or any(self._select(self._root, selector.steps, changed=False)) else None
        )

    def _change(self, slot: _Slot) -> Change:
        now = slot.target or slot
        records = tuple(filter(None, map(self._record, now.upwards())))[::-1]
        pointer = join_pointer(now.path)
        if slot.target:
            return Change(pointer, ABSENT, ABSENT, records, slot, join_pointer(slot.path))
        is_edit = not equal_values(slot.before, slot.after)
        spellings = self._texts(slot) if identical_values(slot.before, slot.after) else None
        return Change(pointer, slot.before, slot.after, records, slot, None, is_edit, spellings)

    def find(self, selector: Selector) -> list[Change] | None:
        """Return each selected value that differs, as a whole."""
        if (hits := self._hits(selector)) is None:
            return None
        found = []
        for slot, *_ in hits:
            if slot.origin and slot.origin.parent is not slot.parent:
                found.append(self._change(slot.origin))
            if not identical_values(slot.before, slot.after):
                found.append(self._change(slot))
        return found

    def changes(self, selector: Selector) -> list[Change] | None:
        """Return the smallest changes in the selected values. Either end selects a move."""
        if (hits := self._hits(selector)) is None:
            return None
        found: dict[_Slot, Change] = {}
        for top, lone, is_optional, is_guess in hits:
            slots = [lone] if lone else list(self._changed(top))
            # The order of the items in a list belongs to the list.
            if top.origin and not (top.is_item and top.origin.parent is top.parent):
                slots.insert(0, top.origin)
            for slot in slots:
                found[slot] = self._change(slot)._replace(
                    is_wider=bool(lone), is_optional=is_optional, is_guess=is_guess
                )
        return list(found.values())

    def earlier(self, selector: Selector) -> Selector | None:
        """Follow the steps before the first pattern. An index says nothing about a missing item."""
        steps = selector.steps
        for depth in reversed(range(len(steps) + 1)):
            if not is_pattern(steps[:depth]):
                for slot, *_ in self._select(self._root, steps[:depth], changed=False):
                    if slot.before is ABSENT and slot.is_item and self._old:
                        return None
                    step = "".join(steps[depth : depth + 1]).removeprefix("#")
                    if is_index(step, sys.maxsize) and isinstance(slot.after, list):
                        return None
                    if slot.before is not ABSENT and depth:
                        return Selector((*self._old_steps(slot), *steps[depth:]))
        return selector

    def _old_steps(self, slot: _Slot) -> list[str]:
        slot = slot.origin or slot
        return [*self._old_steps(slot.parent), step_for(slot.old)] if slot.parent else []

    def linked(self, changes: Collection[Change]) -> list[Change]:
        """Return the other changes that `whole`, `together` or `register` tie to these."""
        places = {change.place for change in changes} if self._rules.value_rules else set()
        paths = (end.path for slot in places for end in _ends(slot))
        groups = {group for path in paths for group in _linked_paths(path, self._rules)}

        def is_linked(slot: _Slot) -> bool:
            path = self._rules.loaded_path(slot.path)
            return any(path[:depth] in groups for depth in range(len(path) + 1))

        others = (self.changes(Selector()) or ()) if groups else ()
        edits = (each for each in others if each.is_edit and each.place not in places)
        return [each for each in edits if any(map(is_linked, _ends(each.place)))]

    def without(self, changes: Collection[Change]) -> bytes:
        """Return the later version without some changes. A scalar gets its old text back."""
        places = dict.fromkeys(change.place for change in changes)
        document, undone = self._new, set(places)
        if document is None:
            raise CannotWrite("the file is gone")
        scalars = [slot for slot in places if slot.is_scalar]  # in order, to scan each record once
        try:
            document = self._with_old_texts(document, scalars)
            if len(scalars) == len(undone):
                return document.content
        except CannotWrite, InvalidDocument:  # For example, the text needs another indentation.
            if any(change.spellings for change in changes):
                raise CannotWrite("an old spelling doesn't fit there any more") from None
        kept = self._kept(undone)
        if identical_values(document.value, value := kept.value()):
            return document.content
        olds = [self._old] if self._old else []
        written = replace_value(document, value, [old.content for old in olds], parsed=olds)
        if self._sees_text:
            written = written.as_stream() if document.is_stream else written
            written = with_quotes_of(self._original(kept), written)
        self._check_trivia(written, undone)
        return written.content

    def _check_trivia(self, written: Document, undone: set[_Slot]) -> None:
        """Raise CannotWrite if the writer has dropped a tag, or the comment of another value.

        It does so if it has to write a container anew, for example between brackets.
        """
        assert self._new is not None
        trivia, needed = written.format.trivia, self._new.trivia.copy()
        if not (needed or (self._old and self._old.trivia)):
            return
        replaced = [slot for slot in undone if not slot.target]
        for slot in replaced:
            if slot.after is not ABSENT:
                needed.subtract(trivia(self._text_with_comments(slot)))
            if slot.before is not ABSENT:
                old = self._node(slot, is_old=True)
                in_old = trivia(f" {old.text[old.start : old.end]}").elements()  # as after a key
                needed.update(each for each in in_old if each.startswith(("!", "&")))
        if _without_spaces(needed) - _without_spaces(written.trivia):
            raise CannotWrite("a comment, an anchor or a tag would be lost")

    def _text_with_comments(self, slot: _Slot) -> str:
        """Return the new text of a member, from the end of what comes before it."""
        assert self._new is not None
        if slot.parent is None:
            return self._new.text
        members, indexes = self._members_in(slot.parent, is_old=False)
        if index := indexes[slot.new]:
            start = members[index - 1].end
        else:
            start = self._member(slot.parent, is_old=False).label_end if slot.parent.parent else 0
        return self._new.text[start : members[index].end]

    def _with_old_texts(self, document: Document, slots: list[_Slot]) -> Document:
        if not (slots and self._old):
            return document
        is_json, has_escapes = document.format.name in JSON_FORMATS, "\\" in self._old.text
        parts, values = [], dict[_Slot, Any]()
        for slot in slots:
            values[slot], new = slot.before, self._node(slot, is_old=False)
            # Only escapes give a scalar of JSON a second spelling, since a `Number` has its own.
            is_known = is_json and not (has_escapes and isinstance(slot.before, str))
            text = dump_json(values[slot]).decode() if is_known else self._texts(slot)[0]
            parts.append(EditedPart(new.start, new.end, text, values[slot]))
            for inner, outer in pairwise(slot.upwards()):
                if outer not in values:
                    values[outer] = copy(outer.after)
                values[outer][inner.new] = values[inner]
        parts.sort(key=lambda part: part.start)
        return with_parts(document, parts, values[self._root])

    def _kept(self, undone: set[_Slot]) -> _Kept:
        """Return what the later version consists of without some changes."""
        touched = {up for slot in undone for end in _ends(slot) for up in end.upwards()}
        returned: set[_Slot] = set()

        def kept_of(slot: _Slot, *, is_undone: bool = False) -> _Kept | None:
            is_undone = is_undone or slot in undone
            if (slot.before if is_undone else slot.after) is ABSENT:
                return None
            returned.add(slot)
            if not (is_undone or slot in touched) or not self._members(slot):
                return _Kept(slot, is_undone)
            members: dict[_Slot, _Kept | None] = {}
            for member in self._members(slot):
                if member.target and member in undone:
                    returned.add(member)
                    members[member] = kept_of(member.target)
                elif not member.target and member.origin not in undone:
                    members[member] = kept_of(member, is_undone=is_undone)
            return _Kept(slot, is_undone, {each: part for each, part in members.items() if part})

        kept = kept_of(self._root)
        if kept is None or any(slot.after is ABSENT for slot in undone - returned):
            raise CannotWrite("the value that it was in is gone")
        return kept

    def _original(self, kept: _Kept, label: str = "") -> Original:
        """Return the text that each part has in the version that it comes from."""
        if kept.members is None:
            return Original(label, self._node(kept.slot, is_old=kept.is_old))
        members: dict[str | int, Original] = {}
        for index, (slot, part) in enumerate(kept.members.items()):
            key = Original.of(self._member(slot, is_old=slot.new is None)).label
            members[index if slot.is_item else slot.path[-1]] = self._original(part, key)
        return Original(label, members)


def _ends(slot: _Slot) -> tuple[_Slot, ...]:
    """Return the slot of a change, and for a move also its target."""
    return (slot, slot.target) if slot.target else (slot,)


def _without_spaces(trivia: Counter[str]) -> Counter[str]:
    return Counter(re.sub(r"[ \t]+", "", text) for text in trivia.elements())


def _is_telling(value: Json) -> bool:
    """Return whether an equal value elsewhere is likely to be the same one, unlike `true` or 0."""
    return bool(value) and isinstance(value, str | dict | list)


def _linked_paths(path: Path, rules: FileRules) -> list[Path]:
    """Return the loaded paths of the values that can only change together with the one at `path`.

    In TOML, a rule may be about a table that has no pointer of its own, like `a` in `[a.b]`.
    """
    loaded = rules.loaded_path(path)
    spelled = {rules.loaded_path(path[:depth]): path[:depth] for depth in range(len(path))}
    for depth, key in enumerate(loaded):
        around = loaded[:depth]
        rule = rules.rule_for(spelled.get(around, around))
        if rule.whole or rule.name == "register":
            return [around]
        if any(key in group for group in rule.together):
            return [(*around, each) for each in _linked({str(key)}, rule.together)]
    return []


def _linked(keys: set[str], groups: Collection[tuple[str, ...]]) -> set[str]:
    """Return some keys, and all that are linked to them, also through other groups."""
    more = keys.union(*(group for group in groups if keys.intersection(group)))
    return keys if more == keys else _linked(more, groups)
