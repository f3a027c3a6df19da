"""Exchange commits in every way, lose replicas, and restore them."""

from __future__ import annotations

import os

from pyvcs.cli.exit_codes import CONFLICTS
from simulation.checks.command import checked
from simulation.checks.history import check_new_commits
from simulation.server import HUB, Server
from simulation.world import World

_FOLDER = "drop"


def sync(world: World, name: str) -> None:
    other = world.other(name)
    _sync_with(world, name, other, f"../{other}")


def start_server(world: World, name: str) -> None:
    world.server = Server(world.shell, name)


def sync_with_server(world: World, name: str) -> None:
    assert world.server is not None
    _sync_with(world, name, HUB, world.server.url)


def restart_server(world: World, _name: str) -> None:
    assert world.server is not None
    world.server.kill()
    world.server.start()


def _sync_with(world: World, name: str, other: str, address: str) -> None:
    theirs = world.state(other).files
    way = world.random.choice([[], [], [], ["--pull"], ["--push"]])
    outcome = checked(world, name, "sync", *way, address)
    if world.state(other).files != theirs and other != HUB:
        world.fault("lost-edit", "sync changed the files of the other side")
    check_new_commits(world)
    if outcome.has_run and not way:
        for branch_and_tip in outcome.before.refs.tips.items():
            world.model.synced.setdefault(branch_and_tip, set()).update((name, other))


def sync_with_folder(world: World, name: str) -> None:
    if not os.path.isdir(_FOLDER):
        world.shell.pyvcs(".", "init", "--folder", _FOLDER)
    checked(world, name, "sync", *["--repack"] * world.chance(0.2), f"../{_FOLDER}")


def apply_bundle(world: World, name: str) -> None:
    if world.shell.pyvcs(world.other(name), "bundle", "create", "../x.bundle").code == 0:
        checked(world, name, "bundle", "apply", "../x.bundle")


def clone_again(world: World, name: str) -> None:
    """Lose a replica, and clone another one."""
    _lose(world, name)
    done = world.shell.pyvcs(".", "clone", world.other(name), name)
    if done.code > CONFLICTS:
        world.fault("bad-exit", f"clone: {done.err}")


def back_up(world: World, name: str) -> None:
    world.shell.copy(name, f"{name}.backup")


def restore_backup(world: World, name: str) -> None:
    """Restore a backup. If it is that of another replica, both have the same id from now on."""
    backup = f"{world.other(name) if world.chance(0.3) else name}.backup"
    if os.path.isdir(backup):
        _lose(world, name)
        world.shell.copy(backup, name)


def _lose(world: World, name: str) -> None:
    check_new_commits(world)
    world.documents.pop(name, None)
    world.model.note_going_back(name)
    world.shell.remove(name)
