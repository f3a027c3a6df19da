"""Treat a whole file, its copies and its deletion as the siblings of one hunk."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from pyvcs.merge.conflicts.conflict import ConflictForm
from pyvcs.merge.conflicts.siblings import Siblings
from pyvcs.merge.tree.open.open_file import OpenFile, Question
from pyvcs.merge.versions import Versions
from pyvcs.objects.kind import Mode
from pyvcs.objects.store.tree_files import File
from pyvcs.objects.tree import TreeEntry


@dataclass(frozen=True, slots=True, order=True)
class WholeFile:
    """A version of a file as one content, whatever its name. A deletion is false.

    The greater one is shown, so the order of the fields prefers a file to a symlink.
    """

    is_regular: bool = False
    oid: bytes = b""
    is_executable: bool = False
    questions: tuple[Question, ...] = ()
    file: File | None = field(default=None, compare=False)

    @classmethod
    def of(cls, entry: TreeEntry | None) -> WholeFile:
        """Return the content of an entry, or a deletion for None."""
        if entry is None:
            return DELETED
        mode = entry.mode
        return cls(mode.is_file, entry.oid, mode is Mode.EXECUTABLE, file=File(mode, entry.oid))

    def __bool__(self) -> bool:
        return self.file is not None


DELETED = WholeFile()


def whole_siblings(versions: Versions[OpenFile]) -> Versions[Siblings[WholeFile]]:
    """Return what each version holds: its file, its copies, and a deletion if it lists one."""
    is_deleted_in_a_head = any(head.entry is None for head in versions.heads)

    def siblings(version: OpenFile) -> Siblings[WholeFile]:
        now = WholeFile.of(version.entry)
        if now and is_deleted_in_a_head:
            # Ann deletes a text, while a merge hides Bob's edit of it in a hunk. The text is
            # unchanged, but his edit still has to conflict with the deletion.
            now = replace(now, questions=tuple(sorted(version.questions)))
        hidden = set(map(WholeFile.of, version.files(ConflictForm.COPY)))
        if version.deletions:
            hidden.add(DELETED)
        return Siblings(now, frozenset({now, *hidden}), now) if hidden else Siblings(now)

    return versions.map(siblings)
