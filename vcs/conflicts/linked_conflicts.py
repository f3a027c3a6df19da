"""Refuse different sides in the stored conflicts of one moved card or row, or of a corrected key.

The answers may come one by one, and each removes its conflict from the conflict file. So the
earlier versions of that file tell `disputed_cards` which conflicts belong together, and the file
itself tells how they were answered.
"""

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import islice, takewhile
from typing import NamedTuple

from pyvcs.conflicts.choose_sides import by_same_writer
from pyvcs.conflicts.costly_sides import refusal
from pyvcs.conflicts.file_rules import is_table, key_of_table, rules_of_file
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.conflicts.side_commits import SideCommits
from pyvcs.errors import WouldDropEdits
from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile, parse_conflict_file
from pyvcs.merge.conflicts.origins import last_change
from pyvcs.merge.conflicts.value_hunks import (
    decode_value,
    document_value,
    hides_sides,
    is_about_an_item,
)
from pyvcs.merge.json.address import Addresses, Path
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.match_items import card_name
from pyvcs.merge.json.lists.disputed_cards import (
    DisputedCard,
    Position,
    cards_in,
    disputed_cards,
)
from pyvcs.merge.json.value import ABSENT, Json, all_values
from pyvcs.merge.table.corrected_keys import CorrectedKeys, DisputedKeys
from pyvcs.merge.table.dialect import Cells
from pyvcs.merge.table.row_cards import RowCards
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at
from pyvcs.paths.path_text import in_quotes
from pyvcs.replica import Replica
from pyvcs.worktree.edited_conflict_files import MAX_OPERATIONS

type _Harm = tuple[DisputedCard[str], int]
"""A card, and how often a file would have it instead of once."""


def check_cards(
    files: PlannedFiles,
    file: ConflictFile,
    answers: Mapping[OpenConflict, bytes | None],
    content: bytes,
) -> None:
    """Raise WouldDropEdits if the new `content` of a file has lost or doubled a moved card.

    `file` is its conflict file, which still lists the conflicts that the `answers` close.
    An answer that is no side, such as a value of your own, is never refused.
    """
    with_side = (conflict for conflict in answers if answers[conflict] in conflict.hunk.contents)
    answered = list(filter(_may_have_a_card, with_side))
    if not answered:
        return
    path = answered[0].path
    is_document = file.form is ConflictForm.VALUES
    if not is_document and not is_table(path, rules_of_file(files.replica, files.commit, path)):
        return
    versions = [*_earlier_files(files, answered[0]), file]
    conflicts = _Conflicts(
        files.replica,
        hunks={hunk.id: hunk for each in versions for hunk in each.hunks if hides_sides(hunk)},
        answered={conflict.hunk.id for conflict in answered},
        still_open={hunk.id for hunk in file.hunks} - {conflict.hunk.id for conflict in answers},
    )
    if len(conflicts.hunks) < 2:
        return
    if is_document:
        harm = next(_harm_to_document(conflicts, path, content, file.format), None)
    else:
        harm = next(_harm_to_table(conflicts, versions[0].parts, content), None)
    if harm:
        card, copies = harm
        advice = "choose the same side in all of them; if you want this result,"
        raise WouldDropEdits(
            f"in {in_quotes(path)}, {card.problem(copies)}",
            hint=f"{advice} repeat the side with --force",
            python=f"{advice} pass force=True to `resolve`",
        )


def _may_have_a_card(conflict: OpenConflict) -> bool:
    """Return whether the sides may have different cards. Otherwise, we needn't read the history."""
    hunk = conflict.hunk
    if conflict.form is ConflictForm.VALUES:
        has_list_or_deletion = any(not side or b"[" in side for side in hunk.contents)
        return hides_sides(hunk) and (has_list_or_deletion or is_about_an_item(hunk))
    is_one_row = all(len(side.splitlines()) == 1 for side in (hunk.base, *hunk.contents))
    return conflict.form is ConflictForm.LINES and not is_one_row


class _Conflicts(NamedTuple):
    """The present and former conflicts of a file by id. Some have just been `answered`."""

    replica: Replica
    hunks: Mapping[str, ConflictHunk]
    answered: set[str]
    still_open: set[str]

    def cards(self, positions: Mapping[str, Position], keys: ValueKeys) -> list[DisputedCard[str]]:
        """Return the disputed cards that the new answers concern."""
        cards = disputed_cards(positions, self._same_writer, keys)
        return [card for card in cards if not self.answered.isdisjoint(card.conflicts)]

    def _same_writer(self, one: str, side: int, other: str) -> Iterator[int]:
        sides = self.hunks[other].sides
        return map(sides.index, by_same_writer(self.replica, sides, self.hunks[one].sides[side]))


def _harm_to_document(
    conflicts: _Conflicts, path: bytes, content: bytes, file_format: str
) -> Iterator[_Harm]:
    keys = ValueKeys()
    positions = {
        key: Position(decode_value(hunk.base), [*map(decode_value, hunk.contents)])
        for key, hunk in conflicts.hunks.items()
    }
    cards = conflicts.cards(positions, keys)
    if not cards:
        return
    document = document_value(path, content, file_format)
    addresses = Addresses(document)
    by_path: dict[Path, Mapping[Hashable, Json]] = {}

    def cards_at(address: Sequence[Json]) -> Mapping[Hashable, Json]:
        at, value = addresses.locate(address)
        if value is not ABSENT and at not in by_path:
            by_path[at] = cards_in(value, keys)
        return {} if value is ABSENT else by_path[at]

    def cards_around(hunk: ConflictHunk) -> Mapping[Hashable, Json]:
        # The index of an item doesn't survive other answers, so look at its whole list.
        address = decode_value(hunk.address)
        return cards_at(address[:-1] if is_about_an_item(hunk) else address)

    def copies_of(card: DisputedCard[str]) -> int:
        values = (value for value in all_values(document) if value is not ABSENT)
        return sum(card_name(value, keys) in card.names for value in values)

    for card in cards:
        around = {key: cards_around(conflicts.hunks[key]) for key in card.conflicts}
        holders = {key for key in around if around[key].keys() & card.names}
        # An open conflict may have it in a hidden side, and a record may be in any other list.
        is_gone = not holders and conflicts.still_open.isdisjoint(card.conflicts)
        is_lost = is_gone and not (type(card.value) is dict and cards_at([]).keys() & card.names)
        is_doubled = len(holders - conflicts.still_open) > 1 and holders & conflicts.answered
        if is_lost or (is_doubled and copies_of(card) > 1):  # Two holders may share one list.
            yield card, len(holders)


def _harm_to_table(
    conflicts: _Conflicts, parts: Sequence[bytes | ConflictHunk], content: bytes
) -> Iterator[_Harm]:
    """Count a row once all its conflicts are closed. Until then, a hidden side may have it."""
    keys = ValueKeys()
    rows = RowCards([part for part in parts if isinstance(part, bytes)], content)
    positions = {
        key: rows.position(each.base, each.contents) for key, each in conflicts.hunks.items()
    }
    cards = conflicts.cards(positions, keys)
    counts = Counter(card_name(row, keys) for row in rows.of(content)) if cards else Counter()
    for card in cards:
        copies = sum(counts[name] for name in card.names)
        if conflicts.still_open.isdisjoint(card.conflicts) and copies != 1:
            yield card, copies


def check_keys(
    files: PlannedFiles,
    file: ConflictFile,
    answers: Mapping[OpenConflict, bytes | None],
    content: bytes,
) -> None:
    """Do `check_cards` for the rows of a table whose declared key a side has corrected."""
    first = next(iter(answers))
    key = key_of_table(files.replica, files.commit, first.path)
    if file.form is not ConflictForm.LINES or not key:
        return
    disputed = DisputedKeys(file.text_with({}), key)

    def keys_of(hunk: ConflictHunk) -> set[Cells]:
        return disputed.of(hunk.base, hunk.contents)

    taken = (c.hunk for c, answer in answers.items() if answer in (c.hunk.base, *c.hunk.contents))
    if answered := list(filter(None, map(keys_of, taken))):
        hunks = (hunk for each in (*_earlier_files(files, first), file) for hunk in each.hunks)
        sides, guessed = _tables_of_sides(files, first.path, file, filter(keys_of, hunks))
        rest = file.without({conflict.hunk.id for conflict in answers}).hunks
        still_open = {each for hunk in rest for each in keys_of(hunk)}
        if harm := CorrectedKeys(key, sides, guessed).harm(content, answered, still_open):
            raise refusal(first.path, harm)


def _tables_of_sides(
    files: PlannedFiles, path: bytes, file: ConflictFile, hunks: Iterable[ConflictHunk]
) -> tuple[dict[bytes, set[bytes]], set[bytes]]:
    """Return the table of each writer with those it came from, and the ones that are guessed.

    No conflict has the old key of a row that only one side has changed, so we need the history.
    """
    replica, store = files.replica, files.replica.store
    commits = SideCommits(replica, files.commit, path)
    text_in = cache(lambda oid: content_at(store, store.commit(oid).tree, path) or b"")
    sides: dict[bytes, set[bytes]] = {}
    guessed = set()
    for rivals in {tuple(side.origins for side in h.sides): h.sides for h in hunks}.values():
        oids = [oid for side in rivals for oid in commits.writers(side)]
        bases = replica.history.merge_bases(oids[:1], oids[1:]) if oids[1:] else ()
        for side in rivals:
            own = commits.writers(side)
            texts = list(map(text_in, own))
            if side.origins and not own:  # An uncommitted edit is only left in its conflicts.
                same = ((h.id, by_same_writer(replica, h.sides, side)) for h in file.hunks)
                texts = [file.text_with({id_: found[0].content for id_, found in same if found})]
                guessed.update(texts)
            parents = [parent for oid in own or oids for parent in store.commit(oid).parents[:1]]
            for text in texts:
                sides.setdefault(text, set()).update(map(text_in, (*bases, *parents)))
    return sides, guessed


def _earlier_files(files: PlannedFiles, conflict: OpenConflict) -> Iterator[ConflictFile]:
    """Yield the conflict file as it was when a conflict arose, and as it is committed now."""
    store = files.replica.store

    def content_in(commit: Oid) -> bytes:
        return content_at(store, store.commit(commit).tree, conflict.file) or b""

    def has_conflict(content: bytes) -> bool:
        # To parse each version would take far longer. Only values have an address.
        return bool(content) and conflict.hunk.address in content

    if files.commit and has_conflict(committed := content_in(files.commit)):
        merge = last_change(store, files.commit, lambda commit: has_conflict(content_in(commit)))
        contents = [content_in(merge), committed]
    else:  # It was never committed, as after `stash pop`.
        contents = [*takewhile(has_conflict, _written_versions(files.replica, conflict.file))][-1:]
    parsed = (parse_conflict_file(conflict.file, content) for content in dict.fromkeys(contents))
    return (file for file in parsed if file and file.form is conflict.form)


def _written_versions(replica: Replica, path: bytes) -> Iterator[bytes]:
    """Yield what recent commands have written to a file, newest first. A deletion is empty."""
    for operation in islice(replica.ref_store.operations(), MAX_OPERATIONS):
        if path in (written := operation.files_after()):
            file = written[path]
            yield replica.store.blob(file.oid) if file and replica.store.has(file.oid) else b""
