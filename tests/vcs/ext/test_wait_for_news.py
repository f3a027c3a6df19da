"""The request `News`: what ends the wait of a server, and what doesn't."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from pyvcs.errors import Refused
from pyvcs.ext import wait_for_news as module
from pyvcs.ext.wait_for_news import wait_for_news
from pyvcs.replica import Replica
from pyvcs.sync.peer.channel import Channel
from pyvcs.sync.peer.transports.local import LocalTransport
from pyvcs.sync.protocol.messages import News
from support.terminals.terminal import Terminal


@pytest.fixture
def here(tmp_path: Path) -> Iterator[Terminal]:
    terminal = Terminal.init(tmp_path / "here")
    terminal.commit("first", {"a": "1"})
    with terminal.inside():
        yield terminal


@pytest.mark.parametrize("command", [("tag", "v1"), ("peers", "add", "nas:notes")])
def test_a_change_ends_the_wait(here: Terminal, command: tuple[str, ...]) -> None:
    last = wait_for_news(str(here.folder), News())
    with ThreadPoolExecutor() as pool:
        answer = pool.submit(wait_for_news, str(here.folder), last)
        here.run(*command)
        assert answer.result(30) != last


def test_a_private_branch_is_no_news(here: Terminal) -> None:
    last = wait_for_news(str(here.folder), News())
    here.run("switch", "-c", "private")
    here.commit("second", {"a": "2"})
    assert wait_for_news(str(here.folder), last, seconds=0.05) == last


def test_a_lost_event_is_found_at_the_end(here: Terminal, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "NEWS_KEYS", ())
    last = wait_for_news(str(here.folder), News())
    with ThreadPoolExecutor() as pool:
        answer = pool.submit(wait_for_news, str(here.folder), last, seconds=3)
        here.commit("second", {"a": "2"})
        assert answer.result() != last


def test_a_server_that_cannot_wait_refuses() -> None:
    with pytest.raises(Refused, match="can't wait"):
        Channel(Replica.in_memory(), LocalTransport(Replica.in_memory())).wait(News())
