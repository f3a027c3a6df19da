"""A long push goes in parts: it resumes, and its parts give nobody more rights or more room.

The price of parts is that the server needs room for a push twice, and keeps unchecked bytes for up
to a week.
"""

import os
import random
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import httpx
import pytest

from pyvcs import Repository
from pyvcs.errors import ConnectionLost, Refused
from pyvcs.ext.server.limits import Limits
from pyvcs.ext.server.upload import MAX_AGE_SECONDS
from pyvcs.operations.gc import collect
from pyvcs.queries.branches import tip
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.peer.push_rules import READ_ONLY, Rights
from pyvcs.sync.peer.transports.base import MEDIA_TYPE
from pyvcs.sync.peer.transports.parts import MAX_PART_BYTES, MIN_PART_BYTES, part_name
from pyvcs.sync.sync import SyncPolicy, sync
from support.people import commit, new_repository, root_of
from support.replication.dying_link import DyingLink
from support.replication.ports import reserved_ports
from support.replication.replicas import assert_whole
from support.replication.servers import new_token, serving

MB = 1_000_000


@pytest.fixture
def there(tmp_path: Path) -> Replica:
    replica = new_repository(tmp_path / "there")
    commit(replica, {"a": "1"})
    return replica


@pytest.fixture
def here(there: Replica, tmp_path: Path) -> Replica:
    return clone(root_of(there), tmp_path / "here")


@pytest.fixture
def url(there: Replica) -> Iterator[str]:
    with serving(there, public_read=True) as url:
        yield url


def add_photos(replica: Replica, megabytes: int) -> None:
    for number in range(megabytes):
        commit(replica, {f"{number}.jpg": random.Random(number).randbytes(MB)})


def parts_in(replica: Replica) -> list[Path]:
    return sorted((root_of(replica) / ".pyvcs").glob("partial/*"))


def send(method: str, url: str, token: str | None, body: bytes | str = b"") -> httpx.Response:
    headers = {"content-type": MEDIA_TYPE}
    if token is not None:
        headers["authorization"] = f"Bearer {token}"
    return httpx.request(method, url, content=body, headers=headers, trust_env=False)


def put(url: str, token: str | None, part: bytes) -> int:
    return send("PUT", f"{url}uploads/1?offset=0", token, part).status_code


def cut_push(here: Replica, url: str, token: str) -> None:
    with DyingLink(url) as link:
        link.bytes_left = 1.5 * MB
        with pytest.raises(ConnectionLost):
            sync(here, link.url, token=token)


@pytest.mark.slow
def test_a_cut_push_resumes_although_both_sides_get_commits(
    here: Replica, there: Replica, url: str, tmp_path: Path
) -> None:
    token = new_token(there)
    bob = clone(root_of(there), tmp_path / "bob")
    add_photos(here, 6)
    with DyingLink(url) as link:
        link.bytes_left = 5 * MB
        with pytest.raises(ConnectionLost):
            sync(here, link.url, token=token)
        commit(bob, {"b": "2"})
        sync(bob, url, token=token)
        commit(here, {"c": "3"})
        link.bytes_left = 4 * MB
        sync(here, link.url, token=token)
    assert tip(there) == tip(here)
    assert parts_in(there) == []
    assert_whole([there])


@pytest.mark.slow
def test_a_sync_that_reaches_no_server_shares_no_commit(here: Replica, there: Replica) -> None:
    """To find out whether a request is long, we have to write it, which shares its commits."""
    token = new_token(there)
    with reserved_ports(1) as [port]:
        with serving(there, f"127.0.0.1:{port}") as url:
            sync(here, url, token=token)
        offline = commit(here, {"b": "2"})
        with pytest.raises(ConnectionLost, match="cannot be reached"):
            sync(here, url, token=token)
    assert offline not in here.shared.heads()


@pytest.mark.slow
def test_a_reader_can_store_no_part(here: Replica, there: Replica, url: str) -> None:
    reader = new_token(there, rights=READ_ONLY)
    assert [put(url, token, b"x") for token in (reader, None, "wrong")] == [403, 403, 401]
    add_photos(here, 2)
    commit(there, {"news": "1"})
    with DyingLink(url) as link:
        with pytest.raises(Refused, match="may read this repository, but not write"):
            Repository(here).sync(link.url, token=reader)
        assert link.carried < MB  # A proxy would refuse more.
    assert Path(root_of(here), "news").exists()
    assert parts_in(there) == []


@pytest.mark.slow
def test_parts_move_no_branch_that_their_token_may_not_move(
    here: Replica, there: Replica, url: str
) -> None:
    before = tip(there)
    add_photos(here, 2)
    with suppress(Refused):
        sync(here, url, token=new_token(there, rights=Rights(move=("topic/*",))))
    assert tip(there) == before
    assert parts_in(there) == []


@pytest.mark.slow
def test_parts_belong_to_one_token_and_one_replica(there: Replica, url: str) -> None:
    """Guard: The parts of a push belong to one token, and are never sent."""
    ada, bob = new_token(there, "ada"), new_token(there, "bob")
    assert put(url, ada, b"secret") == 200
    name = part_name(b"secret")
    for token, replica_id in (bob, 1), (ada, 2):
        assert send("GET", f"{url}uploads/{replica_id}", token).text == ""
        assert send("POST", f"{url}uploads/{replica_id}", token, name).status_code == 409
    assert send("GET", f"{url}uploads/1", ada).text == name


@pytest.mark.slow
def test_no_name_leads_to_another_file(there: Replica, url: str) -> None:
    token = new_token(there)
    assert put(url, token, b"x") == 200
    for name in ("/../../tokens", "../refs", "A" * 64, "a" * 300, "\0", "é"):
        assert send("POST", f"{url}uploads/1", token, name).status_code == 400
    for offset in ("", "-1", "x", "9" * 5000):
        assert send("PUT", f"{url}uploads/1?offset={offset}", token, b"y").status_code == 400
    assert parts_in(there) == []


@pytest.mark.slow
def test_the_limit_of_a_request_holds_for_its_parts(here: Replica, there: Replica) -> None:
    token = new_token(there)
    add_photos(here, 3)
    commit(there, {"news": "1"})
    with serving(there, limits=Limits(body_bytes=MB)) as url, DyingLink(url) as link:
        with pytest.raises(Refused, match="at most 1,000,000 bytes") as told:
            Repository(here).sync(link.url, token=token)
        assert Path(root_of(here), "news").exists()
        assert "--max-body" in told.value.hint
        assert link.carried < 2.1 * MB
        assert parts_in(there) == []

        part = bytes(MB // 2)
        assert put(url, token, part) == 200
        repeated = "\n".join(3 * [part_name(part)])
        assert send("POST", f"{url}uploads/1", token, repeated).status_code == 413


def test_a_part_has_a_limit_of_its_own(there: Replica, url: str) -> None:
    assert put(url, new_token(there), bytes(MAX_PART_BYTES + 1)) == 413


@pytest.mark.slow
def test_only_tiny_parts_count_against_the_rate(there: Replica) -> None:
    token = new_token(there)
    with serving(there, limits=Limits(per_minute=1)) as url:
        assert [put(url, token, bytes(MIN_PART_BYTES)) for _ in range(3)] == [200, 200, 200]
        assert [put(url, token, b"x") for _ in range(2)] == [200, 429]


@pytest.mark.slow
def test_any_sync_deletes_the_parts_that_are_a_week_old(
    here: Replica, there: Replica, url: str
) -> None:
    token = new_token(there)
    assert [put(url, token, part) for part in (b"1", b"2")] == [200, 200]
    old, recent = parts_in(there)
    expiry = time.time() - MAX_AGE_SECONDS
    os.utime(old, (expiry - 3600, expiry - 3600))
    os.utime(recent, (expiry + 3600, expiry + 3600))
    sync(here, url, SyncPolicy(push=False))
    assert parts_in(there) == [recent]


@pytest.mark.slow
def test_a_push_finishes_after_gc_has_deleted_its_parts(
    here: Replica, there: Replica, url: str
) -> None:
    token = new_token(there)
    add_photos(here, 2)
    cut_push(here, url, token)
    assert parts_in(there)
    collect(there)
    assert parts_in(there) == []
    sync(here, url, token=token)
    assert tip(there) == tip(here)
