"""What ends the wait of a server or a `FolderLine` for a folder to change, and what does not."""

import errno
import os
import shutil
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path, PurePosixPath

import pytest

from pyvcs.errors import CannotWait, ConnectionLost, Refused
from pyvcs.ext import wait_for_news
from pyvcs.ext.serve_stdio import serve_stdio
from pyvcs.ext.wait_for_news import FolderChanges, FolderLine, WaitingServer
from pyvcs.find_replica import create_replica
from pyvcs.replica import Replica
from pyvcs.state.remote import LocalPath
from pyvcs.sync.peer.channel import Channel
from pyvcs.sync.peer.transports.local import LocalTransport
from pyvcs.sync.protocol.messages import EndOfMessage, News
from pyvcs.sync.protocol.session import Role, SyncSession
from pyvcs.sync.transfer.send import hello
from pyvcs.worktree.mounts import Mount
from support.replication.moto_service import moto_bucket
from support.terminals.terminal import Terminal


@pytest.fixture
def here(tmp_path: Path) -> Iterator[Terminal]:
    terminal = Terminal.init(tmp_path / "here")
    terminal.commit("first", {"a": "1"})
    with terminal.inside():
        yield terminal


@pytest.fixture
def server(here: Terminal) -> Iterator[WaitingServer]:
    server = WaitingServer(str(here.folder), may_write=True)
    with closing(server.changes):
        yield server


@pytest.mark.parametrize("command", [("tag", "v1"), ("peers", "add", "nas:notes")])
def test_a_change_ends_the_wait(here, server, command) -> None:
    last = server.answer(News())
    with ThreadPoolExecutor() as pool:
        answer = pool.submit(server.answer, last)
        here.run(*command)
        assert answer.result(30).mark != last.mark


def test_a_private_branch_is_no_news(here, server) -> None:
    """Guard: A client that waits for news learns only of changes that a sync would show it."""
    last = server.answer(News())
    here.run("switch", "-c", "private")
    here.commit("second", {"a": "2"})
    assert server.answer(last, seconds=0.05) == last


def test_a_reader_does_not_learn_of_new_peers(here) -> None:
    server = WaitingServer(str(here.folder), may_write=False)
    with closing(server.changes):
        last = server.answer(News())
        here.run("peers", "add", "nas:notes")
        assert server.answer(last, seconds=0.05) == last


def test_a_lost_event_is_found_at_the_end(here, server, monkeypatch) -> None:
    monkeypatch.setattr(FolderChanges, "on_any_event", lambda *_: None)
    monkeypatch.setattr(server.changes, "_look", lambda: "always the same")
    last = server.answer(server.answer(News()), seconds=0)
    here.commit("second", {"a": "2"})
    assert server.answer(last, seconds=0.05) != last


def test_a_server_without_inotify_looks_at_intervals(here, monkeypatch) -> None:
    def refuse(*_: object, **_options: object) -> None:
        raise OSError(errno.EMFILE, "inotify instance limit reached")

    monkeypatch.setattr(wait_for_news.Observer, "schedule", refuse)
    monkeypatch.setattr(wait_for_news, "LOOK_SECONDS", 0.01)
    server = WaitingServer(str(here.folder), may_write=True)
    last = server.answer(server.answer(News()), seconds=0)
    with ThreadPoolExecutor() as pool, closing(server.changes):
        answer = pool.submit(server.answer, last)
        here.run("tag", "v1")
        assert answer.result(30) != last


def test_a_server_that_cannot_wait_refuses() -> None:
    with pytest.raises(Refused, match="can't wait"):
        Channel(Replica.in_memory(), LocalTransport(Replica.in_memory())).wait(News())


def test_nobody_waits_on_a_network_disk(here, monkeypatch) -> None:
    mount = Mount("nas:/", PurePosixPath("/"), "nfs4")
    monkeypatch.setattr(wait_for_news, "mounts_of", lambda _: [mount])
    with pytest.raises(CannotWait):
        FolderLine(LocalPath(str(here.folder)))


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["--bare", "--folder"])
def test_a_folder_line_hears_only_of_syncs_that_bring_something(here, tmp_path, kind) -> None:
    hub = str(tmp_path / "hub")
    here.run("init", kind, hub)
    with ThreadPoolExecutor() as pool, closing(FolderLine(LocalPath(hub))) as line:
        assert line.wait()
        answer = pool.submit(line.wait)
        here.run("sync", hub)
        assert answer.result(30)
        line._changes.wait(0)  # That sync may have written twice.
        here.run("sync", hub)
        answer = pool.submit(line.wait)
        assert not line._changes.wait(0)
        line.close()
        assert not answer.result(30)


def test_a_folder_line_fails_if_its_folder_is_gone(here, tmp_path) -> None:
    here.run("init", "--bare", str(tmp_path / "hub"))
    with closing(FolderLine(LocalPath(str(tmp_path / "hub")))) as line:
        shutil.rmtree(tmp_path / "hub")
        with pytest.raises(ConnectionLost, match="can't be read"):
            line.wait()


@pytest.mark.skipif(sys.platform != "linux", reason="elsewhere, it ends when its time is over")
def test_a_hangup_ends_the_wait(here, server, tmp_path) -> None:
    session = SyncSession(Role.CLIENT)
    last = server.answer(News())
    incoming, client = os.pipe()
    for message in (hello(Replica.in_memory()), last, EndOfMessage()):
        os.write(client, session.send(message))
    os.close(client)
    with open(incoming, "rb"), open(tmp_path / "out", "wb") as out, ThreadPoolExecutor() as pool:
        assert pool.submit(serve_stdio, here.folder, incoming, out.fileno()).result(30) is None
    assert session.receive((tmp_path / "out").read_bytes())[1] == last


@pytest.mark.slow
def test_a_bucket_behind_ssh_lets_clients_poll(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    address = moto_bucket().address()
    create_replica(address, branch="main", bare=True)
    with pytest.raises(CannotWait, match="unnoticed"):
        WaitingServer(address, may_write=True)
