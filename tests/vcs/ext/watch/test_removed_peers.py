"""A peer that was removed is not called again, whatever else names its address."""

import random
from functools import partial
from pathlib import Path

import pytest

from pyvcs.ext.watch.gossip import Gossip
from pyvcs.replica import Replica
from pyvcs.state.remote import parse_remote
from pyvcs.sync.peer.peers import list_peers
from pyvcs.sync.tokens import token_for
from support.replication.servers import Server
from support.terminals.terminal import Terminal

RETIRED = "http://127.0.0.1:1/"


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    """A member of a group, which also has the members Bob and RETIRED."""
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("soup", {"soup": "leek\n"})
    ann.run("config", "gossip.token", "the-secret-of-the-group")
    ann.run("config", "gossip.learn", "http://127.0.0.1:*")
    ann.run("init", "--bare", "../bob")
    ann.run("peers", "add", RETIRED)
    ann.run("peers", "add", str(tmp_path / "bob"))
    ann.run("sync", "../bob")
    return ann


def calls_retired(ann: Terminal) -> bool:
    gossip = Gossip(partial(Replica.open, str(ann.folder)), random.Random(), warn=lambda _: None)
    return any(RETIRED[:-1] in attempt.error for attempt in gossip.step(with_all=True))


@pytest.mark.parametrize(
    "setup",
    [
        [],
        [f"remote add origin {RETIRED}"],
        [f"remote add origin {RETIRED[:-1]}"],
        [f"remote add first {RETIRED}"],
        [f"remote add origin {RETIRED}", "config remote.origin.watch true"],
    ],
    ids=str,
)
def test_nobody_who_has_heard_of_its_removal_calls_a_peer(ann: Terminal, setup: list[str]) -> None:
    """Law: A replica that has heard of `peers remove` doesn't connect to that address by itself
    until someone adds the peer again.
    """
    for command in setup:
        ann.run(*command.split())
    assert calls_retired(ann)
    ann.run("-C", "../bob", "peers", "remove", RETIRED)
    assert not calls_retired(ann)  # The same round brings the news, because folders come first.
    assert not calls_retired(ann)
    assert token_for(Replica.open(str(ann.folder)), parse_remote(RETIRED), None) is None
    ann.run("peers", "add", RETIRED)
    assert calls_retired(ann)


@pytest.mark.slow
def test_the_watcher_says_why_it_skips_origin(ann: Terminal) -> None:
    ann.run("remote", "add", "origin", RETIRED)
    ann.run("peers", "remove", RETIRED)
    said = ann.run("watch", "--once", check=False).err
    assert "skips origin, because it was removed as a peer" in said
    ann.run("remote", "remove", "origin")
    assert "origin" not in ann.run("watch", "--once").err


@pytest.mark.slow
@pytest.mark.parametrize(
    "options", [("--peer", RETIRED), ("--peer", RETIRED[:-1]), ("--advertise", RETIRED)], ids=str
)
def test_a_restart_does_not_bring_a_peer_back(ann: Terminal, options: tuple[str, str]) -> None:
    ann.run("peers", "remove", RETIRED)
    with Server(ann.folder, *options) as server:
        assert len(list_peers(Replica.open(str(ann.folder)))) == 1
    assert "was removed" in "".join(server.said)
