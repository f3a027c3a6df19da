"""Stage and unstage changes, and commit what is staged."""

from __future__ import annotations

from pyvcs.cli.exit_codes import DONE
from simulation.checks.command import checked
from simulation.steps.files import edit
from simulation.steps.merging import may_be_killed
from simulation.versions import State
from simulation.world import World


def add(world: World, name: str) -> None:
    """Stage a changed file. Nothing else may change."""
    edit(world, name)
    before = world.state(name)
    path = world.choose_path(
        before.edited_paths & before.committed.files.keys() & before.files.keys()
    )
    if path is None or _has_conflicts(before):
        return
    may_be_killed(world)
    outcome = checked(world, name, "add", path)
    expected = before.index.files | {path: before.files[path]}
    if outcome.done.code == DONE and outcome.after.index.files.get(path) != expected[path]:
        world.fault("wrong-stage", f"add {path}")
    if outcome.after.index.files.items() - before.index.files.items() - expected.items():
        world.fault("wrong-stage", f"add {path} has staged other files")


def unstage(world: World, name: str) -> None:
    before = world.state(name)
    path = world.choose_path(before.edited_paths)
    if path is None or _has_conflicts(before):
        return
    may_be_killed(world)
    outcome = checked(world, name, "restore", "--staged", path)
    head = world.versions[before.refs.position.commit]
    if outcome.done.code == DONE and outcome.after.index.files.get(path) != head.files.get(path):
        world.fault("wrong-stage", f"restore --staged {path}")


def commit_staged(world: World, name: str) -> None:
    """Commit beside a later edit. The commit must have exactly the staged files."""
    add(world, name)
    edit(world, name)
    before = world.state(name)
    if _has_conflicts(before):
        return
    # Half of a move is a deletion, or a copy.
    world.model.removed |= before.committed.held - before.index.held
    may_be_killed(world)
    outcome = checked(world, name, "commit", "-m", "staged")
    head = world.versions[outcome.after.refs.position.commit]
    if outcome.is_logged and not before.refs.is_behind and head.files != before.index.files:
        world.fault("wrong-stage", "the commit has other files")


def _has_conflicts(state: State) -> bool:
    """Return whether `add` or a commit might resolve something. Other steps do that."""
    return bool(
        state.refs.merging or state.questions or state.committed.questions or state.index.questions
    )
