"""Check each commit once, when it first appears at any replica."""

from __future__ import annotations

from collections.abc import Iterable

from releases import Release, running

from pyvcs.merge.server_merge import engine_of
from pyvcs.merge.virtual_bases import merge_commits
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.draft import Draft
from pyvcs.repository import Repository
from simulation.checks.files import check_conflicts, check_files, paths_in_conflict
from simulation.contents import COUNTER, MARKER, Tokens, parse, tokens, without_base
from simulation.shell import crash_is_fault
from simulation.versions import State, Version, Versions
from simulation.world import World


def check_new_commits(world: World) -> None:
    """Check the commits that `World.state` has found since the last call."""
    while world.unchecked:
        name, oid = world.unchecked.pop(0)
        commit, version = world.versions.commits[oid], world.versions[oid]
        check_conflicts(world, version)
        if commit.is_automatic:
            check_files(world, version, paths_in_conflict(version))
            _check_nothing_lost(world, oid)
            _check_counter(world, oid)
            _check_binary_sides(world, oid)
        if (engine := engine_of(commit)) and len(commit.parents) == 2 and not commit.missed:
            with (
                Repository.open(name) as repository,
                crash_is_fault("the mirrored merge"),
                running(Release(engine)),
            ):
                _check_three_way(world, repository, oid)


def check_nothing_made_up(world: World, state: State, *, since: int) -> None:
    """Check that syncs have added only tips and server merges to the first `since` commits.

    A tip must not be a head, which would make it a part of the history.
    """
    commits = world.versions.commits
    heads = [oid for ref in state.refs.branches.values() for oid in ref.heads]
    made = [oid for oid in [*commits][since:] if not commits[oid].is_automatic]
    if made := made + [oid for oid in heads if commits[oid].is_canonical]:
        world.fault("made-up-commit", made[0].short())


def ancestors(versions: Versions, commits: Iterable[Oid]) -> set[Oid]:
    """Return commits and all their ancestors."""
    found, waiting = set(), list(commits)
    while waiting:
        if (oid := waiting.pop()) not in found:
            found.add(oid)
            waiting += versions.commits[oid].parents
    return found


def _dropped(versions: Versions, oid: Oid) -> Tokens:
    """Return the tokens that a parent of a commit holds, but not the commit."""
    held = (versions[parent].held for parent in versions.commits[oid].parents)
    return Tokens().union(*held) - versions[oid].held


def _removed(versions: Versions, oid: Oid) -> Tokens:
    """Return the tokens that a person's commit removes.

    The side of a conflict about a whole file may still have them, because it doesn't follow edits.
    So may a copy of the file, which somebody else deletes.
    """
    version, gone = versions[oid], _dropped(versions, oid)
    hidden = version.in_sides(each for each in version.conflicts if each.pointer is not None)
    for parent in (versions[each] for each in versions.commits[oid].parents):
        gone |= parent.shown - version.shown - hidden
        gone |= Tokens(parent.holders - version.holders)
        for path in parent.files.keys() & version.files.keys():
            gone |= parent.held_in(path) - version.held_in(path)
    return gone


def _check_nothing_lost(world: World, merge: Oid) -> None:
    """A merge only drops a token that a person's commit among its ancestors has removed."""
    versions = world.versions
    lost = _dropped(versions, merge)
    for oid in ancestors(versions, [merge]):
        if lost and not versions.commits[oid].is_automatic:
            lost -= _removed(versions, oid)
    if lost:
        world.fault("lost-in-merge", f"{merge.short()}: {sorted(lost)}")


def _check_counter(world: World, merge: Oid) -> None:
    """The counter of a merge is the sum of what people's commits among its ancestors added."""
    versions, added = world.versions, dict[Oid, int]()

    def count(oid: Oid) -> int:
        return int((parse(COUNTER, versions[oid].text(COUNTER)) or {"count": 0})["count"])

    def expected(oid: Oid) -> int:
        return sum(added.get(each, 0) for each in ancestors(versions, parents(oid)))

    def parents(oid: Oid) -> tuple[Oid, ...]:
        return versions.commits[oid].parents

    def creates(oid: Oid) -> bool:
        has = [COUNTER in versions[each].files for each in (oid, *parents(oid))]
        return has[0] and not any(has[1:])

    if COUNTER not in versions[merge].files or sum(map(creates, ancestors(versions, [merge]))) > 1:
        return  # both versions of a rewritten commit may create it; then it has no base
    if any(COUNTER in paths_in_conflict(versions[oid]) for oid in ancestors(versions, [merge])):
        return  # for the same reason, in a rebase: a person decides
    for oid in sorted(ancestors(versions, [merge]), key=lambda oid: versions.commits[oid].clock):
        if not versions.commits[oid].is_automatic:
            before = count(*parents(oid)) if len(parents(oid)) == 1 else expected(oid)
            added[oid] = count(oid) - before
    if count(merge) != expected(merge):
        world.fault("miscounted", f"{merge.short()}: {count(merge)}, not {expected(merge)}")


def _check_binary_sides(world: World, merge: Oid) -> None:
    """Each side of a new conflict in a binary is a file. Later, people may delete or edit those."""
    version, parents = world.versions[merge], world.versions.commits[merge].parents
    if any(each.kind == "binary" for oid in parents for each in world.versions[oid].conflicts):
        return
    if any(" (conflict " in path for oid in parents for path in world.versions[oid].files):
        return
    files = [Version({path: file}, {}).shown for path, file in version.files.items()]
    for conflict, sides in version.conflicts.items():
        is_binary = conflict.kind == "binary" and conflict.path.endswith(b".bin")
        if is_binary and any(side and side not in files for side in sides):
            world.fault("hidden-binary", conflict.path.decode())


def _check_three_way(world: World, repository: Repository, merge: Oid) -> None:
    """Check the modes and the symmetry of a merge of two commits, if they have one merge base."""
    versions = world.versions
    ours, theirs = versions.commits[merge].parents
    if len(bases := repository._replica.history.merge_bases([ours], [theirs])) != 1:
        return
    _check_modes(world, [versions[oid] for oid in (*bases, ours, theirs, merge)])
    draft = Draft(repository._replica.store)
    merged = merge_commits(draft, repository._replica.history, [theirs, ours])
    if merged.missed:
        return  # this replica has only taken the merge
    mirrored = versions.version(draft, merged.tree, merged.conflicts)
    if differences := _unordered(mirrored) ^ _unordered(versions[merge]):
        world.fault("asymmetric", f"{merge.short()}: {sorted(map(str, differences))}")


def _check_modes(world: World, versions: list[Version]) -> None:
    """If only one side changed the mode of a file, the merge has that mode, or a conflict."""
    for path in versions[-1].files.keys() - paths_in_conflict(versions[-1]):
        if all(path in version.files for version in versions):
            base, ours, theirs, merged = (version.files[path].mode for version in versions)
            if merged != (theirs if ours == base else ours):
                world.fault("lost-mode", path)


def _unordered(version: Version) -> set[object]:
    """Return the files and conflicts of a merge, without the order of sides and their markers."""
    files = {
        (path, tokens(without_base(file.text)) if MARKER.search(file.text) else file)
        for path, file in version.files.items()
    }
    conflicts = {
        (each.path, each.pointer, str(each.kind), frozenset(sides if each.pointer else ()))
        for each, sides in version.conflicts.items()
    }
    return {*files, *conflicts}
