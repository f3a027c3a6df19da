"""`Repository.init` creates a repository in a bucket, and never hands out one that exists."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Barrier

import pytest

from pyvcs import Repository
from pyvcs.cli.main import run
from pyvcs.errors import LocationTaken, NotARepository, PyvcsError, Refused
from pyvcs.ext.server import add_token
from pyvcs.sync.storage.bucket import BucketStorage
from pyvcs.sync.storage.file_codec import new_key
from pyvcs.sync.storage.open_storage import init_folder
from support.people import ADA
from support.replication.moto_service import MotoBucket, moto_bucket
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow


@pytest.fixture
def bucket(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> MotoBucket:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return moto_bucket()


def test_another_machine_opens_it_on_its_branch(
    bucket: MotoBucket, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    address = bucket.address()
    Repository.init(address, branch="trunk").save({"a": b"1"}, "first", author=ADA)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "other"))
    other = Repository.init(address, exist_ok=True)
    assert (other.branch, other.root, other.files()) == ("trunk", None, ["a"])


@pytest.mark.parametrize("deleted", [[], [""], ["", "segments"], ["", "tokens"]])
def test_an_address_is_taken_while_a_commit_or_token_is_left(
    bucket: MotoBucket, deleted: list[str]
) -> None:
    address = bucket.address()
    store, storage = Repository.init(address), BucketStorage(address)
    store.save({"a": b"1"}, "first", author=ADA)
    add_token(store, "ada")
    for folder in deleted:
        storage.delete(storage.list(folder))
    with pytest.raises(LocationTaken, match="already has a repository"):
        Repository.init(address)


@pytest.mark.parametrize(("exist_ok", "winners"), [(False, 1), (True, 2)])
def test_of_two_programs_that_both_found_it_free_only_one_creates_it(
    bucket: MotoBucket, exist_ok: bool, winners: int
) -> None:
    address, both = bucket.address(), Barrier(2, timeout=60)

    def meet_before_writing(method: str) -> None:
        if method == "PUT":
            both.wait()
            bucket.fault = None  # Only the winner writes a second file.

    bucket.fault = meet_before_writing
    with ThreadPoolExecutor() as pool:
        calls = [pool.submit(Repository.init, address, exist_ok=exist_ok) for _ in range(2)]
    errors = [type(call.exception()) for call in calls if call.exception()]
    assert errors == [LocationTaken] * (2 - winners)


def test_of_two_programs_with_one_key_only_one_creates_it(
    bucket: MotoBucket, monkeypatch: pytest.MonkeyPatch
) -> None:
    address, key = bucket.address(), new_key()
    init_folder(address, key=key)
    monkeypatch.setattr("pyvcs.sync.storage.open_storage._is_empty", lambda _remote: True)
    with pytest.raises(LocationTaken, match="another machine"):
        init_folder(address, key=key)


def test_an_encrypted_folder_shows_its_key_after_a_lost_response(
    bucket: MotoBucket, capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    address = bucket.address()
    bucket.fails_after_next_put = True
    assert run(["init", "--folder", "--encrypt", address]) == 0
    assert not bucket.fails_after_next_put
    monkeypatch.setenv("PYVCS_KEY", capfd.readouterr().out.strip())
    assert Repository.open(address).files() == []


@pytest.mark.slow
def test_conditional_writes_can_be_disabled(bucket: MotoBucket, tmp_path: Path) -> None:
    address, terminal = bucket.address(), Terminal(tmp_path)
    terminal.environ["AWS_CONDITIONAL_PUT"] = "disabled"
    terminal.run_process("init", "--folder", address)  # A process reads that setting only once.
    assert Repository.open(address).files() == []


def test_a_service_without_conditional_writes_works_too(bucket: MotoBucket) -> None:
    address = bucket.address()
    bucket.has_conditional_writes = False
    assert Repository.init(address).files() == []
    with pytest.raises(LocationTaken):
        Repository.init(address)


def test_a_broken_connection_is_retried(bucket: MotoBucket) -> None:
    bucket.drops_next_put = True
    assert Repository.init(bucket.address()).files() == []
    assert not bucket.drops_next_put


def test_it_is_encrypted_if_a_key_is_set(
    bucket: MotoBucket, monkeypatch: pytest.MonkeyPatch
) -> None:
    address = bucket.address()
    monkeypatch.setenv("PYVCS_KEY", new_key())
    Repository.init(address).save({"a": b"1"}, "first", author=ADA)
    monkeypatch.delenv("PYVCS_KEY")
    with pytest.raises(Refused, match="is encrypted"):
        Repository.open(address)


def test_an_invalid_branch_leaves_the_address_free(bucket: MotoBucket) -> None:
    address = bucket.address()
    with pytest.raises(PyvcsError, match=r"a\.\.b"):
        Repository.init(address, branch="a..b")
    with pytest.raises(NotARepository):
        Repository.open(address)
