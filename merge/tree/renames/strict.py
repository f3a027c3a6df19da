"""Apply the rule `strict` to renames: such a file is renamed only with equal content.

Ann deletes order-7.json and adds the similar order-8.json, while Bob marks order 7 as paid. If that
counted as a rename, order 8 would be paid.
"""

from __future__ import annotations

from pyvcs.merge.conflicts.names import path_before_aside
from pyvcs.merge.rules.rules import Rules, rules_for_path
from pyvcs.merge.tree.directory_cache import DirectoryCache, entries_of
from pyvcs.merge.tree.renames.moves import Moves
from pyvcs.merge.tree.side import TreeSide
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader


def allowed_moves(
    objects: ObjectReader,
    folders: DirectoryCache,
    rules: Rules,
    base: TreeSide,
    side: TreeSide,
    moves: Moves,
) -> Moves:
    """Return the moves of a side, except those of strict files that are only similar.

    The two paths must have had the same content at some time. So a side may move a file in one
    commit, and edit it in another.
    """
    strict = {old for old in moves if rules_for_path(rules, old).has_strict_rule}
    if not strict:
        return moves
    history = (objects.tree(objects.commit(oid).tree) for oid in side.own_commits())
    roots = [entries_of(tree) for tree in (base.tree, side.tree, *history)]

    def contents_at(path: bytes) -> set[Oid]:
        return {file.oid for root in roots if (file := folders.file_at(root, path))}

    def is_certain(old: bytes, new: bytes) -> bool:
        has_stepped_aside = path_before_aside(new) == old  # A merge did that, so it is no guess.
        return has_stepped_aside or not contents_at(old).isdisjoint(contents_at(new))

    return {old: new for old, new in moves.items() if old not in strict or is_certain(old, new)}
