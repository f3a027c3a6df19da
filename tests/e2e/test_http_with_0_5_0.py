"""The real 0.5.0 syncs with this version over HTTP, although it knows nothing of parts."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from support.people import files_in
from support.real_release import unpack_release, with_release
from support.replication.servers import Server
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow, pytest.mark.posix]


def mixed_versions(folder: Path, old_side: str) -> tuple[Terminal, Terminal, list[str]]:
    """Return the server's owner, a client, and the words that start the owner's version."""
    release = unpack_release("0.5.0", folder / "release")
    new = Terminal(folder)
    old = with_release(new, release)
    if old_side == "server":
        return old, new, ["env", f"PYTHONPATH={release}"]
    return new, old, []


@pytest.mark.parametrize("old_side", ["client", "server"])
def test_a_long_push_and_a_clone_work(tmp_path: Path, old_side: str) -> None:
    owner, client, within = mixed_versions(tmp_path, old_side)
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


@pytest.mark.parametrize("old_side", ["client", "server"])
def test_no_client_takes_a_refused_ref_for_accepted(tmp_path: Path, old_side: str) -> None:
    owner, client, within = mixed_versions(tmp_path, old_side)
    owner.run_process("init", "--bare", "hub")
    token = owner.run_process("-C", "hub", "token", "add", "a", "--write", "main").out.strip()
    client.environ["PYVCS_TOKEN"] = token
    client.run_process("init", "ada")
    with Server(tmp_path / "hub", within=within) as server:
        client.write("ada/note", "1")
        client.run_process("-C", "ada", "commit", "-m", "one")
        client.run_process("-C", "ada", "sync", server.url)
        client.write("ada/note", "2")
        client.run_process("-C", "ada", "commit", "-m", "two")
        client.run_process("-C", "ada", "tag", "v1")
        for _ in range(2):
            done = client.run_process("-C", "ada", "sync", server.url, check=False)
            assert done.code == 5
            assert "you may not move the tag 'v1'" in done.err
    on_hub = owner.run_process("-C", "hub", "cat", "main:note").out
    assert on_hub == ("1" if old_side == "server" else "2")
