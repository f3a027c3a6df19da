"""Check the law: a filter removes what has leaked, for good, and changes nothing else.

The model learns from the steps who has filtered what, not from the notices of pyvcs.
"""

from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

from pyvcs.cli.exit_codes import CONFLICTS
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica
from simulation.checks.sharing import on_pushed_branch, on_shared_branches
from simulation.contents import File
from simulation.leaks import (
    Leaks,
    Origin,
    is_dropped,
    is_notice,
    origin_of,
    with_secrets_replaced,
    without_secrets,
)
from simulation.model import on_any
from simulation.shell import KILLED, Done
from simulation.versions import State, Versions, ancestors
from simulation.world import World
from support.stored_bytes import files_with

_SET_ASIDE = "set-aside"


class _Content(NamedTuple):
    """A commit without any ids."""

    origin: Origin | None
    """None for an automatic merge."""
    parents: frozenset[Origin]
    """The nearest commits of people among its ancestors."""
    message: str
    files: frozenset[tuple[str, File]]


def _content(versions: Versions, oid: Oid, without: Leaks = frozenset()) -> _Content:
    commit = versions.commits[oid]
    files = with_secrets_replaced(versions[oid].files | versions[oid].private, without)
    return _Content(
        origin=None if commit.is_automatic else origin_of(commit),
        parents=_parents_by_people(versions, oid),
        message=without_secrets(commit.message, without),
        files=frozenset(each for each in files.items() if not is_dropped(each[0], without)),
    )


def _parents_by_people(versions: Versions, oid: Oid) -> frozenset[Origin]:
    origins: set[Origin] = set()
    for parent in versions.commits[oid].parents:
        if versions.commits[parent].is_automatic:
            origins |= _parents_by_people(versions, parent)
        elif not is_notice(versions.commits[parent]):
            origins.add(origin_of(versions.commits[parent]))
    return frozenset(origins)


# -- new ids -------------------------------------------------------------------------------------


def read_new_forms(world: World, name: str, leaks: Leaks) -> None:
    """Read a store that was filtered. Each commit of a person must be a known one without `leaks`.

    Call this before `World.state`, which would take these commits for new work.
    """
    versions = world.versions
    expected = {_content(versions, oid, without=leaks) for oid in versions.commits}
    with Replica.open(name, search=False) as replica:
        stored = sorted(oid for oid, kind in replica.store.oids() if kind is Kind.COMMIT)
        # A staging area is nobody's commit. The search for secrets covers its files.
        stored = [oid for oid in stored if replica.store.commit(oid).subject != "staged changes"]
        new = versions.read(replica, stored)
    for oid in new:
        commit = versions.commits[oid]
        if is_notice(commit) or _content(versions, oid) in expected:
            continue
        if commit.is_automatic:  # A clone may merge the heads of a folder.
            world.unchecked.append((name, oid))
        else:
            world.fault("changed-by-filter", f"{name} has {oid.short()}")
    _note_for_all_forms(world)


def _note_for_all_forms(world: World) -> None:
    """Let all that the model knows of one form of a commit hold for its other forms."""
    model = world.model
    by_origin: dict[Origin, set[Oid]] = defaultdict(set)
    for oid, commit in world.versions.commits.items():
        if not commit.is_automatic:
            by_origin[origin_of(commit)].add(oid)
    records = [model.offered, model.deleted, *model.known.values(), *model.fetched.values()]
    records += [*model.named.values(), *model.had.values()]
    sets = [world.start, *(commits for record in records for commits in record.values())]
    for forms in by_origin.values():
        for commits in sets:
            if commits & forms:
                commits |= forms
        if known := forms & model.removed_by.keys():
            model.removed_by |= dict.fromkeys(forms, model.removed_by[min(known)])


# -- what stays ----------------------------------------------------------------------------------


def check_history_stays(world: World, before: State, after: State, leaks: Leaks) -> None:
    """Check that a replica has the same commits and refs as before, without `leaks`."""
    expected, found = _outline(world, before, without=leaks), _outline(world, after)
    if differences := [part for part in expected if expected[part] != found[part]]:
        world.fault("changed-by-filter", differences)


def _outline(world: World, state: State, without: Leaks = frozenset()) -> dict[str, object]:
    versions, refs = world.versions, state.refs
    tags = {name: [versions.tagged[oid] for oid in heads] for name, heads in state.tags.items()}
    contents = {
        oid: _content(versions, oid, without)
        for oid in commits_in(world, state)
        if not is_notice(versions.commits[oid])
    }
    return {
        "the commits": set(contents.values()),
        "the number of commits": sum(each.origin is not None for each in contents.values()),
        "the branches": {name: contents.get(tip) for name, tip in refs.tips.items()},
        "the unshared branches": refs.unshared,
        "the pushed branches": {name: contents[ref.oids[0]] for name, ref in refs.pushed.items()},
        "the tags": {name: set(map(contents.get, commits)) for name, commits in tags.items()},
        "HEAD": (refs.position.branch, refs.position.commit and contents.get(refs.position.commit)),
    }


def commits_in(world: World, state: State) -> set[Oid]:
    """Return the commits that the branches, stashes, tags and HEAD of a replica reach."""
    tagged = (world.versions.tagged[oid] for heads in state.tags.values() for oid in heads)
    pushed = (oid for ref in state.refs.pushed.values() for oid in ref.heads)
    heads = [*state.refs.tips.values(), *pushed, *tagged, state.refs.position.commit]
    return ancestors(world.versions, filter(None, heads))


def check_folder_keeps_commits(world: World, *, before: State, after: State) -> None:
    """Check that two clones of a folder remote differ only by commits that a person deleted."""
    commits = world.versions.commits
    had, has = (
        on_shared_branches(world, state).union(
            *(on_pushed_branch(world, state, branch) for branch in state.refs.pushed)
        )
        for state in (before, after)
    )
    kept = {origin_of(commits[oid]) for oid in has}
    for oid in sorted(had - on_any(world.model.deleted)):
        if origin_of(commits[oid]) not in kept:
            world.fault("lost-commit", f"the folder lost {oid.short()}")


def check_files_stay(world: World, before: State, after: State, leaks: Leaks) -> None:
    """Check that only texts have changed in a working tree. Even a dropped file stays there."""
    old, new = (with_secrets_replaced(each.files | each.private, leaks) for each in (before, after))
    if changed := {path for path, _ in old.items() ^ new.items()}:
        world.fault("lost-edit", f"filter changed {sorted(changed)}")


def check_set_aside(world: World, name: str, before: State, leaks: Leaks) -> None:
    """Check that each dropped version that no other replica can have is still on the disk."""

    def dropped_from(commits: set[Oid]) -> set[str]:
        by_people = (oid for oid in commits if not world.versions.commits[oid].is_automatic)
        files = (file for oid in by_people for file in world.versions[oid].private.items())
        return {file.text for path, file in files if any(path == leak.path for leak in leaks)}

    sent = on_any(world.model.offered).union(*map(on_any, world.model.named.values()))
    only_here = dropped_from(commits_in(world, before)) - dropped_from(sent)
    aside = {file.read_text() for file in _repository_folder(name).glob(f"{_SET_ASIDE}/*/*")}
    if lost := only_here - aside - {file.text for file in before.private.values()}:
        world.fault("lost-edit", f"filter did not set aside {min(lost)}")


def _repository_folder(name: str) -> Path:
    return Path(name, ".pyvcs") if Path(name, ".pyvcs").is_dir() else Path(name)


# -- what goes -----------------------------------------------------------------------------------


def check_secrets_are_gone(world: World, name: str) -> None:
    """Check that no file of a repository or folder remote has a secret that it has filtered."""
    folder = _repository_folder(name)
    for leak in sorted(world.model.filtered[name]):
        found = (folder / file for file in files_with(folder, leak.secret.encode()))
        if kept := [str(file) for file in found if not file.is_relative_to(folder / _SET_ASIDE)]:
            world.fault("not-filtered", f"{leak.secret} is in {kept}")


def check_refusal(world: World, name: str, other: str, done: Done) -> None:
    """Check that a sync was refused exactly if its two sides have filtered differently."""
    says_to_follow = " filter --" in done.err
    if world.model.filtered[name] == world.model.filtered[other]:
        if says_to_follow:
            world.fault("wrong-refusal", f"{name} and {other} have filtered alike: {done.err}")
        return
    has_other_reason = done.code == KILLED or "is in progress" in done.err
    if done.code <= CONFLICTS or not (says_to_follow or has_other_reason):
        world.fault("wrong-refusal", f"{name} and {other} have filtered differently: {done.err}")
    for each in (name, other):
        check_secrets_are_gone(world, each)
