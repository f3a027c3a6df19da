"""Follow a conflict inside a record that has moved to another list since the merge.

Its stored address leads through the old list. Under the rule `moves`, an id is unique in the whole
document, so it still finds the record. Without that rule, each list may have its own "web" or 2. So
the record needs an id that is no number, and that no other record had in the versions of the sides.
As a second check, the value there must be one of the sides. The conflict file stays as it is.
"""

from collections.abc import Iterable
from dataclasses import replace
from functools import cache, cached_property, partial
from typing import Any

from pyvcs.conflicts.file_rules import rules_of_file
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.conflicts.side_commits import SideCommits
from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.value_hunks import decode_value, document_value, encode_value
from pyvcs.merge.json.address import Addresses, card_addresses
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.items.match_items import PERMANENT_IDS, is_counted
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at


class MovedRecords:
    """Finds the new addresses of the hunks about the file at `path`. It parses the file once."""

    def __init__(self, files: PlannedFiles, path: bytes, file_format: str) -> None:
        self._files, self._path, self._format = files, path, file_format
        self._rules = rules_of_file(files.replica, files.commit, path)
        self._has_rule = any(rule.moves for _, rule in self._rules.value_rules)
        self._commits = SideCommits(files.replica, files.commit, path)
        self._version = cache(self._read_version)

    def conflict(self, conflict: OpenConflict) -> OpenConflict:
        """Return a conflict with the address and the pointer that its value has now."""
        hunk = self.hunk(conflict.hunk)
        if hunk is conflict.hunk:
            return conflict
        path, _ = self._addresses.locate(decode_value(hunk.address))
        return replace(conflict, hunk=hunk, pointer=join_pointer(path))

    def hunk(self, hunk: ConflictHunk) -> ConflictHunk:
        """Return a hunk with the address that its value has now, and with its old id."""
        address = decode_value(hunk.address)
        guesses = [at for at in card_addresses(address) if self._has_rule or _has_own_id(at[0])]
        if not guesses or self._addresses.locate(address).value is not ABSENT:
            return hunk
        sides = [decode_value(side) for side in hunk.contents if side]
        for moved in guesses:
            now = self._addresses.locate(moved).value
            if not any(equal_values(now, side) for side in sides):
                continue
            old_path, old_list = self._addresses.locate(address[: -len(moved)])
            new_path = self._addresses.locate(moved[:1]).path[:-1]
            lists = [new_path] if old_list is ABSENT else [old_path, new_path]
            may_move = all(self._rules.rule_for(path).moves for path in lists)
            if may_move or (_has_own_id(moved[0]) and self._had_no_namesake(moved[0], hunk)):
                return replace(hunk, address=encode_value(moved))
        return hunk

    def _had_no_namesake(self, card: Json, hunk: ConflictHunk) -> bool:
        commits = {commit for side in hunk.sides for commit in self._commits.holders(side)}
        return max((len(self._version(at).cards_fitting(card)) for at in commits), default=0) == 1

    @cached_property
    def _addresses(self) -> Addresses:
        return Addresses(document_value(self._path, self._files.read(self._path), self._format))

    def _read_version(self, commit: Oid) -> Addresses:
        store = self._files.replica.store
        content = content_at(store, store.commit(commit).tree, self._path)
        return Addresses(document_value(self._path, content, self._format))


def _has_own_id(card: Any) -> bool:
    """Return whether the first step of a card's address has an id that no list has counted."""
    members = card["card"].get("has", {})
    return any(field in members and not is_counted(members[field]) for field in PERMANENT_IDS)


def following_moves(files: PlannedFiles, conflicts: Iterable[OpenConflict]) -> list[OpenConflict]:
    """Return conflicts as they apply to the files, in which their records may have moved."""
    records_in = cache(partial(MovedRecords, files))
    return [
        records_in(each.path, each.hunk.format).conflict(each)
        if each.form is ConflictForm.VALUES and each.pointer is None
        else each
        for each in conflicts
    ]


def file_following_moves(files: PlannedFiles, path: bytes, file: ConflictFile) -> ConflictFile:
    """Return the conflict file of `path` as it applies to the files. Never store the result."""
    if file.form is not ConflictForm.VALUES:
        return file
    return replace(file, parts=tuple(map(MovedRecords(files, path, file.format).hunk, file.hunks)))
