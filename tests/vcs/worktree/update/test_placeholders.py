"""An erased file is a placeholder for all commands, and a placeholder is never content."""

from __future__ import annotations

import json
import zipfile
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.conflicts.checks.check_merge import check_merge
from pyvcs.conflicts.open_conflicts import conflicts, open_conflicts
from pyvcs.errors import ContentAbsent, InvalidDocument, Refused
from pyvcs.ext.live.document import open_document
from pyvcs.merge.documents.read_document import read_document
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.erase_blobs import erase_blobs
from pyvcs.objects.store.placeholder import placeholder
from pyvcs.operations.branch import share_branch
from pyvcs.operations.commit_changes import commit_changes
from pyvcs.operations.merge import merge
from pyvcs.operations.status import status
from pyvcs.queries.branches import tip
from pyvcs.queries.commit_files import find_entry, read_file
from pyvcs.replica import Replica
from pyvcs.worktree.stat_cache import StatCache
from support.replication.absent_blobs import make_absent
from support.replication.blobs import has_bytes, oid_of_blob
from support.terminals.terminal import Terminal

OLD = '{\n"key": "hunter2",\n"port": 1\n}\n'
NEW = OLD.replace("hunter2", "from the environment")
ERASED = oid_of_blob(OLD.encode())
PLACEHOLDER = placeholder(ERASED).decode()


def blob_at(terminal: Terminal, path: str) -> Oid:
    entry = find_entry(opened(terminal), "HEAD", path)
    assert entry is not None
    return entry.oid


def cached_size(terminal: Terminal) -> int:
    replica = opened(terminal)
    cached = StatCache.for_commit(replica.store, tip(replica), {}).get(b"conf.json")
    assert cached is not None
    return cached.stat.size


def opened(terminal: Terminal) -> Replica:
    return Replica.open(terminal.folder)


def switch_to_placeholder(terminal: Terminal) -> None:
    assert terminal.run("switch", "old", check=False).code == 1


@pytest.fixture
def terminal(tmp_path: Path) -> Terminal:
    """`main` has changed the file that the branch `old` has, and which is erased."""
    made = Terminal.init(tmp_path / "ann")
    made.commit("leak", {"conf.json": OLD, "notes": "port\n"})
    made.run("branch", "old")
    made.commit("clean", {"conf.json": NEW})
    make_absent(opened(made), OLD.encode())
    return made


@pytest.mark.parametrize(
    "command", ["log -p", "show old", "diff old", "cat old:conf.json", "grep erased old"]
)
def test_a_command_shows_the_placeholder(terminal: Terminal, command: str) -> None:
    assert PLACEHOLDER.strip() in terminal.run(*command.split()).out


@pytest.mark.parametrize(
    "command", ["log --stat", "log -S port", "blame conf.json", "blame conf.json --pointer /port"]
)
def test_a_command_goes_on(terminal: Terminal, command: str) -> None:
    assert terminal.run(*command.split()).out


@pytest.mark.git
def test_git_and_programs_get_no_placeholder(terminal: Terminal) -> None:
    assert "was erased" in terminal.run("git", "export", "../git", check=False).err
    with pytest.raises(ContentAbsent, match=r"conf\.json"):
        read_file(opened(terminal), "old", "conf.json")
    document = open_document(opened(terminal), "conf.json")
    assert [change.value for change in document.history("/port")] == [1]
    with pytest.raises(ContentAbsent, match=r"conf\.json"):
        document.at("old")


def test_other_readers(terminal: Terminal, tmp_path: Path) -> None:
    assert "'conf.json' was erased" in terminal.run("archive", "-o", "../old.zip", "old").err
    assert zipfile.ZipFile(tmp_path / "old.zip").read("conf.json") == PLACEHOLDER.encode()
    terminal.run("gc", "--prune")
    assert "erased versions of files: 1" in terminal.run("fsck").out


@pytest.mark.parametrize("name", [b"a.json", b"a.jsonl", b"a.yaml", b"a.toml"])
def test_a_placeholder_is_no_document(name: bytes) -> None:
    with pytest.raises(InvalidDocument):
        read_document(name, PLACEHOLDER.encode())


def test_a_placeholder_stands_for_its_blob(terminal: Terminal) -> None:
    switch_to_placeholder(terminal)
    assert (terminal.read("conf.json"), status(opened(terminal)).changes) == (PLACEHOLDER, ())
    assert "placeholder" not in terminal.run("mv", "conf.json", "moved").err
    assert terminal.run("stash", check=False).code == 1
    assert terminal.run("stash", "pop", check=False).code == 1
    terminal.run("commit", "-m", "moved")
    assert blob_at(terminal, "moved") == ERASED
    terminal.run("switch", "main")
    terminal.write("conf.json", PLACEHOLDER)
    terminal.run("commit", "-m", "back")
    assert blob_at(terminal, "conf.json") == ERASED
    assert not has_bytes(opened(terminal), b"@pyvcs")


def test_an_edited_placeholder_is_a_new_file(terminal: Terminal) -> None:
    switch_to_placeholder(terminal)
    terminal.commit("edit", {"conf.json": PLACEHOLDER + "mine\n"})
    assert read_file(opened(terminal), "old", "conf.json") == f"{PLACEHOLDER}mine\n".encode()


@pytest.mark.slow
@pytest.mark.parametrize("named", [OLD, NEW, "unknown"], ids=["erased", "here", "unknown"])
def test_the_lookalike_of_a_peer_is_plain_text(
    terminal: Terminal, tmp_path: Path, named: str
) -> None:
    text = placeholder(oid_of_blob(named.encode())).decode()
    eve = Terminal.init(tmp_path / "eve")
    eve.commit("bait", {"bait": text})
    terminal.run("sync", "--allow-unrelated-histories", "../eve")
    for branch in ("main", "old", "main"):
        assert f"On branch {branch}" in terminal.run("switch", branch, check=False).out
        assert status(opened(terminal)).changes == ()
    terminal.commit("more", {"notes": "more\n"})
    assert read_file(opened(terminal), "main", "bait") == text.encode()


def test_a_placeholder_cannot_publish_a_private_file(terminal: Terminal) -> None:
    terminal.run("switch", "--create", "private")
    terminal.commit("mine", {"diary": "mine"})
    terminal.run("switch", "main")
    text = placeholder(oid_of_blob(b"mine"))
    with pytest.raises(Refused, match="is a placeholder"):
        commit_changes(opened(terminal), "bait", {"bait": text})


def test_a_placeholder_whose_content_has_come_is_never_committed(
    terminal: Terminal, tmp_path: Path
) -> None:
    share_branch(opened(terminal), "old")
    terminal.run("clone", ".", "../bob")
    bob = terminal.at(tmp_path / "bob")
    switch_to_placeholder(bob)
    bob.commit("again", {"copy.json": OLD})
    (bob.folder / "conf.json").touch()
    assert status(opened(bob)).changes == ()
    bob.run("mv", "conf.json", "moved")
    assert "is a placeholder" in bob.run("commit", "-m", "moved", check=False).err
    bob.run("undo")
    (bob.folder / "conf.json").unlink()
    bob.run("restore", "conf.json")
    assert bob.read("conf.json") == OLD


def test_the_content_in_place_of_its_placeholder_is_no_change(terminal: Terminal) -> None:
    switch_to_placeholder(terminal)
    while cached_size(terminal) != len(PLACEHOLDER):
        terminal.run("status")  # the stat cache takes a file only once the clock has moved on
    terminal.write("conf.json", OLD)
    assert status(opened(terminal)).changes == ()


@pytest.mark.parametrize(
    "command",
    ["revert HEAD", "restore --source old conf.json", "restore --source old .", "op restore 1"],
)
def test_an_erased_version_is_not_brought_back(terminal: Terminal, command: str) -> None:
    before = opened(terminal).refs
    done = terminal.run(*command.split(), check=False)
    assert done.code == 4
    assert "'conf.json' was erased" in done.err
    assert (terminal.read("conf.json"), opened(terminal).refs) == (NEW, before)


def test_the_library_reverts_to_no_erased_version(terminal: Terminal) -> None:
    with Repository.open(terminal.folder) as repository, pytest.raises(ContentAbsent):
        repository.revert("main")


def test_undo_checks_out_no_erased_version(terminal: Terminal) -> None:
    switch_to_placeholder(terminal)
    terminal.run("switch", "main")
    assert terminal.run("undo", check=False).code == 4
    assert terminal.read("conf.json") == NEW


def test_an_erased_copy_is_not_taken_in_a_conflict(terminal: Terminal) -> None:
    terminal.run("switch", "--create", "topic")
    terminal.commit("there", {"photo": "\0there"})
    terminal.run("switch", "main")
    terminal.commit("here", {"photo": "\0here"})
    terminal.run("merge", "topic", check=False)
    shown = terminal.read("photo")
    [conflict] = conflicts(opened(terminal))
    copy = terminal.read(conflict.file.decode()).encode()
    erase_blobs(opened(terminal).store, [oid_of_blob(copy)])
    side = "--theirs" if shown == "\0here" else "--ours"
    assert "was erased" in terminal.run("resolve", side, "photo", check=False).err
    assert terminal.read("photo") == shown


@pytest.mark.parametrize(
    "command", ["switch --detach HEAD~1", "switch -c new HEAD~1", "bisect start HEAD HEAD~2"]
)
def test_a_visit_to_an_erased_version_exits_with_1(terminal: Terminal, command: str) -> None:
    terminal.commit("third", {"conf.json": "{}"})
    terminal.run("erase", "--yes", "conf.json")
    done = terminal.run(*command.split(), check=False)
    assert done.code == 1
    assert "'conf.json' was erased" in done.err


@pytest.mark.parametrize("command", ["merge old", "rebase old"])
def test_to_merge_an_erased_version_exits_with_1(terminal: Terminal, command: str) -> None:
    switch_to_placeholder(terminal)
    terminal.commit("copy", {"notes": PLACEHOLDER})
    terminal.run("switch", "main")
    assert terminal.run(*command.split(), check=False).code == 1
    assert (terminal.read("notes"), conflicts(opened(terminal))) == (PLACEHOLDER, ())


@pytest.fixture
def bob(terminal: Terminal, tmp_path: Path) -> Terminal:
    """A clone. Since then, the erased version has come back to `main`, as the file `notes`."""
    terminal.run("clone", ".", "../bob")
    terminal.commit("copy", {"notes": PLACEHOLDER})
    return terminal.at(tmp_path / "bob")


@pytest.mark.parametrize(
    "command",
    [
        "sync",
        "sync --reset",
        "clone ../ann ../cat",
        "watch --once --pull",
    ],
)
def test_to_receive_an_erased_version_exits_with_1(bob: Terminal, command: str) -> None:
    done = bob.run(*command.split(), check=False)
    assert done.code == 1
    assert "'notes' was erased: wrote a placeholder" in done.err


def test_the_library_warns_of_a_placeholder(
    bob: Terminal, caplog: pytest.LogCaptureFixture
) -> None:
    with Repository.open(bob.folder) as repository:
        repository.sync()
    assert "'notes' was erased: wrote a placeholder" in caplog.text


def test_to_redo_a_visit_to_an_erased_version_exits_with_1(terminal: Terminal) -> None:
    switch_to_placeholder(terminal)
    terminal.run("undo")
    assert terminal.run("redo", check=False).code == 1


def test_to_pop_an_erased_version_exits_with_1(terminal: Terminal) -> None:
    terminal.write("conf.json", PLACEHOLDER)
    terminal.run("stash")
    assert terminal.run("stash", "pop", check=False).code == 1


@pytest.mark.parametrize("command", ["restore conf.json", "restore --source main~1 ."])
def test_to_restore_a_placeholder_over_an_edit_exits_with_1(
    terminal: Terminal, command: str
) -> None:
    switch_to_placeholder(terminal)
    terminal.write("conf.json", NEW)
    assert terminal.run(*command.split(), check=False).code == 1
    terminal.run("undo")
    assert terminal.read("conf.json") == NEW


def test_status_names_placeholders(terminal: Terminal) -> None:
    assert "Placeholders" not in terminal.run("status").out
    switch_to_placeholder(terminal)
    assert "other versions):\n  conf.json\n" in terminal.run("status").out
    assert "Placeholders" not in terminal.run("status", "notes").out
    terminal.run("mv", "conf.json", "moved")
    terminal.write("conf.json", NEW)
    assert json.loads(terminal.run("status", "--json").out)["placeholders"] == ["moved"]


@pytest.mark.parametrize("command", ["merge old", "cherry-pick old", "rebase old"])
def test_a_conflict_whose_base_is_erased_can_be_resolved(terminal: Terminal, command: str) -> None:
    switch_to_placeholder(terminal)
    terminal.commit("other", {"conf.json": '{"port": 2}\n'})
    terminal.run("switch", "main")
    terminal.run(*command.split(), check=False)
    [conflict] = conflicts(opened(terminal))
    assert conflict.kind == "copy"
    terminal.run("conflicts", "--json", check=False)
    terminal.run("resolve", "--theirs", "conf.json")
    terminal.run("commit", "-m", "resolved")
    assert not conflicts(opened(terminal))


@pytest.mark.slow
def test_the_conflicts_of_an_erased_version_can_be_resolved(tmp_path: Path) -> None:
    made = Terminal.init(tmp_path / "bob")
    made.commit("base", {"a.json": '{"v": 0}'})
    for number, name in enumerate(("one", "two", "other"), 1):
        made.run("switch", "--create", name, "main")
        made.commit(name, {"a.json": f'{{"v": {number}}}'})
    made.run("switch", "one")
    merge(opened(made), "two")
    made.commit("an edit beside the conflict", {"a.json": made.read("a.json")[:-1] + ', "k": 7}'})
    erased = made.read("a.json").encode()
    made.run("switch", "other")
    make_absent(opened(made), erased)
    merge(opened(made), "one")
    assert {each.kind for each in conflicts(opened(made))} == {"copy", "value"}
    made.run("resolve", "--ours", "a.json", check=False)  # neither side of the value is ours
    made.run("resolve", "a.json")
    made.run("commit", "-m", "resolved")
    assert (conflicts(opened(made)), made.read("a.json")) == ((), '{"v": 3}')


def check_out_conflict_in_erased_notes(terminal: Terminal) -> None:
    terminal.commit("here", {"notes": "here\n"})
    terminal.run("switch", "--create", "other", "main~1")
    terminal.commit("there", {"notes": "there\n"})
    merge(opened(terminal), "main")
    merged = terminal.read("notes").encode()
    terminal.run("switch", "main")
    make_absent(opened(terminal), merged)
    terminal.run("switch", "other", check=False)


def test_a_placeholder_gets_no_markers(terminal: Terminal) -> None:
    check_out_conflict_in_erased_notes(terminal)
    assert (
        "no conflict here that markers can show" in terminal.run("resolve", "--edit", "notes").err
    )
    assert status(opened(terminal)).changes == ()


def test_a_side_is_not_taken_in_a_text_that_is_erased(terminal: Terminal) -> None:
    check_out_conflict_in_erased_notes(terminal)
    assert "was erased" in terminal.run("resolve", "--ours", "notes", check=False).err
    assert len(open_conflicts(opened(terminal))) == 1


def test_the_removal_of_an_erased_file_is_undone(terminal: Terminal) -> None:
    switch_to_placeholder(terminal)
    terminal.run("rm", "conf.json")
    assert terminal.run("undo", check=False).code == 1
    assert "D conf.json" not in terminal.run("status").out
    terminal.run("redo")
    assert "D conf.json" in terminal.run("status").out


def test_a_version_in_place_of_an_erased_file_is_undone(terminal: Terminal) -> None:
    switch_to_placeholder(terminal)
    terminal.run("restore", "--source", "main", "conf.json")
    assert terminal.run("undo", check=False).code == 1
    assert json.loads(terminal.run("status", "--json").out)["changes"] == []
    terminal.run("redo")
    assert "M conf.json" in terminal.run("status").out


def test_redo_writes_an_erased_file_that_replaces_an_edit(terminal: Terminal) -> None:
    switch_to_placeholder(terminal)
    terminal.write("conf.json", NEW)
    assert terminal.run("stash", check=False).code == 1
    terminal.run("undo")
    assert terminal.read("conf.json") == NEW
    assert terminal.run("redo", check=False).code == 1
    assert terminal.read("conf.json") == PLACEHOLDER
    assert "working tree is clean" in terminal.run("status").out


def test_two_erased_files_are_not_taken_for_a_rename(terminal: Terminal) -> None:
    terminal.run("rm", "conf.json")
    terminal.commit("another", {"other.json": "[1]"})
    make_absent(opened(terminal), b"[1]")
    files = json.loads(terminal.run("diff", "--json", "old", "main").out)
    assert [file["change"] for file in files] == ["deleted", "added"]


def test_a_merge_is_not_checked_against_a_placeholder(terminal: Terminal) -> None:
    base = "# Changelog\n\n## Unreleased\n\n- one\n- two\n\n## 1.0.0\n\n- first\n"
    released = base.replace("Unreleased", "1.1.0")
    terminal.commit("base", {"CHANGELOG.md": base})
    terminal.run("switch", "--create", "topic")
    terminal.commit("more", {"CHANGELOG.md": base.replace("- two\n", "- two\n- three\n")})
    terminal.run("switch", "main")
    terminal.commit("release", {"CHANGELOG.md": released})
    terminal.run("merge", "topic", check=False)
    merge = tip(opened(terminal))
    assert merge is not None
    assert check_merge(opened(terminal), merge)
    terminal.commit("later", {"notes": "later\n"})
    make_absent(opened(terminal), released.encode())
    assert check_merge(opened(terminal), merge) == []
