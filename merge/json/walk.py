"""Walk through base, ours and theirs together. merge_json.py describes this merge."""

from dataclasses import dataclass, field
from typing import Any

from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.json.equality import all_differ, equal_values, identical_values
from pyvcs.merge.json.items.free_order import have_ids
from pyvcs.merge.json.items.plain_lists import is_plain
from pyvcs.merge.json.lists.doubled_items import report_doubled
from pyvcs.merge.json.lists.merge_lists import merge_lists
from pyvcs.merge.json.lists.merge_records import merge_new_records
from pyvcs.merge.json.merge_objects import merge_objects
from pyvcs.merge.json.renamed_counters import renamed_counters
from pyvcs.merge.json.rule_fit import (
    has_increments,
    has_rival_increments,
    misfit,
    required_rule,
    why_inapplicable,
)
from pyvcs.merge.json.value import ABSENT, Json, Missing, SideValue
from pyvcs.merge.json.value_conflict import ValueConflict, ValueConflicts
from pyvcs.merge.json.value_merge import Origins, SettledByRule, ValueMerge, is_list_item
from pyvcs.merge.json.value_rules import NEVER_TRIVIAL, FileRules, Path, ValueRule
from pyvcs.merge.result import ConflictKind, SideName
from pyvcs.merge.sequence.diff3 import diff3
from pyvcs.merge.text.merge_words import added_twice, has_more_of


@dataclass(frozen=True, slots=True)
class MergedValue:
    """A merged value, with all that is needed to write it to a file and to resolve its conflicts.

    `shown_head` is the head whose values the conflicts show, if one was chosen. With
    `has_rival_moves`, the sides disagree about where an item belongs, as `report_doubled` finds.
    """

    value: Any
    conflicts: ValueConflicts
    settled: tuple[SettledByRule, ...]
    origins: Origins = field(compare=False, repr=False)
    shown_head: SideName | None = None
    has_rival_moves: bool = False
    assumed: tuple[Assumption, ...] = ()

    @property
    def is_clean(self) -> bool:
        """Whether there are no conflicts."""
        return not self.conflicts


class JsonMerge(ValueMerge):
    """The recursive walk through base, ours and theirs. Use an instance for only one `run`."""

    def __init__(self, rules: FileRules, shown_head: SideName | None) -> None:
        super().__init__(rules, shown_head)
        # Some rules, such as counters, must see a change even if two versions are the same.
        self._may_take_a_side = not rules.is_never_trivial
        self._has_counters = rules.has_counters
        self._renamed_counters: dict[Path, Json] = {}

    def run(self, path: Path = (), *, base: SideValue, ours: Json, theirs: Json) -> MergedValue:
        """Merge a whole document, or the part at `path` by itself."""
        value = self.merge_value(path, base, ours, theirs)
        has_rival_moves = False
        if self.changes.may_contradict and base is not ABSENT:
            # If the sides move an item to different lists, each list is clean, but both have it.
            has_rival_moves = report_doubled(self, path, base=base, ours=ours, theirs=theirs)
        return MergedValue(
            value,
            conflicts=tuple(map(self._noting_increments, self.conflicts)),
            settled=tuple(self.settled),
            assumed=tuple(self.assumed),
            origins=self.origins,
            has_rival_moves=has_rival_moves,
        )

    def _noting_increments(self, conflict: ValueConflict) -> ValueConflict:
        """Return a conflict that says whether both sides changed counters in it."""
        has_rivals = has_rival_increments(
            self.rules, conflict.path, conflict.kind, conflict.base, conflict.sides
        )
        return conflict._replace(has_rival_increments=has_rivals)

    def merge_value(
        self,
        path: Path,
        base: SideValue,
        ours: SideValue,
        theirs: SideValue,
        *,
        is_indivisible: bool = False,
    ) -> SideValue:
        """Return the merged value at a path, or ABSENT if the result has none there."""
        if ours is ABSENT or theirs is ABSENT:
            if base is ABSENT:
                return self._merge_addition(path, ours, theirs)
            return self._merge_deletion(path, base, ours, theirs)
        if base is ours is theirs:  # as most parts are, since versions share them
            return ours
        merged = self._merge_trivially(path, base, ours, theirs)
        if merged is not ABSENT:
            return merged
        if is_indivisible and isinstance(ours, (dict, list)):
            return self._merge_as_a_whole(path, base, ours, theirs)
        return self._merge_changes(path, base, ours, theirs)

    def _merge_addition(self, path: Path, ours: SideValue, theirs: SideValue) -> SideValue:
        """Return the value that one side added. The other side is ABSENT."""
        self.changes.added_or_deleted.add(path)
        if ours is ABSENT:
            self.changes.record_theirs(path, theirs)
            return theirs
        self.changes.record_ours(path, ours)
        return ours

    def _merge_deletion(
        self, path: Path, base: Json, ours: SideValue, theirs: SideValue
    ) -> SideValue:
        """Merge a value that at least one side deleted. An edit by the other side conflicts."""
        if ours is ABSENT and theirs is ABSENT:
            self.changes.added_or_deleted.add(path)
            self.changes.record_superseded(path, base)
            return ABSENT
        remaining = theirs if ours is ABSENT else ours
        if equal_values(base, remaining):
            return ABSENT
        if self.rules.value_rules and self._was_only_regenerated(path, base, remaining):
            self.record_settled("remade", path)
            return ABSENT
        return self.report_deletion(path, base, ours, theirs)

    def _was_only_regenerated(self, path: Path, base: SideValue, side: SideValue) -> bool:
        """Return whether a side differs from base only in parts that a tool generates."""
        rule = self.rule_at(path)
        if rule.transient and rule.merger:
            # The rule only covers values of a type that its merger accepts.
            present = [value for value in (base, side) if not isinstance(value, Missing)]
            if present and rule.merger(ABSENT, present[0], present[-1]) is not ABSENT:
                return True
        if isinstance(base, dict) and isinstance(side, dict):
            return all(
                self._was_only_regenerated(
                    (*path, key), base.get(key, ABSENT), side.get(key, ABSENT)
                )
                for key in base.keys() | side.keys()
            )
        return equal_values(base, side)

    def _merge_trivially(self, path: Path, base: SideValue, ours: Json, theirs: Json) -> SideValue:
        """Take a side if two versions are identical. Return ABSENT if a real merge is needed."""
        if not self._may_take_a_side:
            is_unchanged = identical_values(ours, theirs) and identical_values(base, ours)
            return ours if is_unchanged else ABSENT
        if identical_values(ours, theirs):
            if isinstance(base, (dict, list)) and base != ours:
                # Ann moves a card from /todo to /done, and Bob deletes it. They agree on /todo, but
                # `report_doubled` has to know that the card was there.
                self.changes.record_superseded(path, base)
            return ours
        if identical_values(base, ours):
            self.changes.record_theirs(path, theirs)
            return theirs
        if identical_values(base, theirs):
            self.changes.record_ours(path, ours)
            return ours
        return ABSENT

    def _merge_changes(self, path: Path, base: SideValue, ours: Json, theirs: Json) -> Json:
        """Merge a value that both sides changed, in the first of three ways that applies."""
        rule = self.rule_at(path)
        if base is None and self._are_collections(rule, ours, theirs):
            base = {} if isinstance(ours, dict) else []
        merged = self._merge_by_rule(rule, path, base, ours, theirs)
        if merged is ABSENT and rule.is_declared and self._breaks_rule(path, base, ours, theirs):
            return self._report_broken_rule(path, base, ours, theirs)
        if merged is ABSENT and not rule.whole:
            if base is ABSENT:
                merged = self._merge_new_containers(path, ours, theirs)
            else:
                merged = self._merge_containers(path, base, ours, theirs)
        if merged is ABSENT:
            return self._merge_as_a_whole(path, base, ours, theirs)
        return merged

    def _are_collections(self, rule: ValueRule, ours: Json, theirs: Json) -> bool:
        """Return whether two values consist of independent parts, so that null means "none"."""
        if isinstance(ours, dict) and isinstance(theirs, dict):
            return rule.whole is False and not rule.merger
        if not isinstance(ours, list) or not isinstance(theirs, list):
            return False
        if rule.whole or rule.fixed or rule.merger:
            return False
        is_declared = rule.appended or not rule.has_positions
        return is_declared or all(have_ids(side, rule, self.keys) for side in (ours, theirs))

    def _breaks_rule(self, path: Path, base: SideValue, ours: Json, theirs: Json) -> bool:
        """Return whether a value that no merger has merged needs a rule that can't apply."""
        if equal_values(base, ours) or equal_values(base, theirs):
            return False
        versions = [ours, theirs] if base is ABSENT else [base, ours, theirs]
        rules = [required_rule(self.rules, path, side) for side in (ours, theirs)]
        if equal_values(ours, theirs):
            return any(rule.name == "counter" for rule in rules)
        if any(rule.merger and rule.name != "function" for rule in rules):
            return True  # Only a program's function may pass a value on.
        if isinstance(ours, list) and not self.may_assume(path, [ours]):
            return any(misfit(rule, versions) for rule in rules)  # That includes a repeated id.
        return any(why_inapplicable(rule, versions) for rule in rules)

    def _report_broken_rule(self, path: Path, base: SideValue, ours: Json, theirs: Json) -> Json:
        """Add a conflict, even if the sides are equal, and return the side to show."""
        if equal_values(ours, theirs):
            self.add_conflict(ConflictKind.REVIEW, path, base, ours, theirs)
            return max(ours, theirs, key=ascii)
        self.add_conflict(ConflictKind.VALUE, path, base, ours, theirs)
        return self.shown(ours, theirs)

    def _has_increments(self, path: Path, base: SideValue, side: Json) -> bool:
        """Return whether a side changed a counter. Moved items were merged already."""
        if any(side is value for value in self.moved_values):
            return False
        return has_increments(self.rules, path, base, side)

    def _merge_containers(self, path: Path, base: Json, ours: Json, theirs: Json) -> SideValue:
        """Merge three objects, or three lists. Return ABSENT if that isn't possible."""
        if isinstance(base, dict) and isinstance(ours, dict) and isinstance(theirs, dict):
            if self._has_counters and (not path or is_list_item(path)):
                self._renamed_counters |= renamed_counters(self.rules, path, base, ours, theirs)
            return merge_objects(self, path, base, ours, theirs)
        if isinstance(base, list) and isinstance(ours, list) and isinstance(theirs, list):
            items = merge_lists(self, path, (base, ours, theirs))
            return ABSENT if items is None else items
        return ABSENT

    def _merge_new_containers(self, path: Path, ours: Json, theirs: Json) -> SideValue:
        """Unite two objects or lists that both sides added. Return ABSENT if that isn't possible.

        What only one side has may be something that the other side removed again. So the union of
        different containers is only clean if a rule says that they are collections.
        """
        rule = self.rule_at(path)
        is_collection = rule.whole is False or rule.appended or not rule.has_positions
        may_unite = is_collection or equal_values(ours, theirs)
        if isinstance(ours, dict):
            return self._merge_containers(path, {}, ours, theirs) if may_unite else ABSENT
        if not isinstance(ours, list) or not isinstance(theirs, list):
            return ABSENT
        if may_unite:
            return self._merge_containers(path, [], ours, theirs)
        if rule.fixed or is_plain([ours, theirs]):
            return ABSENT  # Each may be one value, such as a vector or a command.
        return merge_new_records(self, path, ours=ours, theirs=theirs)

    def _merge_by_rule(
        self, rule: ValueRule, path: Path, base: SideValue, ours: Json, theirs: Json
    ) -> SideValue:
        """Merge a value with the merger of its rule; return ABSENT if that doesn't apply."""
        if rule.merger is None:
            return ABSENT
        if rule.name not in NEVER_TRIVIAL and not all_differ(base, ours, theirs):
            return ABSENT
        old_amount = self._renamed_counters.pop(path, ABSENT)
        result = rule.merger(base if old_amount is ABSENT else old_amount, ours, theirs)
        if rule.name == "words" and self._repeats_shared_words(path, (base, ours, theirs, result)):
            return ABSENT
        if result is not ABSENT and old_amount is not ABSENT:
            # Both sides are the total, because each side's own amount lacks the other's changes.
            self.add_conflict(ConflictKind.REVIEW, path, ABSENT, result, result)
        elif result is not ABSENT:
            self.record_settled(rule.name, path)
        return result

    def _repeats_shared_words(self, path: Path, texts: tuple[SideValue, ...]) -> bool:
        """Return whether a merge by words has a word twice that both sides got from a merge base.

        If the merge bases conflict in this string, the virtual base lacks the words of one.
        """
        match texts, self.rules.merge_bases:
            case [str(base), str(ours), str(theirs), str(merged)], bases if bases:
                twice = added_twice(merged, ours=ours, theirs=theirs)
                versions = bases.strings_at(path) if twice else ()
                return any(has_more_of(twice, text, than=base) for text in versions)
        return False

    def _merge_as_a_whole(self, path: Path, base: SideValue, ours: Json, theirs: Json) -> Json:
        """Merge values as a whole; only strings with several lines merge line by line."""
        if equal_values(ours, theirs):
            if self._has_increments(path, base, ours):
                return self._report_broken_rule(path, base, ours, theirs)
            return max(ours, theirs, key=ascii)  # they are only written differently
        if equal_values(base, ours):
            return theirs
        if equal_values(base, theirs):
            return ours
        if isinstance(base, str) and isinstance(ours, str) and isinstance(theirs, str):
            merged = (
                None if self.rule_at(path).whole else _merge_multiline_strings(base, ours, theirs)
            )
            if merged is not None:
                return merged
        self.add_conflict(ConflictKind.VALUE, path, base, ours, theirs)
        return self.shown(ours, theirs)


def _merge_multiline_strings(base: str, ours: str, theirs: str) -> str | None:
    """Merge strings of several lines line by line; return None if there are conflicts."""
    if "\n" not in base:
        return None
    merged = diff3(base=base.split("\n"), ours=ours.split("\n"), theirs=theirs.split("\n"))
    return "\n".join(merged.result) if merged.is_clean else None
