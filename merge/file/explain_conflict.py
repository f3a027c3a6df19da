"""Say what is at stake in a conflict of values, where its kind alone would mislead.

Conflict files store no reason, so it is worked out from the base and the sides. Commands, git's
driver, the library and the pages all use these sentences.
"""

from collections.abc import Sequence
from typing import Any, NamedTuple

from pyvcs.merge.json.aliases import is_review_of_aliases, is_review_of_stray_alias
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.items.free_order import is_a_command, is_a_sequence
from pyvcs.merge.json.items.lookalikes import shared_value
from pyvcs.merge.json.items.match_items import id_members
from pyvcs.merge.json.items.renumbered_records import are_renumbered, have_passed_on_keys
from pyvcs.merge.json.missed_migrations import is_review_of_new_entry
from pyvcs.merge.json.pointer import split_pointer
from pyvcs.merge.json.renamed_counters import is_review_of_counter
from pyvcs.merge.json.renamed_keys import is_edit_of_renamed_key
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.result import ConflictKind


class Authors(NamedTuple):
    """What a sentence calls `all` sides, any `one`, and those that have or lack the value."""

    all: str = "both sides"
    one: str = "one side"
    keepers: str = "one side"
    deleters: str = "the other"


ANYONE = Authors()
"""Three files or values have no authors."""

CHANGES_OF_BOTH = {
    ConflictKind.ADD_ADD: "added {}",
    ConflictKind.ORDER: "added or moved items of {}, so their order is unclear",
    ConflictKind.REVIEW: "changed {}, and the merged result needs a review",
}
"""What all sides did at a location, for the conflicts that need no explanation."""


def explain_conflict(
    kind: ConflictKind,
    base: Any,
    sides: Sequence[Any],
    *,
    pointer: str | None,
    location: str,
    missed_fields: str = "",
    authors: Authors = ANYONE,
) -> str:
    """Return a sentence without a full stop, or "" if the sides simply changed one value.

    The versions of an order are the items in question, or anything that stands for them.

    >>> kind = ConflictKind.VALUE_DELETE
    >>> explain_conflict(kind, "ann", ["ann", ABSENT], pointer="/3", location="/3")
    'one side moved an item to /3, but the other deleted it ...; choose whether it stays there'
    """
    if kind is ConflictKind.ORDER:
        change = _change_of_order(base, sides, split_pointer(pointer or ""))
        return change and f"{authors.all} {change.format(location)}"
    if kind is ConflictKind.MOVE and base in sides:
        return (
            f"{authors.keepers} moved {location} to another list, but {authors.deleters} edited it"
            " in the old list or changed the new one; choose its list"
            " (with the rule `moves`, edits follow a moved item)"
        )
    if kind is ConflictKind.MOVE:
        return f"{authors.all} moved {location}, but to different lists; choose its list"
    if kind is ConflictKind.VALUE_DELETE:
        return _about_a_move(base, sides, location, authors)
    if is_review_of_new_entry(kind, base, sides):
        fault = missed_fields or "while the other changed which fields the entries have"
        return f"{authors.one} added {location} {fault}; update the new entry, or keep it as it is"
    if kind is ConflictKind.REVIEW and (shared := shared_value(base, sides)):
        return f"{authors.all} added items to {location} that look alike: they share {shared}"
    if is_review_of_stray_alias(kind, base, sides):
        return (
            f"{authors.one} wrote an alias at {location}, while the other removed its anchor or"
            " gave that name to another value; the alias was replaced with a copy of the value that"
            " its writer saw, so check that copy"
        )
    if is_review_of_aliases(kind, base, sides):
        return (
            f"{authors.one} changed the aliases of {location}, while the other edited an anchor"
            " or an override; choose whether that edit applies here"
        )
    if is_review_of_counter(kind, base, sides):
        return (
            f"{authors.all} removed a counter and started {location}, perhaps by renaming it;"
            " check that the total includes the old amount as often as it should"
        )
    if kind is ConflictKind.REVIEW and have_passed_on_keys(base, sides):
        return (
            f"{authors.one} moved objects to other keys of {location}, while the other edited one"
            " of them; the edit has stayed with its key, so check that it is in the right object"
        )
    if kind is ConflictKind.VALUE and are_renumbered([base, *sides]):
        return (
            f"{authors.all} changed {location}; a side may have renumbered its records"
            " (the rule `identity` declares which field identifies them)"
        )
    if is_edit_of_renamed_key(kind, base, sides):
        return (
            f"{authors.one} renamed a key to {location}, while the other edited its value;"
            " choose the value for the new key"
        )
    if kind is ConflictKind.REVIEW and all(map(id_members, sides)) and sides[0] != sides[-1]:
        change = CHANGES_OF_BOTH[kind].format(location)
        return f"{authors.all} {change}; choosing one side drops the edits that it lacks"
    return ""


def _change_of_order(base: Any, sides: Sequence[Any], path: Sequence[str]) -> str:
    if not all(isinstance(version, list) for version in (base, *sides)):
        return ""  # A conflict file may hold anything.
    if all(len(side) == len(base) for side in sides):
        return "moved items of {}, in different ways; choose an order, and all items stay"
    if not base and is_a_command(tuple(path)):
        return "added to the command {}; check that the additions fit, and choose their order"
    if not base and is_a_sequence(tuple(path)):
        return "added steps at the same position of {}; choose which of them run first"
    return ""


def _about_a_move(base: Any, sides: Sequence[Any], location: str, authors: Authors) -> str:
    if base is ABSENT:
        # This is usually the second conflict of a moved card. But new records that took the same
        # id in different lists look the same, so the sentence allows for both.
        return (
            f"{authors.keepers} moved or added {location}, but the other side doesn't have it"
            " there; if it was moved, choose the same side in both of its conflicts."
            " With the rule `moves`, edits follow a moved item"
        )
    if all(side is ABSENT or equal_values(side, base) for side in sides):
        return (
            f"{authors.keepers} moved an item to {location}, but {authors.deleters} deleted it"
            " or moved it elsewhere; choose whether it stays there"
        )
    return ""
