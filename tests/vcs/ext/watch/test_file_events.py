"""An idle watcher scans nothing, and yet it misses nothing."""

import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

import pytest
from watchdog.events import DirCreatedEvent, DirDeletedEvent

from pyvcs.ext.watch.file_events import MAX_SCAN_AGE_MS, FileEvents
from pyvcs.find_replica import find_replica
from pyvcs.worktree.mounts import parse_mounts
from support.counted_work import counted_calls
from support.terminals.terminal import Terminal
from support.waiting import wait_until

pytestmark = pytest.mark.posix

COUNTING_WATCHER = """
import gc, inspect, os, threading
from pyvcs.cli.main import main
from pyvcs.ext.watch import file_events, watcher
from pyvcs.queries.worktree_scan import WorktreeScan

run_round = inspect.unwrap(watcher.Watcher.run_round)
LETTERS = {run_round.__code__: b"r", WorktreeScan.__init__.__code__: b"s"}

def count(frame, event, argument):
    if frame.f_code in LETTERS:
        os.write(1, LETTERS[frame.f_code])

file_events.MAX_SCAN_AGE_MS *= 1000
gc.disable()  # support/tracing.py says why
threading.settrace(count)
main()
"""
"""Prints `r` for each round and `s` for each scan. No periodic scan covers up for a lost event."""


@dataclass(frozen=True)
class Watcher:
    here: Terminal
    counts: Path
    log: Path
    process: subprocess.Popen[bytes]

    def wait_for(self, letters: str) -> None:
        start = len(self.counts.read_text())
        wait_until(lambda: letters in self.counts.read_text()[start:], f"the rounds {letters}")

    def wait_until_idle(self) -> None:
        self.wait_for("rrrr")

    def wait_for_log(self, text: str) -> None:
        wait_until(lambda: text in self.log.read_text(), text)

    def wait_until_committed(self) -> None:
        wait_until(lambda: not self.here.run("status", "--short").out, "a commit")
        self.wait_until_idle()


@pytest.fixture
def here(tmp_path: Path) -> Terminal:
    there = Terminal.init(tmp_path / "there")
    there.commit("first", {f"notes/{name}": f"all about {name}\n" for name in "abcd"})
    there.run("clone", ".", "../here")
    return there.at(tmp_path / "here")


@contextmanager
def watching(here: Terminal, *prefix: str) -> Iterator[Watcher]:
    counts_path, log_path = here.folder.with_suffix(".counts"), here.folder.with_suffix(".log")
    with (
        counts_path.open("w") as counts,
        log_path.open("w") as log,
        subprocess.Popen(
            [*prefix, sys.executable, "-c", COUNTING_WATCHER, "watch", "--every", "0.02"],
            cwd=here.folder,
            env={**here.environ, "XDG_CONFIG_HOME": os.fspath(here.folder.parent)},
            stdin=subprocess.DEVNULL,
            stdout=counts,
            stderr=log,
        ) as process,
    ):
        try:
            yield Watcher(here, counts_path, log_path, process)
        finally:
            process.kill()


@pytest.mark.slow
def test_each_kind_of_edit_is_scanned_and_then_the_scans_stop(here: Terminal) -> None:
    edits = [
        "echo more >> notes/a",
        "chmod +x notes/a",
        "mv notes moved",
        "rm moved/b",
        "mkdir -p new/deep; echo 1 > new/deep/file",
        "echo 2 >> new/deep/file",
        "mv new ..",
    ]
    with watching(here) as watcher:
        watcher.wait_until_idle()
        for edit in edits:
            scans = watcher.counts.read_text().count("s")
            subprocess.run(["sh", "-ec", edit], cwd=here.folder, check=True)
            watcher.wait_until_committed()
            assert watcher.counts.read_text().count("s") >= scans + 2


@pytest.mark.slow
def test_a_folder_that_moves_into_a_new_one_stays_watched(here: Terminal) -> None:
    with watching(here) as watcher:
        watcher.wait_until_idle()
        watcher.process.send_signal(signal.SIGSTOP)  # It hears of both commands only afterwards.
        os.waitpid(watcher.process.pid, os.WUNTRACED)
        subprocess.run(["sh", "-ec", "mkdir old; mv notes old"], cwd=here.folder, check=True)
        watcher.process.send_signal(signal.SIGCONT)
        watcher.wait_until_committed()
        here.write("old/notes/a", "edited\n")
        watcher.wait_until_committed()
    assert "Warning" not in watcher.log.read_text()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("created", "deleted", "listens_anew"),
    [("build/tmp", "build/tmp", False), ("out", "build/site", True), ("build/tmp", "notes", True)],
)
def test_ignored_folders_come_and_go_without_a_new_list_of_all_folders(
    here: Terminal, created: str, deleted: str, *, listens_anew: bool
) -> None:
    here.write(".pyvcs/exclude", "build/\n")
    replica = find_replica(os.fspath(here.folder))
    with closing(FileEvents(os.fspath(here.folder))) as events:
        events.needs_scan(replica)
        with counted_calls() as calls:
            events.on_any_event(DirCreatedEvent(os.path.realpath(here.folder / created)))
            events.needs_scan(replica)  # A move into a new folder is reported half a second later.
            events.on_any_event(DirDeletedEvent(os.path.realpath(here.folder / deleted)))
            events.needs_scan(replica)
    assert bool(calls["_listen"]) == listens_anew


@pytest.mark.slow
def test_a_second_watcher_says_that_there_is_one_already(here: Terminal) -> None:
    with watching(here) as first:
        first.wait_until_idle()
        assert "already has a watcher" not in first.log.read_text()
        with watching(here) as second:
            second.wait_for_log("already has a watcher")


@pytest.mark.slow
@pytest.mark.parametrize("rules", [".pyvcs/exclude", "../git/ignore"])
def test_a_file_is_committed_when_a_rule_of_this_machine_goes(here: Terminal, rules: str) -> None:
    here.write(rules, "draft\n")
    here.write("draft", "1\n")
    with watching(here) as watcher:
        watcher.wait_until_idle()
        assert "Edit draft" not in watcher.log.read_text()
        here.write(rules, "# no rules\n")  # An empty file would count as an accident.
        watcher.wait_for_log("Edit draft")


@pytest.mark.slow
def test_a_warning_ends_when_another_command_commits_the_file(here: Terminal) -> None:
    here.write("talk.key", "slides\n")
    with watching(here) as watcher:
        watcher.wait_until_idle()
        assert "talk.key (may contain" in here.run("status").out
        here.run("commit", "-m", "add", "talk.key")
        watcher.wait_until_idle()
        assert "talk.key" not in here.run("status").out


@pytest.mark.slow
@pytest.mark.parametrize("by_peer", [False, True])
def test_a_skipped_deletion_follows_its_ignore_rule(here: Terminal, *, by_peer: bool) -> None:
    here.write(".pyvcs/exclude", "/notes/a\n")
    (here.folder / "notes/a").unlink()
    with watching(here) as watcher:
        watcher.wait_until_idle()
        watcher.wait_for_log("only this machine ignored")
        if by_peer:
            here.at(here.folder.parent / "there").commit("ignore", {".pyvcsignore": "/notes/a\n"})
        else:
            here.write(".pyvcsignore", "/notes/a\n")
        watcher.wait_for_log("Delete notes/a")


@pytest.mark.root
def test_a_drive_inside_the_folder_may_come_and_go(here: Terminal, tmp_path: Path) -> None:
    for number in range(9):
        here.write(f"../drive/{number}", f"{number}\n")
    mount_point = here.folder / "photos"
    mount_point.mkdir()
    with watching(here) as watcher:
        watcher.wait_until_idle()
        subprocess.run(["mount", "--bind", tmp_path / "drive", mount_point], check=True)
        try:
            watcher.wait_until_committed()
            here.write("photos/1", "edited\n")
            watcher.wait_until_committed()
        finally:
            subprocess.run(["umount", "--lazy", mount_point], check=True)
        watcher.wait_for_log("9 of 13 files have vanished")
        watcher.wait_for("rsrsrs")
        assert "Delete" not in watcher.log.read_text()


@pytest.mark.root
@pytest.mark.parametrize("limit", ["watches", "instances"])
def test_without_events_it_warns_once_and_scans_in_each_round(here: Terminal, limit: str) -> None:
    script = f'echo 0 > /proc/sys/user/max_inotify_{limit}; exec "$@"'
    with watching(here, "unshare", "--map-root-user", "sh", "-ec", script, "sh") as watcher:
        watcher.wait_for("rs" * 5)
        here.write("new", "1\n")
        watcher.wait_for_log("Edit new")
        assert watcher.log.read_text().count("can't use file events") == 1


@pytest.mark.root
def test_it_scans_in_each_round_once_new_folders_exceed_the_limit(here: Terminal) -> None:
    limit = len(list(os.walk(here.folder))) + 20
    script = f'echo {limit} > /proc/sys/user/max_inotify_watches; exec "$@"'
    with watching(here, "unshare", "--map-root-user", "sh", "-ec", script, "sh") as watcher:
        watcher.wait_until_idle()
        for number in range(40):
            (here.folder / f"new{number}").mkdir()
        watcher.wait_for_log("can't use file events")
        watcher.wait_for("rs" * 5)
        here.write("new39/note", "1\n")
        watcher.wait_for_log("Edit new39/note")
        assert watcher.log.read_text().count("limit reached") == 1


def test_a_scan_is_due_each_minute_and_when_the_clock_goes_back(here: Terminal) -> None:
    replica = find_replica(os.fspath(here.folder))

    def needs_scan_at(minutes: float) -> bool:
        replica.now_ms = lambda: int(minutes * MAX_SCAN_AGE_MS)
        return events.needs_scan(replica)

    with closing(FileEvents(os.fspath(here.folder))) as events:
        assert list(filter(needs_scan_at, [0, 0.5, 1, 1.9, 2, 0.1])) == [0, 1, 2, 0.1]


@pytest.fixture
def git_settings(here: Terminal, monkeypatch: pytest.MonkeyPatch) -> None:
    """Let git's settings name an excludes file, and include a file that doesn't exist yet."""
    here.write("../ignore", "draft\n")
    here.write("../settings", "[core]\nexcludesFile = ../ignore\n[include]\npath = included\n")
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.fspath(here.folder.parent / "settings"))


@pytest.mark.slow
@pytest.mark.git
@pytest.mark.usefixtures("git_settings")
@pytest.mark.parametrize(
    ("path", "content"),
    [
        ("../ignore", ""),
        ("../settings", ""),
        ("../included", "[core]\nexcludesFile = ../other\n"),
    ],
)
def test_an_idle_round_notices_other_rules_without_starting_git(
    here: Terminal, path: str, content: str
) -> None:
    replica = find_replica(os.fspath(here.folder))
    with closing(FileEvents(os.fspath(here.folder))) as events:
        assert events.needs_scan(replica)
        with counted_calls() as calls:
            assert not events.needs_scan(replica)
        assert calls["git_settings"] == 0
        here.write(path, content)
        assert events.needs_scan(replica)
        assert not events.needs_scan(replica)


@pytest.mark.slow
@pytest.mark.git
def test_a_running_watcher_follows_git_to_another_excludes_file(here: Terminal) -> None:
    here.write("draft", "1\n")
    here.write("../first", "draft\n")
    here.write("../second", "private\n")
    here.write("../settings", "[core]\nexcludesFile = ../first\n")
    with watching(here, "env", f"GIT_CONFIG_GLOBAL={here.folder.parent / 'settings'}") as watcher:
        watcher.wait_until_idle()
        assert "Edit draft" not in watcher.log.read_text()
        here.write("../settings", "[core]\nexcludesFile = ../second\n")
        here.write("private", "1\n")
        watcher.wait_for_log("Edit draft")
        watcher.wait_until_idle()
        assert "private" not in here.run("ls-files").out
        here.write("../second", "# no rules\n")
        watcher.wait_for_log("Edit private")


@pytest.mark.slow
def test_only_the_first_write_after_a_quiet_round_is_urgent(here: Terminal) -> None:
    replica = find_replica(os.fspath(here.folder))
    with closing(FileEvents(os.fspath(here.folder))) as events:
        events.needs_scan(replica)
        here.write("log", "1")
        wait_until(lambda: events.has_first_write, "an event")
        assert events.needs_scan(replica)
        here.write("log", "12")
        assert not events.has_first_write


@pytest.mark.parametrize(
    ("folder", "is_shared"),
    [("/home", True), ("/home/my nas/a", True), ("/home/my", False), ("/home/my nas/usb", False)],
)
def test_a_network_drive_counts_around_and_inside_a_folder(folder: str, *, is_shared: bool) -> None:
    table = (
        b"/dev/sda / ext4 rw 0 0\n"
        b"nas:/ /home/my\\040nas nfs4 rw 0 0\n"
        b"/dev/sdb /home/my\\040nas/usb fuseblk rw 0 0\n"
    )
    assert any(mount.is_shared for mount in parse_mounts(table, PurePosixPath(folder))) == is_shared
