"""Right after your own command, `--ours` and `--theirs` work for every conflict that it made."""

from collections.abc import Callable
from pathlib import Path
from random import Random

import pytest

from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.operations.branch import switch
from pyvcs.operations.merge.branches import merge
from pyvcs.operations.resolve.in_worktree import resolve
from pyvcs.operations.rewrite.cherry_pick import cherry_pick
from pyvcs.operations.rewrite.rebase import rebase
from pyvcs.operations.rewrite.stash import pop_stash, stash
from pyvcs.operations.undo import undo
from pyvcs.replica import Replica
from support.people import Files, commit, files_in, new_repository, root_of, write
from support.seeds import seed_range

Records = list[dict[str, str]]
Command = Callable[[Replica, Files], None]


def as_yaml(records: Records) -> str:
    members = ([f"{key}: {value}\n" for key, value in record.items()] for record in records)
    return "hosts:\n" + "".join("  - " + "    ".join(lines) for lines in members)


def as_toml(records: Records) -> str:
    members = ([f'{key} = "{value}"\n' for key, value in record.items()] for record in records)
    return "\n".join("[[hosts]]\n" + "".join(lines) for lines in members)


def as_text(records: Records) -> str:
    return "".join("{\n" + "\n".join(record.values()) + "\n}\n" for record in records)


FORMATS = {"yaml": as_yaml, "toml": as_toml, "txt": as_text}


def edited(rng: Random, base: Records, name: str) -> Records:
    """Change, delete and add some values and records. Each new value contains `name`."""
    records = []
    for number, old in enumerate(base):
        value = f"{rng.choice('az')}-{name}-{number}"  # Either side can be the greater one.
        match rng.choice(["change", "change", "change", "delete value", "delete", "add"]):
            case "change":
                records.append(old | {"port": value})
            case "delete value":
                records.append({key: old[key] for key in old if key != "port"})
            case "add":
                records += [old, dict.fromkeys(old, value)]
    return records


def generated(suffix: str, count: int) -> dict[str, Files]:
    """Return some files in the versions of base, ann and bob. Half of the lists have ids."""
    versions: dict[str, Files] = {"base": {}, "ann": {}, "bob": {}}
    for seed in seed_range(count):
        rng = Random(seed)
        keys = (rng.choice(["id", "room"]), "port", "user")
        base = [{key: f"{key}-{seed}-{number}" for key in keys} for number in range(8)]
        for name, files in versions.items():
            records = base if name == "base" else edited(rng, base, name)
            files[f"{seed}.{suffix}"] = FORMATS[suffix](records)
    return versions


def by_merge(replica: Replica, ours: Files) -> None:
    commit(replica, ours)
    merge(replica, "topic", markers=True)


def by_rebase(replica: Replica, ours: Files) -> None:
    commit(replica, {"earlier": "This commit is picked without a conflict.\n"})
    commit(replica, {**ours, "earlier": None})
    rebase(replica, "topic")


def by_pick(replica: Replica, ours: Files) -> None:
    commit(replica, ours)
    cherry_pick(replica, "topic")


def by_stash(replica: Replica, ours: Files) -> None:
    write(root_of(replica), ours)
    stash(replica)
    merge(replica, "topic")
    pop_stash(replica)


def check_both_directions(root: Path, versions: dict[str, Files], command: Command) -> int:
    """Check that each side has all new values of its writer, and return the number of conflicts."""
    for we, they in (("ann", "bob"), ("bob", "ann")):
        replica = new_repository(root / we)
        commit(replica, versions["base"])
        switch(replica, "topic", create=True)
        commit(replica, versions[they])
        switch(replica, "main")
        command(replica, versions[we])
        count = len(open_conflicts(replica))
        for writer in (we, they):
            resolve(replica, take="ours" if writer == we else "theirs")
            assert not open_conflicts(replica)
            for path, content in files_in(root / we).items():
                written = str(versions[writer][path])
                assert content.decode().count(writer) == written.count(writer), path
            undo(replica)
    return count


@pytest.mark.slow
@pytest.mark.parametrize("command", [by_merge, by_rebase, by_pick, by_stash])
def test_each_command_knows_both_sides(tmp_path: Path, command: Command) -> None:
    assert check_both_directions(tmp_path, generated("toml", 2), command)


@pytest.mark.slow
@pytest.mark.parametrize("suffix", FORMATS)
def test_a_merge_knows_both_sides_of_many_conflicts(tmp_path: Path, suffix: str) -> None:
    assert check_both_directions(tmp_path, generated(suffix, 18), by_merge) >= 70
