"""`NewsLine` over ssh and HTTP: what it hears, and how it copes with trouble."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest

from pyvcs.replica import Replica
from pyvcs.state.remote import Remote, Ssh
from pyvcs.sync.peer.news_line import NewsLine
from support.people import commit, new_repository, root_of


@pytest.fixture
def there(tmp_path: Path) -> Replica:
    replica = new_repository(tmp_path / "there")
    commit(replica, {"a": "1"})
    return replica


@pytest.fixture
def pool() -> Iterator[ThreadPoolExecutor]:
    with ThreadPoolExecutor() as threads:
        yield threads


@pytest.fixture
def remote(there, tmp_path, monkeypatch) -> Remote:
    script = tmp_path / "ssh"
    script.write_text(f"#!/bin/sh\n{sys.executable} -m pyvcs serve --stdio {root_of(there)}\n")
    script.chmod(0o755)
    monkeypatch.setenv("PYVCS_SSH", str(script))
    return Ssh("host:notes")


def test_a_commit_is_news_and_closing_ends_a_wait(there, remote, pool, tmp_path) -> None:
    with closing(NewsLine(new_repository(tmp_path / "here"), remote)) as line:
        assert line.wait()
        answer = pool.submit(line.wait)
        commit(there, {"a": "2"})
        assert answer.result(30)
        answer = pool.submit(line.wait)
    assert not answer.result(30)
