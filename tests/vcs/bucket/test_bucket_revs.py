"""A rev that one machine hands out for a bucket works on all others, and a forged one on none."""

import asyncio
import json
import re
from dataclasses import replace
from pathlib import Path
from tempfile import mkdtemp
from threading import Event
from typing import Any

import httpx
import pytest

from pyvcs import Commit, Repository
from pyvcs.api.repository import replica_of
from pyvcs.bucket.bucket_repository import BucketReplica
from pyvcs.errors import ConnectionLost, RevisionUnknown
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.edit_together import EditRequest, edit_together
from pyvcs.ext.server.listeners import Listener, Listeners
from pyvcs.ext.server.tokens import add_token
from pyvcs.merge.engine_version import ENGINE
from pyvcs.objects import codec
from pyvcs.objects.oid import Oid
from pyvcs.refs.rev import Rev
from pyvcs.replica import Replica
from pyvcs.state import remote
from pyvcs.sync.peer.push_rules import Rights
from pyvcs.sync.storage.open_storage import open_files
from pyvcs.sync.storage.remote import StorageRemote
from pyvcs.sync.storage.segment import SEGMENTS
from pyvcs.sync.sync import SyncPolicy, sync
from support.people import ADA
from support.replication.moto_service import moto_bucket
from support.replication.servers import Server


class Bucket:
    """A bucket with a document, in which the files `a` and `b` were pushed concurrently."""

    def __init__(self, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self._folder = folder
        self._monkeypatch = monkeypatch
        self.address = moto_bucket().address()
        self._seed = Repository.in_memory()
        self.first = self._seed.save({"d.json": {"n": 0}}, "first", author=ADA).merged
        self.push("a")
        self.push("b")

    def push(self, path: str) -> Commit:
        """Add a head."""
        writer = Repository.in_memory()
        writer.sync(self._seed)
        commit = writer.save({path: path.encode()}, path, author=ADA).merged
        writer.sync(self.address, pull=False)
        return commit

    def new_machine(self) -> Repository:
        self._monkeypatch.setenv("XDG_CACHE_HOME", mkdtemp(dir=self._folder))
        return Repository.open(self.address)


@pytest.fixture
def bucket(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Bucket:
    return Bucket(tmp_path, monkeypatch)


def altered_tip(repository: Repository, **fields: Any) -> str:
    """Return the rev that the tip would have with other fields."""
    tip = Oid.from_hex(repository.lookup().id)
    commit = replace(replica_of(repository).store.commit(tip), **fields)
    return str(Rev.of(codec.oid_of(codec.encode(commit)), commit))


@pytest.mark.slow
def test_a_new_machine_saves_onto_an_outdated_merge_after_compaction(bucket: Bucket) -> None:
    seen = bucket.new_machine().lookup()
    bucket.push("c")
    sync(replica_of(Repository.in_memory()), bucket.address, SyncPolicy(repack=True))
    other = bucket.new_machine()
    with pytest.raises(RevisionUnknown):
        other.lookup(seen.id)
    assert bucket.new_machine().files(at=seen) == ["a", "b", "d.json"]
    assert other.is_ancestor(seen.rev, "main")
    assert not other.is_ancestor(seen.rev, seen.parents[0])
    saved = other.save({"d.json": {"n": 1}}, "edit", onto=seen.rev, author=ADA).ours
    assert (saved.parents, saved.rev) == ((seen.id,), saved.id)
    last = bucket.new_machine()
    assert last.files() == ["a", "b", "c", "d.json"]
    assert (last.read_json("d.json"), last.fsck()) == ({"n": 1}, [])


@pytest.mark.slow
def test_a_machine_that_has_just_pulled_pulls_again_for_a_new_rev(bucket: Bucket) -> None:
    behind = bucket.new_machine()
    assert behind.is_ancestor(bucket.push("c").rev, "main")
    bucket.push("d")
    assert "d" in behind.files(at=bucket.new_machine().lookup().rev)


@pytest.mark.slow
@pytest.mark.parametrize("engine", [ENGINE - 1, ENGINE + 1])
def test_a_merge_of_another_engine_counts_if_its_files_agree(bucket: Bucket, engine: int) -> None:
    machine = bucket.new_machine()
    tip = machine.lookup()
    same = altered_tip(machine, engine=engine)
    assert (machine.lookup(same).rev, machine.lookup()) == (same, tip)
    tree = replica_of(machine).store.commit(Oid.from_hex(bucket.first.id)).tree
    with pytest.raises(RevisionUnknown, match="has another result"):
        machine.lookup(altered_tip(machine, engine=engine, tree=tree))


@pytest.mark.slow
def test_only_possible_heads_of_one_branch_are_merged(bucket: Bucket) -> None:
    machine = bucket.new_machine()
    a, b = machine.lookup().parents
    others = [a, bucket.first.id, machine.lookup().id, "f" * 64]
    for branch in ("other", "deleted"):
        machine.create_branch(branch, at=bucket.first)
        others.append(machine.save({branch: b""}, branch, branch=branch, author=ADA).merged.id)
    machine.delete_branch("deleted", force=True)
    forged = [(ENGINE, sorted([a, other])) for other in others]
    for engine, heads in [*forged, (ENGINE, [a, b] * 1000), (9_999_999_999, [a, b])]:
        rev = Rev(Oid.from_hex("0" * 64), engine, tuple(head[:16] for head in heads))
        with pytest.raises(RevisionUnknown, match="there is no branch, tag or commit"):
            machine.lookup(str(rev))


@pytest.mark.slow
def test_no_branch_hides_a_rev(bucket: Bucket) -> None:
    machine = bucket.new_machine()
    tip = machine.lookup()
    machine.create_branch(tip.rev, at=bucket.first)
    assert machine.lookup(tip.rev) == tip


def test_the_example_of_the_format_is_a_rev() -> None:
    page = Path(__file__).parents[3] / "docs/formats/storage.md"
    [example] = re.findall(r"[0-9a-f]{64}-\S+", page.read_text(encoding="utf-8"))
    assert str(Rev.parse(example)) == example


@pytest.mark.slow
def test_a_server_hands_out_revs_everywhere_and_takes_those_of_others(bucket: Bucket) -> None:
    old = bucket.new_machine().lookup().rev
    bucket.push("c")
    machine = bucket.new_machine()
    rev = machine.lookup().rev
    headers = {"authorization": f"Bearer {add_token(replica_of(machine), 'ada')}"}
    with (
        Server(bucket.address) as server,
        httpx.Client(base_url=server.url, headers=headers, timeout=None, trust_env=False) as web,
    ):
        for route in ("documents", "documents/d.json", "status", "files", f"commits/{rev}"):
            assert web.get(f"api/{route}").json()["rev"] == rev
        assert web.get("api/status").json()["branches"] == {"main": rev}
        assert web.get("api/commits").json()["commits"][0]["rev"] == rev
        for route, start in [(f"events/d.json?rev={old}", old)]:
            with web.stream("GET", f"api/{route}") as stream:
                event = json.loads(next(stream.iter_lines()).removeprefix("data:"))
            assert (event["rev"], event.get("from")) == (rev, start)
        empty = web.post("api/documents/d.json", json={"id": "1", "rev": old, "ops": []}).json()
        assert (empty["mine"], empty["from"], empty["rev"]) == (old, old, rev)


@pytest.mark.slow
def test_a_listing_during_a_compaction_is_no_rollback(bucket: Bucket) -> None:
    """A listing is no snapshot: it can miss both the old segments and their replacement."""
    machine = bucket.new_machine()
    seen = machine.lookup()
    sync(Replica.in_memory(), bucket.address, SyncPolicy(repack=True))
    files = open_files(remote.Bucket(bucket.address), None)
    [(name, info)] = files.storage.list(SEGMENTS).items()
    content = files.storage.get(name, limit=info.size)
    assert content is not None
    files.storage.delete([name])
    service = moto_bucket()

    def restore_after_one_listing(_method: str) -> None:
        if len(service.requests) > 1:
            service.fault = None
            files.storage.put(name, content)

    service.fault = restore_after_one_listing
    assert Repository.open(bucket.address).lookup() == seen


@pytest.mark.slow
def test_a_rev_is_in_its_branch_while_another_process_pulls_it(
    bucket: Bucket, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("pyvcs.bucket.bucket_repository.FRESH_SECONDS", 3600)
    machine = bucket.new_machine()
    new = bucket.push("c")
    cache = Replica.open(str(replica_of(machine).directory))
    StorageRemote(
        cache, open_files(remote.Bucket(bucket.address), None)
    ).pull()  # This moves no refs yet.
    replica_of(machine).store.refresh()
    assert machine.is_ancestor(new.rev, "main")


@pytest.mark.slow
def test_a_clone_takes_a_commit_of_the_bucket(bucket: Bucket, tmp_path: Path) -> None:
    seen = bucket.new_machine().lookup()
    clone = Repository.clone(bucket.address, tmp_path / "clone")
    assert clone.lookup(seen) == clone.merge(seen) == seen
    assert clone.save({"c": b""}, "c", onto=seen, author=ADA).ours.parents == (seen.id,)


@pytest.mark.slow
def test_a_check_reads_revs_that_its_machine_lacks(bucket: Bucket) -> None:
    seen = bucket.new_machine().lookup()
    bucket.push("c")
    machine = bucket.new_machine()

    def check(merged: Commit) -> bool:
        with pytest.raises(RevisionUnknown):
            machine.lookup("f" * 64)
        assert not machine.is_ancestor(merged, "main")
        return machine.files(at=seen.rev) == ["a", "b", "d.json"]

    machine.save({"e": b""}, "e", check=check, author=ADA)
    assert "e" in bucket.new_machine().files()
    assert machine.fsck() == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("method", "path"), [("POST", b"d.json"), ("PUT", b"e.json"), ("DELETE", b"d.json")]
)
def test_a_request_that_two_servers_have_begun_counts_once(
    bucket: Bucket, monkeypatch: pytest.MonkeyPatch, method: str, path: bytes
) -> None:
    monkeypatch.setattr("pyvcs.bucket.bucket_repository.FRESH_SECONDS", 3600)
    one, two = bucket.new_machine(), bucket.new_machine()
    operation = {"op": "add", "path": "/n", "value": 1}
    body: Any = {"id": "1", "rev": one.lookup().rev, "ops": [operation], "value": {}}

    def send(machine: Repository) -> object:
        reader = DocumentReader(replica_of(machine))
        reader.replica.makes_server_merges = True
        request = EditRequest(Documents(reader, Rights(), "ada"), path, body, method=method)
        [response] = edit_together(reader, [request])
        assert isinstance(response, dict)
        return response["mine"]

    mine = send(one)
    later = one.save({path.decode(): {"n": 2}}, "later", onto="main", author=ADA).merged
    assert send(two) == mine
    assert bucket.new_machine().lookup() == later


@pytest.mark.slow
def test_an_outage_right_after_an_edit_is_no_error_of_the_document(bucket: Bucket) -> None:
    bucket.new_machine()
    documents = Documents(
        DocumentReader(BucketReplica(remote.Bucket(bucket.address))), Rights(), "ada"
    )
    moto_bucket().fault = lambda _method: (500, "InternalError")
    with pytest.raises(ConnectionLost):
        EditRequest(documents, b"d.json", {}).response(Oid.from_hex(bucket.first.id))


@pytest.mark.slow
def test_a_server_keeps_running_while_a_listener_waits_for_the_bucket(bucket: Bucket) -> None:
    rev = bucket.new_machine().lookup().rev

    async def join() -> str:
        loop = asyncio.get_running_loop()

        def wait_for_the_loop(_method: str) -> None:
            has_run = Event()
            loop.call_soon_threadsafe(has_run.set)
            has_run.wait()

        replica = BucketReplica(remote.Bucket(bucket.address))
        listeners = Listeners(lambda: replica, look_seconds=3600)
        moto_bucket().fault = wait_for_the_loop
        listeners.join("key", Listener(b"d.json", "ada"))
        await listeners.check_refs()
        return listeners.tip(Rights())

    assert asyncio.run(join()) == rev
