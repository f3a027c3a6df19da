"""Stage and unstage changes, and commit what is staged or tracked."""

from pyvcs.cli.exit_codes import DONE, USAGE
from simulation.checks.command import checked
from simulation.contents import Files
from simulation.steps.files import edit
from simulation.steps.merging import may_be_killed
from simulation.versions import State, Version
from simulation.world import World


def add(world: World, name: str) -> None:
    """Stage a new or changed file. Nothing else may change."""
    edit(world, name)
    before = world.state(name)
    path = world.choose_path(before.edited_paths & before.files.keys())
    if path is None or _has_conflicts(before):
        return
    may_be_killed(world)
    outcome = checked(world, name, "add", path)
    expected = before.index.files | {path: before.files[path]}
    if outcome.done.code == DONE and outcome.after.index.files.get(path) != expected[path]:
        world.fault("wrong-stage", f"add {path}")
    if outcome.after.index.files.items() - before.index.files.items() - expected.items():
        world.fault("wrong-stage", f"add {path} has staged other files")


def add_all(world: World, name: str) -> None:
    """Stage all changes. That releases no private file."""
    edit(world, name)
    before = world.state(name)
    if _has_conflicts(before) or before.waiting:
        return
    may_be_killed(world)
    outcome = checked(world, name, "add", world.random.choice(["-A", "."]))
    if outcome.done.code == DONE and outcome.after.index.files != before.files:
        world.fault("wrong-stage", " ".join(outcome.words))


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
    if path not in head.files:
        world.model.unstaged |= head.held & (before.index.held - outcome.after.index.held)


def commit_staged(world: World, name: str) -> None:
    """Commit beside a later edit. The commit must have exactly the staged files."""
    add(world, name)
    edit(world, name)
    _commit(world, name, expected=world.state(name).index.files)


def commit_tracked(world: World, name: str) -> None:
    """Commit with -a. That takes edits and deletions, but a new file only if it is staged."""
    edit(world, name)
    state = world.state(name)
    if not state.waiting:
        tracked = {path: file for path, file in state.files.items() if path in state.index.files}
        _commit(world, name, "-a", expected=tracked)


def _commit(world: World, name: str, *options: str, expected: Files) -> None:
    before = world.state(name)
    if _has_conflicts(before):
        return
    # Half of a move is a deletion, or a copy.
    world.model.removed |= before.committed.held - Version(expected).held
    may_be_killed(world)
    outcome = checked(world, name, "commit", *options, "-m", "chosen")
    head = world.versions[outcome.after.refs.position.commit]
    # A commit that finds nothing to record must be right about that.
    has_chosen = outcome.is_logged or outcome.has_run or outcome.done.code == USAGE
    if has_chosen and not before.refs.is_behind and head.files != expected:
        world.fault("wrong-stage", f"the commit has other files: {outcome.done.err}")


def _has_conflicts(state: State) -> bool:
    """Return whether `add` or a commit might resolve something. Other steps do that."""
    return bool(
        state.refs.merging or state.questions or state.committed.questions or state.index.questions
    )
