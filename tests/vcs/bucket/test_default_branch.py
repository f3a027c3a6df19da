"""New and old caches of a bucket save to the same branch, whatever branches come and go."""

import pytest

from pyvcs import Repository
from pyvcs.errors import ConnectionLost
from pyvcs.sync.storage.file_codec import new_key
from pyvcs.sync.storage.open_storage import init_folder
from support.people import ADA
from support.replication.machines import Machines
from support.replication.moto_service import moto_bucket
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow


@pytest.fixture
def machines(tmp_path, monkeypatch):
    machines = Machines(tmp_path, monkeypatch, moto_bucket().address())
    machines.use("old")
    return machines


def with_trunk(address):
    store = Repository.init(address, branch="trunk", bare=True)
    store.save({"a": b"1"}, "first", author=ADA)
    return store


def branches(machines):
    return [machines.open(name).refs.position.branch for name in ("old", "new")]


@pytest.mark.parametrize("record", ["intact", "missing", "damaged"])
def test_adding_main_does_not_change_the_default(machines, record):
    store = with_trunk(machines.address)
    if record == "missing":
        machines.storage.delete(["branch"])
    elif record == "damaged":
        machines.storage.overwrite("branch", b"?")
    store.create_branch("main")
    assert branches(machines) == ["trunk", "trunk"]


def test_an_empty_repository_has_its_branch_on_every_machine(machines):
    Repository.init(machines.address, branch="trunk")
    assert branches(machines) == ["trunk", "trunk"]


@pytest.mark.parametrize(("other", "default"), [("dev", "trunk"), ("master", "master")])
def test_the_first_sync_decides_also_for_a_cache_that_saw_the_bucket_empty(
    machines, tmp_path, other, default
):
    init_folder(machines.address)
    machines.open("old")
    writer = with_trunk(tmp_path / "writer")
    writer.create_branch(other)
    writer.sync(machines.address)
    writer.create_branch("main")
    writer.sync(machines.address)
    assert branches(machines) == [default, default]


@pytest.mark.parametrize("added", ["main", "trunk"])
def test_the_successor_of_a_renamed_default_stays_the_default(machines, tmp_path, added):
    store = with_trunk(machines.address)
    Terminal(tmp_path).run("-C", machines.address, "branch", "-m", "trunk", "next")
    Repository(machines.open("old")).create_branch(added)
    assert branches(machines) == ["next", "next"]
    assert store.files() == ["a"]


def test_a_failed_first_pull_does_not_leave_a_cache_on_main(machines, monkeypatch):
    with_trunk(machines.address).create_branch("main")

    def fail(_files):
        raise ConnectionLost("the bucket is down")

    with monkeypatch.context() as patch:
        patch.setattr("pyvcs.bucket.bucket_repository.recorded_branch", fail)
        with pytest.raises(ConnectionLost):
            machines.open("new")
    assert branches(machines) == ["trunk", "trunk"]


def test_a_filter_keeps_the_default_and_the_branch_that_a_machine_chose(machines, tmp_path):
    writer = with_trunk(tmp_path / "writer")
    writer.save({"secret": b"1"}, "second", author=ADA)
    writer.create_branch("dev")
    writer.sync(machines.address)
    old = Repository(machines.open("old"))
    old.create_branch("main")
    old.switch("main")
    terminal = Terminal(tmp_path)
    terminal.run("clone", machines.address, "clone")
    terminal.run("-C", "clone", "filter", "secret", "--yes")
    terminal.run("-C", "clone", "filter", "--replace", "origin", "--yes")
    assert branches(machines) == ["main", "trunk"]
    assert Repository(machines.open("old")).files() == ["a"]


def test_the_name_is_encrypted(machines, monkeypatch):
    monkeypatch.setenv("PYVCS_KEY", new_key())
    with_trunk(machines.address).create_branch("main")
    assert b"trunk" not in machines.stored()["branch"]
    assert branches(machines) == ["trunk", "trunk"]
