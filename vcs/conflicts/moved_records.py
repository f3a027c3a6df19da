"""Follow a conflict inside a record that has moved to another list since the merge.

Its stored address leads through the old list. Under the rule `moves`, an id is unique in the whole
document, so it still finds the record. As a second check, the value there must be one of the sides.
Without that rule, each list may have its own record with this id. The conflict file stays as it is.
"""

from __future__ import annotations

from dataclasses import replace

from pyvcs.conflicts.file_rules import rules_of_file
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.value_hunks import decode_value, document_value, encode_value
from pyvcs.merge.json.address import Addresses, card_addresses
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import ABSENT


class MovedRecords:
    """Finds the new addresses of the hunks about the file at `path`. It parses the file once."""

    def __init__(self, files: PlannedFiles, path: bytes, file_format: str) -> None:
        self._rules = rules_of_file(files.replica, files.commit, path)
        may_move = any(rule.moves for _, rule in self._rules.value_rules)
        self._document = document_value(path, files.read(path) if may_move else None, file_format)
        self._addresses = Addresses(self._document)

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
        if self._document is ABSENT or self._addresses.locate(address).value is not ABSENT:
            return hunk
        sides = [decode_value(side) for side in hunk.contents if side]
        for moved in card_addresses(address):
            now = self._addresses.locate(moved).value
            if not any(equal_values(now, side) for side in sides):
                continue
            old_path, old_list = self._addresses.locate(address[: -len(moved)])
            new_path = self._addresses.locate(moved[:1]).path[:-1]
            lists = [new_path] if old_list is ABSENT else [old_path, new_path]
            if all(self._rules.rule_for(path).moves for path in lists):
                return replace(hunk, address=encode_value(moved))
        return hunk


def following_moves(files: PlannedFiles, conflict: OpenConflict) -> OpenConflict:
    """Return a conflict as it applies to the files, in which its record may have moved."""
    if conflict.form is not ConflictForm.VALUES or conflict.pointer is not None:
        return conflict
    return MovedRecords(files, conflict.path, conflict.hunk.format).conflict(conflict)


def file_following_moves(files: PlannedFiles, path: bytes, file: ConflictFile) -> ConflictFile:
    """Return the conflict file of `path` as it applies to the files. Never store the result."""
    if file.form is not ConflictForm.VALUES:
        return file
    return replace(file, parts=tuple(map(MovedRecords(files, path, file.format).hunk, file.hunks)))
