"""Resolve a conflict about an item of a list that the merge itself has left out.

Ann keeps a moved item, and Bob deletes it. The merge of their choices reopens the conflict, but the
list lacks the item, so its address leads nowhere. Usually, that means that somebody has edited it.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import cast

from pyvcs.conflicts.file_rules import rules_of_file
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.conflicts.side_commits import SideCommits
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
from pyvcs.merge.json.address import Addresses, IndexedList, locate
from pyvcs.merge.json.equality import ValueKeys, canonical_text
from pyvcs.merge.json.lists.cards_once import name_of_card
from pyvcs.merge.json.lists.doubled_items import is_copy
from pyvcs.merge.json.value import Json, SideValue
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at, file_at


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
