"""The changes between two versions of a document.

Idea.        Lay both versions over each other. Each member of an object or list gets a *slot*, with
             its value before and after. A move links the slot that it left to the one that it took,
             whether it is within a list, to another key, or to another container.
Invariant.   Whichever changes are undone, a moved value is in exactly one of its two slots.
Not handled. Comments, and the order of keys. A value without an id that was both moved and edited.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Iterator, Sequence
from functools import cache

from pyvcs.errors import CannotWrite, Usage
from pyvcs.merge.documents.document import Document, replace_value
from pyvcs.merge.json.address import record_identity
from pyvcs.merge.json.equality import ValueKeys, equal_values, identical_values
from pyvcs.merge.json.json_diff import renamed_members
from pyvcs.merge.json.lists.match_items import item_ids, match_lists
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_rules import FileRules, ItemIdentity, Path
from pyvcs.merge.sequence.matching import longest_increasing
from pyvcs.merge.values.change import Change
from pyvcs.merge.values.rematch import Record, rematch
from pyvcs.merge.values.selector import Selector, fits, is_pattern, step_for


class _Slot:
    """A place in both versions. A moved value has an `origin`, whose `target` it is."""

    __slots__ = ("after", "before", "members", "old", "origin", "parent", "path", "target")

    def __init__(self, parent: _Slot | None, old, new, before: SideValue, after: SideValue) -> None:
        self.parent, self.old, self.before, self.after = parent, old, before, after
        self.path: Path = (*parent.path, old if new is None else new) if parent else ()
        self.members: list[_Slot] | None = None
        self.origin: _Slot | None = None
        self.target: _Slot | None = None

    def move_to(self, target: _Slot) -> None:
        self.target, target.origin, target.before = target, self, self.before
        self.members, target.members = [], None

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
    def has_new_home(self) -> bool:
        """Whether it has moved, except within its list: the order belongs to the list."""
        origin = self.origin
        return bool(origin and not (self.is_item and origin.parent is self.parent))


class DocumentComparison:
    """The `Comparison` of two documents. None stands for a missing file."""

    def __init__(
        self, old: Document | None, new: Document | None, rules: FileRules, fields: Collection[str]
    ) -> None:
        self._is_selected = cache(lambda key: any(fits(step, key) for step in fields))
        self._has_fields, self._doubts = bool(fields), set[_Slot]()
        self._old, self._new, self._rules, self._keys = old, new, rules, ValueKeys()
        self._root = _Slot(
            None, None, None, *(each.value if each else ABSENT for each in (old, new))
        )
        self._has_far_moves = False
        self._link_moves()

    def _members(self, slot: _Slot) -> list[_Slot]:
        """Return the members in their new order, with each old one below the one it followed."""
        if slot.members is not None:
            return slot.members
        kind = dict if isinstance(slot.value, dict) else list
        versions = [kind() if each is ABSENT else each for each in (slot.before, slot.after)]
        if not all(isinstance(each, kind) for each in versions):
            return []
        doubts: Collection[tuple[int | None, int | None]] = ()
        if kind is dict:
            old, new = versions
            stayed, moved = {key: key for key in new if key in old}, {}
            if old.keys() != new.keys():
                moved = renamed_members(old, new, self._keys)
        else:
            old, new = (dict(enumerate(each)) for each in versions)
            moved, doubts = self._match(*versions, self._rules.rule_for(slot.path).identity)
            order = sorted(moved)
            in_order = longest_increasing([moved[index] for index in order])
            stayed = {order[n]: moved.pop(order[n]) for n in in_order}
        slots = {
            step: _Slot(slot, stayed.get(step), step, old.get(stayed.get(step), ABSENT), value)
            for step, value in new.items()
        }
        targets = {before: slots[step] for step, before in moved.items()}
        kept, below, above = set(stayed.values()), defaultdict(list), None
        for step, value in old.items():
            if step in kept:
                above = step
                continue
            below[above].append(left := _Slot(slot, step, None, value, ABSENT))
            if step in targets:
                left.move_to(targets[step])
        slot.members = below.pop(None, [])
        for member in slots.values():
            slot.members += [member, *below.get(member.old, ())]
        for member in slot.members if doubts else ():
            if (member.old, None if member.after is ABSENT else member.path[-1]) in doubts:
                self._doubts.add(member)
        return slot.members

    def _match(self, old: list, new: list, identity: ItemIdentity | None):
        """Match items as merges do, unless they are records whose id is missing or selected."""
        if self._has_fields and old and new and all(isinstance(each, dict) for each in old + new):
            keys = {key for record in old + new for key in record}
            selected = {key for key in keys if self._is_selected(key)}
            ids = item_ids([old, new], self._keys, identity)
            id_fields = list(record_identity(old[0], identity))[:1]
            if selected and (None in ids[0] + ids[1] or selected.intersection(id_fields)):
                parts, of = (selected, keys - selected), self._keys.of
                records = lambda items: {  # noqa: E731
                    index: Record(*(tuple(of(item.get(key)) for key in part) for part in parts))
                    for index, item in enumerate(items)
                }
                return rematch(records(old), records(new))
        return match_lists(old, new, self._keys, identity), ()

    def _differing(self, slot: _Slot) -> Iterator[_Slot]:
        """Yield a slot and all inside it, except inside values that have stayed the same."""
        yield slot
        if not identical_values(slot.before, slot.after):
            for member in self._members(slot):
                yield from self._differing(member)

    def _link_moves(self) -> None:
        """Link a removed value to the only added one with its id, or its content."""
        ends: defaultdict[Hashable, list[_Slot]] = defaultdict(list)
        lone = [slot for slot in self._changed(self._root) if slot.is_lone]
        if len({slot.after is ABSENT for slot in lone}) < 2:
            return

        @cache
        def ids_in(parent: _Slot, is_old: bool) -> Counter[Hashable]:
            items = self._members(parent)
            values = ((each, each.before if is_old else each.after) for each in items)
            return Counter(self._id(each) for each, value in values if value is not ABSENT)

        for top in lone:
            for slot in self._differing(top):
                if self._record(slot):
                    if ids_in(slot.parent, slot.after is ABSENT)[self._id(slot)] == 1:
                        ends["id", self._id(slot)].append(slot)
                elif slot.value and isinstance(slot.value, str | dict | list):
                    if slot is top or not any(each.is_item for each in slot.parent.upwards()):
                        name = None if slot.is_item else slot.path[-1]
                        ends[name, self._keys.of(slot.value)].append(slot)
        linked: set[_Slot] = set()
        for same in sorted(ends.values(), key=lambda slots: len(slots[0].path)):
            if len(same) == 2 and linked.isdisjoint(up for end in same for up in end.upwards()):
                left, taken = sorted(same, key=lambda slot: slot.after is not ABSENT)
                is_move = left.after is ABSENT is taken.before and left.parent is not taken.parent
                if (
                    is_move
                    and not (left.parent.is_lone and taken.parent.is_lone)
                    and self._alike(left, taken)
                ):
                    left.move_to(taken)
                    linked.update(same)
                    self._has_far_moves = True

    def _id(self, slot: _Slot) -> Hashable:
        return self._keys.of(next(iter(self._record(slot).values()), None))

    def _alike(self, left: _Slot, taken: _Slot) -> bool:
        """Return whether two records have most keys in common: a user and an order share ids."""
        old, new = (set(each.value) if self._record(each) else set() for each in (left, taken))
        return 2 * len(old & new) >= len(old | new)

    def _changed(self, slot: _Slot, *, only_moves: bool = False) -> Iterator[_Slot]:
        """Yield the smallest changes in a slot. The slot that a value has left stands for its move."""
        if identical_values(slot.before, slot.after):
            return
        members = self._members(slot) if self._has_far_moves or not slot.is_lone else []
        if not only_moves and (slot.is_lone or not members):
            yield slot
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
        if not slot.is_item or not isinstance(slot.value, dict):
            return {}
        return record_identity(slot.value, self._rules.rule_for(slot.path[:-1]).identity)

    def _names(self, slot: _Slot, *, typed: bool) -> set[tuple[str, ...]]:
        """Return what selects a slot. TOML's `[a.b]` has two steps, and a record has its ids."""
        step, loaded = slot.path[-1], self._rules.loaded_path
        if not slot.is_item:
            return {(step,), tuple(loaded(slot.path)[len(loaded(slot.path[:-1])) :])}
        ids = {field: str(each) for field, each in self._record(slot).items()}
        names = [*ids.values(), *map("=".join, ids.items())]
        names += [slot.value] if isinstance(slot.value, str) else []
        names = [name for name in names if typed or not name.isdecimal()]
        names += [] if slot.after is ABSENT else [str(step), f"#{step}"]
        return {(name,) for name in names}

    def _select(
        self, slot: _Slot, steps: Sequence[str], *, typed: bool = False
    ) -> Iterator[tuple[_Slot, bool | None]]:
        """Yield the selected slots. Inside an added or removed value, say if that can be skipped."""
        if not steps:
            yield slot.target or slot, None
            return
        if not (slot.is_lone or self._members(slot)):  # It may have had another type.
            for values in ((slot.before, ABSENT), (ABSENT, slot.after)):
                half = _Slot(slot.parent, slot.old, slot.path and slot.path[-1], *values)
                yield from ((each, False) for each, _ in self._select(half, steps))
        found: dict[_Slot, Sequence[str]] = {}
        for member in self._members(slot):
            if steps[0] == "*" and member.is_item:
                found.setdefault(member.target or member, steps[1:])
                continue
            for name in self._names(member, typed=typed):
                if all(map(fits, steps, name)):
                    found.setdefault(member.target or member, steps[len(name) :])
        is_one = not is_pattern(steps[:1])
        if is_one and len(found) > 1 and isinstance(slot.value, list):
            raise Usage(
                f"{join_pointer(slot.path)}/{steps[0]} fits {len(found)} items",
                hint="write #2 for the item with that index, or id=2 for the one with that id",
            )
        for member, rest in found.items():
            if not (rest and member.is_lone) or self._root.is_lone:
                yield from self._select(member, rest, typed=typed)
            else:
                for each, _ in self._select(member, rest, typed=typed):
                    yield each, None if each.origin else not is_one and member not in self._doubts

    def _change(self, slot: _Slot) -> Change:
        now = slot.target or slot
        records = tuple(filter(None, map(self._record, now.upwards())))[::-1]
        pointer = join_pointer(now.path)
        if slot.target:
            return Change(pointer, ABSENT, ABSENT, records, slot, join_pointer(slot.path))
        is_edit = not equal_values(slot.before, slot.after)
        return Change(pointer, slot.before, slot.after, records, slot, is_edit=is_edit)

    def find(self, selector: Selector) -> list[Change] | None:
        """Return each selected value that differs, as a whole."""
        slots = [slot for slot, _ in self._select(self._root, selector.steps)]
        found = []
        for slot in slots:
            if slot.origin and slot.origin.parent is not slot.parent:
                found.append(self._change(slot.origin))
            if not identical_values(slot.before, slot.after):
                found.append(self._change(slot))
        return found if slots else None

    def changes(self, selector: Selector) -> list[Change] | None:
        """Return the smallest changes in the selected values. Either end selects a move."""
        selected = list(self._select(self._root, selector.steps, typed=selector.typed))
        found: dict[_Slot, Change] = {}
        for top, can_be_skipped in selected:
            if can_be_skipped:
                continue
            if can_be_skipped is False:
                *_, outermost = (slot for slot in top.upwards() if slot.is_lone)
                found[outermost] = self._change(outermost)._replace(is_wider=True)
                continue
            for slot in (*[top.origin] * top.has_new_home, *self._changed(top)):
                found[slot] = self._change(slot)
        return list(found.values()) if selected else None

    def earlier(self, selector: Selector) -> Selector | None:
        """Follow the steps before the first pattern. An index says nothing about a missing item."""
        steps = selector.steps
        for depth in reversed(range(len(steps) + 1)):
            if not is_pattern(steps[:depth]):
                for slot, _ in self._select(self._root, steps[:depth]):
                    if slot.before is ABSENT and slot.is_item and self._old:
                        return None
                    is_index = "".join(steps[depth : depth + 1]).lstrip("#").isdecimal()
                    if is_index and isinstance(slot.after, list):
                        return None
                    if slot.before is not ABSENT and depth:
                        return Selector((*self._old_steps(slot), *steps[depth:]))
        return selector

    def _old_steps(self, slot: _Slot) -> list[str]:
        slot = slot.origin or slot
        step = f"#{slot.old}" if slot.is_item else step_for(slot.old)
        return [*self._old_steps(slot.parent), step] if slot.parent else []

    def linked(self, changes: Collection[Change]) -> list[Change]:
        """Return the other changes that `whole`, `together` or `register` tie to these."""
        if not self._rules.value_rules:
            return []
        places = {change.place for change in changes}
        ends = [end for slot in places for end in (slot, slot.target) if end]
        groups = {group for slot in ends for group in _linked_paths(slot.path, self._rules)}

        def is_linked(slot: _Slot) -> bool:
            path = self._rules.loaded_path(slot.path)
            return any(path[:depth] in groups for depth in range(len(path) + 1))

        others = (each for each in self.changes(Selector()) or () if each.place not in places)
        return [
            each
            for each in others
            if any(map(is_linked, filter(None, (each.place, each.place.target))))
        ]

    def without(self, changes: Collection[Change]) -> bytes:
        """Return the later version without some changes."""
        undone = {change.place for change in changes}
        ends = [end for slot in undone for end in (slot, slot.target) if end]
        touched = {up for end in ends for up in end.upwards()}
        returned: set[_Slot] = set()

        def value_of(slot: _Slot, *, is_undone: bool = False) -> SideValue:
            is_undone = is_undone or slot in undone
            if is_undone and slot.before is ABSENT:
                return ABSENT
            if slot.after is ABSENT and not is_undone:
                return ABSENT
            if not self._members(slot) or not (is_undone or slot in touched):
                returned.add(slot)
                return slot.before if is_undone else slot.after
            returned.add(slot)
            members = []
            for member in self._members(slot):
                if member.target and member in undone:
                    returned.add(member)
                    members.append((member.path[-1], value_of(member.target)))
                elif not member.target and member.origin not in undone:
                    members.append((member.path[-1], value_of(member, is_undone=is_undone)))
            members = [(step, value) for step, value in members if value is not ABSENT]
            return dict(members) if isinstance(slot.value, dict) else [each for _, each in members]

        value = value_of(self._root)
        if (
            value is ABSENT
            or not self._new
            or any(s.after is ABSENT and s not in returned for s in undone)
        ):
            raise CannotWrite("the value that it was in is gone")
        assert self._new is not None
        olds = [self._old] if self._old else []
        return replace_value(self._new, value, [old.content for old in olds], parsed=olds).content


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
