"""`filter --replace` filters all that a folder or bucket has, or it refuses."""

import os
import shutil
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.cli.exit_codes import REFUSED
from pyvcs.errors import PyvcsError
from pyvcs.ext.filter.choose_filters import Apply
from pyvcs.ext.filter.filter_history import filter_history
from pyvcs.history.notices import DropPath
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Position, Ref, Refs
from pyvcs.replica import Replica
from pyvcs.state.remote import LocalPath
from pyvcs.sync.storage.file_codec import new_key
from pyvcs.sync.storage.open_storage import init_folder, open_files_for
from pyvcs.sync.storage.segment import Header, encode_header
from pyvcs.worktree.removed_texts import Texts
from support.leaks import (
    SECRET,
    Team,
    leaking_team,
    own_files_with,
    run_filter,
    set_aside,
    subjects,
    tip,
)
from support.people import ADA, files_in
from support.replication.moto_service import moto_bucket
from support.terminals.terminal import Terminal

OLD, NEW = (b"\0" + bytes([number]) * 600_000 for number in (1, 2))


@pytest.fixture
def team(tmp_path: Path) -> Team:
    return leaking_team(tmp_path, "--folder")


def new_clone(person: Terminal, address: str = "../hub") -> Terminal:
    person.run("clone", address, "../new")
    return person.at(person.folder.parent / "new")


@pytest.mark.parametrize("in_one_command", [True, False])
@pytest.mark.slow
def test_work_that_only_the_folder_has_stays(team: Team, in_one_command: bool) -> None:
    """Law: `filter --replace` keeps every commit that the folder or bucket has, or it refuses."""
    ann, ben, hub = team
    ben.commit("chapter", {"two": f"chapter {SECRET}"})
    ben.run("switch", "-c", "report")
    ben.commit("report", {"report": "1"})
    ben.run("sync", "-b", "report")
    if in_one_command:
        done = run_filter(ann, "--text", "--replace", "origin", texts=SECRET)
    else:
        run_filter(ann, "--text", texts=SECRET)
        assert "`pyvcs filter --replace origin` here" in ann.run("sync", check=False).err
        assert own_files_with(ann) == []
        done = run_filter(ann, "--replace", "origin", texts=SECRET)
    assert "the text in 1 version of two" in done.out
    new = new_clone(ann)
    assert subjects(new) == ["chapter", "first", "report", "second"]
    assert new.read("two") == ann.read("two") == "chapter REMOVED"
    assert own_files_with(hub) == own_files_with(ann) == own_files_with(new) == []
    assert "`pyvcs filter --like origin` here" in ben.run("sync", check=False).err
    run_filter(ben, "--like", "origin", texts=SECRET)
    ben.run("sync")
    assert tip(ben, "report") == tip(new, "report")


@pytest.mark.slow
def test_a_segment_that_cannot_be_read_stops_it(team: Team) -> None:
    ann, ben, hub = team
    ben.commit("large", {"large": os.urandom(100_000)})
    ben.run("sync")
    shutil.move(hub.folder / "packs", hub.folder.parent / "late")
    before = files_in(hub.folder), tip(ann)
    assert run_filter(ann, "login", "--replace", "origin", check=False).code == REFUSED
    assert (files_in(hub.folder), tip(ann)) == before


@pytest.mark.slow
def test_a_push_while_you_read_the_preview_is_not_deleted(team: Team) -> None:
    ann, ben, _ = team
    replica = Replica.open(ann.folder)
    storage = open_files_for(replica, LocalPath(os.fspath(team.hub.folder)))

    def push(_preview: object) -> None:
        ben.commit("meanwhile", {"new": "1"})
        ben.run("sync")

    with pytest.raises(PyvcsError, match="has just written"):
        filter_history(
            replica, Apply([DropPath(b"login")]), texts=Texts(bytes), confirm=push, storage=storage
        )
    run_filter(ann, "login", "--replace", "origin")
    assert subjects(new_clone(ann)) == ["first", "meanwhile", "second"]
    assert own_files_with(team.hub) == []


@pytest.mark.slow
def test_another_project_is_refused(team: Team) -> None:
    other = Terminal.init(team.ann.folder.parent / "other")
    other.commit("other", {"login": "1"})
    before = files_in(team.hub.folder)
    assert "another history" in run_filter(other, "login", "--replace", "../hub", check=False).err
    assert files_in(team.hub.folder) == before


@pytest.mark.slow
def test_a_folder_with_a_further_filter_is_followed_first(team: Team) -> None:
    run_filter(team.ann, "login", "--replace", "origin")
    assert "--like" in run_filter(team.ben, "notes", "--replace", "origin", check=False).err


@pytest.mark.slow
@pytest.mark.parametrize("late", ["segments", "notices"])
def test_a_stale_replica_sends_nothing_while_files_are_late(team: Team, late: str) -> None:
    ann, ben, hub = team
    run_filter(ann, "login", "--replace", "origin")
    shutil.rmtree(hub.folder / late)
    ben.commit("more", {"more": "1"})
    for options in ((), ("--push", "--allow-unrelated-histories")):
        assert "pyvcs filter" in ben.run("sync", *options, check=False).err
    assert own_files_with(hub) == []
    run_filter(ann, "--replace", "origin")
    assert tip(new_clone(ann)) == tip(ann)


@pytest.mark.slow
def test_before_keeps_what_is_current_only_in_the_folder(team: Team) -> None:
    ann, ben, _ = team
    ann.commit("logo", {"logo": OLD})
    for person in (ann, ben):
        person.run("sync")
    ben.run("switch", "-c", "release")
    ben.commit("release", {"version": "1"})
    ben.run("sync", "-b", "release")
    ann.commit("better", {"logo": NEW})
    assert (
        "Nothing to filter" in run_filter(ann, "--before", "2100-01-01", "--replace", "origin").out
    )


@pytest.mark.slow
def test_what_an_earlier_filter_takes_from_a_branch_in_the_folder_is_set_aside(team: Team) -> None:
    ann, ben, _ = team
    ann.commit("logo", {"logo": OLD})
    for person in (ann, ben):
        person.run("sync")
    ben.run("switch", "-c", "release")
    ben.commit("release", {"version": "1"})
    ann.commit("better", {"logo": NEW})
    ann.run("sync")
    ben.run("sync", "-b", "release")
    run_filter(ann, "--before", "2100-01-01")
    run_filter(ann, "--replace", "origin")
    assert set_aside(ann) == [OLD]


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["folder", pytest.param("bucket", marks=pytest.mark.slow)])
def test_an_encrypted_remote_stays_encrypted(tmp_path: Path, kind: str) -> None:
    address = moto_bucket().address() if kind == "bucket" else os.fspath(tmp_path / "hub")
    ann = Terminal.init(tmp_path / "ann")
    ann.environ["PYVCS_KEY"] = new_key()
    ann.commit("first", {"login": SECRET, "notes": "1"})
    init_folder(address, key=ann.environ["PYVCS_KEY"])
    ann.run("sync", address)
    ann.run("clone", address, "../ben")
    ben = ann.at(tmp_path / "ben")
    run_filter(ann, "login", "--replace", address)
    run_filter(ben, "--like", "origin")
    ben.run("sync")
    new = new_clone(ann, address)
    assert tip(ann) == tip(ben) == tip(new)
    assert own_files_with(new) == []
    assert own_files_with(ann.at(tmp_path / "hub"), "login") == []


@pytest.mark.slow
def test_a_repository_in_a_bucket_is_filtered_for_all_machines(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("pyvcs.bucket.bucket_repository.FRESH_SECONDS", 0)
    address = moto_bucket().address()
    ann = Terminal.init(tmp_path / "ann")
    ann.environ["XDG_CACHE_HOME"] = os.fspath(tmp_path / "one")
    ann.commit("first", {"login": SECRET, "notes": "1"})
    ann.run("sync", address)
    monkeypatch.setenv("XDG_CACHE_HOME", os.fspath(tmp_path / "two"))
    app = Repository.open(address)
    old = app.lookup()
    assert SECRET in ann.run("-C", address, "cat", "main:login").out
    ann.run("-C", address, "filter", "--yes", "login")
    with pytest.raises(PyvcsError):
        app.read_bytes("login", at=old.rev)
    app.save({"notes": b"2"}, "later", onto="main", author=ADA)
    assert ann.run("-C", address, "cat", "main:notes").out == "2"
    for cache in ("one", "two"):
        assert own_files_with(ann.at(tmp_path / cache)) == []
    run_filter(ann, "--like", address)
    ann.run("sync", address)
    assert ann.read("notes") == "2"


@pytest.mark.slow
def test_a_header_that_names_a_private_commit_gets_nothing_of_it(team: Team) -> None:
    ann, _, hub = team
    shared = Oid.from_hex(tip(ann))
    ann.run("switch", "-c", "diary")
    ann.commit("private", {"diary": "dear diary"})
    claimed = Ref({shared: 0}, tip=Oid.from_hex(tip(ann, "diary")))
    header = Header(9, Refs(Position(None), {"bait": claimed}), (), (shared,), {}, ())
    files = open_files_for(None, LocalPath(os.fspath(hub.folder)))
    files.put(f"segments/{9:012}-", encode_header(header) + b"\n")
    run_filter(ann, "login", "--replace", "origin")
    assert own_files_with(hub, "dear diary") == []


@pytest.mark.slow
def test_the_file_of_a_killed_push_goes_too(team: Team) -> None:
    team.hub.write("segments/.~pyvcs-0123456789abcdef.tmp", SECRET)
    run_filter(team.ann, "login", "--replace", "origin")
    assert own_files_with(team.hub) == []


@pytest.mark.slow
def test_a_new_text_and_an_earlier_one_can_both_be_piped_in(team: Team) -> None:
    run_filter(team.ann, "--text", texts=SECRET)
    run_filter(team.ann, "--text", "--replace", "origin", texts=f"line 11\n{SECRET}\n")
    assert own_files_with(team.hub) == own_files_with(team.hub, "line 11") == []
