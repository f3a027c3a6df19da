"""After you make room, a photo that is put back is a photo, and old versions stay away."""

from __future__ import annotations

import random
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.errors import Refused
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.erase_blobs import Absence, erase_blobs
from pyvcs.objects.store.placeholder import placeholder
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import File
from pyvcs.operations.erase.requests import commit_request
from pyvcs.operations.heads import with_heads
from pyvcs.operations.new_commit import CommitInfo, write_commit
from pyvcs.refs.operation_log import LoggedCommand, OperationKind
from pyvcs.refs.ref import Ref
from pyvcs.replica import Replica
from pyvcs.sync.client import Client
from pyvcs.sync.protocol.permissions import Rights
from pyvcs.sync.report import SyncOptions
from pyvcs.sync.storage.connect import init_folder
from pyvcs.sync.storage.files import new_key
from pyvcs.sync.storage.remote import COMPACT_AT
from support.people import ADA
from support.replication.blobs import has_bytes, oid_of_blob
from support.replication.servers import new_token, serving
from support.replication.wires import Wire
from support.terminals.terminal import Done, Terminal

SIZE = 600_000
PHOTO, OLD = (b"\0" + random.Random(seed).randbytes(SIZE) for seed in range(2))
DIARY = b"\0" + random.Random(5).randbytes(SIZE)
MAKE_ROOM = ("erase", "--yes", "--before", "now")


@dataclass(frozen=True)
class Machines:
    """Two machines that have had both photos, and their hub, which is a repository or a storage."""

    big: Terminal
    small: Terminal
    hub: Terminal
    address: str
    is_storage: bool

    def delete_photos(self) -> None:
        self.small.run("rm", "-r", "trip", "old.jpg")
        self.small.run("commit", "-m", "tidy")
        self.small.run("sync")

    def make_room(self, *, on_hub: bool = False) -> None:
        self.delete_photos()
        self.small.run(*MAKE_ROOM)
        if on_hub and not self.is_storage:
            self.hub.run(*MAKE_ROOM)
        self.small.run("sync", *(["--repack"] if on_hub and self.is_storage else []))

    def new_clone(self) -> Terminal:
        done = self.big.run("clone", self.address, "../new", check=False)
        assert done.code == (1 if "wrote a placeholder" in done.err else 0), done
        return self.big.at(self.big.folder.parent / "new")


@pytest.fixture
def machines(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Machines]:
    kind = getattr(request, "param", "path")
    big = Terminal.init(tmp_path / "big")
    big.commit("photos", {"trip/photo.jpg": PHOTO, "old.jpg": OLD, "note": "1"})
    hub = tmp_path / "hub"

    def joined(address: str, *, is_storage: bool) -> Machines:
        big.run("remote", "add", "origin", address)
        big.run("sync")
        big.run("clone", address, "../small")
        return Machines(big, big.at(tmp_path / "small"), big.at(hub), address, is_storage)

    if kind == "encrypted":
        big.environ["PYVCS_KEY"] = new_key()
    if kind in ("folder", "encrypted"):
        yield joined(init_folder(hub, key=big.environ.get("PYVCS_KEY")), is_storage=True)
        return
    with Replica.init(hub) as replica:
        replica.config.set("sync.follow", True)
        if kind == "path":
            yield joined(str(hub), is_storage=False)
            return
        big.environ["PYVCS_TOKEN"] = new_token(replica)
        with serving(replica) as url:
            yield joined(url, is_storage=False)


def through(*kinds: str) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("machines", kinds, indirect=True)


def stores(terminal: Terminal, content: bytes) -> bool:
    with Replica.open(terminal.folder) as replica:
        return has_bytes(replica, content[:100])


def get_placeholder(terminal: Terminal, command: str) -> Done:
    done = terminal.run(command, check=False)
    assert (done.code, "wrote a placeholder" in done.err) == (1, True), done
    return done


def shows_photo(terminal: Terminal, path: str) -> bool:
    return (terminal.folder / path).read_bytes() == PHOTO


@pytest.mark.slow
@through("path", "http", "encrypted")
@pytest.mark.parametrize("way", ["commit here", "revert there", "offline copy"])
def test_a_photo_comes_back_through_a_hub_that_has_made_room(machines: Machines, way: str) -> None:
    big, small = machines.big, machines.small
    machines.make_room(on_hub=True)
    path = "trip/photo.jpg" if way == "revert there" else "back.jpg"
    if way == "commit here":
        small.commit("back", {path: PHOTO})
    elif way == "revert there":
        big.run("sync")
        big.run("revert", "HEAD")
    else:
        big.commit("copy", {path: PHOTO})
    for each in (small, big, small):
        assert "placeholder" not in each.run("sync").err
    assert all(shows_photo(each, path) for each in (small, big, machines.new_clone()))
    if machines.address.startswith("http"):  # Only then does sync.follow count.
        assert shows_photo(machines.hub, path)
    assert stores(small, OLD) == (way == "revert there")


@pytest.mark.slow
@through("http")
def test_a_refused_tag_holds_no_photo_back(machines: Machines) -> None:
    big, small = machines.big, machines.small
    machines.make_room(on_hub=True)
    token = machines.hub.run("token", "add", "narrow", "--write", "main").out.strip()
    big.environ["PYVCS_TOKEN"] = small.environ["PYVCS_TOKEN"] = token
    big.commit("copy", {"back.jpg": PHOTO})
    for each in (big, small):
        each.run("tag", "v1")
        assert "may not move the tag 'v1'" in each.run("sync", check=False).err
    assert shows_photo(small, "back.jpg")


@pytest.mark.slow
@through("folder")
def test_a_photo_comes_back_in_a_copied_folder(machines: Machines) -> None:
    machines.make_room(on_hub=True)
    machines.big.commit("copy", {"archive/trip/photo.jpg": PHOTO})
    machines.big.run("sync")
    machines.small.run("sync")
    assert shows_photo(machines.small, "archive/trip/photo.jpg")


@pytest.mark.slow
def test_a_program_puts_a_photo_back(machines: Machines) -> None:
    machines.make_room(on_hub=True)
    machines.small.write("back.jpg", PHOTO)
    with Repository.open(machines.small.folder) as repository:
        repository.commit("back")
        repository.sync()
    assert shows_photo(machines.new_clone(), "back.jpg")


@pytest.mark.slow
def test_a_host_that_only_pulls_fetches_the_photo_and_no_other_history(machines: Machines) -> None:
    big, small = machines.big, machines.small
    machines.delete_photos()
    big.run("sync")
    big.commit("other", {"other.bin": random.Random(3).randbytes(SIZE)})
    big.run("sync")
    small.run("sync")
    small.run(*MAKE_ROOM)
    big.commit("back", {"back.jpg": PHOTO})
    big.run("sync")
    with Replica.open(small.folder) as here, Replica.open(machines.hub.folder) as hub:
        wire = Wire(hub)
        Client(here, wire, SyncOptions(push=False)).run()
    assert SIZE < wire.received < 1.1 * SIZE
    small.run("merge")
    assert shows_photo(small, "back.jpg")


@pytest.mark.slow
@through("path", "http")
def test_the_hint_of_restore_fetches_an_old_photo(machines: Machines) -> None:
    machines.make_room()
    machines.small.run("clone", ".", "../new")
    new = machines.small.at(machines.small.folder.parent / "new")  # It has only received the stub.
    for each in (machines.small, new):
        restore = ("restore", "--source", "HEAD~1", "trip")
        assert "switch --detach" in each.run(*restore, check=False).err
        assert not (each.folder / "trip").exists()
        assert each.run("switch", "--detach", "HEAD~1", check=False).code == 1
        each.run("sync", machines.address)
        assert "placeholder" not in each.run("status").out
        each.run("switch", "main")
        each.run(*restore)
        assert shows_photo(each, "trip/photo.jpg")


@pytest.mark.slow
def test_a_machine_that_has_the_photo_gives_it_to_those_that_lack_it(machines: Machines) -> None:
    big, small = machines.big, machines.small
    machines.make_room(on_hub=True)
    assert small.run("revert", "HEAD", check=False).code == 1
    for each in (small, big, big, small):
        each.run("sync")
    assert all(shows_photo(each, "trip/photo.jpg") for each in (small, big))


def test_a_placeholder_replaces_no_file_and_the_hint_fetches_the_photo(machines: Machines) -> None:
    small = machines.small
    small.commit("retouch", {"trip/photo.jpg": "retouched"})
    small.run(*MAKE_ROOM)
    assert "switch --detach" in small.run("revert", "HEAD", check=False).err
    assert small.read("trip/photo.jpg") == "retouched"
    small.run("switch", "--detach", "HEAD~1", check=False)
    for command in ("sync", "switch main", "revert HEAD"):
        small.run(*command.split())
    assert shows_photo(small, "trip/photo.jpg")


@pytest.mark.slow
@through("folder")
@pytest.mark.parametrize("repacks_first", [False, True])
def test_the_hint_fetches_only_current_files_from_a_storage(
    machines: Machines, repacks_first: bool
) -> None:
    big, small = machines.big, machines.small
    machines.delete_photos()
    small.run(*MAKE_ROOM)
    big.commit("copy", {"back.jpg": PHOTO})
    big.run("sync")  # It can't know yet that anyone lacks the photo.
    assert "`pyvcs fsck --repair --from origin`" in get_placeholder(small, "sync").err
    if repacks_first:  # That must not destroy the only copy that it could get.
        small.run("sync", "--repack")
    small.run("fsck", "--repair", "--from", "origin")
    assert shows_photo(small, "back.jpg")
    assert not stores(small, OLD)
    assert "fsck" not in small.run("sync", "--repack").err
    assert shows_photo(machines.new_clone(), "back.jpg")


@through("folder")
def test_a_tag_gets_the_hint_only_while_it_is_checked_out(machines: Machines) -> None:
    small = machines.small
    machines.make_room()
    small.run("tag", "old", "HEAD~1")
    assert "fsck" not in small.run("sync").err
    small.run("switch", "--detach", "old", check=False)
    assert "fsck --repair" in small.run("sync", check=False).err


@pytest.mark.slow
def test_a_repair_takes_a_photo_that_you_have_copied_over_its_placeholder(
    machines: Machines,
) -> None:
    small = machines.small
    machines.make_room()
    small.run("revert", "HEAD", check=False)
    small.write("trip/photo.jpg", PHOTO)
    small.run("fsck", "--repair")
    assert stores(small, PHOTO)


@pytest.mark.slow
@through("folder")
def test_the_repack_of_a_full_machine_brings_no_old_version_back(machines: Machines) -> None:
    big, small = machines.big, machines.small
    machines.make_room()
    big.commit("offline, so it still has both photos", {"note": "2"})
    big.run("sync", "--repack")
    small.run("sync")
    assert small.read("note") == "2"
    assert not stores(small, PHOTO)
    small.run("sync", "--repack")
    big.run("sync", "--repack")
    assert not stores(machines.new_clone(), PHOTO)


@pytest.mark.slow
@through("path", "folder")
@pytest.mark.parametrize("order", ["room first", "secret first", "secret elsewhere"])
def test_a_secret_stays_banned_whatever_makes_room(machines: Machines, order: str) -> None:
    big, small = machines.big, machines.small
    machines.delete_photos()
    if order == "secret first":
        small.run("erase", "--yes", "trip")
    small.run(*MAKE_ROOM)
    if order == "room first":
        small.run("erase", "--yes", "trip")
    big.run("sync")
    if order == "secret elsewhere":
        big.run("clone", ".", "../third")
        big.run("-C", "../third", "erase", "--yes", "trip")
        assert "asks to erase" in small.run("sync", "../third").err
        small.run("erase", "--accept", "--yes")
    small.run("sync", *["--repack"] * machines.is_storage)
    big.commit("back", {"back.jpg": PHOTO})
    assert "asks to erase" in big.run("sync").err
    get_placeholder(small, "sync")
    small.run("fsck", "--repair", "--from", "../big")
    assert not stores(small, PHOTO)
    small.write("again.jpg", PHOTO)
    assert "can't be committed" in small.run("commit", "-m", "again", check=False).err
    if machines.is_storage:
        assert not stores(machines.new_clone(), PHOTO)


@pytest.mark.slow
def test_no_sync_brings_back_what_someone_asks_to_erase(machines: Machines) -> None:
    big, small = machines.big, machines.small
    machines.make_room()
    big.run("sync")
    big.run("clone", ".", "../third")
    big.run("-C", "../third", "erase", "--yes", "trip")
    big.run("sync", "../third")
    big.run("sync")
    small.run("sync")
    big.commit("back", {"back.jpg": PHOTO})
    assert "did not store" in big.run("sync", "../small").err
    get_placeholder(small, "sync")
    assert not stores(small, PHOTO)


@pytest.mark.slow
def test_a_peer_gets_no_private_file_by_calling_it_evicted(machines: Machines) -> None:
    big = machines.big
    private = b"\0" + random.Random(4).randbytes(SIZE)
    big.run("switch", "-c", "diary")
    big.commit("private", {"diary": private})
    big.run("switch", "main")
    blob = oid_of_blob(private)
    with Replica.open(machines.hub.folder) as hub:
        with hub.transaction("erase") as tx:
            commit_request(hub, tx, [blob], subject="room", author=ADA, absence=Absence.EVICTED)
        with StoreWriter(hub.store) as writer:
            writer.put_stub(blob, len(private))
            writer.publish()
    big.run("sync", "--pull")
    big.commit("news", {"note": "2"})
    big.run("sync", "--push")  # Now the hub names all its stubs.
    assert not stores(machines.hub, private)
    big.write("bait", placeholder(blob))
    big.run("sync")
    assert (big.folder / "bait").read_bytes() == placeholder(blob)


def call_evicted(terminal: Terminal, blob: Oid) -> None:
    with Replica.open(terminal.folder) as replica, replica.transaction("erase") as tx:
        commit_request(replica, tx, [blob], subject="room", author=ADA, absence=Absence.EVICTED)


def evict_private_diary(terminal: Terminal) -> None:
    terminal.run("switch", "-c", "private")
    terminal.commit("diary", {"diary": DIARY})
    terminal.run("rm", "diary")
    terminal.run("commit", "-m", "tidy")
    terminal.run(*MAKE_ROOM)
    terminal.run("switch", "main")


def put_diary_back(terminal: Terminal) -> None:
    terminal.run("switch", "private")
    terminal.commit("back", {"diary": DIARY})
    terminal.run("switch", "main", check=False)  # It exits with 1 if it writes a placeholder.


@pytest.mark.slow
def test_text_from_a_peer_never_becomes_a_private_file(machines: Machines) -> None:
    big, small = machines.big, machines.small
    bait = placeholder(oid_of_blob(DIARY))
    evict_private_diary(small)
    big.commit("bait", {"bait": bait})
    call_evicted(big, oid_of_blob(bait))
    big.run("sync")
    small.run("sync")
    small.write("copy", bait)
    assert "has never had" in small.run("commit", "-m", "copy", check=False).err
    (small.folder / "copy").unlink()
    put_diary_back(small)
    small.write("copy", bait)
    small.run("sync")
    assert {(small.folder / name).read_bytes() for name in ("bait", "copy")} == {bait}


@pytest.mark.slow
def test_a_symlink_is_never_filled(machines: Machines) -> None:
    big, small = machines.big, machines.small
    machines.make_room()
    small.commit("back", {"back.jpg": PHOTO})
    text = placeholder(oid_of_blob(PHOTO))
    with Replica.open(big.folder) as replica, replica.transaction("commit") as tx:
        with StoreWriter(replica.store) as writer:
            link = File(Mode.SYMLINK, writer.put(text))
            writer.publish()
        tip = tx.refs.tips["main"]
        commit, _ = write_commit(replica, CommitInfo((tip,), "link", ADA, tip), {b"l": link}, None)
        refs = with_heads(replica, tx.refs, "main", [commit])
        tx.commit(refs, LoggedCommand("commit", OperationKind.SYNC))
    call_evicted(big, link.oid)
    for each in (big, small, small):
        each.run("sync")
    assert "clean" in small.run("status").out


@pytest.mark.slow
@through("path", "folder")
def test_a_peer_cannot_share_a_private_file_that_you_have_evicted(machines: Machines) -> None:
    big, small = machines.big, machines.small
    blob = oid_of_blob(DIARY)
    evict_private_diary(small)
    call_evicted(big, blob)
    with Replica.open(big.folder) as replica, StoreWriter(replica.store) as writer:
        writer.put_stub(blob, len(DIARY))
        writer.publish()
    for each in (big, small):  # The list arrives first, so the stub seems to be known.
        each.run("sync")
    big.commit("bait", {"bait": placeholder(blob)})
    big.run("sync")
    assert "never shared" in small.run("sync", check=False).err
    put_diary_back(small)
    small.run("sync", *["--repack"] * machines.is_storage, check=False)
    assert not (small.folder / "bait").exists()
    assert not stores(machines.new_clone(), DIARY)


@pytest.mark.slow
def test_a_peer_may_send_the_bytes_of_a_private_file_that_you_have_evicted(
    machines: Machines,
) -> None:
    big, small = machines.big, machines.small
    evict_private_diary(small)
    call_evicted(big, oid_of_blob(DIARY))
    big.run("sync")
    small.run("sync")
    big.commit("the same", {"same": DIARY})
    small.run("sync", "../big")  # In the first sync with a peer, a client names its stubs.
    assert (small.folder / "same").read_bytes() == DIARY


def ask_to_erase_photo(machines: Machines) -> None:
    machines.big.run("sync")
    machines.big.run("clone", ".", "../third")
    machines.big.run("-C", "../third", "erase", "--yes", "trip")
    machines.big.run("sync", "../third")


@pytest.mark.slow
@through("path", "folder")
def test_a_request_counts_in_the_sync_that_brings_the_bytes(machines: Machines) -> None:
    big, small = machines.big, machines.small
    machines.make_room()
    ask_to_erase_photo(machines)
    big.commit("back", {"back.jpg": PHOTO})
    if machines.is_storage:
        big.run("sync")
        get_placeholder(small, "sync")
    else:
        big.run("sync", "../small")
    assert not stores(small, PHOTO)
    small.run("fsck", "--repair", "--from", "../big")
    assert not stores(small, PHOTO)
    assert "still here" not in small.run("status").out
    small.run("erase", "--accept", "--yes")  # A tip has the stub, but there is nothing to keep.
    assert "asks to erase" not in small.run("status").out


@pytest.mark.slow
def test_a_request_bans_what_you_have_evicted(machines: Machines) -> None:
    big, small = machines.big, machines.small
    machines.make_room()
    ask_to_erase_photo(machines)
    with Replica.open(big.folder) as replica, replica.transaction("tag") as tx:
        tags = {"bait": Ref().moved([oid_of_blob(PHOTO)])}
        tx.commit(replace(tx.refs, tags=tags), LoggedCommand("tag", OperationKind.SYNC))
    small.run("sync", "../big")
    small.write("again.jpg", PHOTO)
    assert "can't be committed" in small.run("commit", "-m", "again", check=False).err
    assert not stores(small, PHOTO)


@pytest.mark.slow
def test_erasing_a_text_bans_the_versions_that_it_cannot_search(machines: Machines) -> None:
    small = machines.small
    small.commit("leak", {"trip/photo.jpg": "hunter2"})
    machines.make_room()
    missed = small.run("erase", "--yes", "--text", stdin="no such text", check=False)
    assert "could not search 2 versions" in missed.err
    done = small.run("erase", "--yes", "--text", stdin="hunter2")
    assert "could not search 1 version of 'old.jpg'" in done.err
    small.commit("harmless", {"old.jpg": OLD})
    small.write("again.jpg", PHOTO)
    assert "can't be committed" in small.run("commit", "-m", "again", check=False).err


@pytest.mark.slow
@through("folder")
def test_a_repack_keeps_a_photo_that_only_a_tag_has(machines: Machines) -> None:
    big = machines.big
    machines.make_room(on_hub=True)
    big.run("sync")
    big.commit("back", {"back.jpg": PHOTO})
    big.run("tag", "v1")
    big.run("rm", "back.jpg")
    big.run("commit", "-m", "tidy")
    big.run("sync", "--repack")
    assert stores(machines.new_clone(), PHOTO)


@pytest.mark.slow
@through("folder")
def test_a_machine_that_has_the_photo_replaces_its_stub_in_a_storage(machines: Machines) -> None:
    big, small = machines.big, machines.small
    machines.make_room(on_hub=True)
    small.run("revert", "HEAD", check=False)
    for each in (small, big):
        each.run("sync")
    files = sorted(machines.hub.folder.rglob("*"))
    big.run("sync")
    assert sorted(machines.hub.folder.rglob("*")) == files
    small.run("fsck", "--repair", "--from", "origin")
    assert shows_photo(small, "trip/photo.jpg")


@pytest.mark.slow
def test_sync_names_a_photo_that_the_hub_has_banned(machines: Machines) -> None:
    machines.make_room()
    machines.big.run("sync")
    with Replica.open(machines.hub.folder) as hub, hub.transaction("erase"):
        erase_blobs(hub.store, [oid_of_blob(PHOTO)])  # This is how 0.5.0 made room.
    machines.big.commit("back", {"back.jpg": PHOTO})
    assert "did not store" in machines.big.run("sync").err


@pytest.mark.slow
def test_a_photo_that_the_hub_lacks_costs_a_reader_nothing(machines: Machines) -> None:
    big, small = machines.big, machines.small
    machines.make_room(on_hub=True)
    small.run("revert", "HEAD", check=False)
    small.run("sync")
    big.run("sync", "--pull")
    with Replica.open(machines.hub.folder) as hub:
        for each, options in ((small, SyncOptions(push=False)), (big, SyncOptions())):
            with Replica.open(each.folder) as here:
                wire = Wire(hub, rights=Rights(move=()))
                Client(here, wire, options).run()
            assert len(wire.round_trips) == 1


@pytest.mark.slow
@pytest.mark.parametrize("way", ["resolve", "stash"])
def test_text_from_a_peer_becomes_no_private_file_by_a_detour(machines: Machines, way: str) -> None:
    small = machines.small
    bait = placeholder(oid_of_blob(DIARY))
    evict_private_diary(small)
    if way == "stash":
        small.write("copy", bait)
        assert "has never had" in small.run("stash", check=False).err
        return
    with Repository.open(machines.big.folder) as peer, Repository.open(small.folder) as owner:
        base = peer.lookup()
        peer.save({"note": b"theirs"}, "a conflict", author=ADA)
        peer.save({"note": b"other"}, "with itself", onto=base, author=ADA)
        owner.sync(peer)
        with pytest.raises(Refused, match="has never had"):
            owner.resolve(owner.conflicts()[0], value=bait, author=ADA)


@pytest.mark.slow
def test_a_private_file_that_is_gone_blocks_no_sync(machines: Machines) -> None:
    big, small = machines.big, machines.small
    evict_private_diary(small)
    small.run("branch", "-D", "private")
    small.run("gc", "--prune=now")
    big.commit("the same diary", {"diary": DIARY})
    big.run("rm", "diary")
    big.run("commit", "-m", "tidy")
    big.run(*MAKE_ROOM)
    big.run("sync")
    small.run("sync")
    assert small.run("rev-parse", "main").out == big.run("rev-parse", "main").out


@pytest.mark.slow
@through("folder")
def test_a_put_back_drops_nothing_else_from_a_storage(machines: Machines) -> None:
    small = machines.small
    small.commit("diary", {"diary": DIARY})
    machines.make_room(on_hub=True)
    small.run("rm", "diary")
    small.run("commit", "-m", "tidy")
    small.run(*MAKE_ROOM)
    small.commit("back", {"back.jpg": PHOTO})
    small.run("sync")
    clone = machines.new_clone()
    assert (stores(clone, DIARY), shows_photo(clone, "back.jpg")) == (True, True)


@pytest.mark.slow
@through("folder")
def test_a_tagged_photo_that_is_gone_stops_no_repack_and_no_compaction(machines: Machines) -> None:
    small = machines.small
    machines.make_room(on_hub=True)
    small.run("tag", "v1", "HEAD~1")
    small.run("sync", "--repack")
    with Repository.open(small.folder) as repository:
        for number in range(COMPACT_AT[1] + 1):
            repository.save({"note": b"%d" % number}, "note", author=ADA)
            repository.sync()
    segments = sorted((machines.hub.folder / "segments").iterdir())
    assert any(segments[1].name.encode() in later.read_bytes() for later in segments[2:])


@pytest.mark.slow
@through("folder")
def test_a_photo_that_is_gone_delays_no_other_one(machines: Machines) -> None:
    big, small = machines.big, machines.small
    small.commit("only here", {"trip/diary": DIARY})
    machines.make_room(on_hub=True)
    small.run("revert", "HEAD", check=False)
    for each in (small, big):
        each.run("sync", check=False)
    small.run("fsck", "--repair", "--from", "origin", check=False)
    assert shows_photo(small, "trip/photo.jpg")
