"""One contract for all storages, and what is special about directories.

`make test` uses moto as the bucket; `make test-s3` and `make test-azure` use real services. For
another one, set PYVCS_TEST_STORAGE to an address there.
"""

import os
import shutil
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import pytest

from pyvcs.errors import Corrupt, NotFound, Refused
from pyvcs.sync.storage.base import Storage
from pyvcs.sync.storage.bucket import BucketStorage
from pyvcs.sync.storage.directory import DAY, DirectoryStorage
from support.memory_storage import MemoryStorage
from support.replication.moto_service import moto_bucket
from support.replication.storage_services import new_prefix

SERVICE = pytest.param("service", marks=pytest.mark.storage)


@pytest.fixture(params=["memory", "directory", "s3", "gs", SERVICE])
def storage(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Storage]:
    if request.param == "memory":
        yield MemoryStorage()
    elif request.param == "directory":
        yield DirectoryStorage(tmp_path)
    elif request.param == "service":
        yield BucketStorage(new_prefix())
    else:  # Google's XML API is that of S3, so moto understands the client for Google, too
        yield BucketStorage(moto_bucket().address(scheme=request.param))


def sizes(storage: Storage, folder: str) -> dict[str, int]:
    return {name: info.size for name, info in storage.list(folder).items()}


@pytest.mark.slow
def test_a_new_storage_is_empty(storage: Storage) -> None:
    assert storage.get("packs/1", limit=10) is None
    assert storage.list("") == storage.list("packs") == {}
    storage.delete([])
    storage.delete(["packs/1"])


@pytest.mark.parametrize("size", [0, 1, 300_000])
def test_get_returns_what_was_put_once_or_twice(storage: Storage, size: int) -> None:
    content = os.urandom(size)
    for _ in range(2):
        storage.put("packs/1", content)
        assert storage.get("packs/1", limit=size) == content
        assert sizes(storage, "packs") == {"packs/1": size}


def test_a_file_above_the_limit_is_named(storage: Storage) -> None:
    storage.put("packs/1", b"four")
    with pytest.raises(Corrupt, match=r"packs/1 in .+ has more than 3 bytes"):
        storage.get("packs/1", limit=3)


def test_a_listing_has_only_the_files_of_its_folder(storage: Storage) -> None:
    for name in ("format", "packs/1", "packs/22", "packs2/1", "packs.txt"):
        storage.put(name, name.encode())
    assert sizes(storage, "packs") == {"packs/1": 7, "packs/22": 8}
    assert sizes(storage, "") == {"format": 6, "packs.txt": 9}
    assert sizes(storage, "pack") == {}
    assert storage.get("packs", limit=10) is None


@pytest.mark.parametrize("name", ["", "../up", "/top", "packs/../../up", "Packs/1", "a\\b"])
def test_no_name_leads_outside(storage: Storage, name: str) -> None:
    for call in (
        partial(storage.get, name, limit=1),
        partial(storage.put, name, b""),
        partial(storage.delete, [name]),
    ):
        with pytest.raises(ValueError, match="is not a key"):
            call()


@pytest.mark.slow
def test_threads_see_whole_files_or_none(storage: Storage) -> None:
    content = os.urandom(100_000)

    def work(number: int) -> None:
        assert storage.get(f"packs/{number % 4}", limit=len(content)) in (None, content)
        assert set(sizes(storage, "packs").values()) <= {len(content)}
        storage.put(f"packs/{number % 4}", content)

    with ThreadPoolExecutor(8) as threads:
        list(threads.map(work, range(8)))
    assert sorted(storage.list("packs")) == [f"packs/{number}" for number in range(4)]


def test_a_listing_says_when_a_file_was_written(storage: Storage) -> None:
    before = time.time()
    storage.put("packs/1", b"")
    assert before - 2 <= storage.list("packs")["packs/1"].modified <= time.time() + 2


@pytest.mark.slow
def test_delete_goes_on_after_a_missing_file(storage: Storage) -> None:
    names = [*(f"packs/{number}" for number in range(12)), "segments/1"]
    for name in [*names, "packs/stays"]:
        storage.put(name, b"x")
    storage.delete(["packs/missing", *names])
    assert [*storage.list("packs"), *storage.list("segments")] == ["packs/stays"]
    assert storage.get("packs/1", limit=1) is None


def assert_gone(storage: Storage) -> None:
    for call in (
        lambda: storage.get("format", limit=1),
        lambda: storage.put("format", b""),
        lambda: storage.put("packs/1", b""),
        lambda: storage.list("packs"),
        lambda: storage.delete(["packs/1"]),
    ):
        with pytest.raises(NotFound, match=r"is not there|does not exist"):
            call()


def test_a_missing_bucket_is_an_error() -> None:
    assert_gone(BucketStorage(moto_bucket().address().replace("//notes", "//missing")))


def test_a_directory_that_is_gone_is_not_made_again(tmp_path: Path) -> None:
    storage = DirectoryStorage.create(tmp_path / "stick" / "notes")
    shutil.rmtree(tmp_path / "stick")
    assert_gone(storage)
    with pytest.raises(NotFound, match="notes is not there"):
        DirectoryStorage(tmp_path / "stick" / "notes")
    assert list(tmp_path.iterdir()) == []


@pytest.mark.root
def test_nothing_is_written_to_the_mount_point_of_an_unmounted_drive(tmp_path: Path) -> None:
    mount = ["mount", "-t", "tmpfs", "stick", str(tmp_path)]
    subprocess.run(mount, check=True)
    try:
        storage = DirectoryStorage(tmp_path)
    finally:
        subprocess.run(["umount", tmp_path], check=True)
    assert_gone(storage)
    assert list(tmp_path.iterdir()) == []


@pytest.mark.posix
def test_a_directory_neither_lists_nor_opens_what_is_no_regular_file(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe")
    (tmp_path / "endless").symlink_to("/dev/zero")
    storage = DirectoryStorage(tmp_path)
    assert storage.list("") == {}
    with pytest.raises(Refused, match="pipe is a FIFO"):
        storage.list("pipe")
    with pytest.raises(Refused, match="pipe is a FIFO"):
        storage.get("pipe", limit=1)
    with pytest.raises(Refused, match="endless is a symlink"):
        storage.get("endless", limit=1)


@pytest.mark.posix
def test_a_link_leads_no_write_or_deletion_out_of_a_directory(tmp_path: Path) -> None:
    other, storage = (DirectoryStorage.create(tmp_path / name) for name in ("other", "stick"))
    other.put("packs/1", b"one")
    (tmp_path / "stick/packs").symlink_to("../other/packs")
    with pytest.raises(Refused, match="packs is a symlink"):
        storage.put("packs/2", b"two")
    with pytest.raises(Refused, match="packs is a symlink"):
        storage.delete(["packs/1"])
    assert [*other.list("packs")] == ["packs/1"]


def test_a_failed_write_names_the_file_and_leaves_nothing(tmp_path: Path) -> None:
    (tmp_path / "format").mkdir()
    with pytest.raises(OSError, match=r"[/\\]format'$"):
        DirectoryStorage(tmp_path).put("format", b"x")
    assert os.listdir(tmp_path) == ["format"]


def test_what_a_killed_writer_left_is_hidden_and_removed_after_a_day(tmp_path: Path) -> None:
    for name, age in ((".~pyvcs-1.tmp", 2 * DAY), (".~pyvcs-2.tmp", 60)):
        (tmp_path / name).touch()
        os.utime(tmp_path / name, (time.time() - age,) * 2)
    storage = DirectoryStorage(tmp_path)
    assert storage.list("") == {}
    storage.delete(["other"])
    assert os.listdir(tmp_path) == [".~pyvcs-2.tmp"]
