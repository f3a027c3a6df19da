"""Reset the current branch: to an earlier commit, or to REMOTE/NAME, also after a trial merge."""

from itertools import permutations

from pyvcs.cli.exit_codes import DONE
from pyvcs.objects.oid import Oid
from simulation.checks.command import Outcome, check_outcome, checked, run
from simulation.checks.sharing import by_people, on_branch
from simulation.contents import Files, tokens
from simulation.steps.history import BRANCHES
from simulation.steps.merging import go_on_with_merge, may_be_killed
from simulation.steps.remotes import choose_remote, fetch_from
from simulation.versions import ancestors
from simulation.world import World


def reset(world: World, name: str) -> None:
    """Go to HEAD, to its parent, or to what a remote has on this branch."""
    refs = world.state(name).refs
    position = refs.position
    if (head := refs.merging.before if refs.merging else position.commit) is None:
        return
    targets = {"HEAD": head}
    for parent in world.versions.commits[head].parents[:1]:
        if not world.start.isdisjoint(ancestors(world.versions, [parent])):
            targets["HEAD^1"] = parent
    fetched = world.remote_branches(name)
    targets |= {ref: tip for ref, tip in fetched.items() if ref.endswith(f"/{position.branch}")}
    revision = world.random.choice(sorted(targets))
    _reset(world, name, world.random.choice(["--soft", "--hard"]), revision, targets[revision])


def try_merge(world: World, name: str) -> None:
    """Merge a fetched branch, and drop that again: go back, or to the remote's own branch."""
    remote = choose_remote(world, name)
    fetch_from(world, name, remote)
    fetched, refs = world.remote_branches(name), world.state(name).refs
    position = refs.position
    choices = sorted(fetched.keys() & {f"{remote.name}/{branch}" for branch in BRANCHES})
    if not choices or position.commit is None or refs.merging:
        return
    checked(world, name, "merge", world.random.choice(choices))
    go_on_with_merge(world, name)
    upstream = f"{remote.name}/{position.branch}"
    if upstream in fetched and world.chance(0.5):
        _reset(world, name, "--hard", upstream, fetched[upstream])
    else:
        _reset(world, name, "--hard", str(position.commit), position.commit)


def _reset(world: World, name: str, mode: str, revision: str, target: Oid) -> None:
    may_be_killed(world)
    outcome = run(world, name, "reset", mode, revision)
    before, after, model = outcome.before, outcome.after, world.model
    if outcome.is_logged and mode == "--hard":
        for path in before.edited_paths:  # As in git, a new file only goes if it is in the way.
            is_tracked = path in before.committed.files or path in before.index.files
            if is_tracked or _is_in_the_way(path, world.versions[target].files):
                model.removed |= tokens(before.text(path)) & before.uncommitted
        for question in before.questions:
            model.removed |= question.held & before.uncommitted
    elif outcome.is_logged:  # The next commit makes the files out of those of the target.
        model.removed |= after.removed_since(after.committed)
        model.copied |= after.shown
    _check_reset(world, outcome, target)
    check_outcome(world, name, outcome, leaves=mode == "--hard")


def _is_in_the_way(path: str, files: Files) -> bool:
    """Return whether a path is that of one of the files, or is above or below one."""
    return any(f"{a}/".startswith(f"{b}/") for file in files for a, b in permutations((path, file)))


def _check_reset(world: World, outcome: Outcome, target: Oid) -> None:
    before, after = outcome.before, outcome.after
    wanted = by_people(world, [target])
    if "can't be rewritten" in outcome.done.err:
        branch = before.refs.position.branch or ""
        lost = on_branch(world, before, branch) - wanted
        if lost.isdisjoint(world.model.offered[branch] | world.model.deleted[branch]):
            world.fault("not-rewritten", outcome.done.err)
    if outcome.done.code != DONE:
        return
    if by_people(world, filter(None, [after.refs.position.commit])) != wanted:
        world.fault("wrong-reset", "HEAD is elsewhere")
    if "--soft" in outcome.words:
        if after.files != before.files:
            world.fault("wrong-reset", "--soft changed files")
    elif edited := after.edited_paths & after.committed.files.keys():
        world.fault("wrong-reset", f"--hard left {sorted(edited)}")
