"""erase destroys old content and nothing else, and only if the owner of a replica says so."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest

from pyvcs.conflicts.open_conflicts import conflicts
from pyvcs.errors import ContentAbsent, NotFound, Refused
from pyvcs.objects.commit import Identity
from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import delete_branch, switch
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.commit_changes import commit_changes
from pyvcs.operations.erase.erase import Erasure, accept_erasures, erase
from pyvcs.operations.erase.requests import commit_request, erasure_requests
from pyvcs.operations.fsck import check
from pyvcs.operations.merge import merge
from pyvcs.operations.resolve.in_worktree import edit_conflicts, resolve
from pyvcs.queries.commit_files import find_entry, read_file
from pyvcs.refs.ref import ERASED_BRANCH
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.repair import repair
from pyvcs.sync.sync import sync
from support.counted_work import counted_calls
from support.people import commit, merge_automatically, merged_branches, new_repository, write
from support.stored_bytes import files_with
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.usefixtures("also_with_copied_packs")

SECRET = "hunter2-9f3a"
FILM = random.Random(1).randbytes(700_000)


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    """Ann, who has committed a secret and removed it again. Ben has cloned her repository."""
    ann = Terminal.init(tmp_path / "ann")
    ann.environ["PYVCS_AUTHOR_NAME"] = "Ann"
    ann.commit("first", {"d/conf": f"key={SECRET}\n", "notes": "old notes\n"})
    ann.commit("second", {"d/conf": "key=\n", "notes": "new notes\n"})
    ann.run("clone", ".", "../ben")
    return ann


def has_secret(folder: Path) -> bool:
    return bool(files_with(folder, SECRET.encode()))


def blob_of(replica: Replica, revision: str | Oid, path: str) -> Oid:
    entry = find_entry(replica, revision, path)
    assert entry is not None
    return entry.oid


def ask_for(replica: Replica, *oids: Oid) -> None:
    """Commit a request that the command would refuse to make."""
    with replica.transaction("erase") as tx:
        eve = Identity("Eve", "eve@example.org")
        commit_request(replica, tx, oids, subject="erase junk", author=eve)


@pytest.mark.slow
def test_shows_what_will_go_and_asks(ann: Terminal) -> None:
    declined = ann.run("erase", "d", stdin="n\n", check=False)
    assert declined.code == 5
    assert declined.out.startswith("To erase:\n  1 version of d/conf (17 bytes)\nAfterwards:")
    for cost in ("can't be committed again", "git export` stops", "conflict as whole files"):
        assert cost in declined.out
    assert has_secret(ann.folder)
    assert ERASED_BRANCH not in ann.run("branch").out
    done = ann.run("erase", "d", stdin="y\n")
    assert "note: kept, because it is in use: 1 version of d/conf, in main" in done.err
    assert "warning" not in done.err
    assert "change the secret" in done.err
    assert not has_secret(ann.folder)
    assert ann.run("cat", "HEAD~1:notes").out == "old notes\n"
    assert "asks to erase" not in ann.run("status").err


@pytest.mark.slow
def test_a_request_waits_for_the_owner(ann: Terminal) -> None:
    ben = ann.at(ann.folder.parent / "ben")
    ben.run("config", "sync.follow", "true")
    ann.run("config", "--global", "safe.directory", str(ben.folder))
    ann.run("erase", "--text", "--yes", stdin=f"{SECRET}\n")
    ann.run("sync", "../ben")
    for command in ("status", "sync"):
        assert "Ann asks to erase 1 version of 'd/conf'" in ben.run(command).err
    (request,) = json.loads(ben.run("status", "--json").out)["erasures"]
    assert ben.run("erase", "--accept", check=False).code == 5
    assert has_secret(ben.folder)
    done = json.loads(ben.run("erase", "--accept", "--yes", "--json").out)
    assert [each["oid"] for each in done["erased"]] == request["blobs"]
    assert not has_secret(ben.folder)
    assert "asks to erase" not in ben.run("status").err
    assert ben.run("erase", "--accept").out == "No request is waiting\n"


@pytest.mark.parametrize("holder", ["topic", "stash/1", "your working tree"])
def test_refuses_a_text_that_is_in_use(ann: Terminal, holder: str) -> None:
    if holder == "topic":
        ann.run("branch", "topic", "HEAD~1")
    else:
        ann.write("copy", f"key={SECRET}\n")
    if holder == "stash/1":
        ann.run("stash")
    done = ann.run("erase", "--text", "--yes", stdin=SECRET, check=False)
    assert done.code == 5
    assert f"still in use: {holder} has" in done.err
    assert SECRET in ann.run("cat", "HEAD~1:d/conf").out


def test_refuses_what_came_into_use_while_it_asked(ann: Terminal) -> None:
    replica = Replica.open(ann.folder)

    def confirm(_: Erasure) -> None:
        ann.run("branch", "topic", "HEAD~1")

    with pytest.raises(Refused, match="in use now"):
        erase(replica, ["d"], confirm=confirm)
    assert has_secret(ann.folder)


def test_no_request_destroys_what_is_in_use(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    commit(replica, {"edited": "old\n", "gone": "gone\n"})
    old, gone = (blob_of(replica, "HEAD", path) for path in ("edited", "gone"))
    tip = commit(replica, {"edited": "new\n", "gone": None, "film": FILM, "empty": ""})
    write(tmp_path, {"edited": "old\n"})
    store = replica.store
    held = {old, *(blob_of(replica, tip, path) for path in ("edited", "film"))}
    held.add(store.chunks_of(blob_of(replica, tip, "film"))[0])
    ask_for(replica, *held, gone, tip, store.commit(tip).tree, blob_of(replica, tip, "empty"))
    done = accept_erasures(replica)
    assert [each.oid for each in done.erased] == [gone]
    assert {each.oid for each in done.kept} == held
    assert [{*each.blobs} for each in erasure_requests(replica)] == [held]
    assert read_file(replica, tip, "film") == FILM
    assert read_file(replica, commit_worktree(replica, "back"), "edited") == b"old\n"
    assert check(replica).is_clean


def test_keeps_what_a_tip_is_merged_from(tmp_path: Path) -> None:
    base, ours, theirs = "1\n2\n3\n", "one\n2\n3\n", "1\n2\nthree\n"
    replica = new_repository(tmp_path)
    commit(replica, {"f": base})
    switch(replica, "topic", create=True)
    commit(replica, {"f": theirs})
    switch(replica, "main")
    commit(replica, {"f": ours})
    merge_automatically(tmp_path, "topic")
    delete_branch(replica, "topic")
    done = erase(replica, ["f"])
    assert [each.size for each in done.erased] == [len(base)]
    holders = sorted(str(version.kept_by) for version in done.kept)
    assert holders == ["a commit merged into main", "a commit merged into main", "main"]


def test_erases_the_sides_of_closed_conflicts(tmp_path: Path) -> None:
    base, ours, theirs = (json.dumps({"key": value}) for value in (4711, False, SECRET))
    replica = merged_branches(tmp_path, {"c.json": base}, {"c.json": ours}, {"c.json": theirs})
    delete_branch(replica, "topic")
    with pytest.raises(Refused, match="main has"):
        erase(replica, text=SECRET.encode())
    edit_conflicts(replica)
    resolve(replica, "c.json", take="ours")
    commit(replica, {})
    erase(replica, ["c.json"])
    assert not has_secret(tmp_path)


@pytest.mark.slow
def test_erases_a_conflict_file_that_was_never_committed(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    commit(replica, {"key": "old\n"})
    commit_changes(replica, "new", {"key": b"new\n"})
    (tmp_path / "key").write_text(SECRET)
    merge(replica)
    resolve(replica, "key", take="theirs")
    erase(replica, ["key"])
    assert not has_secret(tmp_path)


def test_a_value_that_the_tip_has_is_in_use_and_can_be_a_side_again(tmp_path: Path) -> None:
    base, ours, theirs = ({"c.yaml": f"mode: {x}\n"} for x in ("staging", "production", SECRET))
    replica = merged_branches(tmp_path, {**base}, {**ours}, {**theirs})
    resolve(replica, "c.yaml", take="ours")
    resolved = commit(replica, {})
    delete_branch(replica, "topic")
    erase(replica, ["c.yaml"])
    assert not has_secret(tmp_path)
    commit(replica, {"c.yaml": "mode: one\n"})
    commit_changes(replica, "two", {"c.yaml": b"mode: two\n"}, onto=resolved)
    merge(replica)
    assert [conflict.hunk.base for conflict in conflicts(replica)] == [b'"production"']


def test_finds_a_text_as_json_writes_it(tmp_path: Path) -> None:
    secret = f'ä"{SECRET}'
    base, ours, theirs = (f"key: {x}\n".encode() for x in ("a", "b", secret))
    replica = merged_branches(tmp_path, {"c.yaml": base}, {"c.yaml": ours}, {"c.yaml": theirs})
    delete_branch(replica, "topic")
    resolve(replica, "c.yaml")
    commit(replica, {"c.yaml": "key: c\n", "c.json": json.dumps([secret])})
    commit(replica, {"c.json": None})
    erase(replica, text=secret.encode())
    assert not has_secret(tmp_path)


def test_a_stash_refuses_erased_content_and_keeps_all_edits(ann: Terminal) -> None:
    ann.run("erase", "--yes", "notes")
    ann.write("notes", "old notes\n")
    ann.write("new", "my work")
    assert "erased here" in ann.run("stash", check=False).err
    assert (ann.read("notes"), ann.read("new")) == ("old notes\n", "my work")


def test_finds_a_text_across_two_chunks_and_frees_the_space(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    film = blob_of(replica, commit(replica, {"film": FILM, "other": "x"}), "film")
    commit(replica, {"film": None})
    store = replica.store
    cut = store.blob_size(store.chunks_of(film)[0])
    assert [each.oid for each in erase(replica, text=FILM[cut - 8 : cut + 8]).erased] == [film]
    assert sum(path.stat().st_size for path in tmp_path.rglob("*") if path.is_file()) < 20_000
    with pytest.raises(NotFound):
        erase(replica, ["film"])


@pytest.mark.parametrize("content", [SECRET.encode(), FILM], ids=["small", "large"])
def test_erased_content_is_not_committed_again(tmp_path: Path, content: bytes) -> None:
    replica = new_repository(tmp_path)
    commit(replica, {"a": content, "b": "b"})
    commit(replica, {"a": None})
    erase(replica, ["a"])
    with pytest.raises(Refused, match="erased here"):
        commit(replica, {"again": content})
    with pytest.raises(Refused, match="erased here"):
        commit_changes(replica, "by a program", {"again": content})
    assert files_with(tmp_path, content[:64]) == ["again"]


def test_no_file_is_committed_to_the_list(ann: Terminal) -> None:
    ann.run("erase", "--yes", "d")
    ann.run("switch", ERASED_BRANCH)
    ann.write("junk", "junk")
    assert "only `pyvcs erase`" in ann.run("commit", "-m", "junk", check=False).err


def test_a_request_names_no_private_file(ann: Terminal) -> None:
    ann.run("switch", "-c", "private")
    ann.commit("plan", {"layoffs": f"all of them, {SECRET}"})
    ann.run("rm", "layoffs")
    ann.commit("no plan", {})
    ann.run("erase", "--text", "--yes", stdin=SECRET)
    assert ann.run("log", "--oneline", ERASED_BRANCH).out.endswith("erase 1 version of 'd/conf'\n")


@pytest.mark.slow
def test_undo_brings_nothing_back_and_goes_on(ann: Terminal) -> None:
    ann.write("notes", f"an edit with {SECRET}")
    ann.write("d/conf", "my work")
    ann.run("restore", ".")
    ann.run("erase", "--text", "--yes", stdin=SECRET)
    assert "doesn't come back" in ann.run("undo").err
    assert "your edit of 'notes' was erased" in ann.run("undo").err
    assert ann.read("notes") == "new notes\n"
    assert ann.read("d/conf") == "my work"
    ann.run("redo")
    assert ann.read("d/conf") == "key=\n"
    assert not has_secret(ann.folder)
    ann.run("clone", ".", "../new")
    ann.run("fsck")


@pytest.mark.slow
def test_goes_on_without_a_lost_file_and_asks_nobody_to_erase_it(tmp_path: Path) -> None:
    replica = new_repository(tmp_path / "ann")
    first = commit(replica, {"film": FILM, "other": "x"})
    commit(replica, {"film": None})
    ben = clone(tmp_path / "ann", tmp_path / "ben")
    pack = max((tmp_path / "ann/.pyvcs/objects").iterdir(), key=lambda path: path.stat().st_size)
    content = pack.read_bytes()
    pack.unlink()  # a clone on this disk may share the file
    pack.write_bytes(content.replace(FILM[1000:1010], bytes(10)))
    replica = Replica.open(tmp_path / "ann")
    repair(replica)
    assert not check(replica).is_clean
    assert [each.paths for each in erase(replica, lost=True).erased] == [(b"film",)]
    assert check(replica).is_clean
    with pytest.raises(ContentAbsent):
        read_file(clone(tmp_path / "ann", tmp_path / "new"), first, "film")
    assert sync(ben, replica).erasures == ()
    assert accept_erasures(ben).erased == ()
    assert read_file(ben, first, "film") == FILM
    commit(replica, {"found": FILM})
    assert read_file(replica, first, "film") == FILM


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["--push"]], ids=["both ways", "only pushing"])
@pytest.mark.parametrize("remote", ["../ann", "../stick"])
def test_the_sender_is_told_which_file_was_dropped(
    ann: Terminal, remote: str, options: list[str]
) -> None:
    ann.run("erase", "--yes", "notes")
    ann.run("init", "--folder", "../stick")
    assert "did not store" not in ann.run("sync", "../stick").err
    ben = ann.at(ann.folder.parent / "ben")
    ben.commit("same bytes", {"d/copy": "old notes\n", "fine": "1"})
    told = ben.run("sync", "-q", remote, *options).err
    assert "did not store a version of 'd/copy'" in told
    assert told.count("did not store") == 1
    ben.commit("something else", {"fine": "2"})
    assert "did not store" not in ben.run("sync", remote, *options).err
    ben.commit("as the note says", {"d/copy": "old notes!\n"})
    ben.run("sync", remote, *options)
    ben.run("clone", remote, "../new")
    assert ben.read("../new/d/copy") == "old notes!\n"


def test_a_push_reads_the_list_of_erasures_only_once(tmp_path: Path) -> None:
    replica = new_repository(tmp_path / "ann")
    hub = Replica.init(tmp_path / "hub", bare=True)
    commit(replica, {"conf": SECRET})
    commit(replica, {"conf": "none"})
    erase(replica, ["conf"])
    sync(replica, hub)
    commit(replica, {"notes": "new"})
    with counted_calls() as calls:
        sync(replica, hub)
    assert calls["listed_blobs"] == 1
