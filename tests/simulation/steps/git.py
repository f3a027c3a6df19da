"""Use git in the folder of the first replica, and check that git and pyvcs say the same."""

from __future__ import annotations

from simulation.checks.command import check_survivors
from simulation.checks.files import check_worktree
from simulation.checks.history import check_new_commits
from simulation.checks.sharing import note_dropped
from simulation.steps.files import edit, note_decisions
from simulation.steps.history import BRANCHES, TOPICS
from simulation.world import World


def share_with_git(world: World, name: str) -> None:
    """Start again with a git project that has the same files."""
    world.unchecked.clear()
    world.shell.remove(f"{name}/.pyvcs")
    for words in ("init -q -b main", "add -A", "commit -q -m first"):
        world.shell.git(name, *words.split())
    world.shell.pyvcs(name, "git", "import", ".")


def git_commit(world: World, _name: str) -> None:
    name = world.names[0]
    edit(world, name)
    note_decisions(world, name)
    _git(world, "add -A", "commit -q -m git")


def git_amend(world: World, _name: str) -> None:
    """Amend a commit, unless it has conflicts: git knows none, so its new commit has none."""
    state = world.state(world.names[0])
    if state.refs.position.commit == world.start or state.committed.conflicts:
        return
    note_decisions(world, world.names[0])
    _rewind(world)
    _git(world, "add -A", "commit -q --amend -m amended")


def git_reset(world: World, _name: str) -> None:
    """Take the last commit off the branch, and keep the files."""
    state = world.state(world.names[0])
    if state.refs.position.commit is not None and not state.committed.conflicts:
        _rewind(world)
        _git(world, "reset -q HEAD~1")


def git_switch(world: World, _name: str) -> None:
    branch = world.random.choice(BRANCHES)
    _git(world, f"switch -q {'-c ' * world.chance(0.3)}{branch}", leaves=True)


def git_ref(world: World, _name: str) -> None:
    """Create or delete a branch, or create a tag."""
    topic = world.random.choice(TOPICS)
    command = world.random.choice([f"branch {topic}", f"branch -q -D {topic}", "tag v1"])
    if "-D" in command:
        world.model.rewound.add(topic)
    _git(world, command)


def git_fsck(world: World, _name: str) -> None:
    done = world.shell.git(world.names[0], "fsck", "--strict", "--no-dangling", is_logged=False)
    if done.code:
        world.fault("git-differs", f"git fsck: {done.out}{done.err}")


def _rewind(world: World) -> None:
    world.model.rewound.add(world.state(world.names[0]).refs.position.branch or "")


def _git(world: World, *commands: str, leaves: bool = False) -> None:
    """Run commands of git between two of pyvcs, which export and import what has changed."""
    name = world.names[0]
    _compare(world, name)
    before = world.state(name)
    for command in commands:
        world.shell.git(name, *command.split())
    _compare(world, name)
    after = world.state(name)
    note_dropped(world, before, after)
    check_survivors(world, f"git {commands[-1]}", before, after, leaves=leaves)
    check_new_commits(world)
    check_worktree(world, name, after)


def _compare(world: World, name: str) -> None:
    """Compare the current branch, all branches, and the paths that differ from the commit."""

    def git(words: str) -> list[str]:
        return world.shell.git(name, *words.split(), is_logged=False).out.splitlines()

    world.shell.pyvcs(name, "status")
    state = world.state(name)
    paths = {*state.files, *state.committed.files}
    changed = {path for path in paths if state.files.get(path) != state.committed.files.get(path)}
    head, *rows = git("status --porcelain --branch --no-renames --untracked-files=all")
    branches = state.refs.tips.keys() - state.refs.stashes
    pairs = {
        "HEAD": (state.refs.position.branch, head.split()[-1]),
        "branches": (branches, set(git("branch --format=%(refname:short)"))),
        "changes": (changed, {row[3:].strip('"') for row in rows}),
    }
    for what, (ours, theirs) in pairs.items():
        if ours != theirs:
            world.fault("git-differs", f"{what}: pyvcs has {ours}, git has {theirs}")
