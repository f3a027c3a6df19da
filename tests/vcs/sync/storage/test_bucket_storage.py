"""What is special about buckets: addresses, credentials, and the errors of a service.

test_storages.py has the contract of all storages.
"""

import os
import signal
import socket
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from threading import Event, Thread

import httpx
import pytest
from botocore.session import get_session  # type: ignore[import-untyped]

from pyvcs import Repository
from pyvcs.errors import ConnectionLost, NotFound, PyvcsError, Refused, Usage
from pyvcs.sync.storage.bucket import (
    MAX_SMALL_UPLOAD,
    BucketStorage,
    CircuitBreaker,
    RetryPolicy,
    _client,
)
from support.replication.moto_service import SERVICES, MotoBucket, moto_bucket, new_s3_prefix
from support.replication.ports import reserved_ports
from support.waiting import wait_until


@pytest.fixture
def bucket() -> MotoBucket:
    return moto_bucket()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("status", "code", "error", "message"),
    [
        (403, "AccessDenied", Refused, "s3://notes/it denies access with these credentials"),
        (403, "RequestTimeTooSkewed", Refused, "because its clock is wrong"),
        (301, "PermanentRedirect", Refused, "s3://notes/it is in another region"),
        (400, "ExpiredToken", Refused, "the credentials for s3://notes/it have expired"),
        (403, "QuotaExceeded", Refused, "s3://notes/it is full: nothing was changed"),
        (404, "NoSuchBucket", NotFound, "the bucket of s3://notes/it does not exist"),
        (
            400,
            "AuthorizationHeaderMalformed",
            Refused,
            "s3://notes/it responded with 400 Bad Request",
        ),
        (409, "OperationAborted", ConnectionLost, "s3://notes/it responded with 409 Conflict"),
        (507, "InsufficientStorage", Refused, "s3://notes/it is full"),
        (429, "TooManyRequests", ConnectionLost, "s3://notes/it is overloaded"),
        (
            500,
            "InternalError",
            ConnectionLost,
            "s3://notes/it responded with 500 Internal Server Error",
        ),
        (503, "SlowDown", ConnectionLost, "s3://notes/it is overloaded"),
    ],
)
def test_every_error_is_one_sentence(
    bucket: MotoBucket, status: int, code: str, error: type[PyvcsError], message: str
) -> None:
    storage = BucketStorage(bucket.address("it"), RetryPolicy(retries=0))
    bucket.fault = lambda _method: (status, code)
    for call in (
        partial(storage.get, "packs/1", limit=1),
        partial(storage.list, "packs"),
        partial(storage.put, "packs/1", b"x"),
        partial(storage.delete, ["packs/1"]),
    ):
        with pytest.raises(error) as raised:
            call()
        assert message in raised.value.message
        assert "\n" not in raised.value.message


def test_a_refused_write_fails_at_once_and_a_passing_fault_is_survived(bucket: MotoBucket) -> None:
    storage = BucketStorage(bucket.address())
    bucket.fault = lambda _method: (403, "AccessDenied")
    with pytest.raises(Refused, match="denies access"):
        storage.put("format", b"1")
    assert len(bucket.requests) == 1
    bucket.fault = lambda _method: (503, "SlowDown") if len(bucket.requests) < 4 else None
    storage.put("format", b"1")
    assert storage.get("format", limit=1) == b"1"


COLLISION = 409, "ConditionalRequestConflict"


@pytest.mark.parametrize("exists", [False, True])
def test_a_conditional_write_is_repeated_after_a_collision(
    bucket: MotoBucket, exists: bool
) -> None:
    storage = BucketStorage(bucket.address(), RetryPolicy(retries=0))
    if exists:
        storage.put("claim", b"theirs")
    collisions = [COLLISION, COLLISION]
    bucket.fault = lambda _method: collisions.pop() if collisions else None
    assert storage.put_if_absent("claim", b"ours") is not exists
    assert storage.get("claim", limit=9) == (b"theirs" if exists else b"ours")


def test_endless_collisions_are_not_taken_for_an_existing_file(bucket: MotoBucket) -> None:
    storage = BucketStorage(bucket.address(), RetryPolicy(retries=0))
    bucket.fault = lambda _method: COLLISION
    with pytest.raises(ConnectionLost, match="keep colliding"):
        storage.put_if_absent("claim", b"ours")


@pytest.mark.usefixtures("bucket")
def test_a_service_that_sends_byte_after_byte_is_left() -> None:
    left = Event()

    def drip() -> None:
        with suppress(OSError), listener.accept()[0] as client:
            client.recv(65536)
            client.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 1000\r\nETag: x\r\n")
            client.sendall(b"Last-Modified: Wed, 23 Dec 2026 12:00:00 GMT\r\n\r\n")
            while not left.wait(0.1):
                client.sendall(b"1")

    with socket.create_server(("127.0.0.1", 0)) as listener:
        Thread(target=drip, daemon=True).start()
        address = f"s3://notes?endpoint=http://127.0.0.1:{listener.getsockname()[1]}"
        with pytest.raises(ConnectionLost, match="s3://notes is too slow"):
            BucketStorage(address, RetryPolicy(retries=0, request_seconds=1)).get(
                "format", limit=1000
            )
        left.set()


@pytest.mark.usefixtures("bucket")
def test_an_address_where_nothing_listens_is_one_sentence() -> None:
    with reserved_ports(1) as (port,), pytest.raises(ConnectionLost, match="can't be reached"):
        BucketStorage(f"s3://notes?endpoint=http://127.0.0.1:{port}", RetryPolicy(retries=0)).list(
            ""
        )


@pytest.mark.parametrize(
    "url",
    [
        *("s3://key:secret@bucket/a", "s3://key:se/cret@bucket", "s3:key:secret@bucket"),
        *("s3://bucket?secret=x", "s3://bucket/a?endpoint=https://host&key=secret"),
        *("s3:///a", "s3://", "s3:/bucket", "s3:bucket", "S3://bucket"),
        *("s3://bucket//a", "s3://bucket#a"),
    ],
)
def test_refuses_addresses_with_more_or_less_than_a_location(url: str) -> None:
    with pytest.raises(Usage, match="is not an address of object storage") as error:
        BucketStorage(url)
    assert "secret" not in error.value.message
    assert "cret@" not in error.value.message


@pytest.mark.parametrize(
    ("variable", "value"),
    [
        ("AZURE_STORAGE_ACCOUNT_KEY", "secret, not base64"),
        ("AZURE_STORAGE_SAS_TOKEN", "secret"),
        ("AZURE_STORAGE_SAS_TOKEN", "sv=2020&sig=secret"),  # becomes a part of each URL
    ],
)
def test_no_error_shows_a_secret(
    bucket: MotoBucket, monkeypatch: pytest.MonkeyPatch, variable: str, value: str
) -> None:
    monkeypatch.delenv("AZURE_STORAGE_ACCOUNT_KEY", raising=False)
    monkeypatch.setenv("AZURE_STORAGE_ACCOUNT_NAME", "notes")
    monkeypatch.setenv(variable, value)
    bucket.fault = lambda _method: (403, "x")
    with reserved_ports(1) as (port,):
        for endpoint in (bucket.endpoint, f"http://127.0.0.1:{port}"):
            address = f"az://notes/{variable}{len(value)}?endpoint={endpoint}"
            with pytest.raises(PyvcsError) as raised:
                BucketStorage(address, RetryPolicy(retries=0)).get("format", limit=1)
            assert "secret" not in f"{raised.value.message} {raised.value.hint}"


@pytest.mark.parametrize(
    ("prefix", "folder"),
    [
        ("a/", "a"),
        ("b c", "b c"),
        ("日本", "日本"),
        ("d/../e", "e"),
        ("f@g.org/h:i", "f@g.org/h:i"),
    ],
)
def test_prefixes_can_have_any_name(bucket: MotoBucket, prefix: str, folder: str) -> None:
    storage = BucketStorage(bucket.address(prefix))
    storage.put("format", b"1")
    assert list(storage.list("")) == ["format"]
    listing = httpx.get(f"{bucket.endpoint}/notes", params={"prefix": folder}, trust_env=False)
    assert f"<Key>{folder}/format</Key>" in listing.text


def test_a_listing_leaves_out_the_storages_inside(bucket: MotoBucket) -> None:
    BucketStorage(bucket.address("outer/packs")).put("packs/1", b"1")
    assert BucketStorage(bucket.address("outer")).list("packs") == {}


@pytest.mark.usefixtures("bucket")
@pytest.mark.parametrize("endpoint", ["host", "ftp://host", "https://key:secret@host", "https://"])
def test_refuses_endpoints_that_are_no_service(
    endpoint: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    with pytest.raises(Usage, match="the endpoint of s3://b/a is not the address") as error:
        BucketStorage(f"s3://b/a?endpoint={endpoint}")
    assert "secret" not in error.value.message
    monkeypatch.setenv("AWS_ENDPOINT_URL", endpoint)
    with pytest.raises(Usage, match="the endpoint of s3://other/c is not the address"):
        BucketStorage("s3://other/c")


@pytest.mark.slow
def test_silence_fails_all_requests_except_a_large_upload(bucket: MotoBucket) -> None:
    address = bucket.address()
    policy = RetryPolicy(retries=0, idle_seconds=0.2, pause_seconds=3600)
    may_respond = Event()

    def hang(_method: str) -> None:
        may_respond.wait(60)

    bucket.fault = hang
    with ThreadPoolExecutor() as pool:
        storage = BucketStorage(address, policy)
        upload = pool.submit(storage.put, "large", bytes(MAX_SMALL_UPLOAD + 1))
        wait_until(lambda: bool(bucket.requests), "the upload")
        with pytest.raises(ConnectionLost, match="too slow"):
            storage.put("small", b"1")
        may_respond.set()
        upload.result()
    with pytest.raises(ConnectionLost, match="too slow"):
        BucketStorage(address, policy).list("")
    assert ("GET", "/notes") not in bucket.requests


def test_requests_that_fail_at_once_do_not_extend_the_pause() -> None:
    now = 0
    breaker = CircuitBreaker(pause_seconds=2, now=lambda: now)
    with pytest.raises(ConnectionLost), breaker.attempt():
        raise ConnectionLost("it is down")
    now = 1
    with pytest.raises(ConnectionLost, match="it is down"), breaker.attempt():
        pass
    now = 2
    with breaker.attempt():
        pass


@pytest.mark.slow
def test_neighbours_share_a_client_but_no_files(bucket: MotoBucket) -> None:
    prefix = os.urandom(8).hex()
    clients = _client.cache_info().misses
    ada, adam = (BucketStorage(bucket.address(f"{prefix}/{name}")) for name in ("ada", "adam"))
    assert _client.cache_info().misses == clients + 1
    for name in ("format", "segments/1"):
        adam.put(name, b"1")
        ada.delete([name])
        assert (ada.get(name, limit=1), adam.get(name, limit=1)) == (None, b"1")
    assert (ada.list(""), ada.list("segments")) == ({}, {})
    assert [*adam.list(""), *adam.list("segments")] == ["format", "segments/1"]


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.filterwarnings("ignore:This process:DeprecationWarning")
@pytest.mark.parametrize("service", SERVICES)
def test_a_forked_process_is_refused_and_its_parent_goes_on(service: str) -> None:
    storage = BucketStorage(new_s3_prefix(service))
    storage.put("format", b"1")
    if (child := os.fork()) == 0:
        signal.alarm(30)
        try:
            storage.list("")
        except Refused:
            os._exit(0)
        finally:
            os._exit(1)
    assert os.waitpid(child, 0)[1] == 0
    assert storage.get("format", limit=1) == b"1"


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize("service", SERVICES)
def test_workers_may_open_a_repository_after_the_fork(service: str) -> None:
    """This is what the guide to the library recommends for `gunicorn --preload`."""
    script = """if True:
        import functools, multiprocessing, sys, pyvcs, pyvcs.sync.storage.bucket
        store = functools.cache(lambda: pyvcs.Repository.open(sys.argv[1]))
        for name in "ab":
            work = lambda: store().save({name: b"1"}, "add")
            worker = multiprocessing.get_context("fork").Process(target=work)
            worker.start()
            worker.join()
    """
    address = new_s3_prefix(service)
    with Repository.init(address) as repository:
        repository.save({"first": b"1"}, "begin")
    subprocess.run([sys.executable, "-c", script, address], check=True, timeout=300)
    with Repository.open(address) as repository:
        assert repository.files() == ["a", "b", "first"]


@pytest.mark.slow
@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.parametrize("name", ["made", "made.by/hand.1"])
def test_a_folder_from_a_web_console_is_empty(service: str, name: str) -> None:
    location, _, endpoint = new_s3_prefix(service).partition("?endpoint=")
    bucket_name, _, prefix = location.removeprefix("s3://").partition("/")
    # obstore drops the last slash of a key, so this needs another client.
    client = get_session().create_client("s3", "us-east-1", endpoint_url=endpoint)
    for folder in (name, f"{name}/segments"):
        client.put_object(Bucket=bucket_name, Key=f"{prefix}/{folder}/")
    storage = BucketStorage(f"{location}/{name}?endpoint={endpoint}")
    assert (storage.list(""), storage.list("segments")) == ({}, {})


def test_a_deletion_that_is_denied_for_one_key_is_no_lost_connection(bucket: MotoBucket) -> None:
    bucket.denies_deletions = True
    with pytest.raises(Refused, match="denies access"):
        BucketStorage(bucket.address()).delete(["tokens/1"])
