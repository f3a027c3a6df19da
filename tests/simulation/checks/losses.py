"""Check the law: what nobody deleted, replaced as its writer, or decided against is in some file.

It is checked from each commit to the next, so it holds for every tip.
"""

from pyvcs.objects.oid import Oid
from simulation.contents import Tokens, tokens
from simulation.versions import Version, Versions, ancestors
from simulation.world import World


def check_commit_of_person(world: World, oid: Oid) -> None:
    """Note what a person's commit writes and removes, and check that a step asked for that."""
    model = world.model
    commit = world.versions.commits[oid]
    version = world.versions[oid]
    parents = [world.versions[parent] for parent in commit.parents]
    own = model.written.setdefault(str(commit.replica), set())
    removed: set[str] = set()
    for parent in parents:
        replaced = own & _in_changed_locations(parent, version)
        model.removed |= replaced
        removed |= replaced | version.removed_since(parent)
    model.removed_by[oid] = removed
    own |= version.shown.difference(*(parent.shown for parent in parents))
    dropped = dropped_by(world.versions, oid)
    model.removed |= dropped & model.unstaged  # As in git, the new name is an untracked file.
    if lost := dropped - model.removed:
        world.fault("lost-in-commit", f"{oid.short()}: {sorted(lost)}")


def check_merge(world: World, merge: Oid) -> None:
    """Check that a merge only drops what a person's commit among its ancestors has removed."""
    lost = dropped_by(world.versions, merge)
    for oid in ancestors(world.versions, [merge]):
        lost -= world.model.removed_by.get(oid, set())
    if lost:
        world.fault("lost-in-merge", f"{merge.short()}: {sorted(lost)}")


def dropped_by(versions: Versions, oid: Oid) -> Tokens:
    """Return the tokens that a parent of a commit holds, but not the commit."""
    held = (versions[parent].held for parent in versions.commits[oid].parents)
    return Tokens().union(*held) - versions[oid].held


def _in_changed_locations(old: Version, new: Version) -> set[str]:
    """Return the tokens in the sides of those conflicts whose value a commit has changed.

    A conflict with an uncommitted edit is not in the parent yet. It counts if the commit has
    a value there that no side has.
    """
    edited = [
        question
        for question in new.questions
        if question.held and tokens(new.value_in(question)) - question.in_sides
    ]
    return {
        token
        for question in (*old.questions, *edited)
        if old.value_in(question) != new.value_in(question)
        for token in question.in_sides
    }
