"""Find what a file has now at the position of a conflict, which may have been edited since."""

from collections.abc import Callable, Mapping
from functools import cache

from pyvcs.conflicts.file_rules import key_of_table
from pyvcs.conflicts.moved_records import MovedRecords
from pyvcs.conflicts.plan_resolutions import conflict_file_of
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.locate_hunks import lines_at_hunks
from pyvcs.merge.conflicts.names import short_id
from pyvcs.merge.conflicts.row_hunks import FollowedRows
from pyvcs.merge.conflicts.value_hunks import encode_value, locate_value, shared_by_lookalikes
from pyvcs.merge.documents.read_document import parse_if_valid
from pyvcs.merge.json.address import Addresses
from pyvcs.merge.result import ConflictKind


class CurrentContents:
    """Looks up the current content of conflicts in some files, and reads each file only once."""

    def __init__(self, files: PlannedFiles) -> None:
        self._files = files
        self._by_file: dict[bytes, Callable[[OpenConflict], bytes | None]] = {}

    def of(self, conflict: OpenConflict) -> bytes | None:
        """Return the value as JSON text, or the lines. It is empty if they were deleted.

        Returns None if the conflict is about a path, a binary file, an order or look-alikes. Their
        resolutions never replace a later edit, and most edits of a list don't concern them.
        """
        if conflict.kind is ConflictKind.ORDER or shared_by_lookalikes(conflict.hunk):
            return None
        if conflict.file not in self._by_file:
            self._by_file[conflict.file] = cache(self._lookup_in_file(conflict))
        return self._by_file[conflict.file](conflict)

    def state(self, conflict: OpenConflict) -> str:
        """Hash the current content, so that a caller can detect later whether it has changed."""
        return short_id(self.of(conflict) or b"")

    def is_edited(self, conflict: OpenConflict) -> bool:
        """Return whether the current content is neither a side nor what the merge wrote."""
        return self.of(conflict) not in (None, conflict.hunk.shown, *conflict.hunk.contents)

    def _lookup_in_file(self, first: OpenConflict) -> Callable[[OpenConflict], bytes | None]:
        if first.form not in (ConflictForm.VALUES, ConflictForm.LINES, ConflictForm.FILES):
            return lambda _: None
        content = self._files.read(first.path) or b""
        if first.form is ConflictForm.FILES:
            return lambda _: content
        file = conflict_file_of(self._files, first)
        if first.form is ConflictForm.LINES:
            lines = self._lines(file, first.path, content)
            return lambda conflict: lines.get(conflict.hunk.id)
        document = parse_if_valid(first.path, content, file.format)
        if document is None:
            return lambda _: b""
        addresses = Addresses(document.value)
        moved = MovedRecords(self._files, first.path, file.format)
        return lambda conflict: encode_value(
            locate_value(addresses, moved.hunk(conflict.hunk)).value
        )

    def _lines(self, file: ConflictFile, path: bytes, content: bytes) -> Mapping[str, bytes]:
        if content == file.text_with({}):
            return {hunk.id: hunk.shown for hunk in file.hunks}
        key = key_of_table(self._files.replica, self._files.commit, path)
        return FollowedRows(file, path, content, key).now or lines_at_hunks(file, content)
