"""Keep watchers running, and work while their syncs wait for the network.

A sync may stay unfinished for many steps, so it meets all the other steps of its profile, too.
Each stretch between two waits is checked like a command.
"""

from pathlib import Path

from pyvcs.objects.store.pack_list import PARTIAL_PREFIX
from pyvcs.replica import Replica
from pyvcs.sync.guards.receivers import watched_remotes
from simulation.checks.command import check_outcome, checked, run
from simulation.checks.filters import check_secrets_are_gone
from simulation.checks.history import check_new_commits
from simulation.checks.sharing import exchanging, note_delivered, note_received
from simulation.checks.stop import check_nothing_went_live
from simulation.steps import files, filters, history, rewrite
from simulation.threads import RunningWatcher, SlowSync, address_of
from simulation.watcher import AS_WATCHER, RUNNING
from simulation.world import Action, World

_WAITS = 6
"""About so often a sync waits for the network, if both sides have news."""

_CUT_OFF = 0.02
"""The share of waits that end with a broken connection."""

_EXPECTED_ERRORS = ("was filtered", "have vanished")


def take_rounds(world: World, name: str) -> None:
    """Take two rounds, so that edits have settled. Start the watcher if none is running."""
    if name not in world.watchers:
        _start_watcher(world, name)
    _round(world, name)
    _round(world, name)


def let_syncs_go_on(world: World, name: str) -> None:
    """Let the network do a few things for the syncs of a watcher, in any order."""
    syncs = world.watchers[name].syncs if name in world.watchers else []
    turns = [sync for sync in syncs for _ in range(world.random.randint(0, _WAITS))]
    world.random.shuffle(turns)
    for sync in turns:
        if sync.waits_for:
            sync.is_cut_off = world.chance(_CUT_OFF)
            _go_on(world, name, sync)


def work_during_syncs(world: World, name: str) -> None:
    """Give the syncs news to carry in both directions, and change the history in their midst."""
    ways: list[Action] = [_save, _save, _rebase, _rebase, _rebase, _switch]
    if filters.follow in world.profile.weights:
        ways += [_filter] * 3
    way = world.random.choice(ways)
    if way is _filter:
        filters.paste_secret(world, name)
    files.edit_and_commit(world, world.other(name))
    _save(world, name)
    let_syncs_go_on(world, name)
    way(world, name)
    let_syncs_go_on(world, name)


def _save(world: World, name: str) -> None:
    files.edit(world, name)
    take_rounds(world, name)


def _rebase(world: World, name: str) -> None:
    ways = [rewrite.rebase, rewrite.rebase_interactively, rewrite.amend, _reword, _reword]
    world.random.choice(ways)(world, name)


def _reword(world: World, name: str) -> None:
    """Try to replace the last commit, which a sync may be about to send."""
    head = world.state(name).refs.position.commit
    if head and len(world.versions.commits[head].parents) == 1:
        world.shell.pyvcs(name, "config", "sequence.editor", "sed -i.old s/^pick/reword/")
        world.shell.pyvcs(name, "config", "core.editor", "echo reworded >>")
        checked(world, name, "rebase", "-i", "HEAD^1")


def _switch(world: World, name: str) -> None:
    """Go to a topic, and mostly come back: an unshared one gives the syncs nothing to do."""
    topic = world.random.choice(history.TOPICS)
    create = [] if topic in world.state(name).refs.tips else ["-c"]
    checked(world, name, "switch", *create, topic, leaves=True)
    if world.chance(0.7):
        _save(world, name)
        let_syncs_go_on(world, name)
        checked(world, name, "switch", "main", leaves=True)


def _filter(world: World, name: str) -> None:
    world.random.choice([filters.filter_leak, filters.filter_leak, filters.follow])(world, name)


def stop_watchers(world: World) -> None:
    """Let all syncs end, and take a last round, which reports how they went."""
    for name, watcher in world.watchers.items():
        while watcher.syncs:
            _go_on(world, name, world.random.choice(watcher.syncs))
        _round(world, name)
    world.cut_off_syncs()


def _start_watcher(world: World, name: str) -> None:
    for other in world.names:
        if other != name:
            world.shell.pyvcs(name, "peers", "add", address_of(other))
    world.watchers[name] = RunningWatcher(name)


def _round(world: World, name: str) -> None:
    watcher = world.watchers[name]
    with Replica.open(name, search=False) as replica:
        remotes = watched_remotes(replica)
    for remote in remotes:  # Only the syncs with peers can be stopped.
        world.shell.pyvcs(name, "config", f"remote.{remote.name}.watch", "false")
    outcome = run(world, name, "commit", AS_WATCHER, RUNNING, call=watcher.run_round)
    check_outcome(world, name, outcome)
    for error in watcher.errors:
        is_expected = any(expected in error for expected in _EXPECTED_ERRORS)
        if not world.excuse("sync-across-a-filter", applies=is_expected):
            world.fault("failed-sync", f"{name}: {error}")
    world.excuse("objects-taken-from-a-sync", applies=watcher.excused_errors)
    watcher.errors.clear()
    watcher.excused_errors.clear()


def _go_on(world: World, name: str, sync: SlowSync) -> None:
    peer, theirs = sync.peer, world.state(sync.peer)
    if any(Path(name, ".pyvcs", PARTIAL_PREFIX).glob("*")):
        for running in world.watchers[name].syncs:
            running.may_fail = True  # If two resume one download, the first to end takes it.
    what = "break" if sync.is_cut_off else sync.waits_for
    with exchanging(world, name, peer, remote=peer):
        outcome = run(world, name, "sync", AS_WATCHER, RUNNING, peer, what, call=sync.go_on)
        if name in world.stopping and not sync.began_before_stopping:
            check_nothing_went_live(world, outcome.before, outcome.after)
        check_outcome(world, name, outcome)
        if peer != name:  # A replica that was restored from another's backup calls itself.
            note_delivered(world, name, peer, before=theirs, after=world.state(peer))
            note_received(world, peer, theirs, world.state(peer))
    check_new_commits(world)
    for each in (name, peer):
        check_secrets_are_gone(world, each)
