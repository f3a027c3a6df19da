"""Object storage, against obstore's own store in memory.

`make test-s3` and `make test-azure` run the same tests against real services. For another one, set
PYVCS_TEST_STORAGE to an address there.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from threading import Event

import pytest
from backend_contract import SwapContract
from obstore.store import MemoryStore
from storage_server import KEYS, Request, StorageServer, lose_next_reply, serving_storage
from storage_services import needs_service, new_prefix

from pyvcs.errors import ConnectionLost, NotFound, ObjectMissing, PyvcsError, Refused, Usage
from pyvcs.objects.backends.object_storage import ObjectStorage
from pyvcs.objects.backends.open_storage import open_storage
from pyvcs.objects.backends.probe_storage import probe_storage


@pytest.fixture(autouse=True)
def _credentials(monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in KEYS.items():
        monkeypatch.setenv(name, value)


@pytest.fixture
def server() -> Iterator[StorageServer]:
    with serving_storage() as server:
        yield server


class StorageContract(SwapContract):
    """What pyvcs needs from object storage."""

    def test_keeps_what_never_changes(self, backend: ObjectStorage) -> None:
        with pytest.raises(ObjectMissing, match="parts/1"):
            backend.get("parts/1")
        assert backend.read("parts/1") is None
        backend.put("parts/1", b"one")
        backend.put("parts/2", b"")
        assert (backend.get("parts/1"), backend.get("parts/2")) == (b"one", b"")
        assert backend.sizes("parts/") == {"parts/1": 3, "parts/2": 0}
        backend.delete(["parts/1", "parts/3"])
        assert backend.sizes("parts/") == {"parts/2": 0}


class TestInMemory(StorageContract):
    @pytest.fixture
    def backend(self) -> ObjectStorage:
        return ObjectStorage(MemoryStore())


class TestGoogle(StorageContract):
    @pytest.fixture
    def backend(self, server: StorageServer) -> ObjectStorage:
        return ObjectStorage(open_storage(server.address(scheme="gs"))[0])


def test_a_value_that_changed_and_came_back_can_be_replaced() -> None:
    """Its ETag is the same again, but Google counts the writes."""
    with serving_storage() as server:
        storages = open_storage(server.address(scheme="gs"))
        probe_storage(storages, "it")
        one, two = (ObjectStorage(storages[0]) for _ in range(2))
        assert one.swap("refs", expected=None, new=b"1")
        assert one.read("refs") == b"1"
        assert two.swap("refs", expected=b"1", new=b"2")
        assert two.swap("refs", expected=b"2", new=b"1")
        assert one.read("refs") == b"1"
        assert one.swap("refs", expected=b"1", new=b"3")


@pytest.mark.storage
@needs_service
class TestService(StorageContract):
    @pytest.fixture
    def backend(self, quoted: bool) -> ObjectStorage:
        return ObjectStorage(open_storage(new_prefix())[0], quoted=quoted)


@pytest.fixture(scope="module")
def quoted() -> bool:
    return probe_storage(open_storage(new_prefix()), "the service")


@pytest.mark.parametrize("wants_quotes", [True, False])
def test_a_good_service_passes_the_probe_and_keeps_nothing_of_it(wants_quotes: bool) -> None:
    with serving_storage(wants_quotes=wants_quotes) as server:
        assert probe_storage(open_storage(server.address()), "it") == wants_quotes
        assert server.objects == {}


def test_a_service_that_ignores_conditions_is_refused() -> None:
    with (
        serving_storage(checks_conditions=False) as server,
        pytest.raises(Refused, match="overwrites a key that should only be created, so commits"),
    ):
        probe_storage(open_storage(server.address()), "it")


def test_two_services_behind_one_name_are_refused() -> None:
    with serving_storage() as one, serving_storage() as two:
        storages = [*open_storage(one.address()), *open_storage(two.address())]
        with pytest.raises(Refused, match="lets two writers create one key"):
            probe_storage(storages, "it")


@pytest.mark.parametrize(
    ("status", "code", "error", "message"),
    [
        (403, "AccessDenied", Refused, "it denies access with these credentials"),
        (403, "RequestTimeTooSkewed", Refused, "because its clock is wrong"),
        (403, "QuotaExceeded", Refused, "it is full: nothing was changed"),
        (404, "NoSuchBucket", NotFound, "the bucket of it does not exist"),
        (400, "AuthorizationHeaderMalformed", Refused, "it answered 400 Bad Request"),
        (409, "OperationAborted", ConnectionLost, "it answered 409 Conflict"),
        (412, "PreconditionFailed", ConnectionLost, "it answered 412 Precondition Failed"),
        (429, "TooManyRequests", ConnectionLost, "it is overloaded"),
        (500, "InternalError", ConnectionLost, "it answered 500 Internal Server Error"),
        (503, "SlowDown", ConnectionLost, "it is overloaded"),
    ],
)
def test_every_error_is_one_sentence(
    status: int, code: str, error: type[PyvcsError], message: str
) -> None:
    with serving_storage() as server:
        backend = ObjectStorage(open_storage(server.address(), retries=0)[0], name="it")
        assert backend.swap("refs", expected=None, new=b"1")
        server.fault = lambda request: request.fail(status, code)
        calls = (
            lambda: backend.read("refs"),
            lambda: backend.get("parts/1"),
            lambda: backend.sizes("parts/"),
            lambda: backend.put("parts/1", b"x"),
            lambda: backend.swap("refs", expected=b"1", new=b"2"),
            lambda: backend.delete(["refs"]),
        )
        for call in calls:
            with pytest.raises(error) as raised:
                call()
            assert message in raised.value.message
            assert "\n" not in raised.value.message
        server.fault = None
        assert backend.read("refs") == b"1"


def test_a_lost_reply_is_told_from_a_lost_race() -> None:
    with serving_storage() as server:
        backend = ObjectStorage(open_storage(server.address())[0])
        server.fault = lose_next_reply(server)
        assert backend.swap("refs", expected=None, new=b"1")
        server.fault = lose_next_reply(server)
        assert backend.swap("refs", expected=b"1", new=b"2")
        assert backend.read("refs") == b"2"


def test_a_full_bucket_that_can_still_be_read_is_named() -> None:
    with serving_storage() as server:
        backend = ObjectStorage(open_storage(server.address(), retries=0)[0], name="it")
        server.fault = lambda request: (
            request.command == "PUT" and request.fail(507, "InsufficientStorage")
        )
        with pytest.raises(Refused, match="it is full: nothing was changed"):
            backend.swap("refs", expected=None, new=b"1")


def test_a_refused_write_fails_at_once_and_a_passing_fault_is_survived(
    server: StorageServer,
) -> None:
    backend = ObjectStorage(open_storage(server.address())[0], name="it")
    server.fault = lambda request: request.command == "PUT" and request.fail(403, "AccessDenied")
    with pytest.raises(Refused, match="denies access"):
        backend.swap("refs", expected=None, new=b"1")
    assert len(server.requests) <= 3
    server.requests.clear()
    server.fault = lambda request: len(server.requests) < 5 and request.fail(503, "SlowDown")
    assert backend.swap("refs", expected=None, new=b"1")


def test_a_service_that_sends_byte_after_byte_is_left(server: StorageServer) -> None:
    backend = ObjectStorage(open_storage(server.address(), retries=0, seconds=1)[0])
    assert backend.swap("refs", expected=None, new=b"1" * 1000)
    left = Event()

    def drip(request: Request) -> bool:
        request.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 1000\r\nETag: x\r\n\r\n")
        with suppress(OSError):
            while not left.wait(0.1):
                request.wfile.write(b"1")
        return True

    server.fault = drip
    with pytest.raises(ConnectionLost, match="the bucket is too slow"):
        backend.read("other")
    left.set()
    server.fault = None
    assert backend.swap("refs", expected=b"1" * 1000, new=b"2")


def test_an_address_where_nothing_listens_is_one_sentence() -> None:
    with serving_storage() as server:
        address = server.address()
    backend = ObjectStorage(open_storage(address, retries=0)[0], name="it")
    with pytest.raises(ConnectionLost, match="it can't be reached"):
        backend.read("refs")


@pytest.mark.parametrize(
    "url",
    [
        *("s3://key:secret@bucket/a", "s3://key:se/cret@bucket", "s3:key:secret@bucket"),
        *("s3://bucket?secret=x", "s3://bucket/a?endpoint=https://host&key=secret"),
        *("s3:///a", "s3://", "s3:/bucket", "s3:bucket", "S3://bucket"),
        *("s3://bucket//a", "s3://bucket#a"),
    ],
)
def test_refuses_addresses_with_more_or_less_than_a_place(url: str) -> None:
    with pytest.raises(Usage, match="is not an address of object storage") as error:
        open_storage(url)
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
    server: StorageServer, monkeypatch: pytest.MonkeyPatch, variable: str, value: str
) -> None:
    monkeypatch.delenv("AZURE_STORAGE_ACCOUNT_KEY", raising=False)
    monkeypatch.setenv("AZURE_STORAGE_ACCOUNT_NAME", "notes")
    monkeypatch.setenv(variable, value)
    place = f"{variable}{len(value)}"
    address = server.address(place, scheme="az")

    def read() -> bytes | None:
        return ObjectStorage(open_storage(address, retries=0)[0], name=place).read("refs")

    for fault in (lambda request: request.fail(403, "x"), hang_up):
        server.fault = fault
        with pytest.raises(PyvcsError) as raised:
            read()
        assert "secret" not in f"{raised.value.message} {raised.value.hint}"


def hang_up(request: Request) -> bool:
    request.close_connection = True
    return True


def test_prefixes_can_have_any_name(server: StorageServer) -> None:
    """Folders of a URL: a final slash means nothing, `..` leads up, but not out of the bucket."""
    keys = {
        "": "refs",
        "a": "a/refs",
        "a/": "a/refs",
        "a b": "a b/refs",
        "日本": "日本/refs",
        "a/../b": "b/refs",
        "../..": "refs",
        "a@example.org/c:d": "a@example.org/c:d/refs",
    }
    for prefix, key in keys.items():
        backend = ObjectStorage(open_storage(server.address(prefix))[0])
        server.objects.clear()
        assert backend.swap("refs", expected=None, new=b"1")
        assert list(server.objects) == [key]
        assert backend.sizes("") == {"refs": 1}


@pytest.mark.parametrize("endpoint", ["host", "ftp://host", "https://key:secret@host", "https://"])
def test_refuses_endpoints_that_are_no_service(
    endpoint: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    with pytest.raises(Usage, match="the endpoint of s3://b/a is not the address") as error:
        open_storage(f"s3://b/a?endpoint={endpoint}")
    assert "secret" not in error.value.message
    monkeypatch.setenv("AWS_ENDPOINT_URL", endpoint)
    with pytest.raises(Usage, match="the endpoint of s3://b/c is not the address"):
        open_storage("s3://b/c")


def test_credentials_and_endpoint_come_from_the_files_of_the_aws_tools(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in KEYS:
        monkeypatch.delenv(name)
    monkeypatch.setenv("HOME", os.fspath(tmp_path))
    monkeypatch.setenv("AWS_PROFILE", "work")
    (tmp_path / ".aws").mkdir()
    keys = "aws_access_key_id = a\naws_secret_access_key = b\n"
    (tmp_path / ".aws" / "credentials").write_text(f"[work]\n{keys}")
    with serving_storage() as server:
        endpoint = f"http://127.0.0.1:{server.server_port}"
        config = f"[profile work]\nregion = eu-west-1\nendpoint_url = {endpoint}\n"
        (tmp_path / ".aws" / "config").write_text(config)
        backend = ObjectStorage(open_storage("s3://notes/profile")[0])
        assert backend.swap("refs", expected=None, new=b"1")
        assert list(server.objects) == ["profile/refs"]
