"""Files of the working tree are replaced together or not at all, and never with an edit in them."""

import gc
import os
import sys
import weakref
from collections.abc import Callable
from pathlib import Path
from stat import S_IMODE

import pytest

from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.errors import ChangedWhileRead, PyvcsError, WouldOverwrite
from pyvcs.objects.kind import Mode
from pyvcs.objects.store.tree_files import File, file_at
from pyvcs.operations.branch import switch
from pyvcs.operations.gc import collect
from pyvcs.operations.merge.branches import merge
from pyvcs.operations.mv import move
from pyvcs.operations.resolve.in_worktree import resolve
from pyvcs.operations.status import status
from pyvcs.operations.steps.heads import publish_object
from pyvcs.operations.tag import create_tag
from pyvcs.operations.undo import undo
from pyvcs.queries.diff import FileDiff
from pyvcs.queries.worktree_diff import diff_worktree
from pyvcs.replica import Replica
from pyvcs.state.remote import parse_remote
from pyvcs.sync.clone import clone
from pyvcs.sync.repair import repair
from pyvcs.sync.sync import sync
from pyvcs.transaction import transaction
from pyvcs.worktree.update import replace_files
from support.dying_updates import move_and_die, replace_and_die
from support.people import commit, files_in, new_repository, write
from support.unwritable import unwritable_or_skip


@pytest.fixture(params=["with dir_fd", "without"])
def repository(
    tmp_path: Path, request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> Replica:
    if request.param == "with dir_fd" and not replace_files.HAS_DIR_FD:
        pytest.skip("this system has no dir_fd")
    monkeypatch.setattr(replace_files, "HAS_DIR_FD", request.param == "with dir_fd")
    made = new_repository(tmp_path / "here")
    commit(made, {"a": "one", "d/b": "two", "d/c": "three", "z": "four"})
    return made


def change_files(repository: Replica, files: dict[bytes, File | None]) -> dict[bytes, File | None]:
    """Replace files in a transaction, and return the old ones."""
    with transaction(repository, "test") as tx:
        update = repository.planner.plan_overwrite(tx.refs.position.commit, files)
        tx.commit(tx.refs, "test", update)
    return update.old_files


def replace_all(repository: Replica, meanwhile: Callable[[], object]) -> None:
    """Give each file new content, and `c` none; `meanwhile` happens before the first one goes."""
    new = File(Mode.FILE, publish_object(repository, b"new"))

    def tell(_what: str, done: int, total: int | None) -> None:
        if done == len(files) - 1:
            meanwhile()

    repository.progress = tell
    files = {b"a": new, b"d/b": new, b"d/c": None, b"z": new}
    change_files(repository, files)


def test_files_are_replaced_and_removed(repository: Replica, tmp_path: Path) -> None:
    replace_all(repository, lambda: None)
    assert files_in(tmp_path / "here") == {"a": b"new", "d/b": b"new", "z": b"new"}


@pytest.mark.parametrize("edited", ["a", "d/b", "d/c", "z"])
def test_a_file_saved_at_the_last_moment_stays_and_so_do_all_others(
    repository: Replica, tmp_path: Path, edited: str
) -> None:
    before, refs = files_in(tmp_path / "here"), repository.refs
    with pytest.raises(ChangedWhileRead, match=edited):
        replace_all(repository, lambda: write(tmp_path / "here", {edited: "edited"}))
    assert files_in(tmp_path / "here") == {**before, edited: b"edited"}
    assert repository.refs == refs
    assert [name for name in os.listdir(tmp_path / "here/.pyvcs") if name.startswith("tmp-")] == []


@pytest.mark.posix
def test_nothing_is_written_outside_through_a_new_symlink(
    repository: Replica, tmp_path: Path
) -> None:
    """Law: No file that you receive is written outside the working tree.

    Guard: A checkout follows no link.
    """
    write(tmp_path / "outside", {"b": "two", "c": "three"})

    def swap() -> None:
        (tmp_path / "here/d").rename(tmp_path / "here/moved")
        (tmp_path / "here/d").symlink_to(tmp_path / "outside")

    with pytest.raises(WouldOverwrite, match="'d' is not a folder"):
        replace_all(repository, swap)
    assert files_in(tmp_path / "outside") == {"b": b"two", "c": b"three"}
    assert (tmp_path / "here/a").read_text() == "one"


@pytest.mark.posix
def test_an_edit_is_named_in_the_operation_log(repository: Replica, tmp_path: Path) -> None:
    """Law: Before an update replaces or removes a file with an uncommitted edit, pyvcs stores the
    edit.
    """
    write(tmp_path / "here", {"a": "edited"})
    (tmp_path / "here/link").symlink_to("target")
    old = change_files(repository, {b"a": None, b"link": None})
    operation = next(repository.ref_store.operations())
    assert operation.files_before() == old
    contents = [repository.store.blob(file[1]) for file in old.values() if file is not None]
    assert contents == [b"edited", b"target"]
    undo(repository)
    assert (tmp_path / "here/a").read_text() == "edited"
    assert os.readlink(tmp_path / "here/link") == "target"


def test_a_failed_update_takes_nothing_back_in_a_file_that_it_never_wrote(
    repository: Replica, tmp_path: Path
) -> None:
    with pytest.raises(ChangedWhileRead):
        replace_all(repository, lambda: write(tmp_path / "here", {"z": "new"}))
    assert (tmp_path / "here/z").read_text() == "new"


def test_an_edit_that_a_failed_update_cannot_put_back_is_named_and_kept(
    repository: Replica, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    here = tmp_path / "here"
    write(here, {"a": "an edit"})

    def clock_that_interrupts() -> int:
        """Strike after the files are written, when the operation gets its time."""
        if not (here / "a").exists():
            write(here, {"a": "saved meanwhile"})
            raise KeyboardInterrupt
        return 0

    repository.now_ms = clock_that_interrupts
    with pytest.raises(KeyboardInterrupt):
        change_files(repository, {b"a": None})
    assert (here / "a").read_text() == "saved meanwhile"
    (here / "a").rename(here / "moved away")
    undo(Replica.open(here))
    assert (here / "a").read_text() == "an edit"
    [warning] = caplog.messages
    assert "'a'" in warning


@pytest.mark.posix
@pytest.mark.parametrize("folder_mode", [0o700, 0o2770, 0o1777], ids=oct)
def test_what_a_failed_update_puts_back_keeps_its_permissions(
    repository: Replica, tmp_path: Path, folder_mode: int
) -> None:
    here = tmp_path / "here"
    (here / "locked").mkdir()
    (here / "d").chmod(folder_mode)
    (here / "d/b").chmod(0o600)
    new = File(Mode.FILE, publish_object(repository, b"new"))
    with unwritable_or_skip(here / "locked"), pytest.raises(PermissionError):
        change_files(repository, {b"d/b": None, b"d/c": None, b"locked/new": new})
    assert S_IMODE((here / "d").stat().st_mode) == folder_mode
    assert S_IMODE((here / "d/b").stat().st_mode) == 0o600


@pytest.mark.slow
@pytest.mark.posix
def test_a_failed_move_names_the_file_and_puts_back_ignored_files_too(
    repository: Replica, tmp_path: Path
) -> None:
    here = tmp_path / "here"
    commit(repository, {".pyvcsignore": "own\n", "d/own": "1", "locked/e": "2", "to/f": "3"})
    before = files_in(here)
    with unwritable_or_skip(here / "locked/e"), pytest.raises(PermissionError) as failure:
        move(repository, ["d", "locked/e"], "to")
    assert files_in(here) == before
    assert failure.value.filename == os.fsencode(here / "locked/e")


@pytest.mark.slow
@pytest.mark.posix
def test_the_next_command_restores_the_files_of_a_killed_one_but_not_later_edits(
    repository: Replica, tmp_path: Path
) -> None:
    write(tmp_path / "here", {"a": "an edit", "d/b": "another edit"})
    replace_and_die(repository, dict.fromkeys([b"a", b"d/b", b"z"]))
    assert files_in(tmp_path / "here") == {"d/c": b"three"}
    write(tmp_path / "here", {"a": "a later edit"})
    collect(repository, prune=True)
    create_tag(repository, "any-change")
    after = {"a": b"a later edit", "d/b": b"another edit", "d/c": b"three", "z": b"four"}
    assert files_in(tmp_path / "here") == after
    _, interrupted, *_ = repository.ref_store.operations()
    [old] = interrupted.files_before().values()
    assert old is not None
    assert repository.store.blob(old[1]) == b"an edit"


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize("protected", ["d", "d/b"])
def test_an_unwritable_file_of_a_killed_command_blocks_no_command(
    repository: Replica, tmp_path: Path, protected: str, caplog: pytest.LogCaptureFixture
) -> None:
    here = tmp_path / "here"
    write(here, {"d/b": "an edit"})
    before = files_in(here)
    new = File(Mode.FILE, publish_object(repository, b"new"))
    replace_and_die(repository, {b"a": new, b"d/b": new, b"z": new})
    with unwritable_or_skip(here / protected):
        status(repository)
    assert files_in(here) == {**before, "d/b": b"new"}
    [warning] = caplog.messages
    assert "'d/b'" in warning
    undo(repository)
    assert files_in(here) == before


@pytest.mark.slow
@pytest.mark.posix
def test_a_file_that_a_killed_command_moved_stays_if_it_cannot_go_back(
    repository: Replica, tmp_path: Path
) -> None:
    moved = File(Mode.FILE, publish_object(repository, b"two"))
    replace_and_die(repository, {b"d/b": None, b"moved": moved})
    with unwritable_or_skip(tmp_path / "here/d"):
        status(repository)
    assert (tmp_path / "here/moved").read_text() == "two"


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize("rules", [{"d/.pyvcsignore": "own\n"}, {".pyvcsignore": "/d/own\n"}])
def test_the_ignored_files_of_a_killed_move_are_neither_lost_nor_committed(
    repository: Replica, tmp_path: Path, rules: dict[str, str]
) -> None:
    here = tmp_path / "here"
    commit(repository, {**rules, "d/own": "password"})
    move_and_die(repository, here / "d", here / "moved")
    latest = commit(repository, {"a": "an edit"})
    assert file_at(repository.store, repository.store.commit(latest).tree, b"d/own") is None
    assert not (here / "moved").exists()
    assert (here / "d/own").read_text() == "password"


@pytest.mark.slow
@pytest.mark.posix
def test_equal_files_of_a_killed_move_get_their_own_permissions_back(
    repository: Replica, tmp_path: Path
) -> None:
    here = tmp_path / "here"
    commit(repository, {"d/b": "equal", "d/c": "equal"})
    (here / "d/b").chmod(0o600)
    (here / "d/c").chmod(0o644)
    move_and_die(repository, here / "d", here / "moved")
    status(repository)
    assert S_IMODE((here / "d/b").stat().st_mode) == 0o600
    assert S_IMODE((here / "d/c").stat().st_mode) == 0o644


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="only Linux tells that a file is open")
def test_a_file_of_a_killed_command_is_not_taken_from_the_program_that_writes_it(
    repository: Replica, tmp_path: Path
) -> None:
    replace_and_die(repository, {b"a": File(Mode.FILE, publish_object(repository, b"new"))})
    with (tmp_path / "here/a").open("a") as file:
        status(repository)
        file.write(" and more")
    assert (tmp_path / "here/a").read_text() == "new and more"


def differing(replica: Replica) -> list[FileDiff]:
    return list(diff_worktree(replica, replica.refs.position.commit))


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize("look", [status, differing, open_conflicts])
def test_who_compares_files_sees_none_of_a_killed_command(
    repository: Replica, tmp_path: Path, look: Callable[[Replica], object]
) -> None:
    before, seen = files_in(tmp_path / "here"), look(repository)
    replace_and_die(repository, dict.fromkeys([b"a", b"d/b"]))
    assert look(repository) == seen
    assert files_in(tmp_path / "here") == before


@pytest.mark.slow
@pytest.mark.posix
def test_a_later_edit_is_merged_with_the_file_that_a_killed_command_replaced(
    repository: Replica, tmp_path: Path
) -> None:
    write(tmp_path / "here", {"a": "one\n2\n3\n4\nan edit\n"})
    new = publish_object(repository, b"new\n2\n3\n4\n5\n")
    replace_and_die(repository, {b"a": File(Mode.FILE, new), b"z": None})
    write(tmp_path / "here", {"a": "new\n2\na later edit\n4\n5\n"})
    collect(repository, prune=True)
    create_tag(repository, "any-change")
    assert (tmp_path / "here/a").read_text() == "one\n2\na later edit\n4\nan edit\n"
    assert (tmp_path / "here/z").read_text() == "four"


@pytest.mark.slow
@pytest.mark.posix
def test_what_took_the_place_of_a_removed_file_blocks_no_command(
    repository: Replica, tmp_path: Path
) -> None:
    replace_and_die(repository, dict.fromkeys([b"a", b"d/b", b"d/c", b"z"]))
    write(tmp_path / "here", {"a/new": "a folder", "d": "a file"})
    create_tag(repository, "any-change")
    after = {"a/new": b"a folder", "d": b"a file", "z": b"four"}
    assert files_in(tmp_path / "here") == after
    _, interrupted, *_ = repository.ref_store.operations()
    assert interrupted.files_before().keys() == {b"a", b"d/b", b"d/c"}


@pytest.mark.slow
@pytest.mark.posix
def test_a_lost_edit_blocks_no_command(repository: Replica, tmp_path: Path) -> None:
    packs = set((tmp_path / "here/.pyvcs/objects").iterdir())
    write(tmp_path / "here", {"a": "an edit", "d/b": "another edit"})
    new = File(Mode.FILE, publish_object(repository, b"new"))
    replace_and_die(repository, {b"a": None, b"d/b": new, b"z": None})
    for pack in set((tmp_path / "here/.pyvcs/objects").iterdir()) - packs:
        pack.unlink()
    write(tmp_path / "here", {"d/b": "a later edit"})
    collect(Replica.open(tmp_path / "here"), prune=True)
    create_tag(Replica.open(tmp_path / "here"), "any-change")
    assert files_in(tmp_path / "here") == {"d/b": b"a later edit", "d/c": b"three", "z": b"four"}


@pytest.mark.slow
@pytest.mark.posix
def test_damage_is_repaired_before_the_files_of_a_killed_command(
    repository: Replica, tmp_path: Path
) -> None:
    good = os.fspath(tmp_path / "good")
    clone(os.fspath(tmp_path / "here"), good)
    before = files_in(tmp_path / "here")
    replace_and_die(repository, {b"a": None, b"d/b": None})
    refs = tmp_path / "here/.pyvcs/refs"
    refs.write_bytes(refs.read_bytes()[:-1])
    for pack in (tmp_path / "here/.pyvcs/objects").glob("*.pack"):
        pack.unlink()
    damaged = Replica.open(tmp_path / "here")
    repair(damaged, source=parse_remote(good))
    create_tag(damaged, "any-change")
    assert files_in(tmp_path / "here") == before


@pytest.mark.slow
def test_a_conflict_stays_open_if_its_file_is_saved_while_it_is_resolved(
    repository: Replica, tmp_path: Path
) -> None:
    here = tmp_path / "here"

    def save_meanwhile(_what: str, _done: int, total: int | None) -> None:
        write(here, {"a": "saved meanwhile"})

    switch(repository, "other", create=True)
    commit(repository, {"a": "theirs"})
    switch(repository, "main")
    commit(repository, {"a": "ours"})
    merge(repository, "other")
    repository.progress = save_meanwhile
    with pytest.raises(ChangedWhileRead, match="'a'"):
        resolve(repository, b"a", take="ours")
    assert (here / "a").read_text() == "saved meanwhile"
    assert open_conflicts(repository)


def test_a_folder_with_files_is_not_replaced(repository: Replica, tmp_path: Path) -> None:
    write(tmp_path / "here", {"new/file": "x"})
    file = File(Mode.FILE, publish_object(repository, b"new"))
    with pytest.raises(PyvcsError, match="'new'"):
        change_files(repository, {b"new": file})
    assert (tmp_path / "here/new/file").read_text() == "x"
    (tmp_path / "here/new/file").unlink()
    change_files(repository, {b"new": file})
    assert (tmp_path / "here/new").read_text() == "new"


@pytest.mark.slow
def test_an_uncommitted_edit_merges_by_the_rules_of_the_repository(tmp_path: Path) -> None:
    rules = 'version = 1\n[[file]]\npath = "*.json"\n'
    rules += '[[file.place]]\npointer = "/n"\nmerge = "counter"\n'
    there = new_repository(tmp_path / "there")
    commit(there, {".pyvcs.toml": rules, "a.json": '{"n": 10}'})
    here = clone(tmp_path / "there", tmp_path / "here")
    commit(there, {"a.json": '{"n": 11, "x": 1}'})
    write(tmp_path / "here", {"a.json": '{"n": 11}'})
    sync(here, os.fspath(tmp_path / "there"))
    assert files_in(tmp_path / "here")["a.json"] == b'{"n": 12, "x": 1}'


@pytest.mark.slow
def test_a_checkout_does_not_keep_the_store_of_a_closed_repository(tmp_path: Path) -> None:
    replica = new_repository(tmp_path / "here")
    first = commit(replica, {"a": "one"})
    commit(replica, {"a": "two"})
    gc.collect()
    gc.disable()  # A reference cycle would keep the store and its packs until the next collection.
    try:
        store = weakref.ref(replica.store)
        replica.planner.plan_checkout(replica.refs.position.commit, first)
        replica.close()
        assert store() is None
    finally:
        gc.enable()
