"""The hook `notify` runs once for a problem that lasts, and once for its end."""

import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from pyvcs.errors import Corrupt
from pyvcs.ext.watch.notifier import Notifier
from pyvcs.ext.watch.reporter import Reporter
from pyvcs.replica import Replica
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.posix


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    terminal = Terminal.init(tmp_path / "ann")
    set_hook(terminal)
    return terminal


@pytest.fixture
def replica(ann: Terminal) -> Iterator[Replica]:
    with Replica.open(ann.folder) as opened:
        yield opened


def set_hook(ann: Terminal, *, then: str = "") -> None:
    ann.write(".pyvcs/hooks/notify", f"#!/bin/sh\nread why; echo $@ $why >> ../told\n{then}\n")
    (ann.folder / ".pyvcs/hooks/notify").chmod(0o755)


def restart(ann: Terminal, *problems: str) -> None:
    """End the first round of a new watcher, which reports its problems without delay."""
    Reporter(str(ann.folder)).record_round(problems, commits=True)
    with Replica.open(ann.folder) as replica:
        notifier = Notifier(replica, every=0)
        notifier.poll(replica, {"sync": problems})
        notifier.wait()


def test_a_problem_must_last_a_minute_and_a_failed_hook_runs_again(
    ann: Terminal, replica: Replica
) -> None:
    """Law: If a watcher's syncs fail for a minute, your `notify` hook runs once, and again when
    that ends.
    """
    set_hook(ann, then='test "$why" != 120')
    times = range(0, 360, 30)
    notifier = Notifier(replica, every=5, clock=iter(times).__next__)
    for now in times:
        is_away = now not in (30, 300, 330)
        notifier.poll(replica, {"sync": [str(now)] if is_away else []})
        notifier.wait()
    assert ann.read("../told") == "sync begin 120\nsync begin 180\nsync end\n"


def test_a_hook_that_hangs_neither_blocks_nor_piles_up(ann: Terminal, replica: Replica) -> None:
    os.mkfifo(ann.folder / "click")
    set_hook(ann, then="cat click")
    notifier = Notifier(replica, every=0)
    for _ in range(3):
        notifier.poll(replica, {"sync": ["away"]})
    (ann.folder / "click").write_bytes(b"")
    notifier.wait()
    assert ann.read("../told") == "sync begin away\n"


def test_a_restart_neither_repeats_a_problem_nor_loses_its_end(ann: Terminal) -> None:
    for problems in (["away"], ["still away"], [], []):
        restart(ann, *problems)
    assert ann.read("../told") == "sync begin away\nsync end\n"


def test_each_further_file_is_reported_once(ann: Terminal, replica: Replica) -> None:
    notifier = Notifier(replica, every=0)
    for waiting in ([b"a"], [b"a"], [b"a", b"b"], [b"a", b"b"], [b"b"], []):
        notifier.poll(replica, {"sync": [], "commit": ["held"] if waiting else []}, waiting)
        notifier.wait()
    assert ann.read("../told") == "commit begin held\ncommit begin new: b\ncommit end\n"


@pytest.mark.slow
def test_a_conflict_is_reported_until_it_is_resolved(ann: Terminal) -> None:
    ann.commit("base", {"todo": "milk\n"})
    ann.run("clone", ".", "../bob")
    ann.at(ann.folder.parent / "bob").commit("theirs", {"todo": "tea\n"})
    ann.commit("ours", {"todo": "coffee\n"})
    ann.run("watch", "--once", "../bob", check=False)
    restart(ann)
    ann.run("resolve", "todo")
    ann.run("commit", "-am", "resolve", check=False)
    restart(ann)
    begin, end = ann.read("../told").splitlines()
    assert begin.startswith("conflict begin there are conflicts in todo;")
    assert end == "conflict end"


def test_a_damaged_repository_is_reported(ann: Terminal, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(_replica: Replica) -> None:
        raise Corrupt("the refs are damaged")

    monkeypatch.setattr(Replica, "refs", property(fail))
    restart(ann, "damaged")
    assert ann.read("../told") == "sync begin damaged\n"


@pytest.mark.slow
def test_a_watcher_that_keeps_exiting_reports_it_until_the_hook_succeeds(ann: Terminal) -> None:
    ann.commit("ours", {"a": "1\n"})
    Terminal.init(ann.folder.parent / "stranger").commit("unrelated", {"b": "2\n"})
    for exit_code in (1, 0, 0):  # At boot, there is no desktop yet to show a message.
        set_hook(ann, then=f"exit {exit_code}")
        assert ann.run_process("watch", "--no-commit", "../stranger", check=False).code != 0
    restart(ann)
    told = [line.split()[:2] for line in ann.read("../told").splitlines()]
    assert told == [["exit", "begin"], ["exit", "begin"], ["exit", "end"]]


@pytest.mark.slow
def test_a_violation_is_reported_until_it_is_repaired(ann: Terminal) -> None:
    rules = 'version = 1\n[[file]]\npath = "a.csv"\n[[file.place]]\npointer = ""\nunique = "id"\n'
    ann.write(".pyvcs.toml", rules)
    for ids in ("1", "1 1", "1 1 2", "1 2"):
        ann.write("a.csv", "\n".join(["id", *ids.split()]))
        ann.run("commit", "--no-verify", "-Am", "edit")
        restart(ann)
    assert ann.read("../told") == "data begin the data breaks a rule in .pyvcs.toml:\ndata end\n"
