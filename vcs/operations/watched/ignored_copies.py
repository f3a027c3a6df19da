"""Recognize the files that are copies of ignored ones, so that a watcher doesn't send them.

Idea.        Equal content alone proves little: a build copies its sources, and every package has
             the same license. So the ignored file must be the older one, and must not belong to a
             tool. Content that is committed already is no secret.
Cost.        One `lstat` for each ignored file that could be an original: for an ordinary edit, only
             those beside it. Only files of equal size are read, and only about as far as they are
             equal. A running watcher also reads each small file that a rule names in full, whenever
             that has changed.
"""

import re
from collections.abc import Container, Iterable, Iterator
from functools import cache, partial
from itertools import chain
from stat import S_ISDIR
from typing import NamedTuple

from pyvcs.objects.oid import Oid
from pyvcs.paths.tree_paths import base_name, folder_of, join
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.worktree.birth import birth_ns
from pyvcs.worktree.changes import ChangedFile, oid_if_readable
from pyvcs.worktree.formerly_ignored import SkipTracker
from pyvcs.worktree.ignore_rules import is_temporary, worktree_ignore
from pyvcs.worktree.ignored_folders import is_tool_folder, statuses_in
from pyvcs.worktree.unusable_ignore_files import contains_home
from pyvcs.worktree.worktree import Worktree, WorktreeEntry, belongs_to_repository, entry_of_stat

MIN_COPY_BYTES = 5
"""Shorter files, such as `{}` with a line break, are equal by chance."""

_MAX_REMEMBERED_BYTES = 1 << 20

_MIN_COMPARED_BYTES = 4096

_MAX_UNPACKING_NS = 300 * 10**9
"""Old files that were created here within this time of each other have come as one tree."""

_COMMON = rb"(?i)((un)?licen[cs]e|copying)(-\w+)?(\.md|\.txt|\.rst)?|\.DS_Store|desktop\.ini"


class Original(NamedTuple):
    """An ignored file as a scan has found it. `oid` is None if it couldn't be read."""

    entry: WorktreeEntry
    oid: Oid | None
    created_ns: int


def originals_to_remember(
    worktree: Worktree, skips: SkipTracker, earlier: Iterable[Original]
) -> list[Original]:
    """Return the small files that a rule names in full. Only those that have changed are read.

    You often copy a file just before you edit it, so the next scan would find no equal one.
    """
    known = {original.entry: original for original in earlier}
    named = [path for path, rule in skips.rules.items() if rule.names_in_full]
    small = range(_MAX_REMEMBERED_BYTES + 1)
    return [
        known.get(entry)
        or Original(entry, oid_if_readable(worktree, entry), _created_ns(worktree, entry))
        for entry in _originals(worktree, skips, named, small, in_folders=False)
    ]


def older_originals(
    scan: WorktreeScan, file: WorktreeEntry, sizes: Container[int]
) -> Iterator[WorktreeEntry]:
    """Yield the ignored files of these `sizes` that were here before `file` was written."""
    for entry in _originals(scan.worktree, scan.skips, scan.skips.noted, sizes) if sizes else ():
        original = Original(entry, None, _created_ns(scan.worktree, entry))
        if _may_be_private(entry) and _came_first(scan, original, file):
            yield entry


def copies_of_ignored(
    scan: WorktreeScan,
    private: set[bytes],
    changes: list[ChangedFile],
    remembered: Iterable[Original],
) -> list[bytes]:
    """Return the files among `changes` that were copied from `private` files or folders.

    The versions that are `remembered` from the previous scan count, too.
    """
    worktree, tracked = scan.worktree, scan.cache
    new_by_size: dict[int, list[WorktreeEntry]] = {}
    for change in changes:
        entry = change.found
        if entry and _may_be_private(entry) and not tracked.tracks_subject_of(entry.path):
            new_by_size.setdefault(entry.stat.size, []).append(entry)
    if not new_by_size:
        return []
    is_thorough = any(_is_new_content(scan, change) for change in changes if change.found)
    folders = {folder_of(change.path) for change in changes}
    private = {path for path in private if is_thorough or folder_of(path) in folders}
    oid_of = cache(partial(oid_if_readable, worktree))
    ignored_by_size: dict[int, list[WorktreeEntry]] = {}
    for entry in _originals(worktree, scan.skips, private, new_by_size, in_folders=is_thorough):
        ignored_by_size.setdefault(entry.stat.size, []).append(entry)
    present = (
        Original(entry, oid_of(entry), _created_ns(worktree, entry))
        for size, ignored in ignored_by_size.items()
        for entry in _with_equal_start(worktree, ignored, new_by_size[size], size)
    )
    # If you have removed its rule, a file is no longer private.
    ignore = worktree_ignore(worktree)
    former = (each for each in remembered if ignore.is_ignored(each.entry.path, is_dir=False))
    originals: dict[Oid | None, list[Original]] = {}
    for original in chain(present, former):
        if original.oid and original.entry.stat.size in new_by_size:
            originals.setdefault(original.oid, []).append(original)
    sizes = {equal[0].entry.stat.size for equal in originals.values()}
    copies = [
        entry
        for size in sizes
        for entry in new_by_size[size]
        if any(_came_first(scan, each, entry) for each in originals.get(oid_of(entry), ()))
    ]
    committed = {file.oid for _, file in tracked.items()} if copies else set()
    return sorted(entry.path for entry in copies if oid_of(entry) not in committed)


def _is_new_content(scan: WorktreeScan, change: ChangedFile) -> bool:
    """Return whether a file is new, or has lost at least half of its lines."""
    if change.before is None or not scan.store.has(change.before.oid):
        return True
    old = scan.store.blob_up_to(change.before.oid, _MAX_REMEMBERED_BYTES) or b""
    lines = set(old.splitlines())
    lost = lines.difference(scan.worktree.start_of(change.found, 2 * len(old)).splitlines())
    return 2 * len(lost) >= len(lines)


def _may_be_private(entry: WorktreeEntry) -> bool:
    is_common = re.fullmatch(_COMMON, base_name(entry.path))
    return entry.mode.is_file and entry.stat.size >= MIN_COPY_BYTES and not is_common


def _with_equal_start(
    worktree: Worktree, ignored: list[WorktreeEntry], new: list[WorktreeEntry], size: int
) -> list[WorktreeEntry]:
    """Return the `ignored` files that begin like a `new` one. All have the same `size`.

    Uncompressed images often have one size. They may share a header and a blank margin, too, so
    we compare ever longer starts.
    """
    length = _MIN_COMPARED_BYTES
    while ignored and length < size // 2:
        starts = {hash(worktree.start_of(entry, length)) for entry in new}
        ignored = [entry for entry in ignored if hash(worktree.start_of(entry, length)) in starts]
        length *= 8
    return ignored


def _originals(
    worktree: Worktree,
    skips: SkipTracker,
    paths: Iterable[bytes],
    sizes: Container[int],
    *,
    in_folders: bool = True,
) -> Iterator[WorktreeEntry]:
    """Yield the files of these `sizes` among some noted `paths`, and in the folders among them.

    The folders of a rule like `/*` don't count, nor those of `.*` in a home folder.
    """

    @cache
    def is_yours(folder: bytes) -> bool:
        """Return whether neither a folder nor one above it belongs to a tool."""
        return not folder or (is_yours(folder_of(folder)) and not is_tool_folder(worktree, folder))

    is_home = cache(partial(contains_home, worktree.root))
    for path in sorted(paths):
        if not is_yours(folder_of(path)) or (status := worktree.listed_status(path)) is None:
            continue
        if entry := entry_of_stat(path, status):
            if entry.stat.size in sizes and not is_temporary(path, is_dir=False):
                yield entry
        elif in_folders and is_yours(path) and not is_temporary(path, is_dir=True):
            rule = skips.rules.get(path)
            if not (rule and rule.is_catch_all and (b"." not in rule.text or is_home())):
                yield from _files_below(worktree, path, sizes)


def _files_below(worktree: Worktree, top: bytes, sizes: Container[int]) -> Iterator[WorktreeEntry]:
    """Yield the files of these `sizes` in an ignored folder, except for those of tools.

    Unlike a scan, this enters other repositories, and does little for the files of other sizes.
    """
    waiting = [top]
    while waiting:
        folder = waiting.pop()
        for name, status in statuses_in(worktree, folder):
            if S_ISDIR(status.st_mode):
                path = join(folder, name)
                if not (belongs_to_repository(name) or is_tool_folder(worktree, path)):
                    waiting.append(path)
            elif status.st_size in sizes and (entry := entry_of_stat(join(folder, name), status)):
                yield entry


def _came_first(scan: WorktreeScan, original: Original, copy: WorktreeEntry) -> bool:
    """Return whether `original` was neither written nor created later. `cp -p` keeps one time."""
    arrival_ns = original.created_ns
    head_start_ns = _created_ns(scan.worktree, copy) - arrival_ns
    if scan.cache.get(copy.path):  # `cp` writes into a file that exists, so its birth says nothing.
        head_start_ns = copy.stat.changed - original.entry.stat.changed
    if original.entry.stat.modified > copy.stat.modified or head_start_ns < 0:
        return False
    # An archive may have a build's result before its source, both with the time of that source.
    came_together = copy.stat.modified < arrival_ns and head_start_ns < _MAX_UNPACKING_NS
    return not came_together


def _created_ns(worktree: Worktree, entry: WorktreeEntry) -> int:
    return birth_ns(worktree.absolute(entry.path)) or entry.stat.changed
