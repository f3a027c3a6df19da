"""Summaries of watchers: what is an alarm, how it travels, and when it ends."""

import json
import re
from itertools import pairwise
from pathlib import Path

import pytest

from pyvcs.ext.watch.notifier import Notifier
from pyvcs.ext.watch.reporter import Reporter
from pyvcs.objects.clock import ReplicaId
from pyvcs.operations.remotes.other_machines import (
    MIN_STOP_MS,
    alarms,
    note_summaries,
    own_summary,
    summaries_to_send,
    withdraw_alarms,
)
from pyvcs.replica import Replica, wall_clock_ms
from pyvcs.state.machine_summaries import (
    MAX_MACHINES,
    MAX_NUMBER,
    MAX_SUMMARY_BYTES,
    SUMMARIES,
    Summary,
    encode_summaries,
)
from pyvcs.sync.peer.contacts import last_contacts, silence_warnings
from pyvcs.worktree.skipped import SkipReason
from support.terminals.terminal import Terminal

DAY_MS = 24 * 60 * 60 * 1000
STRANGER = "ab" * 16


class Machine:
    """A repository with its own clock, and the records of a watcher."""

    def __init__(self, folder: Path) -> None:
        self.terminal = Terminal.init(folder)
        self.terminal.run("config", "user.machine", folder.name)
        self.ahead_ms = 0
        self.replica = Replica.open(str(folder))
        self.replica.now_ms = lambda: wall_clock_ms() + self.ahead_ms
        self.reporter = Reporter(str(folder))

    def run_round(self, *held: bytes) -> None:
        self.reporter.record_running(self.replica)
        skipped = dict.fromkeys(held, SkipReason.SECRET)
        self.reporter.record_round([f"not committed: {held}"], skipped, commits=True)

    def alarms(self) -> list[tuple[str, int, bool]]:
        return [(each.name, each.held, each.has_stopped) for each in alarms(self.replica)]


@pytest.fixture
def machines(tmp_path):
    three = [Machine(tmp_path / name) for name in ("desktop", "hub", "laptop")]
    yield three
    for each in three:
        each.reporter.release_lock()


def meet(*row: Machine) -> bool:
    """Let each machine call the next one, and return whether any has heard something new."""
    news = []
    for client, server in pairwise(row):
        news.append(note_summaries(server.replica, summaries_to_send(client.replica)))
        news.append(note_summaries(client.replica, summaries_to_send(server.replica)))
    return any(news)


@pytest.mark.parametrize("ahead_ms", [0, 400 * DAY_MS, -400 * DAY_MS])
def test_an_alarm_and_its_end_pass_through_a_hub_whatever_the_clocks_say(machines, ahead_ms):
    desktop, _, laptop = machines
    desktop.ahead_ms = ahead_ms
    desktop.run_round(b"id_rsa", b".env")
    assert meet(*machines)
    assert not meet(*machines)
    assert (desktop.alarms(), laptop.alarms()) == ([], [("desktop", 2, False)])
    assert b"id_rsa" not in summaries_to_send(desktop.replica)
    desktop.ahead_ms -= DAY_MS
    desktop.run_round()
    meet(*machines)
    assert laptop.alarms() == []


def test_a_hub_passes_on_when_a_machine_was_last_there(machines):
    desktop, hub, laptop = machines
    desktop.run_round()
    for is_on in [True] * 4 + [False] * 40:
        for each in machines:
            each.ahead_ms += DAY_MS
        if is_on:
            meet(desktop, hub)
    meet(hub, laptop)
    (contact,) = last_contacts(hub.replica)
    assert (contact.name, (hub.replica.now_ms() - contact.time_ms) // DAY_MS) == ("desktop", 40)
    assert len(silence_warnings(hub.replica)) == 1
    meet(*machines)
    assert [each.name for each in last_contacts(laptop.replica)] == ["desktop"]
    assert silence_warnings(hub.replica) == silence_warnings(laptop.replica) == []


def test_machines_that_neither_commit_nor_have_trouble_send_and_store_nothing(machines):
    machines[0].reporter.record_running(machines[0].replica)
    machines[0].reporter.record_round([], commits=False)
    assert not meet(*machines)
    assert summaries_to_send(machines[0].replica) == b""
    assert not any(each.replica.backend.read(SUMMARIES.key) for each in machines)


def test_an_unchanged_summary_is_not_written(machines):
    machines[0].run_round(b"id_rsa")
    meet(*machines)
    files = [each.terminal.folder / ".pyvcs" / SUMMARIES.key for each in machines]
    before = [(file.stat().st_ino, file.stat().st_mtime_ns) for file in files]
    meet(*machines)
    assert [(file.stat().st_ino, file.stat().st_mtime_ns) for file in files] == before


def test_a_kill_or_a_failure_is_an_alarm_at_once(machines):
    killed, failed, _ = machines
    killed.run_round()
    killed.reporter.release_lock()
    failed.reporter.record_stop("the key in /secret is wrong")
    assert own_summary(killed.replica).has_stopped
    assert own_summary(failed.replica).has_stopped
    assert b"secret" not in summaries_to_send(failed.replica)


def test_a_blocked_watcher_is_no_alarm_if_it_is_not_meant_to_send(machines):
    desktop = machines[0]
    desktop.run_round()
    desktop.reporter.record_round(["most files have vanished"], commits=True, is_blocked=True)
    assert own_summary(desktop.replica).has_stopped
    desktop.terminal.run("config", "sync.push", "false")
    assert not own_summary(desktop.replica).is_alarm


def test_an_orderly_stop_is_an_alarm_only_if_the_machine_stays_on(machines):
    desktop = machines[0]
    desktop.run_round()
    desktop.reporter.record_stop()
    assert not own_summary(desktop.replica).is_alarm
    desktop.ahead_ms = MIN_STOP_MS
    assert own_summary(desktop.replica).has_stopped


def test_a_single_round_is_no_alarm_and_ends_one(machines):
    desktop = machines[0]
    desktop.run_round()
    desktop.reporter.release_lock()
    once = Reporter(desktop.reporter.folder)
    once.record_round([], {b"id_rsa": SkipReason.SECRET}, commits=True)
    once.record_stop()
    desktop.ahead_ms = MIN_STOP_MS
    assert not own_summary(desktop.replica).is_alarm


@pytest.mark.slow
@pytest.mark.parametrize("is_gone", [False, True])
def test_an_alarm_ends_a_week_after_its_machine_is_gone(machines, is_gone):
    desktop, hub, laptop = machines
    desktop.run_round(b"id_rsa")
    meet(*machines)
    for day in range(1, 40):
        for each in machines:
            each.ahead_ms += DAY_MS
        meet(*([hub, laptop] if is_gone else machines))
        assert bool(laptop.alarms()) == (day < 7 or not is_gone)


def test_a_withdrawn_alarm_returns_only_from_its_own_machine(machines):
    desktop, hub, laptop = machines
    desktop.run_round(b"id_rsa")
    meet(*machines)
    withdraw_alarms(laptop.replica, {"desktop"})
    meet(hub, laptop)
    assert hub.alarms() == laptop.alarms() == []
    desktop.ahead_ms = MIN_STOP_MS
    meet(desktop, hub)
    meet(*machines)
    assert laptop.alarms() == [("desktop", 1, False)]


@pytest.mark.slow
@pytest.mark.parametrize("word", ["desktop", "ada@Desktop.local:notes", "https://desktop:8080/"])
def test_peers_remove_ends_only_the_warning_of_the_machine_that_it_names(machines, word):
    desktop, hub, laptop = machines
    desktop.run_round(b"id_rsa")
    hub.run_round(b"id_rsa")
    meet(*machines)
    here = laptop.terminal
    here.run("peers", "add", "nas:typo")
    here.run("peers", "remove", "nas:typo")
    assert "there is no peer" in here.run("peers", "remove", "nas", check=False).err
    assert len(laptop.alarms()) == 2
    assert "no peer was removed" in here.run("peers", "remove", word).err
    assert laptop.alarms() == [("hub", 1, False)]


def test_a_warning_follows_a_new_name_of_its_machine(machines):
    desktop, _, laptop = machines
    desktop.run_round(b"id_rsa")
    meet(*machines)
    desktop.terminal.run("config", "user.machine", "attic")
    meet(*machines)
    assert laptop.alarms() == [("attic", 1, False)]


def test_two_copies_of_a_disk_do_not_correct_each_other_without_a_break(machines):
    desktop, hub, copy = machines
    copy.replica.__dict__["id"] = desktop.replica.id
    desktop.run_round(b"id_rsa")
    assert not all(meet(desktop, hub, copy) for _ in range(4))


def sent(**changes) -> bytes:
    entry = {"name": "nas", "version": 1, "held": 1, "stopped": False}
    return json.dumps({STRANGER: entry | changes}).encode()


def test_a_name_is_only_text(machines):
    laptop = machines[2]
    note_summaries(laptop.replica, sent(name="Zoë \x1b[2J$(id)<b>\n\ud800" + "x" * 99))
    assert laptop.alarms() == [("Zoë __2J__id__b___".ljust(40, "x"), 1, False)]


@pytest.mark.parametrize(
    "received",
    [
        b"\xff",
        b"[]",
        b"[" * 60_000,
        sent().replace(STRANGER.encode(), b"x"),
        sent(name=["x"]),
        sent(held=-1),
        sent(held="1"),
        sent(version=MAX_NUMBER + 1),
        sent(more="x" * MAX_SUMMARY_BYTES),
    ],
    ids=lambda received: str(len(received)),
)
def test_invalid_summaries_are_ignored(received):
    assert not note_summaries(Replica.in_memory(), received)


@pytest.mark.slow
def test_the_number_of_machines_is_limited(machines):
    hub = machines[1]
    longest = Summary("\U00020000" * 40, MAX_NUMBER, False, MAX_NUMBER)
    for start in range(0, 1000, 100):
        many = {ReplicaId(f"{number:032x}"): longest for number in range(start, start + 100)}
        note_summaries(hub.replica, encode_summaries(many))
    hub.run_round(b"id_rsa")
    everything = summaries_to_send(hub.replica)
    assert len(json.loads(everything)) == MAX_MACHINES
    assert len(everything) <= MAX_SUMMARY_BYTES


@pytest.mark.slow
def test_status_and_peers_name_the_machine_until_a_peer_is_removed(machines):
    desktop, _, laptop = machines
    here = laptop.terminal
    here.commit("first", {"a": "1"})
    here.run("init", "--bare", "../store")
    here.run("remote", "add", "origin", "../store")
    here.run("sync")
    here.run("peers", "add", "desktop:notes")
    laptop.run_round()
    desktop.run_round(b"id_rsa")
    meet(desktop, laptop)
    warning = "the watcher on desktop holds back 1 file; run `pyvcs status` there"
    assert warning in here.run("peers").out
    assert warning in (out := here.run("status").out)
    assert re.search("Up to date with origin, .*, but edits on another machine may be", out)
    (shape,) = json.loads(here.run("status", "--json").out)["machines"]
    heard = alarms(laptop.replica)[0].heard_ms
    assert shape == {"name": "desktop", "held": 1, "stopped": False, "heard": heard}
    here.run("peers", "remove", "desktop:notes")
    assert "machine" not in here.run("status").out
    assert json.loads(here.run("status", "--json").out)["machines"] == []


@pytest.mark.slow
@pytest.mark.posix
def test_the_hook_hears_of_each_stop_while_another_machine_holds_a_file(machines):
    desktop, hub, laptop = machines
    laptop.terminal.write(".pyvcs/hooks/notify", "#!/bin/sh\nread why; echo $@ $why >> ../told\n")
    (laptop.terminal.folder / ".pyvcs/hooks/notify").chmod(0o755)
    notifier = Notifier(laptop.replica, every=0)

    def poll():
        meet(*machines)
        notifier.poll(laptop.replica, {"sync": []})
        notifier.wait()

    hub.run_round(b"id_rsa")
    for _ in range(2):
        desktop.run_round()
        poll()
        desktop.reporter.release_lock()
        poll()
        poll()
    desktop.run_round()
    hub.run_round()
    poll()
    first, *rest = laptop.terminal.read("../told").splitlines()
    assert first.startswith("machine begin the watcher on hub holds back 1 file; run")
    assert rest == [*2 * ["machine begin new: the watcher on desktop has stopped"], "machine end"]
