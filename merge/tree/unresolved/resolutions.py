"""Find the *contested* sides: those of conflicts that both heads have resolved in their histories.

Idea.        A merge drops each side of an old conflict that either head has dropped (siblings.py).
             That can lose a decision. Say a conflict has the sides {a, b}. Ann chooses a, Bob
             chooses b, and each then merges Cid's new value c. Their heads hold {a, c} and {b, c},
             which would merge to c alone. So we search the history for resolutions: commits that
             close a hunk of their parent, or of the merge of their parents. All sides of that hunk
             count as decided. We don't need to know which one was chosen: if both people rejected a
             side, neither head holds it, so it can't come back.
Invariant.   Only commits between the merge bases and the heads are read, so all replicas agree. A
             merge commit lists the paths that it has resolved, but that only tells us where to
             look. Listing a path that it hasn't resolved has no effect. A merge made by git lists
             nothing, so we look at the files whose conflicts the present merge has to combine.
Cost.        One comparison of trees for each commit of the shorter history. The longer history is
             searched only if the shorter one has a resolution. We read files, and merge the parents
             of a merge commit again, only if both histories have resolved the same file.
Not handled. Rebases and stashes, whose sides have no history.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, NamedTuple

from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk
from pyvcs.merge.conflicts.conflict_file import ConflictFile, load_conflict_file
from pyvcs.merge.conflicts.find_files import find_conflict_files
from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.merge.conflicts.value_hunks import (
    decode_value,
    encode_value,
    hides_sides,
    neutral_address,
)
from pyvcs.merge.file_format import MAX_MERGE_BYTES, format_of
from pyvcs.merge.json.address import Addresses, card_addresses
from pyvcs.merge.tree.side import MergeStore
from pyvcs.merge.tree.unresolved.open_file import INNER_FORMS, OpenFile, lists_deletion
from pyvcs.objects.commit import Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.damage import reading_file
from pyvcs.objects.store.tree_files import File, file_at
from pyvcs.objects.tree import TreeEntry
lazy from pyvcs.merge.conflicts.layout_hunks import layout_question
lazy from pyvcs.merge.tree.unresolved.cell_choices import ResolvedTable, contested_cells
lazy from pyvcs.merge.tree.unresolved.choices import disputed, words_of_lines
lazy from pyvcs.merge.tree.unresolved.document import OpenDocument
lazy from pyvcs.merge.tree.unresolved.regions import lines_at_hunks

if TYPE_CHECKING:
    from pyvcs.merge.conflicts.layout_hunks import LayoutQuestion
    from pyvcs.merge.tree.unresolved.cell_choices import CellSide


class ValueSide(NamedTuple):
    """One of the competing values in a conflict, and its location. Both are JSON text."""

    address: bytes
    content: bytes

    @classmethod
    def keys(
        cls, hunk: ConflictHunk, content: bytes, document: Addresses | None = None
    ) -> list[ValueSide]:
        """Return the keys for one side of a conflict, to recognize it across different merges.

        Its record may move, so a key also starts there, unless the `document` has that id twice.
        """
        # `neutral_address` is the same for all id-less items of a list, so a deletion needs the
        # exact address. Otherwise, if Ann keeps one item and Bob deletes another, they would seem
        # to disagree, and both conflicts would come back.
        address = decode_value(neutral_address(hunk) if content else hunk.address)
        from_cards = (
            each
            for each in card_addresses(address)
            if document is None or len(document.cards_fitting(each[0])) < 2
        )
        return [cls(encode_value(each), content) for each in (address, *from_cards)]


class Agreement(NamedTuple):
    """What both heads have done: remove the same `conflict_files`, and write the same file."""

    conflict_files: frozenset[TreeEntry]
    before: File
    after: File

    def applied_to(self, base: OpenFile) -> OpenFile:
        """Return the resolved file as the merge base, if `base` is just what both have resolved."""
        entry = base.entry
        if entry is None or File(entry.mode, entry.oid) != self.before:
            return base
        if base.conflict_files.keys() != self.conflict_files:
            return base
        return OpenFile(TreeEntry(entry.name, *self.after), {})


@dataclass(frozen=True, slots=True)
class Sides:
    """The competing contents of the conflicts that people have resolved in one file.

    A merge collects them from each head's history. It protects those that occur in both, so that
    two opposite resolutions don't cancel each other out.

    Attributes:
        files: Entire versions of the file. None stands for deleting it.
        lines: The conflicting lines. They are stored one by one, because two merges can draw the
            boundaries of the same conflict differently.
        words: The words in those lines that differ between the sides of a conflict.
        deletions: The original text of each conflict in which one side deleted all the lines.
        values: The conflicting values of a data file, each mapped to a conflict that listed it.
        unopposed: The ids of the conflicts that one head resolved, and the other left open.
            Such a resolution wins. `bool()` ignores this field.
        is_copy_disputed: Whether one head replaced the file with a conflict copy that the other
            head rejected.
        cells: In a table with a key, the cells that one head chose and the other rejected.
        layouts: In a table, the questions about its columns or an order.
        agreement: The resolution, if both heads have made the same one. `bool()` ignores it.
    """

    files: frozenset[File | None] = frozenset()
    lines: frozenset[bytes] = frozenset()
    words: frozenset[str] = frozenset()
    deletions: frozenset[bytes] = frozenset()
    values: Mapping[ValueSide, ConflictHunk] = field(default_factory=dict)
    unopposed: frozenset[str] = frozenset()
    is_copy_disputed: bool = False
    cells: frozenset[CellSide] = frozenset()
    layouts: frozenset[LayoutQuestion] = frozenset()
    agreement: Agreement | None = None

    def __bool__(self) -> bool:
        return bool(self.files or self.has_lines or self.deletions or self.values)

    @property
    def has_lines(self) -> bool:
        """Whether any of these conflicts was about the lines of a text or a table."""
        return bool(self.lines or self.cells or self.layouts)

    def meets(self, hunk: ConflictHunk) -> bool:
        """Return whether a conflict lists one of these values or lines."""
        if hunk.address:
            keys = (key for side in hunk.contents for key in ValueSide.keys(hunk, side))
            return any(key in self.values for key in keys)
        return not all(map(self.lines.isdisjoint, map(bytes.splitlines, hunk.contents)))

    def __or__(self, other: Sides) -> Sides:
        return Sides(
            self.files | other.files,
            self.lines | other.lines,
            self.words | other.words,
            self.deletions | other.deletions,
            {**self.values, **other.values, **(self & other).values},
            self.unopposed | other.unopposed,
            self.is_copy_disputed or other.is_copy_disputed,
            self.cells | other.cells,
            self.layouts | other.layouts,
        )

    def __and__(self, other: Sides) -> Sides:
        common = self.values.keys() & other.values.keys()
        return Sides(
            self.files & other.files,
            self.lines & other.lines,
            self.words & other.words,
            self.deletions & other.deletions,
            {side: min(self.values[side], other.values[side]) for side in common},
            self.unopposed & other.unopposed,
            self.is_copy_disputed and other.is_copy_disputed,
            self.cells & other.cells,
            self.layouts & other.layouts,
        )


class OwnHistory(NamedTuple):
    """The commits that are reachable from one head of a merge, but not from the other.

    `merged_path(tree, path)` follows renames from a file in one of those commits to its path in the
    merge result.
    """

    commits: Sequence[Oid]
    merged_path: Callable[[Oid, bytes], bytes]


type MergeAgain = Callable[[Collection[Oid]], Mapping[Oid, Oid]]
"""Takes some merge commits, and returns for each the tree that its parents merge to."""


class _ResolvedFile(NamedTuple):
    """A commit that resolved conflicts, and the path of the file that they were in."""

    commit: Oid
    path: bytes


class _Resolution(NamedTuple):
    """A commit's change to, or removal of, one conflict file.

    `path` and `entry` identify the old conflict file. `before` and `after` are the versions of the
    file that was in conflict. `written` holds any conflict files that the commit added or rewrote
    for that file, by path.
    """

    path: bytes
    entry: TreeEntry
    written: Mapping[bytes, TreeEntry]
    before: File | None
    after: File | None


def contested_sides(
    objects: MergeStore,
    *,
    ours: OwnHistory,
    theirs: OwnHistory,
    merge_again: MergeAgain,
    key_of: Callable[[bytes], Sequence[str]],
    in_conflict: Collection[bytes],
) -> dict[bytes, Sides]:
    """Find the conflicts that both heads resolved independently, and return their sides by path.

    The merge protects these sides, so that two opposite resolutions don't cancel each other out.
    `key_of(path)` returns the columns of a table's declared key, or nothing. `in_conflict` are the
    files whose conflict files differ between the base and the heads.
    """
    shorter, longer = sorted((ours, theirs), key=lambda history: len(history.commits))
    in_shorter = _resolved_by_merged_path(objects, shorter, in_conflict)
    in_longer = _resolved_by_merged_path(objects, longer, in_conflict) if in_shorter else {}
    in_both = sorted(in_shorter.keys() & in_longer.keys())
    commits = {file.commit for path in in_both for file in in_shorter[path] + in_longer[path]}
    resolutions = _read_resolutions(objects, commits, merge_again)
    contested = {}
    for path in in_both:
        by_shorter, by_longer = (
            [resolution for file in files for resolution in resolutions.get(file, ())]
            for files in (in_shorter[path], in_longer[path])
        )
        if not (by_shorter and by_longer):
            continue  # A merge commit names a file that it hasn't resolved.
        with reading_file(path):
            sides = _contested_between(objects, by_shorter, by_longer, key_of(path))
        sides = replace(sides, agreement=_agreement(by_shorter, by_longer))
        if sides or sides.unopposed or sides.agreement:
            contested[path] = sides
    return contested


def displaced_copies(
    objects: MergeStore, *, ours: Oid, theirs: Oid
) -> Iterator[tuple[bytes, File]]:
    """Find conflict copies that both trees contain, but at different paths.

    This happens when two earlier merges disagreed about a rename. A virtual merge base then has the
    copy at both paths, and each head seems to have deleted one, so the merge would lose it. Yields
    the path of the file that each copy belongs to, and the copy.
    """
    only_ours = find_conflict_files(objects, ours, unless_in=theirs)
    only_theirs = find_conflict_files(objects, theirs, unless_in=ours)
    in_both = {e.oid for e in only_ours.values()} & {e.oid for e in only_theirs.values()}
    for path, entry in (*only_ours.items(), *only_theirs.items()):
        name = parse_conflict_name(path)
        if name and name.is_copy and entry.oid in in_both:
            yield name.subject, File(entry.mode, entry.oid)


def _resolved_by_merged_path(
    objects: MergeStore, history: OwnHistory, in_conflict: Collection[bytes]
) -> dict[bytes, list[_ResolvedFile]]:
    """Find the commits that resolved conflicts, grouped by the file's path after any renames."""
    found: dict[bytes, list[_ResolvedFile]] = {}
    for oid in history.commits:
        commit = objects.commit(oid)
        paths = resolved_paths(objects, commit) or _merged_by_git(objects, commit, in_conflict)
        for path in sorted(paths):
            # If the commit has also renamed the file, only its parent has it at this path.
            is_there = file_at(objects, commit.tree, path) is not None
            tree = commit.tree if is_there else objects.commit(commit.parents[0]).tree
            merged_path = history.merged_path(tree, path)
            found.setdefault(merged_path, []).append(_ResolvedFile(oid, path))
    return found


def _merged_by_git(objects: MergeStore, commit: Commit, paths: Collection[bytes]) -> list[bytes]:
    """Return the `paths` at which the parents of a merge differ, if no replica has made it."""
    if len(commit.parents) < 2 or commit.replica or commit.is_canonical:
        return []
    trees = [objects.commit(parent).tree for parent in commit.parents]
    return [path for path in paths if len({file_at(objects, tree, path) for tree in trees}) > 1]


def resolved_paths(objects: MergeStore, commit: Commit) -> Collection[bytes]:
    """Return the paths of the files in which a commit resolved conflicts.

    An ordinary commit is compared with its parent. A merge commit stores its own list of paths,
    which is returned without being verified.
    """
    if not commit.parents:
        return ()
    if len(commit.parents) > 1:
        return commit.resolved_paths
    before = objects.commit(commit.parents[0]).tree
    resolutions = _resolutions_between(objects, before=before, after=commit.tree)
    return {subject_of(resolution.path) for resolution in resolutions}


def _read_resolutions(
    objects: MergeStore, commits: Collection[Oid], merge_again: MergeAgain
) -> dict[_ResolvedFile, list[_Resolution]]:
    """Return the conflict files that each commit changed or removed.

    An ordinary commit is compared with its parent, and a merge commit with the result of merging
    its parents again.
    """
    merged_parents = merge_again([oid for oid in commits if len(objects.commit(oid).parents) > 1])
    found: dict[_ResolvedFile, list[_Resolution]] = {}
    for oid in commits:
        commit = objects.commit(oid)
        before = merged_parents.get(oid) or objects.commit(commit.parents[0]).tree
        for resolution in _resolutions_between(objects, before=before, after=commit.tree):
            file = _ResolvedFile(oid, subject_of(resolution.path))
            found.setdefault(file, []).append(resolution)
    return found


def _resolutions_between(objects: MergeStore, *, before: Oid, after: Oid) -> Iterator[_Resolution]:
    removed = find_conflict_files(objects, before, unless_in=after)
    added = find_conflict_files(objects, after, unless_in=before) if removed else {}
    renamed = {entry.oid for entry in added.values()}
    written: dict[bytes, dict[bytes, TreeEntry]] = {}
    for path, entry in added.items():
        written.setdefault(subject_of(path), {})[path] = entry
    for path, entry in removed.items():
        if entry.oid in renamed:
            continue
        subject = subject_of(path)
        old, new = (file_at(objects, tree, subject) for tree in (before, after))
        yield _Resolution(path, entry, written.get(subject, {}), old, new)


def _contested_between(
    objects: MergeStore, one: list[_Resolution], other: list[_Resolution], key: Sequence[str]
) -> Sides:
    """Given each head's resolutions of a file, return the sides of conflicts that both resolved.

    No sides are returned if all the resolutions produced the same file.
    """
    results = {resolution.after for resolution in one + other}
    all_agree = len(results) == 1 and None not in results
    in_one, in_other = (Sides() if all_agree else _decided(objects, each) for each in (one, other))
    # Two conflicts that share a side are versions of one question, so all their sides count.
    shared = in_one & in_other
    sides = shared | _decided(objects, one + other, sharing=shared) if shared else shared
    sides = replace(sides, layouts=shared.layouts)  # Both must have answered that very question.
    if key and in_one.lines and in_other.lines:
        sides = replace(sides, cells=_contested_cells(objects, one, other, key))
    by_one = _closed_only_by(objects, one, others=other)
    by_other = _closed_only_by(objects, other, others=one)
    taken_by_one_only = _taken_copies(one) ^ _taken_copies(other)
    is_copy_disputed = not sides.files.isdisjoint(taken_by_one_only)
    return replace(sides, unopposed=by_one | by_other, is_copy_disputed=is_copy_disputed)


def _agreement(one: list[_Resolution], other: list[_Resolution]) -> Agreement | None:
    """Return what the resolutions of two heads have done, if they are equal and complete."""
    closed, closed_by_other = (frozenset(each.entry for each in own) for own in (one, other))
    (before, after), *other_changes = {(each.before, each.after) for each in one + other}
    if closed != closed_by_other or other_changes or any(each.written for each in one + other):
        return None
    return Agreement(closed, before, after) if before and after else None


def _contested_cells(
    objects: MergeStore, one: list[_Resolution], other: list[_Resolution], key: Sequence[str]
) -> frozenset[CellSide]:
    def tables(resolutions: Iterable[_Resolution]) -> Iterator[ResolvedTable]:
        for resolution in resolutions:
            closed = _closed_hunks(objects, resolution)
            if closed and closed.form is ConflictForm.LINES:
                before, after = _text(objects, resolution.before), _text(objects, resolution.after)
                yield ResolvedTable(closed, before, after)

    return contested_cells(list(tables(one)), list(tables(other)), key)


def _text(objects: MergeStore, file: File | None) -> bytes:
    """Return the content of a file, or b"" if it is missing or too large to merge."""
    text = objects.blob_up_to(file.oid, MAX_MERGE_BYTES) if file else None
    return text or b""


def _taken_copies(resolutions: Iterable[_Resolution]) -> set[File]:
    """Return the conflict copies that the resolutions chose as the new version of the file."""
    return {
        resolution.after
        for resolution in resolutions
        if resolution.after and resolution.after.oid == resolution.entry.oid
    }


def _decided(
    objects: MergeStore, resolutions: Iterable[_Resolution], sharing: Sides | None = None
) -> Sides:
    """Return all sides of the resolved conflicts, or of those that are `sharing` one of some."""
    sides = Sides()
    for resolution in resolutions:
        closed = _closed_hunks(objects, resolution)
        if closed and sharing:
            closed = closed.without({hunk.id for hunk in closed.hunks if not sharing.meets(hunk)})
        if closed is None or not closed.hunks:
            continue
        file, entry = resolution.before, resolution.entry
        if closed.form is ConflictForm.COPY:
            sides |= Sides(files=frozenset({file, File(entry.mode, entry.oid)}))
        elif lists_deletion(closed) or file is None:
            sides |= Sides(files=frozenset({file, None}))
        if closed.form in INNER_FORMS:
            sides |= _sides_inside(subject_of(resolution.path), _text(objects, file), closed)
    return sides


def _closed_hunks(objects: MergeStore, resolution: _Resolution) -> ConflictFile | None:
    """Return the old conflict file, reduced to the conflicts that the commit resolved."""
    file = load_conflict_file(objects, resolution.path, resolution.entry.oid)
    return file.without(_left_open(objects, resolution)) if file else None


def _left_open(objects: MergeStore, resolution: _Resolution) -> set[str]:
    """Return the ids of the conflicts that remain in the conflict files a commit rewrote."""
    written = resolution.written.items()
    files = (load_conflict_file(objects, path, entry.oid) for path, entry in written)
    return {hunk.id for file in files if file for hunk in file.hunks}


def _closed_only_by(
    objects: MergeStore, resolutions: Iterable[_Resolution], *, others: Iterable[_Resolution]
) -> frozenset[str]:
    """Return the ids of the conflicts that `resolutions` resolved, and all `others` left open."""
    files = (_closed_hunks(objects, resolution) for resolution in resolutions)
    closed = frozenset(hunk.id for file in files if file for hunk in file.hunks)
    return closed.intersection(*(_left_open(objects, other) for other in others))


def _sides_inside(path: bytes, text: bytes, file: ConflictFile) -> Sides:
    """Collect the competing lines or values of each conflict in a conflict file.

    What `text` now contains at each conflict is included, since the user may have edited it.
    """
    if file.form is ConflictForm.VALUES:
        document = OpenDocument(path, text, file.format, file.hunks)
        values = {
            key: hunk
            for hunk in filter(hides_sides, file.hunks)
            for side in document.siblings_at(hunk).contents
            for key in ValueSide.keys(hunk, side, document.addresses)
        }
        return Sides(values=values)
    if format_of(path) == "table" and (question := layout_question(file)):
        return Sides(layouts=frozenset({question}))  # Nobody has decided about its rows.
    lines: set[bytes] = set()
    words: set[str] = set()
    deletions = set()
    for hunk, now in zip(file.hunks, lines_at_hunks(file, text), strict=True):
        sides = [side.splitlines() for side in (now, *hunk.contents)]
        lines.update(line for side in sides for line in side if line)
        words |= disputed([words_of_lines(side) for side in sides])
        if not all(sides):
            deletions.add(hunk.base)
    return Sides(lines=frozenset(lines), words=frozenset(words), deletions=frozenset(deletions))
