"""The real 0.5.0 syncs with this version over HTTP, although it knows nothing of parts."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from support.people import files_in
from support.real_release import unpack_release, with_release
from support.replication.servers import Server
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow, pytest.mark.extension, pytest.mark.posix]


@pytest.mark.parametrize("old_side", ["client", "server"])
def test_a_long_push_and_a_clone_work(tmp_path: Path, old_side: str) -> None:
    release = unpack_release("0.5.0", tmp_path / "release")
    new = Terminal(tmp_path)
    old = with_release(new, release)
    owner, client = (old, new) if old_side == "server" else (new, old)
    within = ["env", f"PYTHONPATH={release}"] if old_side == "server" else []
    owner.run_process("init", "--bare", "hub")
    client.environ["PYVCS_TOKEN"] = owner.run_process("-C", "hub", "token", "add", "a").out.strip()
    client.run_process("init", "ada")
    photo = os.urandom(3_000_000)
    (tmp_path / "ada" / "photo").write_bytes(photo)
    client.run_process("-C", "ada", "commit", "-m", "photo")
    with Server(tmp_path / "hub", within=within) as server:
        client.run_process("-C", "ada", "sync", server.url)
        client.run_process("clone", server.url, "bob")
    assert files_in(tmp_path / "bob") == {"photo": photo}
    assert "POST /uploads" not in "".join(server.said)
