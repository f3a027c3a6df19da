"""Warn about the conflicts that pyvcs 0.2.0 has left open.

That version stored conflicts beside the tree, where this one neither reads nor resolves them. The
next commit closes them, and both sides stay in the history. See docs/upgrading.md.
"""

from __future__ import annotations

from collections.abc import Iterable

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.replica import Replica
from pyvcs.worktree.path_text import some_of

_LAST_LEGACY_ENGINE = 9
"""The merge engine of pyvcs 0.2.0."""


def has_legacy_conflicts(objects: ObjectReader, tip: Oid | None) -> bool:
    """Return whether conflicts of pyvcs 0.2.0 are open at a commit."""
    return tip is not None and bool(_commits_with_conflicts(objects, tip))


def warn_of_legacy_conflicts(replica: Replica, branches: Iterable[str]) -> None:
    """Add a warning that says what to do, for each of the branches that has such conflicts."""
    tips = replica.refs.tips
    for branch in sorted(branches):
        tip = tips.get(branch)
        if tip is None or not replica.store.has(tip):  # `fsck` reports a missing commit
            continue
        if has_legacy_conflicts(replica.store, tip):
            warning = (
                f"{branch} has open conflicts from pyvcs 0.2.0, which this version can't list."
                f" {_advice(replica.store, tip)}"
            )
            replica.warn(warning)


def warn_of_closed_conflicts(replica: Replica, parent: Oid) -> None:
    """Warn that a new commit on top of `parent` closes such conflicts."""
    replica.warn(
        "this commit closes the conflicts from pyvcs 0.2.0, and keeps the files as they are."
        f" To see both sides, run {_diff_commands(replica.store, parent)}"
    )


def _advice(objects: ObjectReader, tip: Oid) -> str:
    if objects.commit(tip).is_canonical and _origins(objects, tip) == [tip]:
        return "On that branch, `pyvcs merge -m Upgrade` turns them into conflict files"
    return (
        f"To see both sides, run {_diff_commands(objects, tip)}."
        " Then edit the files on that branch, and run `pyvcs commit -m Resolve`"
    )


def _commits_with_conflicts(objects: ObjectReader, tip: Oid) -> list[Oid]:
    """Return the tip if it names conflicts. For a newer canonical merge, return such heads."""
    commit = objects.commit(tip)
    is_newer_merge = commit.engine is not None and commit.engine > _LAST_LEGACY_ENGINE
    candidates = commit.parents if is_newer_merge else (tip,)
    return [oid for oid in candidates if objects.commit(oid).legacy_conflicts]


def _origins(objects: ObjectReader, tip: Oid) -> list[Oid]:
    """Return the commits in which conflicts began: they name one that no parent has."""
    origins = []
    waiting = _commits_with_conflicts(objects, tip)
    seen = set(waiting)
    while waiting:
        oid = waiting.pop()
        commit = objects.commit(oid)
        inherited: set[Oid] = set()
        for parent in commit.parents:
            conflicts = objects.commit(parent).legacy_conflicts
            inherited.update(conflicts)
            if conflicts and parent not in seen:
                seen.add(parent)
                waiting.append(parent)
        if not inherited.issuperset(commit.legacy_conflicts):
            origins.append(oid)
    return origins


def _diff_commands(objects: ObjectReader, tip: Oid) -> str:
    commands = []
    for origin in _origins(objects, tip):
        parents = objects.commit(origin).parents
        if len(parents) < 2:  # a rebase or a cherry-pick has made this commit
            commands.append(f"`pyvcs show {origin.short()}`")
        commands += [f"`pyvcs diff {parents[0].short()} {side.short()}`" for side in parents[1:]]
    return some_of(commands)
