"""Bundles: one file with commits, branches and tags, made, checked, taken in and cloned."""

from __future__ import annotations

import json
import os
import random
import zipfile
from pathlib import Path

import pytest
from people import commit, files_in, new_repository, root_of, write
from replicas import assert_whole
from terminal import Terminal
from transport_contract import Exchange, ExchangeContract

from pyvcs import init_folder, read_bundle
from pyvcs.errors import (
    Corrupt,
    NotFound,
    PyvcsError,
    Refused,
    RevisionUnknown,
    UnsupportedFormat,
    WouldOverwrite,
)
from pyvcs.operations.branch import create_branch
from pyvcs.operations.remotes import add_remote
from pyvcs.repository import Repository
from pyvcs.sync.segments.files import StorageFiles
from pyvcs.sync.segments.segment import Header, encode_header
from pyvcs.sync.storages.zip_storage import write_zip


@pytest.fixture
def ada(tmp_path: Path) -> Repository:
    """A repository with a history of three commits, a branch and a tag."""
    made = new_repository(tmp_path / "ada")
    commit(made, {"a": "1\n", "d/b": "2\n"}, "first")
    made.tag("v1")
    commit(made, {"a": "2\n"}, "second")
    create_branch(made._replica, "topic")
    made.share_branch("topic")
    commit(made, {"d/b": "3\n"}, "third")
    return made


def bundle_of(repository: Repository, *names: str, since: tuple[str, ...] = ()) -> str:
    path = os.fspath(root_of(repository).parent / f"{random.getrandbits(48)}.bundle")
    repository.bundle(path, names, since=since)
    return path


def carry(one: Repository, other: Repository, allow_unrelated: bool = False) -> None:
    """Carry what one has to the other in a file; who has nothing makes none."""
    if one.tip() is not None:
        other.apply_bundle(bundle_of(one), allow_unrelated=allow_unrelated)


class TestBundle(ExchangeContract):
    @pytest.fixture
    def exchange(self) -> Exchange:
        def both_ways(here: Repository, there: Repository, allow_unrelated: bool = False) -> None:
            carry(there, here, allow_unrelated=allow_unrelated)
            carry(here, there, allow_unrelated=allow_unrelated)

        return both_ways


def clone_of(repository: Repository, name: str) -> Repository:
    source = root_of(repository)
    return Repository.clone(os.fspath(source), os.fspath(source.parent / name))


def test_a_bundle_replaces_a_bundle_and_no_other_file(tmp_path: Path, ada: Repository) -> None:
    write(tmp_path, {"notes": "my only copy"})
    with pytest.raises(WouldOverwrite, match="notes is not a bundle"):
        ada.bundle(os.fspath(tmp_path / "notes"))
    assert (tmp_path / "notes").read_text() == "my only copy"
    for _ in range(2):
        ada.bundle(os.fspath(tmp_path / "backup"))
    assert ada.verify_bundle(tmp_path / "backup").objects


def test_a_clone_of_a_bundle_is_a_clone(tmp_path: Path, ada: Repository) -> None:
    bob = Repository.clone(bundle_of(ada), os.fspath(tmp_path / "bob"))
    assert (bob._replica.refs.tips, bob._replica.refs.tags) == (
        ada._replica.refs.tips,
        ada._replica.refs.tags,
    )
    assert files_in(tmp_path / "bob") == files_in(tmp_path / "ada")
    assert_whole([bob])
    commit(bob, {"b": "1"})
    ada.apply_bundle(bundle_of(bob))
    assert ada.tip() == bob.tip()


def test_a_bundle_since_a_commit_brings_only_what_is_new(ada: Repository) -> None:
    bob = clone_of(ada, "bob")
    old = ada.tip()
    large = os.urandom(300_000)
    commit(ada, {"large": large}, "large")
    before = bundle_of(ada)
    tip = commit(ada, {"a": "4\n"}, "fourth")
    path = bundle_of(ada, "main", since=("HEAD~1",))
    assert os.path.getsize(path) < 5000 < os.path.getsize(before)
    assert read_bundle(path).prerequisites == (ada.resolve("HEAD~1"),)
    assert ada.verify_bundle(path).objects == 3  # a blob, a tree, a commit
    with pytest.raises(Refused, match=str(ada.resolve("HEAD~1"))):
        bob.apply_bundle(path)
    assert bob.tip() == old
    bob.apply_bundle(before)
    report = bob.apply_bundle(path)
    assert (report.pulled.commits, bob.tip()) == (1, tip)
    assert_whole([bob])


def test_old_tags_bring_no_history_along(ada: Repository) -> None:
    ada.tag("old", "HEAD~2")
    path = bundle_of(ada, since=("HEAD",))
    assert ada.verify_bundle(path).objects == 0
    assert read_bundle(path).prerequisites == (ada.resolve("main"),)
    bob = clone_of(ada, "bob")
    bob.delete_tag("v1")
    bob.apply_bundle(path)
    assert "v1" not in {tag.name for tag in bob.tags()}  # a deletion that the bundle had not seen


def test_since_a_remote_leaves_out_what_that_has(tmp_path: Path, ada: Repository) -> None:
    bob = clone_of(ada, "bob")
    add_remote(ada._replica, "bob", "../bob")
    stick = Path(init_folder(tmp_path / "stick"))
    ada.sync(os.fspath(stick))
    add_remote(ada._replica, "stick", os.fspath(stick))
    commit(ada, {"a": "9\n"})
    for name in ("bob", "stick"):
        path = bundle_of(ada, since=(name,))
        assert ada.verify_bundle(path).objects == 3
    bob.apply_bundle(path)
    assert bob.tip() == ada.tip()


def test_since_a_remote_that_is_away_counts_from_the_last_sync(
    tmp_path: Path, ada: Repository
) -> None:
    bob = clone_of(ada, "bob")
    add_remote(ada._replica, "bob", "../bob")
    add_remote(ada._replica, "nobody", "../nobody")
    commit(ada, {"a": "8\n"})
    ada.sync("bob")
    commit(ada, {"a": "9\n"})
    (tmp_path / "bob").rename(tmp_path / "on a journey")
    path = bundle_of(ada, since=("bob",))
    assert ada.verify_bundle(path).objects == 3
    with pytest.raises(NotFound, match="no sync with it yet"):
        bundle_of(ada, since=("nobody",))
    bob = Repository.open(os.fspath(tmp_path / "on a journey"))
    bob.apply_bundle(path)
    assert bob.tip() == ada.tip()


def test_edits_are_carried_and_conflicts_reported(ada: Repository) -> None:
    bob = clone_of(ada, "bob")
    commit(ada, {"a": "ada\n", "d/b": "3\nmore\n"})
    commit(bob, {"a": "bob\n"})
    write(root_of(bob), {"new": "mine"})
    report = bob.apply_bundle(bundle_of(ada))
    assert [conflict.path for conflict in report.conflicts] == [b"a"]
    assert files_in(root_of(bob))["new"] == b"mine"


def test_a_bundle_cut_off_anywhere_is_refused_and_nothing_is_seen(
    tmp_path: Path, ada: Repository
) -> None:
    content = Path(bundle_of(ada)).read_bytes()
    bob = Repository.in_memory()
    before = bob._replica.refs
    path = tmp_path / "cut.bundle"
    for length in [*range(0, len(content), 97), len(content) - 1]:
        path.write_bytes(content[:length])
        with pytest.raises(PyvcsError):
            bob.apply_bundle(os.fspath(path))
    assert bob._replica.refs == before
    assert list(bob._replica.store.oids()) == []
    path.write_bytes(content)
    bob.apply_bundle(os.fspath(path))
    assert bob.tip() == ada.tip()


def test_a_changed_byte_never_changes_what_is_taken_in(tmp_path: Path, ada: Repository) -> None:
    """It is refused, or it was in bytes that nobody reads: then all is as without it."""
    content = Path(bundle_of(ada)).read_bytes()
    path = tmp_path / "bad.bundle"
    refused = 0
    for at in range(0, len(content), 53):
        path.write_bytes(content[:at] + bytes([content[at] ^ 0x41]) + content[at + 1 :])
        bob = Repository.in_memory()
        try:
            bob.apply_bundle(os.fspath(path))
        except PyvcsError:
            refused += 1
            assert bob._replica.refs.tips == {}
        else:
            assert bob._replica.refs.tips == ada._replica.refs.tips
            assert_whole([bob])
    assert refused > len(content) // 53 // 2


def test_a_bundle_that_lacks_an_object_is_refused_by_name(tmp_path: Path, ada: Repository) -> None:
    lying = encode_header(Header(1, ada._replica.refs, (), (), {}, ()))
    path = tmp_path / "lying.bundle"
    with path.open("wb") as file, write_zip(file) as storage:
        StorageFiles(storage).write_format()
        StorageFiles(storage).put("segments/000000000001-", lying + b"\n")
    bob = Repository.in_memory()
    with pytest.raises(Corrupt, match="incomplete: the other side did not send the object"):
        bob.apply_bundle(os.fspath(path))
    with pytest.raises(Corrupt, match="incomplete"):
        bob.verify_bundle(path)
    assert list(bob._replica.store.oids()) == []


def test_what_is_no_bundle_is_refused_in_a_sentence(tmp_path: Path, ada: Repository) -> None:
    path = tmp_path / "x"
    for content, error in [
        (b"", Corrupt),
        (b"\x89PNG", Corrupt),
        (b"pyvcs bundle, format 1\n2\n{}", UnsupportedFormat),
        (b"PK\5\6" + bytes(18), Corrupt),  # an empty zip file
    ]:
        path.write_bytes(content)
        with pytest.raises(error):
            ada.apply_bundle(os.fspath(path))
    with pytest.raises(NotFound):
        ada.apply_bundle(os.fspath(tmp_path / "nowhere"))
    with pytest.raises(NotFound):
        ada.apply_bundle(os.fspath(tmp_path))


def test_only_names_can_be_bundled(ada: Repository) -> None:
    with pytest.raises(RevisionUnknown, match="no branch or tag"):
        bundle_of(ada, "HEAD~1")
    refs = read_bundle(bundle_of(ada, "topic", "v1")).refs
    assert (list(refs.branches), list(refs.tags)) == (["topic"], ["v1"])


def test_an_empty_repository_can_be_bundled_and_cloned(tmp_path: Path) -> None:
    empty = new_repository(tmp_path / "empty")
    path = bundle_of(empty)
    assert empty.verify_bundle(path).objects == 0
    bob = Repository.clone(path, os.fspath(tmp_path / "bob"))
    assert bob._replica.refs.tips == {}


def test_the_commands_of_bundles(tmp_path: Path, ada: Repository) -> None:
    here, there = Terminal(tmp_path / "ada"), Terminal(tmp_path / "bob")
    assert here.run("bundle", "create", "../all.bundle").out.startswith("Wrote ../all.bundle: 3 ")
    there.folder.rmdir()
    Terminal(tmp_path).run("clone", "all.bundle", "bob")
    here.commit("more", {"a": "more\n"})
    made = json.loads(
        here.run("bundle", "create", "../new.bundle", "main", "--since", "v1", "--json").out
    )
    assert made["commits"] == 3
    assert made["prerequisites"] == [str(ada.resolve("v1"))]
    listed = json.loads(there.run("bundle", "list-heads", "../new.bundle", "--json").out)
    assert listed["branches"] == {"main": [str(ada.tip())]}
    assert "needs " in there.run("bundle", "list-heads", "../new.bundle").out
    assert "no problem" in there.run("bundle", "verify", "../new.bundle").out
    outside = Terminal(tmp_path / "outside").run("bundle", "verify", "../new.bundle", check=False)
    assert (outside.code, "missing: " in outside.out) == (1, True)
    there.write("a", "edited\n")
    stays = there.run("bundle", "apply", "../new.bundle", check=False)
    assert stays.code == 1
    assert "because of edits in a" in stays.err
    there.run("restore", "a")
    applied = json.loads(there.run("bundle", "apply", "../new.bundle", "--json").out)
    assert applied["followed"]
    assert there.read("a") == "more\n"
    assert there.run("bundle", "list-heads", "nothing", check=False).code == 4
    assert there.run("bundle", "apply", "../new.bundle", "main", check=False).code == 2


def test_bundles_that_are_unzipped_together_are_a_folder(tmp_path: Path, ada: Repository) -> None:
    commit(ada, {"large": os.urandom(100_000)})
    with zipfile.ZipFile(bundle_of(ada)) as archive:
        archive.extractall(tmp_path / "stick")
    tip = commit(ada, {"a": "new"})
    with zipfile.ZipFile(bundle_of(ada, since=("HEAD~1",))) as archive:
        archive.extractall(tmp_path / "stick")
    assert Repository.clone(tmp_path / "stick", tmp_path / "bob").tip() == tip
