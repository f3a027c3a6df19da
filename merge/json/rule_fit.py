"""Decide whether a declared rule fits a value, and what it says about the changes of the sides.

A built-in rule applies where it fits, and is skipped elsewhere. A person who declares a rule relies
on it, so the merge must not fall back to the guesses that the rule was meant to replace.
"""

from collections.abc import Hashable, Sequence

from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.items.match_items import field_ids
from pyvcs.merge.json.items.name_items import item_texts
from pyvcs.merge.json.value import ABSENT, Json, SideValue, members_of
from pyvcs.merge.json.value_rules import NO_RULE, FileRules, Path, ValueRule
from pyvcs.merge.result import ConflictKind


def required_rule(rules: FileRules, path: Path, value: Json) -> ValueRule:
    """Combine the declared rules that have to apply to the value at a path.

    A pointer such as `/rows/**` matches values of all types, so it only means those of its rule.
    """
    combined = NO_RULE
    for pattern, rule in rules.matching(path):
        if rule.is_declared and not (pattern.is_open_ended and wrong_type(rule, [value])):
            combined = rule.overlaid_on(combined)
    return combined


def misfit(rule: ValueRule, versions: Sequence[Json]) -> str:
    """Return why a rule doesn't fit the versions of a value, or "" if it does.

    >>> misfit(ValueRule(identity="id"), [[{"id": 1}, {"id": 1}]])
    "two records have the same 'id'"
    """
    if reason := why_inapplicable(rule, versions):
        return reason
    if isinstance(rule.identity, (str, tuple)):
        for items in (version for version in versions if isinstance(version, list)):
            ids = _ids(items, rule.identity)
            if len(set(ids)) < len(ids):
                return f"two records have the same {rule.identity!r}"
    return ""


def why_inapplicable(rule: ValueRule, versions: Sequence[Json]) -> str:
    """Return why a merge can't follow a rule at all, or "" if it can.

    A repeated id is no such reason, because the rule still applies to all other records.
    """
    if reason := wrong_type(rule, versions):
        return reason
    for version in versions:
        if isinstance(version, list) and (reason := _misfit_of_items(rule, version)):
            return reason
    members = _members(versions)
    for group in rule.together:
        # Some members may be optional, but it takes two to belong together.
        missing = [field for field in group if field not in members]
        if missing and len(group) - len(missing) < 2:
            return f"it has no {missing[0]!r}"
    return ""


def wrong_type(rule: ValueRule, versions: Sequence[Json]) -> str:
    """Return why a rule is not for values of this type, or "" if it is."""
    is_for_lists = rule.identity or rule.content or rule.appended or rule.fixed
    for value in versions:
        # A program's function decides for itself, and expects only calls for real changes.
        if rule.merger and rule.name != "function" and rule.merger(value, value, value) is ABSENT:
            return f"it is not a valid value for {rule.name!r}"
        needs_object = rule.together or (rule.ordered and not isinstance(value, list))
        if needs_object and not isinstance(value, dict):
            return "it is not an object"
        if not isinstance(value, list):
            if is_for_lists or not rule.has_positions:
                return "it is not a list"
        elif (rule.identity or rule.content) and value and not _records(value):
            return "it is not a list of records"
        elif rule.sorted_by and value and rule.sorted_by not in _members(value):
            return f"no record has {rule.sorted_by!r}"
    return ""


def _members(values: Sequence[Json]) -> set[str]:
    return {key for record in _records(values) for key in record}


def _records(items: Sequence[Json]) -> list[dict[str, Json]]:
    return [item for item in items if isinstance(item, dict)]


def _ids(items: Sequence[Json], identity: str | tuple[str, ...]) -> list[Hashable]:
    return [key for key in field_ids(items, identity, ValueKeys()) if key is not None]


def _misfit_of_items(rule: ValueRule, items: list[Json]) -> str:
    """Return why a rule can't identify the records of a list, or "" if it can."""
    records = _records(items)
    has_texts = bool(rule.content) and item_texts(items, rule.content) is not None
    if isinstance(rule.identity, (str, tuple)):
        if len(_ids(records, rule.identity)) < len(records) and not has_texts:
            return f"a record has no string or number in {rule.identity!r}"
    elif rule.content and not has_texts:
        return f"a record has no text in {rule.content[0]!r}"
    return ""


def differ_in_linked(
    together: Sequence[str], base: dict[str, Json], ours: dict[str, Json], theirs: dict[str, Json]
) -> bool:
    """Return whether the sides changed different linked members. Equal changes don't count.

    The members are one decision, such as where a dependency comes from. Each side was consistent,
    but the merged object may not be.
    """

    def changed(before: dict[str, Json], after: dict[str, Json]) -> set[str]:
        return {
            key
            for key in together
            if not equal_values(before.get(key, ABSENT), after.get(key, ABSENT))
        }

    differing = changed(ours, theirs)
    by_ours = changed(base, ours) & differing
    by_theirs = changed(base, theirs) & differing
    if not by_ours or not by_theirs:
        return False
    return len(by_ours | by_theirs) > 1  # Two changes of a single member mix nothing.


def counts_in(rules: FileRules, path: Path, value: SideValue) -> dict[Path, Json]:
    """Return the values of all counters in the value at a path, by their paths."""
    if value is ABSENT or not rules.has_counters:
        return {}
    if required_rule(rules, path, value).name == "counter":
        return {path: value}
    counts: dict[Path, Json] = {}
    if isinstance(value, (dict, list)):
        for step, member in members_of(value):
            counts |= counts_in(rules, (*path, step), member)
    return counts


def has_increments(rules: FileRules, path: Path, base: SideValue, side: SideValue) -> bool:
    """Return whether a side changed a counter in the value at a path. A new counter starts at 0."""
    before = counts_in(rules, path, base)
    after = counts_in(rules, path, side)
    return not all(equal_values(before.get(at, 0), count) for at, count in after.items())


def has_rival_increments(
    rules: FileRules, path: Path, kind: ConflictKind, base: SideValue, sides: Sequence[SideValue]
) -> bool:
    """Return whether several sides of a conflict changed counters, so that these may add up.

    The counters need not have the same path, because a side may have shifted the items of a list.
    """
    if kind is ConflictKind.ORDER:
        return False  # Its sides are positions, and its items are merged already.
    counting_sides = [side for side in sides if has_increments(rules, path, base, side)]
    return len(counting_sides) > 1
