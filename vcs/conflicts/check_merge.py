"""Check the files of a merge commit. The results are warnings, and are never stored."""

from __future__ import annotations

from functools import partial

from pyvcs.errors import InvalidRules
from pyvcs.merge.file_format import RULES_PATH, is_lock_file
from pyvcs.merge.json.value_rules import NO_RULES, FileRules
from pyvcs.merge.merged_file import FileConflict
from pyvcs.merge.rules.rules import BUILTIN, Rules, rules_for_path
from pyvcs.merge.rules.rules_file import read_rules
from pyvcs.merge.suggestions.checks import failed_checks, has_checks
from pyvcs.merge.tree.side import MAX_BYTES
from pyvcs.merge.virtual_bases import side_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at, merged_files
from pyvcs.replica import Replica


def check_merge(
    replica: Replica, merge: Oid, *, result: Oid | None = None, schemas: bool = False
) -> dict[bytes, tuple[FileConflict, ...]]:
    r"""Return the failed checks of a commit with several parents, by the paths of their files.

    `result` is a later commit whose files count instead, because it accepted suggestions. JSON
    Schemas come from other people, so they are only read with `schemas`. Files in conflict, and
    those that a side renamed, are skipped.

    >>> _ = repository.commit("six", changes={"soup.json": b'{"price": 6}\n'}, onto=first)
    >>> _ = repository.merge()  # the price is 5 on one side, and 6 on the other
    >>> repository.check_merge(repository.tip())
    {}
    """
    store = replica.store
    parents = store.commit(merge).parents
    commit, trees = store.commit(result or merge), [store.commit(oid).tree for oid in parents]
    rules = _rules_with_schemas(replica, result or merge) if schemas else BUILTIN

    def rules_of(path: bytes) -> FileRules:
        return rules_for_path(rules, path) if rules.paths else NO_RULES

    paths = {
        *merged_files(store, commit.tree, trees, lambda path: has_checks(path, rules_of(path)))
    }
    if not paths:
        return {}
    found = {}
    bases = replica.history.merge_bases(parents[:1], parents[1:])
    for path in sorted(paths - {store.conflict(oid).path for oid in commit.conflicts}):
        merged = content_at(store, commit.tree, path)
        sides = [side for tree in trees if (side := content_at(store, tree, path)) is not None]
        base = content_at(store, store.commit(bases[0]).tree, path) if bases else None
        if merged is not None and len(sides) > 1:
            found[path] = failed_checks(path, merged, base=base, sides=sides, rules=rules_of(path))
    return {path: failed for path, failed in found.items() if failed}


def _rules_with_schemas(replica: Replica, commit: Oid) -> Rules:
    read = partial(side_of(replica.store, commit).content, replica.store, max_bytes=MAX_BYTES)
    content = read(RULES_PATH)
    if content is None:
        return BUILTIN
    try:
        return read_rules(content, read)
    except InvalidRules:  # `pyvcs commit` has warned of it
        return BUILTIN


def merged_lock_files(replica: Replica, merge: Oid) -> list[bytes]:
    r"""Return the lock files that differ from all sides of a merge commit, sorted.

    Only their package manager knows which packages are still needed, so let it update them.

    >>> _ = repository.commit("six", changes={"soup.json": b'{"price": 6}\n'}, onto=first)
    >>> _ = repository.merge()  # the price is 5 on one side, and 6 on the other
    >>> repository.merged_lock_files(repository.tip())
    []
    """
    store = replica.store
    commit = store.commit(merge)
    sides = [store.commit(parent).tree for parent in commit.parents]
    return sorted(merged_files(store, commit.tree, sides, is_lock_file)) if sides[1:] else []
