"""Merge a data file, such as JSON or YAML, that has unresolved conflicts from earlier merges.

Idea.        Start from the *plain* merge of the three files, which ignores their conflict files.
             For each existing conflict, merge the competing values with `merge_siblings`, and write
             the result into the file. If that loses a scalar, repeat the merge, this time keeping
             the sides that contain it.
Invariant.   A scalar that both heads hold, or that one has added, stays in the text or in a hunk,
             unless a rule, a clean merge of two edits, or its author's later edit replaces it.
Cost.        One parse of each version, and two more for each corrected value.
Not handled. Conflicts whose file already has both changes (`order`, `review`), or that can't be
             located in a head. `merge_hunks` decides whether they stay open; the file is unchanged.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import NamedTuple

from pyvcs.merge.conflicts.conflict import ConflictHunk, ConflictSide
from pyvcs.merge.conflicts.siblings import (
    Siblings,
    both_edited,
    merge_sets,
    merge_siblings,
    showable,
)
from pyvcs.merge.conflicts.take_sides import updated_review
from pyvcs.merge.conflicts.value_hunks import (
    Leaf,
    decode_value,
    encode_value,
    hides_sides,
    merge_hunks,
    neutral_address,
    scalars_of,
    value_hunk,
)
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.lists.cards_once import count_cards, doubles_a_card, is_outline
from pyvcs.merge.json.merge_json import merge_values
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.json.value_rules import NEED_NO_BASE, NO_RULE, ValueRule
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.shown_head import HeadContents, choose_head
from pyvcs.merge.tree.latest_sides import new_side, not_replaced
from pyvcs.merge.tree.merge_entries import EntryMerge
from pyvcs.merge.tree.unresolved.choices import disputed, parts_of_leaves
from pyvcs.merge.tree.unresolved.document import OpenDocument, leaves_of_hunks, leaves_of_side
from pyvcs.merge.tree.unresolved.resolutions import ValueSide
from pyvcs.merge.tree.value_history import NewHunk, ValueHistory
from pyvcs.merge.versions import Versions


@dataclass(frozen=True, slots=True)
class _Protected:
    """Decides which sides of a conflict a merge must keep, even if one head dropped them.

    Attributes:
        contested: The sides of conflicts that both heads resolved independently.
        leaves: Scalars and string lines that would be lost unless a side containing them is kept.
        choices: The subset of `leaves` that comes from the `contested` sides.
    """

    contested: Collection[ValueSide]
    leaves: frozenset[Leaf] = frozenset()
    choices: frozenset[Leaf] = frozenset()

    def covers(self, hunk: ConflictHunk, content: bytes, in_both: Collection[bytes] = ()) -> bool:
        """Return whether the merge must keep `content` as a side of the conflict `hunk`.

        `in_both` lists the sides that both heads still have. If one of them contains a protected
        scalar, no other side has to be kept for the sake of that scalar.
        """
        # Ann keeps ["tea", "rice"], and Bob overwrites it. Her choice is enough to save "rice",
        # so the rejected ["soup", "rice"] must not come back for it.
        preferred = () if content in in_both else in_both
        return self.needs(hunk, content, beside=preferred) or self.is_contested(hunk, content)

    def needs(self, hunk: ConflictHunk, content: bytes, *, beside: Collection[bytes]) -> bool:
        """Return whether `content` has a protected scalar or line that no side in `beside` has."""
        if not self.leaves:
            return False  # so we needn't parse the content
        leaves = self.leaves & leaves_of_side(hunk, content)
        return bool(leaves and leaves.difference(*(leaves_of_side(hunk, side) for side in beside)))

    def is_contested(self, hunk: ConflictHunk, content: bytes) -> bool:
        """Return whether `content` was a side of a conflict that both heads resolved."""
        return any(key in self.contested for key in ValueSide.keys(hunk, content))


class _PlainMerge(NamedTuple):
    """The result of an ordinary three-way merge of a data file, ignoring its old conflicts."""

    document: OpenDocument
    new_hunks: list[ConflictHunk]
    found_again: set[str]
    """The ids of the new hunks that were open already."""


class _Result(NamedTuple):
    document: OpenDocument
    still_open: list[ConflictHunk]


class OpenValues:
    """Merges a data file (JSON, YAML, etc.) that has conflicts left over from earlier merges."""

    def __init__(
        self, merge: EntryMerge, texts: Versions[bytes], hunks: Versions[list[ConflictHunk]]
    ) -> None:
        all_hunks = sorted(hunk for version in hunks for hunk in version)
        self._merge = merge
        self._format = max(hunk.format for hunk in all_hunks)
        documents = [
            OpenDocument(merge.path, text, self._format, listed)
            for text, listed in zip(texts, hunks, strict=True)
        ]
        self._versions = Versions(*documents)
        self._ours, self._theirs = self._versions.heads
        hiding = {hunk.id: hunk for hunk in all_hunks if hides_sides(hunk)}.values()

        # Outer hunks come first, or else correcting /db would undo the correction of /db/port.
        self.found = {
            hunk.id: hunk
            for hunk in sorted(hiding, key=lambda hunk: len(hunk.address))
            if self._ours.is_certain_at(hunk) and self._theirs.is_certain_at(hunk)
        }
        """The conflicts that can be located in both heads and merged value by value, by id."""

        by_address = sorted(hiding, key=lambda hunk: hunk.address)
        self.shown_head = choose_head(showable(self._siblings_at(hunk)) for hunk in by_address)
        """The head whose values go into the file at conflicts, both old and new."""

        # The versions of one hunk can spell its address differently, as with the ids 1 and 1.0.
        addresses = [hunk.address for hunk in all_hunks if hides_sides(hunk)]
        self._history = ValueHistory(
            merge.conflicts.history_of(merge.path), merge.path, self._format, addresses
        )

    @property
    def heads_are_valid(self) -> bool:
        """Whether both our and their version of the file parse, as `merge` requires."""
        return self._ours.value is not ABSENT and self._theirs.value is not ABSENT

    def is_kept_and_overwritten(self, hunk: ConflictHunk) -> bool:
        """Return whether one head accepted a conflicting list item while the other overwrote it.

        This applies only to scalar items. They are located by their value, so the old conflict can
        no longer be found once the item is overwritten. The caller then merges from the value
        before the conflict, which gives a new conflict between the accepted and the new value.
        """
        # Say [1, "tea", 2] hides "soup". Ann keeps "tea", and Bob overwrites it with "wine". The
        # conflict is now between these two, but the old hunk would still offer "soup".
        is_item = neutral_address(hunk) != hunk.address
        shown = decode_value(hunk.shown)
        # If the edit has reverted a part of the item, that merge would overlook it.
        has_parts = isinstance(shown, list | dict) or (isinstance(shown, str) and "\n" in shown)
        if not (is_item and hunk.base) or has_parts:
            return False
        return any(
            keeper.siblings_at(hunk) == Siblings(hunk.shown)
            and self._rule_at(hunk, keeper).merger is None
            and editor.listed(hunk)
            and not editor.has_deleted_around(hunk)
            and editor.contents_near(hunk).keys().isdisjoint({hunk.shown, hunk.base})
            for keeper, editor in ((self._ours, self._theirs), (self._theirs, self._ours))
        )

    def merge(
        self,
        plain_text: bytes,
        contested: Mapping[ValueSide, ConflictHunk],
        dropped_copies: Versions[list[bytes]],
    ) -> tuple[bytes, list[ConflictHunk]]:
        """Merge the file's existing conflicts, and return its final text and those still open.

        `plain_text` is the result of an ordinary merge that ignored the existing conflicts.
        `contested` holds the sides of conflicts that both heads resolved. `dropped_copies` holds
        the contents of each head's conflict copies that the merge is about to delete.
        """
        plain = self._take_over(plain_text)
        result = self._merge_hunks(plain, _Protected(contested))
        choices = self._dropped_choices(result, contested)
        if missing := self._missing_leaves(plain, result, dropped_copies) | choices:
            result = self._merge_hunks(plain, _Protected(contested, missing, choices))
            choices = self._dropped_choices(result, contested)
        hunks = result.still_open
        for hunk in self._reopened(result, contested, choices):  # it may be open with other sides
            hunks = merge_hunks(base=[], ours=hunks, theirs=[hunk])
        return result.document.text, hunks

    def _dropped_choices(
        self, result: _Result, contested: Mapping[ValueSide, ConflictHunk]
    ) -> frozenset[Leaf]:
        """Return the scalars and lines missing from `result` that someone may have chosen.

        When both heads resolved the same conflict, neither choice may be lost. Later merges can
        change a chosen value, so it is recognized by the scalars, lines and words that
        distinguished it from the other sides.
        """
        if not contested:
            return frozenset()
        kept = self._kept_leaves(result)
        dropped = (self._ours.all_leaves() | self._theirs.all_leaves()) - kept
        at_risk = _contested_parts(contested) & parts_of_leaves(dropped)
        if not at_risk:
            return frozenset()  # so we needn't split every string of the document into words
        missing = at_risk - parts_of_leaves(kept)
        return frozenset(leaf for leaf in dropped if missing & parts_of_leaves([leaf]))

    def _reopened(
        self, result: _Result, contested: Mapping[ValueSide, ConflictHunk], dropped: frozenset[Leaf]
    ) -> list[ConflictHunk]:
        """Return the resolved conflicts to reopen because the merge would lose a head's choice.

        This happens when both heads resolved a conflict, but later edits make its location
        impossible to find. `dropped` holds the lost values. A conflict stays closed if a merge rule
        such as `max` picks the winner.
        """
        # Ann keeps the shown {"a": "tea"}, and Bob chooses {"a": "soup"}. Both then merge an edit
        # of the list that breaks the address. Her choice looks like no change, so his would win.
        hunks = {
            hunk
            for side, hunk in contested.items()
            if dropped & leaves_of_side(hunk, side.content)
            and self._rule_at(hunk, result.document).name not in NEED_NO_BASE
        }
        return sorted(hunks)

    def _take_over(self, plain_text: bytes) -> _PlainMerge:
        """Parse the ordinary merge's result, and discard new conflicts that duplicate old ones.

        A duplicate has the location of an old conflict, and its sides are exactly the two heads'
        values. The location alone is not enough: the sides of a new conflict in a list can combine
        changes from both heads, and those combined values are stored nowhere else.
        """
        conflicts, path = self._merge.conflicts, self._merge.path
        new_hunks = conflicts.values_in(path)
        found_again = set()
        for hunk in self.found.values():
            if conflicts.withdraw_value(path, hunk.id, self._in_heads(hunk)):
                found_again.add(hunk.id)
        return _PlainMerge(OpenDocument(path, plain_text, self._format), new_hunks, found_again)

    def _merge_hunks(self, plain: _PlainMerge, protected: _Protected) -> _Result:
        """Merge each existing conflict, and write the value picked for it into the document."""
        document = plain.document
        still_open = self._merge_other_hunks(document, protected)
        for hunk in self.found.values():
            written = document.content_at(hunk)
            rule = self._rule_at(hunk, document)
            merged_edits = None if hunk.id in plain.found_again else written
            merged = self._merge_siblings(hunk, rule, merged_edits, protected)
            if protected.needs(hunk, written, beside=merged.contents):
                # Merging an outer conflict at /db has just written a protected value that the
                # conflict at /db/port doesn't list. Add it as a side, so that it isn't lost.
                merged = Siblings(merged.now, merged.contents | {written}, merged.now)
            if decided := _decide_by_rule(rule, written, merged.contents):
                merged = Siblings(decided)
            if merged.now != written:
                texts = sorted(version.text for version in self._versions if version.text)
                corrected = document.with_content(hunk, merged.now, like=texts)
                if corrected and self._keeps_cards(document, corrected):
                    document = corrected
                else:  # a deleted item can't go back into its list, for example, so list it
                    merged = Siblings(written, merged.contents | {written}, written)
            if merged.sides:
                still_open.append(self._updated(hunk, merged, protected))
        return _Result(document, still_open)

    def _keeps_cards(self, before: OpenDocument, after: OpenDocument) -> bool:
        """Return whether a correction neither doubles a card nor drops one that both heads have.

        A side of a card in an outline doesn't know what the other head has moved into or out of it.
        """
        keys = ValueKeys()
        if doubles_a_card(before.value, after.value, keys):
            return False
        dropped = count_cards(before.value, keys).keys() - count_cards(after.value, keys).keys()
        for head in self._versions.heads if dropped else ():
            dropped &= count_cards(head.value, keys).keys()
        return not dropped or not is_outline(before.value, keys)

    def _merge_siblings(
        self, hunk: ConflictHunk, rule: ValueRule, merged_edits: bytes | None, protected: _Protected
    ) -> Siblings[bytes]:
        """Merge the sets of competing values that base, ours and theirs have for one conflict.

        `merged_edits` is the value that an ordinary merge produced there, or None if it conflicted.
        """
        versions = self._siblings_at(hunk)
        base, ours, theirs = versions
        taken = base.hidden & {ours.now, theirs.now}
        if not rule.merger and any(protected.is_contested(hunk, side) for side in taken):
            # Ann keeps the shown record and edits it, while Bob takes the hidden one. His choice is
            # no edit of her record, so a blend of the two must not replace hers.
            merged_edits = None
        in_texts = leaves_of_side(hunk, ours.now) | leaves_of_side(hunk, theirs.now)
        if in_texts & protected.choices:
            merged_edits = None  # the blend has dropped a choice, as the rule `words` can
        if rule.merger and merged_edits:
            # Ann increments a counter from 1 to 2, while the other head has a conflict between her
            # 1 and a 5, with the 5 in the file. The merge rule has already added her increment to
            # the 5. Listing her 2 as a new side would keep it alive after any resolution.
            for editor, other in ((ours, theirs), (theirs, ours)):
                has_only_edited = editor != base and editor._replace(now=base.now) == base
                if has_only_edited and base.now in other.hidden - editor.hidden:
                    return other._replace(now=merged_edits)
        if merged_edits and not rule.merger and not base.sides and both_edited(versions):
            # A list in conflict shows Bob's side, and Ann's later addition was merged into it. Now
            # Bob adds an item, too. If the result became his side, taking hers would drop both.
            for edited, other in ((ours, theirs), (theirs, ours)):
                if edited.is_edited and not other.sides and _fits_all_sides(merged_edits, edited):
                    return edited._replace(now=merged_edits)
        if rule.merger and merged_edits and both_edited(versions):
            # If the heads count from 10 to 11 and 12, the sum 13 replaces both: none is missing.
            protected = replace(protected, leaves=protected.leaves - in_texts)
            # If both count to 11, the sum is 12, but `merge_siblings` would see only one edit.
            ours = ours._replace(now=merged_edits)
            theirs = theirs._replace(now=merged_edits)
        return merge_siblings(
            Versions(base=base, ours=ours, theirs=theirs),
            merged_edits=merged_edits,
            must_stay=partial(protected.covers, hunk, in_both=ours.contents & theirs.contents),
            shown_head=self.shown_head,
        )

    def _merge_other_hunks(
        self, document: OpenDocument, protected: _Protected
    ) -> list[ConflictHunk]:
        """Merge the conflicts that can't be merged value by value, and return those still open.

        These are `order` and `review` conflicts, and any that can't be located in both heads. One
        is closed if either head resolved it, unless that would lose a `protected` value.
        """
        others = self._versions.map(
            lambda version: [hunk for hunk in version.hunks.values() if hunk.id not in self.found]
        )
        base, ours, theirs = _with_comparable_reviews(others, document)
        must_stay = {
            hunk.id
            for hunk in filter(hides_sides, ours + theirs)
            if any(protected.covers(hunk, content) for content in hunk.contents)
        }
        # Leave the protected conflicts out of the base, so that they look new and stay open.
        base = [hunk for hunk in base if hunk.id not in must_stay]
        return [
            self._against_deletion(hunk, protected)
            if hunk.id in must_stay and document.has_deleted_around(hunk)
            else hunk
            for hunk in merge_hunks(base=base, ours=ours, theirs=theirs)
            if hunk.kind is not ConflictKind.MOVE or not document.has_deleted_around(hunk)
        ]

    def _against_deletion(self, hunk: ConflictHunk, protected: _Protected) -> ConflictHunk:
        """Update a conflict whose enclosing list or object has been deleted.

        The deletion becomes one of its sides, and sides that a head has rejected are removed.
        """
        # Ann chooses tea over soup, while Bob deletes the record around them. The hunk stays to
        # save her tea. If it stayed as it is, it would offer soup again.
        merged = merge_siblings(self._siblings_at(hunk), must_stay=partial(protected.covers, hunk))
        sides = merged.contents | {b""}
        return self._updated(hunk, Siblings(b"", sides, b""), protected) if any(sides) else hunk

    def _missing_leaves(
        self, plain: _PlainMerge, result: _Result, dropped_copies: Versions[list[bytes]]
    ) -> frozenset[Leaf]:
        """Return the scalars that `result` has lost, although nobody rejected or replaced them.

        This can happen with nested conflicts. Suppose the base lists the same port number in a
        conflict at /db, and in another at /db/port. If each head lists only one of the two, both
        conflicts look resolved, yet both heads still have the number. It can also happen if one
        head has the number in a conflict, and the other in a conflict copy of the whole file.
        """
        listed = {*self._ours.hunks.values(), *self._theirs.hunks.values()}
        if result.document is plain.document and listed <= set(result.still_open):
            return frozenset()  # nothing was removed, so skip the walks through all values
        leaves = self._versions.map(OpenDocument.all_leaves)
        in_copies = dropped_copies.map(self._leaves_in)
        live = (
            merge_sets(leaves) | (in_copies.ours & leaves.theirs) | (in_copies.theirs & leaves.ours)
        )
        return live - self._replaced_leaves(plain) - self._kept_leaves(result)

    def _replaced_leaves(self, plain: _PlainMerge) -> frozenset[Leaf]:
        """Return the heads' scalars and lines that are gone because a merged edit replaced them.

        They don't count as lost, so no conflict has to stay open to preserve them.
        """
        base, ours, theirs = self._versions
        in_plain = plain.document.text_leaves | leaves_of_hunks(plain.new_hunks)
        replaced = (ours.text_leaves | theirs.text_leaves) - in_plain
        # Two edits of one string can merge cleanly into a third string, which replaces them.
        edits = replaced - base.all_leaves()
        # Ann resolves a conflict and edits the first line, while Bob edits the last one. His head
        # still lists the old last line, but only because he hasn't seen her resolution.
        lines = replaced - scalars_of(ours.value) - scalars_of(theirs.value)
        return edits | (lines & leaves_of_hunks(base.hunks.values()))

    def _leaves_in(self, texts: list[bytes]) -> set[Leaf]:
        documents = (OpenDocument(self._merge.path, text, self._format) for text in texts)
        return {leaf for document in documents for leaf in document.all_leaves()}

    def _kept_leaves(self, result: _Result) -> frozenset[Leaf]:
        hunks = result.still_open + self._merge.conflicts.values_in(self._merge.path)
        return result.document.text_leaves | leaves_of_hunks(hunks)

    def _updated(
        self, hunk: ConflictHunk, merged: Siblings[bytes], protected: _Protected
    ) -> ConflictHunk:
        """Rebuild a conflict file entry so that it lists the sides in `merged`.

        Existing sides keep their recorded authors. The authors of new sides are looked up.
        """
        assert merged.shown is not None
        in_heads = self._ours.listed(hunk) + self._theirs.listed(hunk)
        listed = {side for version in in_heads for side in version.sides}
        versions = self._siblings_at(hunk)
        chosen = versions.base.sides & {head.now for head in versions.heads if not head.sides}
        chosen |= {side for side in merged.sides if protected.is_contested(hunk, side)}
        hunk = min(in_heads, default=hunk)  # only the base has it if both heads resolved it
        ours, theirs = self._in_heads(hunk)
        asked = NewHunk(hunk.kind, hunk.address, merged.shown, hunk.base, ours, theirs)
        sources = self._merge.conflicts.sources

        def noted(side: ConflictSide) -> ConflictSide:
            """Clear the writer of a side that someone chose, so no later edit supersedes it."""
            shared = replace(side, writer="")
            return shared if side.content in chosen or shared in listed else side

        old = [noted(side) for side in listed if side.content in merged.sides]
        new = [
            noted(new_side(self._history, asked, side, sources.of(side, ours=ours, theirs=theirs)))
            for side in merged.sides - {side.content for side in old}
        ]
        in_texts = [side for side in old if side.content in (merged.shown, ours, theirs)]
        latest = in_texts + not_replaced(self._history, hunk, sources, old=old, new=new) + new
        kind = ConflictKind.VALUE_DELETE if b"" in merged.sides else ConflictKind.VALUE
        is_still_open = len({side.content for side in latest}) > 1
        return value_hunk(
            hunk.kind if hunk.kind is ConflictKind.MOVE else kind,
            address=hunk.address,
            base=hunk.base,
            shown=merged.shown,
            sides=latest if is_still_open else old + new,  # an edit never closes a conflict
            file_format=hunk.format,
        )

    def _rule_at(self, hunk: ConflictHunk, document: OpenDocument) -> ValueRule:
        path, value = document.locate(hunk)
        return NO_RULE if value is ABSENT else self._merge.rules.rule_for(path)

    def _siblings_at(self, hunk: ConflictHunk) -> Versions[Siblings[bytes]]:
        return self._versions.map(lambda version: version.siblings_at(hunk))

    def _in_heads(self, hunk: ConflictHunk) -> HeadContents:
        return HeadContents(self._ours.content_at(hunk), self._theirs.content_at(hunk))


def _fits_all_sides(edit: bytes, conflict: Siblings[bytes]) -> bool:
    """Return whether an edit of the shown side merges cleanly with each hidden one."""
    if not conflict.shown or b"" in conflict.hidden:
        return False
    shown, edited = decode_value(conflict.shown), decode_value(edit)
    return all(
        merge_values(base=shown, ours=edited, theirs=decode_value(side)).is_clean
        for side in conflict.hidden
    )


def _contested_parts(contested: Mapping[ValueSide, ConflictHunk]) -> set[Leaf]:
    """Return the scalars, lines and words that distinguish each conflict side from its rivals."""
    sides_by_hunk: dict[ConflictHunk, list[bytes]] = {}
    for side, hunk in contested.items():
        sides_by_hunk.setdefault(hunk, []).append(side.content)
    parts: set[Leaf] = set()
    for hunk, sides in sides_by_hunk.items():
        parts_by_side = {
            side: parts_of_leaves(leaves_of_side(hunk, side)) for side in {*sides, *hunk.contents}
        }
        in_dispute = disputed(list(parts_by_side.values()))
        parts.update(*(parts_by_side[side] & in_dispute for side in sides))
    return parts


def _decide_by_rule(rule: ValueRule, written: bytes, sides: Collection[bytes]) -> bytes | None:
    """Try to resolve a conflict with a merge rule such as `max`. Return the value, or None.

    The rule combines `written`, the value in the merged file, with all `sides`. It fails if a side
    is a deletion or has the wrong type.

    Rules that need a base, such as adding up counters, can't be used, because a conflict doesn't
    record which side was derived from which. With the base 10, the counts 12 and 13 may add up to
    15, or the 13 may already include the 12.
    """
    has_deletion = b"" in sides
    if rule.merger is None or rule.name not in NEED_NO_BASE or has_deletion:
        return None
    value = decode_value(written)
    for side in sorted(set(sides) - {written}):
        value = rule.merger(value, value, decode_value(side))
        if value is ABSENT:
            return None
    return encode_value(value)


def _with_comparable_reviews(
    hunks: Versions[list[ConflictHunk]], document: OpenDocument
) -> Versions[list[ConflictHunk]]:
    """Bring the versions of each `review` conflict up to date with the merged `document`.

    Say two merges ask whether the same two new list items are duplicates, but only one has seen a
    third new item. Their sides differ in that item, and would look like rival answers.
    """
    reviews = [hunk for version in hunks for hunk in version if hunk.kind is ConflictKind.REVIEW]
    shown = {hunk.id: hunk.shown for hunk in reviews}
    differing = {hunk.id for hunk in reviews if hunk.shown != shown[hunk.id]}

    def updated(hunk: ConflictHunk) -> ConflictHunk:
        return updated_review(hunk, document.content_at(hunk)) if hunk.id in differing else hunk

    return hunks.map(lambda version: list(map(updated, version)))
