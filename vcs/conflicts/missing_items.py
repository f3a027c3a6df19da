"""Resolve a conflict about an item of a list that the merge or an edit of markers has left out.

Ann keeps a moved item, and Bob deletes it. The merge of their choices reopens the conflict, but the
list lacks the item, so its address leads nowhere. Usually, that means that somebody has edited it.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import cast

from pyvcs.conflicts.file_rules import rules_of_file
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.conflicts.side_commits import SideCommits
from pyvcs.errors import InvalidDocument
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.origins import last_change
from pyvcs.merge.conflicts.take_sides import take_values
from pyvcs.merge.conflicts.value_hunks import (
    decode_value,
    document_value,
    encode_value,
    is_about_an_item,
)
from pyvcs.merge.documents.read_document import parse_if_valid
from pyvcs.merge.documents.resolved_document import document_with_value
from pyvcs.merge.json.address import Addresses, IndexedList, locate
from pyvcs.merge.json.equality import ValueKeys, canonical_text
from pyvcs.merge.json.lists.cards_once import name_of_card
from pyvcs.merge.json.lists.doubled_items import is_copy
from pyvcs.merge.json.merge_json import merge_values
from pyvcs.merge.json.places import with_card
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_conflict import ValueConflict, take
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at, file_at


def with_cards_once(
    files: PlannedFiles, file: ConflictFile, conflicts: Sequence[OpenConflict], content: bytes
) -> bytes:
    """Return a document that has the moved cards of some conflicts once, so that a side fits.

    The markers of a move have a block at each list. If you keep different sides in them, the card
    is in both lists, or in none. A deletion that is committed stays, and then no side fits.
    """
    moves = (hunk for hunk in file.hunks if hunk.kind is ConflictKind.MOVE)
    cards = [decode_value(hunk.address)[0] for hunk in moves]
    path, store = conflicts[0].path, files.replica.store
    document = parse_if_valid(path, content, file.format) if cards else None
    if document is None or files.commit is None:
        return content
    committed = content_at(store, store.commit(files.commit).tree, path) or content
    model, now = Addresses(document_value(path, committed, file.format)), Addresses(document.value)
    asked = [step for each in conflicts for step in decode_value(each.hunk.address)[:1]]
    for card in filter(asked.__contains__, cards):
        now = _with_card_once(now, card, model) or now
    with suppress(InvalidDocument):
        return document_with_value(document, cast("Json", now.document), [committed]).content
    return content


def _with_card_once(document: Addresses, card: Json, model: Addresses) -> Addresses | None:
    """Bring back a card as a model has it, or merge its two copies. Otherwise, return None."""
    old = model.locate([card]).value
    if old is ABSENT:
        return None
    match [(each.path, cast("Json", each.value)) for each in document.cards_fitting(card)]:
        case []:
            return with_card(document, old, card, model)
        case [(path, first), (other, second)] if is_copy(first, second, ValueKeys()):
            merged = merge_values(base=old, ours=first, theirs=second)
            choices = [
                (ValueConflict(at, ConflictKind.VALUE, old, (old, new)), new)
                for at, new in ((path, merged.value), (other, ABSENT))
            ]
            if not merged.conflicts:
                return Addresses(take(cast("Json", document.document), choices))
    return None


def with_missing_item(
    files: PlannedFiles, file: ConflictFile, conflict: OpenConflict, side: bytes
) -> bytes | None:
    """Return the document with a side of such a conflict, or None for any other conflict.

    The item gets the position that it has in the commit of that side.
    """
    hunk, path = conflict.hunk, conflict.path
    if hunk.kind is not ConflictKind.VALUE_DELETE or not is_about_an_item(hunk):
        return None
    *to_list, step = decode_value(hunk.address)

    def items_in(content: bytes | None) -> SideValue:
        return locate(document_value(path, content, hunk.format), to_list).value

    def lacks_item(items: SideValue) -> bool:
        return isinstance(items, list) and not IndexedList(items).fitting(step)

    document = parse_if_valid(path, files.read(path), hunk.format)
    items = locate(document.value, to_list).value if document else None
    if document is None or not isinstance(items, list) or not lacks_item(items):
        return None
    if _has_moved_on(files, file, conflict, document.value):
        is_kept = bool(side) and side in hunk.contents
        return document.content if is_kept else None
    if not lacks_item(items_in(_as_merged(files, conflict))):
        return None
    if not side:
        return document.content
    like = list(_versions_with(files, conflict, side))
    old = next((each for each in map(items_in, like) if not lacks_item(each)), None)
    position = _position(items, old, step) if isinstance(old, list) else len(items)
    longer = encode_value([*items[:position], decode_value(side), *items[position:]])
    of_list = replace(hunk, address=encode_value(to_list))
    result = take_values(document, {of_list: longer}, overwrite=True, like=like)
    return result.content if result else None


def _has_moved_on(
    files: PlannedFiles, file: ConflictFile, conflict: OpenConflict, document: Json
) -> bool:
    """Return whether a card is in another list by now, where no second conflict asks about it."""
    step = decode_value(conflict.hunk.address)[-1]
    if any(not hunk.base and decode_value(hunk.address)[-1:] == [step] for hunk in file.hunks):
        return False  # It has a conflict at each position. Only one of these has a base.
    rules, keys = rules_of_file(files.replica, files.commit, conflict.path), ValueKeys()
    sides = [decode_value(side) for side in conflict.hunk.contents if side]
    return any(
        rules.rule_for(path[:-1]).moves
        or any(
            name_of_card(side, keys) and is_copy(side, cast("Json", item), keys) for side in sides
        )
        for path, item in Addresses(document).cards_fitting({"card": step})
    )


def _versions_with(files: PlannedFiles, conflict: OpenConflict, content: bytes) -> Iterator[bytes]:
    """Yield the file as the writers of a side had it. The base has a moved item elsewhere."""
    store, commits = files.replica.store, SideCommits(files.replica, files.commit, conflict.path)
    for side in conflict.hunk.sides:
        for commit in commits.holders(side) if side.content == content else ():
            if version := content_at(store, store.commit(commit).tree, conflict.path):
                yield version


def _as_merged(files: PlannedFiles, conflict: OpenConflict) -> bytes | None:
    """Return the file as it is in the commit or the draft that has brought the conflict."""
    store, merging = files.replica.store, files.replica.refs.merging

    def has_conflict(commit: Oid) -> bool:
        return file_at(store, store.commit(commit).tree, conflict.file) is not None

    for commit in filter(None, (files.commit, merging.draft if merging else None)):
        if has_conflict(commit):
            merge = store.commit(last_change(store, commit, has_conflict))
            return content_at(store, merge.tree, conflict.path) if merge.parents[1:] else None
    return None


def _position(items: list[Json], old: list[Json], step: Json) -> int:
    """Return the index after the nearest item that came before the missing one in `old`."""
    indices = {canonical_text(item): index for index, item in enumerate(items)}
    above = old[: min(IndexedList(old).fitting(step))]
    present = (indices[text] for text in map(canonical_text, reversed(above)) if text in indices)
    return next(present, -1) + 1
