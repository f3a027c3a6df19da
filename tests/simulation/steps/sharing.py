"""Share branches, try to rewrite them, and restore deleted ones."""

from simulation.checks.command import checked
from simulation.checks.sharing import on_branch
from simulation.steps.history import BRANCHES, TOPICS
from simulation.versions import ancestors
from simulation.world import World


def share(world: World, name: str) -> None:
    private = [each for each in world.state(name).refs.unshared if not each.startswith("stash/")]
    checked(world, name, "branch", "--share", world.random.choice(sorted(private) or TOPICS))


def reset(world: World, name: str) -> None:
    """Take the last commit off the current branch. This is refused for a shared one."""
    refs = world.state(name).refs
    branch, commit = refs.position.branch, refs.position.commit
    parents = () if commit is None else world.versions.commits[commit].parents
    if branch is None or world.start.isdisjoint(ancestors(world.versions, parents[:1])):
        return
    checked(world, name, "switch", "-C", branch, "HEAD^1", leaves=True)


def restore(world: World, name: str) -> None:
    """Get back what a sync has removed. Then nothing is left to warn of."""
    state = world.state(name)
    warned = [
        each for each in world.shell.json(name, "status")["removed"] if ":" not in each["name"]
    ]
    branch = warned[0]["name"] if warned else world.random.choice(BRANCHES)
    outcome = checked(world, name, "branch", "--restore", branch)
    if warned and branch not in state.refs.unshared:
        back = {str(oid) for oid in on_branch(world, outcome.after, branch)}
        if not back.issuperset(warned[0]["commits"]):
            world.fault("unrestorable", f"{branch}: {outcome.done.err}")
