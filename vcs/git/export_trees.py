"""Convert our trees and files to those of git, to export them or only to learn their hashes."""

import re
from collections.abc import Iterable, Mapping, Sequence

from pyvcs.errors import UnfitOverrides
from pyvcs.git.git_objects import Row, Sha, object_hash, rank
from pyvcs.git.git_pack import PackStream
from pyvcs.git.git_trees import (
    GIT_MODES,
    Converted,
    TreeOverride,
    TreePair,
    add_to_cache,
    imports_as,
    is_submodule_text,
    join_entries,
    linked_commit,
    mode_from_git,
    overrides_inside,
)
from pyvcs.git.run_git import GitReader
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import MAX_PIECES, entries_from, entry_of, tree_pieces
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.tree import TreeEntry
from pyvcs.paths.path_text import in_quotes

_OCTAL = re.compile(rb"[0-7]+")


class TreeExport:
    """Converts trees and files, each only once. With a `pack`, it also adds them to that."""

    def __init__(
        self, store: ObjectStore, git: GitReader | None, pack: PackStream | None = None
    ) -> None:
        self._store = store
        self._git = git
        self._pack = pack
        self._trees: dict[tuple[Oid, tuple[TreeOverride, ...]], bytes] = {}
        self._blobs: dict[Oid, bytes] = {}
        self._pieces: dict[bytes, Converted] = {}

    def tree(
        self,
        oid: Oid,
        overrides: tuple[TreeOverride, ...],
        before: TreePair | None,
        name: bytes = b"",
    ) -> bytes:
        """Export a tree with everything in it; return the 20 bytes of its hash.

        Entries that are also in the tree `before`, which git has, are not read. Raises
        UnfitOverrides unless an import of the result gives this tree with these overrides.
        Each level of folders takes three stack frames. With more, MAX_DEPTH levels wouldn't fit.
        """
        sha = self._trees.get((oid, overrides))
        if sha is None:
            old_folders = {} if before is None else self._cache_entries(before)
            if overrides:
                body = self._overridden_body(oid, overrides, old_folders)
            else:
                body = self._plain_body(oid, old_folders)
            sha = bytes.fromhex(self._add("tree", len(body), [body], name))
            self._trees[oid, overrides] = sha
        return sha

    def _cache_entries(self, before: TreePair) -> dict[bytes, TreePair]:
        """Cache the entries of a tree that git has; return its folders by name."""
        assert self._git is not None
        folders: dict[bytes, TreePair] = {}
        for entry, pair in before.entries(self._git, self._store):
            if entry.mode is Mode.TREE:
                folders[entry.name] = pair
                self._trees[pair.oid, pair.overrides] = pair.sha
            else:
                self._blobs[pair.oid] = pair.sha
        return folders

    def _plain_body(self, oid: Oid, before: Mapping[bytes, TreePair]) -> bytes:
        """Return the bytes of a git tree, after exporting everything in it."""
        pieces = []
        for raw in tree_pieces(self._store.canonical(oid)):
            piece = self._pieces.get(raw)
            if piece is None:
                piece = []
                for entry in map(entry_of, entries_from(raw)):
                    row = GIT_MODES[entry.mode], entry.name, self._entry(entry, (), before)
                    piece.append((rank(row), b"%s %s\0%s" % row))
                add_to_cache(self._pieces, raw, piece, MAX_PIECES)
            pieces.append(piece)
        return join_entries(pieces)

    def _overridden_body(
        self, oid: Oid, overrides: tuple[TreeOverride, ...], before: Mapping[bytes, TreePair]
    ) -> bytes:
        """Return the bytes of a git tree that has overrides, after checking them."""
        by_path = {override.path: override for override in overrides if not override.raw}
        rows: dict[bytes, Row] = {}
        for entry in self._store.tree(oid):
            override = by_path.get(entry.name) or TreeOverride(entry.name, GIT_MODES[entry.mode])
            if not self._can_have_mode(entry, override.mode):
                raise UnfitOverrides(f"{in_quotes(entry.name)} would have another mode in git")
            if mode_from_git(override.mode) is None:
                sha = bytes.fromhex(linked_commit(self._store.blob(entry.oid)).decode())
            else:
                sha = self._entry(entry, overrides, before)
            rows[entry.name] = override.mode, override.name or entry.name, sha
        body = _join_rows(rows, overrides)
        if not imports_as(body, rows, overrides):
            raise UnfitOverrides(f"the tree {oid} would have other entries in git")
        return body

    def _can_have_mode(self, entry: TreeEntry, git_mode: bytes) -> bool:
        """Return whether an entry can have come from one with this mode in git."""
        if not _OCTAL.fullmatch(git_mode):
            return False
        mode = mode_from_git(git_mode)
        if mode is None:
            return names_submodule(self._store, entry)
        return mode is entry.mode

    def _entry(
        self,
        entry: TreeEntry,
        overrides: tuple[TreeOverride, ...],
        before: Mapping[bytes, TreePair],
    ) -> bytes:
        """Export a file or folder; return the 20 bytes of its hash."""
        name, mode, oid = entry
        if mode is Mode.TREE:
            return self.tree(oid, overrides_inside(overrides, name), before.get(name), name)
        return self._blob(oid, name)

    def _blob(self, oid: Oid, name: bytes) -> bytes:
        """Export a file, unless that is done; return the 20 bytes of its hash."""
        if oid not in self._blobs:
            store = self._store
            sha = self._add("blob", store.blob_size(oid), store.blob_stream(oid), name)
            self._blobs[oid] = bytes.fromhex(sha)
        return self._blobs[oid]

    def _add(self, kind: str, size: int, content: Iterable[bytes], name: bytes) -> Sha:
        if self._pack is None:
            return object_hash(kind, size, content)
        return self._pack.add_stream(kind, size, content, name)


def names_submodule(store: ObjectStore, entry: TreeEntry) -> bool:
    """Return whether an entry is a file that names the commit of a submodule."""
    return entry.mode is Mode.FILE and is_submodule_text(store.blob(entry.oid))


def _join_rows(rows_by_name: Mapping[bytes, Row], overrides: Sequence[TreeOverride]) -> bytes:
    """Return the body of a git tree, with its entries in the order that git had."""
    for override in overrides:
        if override.raw and not override.path:  # Git's tree had its entries out of order.
            return override.raw
    # If git had a name twice, the overrides tell which entry came later.
    position = {override.path: index for index, override in enumerate(overrides)}
    names = sorted(
        rows_by_name, key=lambda name: (rank(rows_by_name[name]), position.get(name, -1))
    )
    return b"".join([b"%s %s\0%s" % rows_by_name[name] for name in names])
