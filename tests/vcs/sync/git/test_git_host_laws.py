"""Three replicas and a user of plain git work through git hosts, in an order that a seed decides.

Nobody forces a push. Then the replicas converge, stop writing merges, lose no edit, and only
fast-forward the hosts. That also holds if pushes race, and if syncs are killed.
"""

import json
import os
import shutil
import signal
import subprocess
import sys
from itertools import count, pairwise
from pathlib import Path
from random import Random
from typing import Any

import pytest

from pyvcs import Repository
from support.generators.git_histories import ENVIRON
from support.seeds import IS_EXHAUSTIVE, seed_range

pytestmark = [
    pytest.mark.git,
    pytest.mark.posix,
    pytest.mark.slow,
    pytest.mark.filterwarnings("ignore::UserWarning"),
]

RUNS = 60 if IS_EXHAUSTIVE else 4
STEPS = 40
MAX_ROUNDS = 8
FILE = "d.json"
GIT = shutil.which("git") or "git"

WRAPPER = """\
#!/bin/sh
case " $* " in *" push "*)
    rm "{top}/race" 2>/dev/null && env -i "{git}" -C "{top}/gus" push -q ../host0.git main
esac
[ -z "$KILL_AT" ] && exec "{git}" "$@"
kill_point() {{
    echo >> "{top}/points"
    if [ $(wc -l < "{top}/points") -ge "$KILL_AT" ]; then kill -KILL 0; fi
}}
kill_point
"{git}" "$@"
code=$?
kill_point
exit $code
"""
"""pyvcs finds this script as `git`. It runs the real one, but can let Gus push first, or kill the
whole command before or after a call."""


def git(folder: Path, *words: str | Path) -> str:
    return subprocess.check_output([GIT, "-C", folder, *words], env=ENVIRON, text=True).strip()


class Team:
    """Gus uses git with the first host. If there is a second one, one replica uses that."""

    def __init__(self, top: Path, monkeypatch: pytest.MonkeyPatch, *, hosts: int) -> None:
        self.top = top
        self.gus = top / "gus"
        self.hosts = [top / f"host{number}.git" for number in range(hosts)]
        self.keys: set[str] = set()
        self.deleted: list[str] = []

        wrapper = top / "bin/git"
        wrapper.parent.mkdir(parents=True)
        wrapper.write_text(WRAPPER.format(top=top, git=GIT))
        wrapper.chmod(0o755)
        monkeypatch.setenv("PATH", str(wrapper.parent), prepend=os.pathsep)

        git(top, "init", "-q", "-b", "main", "gus")
        (self.gus / FILE).write_text("{}\n")
        git(self.gus, "add", ".")
        git(self.gus, "commit", "-m", "first")
        for host in self.hosts:
            git(top, "init", "--bare", "-b", "main", host)
            git(host, "config", "core.logAllRefUpdates", "true")
            git(self.gus, "push", "-q", host, "main")
        self.replicas = [
            Repository.clone(self.hosts[number % hosts].as_uri(), top / f"r{number}", bare=True)
            for number in range(3)
        ]

    def with_new_key(self, document: Any) -> dict[str, Any]:
        key = f"k{len(self.keys)}"
        self.keys.add(key)
        return {**document, key: 1}

    def edit(self, replica: Repository, *, may_conflict: bool = False) -> None:
        resolve_all(replica)
        document = self.with_new_key(replica.read_json(FILE))
        if may_conflict:
            document["contested"] = len(self.keys)
        replica.save({FILE: document}, "edit", onto="main")

    def gus_commits(self) -> None:
        git(self.gus, "pull", "-q", "--ff-only", self.hosts[0], "main")
        file = self.gus / FILE
        file.write_text(json.dumps(self.with_new_key(json.loads(file.read_text())), indent=2))
        git(self.gus, "commit", "-am", "by Gus")

    def gus_pushes(self) -> None:
        git(self.gus, "push", "-q", self.hosts[0], "main")

    def sync_in_a_race(self, replica: Repository) -> None:
        """Let Gus push after the replica has fetched, and before it pushes."""
        self.gus_commits()
        race = self.top / "race"
        race.touch()
        replica.sync()
        if race.exists():  # The replica had nothing to push.
            race.unlink()
            self.gus_pushes()

    def sync_and_kill(self, replica: Repository, point: int) -> bool:
        """Kill a sync when git starts or ends for the n-th time. Return whether it got so far."""
        (self.top / "points").write_text("")
        done = subprocess.run(
            [sys.executable, "-m", "pyvcs", "sync"],
            cwd=self.top / f"r{self.replicas.index(replica)}",
            env={**os.environ, "KILL_AT": str(point)},
            start_new_session=True,  # The wrapper kills its process group.
            check=False,
        )
        assert done.returncode in (0, 1, -signal.SIGKILL)
        return done.returncode == -signal.SIGKILL

    def create_or_delete_branch(self, replica: Repository, name: str) -> None:
        if hosted := git(self.hosts[0], "branch", "--list", "topic*").split():
            git(self.hosts[0], "branch", "-D", *hosted)
            self.deleted += hosted
        else:
            replica.create_branch(name)
            replica.save({name: b"1"}, name, branch=name)
            replica.sync(share=[name])

    def random_step(self, dice: Random, number: int) -> None:
        replica, peer = dice.sample(self.replicas, 2)
        weights = {"edit": 28, "host": 18, "race": 6, "kill": 3, "peer": 25, "git": 7, "branch": 10}
        match dice.choices(list(weights), list(weights.values()))[0]:
            case "edit":
                self.edit(replica, may_conflict=dice.random() < 0.2)
            case "host":
                replica.sync()
            case "race":
                self.sync_in_a_race(replica)
            case "kill":
                self.sync_and_kill(replica, dice.randint(1, 30))
            case "peer":
                replica.sync(peer)
            case "git":
                self.gus_commits()
                self.gus_pushes()
            case "branch":
                self.create_or_delete_branch(replica, f"topic{number}")

    def sync_until_nothing_changes(self) -> None:
        before = None
        for _ in range(MAX_ROUNDS):
            for replica in self.replicas:
                replica.sync()
            for number, replica in enumerate(self.replicas):
                replica.sync(self.replicas[number - 1])
            resolve_all(self.replicas[0])
            after = [*map(tips, self.replicas), *(git(host, "show-ref") for host in self.hosts)]
            if after == before:
                return
            before = after
        pytest.fail("the replicas never stop writing merges")

    def check_laws(self) -> None:
        self.sync_until_nothing_changes()
        document = self.replicas[0].read_json(FILE)
        assert self.keys <= document.keys()
        for replica in self.replicas:
            assert tips(replica) == tips(self.replicas[0])
            assert not replica.fsck()
        for host in self.hosts:
            assert json.loads(git(host, "show", f"main:{FILE}")) == document
            assert git(host, "ls-tree", "--name-only", "main") == FILE
            git(host, "fsck", "--strict")
            for new, old in pairwise(git(host, "rev-list", "--walk-reflogs", "main").split()):
                git(host, "merge-base", "--is-ancestor", old, new)
        assert len(set(self.deleted)) == len(self.deleted)
        assert set(self.deleted).isdisjoint(git(self.hosts[0], "branch").split())


def tips(replica: Repository) -> dict[str, str]:
    return {name: str(tip.id) for name, tip in replica.branches().items()}


def resolve_all(replica: Repository) -> None:
    while conflicts := replica.conflicts():
        replica.resolve(conflicts[0], side=conflicts[0].sides[0])


@pytest.mark.parametrize("seed", seed_range(RUNS))
def test_replicas_converge_and_only_fast_forward_a_git_host(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, seed: int
) -> None:
    """Law: As long as nobody forces a push, replicas that sync with git hosts and with each other
    converge and lose no edit.
    """
    team = Team(tmp_path, monkeypatch, hosts=1 + seed % 2)
    dice = Random(seed)
    for number in range(STEPS):
        team.random_step(dice, number)
    team.check_laws()


def test_a_kill_between_any_two_calls_of_git_loses_nothing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Law: Replicas that sync with git hosts converge and lose no edit even if a sync is killed, as
    long as nobody forces a push.
    """
    team = Team(tmp_path, monkeypatch, hosts=1)
    replica = team.replicas[0]
    for point in count(1):
        team.edit(replica)
        team.gus_commits()
        team.gus_pushes()
        if not team.sync_and_kill(replica, point):
            break
        replica.sync()
        assert json.loads(git(team.hosts[0], "show", f"main:{FILE}")).keys() == team.keys
    assert point > 6, "a sync at least lists, fetches and pushes"
    team.check_laws()
