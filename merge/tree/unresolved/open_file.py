"""Load a file together with the conflict files that store its unresolved conflicts."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import NamedTuple

from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk
from pyvcs.merge.conflicts.conflict_file import ConflictFile, load_conflict_file
from pyvcs.merge.conflicts.find_files import conflict_files_about
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.merge.tree.renames.plan import RenamePlan
from pyvcs.merge.tree.side import MergeStore, TreeSide
from pyvcs.merge.versions import Versions
from pyvcs.objects.store.damage import reading_file
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.objects.tree import TreeEntry

INNER_FORMS = (ConflictForm.VALUES, ConflictForm.LINES, ConflictForm.FILES)
"""The forms whose sides are text (a value, lines, or the whole file), and not paths."""


class Question(NamedTuple):
    """The identity of a conflict: its location in the file, and the competing contents.

    The authors and the base are left out, since two merges can record them differently for the same
    conflict.
    """

    address: bytes
    sides: tuple[bytes, ...]

    @classmethod
    def of(cls, hunk: ConflictHunk) -> Question:
        """Return a conflict's location and competing contents, without its authors or base."""
        return cls(hunk.address, hunk.contents)


@dataclass(frozen=True, slots=True)
class OpenFile:
    """One version of a file, together with the conflict files that belong to it.

    `entry` is None if the file itself doesn't exist in this version.
    """

    entry: TreeEntry | None
    conflict_files: Mapping[TreeEntry, ConflictFile]

    def files(self, *forms: ConflictForm) -> dict[TreeEntry, ConflictFile]:
        """Return the conflict files that have one of the given forms, such as LINES or PATHS."""
        return {entry: file for entry, file in self.conflict_files.items() if file.form in forms}

    def hunks(self, *forms: ConflictForm) -> list[ConflictHunk]:
        """Return the file's conflicts that have one of the given forms, such as LINES."""
        return [hunk for file in self.files(*forms).values() for hunk in file.hunks]

    @property
    def questions(self) -> set[Question]:
        """The unresolved conflicts over the file's contents, as opposed to its path."""
        return set(map(Question.of, self.hunks(*INNER_FORMS)))

    @property
    def deletions(self) -> set[TreeEntry]:
        """The conflict files in which one side deleted the file, as in modify/delete."""
        return {entry for entry, file in self.conflict_files.items() if lists_deletion(file)}

    def answered_by(self, path: bytes) -> list[TreeEntry]:
        """Return the conflict files about the name that end if the file is at `path`."""
        files = self.files(ConflictForm.PATHS)
        return [entry for entry, file in files.items() if file.hunks[0].is_answered_by_path(path)]


def lists_deletion(file: ConflictFile) -> bool:
    """Return whether a side of a conflict has deleted the whole file."""
    return file.form is ConflictForm.PATHS and b"" in file.hunks[0].contents


def resolved_by_both(
    versions: Versions[OpenFile], *forms: ConflictForm
) -> Iterator[tuple[ConflictFile, ConflictHunk]]:
    """Yield the conflicts that are open in the merge base, but no longer in either head.

    Each comes with the conflict file that lists it. Only the given `forms` are considered.
    """
    still_open = {hunk.id for head in versions.heads for hunk in head.hunks(*forms)}
    for file in versions.base.files(*forms).values():
        yield from ((file, hunk) for hunk in file.hunks if hunk.id not in still_open)


def group_conflict_files(
    paths: Iterable[bytes], *, also: Collection[bytes]
) -> dict[bytes, list[bytes]]:
    """Map the path of each conflicted file to its conflict files among `paths`.

    Paths in `also` are included even if they have no conflict files. If two people edited a
    conflict copy, so that it has conflicts itself, it is treated as a file in its own right.
    """
    subjects = {path: name.subject for path in paths if (name := parse_conflict_name(path))}
    groups: dict[bytes, list[bytes]] = {path: [] for path in sorted({*subjects.values(), *also})}
    for path in sorted(subjects.keys() - groups.keys()):
        groups[subjects[path]].append(path)
    return groups


def load_open_file(
    objects: MergeStore, plan: RenamePlan, path: bytes, conflict_paths: Iterable[bytes]
) -> Versions[OpenFile]:
    """Load a file and its conflict files from base, ours and theirs.

    Conflict files that don't parse are left out. A user may have written or edited them, so they
    are merged as ordinary files.
    """
    loaded: Versions[dict[TreeEntry, ConflictFile]] = Versions({}, {}, {})
    for conflict_path in conflict_paths:
        entries = plan.entries_at(conflict_path)
        parsed = _parse_all(objects, conflict_path, entries)
        for files, entry in zip(loaded, entries, strict=True):
            if entry in parsed:
                files[entry] = parsed[entry]
    return Versions(*map(OpenFile, plan.entries_at(path), loaded))


def base_as_met(
    objects: MergeStore, path: bytes, versions: Versions[OpenFile], heads: Iterable[TreeSide]
) -> OpenFile:
    """Return the base, or its commits as a head has merged them, if that explains its conflicts.

    Ann merges three edits at once, and resolves their conflict. Bob merges them one by one, so his
    conflict has other borders and sides. That is no change of his, and must not undo her choice.
    """
    if any(head.questions == versions.base.questions for head in versions.heads):
        return versions.base
    fitting = []
    for side, head in zip(heads, versions.heads, strict=True):
        if head.questions and (tree := side.base_as_met()):
            files: dict[TreeEntry, ConflictFile] = {}
            for name, entry in conflict_files_about(objects, tree, [path]).items():
                files |= _parse_all(objects, name, [entry])
            met = OpenFile(entry_at(objects, tree, path), files)
            if met.questions and met.questions <= head.questions:
                fitting.append(met)
    return fitting[0] if len(fitting) == 1 else versions.base


def _parse_all(
    objects: MergeStore, path: bytes, entries: Iterable[TreeEntry | None]
) -> dict[TreeEntry, ConflictFile]:
    """Parse each version of a conflict file. Return nothing if one of them can't be parsed."""
    with reading_file(path):
        files = {e: load_conflict_file(objects, path, e.oid) for e in set(entries) if e}
    parsed = {
        e: file for e, file in files.items() if file and file.form is not ConflictForm.UNREADABLE
    }
    return parsed if len(parsed) == len(files) else {}
