"""What a filter does to the files on this machine. It loses none, and none comes back by a commit.

| a file that                                           | is                                     |
|-------------------------------------------------------|----------------------------------------|
| is at a dropped path in the working tree              | left there, and ignored                |
| is tracked, and has a removed text                    | changed as its versions are            |
| is current, and may break without a removed text      | first copied to `.pyvcs/set-aside`     |
| is a dropped version that others have replaced        | moved to `.pyvcs/set-aside`            |
| is dropped from commits, and may exist nowhere else   | written to `.pyvcs/set-aside`          |
"""

import os
import re
from collections.abc import Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass

from pyvcs.errors import Corrupt, ObjectMissing
from pyvcs.ext.filter.rewrite import Filters, is_at_paths, notices_below, stored_content
from pyvcs.history.notices import DropPath
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import file_at
from pyvcs.paths.tree_paths import base_name, is_within
from pyvcs.queries.renames import uncommitted_renames
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.state.atomic_write import replacing_file
from pyvcs.worktree.changes import oid_of_file
from pyvcs.worktree.ignore_rules import EXCLUDE_KEY, Ignore, local_excludes
from pyvcs.worktree.update.replace_files import FileWriter
from pyvcs.worktree.worktree import Content, Worktree, WorktreeEntry

SET_ASIDE = "set-aside"


@dataclass(frozen=True, slots=True)
class DroppedFile:
    """A version in a `store`, with its path. Its copy lacks the texts of the `filters`, if any."""

    store: ObjectStore
    path: bytes
    oid: Oid
    filters: Filters | None


@dataclass(frozen=True, slots=True)
class WorktreePlan:
    """The files of the working tree that a filter affects. The module has a table of them."""

    ignored: tuple[bytes, ...] = ()
    """Files, and whole folders."""
    replaced: tuple[bytes, ...] = ()
    may_break: tuple[bytes, ...] = ()
    """Those of the `replaced` files whose originals are set aside."""
    moved: tuple[bytes, ...] = ()
    leftovers: frozenset[bytes] = frozenset()
    """Uncommitted files that keep a text, or are a dropped file under another name. They stay."""
    dropped_on_disk: frozenset[Oid] = frozenset()
    """The contents of the ignored and the moved files, which need no further copy."""
    filters: Filters | None = None


def plan_worktree(replica: Replica, commit: Oid, filters: Filters) -> WorktreePlan:
    """Find the files that these filters affect. `commit` is the one that is checked out."""
    scan = WorktreeScan(replica, commit)
    worktree = scan.worktree
    entries = [entry for path in scan.below(b"") if (entry := worktree.look(path))]
    dropped = [entry for entry in entries if is_at_paths(entry.path, filters.paths)]
    others = [entry for entry in entries if not is_at_paths(entry.path, filters.paths)]
    ignored = _paths_to_ignore(worktree, [entry.path for entry in dropped], filters.paths)
    # A line with `!` in an ignore file wins over ours, and the next commit would take the file.
    excludes = {**local_excludes(worktree), b"": _exclude_lines(ignored)}
    rules = Ignore(worktree.read, lambda: excludes)
    moved = [entry for entry in dropped if not rules.is_ignored(entry.path, is_dir=False)]
    outdated = _outdated(replica, scan, commit, others, filters.versions)
    moved += [entry for entry in others if entry.path in outdated]
    with_text = {
        entry.path: entry
        for entry in others
        if entry.path not in outdated and filters.has_text(_content(worktree, entry))
    }
    replaced = tuple(filter(scan.is_committed, with_text))
    renames = uncommitted_renames(replica, scan.changes.values())
    dropped_names = {
        path for path in (*renames, *renames.values()) if is_at_paths(path, filters.paths)
    }
    renamed = [
        new for new, old in renames.items() if old in dropped_names and new not in dropped_names
    ]
    leftovers = [path for path in (*with_text, *renamed) if not scan.is_committed(path)]
    leftovers += [
        entry.path
        for entry in others
        if entry.path in scan.changes and filters.has_text_in_utf16(_content(worktree, entry))
    ]
    return WorktreePlan(
        ignored=ignored,
        replaced=replaced,
        may_break=tuple(
            path
            for path in replaced
            if filters.may_break(path, _content(worktree, with_text[path]))
        ),
        moved=tuple(entry.path for entry in moved),
        leftovers=frozenset(leftovers),
        dropped_on_disk=frozenset(oid_of_file(worktree, entry) for entry in (*dropped, *moved)),
        filters=filters,
    )


def _outdated(
    replica: Replica,
    scan: WorktreeScan,
    commit: Oid,
    entries: Iterable[WorktreeEntry],
    versions: Collection[Oid],
) -> set[bytes]:
    """Return the files that are dropped `versions`, and that others have replaced or deleted.

    If you have edited, moved or restored such a file, it stays, and your next commit takes it.
    """
    store = replica.store
    shared = replica.history.merge_bases([commit], replica.shared.heads()) if versions else ()
    outdated = set()
    for entry in entries:
        for base in shared:
            file = file_at(store, store.commit(base).tree, entry.path)
            if file and file.oid in versions and file.oid == oid_of_file(scan.worktree, entry):
                outdated.add(entry.path)
    return outdated


def apply_to_worktree(replica: Replica, plan: WorktreePlan) -> None:
    """Change the working tree as planned. Each file is replaced or moved in one step."""
    if plan.filters is None:
        return
    worktree = replica.worktree
    _add_excludes(replica, plan.ignored)
    for entry in filter(None, map(worktree.look, plan.may_break)):
        _write_aside(replica, entry.path, oid_of_file(worktree, entry), _content(worktree, entry))
    for entry in filter(None, map(worktree.look, plan.replaced)):
        with FileWriter(replica.store, worktree) as writer:
            writer.rewrite(entry, plan.filters.without_texts(_content(worktree, entry)).pieces())
    for entry in filter(None, map(worktree.look, plan.moved)):
        target = _path_aside(replica, entry.path, oid_of_file(worktree, entry))
        os.replace(worktree.absolute(entry.path), target)


def _content(worktree: Worktree, entry: WorktreeEntry) -> Content:
    return worktree.stream(entry) if entry.mode.is_file else Content.of(worktree.content(entry))


def set_aside(replica: Replica, file: DroppedFile) -> None:
    """Write a dropped version to the folder `set-aside`, unless it can't be read any more."""
    with suppress(Corrupt, ObjectMissing):
        content = stored_content(file.store, file.oid)
        if file.filters is not None:
            content = file.filters.without_texts(content)
        _write_aside(replica, file.path, file.oid, content)


def _write_aside(replica: Replica, path: bytes, oid: Oid, content: Content) -> None:
    with replacing_file(_path_aside(replica, path, oid), is_owner_only=True) as stream:
        stream.writelines(content.pieces())


def folder_aside(replica: Replica) -> str:
    """Return the folder for dropped files. It has a folder for each of their versions."""
    assert replica.directory is not None
    return os.path.join(replica.directory, SET_ASIDE)


def _path_aside(replica: Replica, path: bytes, oid: Oid) -> str:
    folder = os.path.join(folder_aside(replica), oid.short())
    os.makedirs(folder, exist_ok=True)
    return os.path.join(folder, os.fsdecode(base_name(path)))


# -- ignoring ------------------------------------------------------------------------------------


def ignore_filtered_files(replica: Replica) -> tuple[bytes, ...]:
    """Ignore the files at paths that were filtered from the current branch, and return them.

    This is for an old folder that joins without its repository, before its first commit.
    """
    tip = replica.refs.current_tip
    notices = notices_below(replica, [] if tip is None else [tip])
    filters = (each for notice in notices for each in notice.filters)
    patterns = [each.path for each in filters if isinstance(each, DropPath)]
    if not patterns:
        return ()
    files = [path for path in WorktreeScan(replica, None).below(b"") if is_at_paths(path, patterns)]
    ignored = _paths_to_ignore(replica.worktree, files, patterns)
    _add_excludes(replica, ignored)
    return ignored


def _paths_to_ignore(
    worktree: Worktree, files: Collection[bytes], patterns: Collection[bytes]
) -> tuple[bytes, ...]:
    """Return the dropped folders, and the other files. A pattern would also hide future files."""
    folders = {path for path in patterns if path and worktree.is_folder(path)}
    covering = (next((top for top in folders if is_within(file, top)), file) for file in files)
    return tuple(sorted(set(covering)))


def _exclude_lines(paths: Iterable[bytes]) -> bytes:
    r"""Return ignore rules for exactly these paths.

    >>> _exclude_lines([b"a [1].txt"])
    b'/a\\ \\[1\\].txt\n'
    """
    escaped = (re.sub(rb"[][*?\\ ]", rb"\\\g<0>", path) for path in paths)
    return b"".join(b"/" + re.sub(rb"[\r\n]", b"?", path) + b"\n" for path in escaped)


def _add_excludes(replica: Replica, paths: Collection[bytes]) -> None:
    if not paths:
        return
    assert replica.directory is not None
    file = os.path.join(replica.directory, EXCLUDE_KEY)
    old = local_excludes(replica.worktree)[os.fsencode(file)].splitlines(keepends=True)
    known = {line.rstrip(b"\n") for line in old}
    new = [line + b"\n" for line in _exclude_lines(paths).splitlines() if line not in known]
    with replacing_file(file) as stream:  # It may be a symlink into your dotfiles.
        stream.writelines([*(line.removesuffix(b"\n") + b"\n" for line in old), *new])
