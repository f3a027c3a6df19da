"""Change one line or value in two ways, and let the changes meet. By chance alone, that is rare."""

from simulation.checks.command import checked
from simulation.steps.files import commit, editable_tokens, replace_token
from simulation.steps.resolve import resolve
from simulation.steps.rewrite import stash_pop
from simulation.steps.sync import sync_with
from simulation.world import World


def collide_in_sync(world: World, name: str) -> None:
    """Change what a colleague changes too, and sync. Sometimes our edit is not committed."""
    colleague = world.other(name)
    common = editable_tokens(world.state(name)) & editable_tokens(world.state(colleague))
    if not common:
        return
    token = world.random.choice(sorted(common))
    replace_token(world, colleague, token)
    commit(world, colleague)
    replace_token(world, name, token)
    if world.chance(0.7):
        commit(world, name)
    sync_with(world, name, colleague, f"../{colleague}")


def collide_with_branch(world: World, name: str) -> None:
    """Make different changes on two branches, and then merge, rebase or cherry-pick."""
    state = world.state(name)
    branch = state.refs.position.branch
    choices = sorted(editable_tokens(state))
    if branch is None or not choices or not state.is_clean:
        return
    token = world.random.choice(choices)
    topic = f"topic{world.random.getrandbits(32)}"
    checked(world, name, "switch", "-c", topic)
    replace_token(world, name, token)
    commit(world, name)
    checked(world, name, "switch", branch, leaves=True)
    replace_token(world, name, token)
    commit(world, name)
    checked(world, name, world.random.choice(["merge", "rebase", "cherry-pick"]), topic)
    if world.chance(0.6):
        resolve(world, name)


def collide_with_stash(world: World, name: str) -> None:
    """Stash one change, commit another one, and pop a stash."""
    if not (choices := sorted(editable_tokens(world.state(name)))):
        return
    token = world.random.choice(choices)
    replace_token(world, name, token)
    state = world.state(name)
    # Without -u, a stash has only the deletion of a renamed file, which would look like a loss.
    may_have_renamed = state.index.files.keys() - state.files.keys()
    checked(world, name, "stash", *(["-u"] if may_have_renamed else []))
    replace_token(world, name, token)
    commit(world, name)
    stash_pop(world, name)
    if world.chance(0.6):
        resolve(world, name)
