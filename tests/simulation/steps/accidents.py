"""Cause each kind of change that a watcher holds back, and then add it, or take it back.

These steps follow the others in the profiles with a watcher. They have a folder of their own, since
the main model knows only ordinary files. Several accidents wait at a time.

Law.         What waits is in no commit, and `status` lists it. `pyvcs add` of its entry commits it,
             with what was deleted at the same moment. All other changes are committed meanwhile,
             and never in a state that no poll has seen.
"""

import os
import subprocess
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest

from pyvcs.ext.watch import auto_commit
from pyvcs.ext.watch.guards.settling import MAX_UNSETTLED_POLLS
from pyvcs.worktree.skipped import SkipReason
from simulation.desk import DESK, Accident
from simulation.threads import RunningWatcher
from simulation.watcher import AS_WATCHER
from simulation.world import World

_RULES = "echo /private/ > .pyvcsignore"
_KEY = r"printf -- '-----BEGIN PRIVATE KEY-----\n%064d\n' 0"
_NOTES = 12
"""So many files never change, so that no accident makes most files vanish."""

_MAX_WAITING = 3


def have_accident(world: World, _name: str) -> None:
    """Make a change that must wait, sometimes together with a deletion."""
    desk = world.desk
    _start(world)
    if len(desk.accidents) == _MAX_WAITING or _are_rules_broken(world):
        decide(world, _name)
    token = _token(world)
    cause = world.random.choice(_CAUSES)
    old = f"old-{token}"
    _committed_file(world, old)
    accident = cause(world, token)
    if cause in _MAY_REPLACE_A_FILE and world.chance(0.5):
        _bash(world, f"rm {old}")
        accident = replace(accident, missing=old)
    desk.accidents.append(accident)
    _settle(world)


def decide(world: World, _name: str) -> None:
    """Add an entry, or take its change back. An emptied ignore file comes first."""
    desk = world.desk
    if not desk.accidents:
        return
    index = -1 if _are_rules_broken(world) else world.random.randrange(len(desk.accidents))
    accident = desk.accidents.pop(index)
    is_added = accident.can_be_added and world.chance(0.6)
    if is_added:
        world.shell.pyvcs(DESK, "add", accident.entry)
        _round(world)
        _bash(world, accident.cleanup)
    else:
        desk.withdrawn.add(accident.token)
        _bash(world, accident.undo)
    _settle(world)
    if is_added and accident.token not in _history(world):
        world.fault("not-released", accident.entry)
    if is_added and accident.missing and _is_committed(world, accident.missing):
        world.fault("not-released", f"the deletion of {accident.missing}")


def edit_after_poll(world: World, _name: str) -> None:
    """Edit two notes, and write to one again just before the watcher commits them."""
    _start(world)
    token = _token(world)
    first, second = (f"note-{number}" for number in world.random.sample(range(_NOTES), 2))
    late = world.random.choice([f"echo half-{token} >", f"{{ echo half-{token}; {_KEY}; }} >>"])
    world.desk.withdrawn.add(f"half-{token}")
    commit = auto_commit.commit

    def commit_after_an_edit(*arguments: object, **options: object) -> object:
        world.desk.late_edits += 1
        _bash(world, f"{late} {first}")
        return commit(*arguments, **options)

    _bash(world, f"echo one-{token} >> {first}; echo two-{token} >> {second}")
    _round(world)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(auto_commit, "commit", commit_after_an_edit)
        _round(world)
    _bash(world, f"echo the whole text of {token} > {first}")
    _settle(world)
    history = _history(world)
    if f"two-{token}" not in history or f"whole text of {token}" not in history:
        world.fault("needless-hold", f"{first}, {second}")


def end_accidents(world: World) -> None:
    """Decide all that waits. Nothing may be left then."""
    desk = world.desk
    while desk.accidents:
        decide(world, DESK)
    if desk.listed:
        world.fault("needless-hold", desk.listed)


# -- the causes ----------------------------------------------------------------------------------


def _new_secret(world: World, token: str) -> Accident:
    _bash(world, f"echo A={token} > .env.{token}")
    return Accident(f".env.{token}", f"rm .env.{token}", f"A={token}")


def _pasted_key(world: World, token: str) -> Accident:
    path = _committed_file(world, f"login-{token}")
    _bash(world, f"{{ echo key-{token}; {_KEY}; }} >> {path}")
    return Accident(path, f"echo no key > {path}", f"key-{token}")


def _filtered_path(world: World, token: str) -> Accident:
    path = f"leaked/{token}"
    _bash(world, f"mkdir -p leaked; echo again-{token} > {path}")
    return Accident(path, f"rm {path}", f"again-{token}")


def _ignored_edit(world: World, token: str) -> Accident:
    path = _committed_file(world, f"mine-{token}")
    _bash(world, f"echo /{path} >> .pyvcs/exclude; echo edit-{token} >> {path}")
    return Accident(path, f"echo {path} > {path}", f"edit-{token}")


def _ignored_file(world: World, token: str, program: str) -> Accident:
    _bash(world, f"echo diary-{token} > private/{token}")
    _settle(world)
    _bash(world, f"{program} private/{token} open-{token}")
    return Accident(f"open-{token}", f"rm open-{token}", f"diary-{token}")


def _copy(world: World, token: str) -> Accident:
    return _ignored_file(world, token, "cp")


def _move(world: World, token: str) -> Accident:
    return _ignored_file(world, token, "mv")


def _emptied_rules(world: World, token: str) -> Accident:
    path = f"new-{token}"
    _bash(world, f": > .pyvcsignore; echo unguarded-{token} > {path}")
    return Accident(path, f"rm {path}; {_RULES}", f"unguarded-{token}", cleanup=_RULES)


def _film(world: World, token: str) -> Accident:
    _bash(world, f"truncate -s 101M {token}.mp4")
    return Accident(f"{token}.mp4", f"rm {token}.mp4", can_be_added=False)  # That takes too long.


def _git_project(world: World, token: str) -> Accident:
    path = f"app-{token}"
    _bash(world, f"mkdir -p {path}/.git {path}/src; echo code-{token} > {path}/src/main")
    _bash(world, f"echo git-{token} > {path}/.git/config")
    world.desk.withdrawn.add(f"git-{token}")
    return Accident(path, f"rm -r {path}", f"code-{token}")


def _link(world: World, token: str) -> Accident:
    path = _committed_file(world, f"photo-{token}")
    _bash(world, f"mv {path} ../{path}; ln -s ../{path} {path}")
    if world.chance(0.5):
        _settle(world)
        _bash(world, f"rm {path}")
        return Accident(path, f"mv ../{path} {path}", missing=path)
    return Accident(path, f"mv ../{path} {path}", f"+../{path}")


def _database(world: World, token: str) -> Accident:
    path = f"{token}.db"
    _bash(world, rf"printf 'SQLite format 3\0' > {path}; echo 1 > {path}-wal")
    return Accident(path, f"rm {path} {path}-wal", f"b/{path} ", can_be_added=False)


def _busy_log(world: World, token: str) -> Accident:
    """A log settles when its program pauses, so it leaves an ordinary secret to decide."""
    for line in range(MAX_UNSETTLED_POLLS + 1):
        _bash(world, f"echo {line} >> note-0")
        _round(world)
    _check(world)
    if "note-0" not in world.desk.listed:
        world.fault("not-listed", "note-0")
    return _new_secret(world, token)


def _invalid_name(world: World, token: str) -> Accident:
    path = f"..\\{token}"
    _bash(world, f"echo invalid-{token} > '{path}'")
    return Accident(path, f"rm '{path}'", f"invalid-{token}", can_be_added=False)


def _arriving_namesake(world: World, token: str) -> Accident:
    path, shell = f".env.{token}", world.shell
    shell.remove("away")
    shell.pyvcs(".", "clone", DESK, "away")
    _bash(world, f"echo ours-{token} > {path}; echo theirs > ../away/{path}")
    shell.pyvcs("away", "commit", "-m", "settings", path)
    shell.pyvcs(DESK, "sync", AS_WATCHER, "../away")
    return Accident(path, f"pyvcs restore {path}", f"ours-{token}", can_be_added=False)


_Cause = Callable[[World, str], Accident]
_MAY_REPLACE_A_FILE: tuple[_Cause, ...] = (
    *(_new_secret, _pasted_key, _filtered_path, _ignored_edit),
    *(_copy, _move, _film, _git_project),
)
_CAUSES = (
    *_MAY_REPLACE_A_FILE,
    *(_emptied_rules, _link, _database, _busy_log, _invalid_name, _arriving_namesake),
)


# -- the folder and its watcher ------------------------------------------------------------------


def _start(world: World) -> None:
    if world.desk.watcher is not None:
        return
    world.shell.pyvcs(".", "init", DESK)
    _bash(world, f"{_RULES}; mkdir private leaked; echo 1 > leaked/key")
    _bash(world, f"for n in $(seq 0 {_NOTES}); do echo note $n > note-$n; done")
    world.shell.pyvcs(DESK, "commit", "-Am", "first")
    _bash(world, "rm -r leaked")
    world.shell.pyvcs(DESK, "commit", "-am", "remove the key")
    world.shell.pyvcs(DESK, "filter", "--yes", "leaked")
    _bash(world, "echo never-sent > private/diary")
    world.desk.withdrawn.add("never-sent")
    world.desk.watcher = RunningWatcher(DESK)
    _settle(world)


def _token(world: World) -> str:
    return f"x{world.random.getrandbits(32):08x}"


def _are_rules_broken(world: World) -> bool:
    return not Path(DESK, ".pyvcsignore").read_text()


def _committed_file(world: World, path: str) -> str:
    _bash(world, f"echo {path} > {path}")
    _round(world)
    _round(world)
    if not _is_committed(world, path):
        world.fault("needless-hold", path)
    return path


def _bash(world: World, command: str) -> None:
    if command.startswith("pyvcs "):  # It has to run with the clock of the simulation.
        world.shell.pyvcs(DESK, *command.split()[1:])
        return
    world.shell.script.append(f"(cd {DESK}; {command})")
    subprocess.run(["bash", "-ec", command], cwd=os.path.abspath(DESK), check=True)


def _round(world: World) -> None:
    assert world.desk.watcher is not None
    world.shell.call(DESK, world.desk.watcher.run_round, "watch")


def _settle(world: World) -> None:
    _round(world)
    _round(world)
    _check(world)


def _history(world: World) -> str:
    return world.shell.look(DESK, "log", "-p").out


def _is_committed(world: World, path: str) -> bool:
    return world.shell.look(DESK, "cat", f"HEAD:{path}").code == 0


def _check(world: World) -> None:
    """Check that all accidents wait and are listed, and count the new entries."""
    desk, status, history = world.desk, world.shell.json(DESK, "status"), _history(world)
    listed = {each["path"]: SkipReason(each["reason"]).name for each in status["skipped"]}
    desk.reasons.update(reason for _, reason in listed.items() - desk.listed.items())
    desk.listed = listed
    if untracked := listed.keys() & {each["path"] for each in status["untracked"]}:
        world.fault("not-listed", f"also untracked: {sorted(untracked)}")
    for token in sorted({*desk.withdrawn, *(each.token for each in desk.accidents)} - {""}):
        if token in history:
            world.fault("published", token)
    for accident in desk.accidents:
        if accident.entry not in listed:
            world.fault("not-listed", accident.entry)
        if accident.missing and not _is_committed(world, accident.missing):
            world.fault("deleted-early", accident.missing)
