"""After a sync: the working tree follows its branch, and takes its edits along when they merge."""

import json
import os
import random
import shutil
import tempfile
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.api.results import sync_warnings
from pyvcs.cli.format.attention import attention_lines
from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.objects.codec import encode, oid_of
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.resolve.in_worktree import resolve
from pyvcs.operations.status import status
from pyvcs.operations.undo import redo, undo
from pyvcs.operations.update_files.update_worktree import UpdateResult, update_worktree
from pyvcs.queries.branches import tip
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import sync
from support.people import ADA, commit, files_in, new_repository, write
from support.replication.replicas import pull_from
from support.terminals.terminal import Terminal

LINES = "one\ntwo\nthree\nfour\nfive\nsix\nseven\n"


def two(folder: Path, files: dict[str, str | bytes | None]) -> tuple[Replica, Replica]:
    """A repository with one commit, and its clone."""
    here = new_repository(folder / "here")
    commit(here, files)
    there = clone(os.fspath(folder / "here"), os.fspath(folder / "there"))
    return here, there


@pytest.mark.slow
def test_edits_elsewhere_in_the_file_stay_edits_on_top_of_what_came(tmp_path: Path) -> None:
    here, there = two(tmp_path, {"a": LINES, "d.json": '{\n  "x": 1,\n  "y": 1\n}\n', "b": "b"})
    tip = commit(
        there, {"a": LINES.replace("one", "ONE"), "d.json": '{\n  "x": 2,\n  "y": 1\n}\n', "b": "B"}
    )
    write(
        tmp_path / "here",
        {"a": LINES.replace("seven", "SEVEN"), "d.json": '{\n  "x": 1,\n  "y": 9\n}\n', "new": "n"},
    )
    report = sync(here, there)
    assert report.followed
    changed = report.update.changed
    assert {b"a", b"d.json"} <= changed.keys()
    assert report.update == UpdateResult(tip, changed=changed, merged_edits=(b"a", b"d.json"))
    assert here.refs.position.commit == tip
    assert files_in(tmp_path / "here") == {
        "a": LINES.replace("one", "ONE").replace("seven", "SEVEN").encode(),
        "b": b"B",
        "d.json": b'{\n  "x": 2,\n  "y": 9\n}\n',
        "new": b"n",
    }
    assert [change.path for change in status(here).changes] == [b"a", b"d.json", b"new"]
    commit(here, {}, "mine")
    assert read_file(here, "main", "a") == (tmp_path / "here" / "a").read_bytes()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edit", "theirs"),
    [
        ({"a": LINES.replace("one", "mine")}, {"a": LINES.replace("one", "theirs")}),
        ({"a": LINES.replace("one", "uno")}, {"a": LINES.replace("one", "theirs")}),
        ({"d.json": '{"v": 1}'}, {"d.json": '{"v": 2}'}),
        ({"b": b"\0theirs"}, {"b": b"\0mine"}),
        ({"a": None}, {"a": LINES + "eight\n"}),
        ({"a": LINES + "eight\n"}, {"a": None}),
        ({"new": "mine\n"}, {"new": "theirs\n"}),
        ({"b": b"\0mine"}, {"b": b"\0theirs"}),
        ({"new/x": "x"}, {"new": "a file"}),
        ({"new": "a file"}, {"new/x": "x"}),
    ],
)
def test_an_edit_that_conflicts_gets_a_conflict_file(
    tmp_path: Path, edit: dict[str, str | bytes | None], theirs: dict[str, str | bytes | None]
) -> None:
    here, there = two(tmp_path, {"a": LINES, "b": b"\0", "other": LINES, "gone": "x"})
    before = here.refs.position
    commit(there, {**theirs, "other": LINES.replace("one", "1"), "gone": None, "more": "x"})
    write(tmp_path / "here", {**edit, "other": LINES.replace("seven", "7")})
    standing = files_in(tmp_path / "here")
    report = sync(here, there)
    assert report.followed
    assert len(report.conflicts) == 1
    assert not conflicts_in_commit(here)
    undo(here)
    assert (here.refs.position, files_in(tmp_path / "here")) == (before, standing)
    redo(here)
    resolve(here, ".", take="ours")
    files = files_in(tmp_path / "here")
    assert [files.get(name) for name in edit] == [standing.get(name) for name in edit]
    assert files["other"].decode() == LINES.replace("one", "1").replace("seven", "7")
    assert not conflicts_in_commit(here, commit(here, {}))


@pytest.mark.slow
def test_an_ignored_file_in_the_way_keeps_everything_as_it_was(tmp_path: Path) -> None:
    here, there = two(tmp_path, {"a": "0\n"})
    commit(there, {"a": "theirs\n", "local": "theirs\n"})
    write(tmp_path / "here", {"a": "mine\n", ".pyvcsignore": "local\n", "local": "secret\n"})
    files = files_in(tmp_path / "here")
    report = sync(here, there)
    assert report.behind is not None
    assert report.behind.blocking_paths == (b"local",)
    status_lines = Terminal(tmp_path / "here").run("status").out.splitlines()
    for lines in (sync_warnings(report), attention_lines(here), status_lines):
        assert any("in the way: local; move them away" in line for line in lines)
    assert files_in(tmp_path / "here") == files


@pytest.mark.slow
def test_an_edit_follows_a_rename(tmp_path: Path) -> None:
    here, there = two(tmp_path, {"a": LINES})
    commit(there, {"a": None, "b": LINES})
    write(tmp_path / "here", {"a": LINES + "eight\n"})
    sync(here, there)
    assert files_in(tmp_path / "here") == {"b": f"{LINES}eight\n".encode()}


@pytest.mark.slow
@pytest.mark.parametrize("mine", ["alpha", "zulu"])
@pytest.mark.parametrize("name", ["d.json", "d.txt"])
def test_an_edit_in_conflict_outlasts_further_syncs(tmp_path: Path, name: str, mine: str) -> None:
    here, there = two(tmp_path, {name: '{"v": "old"}\n'})
    write(tmp_path / "here", {name: f'{{"v": "{mine}"}}\n'})
    for theirs in ("middle", "more", "zzz", "most"):
        commit(there, {name: f'{{"v": "{theirs}"}}\n'})
        assert sync(here, there).followed
        assert mine.encode() in b"".join(files_in(tmp_path / "here").values())


def test_what_stood_in_a_merged_file_is_in_the_store(tmp_path: Path) -> None:
    here, there = two(tmp_path, {"a": LINES})
    commit(there, {"a": LINES.replace("one", "ONE")})
    edited = LINES.replace("seven", "SEVEN").encode()
    write(tmp_path / "here", {"a": edited})
    sync(here, there)
    assert here.store.blob(oid_of(encode(edited))) == edited


@pytest.mark.posix
def test_an_executable_bit_and_an_edit_meet(tmp_path: Path) -> None:
    here, there = two(tmp_path, {"a": LINES})
    (tmp_path / "there" / "a").chmod(0o755)
    commit(there, {})
    write(tmp_path / "here", {"a": LINES + "eight\n"})
    assert sync(here, there).followed
    assert (tmp_path / "here" / "a").stat().st_mode & 0o100
    assert (tmp_path / "here" / "a").read_text() == LINES + "eight\n"


@pytest.mark.slow
def test_the_terminal_says_what_happened_and_what_to_run(tmp_path: Path) -> None:
    two(tmp_path, {"a": LINES})
    ada, bob = Terminal(tmp_path / "here"), Terminal(tmp_path / "there")
    bob.commit("loud", {"a": LINES.replace("one", "ONE")})
    ada.write("a", LINES.replace("one", "uno"))
    stays = ada.run("sync", "../there", "--stop-on-conflict", check=False)
    assert stays.code == 1
    assert "`pyvcs merge` brings the conflict into them" in stays.err
    ada.write("a", LINES.replace("seven", "SEVEN"))
    done = json.loads(ada.run("sync", "../there", "--json").out)
    assert (done["followed"], done["carried"], done["in_the_way"]) == (True, ["a"], [])


_TEXTS = st.lists(st.sampled_from("abcdef"), min_size=1, max_size=6).map(
    lambda lines: "".join(f"{line}\n" for line in lines)
)
_FILES = st.dictionaries(st.sampled_from(["x", "y", "z.json", "d/x"]), _TEXTS | st.none())


@pytest.mark.slow
@given(base=_FILES, edit=_FILES, theirs=_FILES)
def test_nothing_that_was_not_committed_is_ever_lost(
    tmp_path_factory: pytest.TempPathFactory,
    base: dict[str, str | None],
    edit: dict[str, str | None],
    theirs: dict[str, str | None],
) -> None:
    """Each edited file stands as it was, or its bytes are in the store and its edit in the file."""
    folder = tmp_path_factory.mktemp("carry")
    start = {name: text for name, text in base.items() if text is not None}
    here, there = two(folder, {"keep": "1", **start})
    root = folder / "here"
    for side, changes in ((folder / "there", theirs), (root, edit)):
        for name, text in changes.items():
            if text is not None or (side / name).exists():
                write(side, {name: text})
    if status(there).changes:
        commit_worktree(there, "theirs", author=ADA)
    before, position = files_in(root), here.refs.position.commit
    edited = {change.path.decode() for change in status(here).changes}
    report = sync(here, there)
    after = files_in(root)
    if not report.followed:
        assert (after, here.refs.position.commit) == (before, position)
        return
    assert here.refs.position.commit == tip(here)
    for name in edited - {path.decode() for path in report.update.merged_edits}:
        assert after.get(name) == before.get(name)
    left = {change.path.decode() for change in status(here).changes}
    assert left <= edited | {path.decode() for path in report.update.merged_edits}


@pytest.mark.slow
def test_a_crash_while_edits_are_carried_can_be_gone_on_from(tmp_path: Path) -> None:
    """The working tree with any part of the files already changed, and the refs of before."""
    rng = random.Random(1)
    names = [f"f{number}" for number in range(4)]
    here, there = two(tmp_path, dict.fromkeys(names, LINES))
    commit(there, {name: LINES.replace("one", "ONE") for name in names})
    pull_from(here, there)
    edited, merged = LINES.replace("seven", "SEVEN"), LINES.replace("one", "ONE")
    merged = merged.replace("seven", "SEVEN")
    for _ in range(3):
        for name in names:
            write(tmp_path / "here", {name: rng.choice([edited, merged])})
        position = here.refs
        update_worktree(here)
        assert not here.refs.is_behind
        assert set(files_in(tmp_path / "here").values()) == {merged.encode()}
        here.ref_store.swap(
            here.refs,
            position,
            command="as before the crash",
            now_ms=here.now_ms(),
        )


@pytest.mark.slow
def test_a_file_saved_while_a_sync_writes_is_merged_too(tmp_path: Path) -> None:
    here, there = two(tmp_path, {"a": LINES, "b": "b"})
    commit(there, {"a": LINES.replace("one", "ONE"), "b": "B"})
    saved = LINES.replace("seven", "SEVEN")

    def save(what: str, done: int, total: int | None) -> None:
        if (what, done) == ("writing files", 1) and files_in(tmp_path / "here")[
            "a"
        ] != saved.encode():
            write(tmp_path / "here", {"a": saved})

    here.progress = save
    assert sync(here, there).update.merged_edits == (b"a",)
    assert files_in(tmp_path / "here") == {"a": saved.replace("one", "ONE").encode(), "b": b"B"}


@pytest.mark.slow
def test_a_file_that_is_ignored_elsewhere_stays_on_this_disk(tmp_path: Path) -> None:
    here, there = two(tmp_path, {"a": "1", "local": "port 80", "edited": "port 80"})
    write(tmp_path / "here", {"edited": "port 81"})
    commit(there, {".pyvcsignore": "local\nedited\n", "local": None, "edited": None})
    assert sync(here, there).followed
    assert (tmp_path / "here/local").read_text() == "port 80"
    assert (tmp_path / "here/edited").read_text() == "port 81"
    assert status(here).is_clean


@pytest.mark.slow
@pytest.mark.parametrize("resolution", ["resolved\n", None])
@pytest.mark.parametrize("command", ["merge later", "switch later", "cherry-pick later"])
def test_a_moved_file_keeps_its_conflict(
    tmp_path: Path, command: str, resolution: str | None
) -> None:
    here = Terminal.init(tmp_path)
    here.run("config", "sync.conflicts", "continue")
    here.commit("base", {"a": "0\n"})
    here.run("switch", "-c", "later")
    here.commit("theirs", {"a": "2\n"})
    here.run("switch", "main")
    here.commit("ours", {"a": "1\n"})
    here.run("merge", "later", check=False)
    here.run("switch", "later")
    here.run("merge", "main", check=False)
    write(tmp_path, {"a": resolution})
    here.run("resolve", "a")
    here.run("commit", "-m", "resolved")
    here.run("switch", "main")
    here.run("mv", "a", "b")
    files = files_in(tmp_path)
    here.run(*command.split(), check=False)
    assert files_in(tmp_path) == files
    assert [
        conflict["path"]
        for conflict in json.loads(here.run("conflicts", "--json", check=False).out)
    ] == ["b"]


@pytest.mark.posix
def test_files_on_another_drive_than_the_repository_are_updated(tmp_path: Path) -> None:
    """As in a folder that is mounted in the working tree: no file can be renamed to there."""
    if not os.access("/dev/shm", os.W_OK) or os.stat("/dev/shm").st_dev == tmp_path.stat().st_dev:
        pytest.skip("/dev/shm is not another drive")
    there = Terminal.init(tmp_path / "there")
    there.commit("first", {"d/a": "1\n"})
    there.run("clone", ".", "../here")
    here = there.at(tmp_path / "here")
    (there.folder / "d/a").chmod(0o755)
    (there.folder / "d/link").symlink_to("a")
    there.commit("second", {"d/a": "2\n"})
    with tempfile.TemporaryDirectory(dir="/dev/shm") as drive:
        (here.folder / ".pyvcs").symlink_to(shutil.move(here.folder / ".pyvcs", drive))
        here.run("sync")
        assert here.run("status", "--short").out == ""
    assert (here.read("d/link"), sorted(os.listdir(here.folder / "d"))) == ("2\n", ["a", "link"])
