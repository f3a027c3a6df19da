"""Check that no confirmed save leaves its branch without being named."""

from simulation.shell import Done
from simulation.versions import State, ancestors
from simulation.world import World


def check_saves(world: World, name: str, done: Done, before: State, after: State) -> None:
    """Check that a command names each save that it drops, unless the person had it checked out.

    A rebased save still counts as the same one. `check_removals` covers deleted branches.
    """
    versions, said = world.versions, done.out + done.err
    for branch, saves in world.model.saves[name].items():
        if branch not in before.refs.tips or branch not in after.refs.tips:
            continue
        had, has = (ancestors(versions, [state.refs.tips[branch]]) for state in (before, after))
        seen = ancestors(versions, filter(None, [before.refs.position.commit]))
        requests = {key for oid in has for key in versions.commits[oid].request_keys}
        for oid in sorted((saves & had) - has - seen):
            save = versions.commits[oid]
            is_named = oid.short() in said or save.subject in said
            if requests.isdisjoint(save.request_keys) and not is_named:
                world.fault("lost-save", f"{oid.short()} of {branch}: {said}")
