"""A sync can wait for its remote for minutes, while you and other syncs change the repository."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from random import Random

import pytest

from pyvcs.errors import ConnectionLost, FilterMismatch, ObjectsLacking
from pyvcs.ext.watch.background import new_gossip
from pyvcs.ext.watch.gossip import Gossip
from pyvcs.replica import Replica
from pyvcs.sync.peer import client
from pyvcs.sync.transfer.quarantine import ObjectReceiver
from support.leaks import SECRET, leaking_team, own_files_with, run_filter
from support.replication.exchanges import run_over
from support.replication.wires import Wire, run_session
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

HUB = "attic:notes"


class SlowWire(Wire):
    """A wire on which `meanwhile` happens before the first response arrives."""

    def __init__(self, there: Replica, meanwhile: Callable[[], object]) -> None:
        super().__init__(there)
        self._meanwhile = meanwhile

    def exchange(self, turn: Iterable[bytes]) -> Iterator[bytes]:
        response = list(super().exchange(turn))
        if len(self.round_trips) == 1:
            self._meanwhile()
        yield from response


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    """A repository whose one commit is also in ../hub."""
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("soup", {"soup": "leek\n"})
    ann.run("init", "--bare", "../hub")
    ann.run("sync", "../hub")
    return ann


def gossip_of_a_server(replica: Replica) -> Gossip:
    return Gossip(partial(Replica.open, str(replica.root)), Random(0))


@pytest.mark.parametrize("gossip_of", [new_gossip, gossip_of_a_server])
@pytest.mark.parametrize(
    ("setup", "change", "is_sent"),
    [
        (f"remote add origin {HUB}", "remote rename origin hub", True),
        (f"remote add origin {HUB}", "remote remove origin", False),
        (f"remote add origin {HUB}", "remote set-url origin attic:private", False),
        (f"remote add origin {HUB}", "config remote.origin.watch false", False),
        (f"remote add origin {HUB}", "config sync.push false", False),
        (f"remote add origin {HUB}", "remote add mine ../mine; push -u mine main", False),
        (f"peers add {HUB}", f"peers remove {HUB}", False),
    ],
)
def test_a_remote_that_you_give_up_meanwhile_gets_no_later_commit(
    ann: Terminal,
    monkeypatch: pytest.MonkeyPatch,
    gossip_of: Callable[[Replica], Gossip],
    setup: str,
    change: str,
    is_sent: bool,
) -> None:
    ann.run("init", "--bare", "../mine")
    ann.run(*setup.split())

    def meanwhile() -> None:
        for command in change.split("; "):
            ann.run(*command.split())
        ann.commit("private", {"diary": "dear diary\n"})

    with Replica.open(ann.folder) as here, Replica.open(ann.folder.parent / "hub") as hub:
        wire = SlowWire(hub, meanwhile)
        monkeypatch.setattr(client, "open_transport", lambda *_, **__: wire)
        [attempt] = gossip_of(here).step()
    assert not attempt.error
    assert ("private" in ann.run("-C", "../hub", "log", "main").out) == is_sent


# The simulation lets these two syncs fail (see `may_fail`), so only these tests check their result.


def resume_one_download_twice(ann: Terminal) -> None:
    """Let two overlapping syncs of Bob resume a download that has all objects."""
    ann.run("clone", "../hub", "../bob")
    ann.commit("more", {"soup": "leek\nsalt\n"})
    open_bob = partial(Replica.open, ann.folder.parent / "bob")

    class BreakingWire(Wire):
        def exchange(self, turn: Iterable[bytes]) -> Iterator[bytes]:
            *beginning, _end = super().exchange(turn)
            yield from beginning

    with Replica.open(ann.folder) as there, open_bob() as slow, open_bob() as fast:
        with pytest.raises(ConnectionLost):
            run_over(fast, BreakingWire(there))
        run_over(slow, SlowWire(there, lambda: run_session(fast, there)))
        assert slow.refs.tips == there.refs.tips


def test_two_syncs_resume_a_download_that_has_all_objects(ann: Terminal) -> None:
    resume_one_download_twice(ann)


def test_two_syncs_that_resume_one_download_lose_nothing(ann: Terminal) -> None:
    with suppress(ObjectsLacking):
        resume_one_download_twice(ann)
    with Replica.open(ann.folder) as there, Replica.open(ann.folder.parent / "bob") as bob:
        assert bob.refs.tips == there.refs.tips
        run_session(bob, there)
    ann.run("-C", "../bob", "fsck")


def sync_across_a_filter(ann: Terminal, ben: Terminal) -> None:
    """Let Ben filter while he syncs with Ann."""
    ann.commit("more", {"soup": "leek\n"})
    with Replica.open(ann.folder) as there, Replica.open(ben.folder) as here:
        run_over(here, SlowWire(there, lambda: run_filter(ben, "--text", texts=SECRET)))


def test_a_sync_that_spans_a_filter_names_the_filter(tmp_path: Path) -> None:
    team = leaking_team(tmp_path)
    with pytest.raises(FilterMismatch):
        sync_across_a_filter(team.ann, team.ben)


def test_a_hub_that_is_filtered_during_a_push_names_the_filter(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    team = leaking_team(tmp_path)
    team.ann.commit("more", {"soup": f"leek\n{SECRET}\n"})
    add = ObjectReceiver.add

    def filter_first(receiver: ObjectReceiver, block: bytes) -> None:
        monkeypatch.setattr(ObjectReceiver, "add", add)
        run_filter(team.hub, "--text", texts=SECRET)
        receiver.add(block)

    monkeypatch.setattr(ObjectReceiver, "add", filter_first)
    assert "`pyvcs filter` has rewritten" in team.ann.run("sync", check=False).err
    assert "pyvcs filter --like origin" in team.ann.run("sync", check=False).err
    assert not own_files_with(team.hub)


def test_a_sync_that_spans_a_filter_brings_nothing_back(tmp_path: Path) -> None:
    team = leaking_team(tmp_path)
    with pytest.raises((ObjectsLacking, FilterMismatch)):
        sync_across_a_filter(team.ann, team.ben)
    with (
        Replica.open(team.ann.folder) as ann,
        Replica.open(team.ben.folder) as ben,
        pytest.raises(FilterMismatch),
    ):
        run_session(ben, ann)
    team.ben.run("fsck")
    assert not own_files_with(team.ben)
