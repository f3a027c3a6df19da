"""A watcher rests until there is news, even after a mishap. A script stands in for ssh.

A watcher syncs with a folder remote once a minute, even if nothing seems new. Otherwise, a damaged
file there would go unnoticed.
"""

import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass, replace
from pathlib import Path
from random import Random

import pytest

import pyvcs
from pyvcs.ext.watch import gossip, watch
from pyvcs.operations.remotes.other_machines import alarms
from pyvcs.replica import Replica
from pyvcs.state.remote_state import recorded_states
from pyvcs.state.watcher import WATCHER, Call
from pyvcs.sync.peer.peers import list_peers
from support.real_release import unpack_release
from support.replication.servers import new_token, serving
from support.terminals.terminal import Terminal
from support.waiting import PATIENCE_SECONDS, wait_until

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="it needs /proc"),
]

SSH = """\
#!/bin/sh
cd "$(dirname "$0")" && test ! -e "$1.off" || exit 255
test -e "$1.locked" && echo "$1: Permission denied (publickey)." >&2 && exit 255
test -e "$1.release" && export PYTHONPATH="$(cat "$1.release")"
echo $$ >> "$1.logins"
exec sh -c "$2"
"""

COUNTING_WATCHER = """
import os, signal, time
from pyvcs.cli.main import main
from pyvcs.ext.watch import background, file_events, gossip, news, pace, watcher
from pyvcs.queries.worktree_scan import WorktreeScan

def count(owner, name, letter):
    inner = getattr(owner, name)
    setattr(owner, name, lambda *args, **named: os.write(1, letter) and inner(*args, **named))

def end_suspend(*_, now=time.time):
    time.time = lambda: now() + 600

count(watcher.Watcher, "run_round", b"r")
count(background, "sync", b"y")
count(WorktreeScan, "__init__", b"s")
count(pace.Pace, "_look_seconds", b".")
signal.signal(signal.SIGUSR1, end_suspend)
pace._REST_ROUNDS = pace._REST_SECONDS = 10**6
file_events.MAX_SCAN_AGE_MS *= 1000
{changes}
main()
"""
"""Prints a letter for each round, sync and scan, and a dot for each look during a pause.

Its rests never end by themselves, so they can't cover up for lost news.
"""

SHORT_WAITS = """
def wait(self, asked=set(), real=news.NewsLine.wait):
    if self in asked:
        return bool(time.sleep(0.05))
    asked.add(self)
    return real(self)

def look_seconds(self, signs, real=pace.Pace._look_seconds):
    if os.path.exists("../short"):
        self.rest_seconds = 0.2
    return real(self, signs)

news.NewsLine.wait = wait
pace.Pace._look_seconds = look_seconds
"""
"""A wait without news doesn't take its real minute. Nor does a rest, once `short` exists."""

STALLING_SYNCS = """
def sync(*args, real=background.sync, **named):
    while os.path.exists("../stalled"):
        os.write(1, b"w")
        time.sleep(0.1)
    return real(*args, **named)

background.sync = sync
"""


@dataclass(frozen=True)
class Watcher:
    here: Terminal
    process: subprocess.Popen[bytes]

    def letters(self) -> str:
        return self.here.folder.with_suffix(".counts").read_text()

    def wait_for(self, letters: str) -> None:
        start = len(self.letters())
        wait_until(lambda: letters in self.letters()[start:], f"the letters {letters}")

    def wait_for_rest(self) -> None:
        self.wait_for("." * 25)  # An ordinary pause has at most eight looks without an event.


@contextmanager
def started(here: Terminal, *command: str) -> Iterator[Watcher]:
    with (
        here.folder.with_suffix(".counts").open("w") as counts,
        subprocess.Popen(
            command, cwd=here.folder, env=here.environ, stdout=counts, start_new_session=True
        ) as process,
    ):
        try:
            yield Watcher(here, process)
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def counting(here: Terminal, *options: str, changes: str = "") -> AbstractContextManager[Watcher]:
    program = COUNTING_WATCHER.format(changes=changes)
    return started(here, sys.executable, "-c", program, "watch", "--every=0.02", *options)


@contextmanager
def resting(here: Terminal, *options: str, changes: str = "") -> Iterator[Watcher]:
    with counting(here, *options, changes=changes) as watcher:
        watcher.wait_for_rest()
        yield watcher


@pytest.fixture
def there(tmp_path: Path) -> Terminal:
    (tmp_path / "ssh").write_text(SSH)
    (tmp_path / "ssh").chmod(0o755)
    there = Terminal.init(tmp_path / "there")
    there.commit("first", {f"{name}.txt": f"all about {name}\n" for name in "abcd"})
    there.environ["PYVCS_SSH"] = str(tmp_path / "ssh")
    return there


def clone(there: Terminal, address: str = "nas:there", name: str = "here") -> Terminal:
    there.run("clone", ".", f"../{name}")
    here = there.at(there.folder.with_name(name))
    here.environ = dict(there.environ)
    here.run("config", "remote.origin.url", address)
    return here


def logins(there: Terminal) -> list[int]:
    return list(map(int, there.folder.with_name("nas.logins").read_text().split()))


def signal_logins(there: Terminal, number: int) -> None:
    """Send a signal to the far end of each connection that is still open."""
    for path in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):
            pid, parent = int(path.parent.name), int(path.read_text().rpartition(")")[2].split()[1])
            if {pid, parent} & set(logins(there)):
                os.kill(pid, number)


def expect_commit(writer: Terminal, reader: Terminal, name: str) -> None:
    writer.commit(name, {name: "1\n"})
    wait_until((reader.folder / name).exists, name)


def has(terminal: Terminal, name: str) -> bool:
    return name in terminal.run("log", "--name-only", "main").out


def seen_ms(here: Terminal) -> int:
    return max(each.seen_ms for each in recorded_states(Replica.open(here.folder).backend))


@pytest.fixture(params=["ssh", "http", "folder"])
def here(request: pytest.FixtureRequest, there: Terminal) -> Iterator[Terminal]:
    if request.param != "http":
        yield clone(there, "nas:there" if request.param == "ssh" else str(there.folder))
        return
    replica = Replica.open(str(there.folder))
    with serving(replica) as url:
        here = clone(there, url)
        here.run("config", "remote.origin.token", new_token(replica))
        yield here


def test_a_rest_ends_for_a_commit_there_and_for_an_edit_here(
    here: Terminal, there: Terminal
) -> None:
    with resting(here) as watcher:
        expect_commit(there, here, "theirs")
        watcher.wait_for_rest()
        here.write("ours", "1\n")
        wait_until(lambda: has(there, "ours"), "the edit")
        watcher.wait_for_rest()


@pytest.mark.parametrize("here", ["ssh", "http"], indirect=True)
def test_the_round_after_a_rest_records_the_contact_without_a_sync(here: Terminal) -> None:
    with resting(here, changes=SHORT_WAITS) as watcher:
        syncs, now_ms = watcher.letters().count("y"), 1000 * time.time()
        here.folder.with_name("short").touch()
        wait_until(lambda: seen_ms(here) > now_ms, "a later contact")
        assert watcher.letters().count("y") == syncs


def test_news_that_a_slow_sync_has_not_brought_yet_is_not_up_to_date(there: Terminal) -> None:
    here = clone(there)
    with resting(here, changes=STALLING_SYNCS) as watcher:
        there.folder.with_name("stalled").touch()
        before_ms = 1000 * time.time()
        there.commit("large", {"large": "1\n"})
        wait_until(lambda: watcher.letters().partition("w")[2].count("r") > 2, "further rounds")
        assert seen_ms(here) <= before_ms


@pytest.mark.parametrize("option", ["--pull", "--no-commit"])
def test_a_watcher_that_commits_nothing_rests(there: Terminal, option: str) -> None:
    here = clone(there)
    with resting(here, option) as watcher:
        expect_commit(there, here, "theirs")
        watcher.wait_for_rest()
        if option == "--pull":
            here.write("a.txt", "a hotfix\n")
            wait_until(lambda: "edited here" in here.run("status").out, "the warning")
        else:
            here.commit("by hand", {"ours": "1\n"})
            wait_until(lambda: has(there, "ours"), "the commit")


def test_the_library_hears_of_saves_on_both_sides(
    here: Terminal, there: Terminal, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(gossip.Random, "uniform", lambda *_: 10**6)  # It never polls again.
    repository, changed = pyvcs.Repository.open(here.folder), []
    with here.inside(), watch(repository, every=0.02, on_change=changed.extend):
        for name in "one", "two":
            there.commit(name, {name: "1\n"})
            wait_until(lambda name=name: name in changed, "their commit")
        repository.save({"ours.json": {"price": 2}}, "save")
        wait_until(lambda: "ours.json" in changed and has(there, "ours.json"), "our save")


def test_a_stick_may_come_and_go(there: Terminal, tmp_path: Path) -> None:
    stick, away = tmp_path / "stick", tmp_path / "away"
    there.run("init", "--folder", str(stick))
    there.run("sync", str(stick))
    here = clone(there, str(stick))
    with resting(here) as watcher:
        shutil.copytree(stick, away)
        shutil.rmtree(stick.rename(tmp_path / "gone"))  # all at once, or a sync would refill it
        wait_until(lambda: "nothing to sync with" in here.run("status").out, "the warning")
        here.write("ours", "1\n")
        wait_until(lambda: has(here, "ours"), "a commit")
        watcher.wait_for_rest()
        there.commit("theirs", {"theirs": "1\n"})
        there.run("sync", str(away))
        away.rename(stick)
        wait_until((here.folder / "theirs").exists, "their commit")
        watcher.wait_for_rest()
    there.run("sync", str(stick))
    assert has(there, "ours")


def test_lost_events_only_delay_a_folder_and_a_commit_by_hand(there: Terminal) -> None:
    """Law: A lost event only delays a commit, because commits travel only by an ordinary sync."""
    here = clone(there, str(there.folder))
    deaf = "news.FolderChanges.dispatch = lambda *_: None"
    with resting(here, "--no-commit", changes=deaf) as watcher:
        expect_commit(there, here, "theirs")
        watcher.wait_for_rest()
        here.commit("by hand", {"ours": "1\n"})
        wait_until(lambda: has(there, "ours"), "the commit")


def test_the_periodic_scan_finds_an_edit_whose_event_was_lost(there: Terminal) -> None:
    here = clone(there)
    deaf = "file_events.FileEvents.dispatch = lambda *_: None; file_events.MAX_SCAN_AGE_MS = 2000"
    with resting(here, changes=deaf):
        here.write("ours", "1\n")
        wait_until(lambda: has(there, "ours"), "the edit")


def test_a_rest_ends_for_add_and_for_a_new_remote(there: Terminal, tmp_path: Path) -> None:
    here, other = clone(there), clone(there, name="other")
    here.write("talk.key", "slides\n")
    with resting(here) as watcher:
        assert not has(there, "talk.key")
        here.run("add", "talk.key")
        wait_until(lambda: has(there, "talk.key"), "the released file")
        watcher.wait_for_rest()
        here.run("config", "remote.origin.url", str(tmp_path / "other"))
        wait_until(lambda: has(other, "talk.key"), "a sync with the new remote")


def test_a_rest_waits_for_the_hooks_notify_and_deploy(there: Terminal) -> None:
    here = clone(there)
    here.write(".pyvcs/hooks/notify", '#!/bin/sh\necho "$@" >> ../notified\n')
    here.write(".pyvcs/hooks/deploy", "#!/bin/sh\ntest -e ../notified && touch ../deployed\n")
    for hook in (here.folder / ".pyvcs/hooks").iterdir():
        hook.chmod(0o755)
    with counting(here):
        wait_until(here.folder.with_name("deployed").exists, "a retry after the notification")
        here.write("talk.key", "slides\n")
        wait_until(lambda: "commit begin" in here.read("../notified"), "the next notification")


def test_a_machine_that_nobody_can_call_says_that_it_holds_a_file(there: Terminal) -> None:
    here = clone(there)
    with resting(here):
        here.write("talk.key", "slides\n")
        wait_until(lambda: bool(alarms(Replica.open(there.folder))), "the summary")


@pytest.mark.parametrize("cause", ["vanished files", "pre-push"])
def test_a_watcher_that_cannot_send_counts_as_stopped(there: Terminal, cause: str) -> None:
    def stops() -> list[bool]:
        return [
            each.has_stopped and "is paused" in each.trouble
            for each in alarms(Replica.open(there.folder))
        ]

    there.commit("more", {f"many/{number}": f"note {number}\n" for number in range(40)})
    here = clone(there)
    hook, many = here.folder / ".pyvcs/hooks/pre-push", here.folder / "many"
    note = here.folder / "pyvcs-not-synced.md"
    with resting(here):
        if cause == "pre-push":
            here.write(".pyvcs/hooks/pre-push", "#!/bin/sh\n")
            hook.chmod(0o755)
            here.write("ours", "1\n")
        else:
            many.rename(here.folder.with_name("away"))
        wait_until(lambda: stops() == [True], "the alarm")
        if cause == "pre-push":
            hook.unlink()
        else:
            wait_until(note.exists, "the note")
            here.folder.with_name("away").rename(many)
        wait_until(lambda: not (stops() or note.exists()), "its end")


def test_a_single_round_ends_a_warning_and_logs_in_again_only_for_that(there: Terminal) -> None:
    def count_logins_of_a_round() -> int:
        before = len(logins(there))
        here.run("watch", "--once", "--every=0.01")
        return len(logins(there)) - before

    here = clone(there)
    here.run("watch", "--once", "--every=0.01")  # The first one introduces this machine.
    usual = count_logins_of_a_round()
    with resting(here):
        here.write("id_rsa", "a private key\n")
        wait_until(lambda: bool(alarms(Replica.open(there.folder))), "the summary")
    here.run("add", "id_rsa")
    assert count_logins_of_a_round() == usual + 1
    assert not alarms(Replica.open(there.folder))
    assert count_logins_of_a_round() == usual


CRASH = """
def run_round(self, real=watcher.Watcher.run_round, **named):
    assert not os.path.exists("crash")
    return real(self, **named)

watcher.Watcher.run_round = run_round
news._MAX_GOODBYE_SECONDS = 10**6
"""


@pytest.mark.parametrize("here", ["ssh", "http"], indirect=True)
def test_a_watcher_that_crashes_tells_its_remote(here: Terminal, there: Terminal) -> None:
    with resting(here, changes=CRASH) as watcher:
        here.write("crash", "")
        assert watcher.process.wait(PATIENCE_SECONDS) != 0
    assert [each.has_stopped for each in alarms(Replica.open(there.folder))] == [True]
    assert "it crashed" in here.run("status").out


def test_a_signal_ends_the_wait_of_a_crashed_watcher_for_a_silent_remote(there: Terminal) -> None:
    here = clone(there)
    with resting(here, changes=CRASH) as watcher:
        there.folder.with_name("ssh").write_text("#!/bin/sh\ntouch ../called; exec sleep 600\n")
        here.write("crash", "")
        wait_until(there.folder.with_name("called").exists, "the last login")
        watcher.process.terminate()
        assert watcher.process.wait(PATIENCE_SECONDS) != 0  # Its thread has ended, with the error.


def test_a_watcher_that_is_stopped_raises_no_alarm(there: Terminal) -> None:
    here = clone(there)
    with resting(here) as watcher:
        before = logins(there)
        watcher.process.terminate()
        assert watcher.process.wait(PATIENCE_SECONDS) == 0
    assert logins(there) == before
    assert not alarms(Replica.open(there.folder))


def test_a_stranger_at_the_address_of_a_remote_learns_of_no_machine(there: Terminal) -> None:
    here = clone(there)
    here.run("sync")
    shutil.rmtree(there.folder)
    Terminal.init(there.folder).commit("another project", {"other": "1\n"})
    with counting(here) as watcher:
        assert watcher.process.wait(PATIENCE_SECONDS) != 0
    assert not alarms(Replica.open(there.folder))


@pytest.mark.parametrize("is_stranger", [False, True])
def test_a_watcher_that_starts_paused_tells_only_its_own_remote(
    there: Terminal, is_stranger: bool
) -> None:
    there.commit("more", {f"many/{number}": f"note {number}\n" for number in range(40)})
    here = clone(there)
    here.run("sync")
    shutil.rmtree(here.folder / "many")
    if is_stranger:
        shutil.rmtree(there.folder)
        Terminal.init(there.folder).commit("another project", {"other": "1\n"})
    with counting(here) as watcher:
        wait_until(lambda: watcher.letters().count("r") > 1, "the round after the call")
    assert bool(alarms(Replica.open(there.folder))) != is_stranger


def test_the_refusal_of_a_remote_ends_when_you_remove_it(there: Terminal) -> None:
    here = clone(there, str(there.folder))
    here.write(".pyvcs/hooks/pre-push", "#!/bin/sh\n")
    (here.folder / ".pyvcs/hooks/pre-push").chmod(0o755)
    here.commit("ours", {"ours": "1\n"})
    with counting(here), Replica.open(here.folder) as replica:
        wait_until(lambda: WATCHER.read(replica.backend).is_blocked, "the refusal")
        here.run("remote", "remove", "origin")
        wait_until(lambda: not WATCHER.read(replica.backend).is_blocked, "its end")


@pytest.mark.parametrize(
    ("is_called", "has_answered", "retries"),
    [(True, False, 2), (True, True, 10), (False, False, 10)],
)
def test_only_a_machine_that_can_call_us_and_has_never_answered_is_retried_rarely(
    there: Terminal, is_called: bool, has_answered: bool, retries: int
) -> None:
    here = clone(there)
    here.run("remote", "remove", "origin")
    here.run("peers", "add", "nas:there")
    if has_answered:
        here.run("sync", "nas:there")
    if is_called:
        calls = {"laptop": Call(0, ())}
        WATCHER.update(Replica.open(here.folder).backend, lambda old: replace(old, calls=calls))
    there.folder.with_name("nas.off").touch()
    minutes = 0

    def open_replica() -> Replica:
        replica = Replica.open(here.folder)
        replica.now_ms = lambda: 60_000 * minutes
        return replica

    peers = gossip.Gossip(open_replica, Random(0), every=600)
    with here.inside():
        assert peers.step()[0].is_absent
        attempts = []
        while minutes < 10:
            minutes += 1
            attempts += peers.step()
    assert len(attempts) == retries


def test_a_deletion_is_sent_after_a_rest(there: Terminal) -> None:
    here = clone(there)
    with resting(here):
        (here.folder / "a.txt").unlink()
        wait_until(lambda: "Delete a.txt" in there.run("log", "main").out, "the deletion")


def test_news_does_not_end_the_wait_for_a_file_that_is_being_written(there: Terminal) -> None:
    here = clone(there, str(there.folder))
    # Only the second poll of a new edit can end such a pause, and not its time.
    changes = "gossip.Random.uniform = lambda *_: 10**6"
    changes += "\nfrom pyvcs.ext.watch.guards.settling import Settling"
    changes += "\nSettling.has_new_edit = False"
    with resting(here, changes=changes) as watcher:
        scans = watcher.letters().count("s")
        here.write("slow", "the first half\n")
        wait_until(lambda: watcher.letters().count("s") > scans, "a scan")
        watcher.wait_for_rest()
        there.commit("noise", {"noise": "1\n"})
        watcher.wait_for_rest()
        assert not has(here, "slow")


def test_an_ignored_log_causes_no_sync(there: Terminal) -> None:
    there.commit("ignore", {".pyvcsignore": "*.log\n"})
    here = clone(there)
    with resting(here) as watcher:
        syncs = watcher.letters().count("y")
        for number in range(200):
            here.write("busy.log", str(number))
        watcher.wait_for_rest()
        assert watcher.letters().count("y") == syncs


def test_killed_connections_are_replaced(there: Terminal) -> None:
    """Law: News only says when to sync. Commits travel only by an ordinary sync, so a lost
    connection only delays them.
    """
    here = clone(there)
    with resting(here) as watcher:
        signal_logins(there, signal.SIGKILL)
        expect_commit(there, here, "one")
        watcher.wait_for_rest()
        expect_commit(there, here, "two")


def test_silent_connections_are_replaced_after_a_suspend(there: Terminal) -> None:
    here = clone(there)
    with resting(here) as watcher:
        signal_logins(there, signal.SIGSTOP)
        there.commit("one", {"one": "1\n"})
        watcher.process.send_signal(signal.SIGUSR1)
        wait_until((here.folder / "one").exists, "what came during the suspend")
        watcher.wait_for_rest()
        expect_commit(there, here, "two")


def test_a_frozen_peer_delays_no_other_and_catches_up(there: Terminal) -> None:
    here, other = clone(there), clone(there, name="other")
    here.run("peers", "add", "desktop:other")
    with resting(here):
        signal_logins(there, signal.SIGSTOP)
        here.write("ours", "1\n")
        wait_until(lambda: has(other, "ours"), "the edit")
        expect_commit(other, here, "theirs")
        signal_logins(there, signal.SIGCONT)
        wait_until(lambda: has(there, "ours") and has(there, "theirs"), "both")
    assert all(peer.record.seen_ms for peer in list_peers(Replica.open(here.folder)))


def test_a_revoked_key_neither_reads_nor_writes(there: Terminal) -> None:
    here = clone(there)
    with resting(here) as watcher:
        there.folder.with_name("nas.locked").touch()
        watcher.process.send_signal(signal.SIGUSR1)  # Its logins are now ten minutes old.
        wait_until(lambda: "Permission denied" in here.run("status").out, "the warning")
        there.commit("secret", {"secret": "1\n"})
        here.write("unwanted", "1\n")
        wait_until(lambda: has(here, "unwanted"), "a commit")
        watcher.wait_for_rest()
    assert not has(here, "secret")
    assert not has(there, "unwanted")


def test_a_revoked_token_reads_nothing(there: Terminal) -> None:
    replica = Replica.open(str(there.folder))
    with serving(replica) as url:
        here = clone(there, url)
        here.run("config", "remote.origin.token", new_token(replica))
        with resting(here):
            there.run("token", "revoke", "ada")
            there.commit("secret", {"secret": "1\n"})
            wait_until(lambda: "token" in here.run("status").out, "the warning")
    assert not has(here, "secret")


@pytest.mark.parametrize("old_name", ["here", "there"])
def test_rc6_and_this_release_converge(there: Terminal, tmp_path: Path, old_name: str) -> None:
    """`here` connects to `there`, and both have a watcher."""
    release = str(unpack_release("1.0.0rc6", tmp_path / "rc6"))
    here = clone(there)
    there.run("peers", "add", "laptop:here")
    (tmp_path / "laptop.off").touch()
    (tmp_path / "nas.release").write_text(release if old_name == "there" else "")
    old, new = (here, there) if old_name == "here" else (there, here)
    old.environ["PYTHONPATH"] = release
    with (
        started(old, sys.executable, "-m", "pyvcs", "watch", "--every=0.1"),
        counting(new) as watcher,
    ):
        for writer, reader in (old, new), (new, old):
            writer.write(f"from {writer.folder.name}", "1\n")
            wait_until((reader.folder / f"from {writer.folder.name}").exists, "the edit")
        if new is here:  # It polls, without a scan, and without asking for news again.
            wait_until(lambda: watcher.letters().rpartition("s")[2].count("y") > 5, "polls")
            assert len(logins(there)) <= 3


@pytest.mark.parametrize("options", [(), ("--pull",)])
@pytest.mark.parametrize("has_history", [True, False])
def test_the_first_contact_shows_what_ssh_says_and_its_login_serves_the_syncs(
    there: Terminal, capfd: pytest.CaptureFixture[str], options: tuple[str, ...], has_history: bool
) -> None:
    there.folder.with_name("ssh").write_text(SSH.replace("exec", "echo touch the key >&2; exec"))
    if has_history:
        here = clone(there)
        here.run("remote", "remove", "origin")
    else:
        here = there.at(there.folder.with_name("here"))
        here.environ = dict(there.environ)
    with resting(here, *options, "nas:there"):
        there.commit("more", {"more.txt": "more\n"})
        wait_until((here.folder / "more.txt").exists, "the commit")
        assert len(logins(there)) == 2  # The other one waits for news.
    assert capfd.readouterr().err.count("touch the key") == 1
