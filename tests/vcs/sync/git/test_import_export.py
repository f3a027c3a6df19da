"""Histories of git here and back: the same commits, whatever is odd about them."""

import os
import random
from dataclasses import replace
from pathlib import Path

import pytest

from pyvcs.errors import InvalidObject
from pyvcs.git.git_hashes import GitHashes
from pyvcs.git.run_git import GitRepository
from pyvcs.identity import Identity
from pyvcs.objects.commit import RESOLVED
from pyvcs.objects.tree import MAX_DEPTH
from pyvcs.operations.branch import create_branch
from pyvcs.operations.steps.heads import publish_object
from pyvcs.operations.tag import create_tag, tags
from pyvcs.queries.branches import heads, tip
from pyvcs.queries.commit_files import read_commit, read_file
from pyvcs.queries.log import log
from pyvcs.queries.revision import resolve_commit
from pyvcs.refs.ref import Ref
from pyvcs.replica import Replica
from pyvcs.sync.sync import sync
from pyvcs.transaction import transaction
from support.generators.git_histories import GitHistory, odd_history
from support.generators.packs import put_all, put_nested
from support.git_exchange import Converted, export_git, git_at, import_git
from support.heads import commit_changes
from support.people import ADA, commit
from support.replication.replicas import assert_whole

pytestmark = pytest.mark.git

BOB = Identity("Bob", "bob@example.org")


def new(folder: Path, *, bare: bool = True) -> Replica:
    return Replica.init(os.fspath(folder), bare=bare)


def brought(replica: Replica, git: GitHistory) -> Converted:
    return import_git(replica, GitRepository.at(os.fspath(git.folder)))


def exported_to_git(replica: Replica, folder: Path) -> GitRepository:
    target = git_at(os.fspath(folder))
    export_git(replica, target)
    return target


def refs_of(git: GitRepository) -> dict[str, str]:
    return git.refs("refs/heads", "refs/tags")


@pytest.mark.slow
def test_an_odd_history_comes_back_with_its_very_names(tmp_path: Path) -> None:
    git = odd_history(tmp_path / "git")
    replica = new(tmp_path / "ours")
    imported = brought(replica, git)
    assert [note.split()[1] for note in imported.notes] == [".pyvcs", "readme"]
    assert refs_of(exported_to_git(replica, tmp_path / "back")) == git.refs()
    assert_whole([replica])
    git.git("fetch", "--quiet", os.fspath(tmp_path / "back"), "+refs/heads/*:refs/remotes/x/*")
    for name in git.refs():
        if name.startswith("refs/remotes/x/"):
            assert git.git("diff", name, f"refs/heads/{name.removeprefix('refs/remotes/x/')}") == ""


@pytest.mark.slow
def test_versions_of_a_wide_folder_come_back(tmp_path: Path) -> None:
    """What is odd about a folder may show only in two entries that are far apart."""
    git = GitHistory(tmp_path / "git")
    blob, parents = git.put("blob", b"1\n"), list[str]()
    folder = git.git("mktree", stdin=f"100644 blob {blob}\tinside\n".encode())
    rows = {f"a.{number:02}": f"100644 blob {blob}" for number in range(40)}
    rows["A.00x"] = rows["a.00"]
    for change in (
        {"a": f"040000 tree {folder}"},  # ours has it before all files, and git after them
        {"a.20": f"160000 commit {'1' * 40}"},
        {"a.35": f"100755 blob {blob}"},
        {"A.39": f"100644 blob {blob}"},
        {"a.20": f"100644 blob {blob}"},
    ):
        rows |= change
        listing = "".join(f"{row}\t{name}\n" for name, row in rows.items())
        parents = [git.raw_commit(git.git("mktree", stdin=listing.encode()), parents)]
    git.branch("main", parents[0])
    replica = new(tmp_path / "ours")
    brought(replica, git)
    assert_whole([replica])
    assert (
        read_file(replica, "main", "git-1-a.39") == read_file(replica, "main", "a/inside") == b"1\n"
    )
    assert refs_of(exported_to_git(replica, tmp_path / "back")) == git.refs()


@pytest.mark.slow
def test_what_people_see_of_an_odd_history(tmp_path: Path) -> None:
    replica = new(tmp_path / "ours")
    imported = brought(replica, odd_history(tmp_path / "git"))
    assert "renamed readme to git-1-readme" in "".join(imported.notes)

    def seen(branch: str) -> object:
        found = replica.store.commit(resolve_commit(replica, branch))
        return found.author, found.message

    assert str(seen("latin")) == "(Identity(name='Zoë', email='z@x'), 'Größe\\n')"
    assert read_file(replica, "submodule", "s").startswith(b"Subproject commit ")
    assert read_file(replica, "group-mode", "a") == b"1\n"
    tree = replica.store.tree(replica.store.commit(resolve_commit(replica, "cases")).tree)
    assert [entry.name for entry in tree] == [b"README", b"git-1-readme"]
    assert [tag.name for tag in tags(replica)] == ["heavy", "light", "nested"]
    assert replica.store.commit(resolve_commit(replica, "before-1970")).committed.seconds == -5000


def test_a_renamed_file_is_not_mentioned_if_only_old_commits_have_it(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    blob = bytes.fromhex(git.put("blob", b"hello\n"))
    upper, lower = (b"100644 %s\0%s" % (name, blob) for name in (b"README", b"readme"))
    old = git.raw_commit(git.put("tree", upper + lower), [])
    git.git("tag", "v1", old)
    git.branch("main", git.raw_commit(git.put("tree", upper), [old]))
    replica = new(tmp_path / "ours")
    assert not brought(replica, git).notes
    assert read_file(replica, "v1", "git-1-readme") == b"hello\n"


@pytest.mark.slow
def test_the_log_of_an_imported_history_has_the_order_of_git(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    tree = git.put("tree", b"")

    def made(minutes: int, *parents: str) -> str:
        who = b"Ada <ada@example.org> %d +0000" % (1_600_000_000 + 60 * minutes)
        return git.raw_commit(tree, list(parents), author=who, message=b"%d\n" % minutes)

    root = made(0)
    long = made(5, made(2, made(1, root)))
    git.branch("main", made(6, long, made(4, made(3, root))))
    replica = new(tmp_path / "ours")
    brought(replica, git)
    found = [each.commit.message.strip() for each in log(replica)]
    assert found == git.git("log", "--format=%s", "main").split("\n") == list("6543210")


@pytest.mark.slow
def test_two_who_import_the_same_history_have_the_same_commits_and_can_sync(
    tmp_path: Path,
) -> None:
    git = odd_history(tmp_path / "git")
    ada, bob = new(tmp_path / "ada"), new(tmp_path / "bob")
    brought(ada, git)
    brought(bob, git)
    assert ada.refs.tips == bob.refs.tips
    commit_changes(ada, "mine", {"new": b"1"}, author=ADA)
    report = sync(bob, ada)
    assert report.pulled.commits == 1
    assert heads(bob) == heads(ada)
    assert_whole([ada, bob])


@pytest.mark.slow
def test_neither_an_import_nor_an_export_holds_every_version_whole(tmp_path: Path) -> None:
    """Ours lie in path order, and git finds deltas."""
    replica = new(tmp_path / "ours")
    rng = random.Random(1)
    text = rng.randbytes(20_000).hex()
    for number in range(40):
        text = f"edit {number}\n{text}"
        commit_changes(replica, "edit", {"text": text.encode()}, author=ADA)
    git = exported_to_git(replica, tmp_path / "git")
    (exported,) = Path(git.folder).glob("**/*.pack")
    assert exported.stat().st_size < 3 * len(text)
    again = new(tmp_path / "again")
    import_git(again, git)
    (pack,) = again.store.packs.values()
    assert pack.index.closure.heads
    assert pack.size < 3 * len(text)


@pytest.mark.slow
def test_a_second_import_and_export_carry_only_what_is_new(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"a": b"1\n"})
    replica = new(tmp_path / "ours")
    assert brought(replica, git).commits == 1
    assert brought(replica, git).commits == 0
    target = git_at(os.fspath(tmp_path / "back"))
    assert export_git(replica, target).commits == 1
    tip = git.commit({"a": b"2\n", "d/e": b"x"})
    assert brought(replica, git).commits == 1
    assert export_git(replica, target).commits == 1
    assert export_git(replica, target).commits == 0
    assert refs_of(target) == {"refs/heads/main": tip}
    commit_changes(replica, "ours", {"a": b"3\n"}, author=ADA)
    assert export_git(replica, target).commits == 1
    assert export_git(replica, target).commits == 0
    target.run("fsck", "--strict")


@pytest.mark.slow
def test_what_was_made_here_comes_back_as_itself(tmp_path: Path) -> None:
    """Also on a machine that has only git's copy: canonical merges, tags, and odd messages."""
    git = GitHistory(tmp_path / "git")
    git.commit({"a.json": b'{\n  "a": 1,\n  "b": 2\n}\n'})
    ada, bob, eve = new(tmp_path / "ada"), new(tmp_path / "bob"), new(tmp_path / "eve")
    brought(ada, git)
    brought(bob, git)
    commit_changes(ada, "ä\n\nbody", {"a.json": b'{\n  "a": 5,\n  "b": 2\n}\n'}, author=ADA)
    commit_changes(bob, "b", {"a.json": b'{\n  "a": 1,\n  "b": 7\n}\n'}, author=ADA)
    sync(ada, bob)
    create_tag(ada, "v1", message="one")
    assert len(heads(ada)) == 2
    back = exported_to_git(ada, tmp_path / "back")
    sync(bob, ada)
    assert refs_of(exported_to_git(bob, tmp_path / "back2")) == refs_of(back)
    back.run("fsck", "--strict")
    import_git(eve, back)
    assert tip(eve) == tip(ada)
    assert set(heads(eve)) == set(heads(ada))
    report = sync(eve, ada)
    assert (report.pulled.commits, report.pushed.commits) == (0, 0)
    assert_whole([ada, bob, eve])


@pytest.mark.slow
def test_a_tag_that_was_made_here_comes_back_as_itself(tmp_path: Path) -> None:
    """Also where it goes round through a git server: it is not a second tag of that name."""
    git = GitHistory(tmp_path / "git")
    first = git.commit({"a": b"1\n"})
    git.git("tag", "-a", "-m", "from git", "old", first)
    ada, eve = new(tmp_path / "ada"), new(tmp_path / "eve")
    brought(ada, git)
    create_tag(ada, "v1", message="ünö\n\nmore")
    back = exported_to_git(ada, tmp_path / "back")
    for each in (eve, ada):
        import_git(each, back)
    tags = {name: ref.oids for name, ref in ada.refs.tags.items()}
    assert tags == {name: ref.oids for name, ref in eve.refs.tags.items()}
    assert {len(oids) for oids in tags.values()} == {1}
    assert not eve.store.tag(tags["v1"][0]).extra
    sync(eve, ada)
    assert {name: ref.oids for name, ref in ada.refs.tags.items()} == tags


@pytest.mark.slow
def test_the_resolved_paths_of_a_merge_come_back(tmp_path: Path) -> None:
    ada, eve = new(tmp_path / "ada"), new(tmp_path / "eve")
    parents = tuple(commit_changes(ada, name, {name: b"1"}, author=ADA) for name in "ab")
    fields = tuple((RESOLVED, path) for path in (b"caf\xe9", b"two\n\nlines\n"))
    merge = publish_object(ada, replace(read_commit(ada), parents=parents, extra=fields))
    create_branch(ada, "merged", merge)
    back = exported_to_git(ada, tmp_path / "back")
    back.run("fsck", "--strict")
    import_git(eve, back)
    assert tip(eve, "merged") == merge


@pytest.mark.slow
def test_what_an_earlier_version_signed_keeps_its_id(tmp_path: Path) -> None:
    ada, eve = new(tmp_path / "ada"), new(tmp_path / "eve")
    replica = ada
    unsigned = read_commit(ada, commit_changes(ada, "first", {"a": b"1"}, author=ADA))
    signed_commit = publish_object(replica, replace(unsigned, signature=b"signed\nby Ada"))
    create_branch(ada, "signed", signed_commit)
    [unsigned_tag] = create_tag(ada, "v1", message="release").heads
    tag = replace(replica.store.tag(unsigned_tag), signature=b"signed\nby Ada")
    signed_tag = publish_object(replica, tag)
    with transaction(replica, "tag") as tx:
        tx.commit(tx.refs.with_tag("v1", Ref().moved([signed_tag])), "tag v1")

    import_git(eve, exported_to_git(ada, tmp_path / "back"))
    assert tip(eve, "signed") == signed_commit
    assert tags(eve)[0].heads == (signed_tag,)


@pytest.mark.slow
def test_folders_as_deep_as_anybody_can_commit_them_come_to_git(tmp_path: Path) -> None:
    replica = new(tmp_path / "ours", bare=False)
    path = "d/" * (MAX_DEPTH - 1) + "file"
    commit(replica, {path: b"1\n"})
    target = exported_to_git(replica, tmp_path / "back")
    assert target.run("cat-file", "blob", f"main:{path}") == b"1\n"


def test_folders_without_end_are_not_exported(tmp_path: Path) -> None:
    replica = new(tmp_path / "ours", bare=False)
    tip = replica.store.commit(commit(replica, {"file": b"1\n"}))
    tree = put_nested(replica.store, tip.tree, 1_000)
    (oid,) = put_all(replica.store, [replace(tip, tree=tree)])
    create_branch(replica, "deep", str(oid))
    with pytest.raises(InvalidObject, match=f"{oid} has folders .* deep"):
        exported_to_git(replica, tmp_path / "back")


def test_tags_of_files_are_left_out_and_said_so(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"a": b"1\n"})
    git.git("tag", "file", git.git("rev-parse", "HEAD:a"))
    imported = brought(new(tmp_path / "ours"), git)
    assert imported.notes == ("the tag 'file' is skipped: it is a blob",)


@pytest.mark.slow
def test_a_large_file_goes_through_whole(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"big": os.urandom(5_000_000)})
    replica = new(tmp_path / "ours")
    brought(replica, git)
    assert read_file(replica, "main", "big") == (git.folder / "big").read_bytes()
    assert refs_of(exported_to_git(replica, tmp_path / "back")) == git.refs()


@pytest.mark.slow
def test_a_history_that_only_an_annotated_tag_reaches_is_known_again(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"a": b"1\n"})
    git.git("checkout", "--quiet", "--orphan", "aside")
    git.commit({"b": b"2\n"})
    git.git("tag", "-a", "-m", "aside", "aside-1")
    git.git("checkout", "--quiet", "main")
    git.git("branch", "-D", "aside")
    replica = new(tmp_path / "ours")
    assert brought(replica, git).commits == 2
    assert len(GitHashes(replica.store).find("")) == 2
    assert brought(replica, git).commits == 0


@pytest.mark.slow
def test_a_canonical_merge_says_in_git_whose_changes_it_merges(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"a": b"1\n"})
    ada, bob = new(tmp_path / "ada"), new(tmp_path / "bob")
    brought(ada, git)
    brought(bob, git)
    commit_changes(ada, "leek\n\nnot onions", {"b": b"1"}, author=ADA)
    commit_changes(bob, "guests", {"c": b"1"}, author=BOB)
    sync(ada, bob)
    back = exported_to_git(ada, tmp_path / "back")
    shown = back.run("log", "-1", "--format=%an|%cn|%B", "main").decode().strip()
    author, committer, message = shown.split("|")
    title, _, *changes = message.split("\n")
    assert (author, committer) in ((ADA.name, "pyvcs"), (BOB.name, "pyvcs"))
    assert title in (f"Merge changes by {a.name} and {b.name}" for a, b in ((ADA, BOB), (BOB, ADA)))
    assert sorted(changes) == sorted([f"* leek ({ADA.name})", f"* guests ({BOB.name})"])
    eve = new(tmp_path / "eve")
    import_git(eve, back)
    assert eve.refs.tips == ada.refs.tips


@pytest.mark.slow
def test_an_invalid_header_does_not_stop_an_import(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"a": b"1\n"})
    headers, _, _ = git.git("cat-file", "commit", "HEAD").partition("\n\n")
    oid = "ab" * 32
    raw = tmp_path / "commit"
    raw.write_bytes(f"{headers}\npyvcs tree {oid}\n conflict {oid}\n\nold\n".encode())
    git.git("update-ref", "HEAD", git.git("hash-object", "-w", "-t", "commit", str(raw)))
    eve = new(tmp_path / "eve")
    brought(eve, git)
    assert refs_of(exported_to_git(eve, tmp_path / "back")) == git.refs()


@pytest.mark.slow
def test_a_commit_that_was_amended_in_git_is_another_one(tmp_path: Path) -> None:
    ada = new(tmp_path / "ada")
    commit_changes(ada, "made here", {"a": b"1\n"}, author=ADA)
    git = GitHistory(tmp_path / "git")
    export_git(ada, GitRepository.at(os.fspath(git.folder)))
    git.git("reset", "--quiet", "--hard")
    git.git("commit", "--amend", "--quiet", "--author", "Eve <eve@x>", "-m", "better")
    eve = new(tmp_path / "eve")
    brought(eve, git)
    commit = eve.store.commit(resolve_commit(eve, "main"))
    assert (str(commit.author), commit.message) == ("Eve <eve@x>", "better\n")
    assert refs_of(exported_to_git(eve, tmp_path / "back")) == git.refs()
