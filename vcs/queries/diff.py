"""Diff two commits, or a commit and the working tree, as a patch that git and `patch` can apply."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial

from pyvcs.errors import LibraryMissing, NotJson
from pyvcs.merge.documents.read_document import parse_document
from pyvcs.merge.file_format import format_of, is_binary
from pyvcs.merge.json.json_diff import JsonChange, compare_json
from pyvcs.merge.sequence.diff import Hunk, diff
from pyvcs.merge.sequence.matching import matched_runs
from pyvcs.merge.text.indent_heuristic import apply_indent_heuristic
from pyvcs.merge.text.lines import split_lines
from pyvcs.merge.tree.detect_renames import detect_renames
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File
from pyvcs.replica import Replica
from pyvcs.worktree.changes import Change, changes, oid_of_file
from pyvcs.worktree.files import is_selected
from pyvcs.worktree.path_text import quoted_path
from pyvcs.worktree.repeated_folders import checkout_differences

CONTEXT = 3
"""Lines shown before and after a change."""

MAX_DIFF_BYTES = 16 * 1024 * 1024
"""Larger files are reported as different, without their lines."""

_GIT_MODES = {Mode.FILE: "100644", Mode.EXECUTABLE: "100755", Mode.SYMLINK: "120000"}


@dataclass(frozen=True, slots=True)
class FileDiff:
    """A path that differs between two sides. A side is None if it has no file there.

    `old` and `new` read the whole content when you call them.
    """

    path: bytes
    before: File | None
    after: File | None
    old: Callable[[], bytes]
    new: Callable[[], bytes]
    size_before: int
    size_after: int
    source: bytes | None = None
    """The old path of a renamed file."""

    @property
    def label(self) -> bytes:
        """The path; for a renamed file, the old and the new one."""
        return self.path if self.source is None else self.source + b" => " + self.path

    @property
    def too_large(self) -> bool:
        """Whether one side is larger than MAX_DIFF_BYTES."""
        return max(self.size_before, self.size_after) > MAX_DIFF_BYTES

    @property
    def letter(self) -> str:
        """The kind of change as git's letter: A, D, M or R."""
        return self.word[0].upper()

    @property
    def word(self) -> str:
        """The kind of change: added, deleted, renamed, mode or modified."""
        if self.source is not None:
            return "renamed"
        if self.before is None or self.after is None:
            return "added" if self.before is None else "deleted"
        return "mode" if self.before[1] == self.after[1] else "modified"


def diff_commits(
    replica: Replica, before: Oid | None, after: Oid | None, paths: Collection[bytes] = ()
) -> Iterator[FileDiff]:
    """Yield the files that differ between two commits (None: no files), at or below `paths`.

    Folders that are not checked out are skipped.
    """
    store = replica.store
    for path, old, new in checkout_differences(store, before, after).found:
        if is_selected(path, paths):
            was, size = (0 if file is None else store.blob_size(file[1]) for file in (old, new))
            yield FileDiff(
                path, old, new, _content(replica, old), _content(replica, new), was, size
            )


def diff_worktree(
    replica: Replica, before: Oid | None, paths: Collection[bytes] = ()
) -> Iterator[FileDiff]:
    """Yield the files that differ between `before` and the working tree, like `diff_commits`.

    New files are included unless they are ignored, as in a commit.
    """
    replica.recover_checkout()
    cache = replica.stat_cache(before)
    for change in changes(replica.worktree, cache):
        if is_selected(change.path, paths):
            yield diff_of_change(replica, change)


def diff_of_change(replica: Replica, change: Change) -> FileDiff:
    """Return a change in the working tree with the contents on both sides."""
    worktree, found = replica.worktree, change.found
    after = None if found is None else (found.mode, oid_of_file(worktree, found))
    was = 0 if change.before is None else replica.store.blob_size(change.before[1])
    size = 0 if found is None else found.stat.size
    new = _nothing if found is None else partial(worktree.content, found)
    old = _content(replica, change.before)
    return FileDiff(change.path, change.before, after, old, new, was, size)


@dataclass(frozen=True, slots=True)
class LineCounts:
    """Added and removed lines (None: not text, or too large), and both sizes in bytes."""

    added: int | None
    removed: int | None
    before: int
    after: int


def count_lines(file: FileDiff) -> LineCounts:
    """Return the size of a change. For files over MAX_DIFF_BYTES, it has only bytes."""
    nothing = LineCounts(None, None, file.size_before, file.size_after)
    if file.too_large:
        return nothing
    old, new = file.old(), file.new()
    if is_binary(old) or is_binary(new):
        return nothing
    before, after = split_lines(old), split_lines(new)
    same = sum([length for _, _, length in matched_runs(before, after)])
    return LineCounts(len(after) - same, len(before) - same, file.size_before, file.size_after)


def json_changes(file: FileDiff) -> tuple[JsonChange, ...] | None:
    """Return the changes of a document, or None if a side is missing or isn't a document.

    Also returns None if comments changed, because values don't show them.
    Applied to the value before, their operations give the value after.
    """
    if file.word not in ("modified", "renamed"):
        return None
    if file.too_large or (file.before and file.after and file.before[1] == file.after[1]):
        return None
    if Mode.SYMLINK in (side[0] for side in (file.before, file.after) if side):
        return None
    old, new = file.old(), file.new()
    if format_of(file.path, old, new) in (None, "union"):
        return None
    try:
        before = parse_document(file.source or file.path, old)
        after = parse_document(file.path, new)
    except (NotJson, LibraryMissing):
        return None
    return compare_json(before.value, after.value) if before.marks == after.marks else None


def unified(
    file: FileDiff, *, text: bool = False, ignore_space: bool = False
) -> Iterator[str | bytes]:
    """Yield a unified diff of one file: headers as text, content as bytes with line endings.

    For a file with NUL bytes (unless `text` is set) or over MAX_DIFF_BYTES, this yields only the
    sizes. With `ignore_space`, lines that differ only in white space are equal.
    """
    if file.before and file.after and _is_link(file.before) != _is_link(file.after):
        yield from unified(replace(file, after=None, new=_nothing), text=text)
        yield from unified(replace(file, before=None, old=_nothing), text=text)
        return
    found = _hunks(file, text=text, ignore_space=ignore_space)
    first = next(found, None)
    if first is None and ignore_space and file.word == "modified":
        return
    yield from headers(file)
    if first is not None:
        yield first
        yield from found


def _hunks(file: FileDiff, *, text: bool, ignore_space: bool) -> Iterator[str | bytes]:
    """Yield the changes of the content, after the names of both files."""
    if file.before and file.after and file.before[1] == file.after[1]:
        return
    old_name = quoted_path(b"a/" + (file.source or file.path)) if file.before else "/dev/null"
    new_name = quoted_path(b"b/" + file.path) if file.after else "/dev/null"
    old, new = (b"", b"") if file.too_large else (file.old(), file.new())
    if file.too_large or (not text and (is_binary(old) or is_binary(new))):
        kind = "Files" if file.too_large else "Binary files"
        yield f"{kind} {old_name} and {new_name} differ\n"
        yield f"({file.size_before:,} and {file.size_after:,} bytes)\n"
        return
    lines = unified_lines(split_lines(old), split_lines(new), ignore_space=ignore_space)
    first = next(lines, None)
    if first is not None:
        ends = ("\t\n" if " " in name else "\n" for name in (old_name, new_name))
        yield "--- " + old_name + next(ends)
        yield "+++ " + new_name + next(ends)
        yield first
        yield from lines


def headers(file: FileDiff) -> Iterator[str | bytes]:
    """Yield the header lines of a diff, as git writes them: path, changes of modes, and oids.

    Because of the oids, `git apply` refuses a diff without hunks instead of skipping it.
    """
    source = file.source or file.path
    yield f"diff --git {quoted_path(b'a/' + source)} {quoted_path(b'b/' + file.path)}\n"
    before, after = (side and _GIT_MODES[side[0]] for side in (file.before, file.after))
    if before is None:
        yield f"new file mode {after}\n"
    elif after is None:
        yield f"deleted file mode {before}\n"
    elif before != after:
        yield f"old mode {before}\nnew mode {after}\n"
    if file.source is not None:
        yield f"rename from {quoted_path(source)}\nrename to {quoted_path(file.path)}\n"
    old, new = (side[1].short() if side else "0" * 12 for side in (file.before, file.after))
    if old != new:
        yield f"index {old}..{new}\n"


def _is_link(file: File) -> bool:
    return file[0] is Mode.SYMLINK


def unified_lines(
    old: Sequence[bytes], new: Sequence[bytes], *, ignore_space: bool = False
) -> Iterator[str | bytes]:
    """Yield the hunks of a unified diff, with CONTEXT lines around each change."""
    found = _diff_of_ink(old, new) if ignore_space else diff(old, new)
    for group in _groups(apply_indent_heuristic(old, new, found)):
        start = max(0, group[0].base_start - CONTEXT)
        other = max(0, group[0].other_start - CONTEXT)
        last = group[-1]
        end = min(len(old), last.base_start + len(last.removed) + CONTEXT)
        other_end = min(len(new), last.other_start + len(last.added) + CONTEXT)
        yield f"@@ -{_range(start, end)} +{_range(other, other_end)} @@\n"
        at = start
        for hunk in group:
            yield from (_line(b" ", line) for line in old[at : hunk.base_start])
            yield from (_line(b"-", line) for line in hunk.removed)
            yield from (_line(b"+", line) for line in hunk.added)
            at = hunk.base_start + len(hunk.removed)
        yield from (_line(b" ", line) for line in old[at:end])


def _diff_of_ink(old: Sequence[bytes], new: Sequence[bytes]) -> list[Hunk[bytes]]:
    """Return the hunks of lines that differ in more than white space."""
    bare = [[line.translate(None, b" \t\r\n\f\v") for line in side] for side in (old, new)]
    return [
        replace(
            hunk,
            removed=tuple(old[hunk.base_start : hunk.base_start + len(hunk.removed)]),
            added=tuple(new[hunk.other_start : hunk.other_start + len(hunk.added)]),
        )
        for hunk in diff(*bare)
    ]


def _groups(hunks: Sequence[Hunk[bytes]]) -> Iterator[list[Hunk[bytes]]]:
    """Group hunks whose contexts touch."""
    group: list[Hunk[bytes]] = []
    for hunk in hunks:
        if group:
            end = group[-1].base_start + len(group[-1].removed)
            if hunk.base_start - end > 2 * CONTEXT:
                yield group
                group = []
        group.append(hunk)
    if group:
        yield group


def _range(start: int, end: int) -> str:
    length = end - start
    first = start + 1 if length else start
    return f"{first}" if length == 1 else f"{first},{length}"


def _line(sign: bytes, line: bytes) -> bytes:
    end = b"" if line.endswith(b"\n") else b"\n\\ No newline at end of file\n"
    return sign + line + end


def _content(replica: Replica, file: File | None) -> Callable[[], bytes]:
    return _nothing if file is None else lambda: replica.store.blob(file[1])


def _nothing() -> bytes:
    return b""


def with_renames(files: Iterable[FileDiff]) -> list[FileDiff]:
    """Return the changes sorted by path, with each renamed file as one change with a source."""
    found = list(files)
    gone = {file.path: file for file in found if file.after is None}
    came = {file.path: file for file in sorted(found, key=_path) if file.before is None}
    if not gone or not came:
        return found
    source_of = detect_renames(
        _Contents([*gone.values(), *came.values()]),
        {path: file.before for path, file in gone.items() if file.before is not None},
        {path: file.after for path, file in came.items() if file.after is not None},
    )
    sources = set(source_of.values())
    whole = [
        _renamed(file, gone[source_of[file.path]]) if file.path in source_of else file
        for file in found
        if file.path not in sources or file.path not in gone
    ]
    return sorted(whole, key=_path)


def _path(file: FileDiff) -> bytes:
    return file.path


def _renamed(file: FileDiff, source: FileDiff) -> FileDiff:
    return replace(
        file,
        before=source.before,
        old=source.old,
        size_before=source.size_before,
        source=source.path,
    )


class _Contents:
    """The contents of added and removed files by oid. Reads them when needed."""

    def __init__(self, files: Iterable[FileDiff]) -> None:
        self._files: dict[Oid, FileDiff] = {}
        for file in files:
            side = file.before or file.after
            if side is not None:
                self._files[side[1]] = file

    def blob_up_to(self, oid: Oid, max_bytes: int) -> bytes | None:
        """Return the content of a file, or None if it is larger."""
        file = self._files[oid]
        is_gone = file.after is None
        if (file.size_before if is_gone else file.size_after) > max_bytes:
            return None
        return file.old() if is_gone else file.new()
