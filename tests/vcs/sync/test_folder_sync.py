"""A plain folder that anything may copy: replicas sync through it without meeting."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest
from format_pages import format_example
from people import commit, new_repository, write
from replicas import assert_whole
from transport_contract import Exchange, ExchangeContract

from pyvcs.errors import Corrupt, NotARepository, Refused, UnsupportedFormat, Usage
from pyvcs.objects.store.pack_list import MANY_PACKS
from pyvcs.operations.branch import create_branch
from pyvcs.operations.commit import commit_worktree
from pyvcs.repository import Repository
from pyvcs.sync.report import SyncReport
from pyvcs.sync.transports.folder import Folder
from pyvcs.sync.transports.heads_file import decode_heads, document_with_check, encode_heads


def through(folder: Path, *replicas: Repository, allow_unrelated: bool = False) -> list[SyncReport]:
    """Let replicas sync with the folder one after the other; their reports."""
    return [
        replica.sync(os.fspath(folder), allow_unrelated=allow_unrelated) for replica in replicas
    ]


@pytest.fixture
def stick(tmp_path: Path) -> Path:
    """A new folder to sync through."""
    return Folder.make(os.fspath(tmp_path / "stick")).root


class TestFolder(ExchangeContract):
    @pytest.fixture
    def exchange(self, stick: Path) -> Exchange:
        return lambda here, there, allow_unrelated=False: through(
            stick, there, here, there, allow_unrelated=allow_unrelated
        )


def replica_in(folder: Path, stick: Path, files: dict[str, str | bytes | None]) -> Repository:
    """A repository that shares the root commit of all in the folder, and has one of its own."""
    if any((stick / "parts").glob("*")):
        made = Repository.clone(os.fspath(stick), os.fspath(folder))
    else:
        made = new_repository(folder)
        commit(made, {"root": "r"})
        made.sync(os.fspath(stick))
    commit(made, files)
    return made


def parts(stick: Path) -> list[Path]:
    return sorted((stick / "parts").glob("*"))


def test_a_sync_without_news_writes_nothing(tmp_path: Path, stick: Path) -> None:
    ada, bob = (replica_in(tmp_path / name, stick, {name: "1"}) for name in ("ada", "bob"))
    through(stick, ada, bob, ada, bob)
    before = {path: path.stat().st_mtime_ns for path in stick.rglob("*")}
    reports = through(stick, ada, bob)
    assert {path: path.stat().st_mtime_ns for path in stick.rglob("*")} == before
    assert all((r.pulled.moved, r.pushed.moved, r.notes) == ((), (), ()) for r in reports)


def test_the_report_says_what_went_each_way(tmp_path: Path, stick: Path) -> None:
    ada, bob = (replica_in(tmp_path / name, stick, {name: "1"}) for name in ("ada", "bob"))
    report = ada.sync(os.fspath(stick))
    assert (report.pulled.commits, report.pushed.commits) == (0, 1)
    report = bob.sync(os.fspath(stick))
    assert (report.pulled.commits, report.pushed.commits) == (1, 1)
    (move,) = report.pushed.moved
    assert (move.before, move.after) == (ada.tip(), bob.tip())
    assert report.followed
    only_push = commit(bob, {"x": "1"})
    bob.sync(os.fspath(stick), pull=False)
    ada.sync(os.fspath(stick), push=False)
    assert only_push in ada.heads()


@pytest.mark.parametrize("part", [None, 0.0, 0.5, 0.99])
def test_a_part_that_has_not_arrived_completely_is_taken_later(
    tmp_path: Path, stick: Path, part: float | None
) -> None:
    """Also if the heads file that names it came before."""
    ada = replica_in(tmp_path / "ada", stick, {"a": "1"})
    bob = Repository.clone(os.fspath(stick), os.fspath(tmp_path / "bob"))
    before = set(parts(stick))
    through(stick, ada)
    (new,) = set(parts(stick)) - before
    whole = new.read_bytes()
    if part is None:
        new.unlink()
    else:
        new.write_bytes(whole[: int(len(whole) * part)])
    refs = bob._replica.refs
    report = bob.sync(os.fspath(stick))
    assert bob._replica.refs.tips == refs.tips
    (note,) = report.notes
    assert "have not arrived yet" in note
    assert ada._replica.id in note
    new.write_bytes(whole)
    assert bob.sync(os.fspath(stick)).notes == ()
    assert bob.tip() == ada.tip()


def test_a_damaged_part_is_refused_by_name_and_its_owner_heals_it(
    tmp_path: Path, stick: Path
) -> None:
    ada = replica_in(tmp_path / "ada", stick, {"a": "1"})
    bob = Repository.clone(os.fspath(stick), os.fspath(tmp_path / "bob"))
    carl = replica_in(tmp_path / "carl", stick, {"c": "1"})
    before = set(parts(stick))
    through(stick, ada)
    (bad,) = set(parts(stick)) - before
    content = bytearray(bad.read_bytes())
    content[40] ^= 1
    bad.write_bytes(content)
    carl.sync(os.fspath(stick))
    report = bob.sync(os.fspath(stick))
    (told,) = [note for note in report.notes if f"the part {bad.name} can't be used" in note]
    assert "`pyvcs sync --repack`" in told
    assert bob.heads() == carl.heads()
    bad.unlink()
    through(stick, ada, bob, carl)
    assert ada.tip() == bob.tip() == carl.tip()
    assert_whole([ada, bob, carl])


def test_copies_that_tools_make_of_files_are_left_alone(tmp_path: Path, stick: Path) -> None:
    ada = replica_in(tmp_path / "ada", stick, {"a": "1"})
    through(stick, ada)
    heads = stick / "heads" / f"{ada._replica.id}.json"
    part = parts(stick)[0]
    for copy in [
        heads.with_name(f"{ada._replica.id} (1).json"),
        heads.with_name(f"{ada._replica.id}.sync-conflict-20260101-000000-ABCDEFG.json"),
        heads.with_name(f"{ada._replica.id} (Ada's conflicted copy 2026-01-01).json"),
        heads.with_name(f"~{ada._replica.id}.json"),
        part.with_name(f"{part.name}.sync-conflict-20260101-000000-ABCDEFG"),
        part.with_name(f"{part.name} (1)"),
        stick / ".stfolder",
        stick / "parts" / ".syncthing.tmp",
        stick / "notes.txt",
    ]:
        copy.write_bytes(b"half of somethi")
    bob = Repository.clone(os.fspath(stick), os.fspath(tmp_path / "bob"))
    assert bob.tip() == ada.tip()
    assert bob.sync(os.fspath(stick)).notes == ()


@pytest.mark.parametrize(
    "content",
    [
        b"",
        b"{",
        b"[]",
        b"[" * 100_000,
        b'"x"',
        b"\xff\xfe",
        b'{"format": 1, "check": "x"}',
        b'{"format": 2}',
    ],
)
def test_a_heads_file_that_cannot_be_read_is_left_out(
    tmp_path: Path, stick: Path, content: bytes
) -> None:
    ada = replica_in(tmp_path / "ada", stick, {"a": "1"})
    (stick / "heads" / f"{'0' * 32}.json").write_bytes(content)
    (note,) = ada.sync(os.fspath(stick)).notes
    assert f"heads/{'0' * 32}.json" in note
    assert ada.sync(os.fspath(stick)).pushed.commits == 0


def test_copies_with_one_id_get_heads_files_of_their_own(tmp_path: Path, stick: Path) -> None:
    ada = replica_in(tmp_path / "ada", stick, {"a": "1"})
    through(stick, ada)
    copy = Repository.clone(os.fspath(tmp_path / "ada"), os.fspath(tmp_path / "copy"))
    copy._replica.__dict__["id"] = ada._replica.id  # as in a container of the same image
    ours, theirs = commit(ada, {"b": "1"}), commit(copy, {"c": "1"})
    through(stick, ada, copy, ada)
    assert copy._replica.id != ada._replica.id
    assert set(ada.heads()) == {ours, theirs} == set(copy.heads())


def test_a_changed_byte_in_a_heads_file_is_seen(tmp_path: Path, stick: Path) -> None:
    ada = replica_in(tmp_path / "ada", stick, {"a": "1"})
    through(stick, ada)
    path = stick / "heads" / f"{ada._replica.id}.json"
    content = path.read_bytes()
    bob = new_repository(tmp_path / "bob")
    digit = content.index(b'"heads"') + 20
    for wrong in (
        content[: len(content) // 2],
        content[:digit] + bytes([content[digit] ^ 1]) + content[digit + 1 :],
        content.replace(b'"main"', b'"../x"'),
    ):
        path.write_bytes(wrong)
        assert len(bob.sync(os.fspath(stick), push=False).notes) == 1
        assert bob._replica.refs.tips == {}
        with pytest.raises(Corrupt, match=f"heads/{ada._replica.id}.json|bad name"):
            Repository.clone(os.fspath(stick), os.fspath(tmp_path / "clone"))
    assert encode_heads(decode_heads(content, "x")) == content
    path.write_bytes(content)
    path.rename(path.with_name(f"{'1' * 32}.json"))
    assert "belongs to the replica" in bob.sync(os.fspath(stick), push=False).notes[0]


@pytest.mark.parametrize(
    "forged",
    [
        [{"name": "../../victim", "size": 1, "tops": []}],
        [{"name": f"{'a' * 32}-{'b' * 16}", "size": 1, "tops": []}],
        [{"name": 1, "size": 1, "tops": []}],
        ["a"],
        {"a": 1},
        1,
    ],
)
def test_a_forged_heads_file_removes_nothing(tmp_path: Path, stick: Path, forged: object) -> None:
    ada = replica_in(tmp_path / "ada", stick, {"a": "1"})
    through(stick, ada)
    victims = [stick.parent / "victim", stick / "parts" / f"{'a' * 32}-{'b' * 16}"]
    for victim in victims:
        victim.write_bytes(b"dear to somebody")
    path = stick / "heads" / f"{ada._replica.id}.json"
    document = {**json.loads(path.read_bytes()), "parts": forged}
    del document["check"]
    path.write_bytes(document_with_check(document))
    assert len(ada.sync(os.fspath(stick), repack=True).notes) == 1
    assert all(victim.exists() for victim in victims)
    assert_whole([Repository.clone(os.fspath(stick), os.fspath(tmp_path / "clone"))])


def test_many_parts_become_one_and_nothing_is_missed(tmp_path: Path, stick: Path) -> None:
    ada, bob = (replica_in(tmp_path / name, stick, {name: "1"}) for name in ("ada", "bob"))
    create_branch(ada._replica, "topic")
    for number in range(5):
        commit(ada, {"a": f"{number}"})
        through(stick, ada)
    through(stick, bob, ada)
    commit(bob, {"bob": "2"})
    through(stick, bob)  # it builds on parts that Ada replaces
    ada.delete_branch("topic")
    theirs = {path for path in parts(stick) if path.name not in parts_of(stick, ada)}
    for _ in range(2):
        ada.sync(os.fspath(stick), repack=True)
        assert len(parts(stick)) == len(theirs) + 1
        assert theirs < set(parts(stick))
        assert len(parts_of(stick, ada)) == 1
        clone = Repository.clone(os.fspath(stick), os.fspath(tmp_path / f"clone{_}"))
        assert clone._replica.refs.tips == ada._replica.refs.tips
        assert_whole([clone])


def test_packs_are_merged_while_many_parts_arrive(tmp_path: Path, stick: Path) -> None:
    """Each part is checked against all packs, so thousands of them would take hours."""
    ada = replica_in(tmp_path / "ada", stick, {"a": "1"})
    bob = Repository.clone(os.fspath(stick), os.fspath(tmp_path / "bob"))
    for number in range(2 * MANY_PACKS):
        commit(ada, {"a": f"{number}"})
        through(stick, ada)
    most = 0

    def count(_what: str, _done: int, total: int | None) -> None:
        nonlocal most
        most = max(most, len(bob._replica.store.packs))

    bob._replica.progress = count
    through(stick, bob)
    assert bob.tip() == ada.tip()
    assert 0 < most <= MANY_PACKS


DAY_SECONDS = 24 * 60 * 60


def test_a_part_that_no_heads_file_lists_is_removed_once_it_is_old(
    tmp_path: Path, stick: Path
) -> None:
    """As a process leaves one that was killed between its part and its heads file."""
    ada, bob = (replica_in(tmp_path / name, stick, {name: "1"}) for name in ("ada", "bob"))
    told, before = (stick / "heads" / f"{ada._replica.id}.json").read_bytes(), set(parts(stick))
    through(stick, ada)
    (stick / "heads" / f"{ada._replica.id}.json").write_bytes(told)
    (left,) = set(parts(stick)) - before
    through(stick, ada)
    assert left.exists(), "it may be on its way"
    old = left.stat().st_mtime - 2 * DAY_SECONDS
    os.utime(left, (old, old))
    through(stick, bob)
    assert left.exists(), "it belongs to somebody else"
    commit(ada, {"a": "2"})
    through(stick, ada)
    assert not left.exists()
    clone = Repository.clone(os.fspath(stick), os.fspath(tmp_path / "clone"))
    assert clone.tip() == ada.tip()
    assert_whole([clone])


def test_the_repository_is_free_while_a_part_is_written(tmp_path: Path, stick: Path) -> None:
    ada = replica_in(tmp_path / "ada", stick, {"a": "1"})
    made: list[object] = []

    def commit_meanwhile(what: str, _done: int, total: int | None) -> None:
        if what.startswith("sending") and not made:
            made.append(commit(Repository.open(os.fspath(tmp_path / "ada")), {"b": "2"}))

    ada._replica.progress = commit_meanwhile
    ada.sync(os.fspath(stick), repack=True)
    assert made
    assert Repository.open(os.fspath(tmp_path / "ada")).tip() == made[0]


def test_what_goes_out_when_a_lost_part_is_written_anew_is_told_and_counts_as_shared(
    tmp_path: Path, stick: Path
) -> None:
    ada = replica_in(tmp_path / "ada", stick, {"a": "1"})
    through(stick, ada)
    for part in parts(stick):
        part.unlink()
    news = commit(ada, {"a": "2"})
    (report,) = through(stick, ada)
    assert [move.heads for move in report.pushed.moved] == [(news,)]
    assert report.pushed.commits == 3, "the folder had none of them"
    with pytest.raises(Refused, match="already synced"):
        commit_worktree(ada._replica, "other words", amend=True)


def parts_of(stick: Path, replica: Repository) -> list[str]:
    content = (stick / "heads" / f"{replica._replica.id}.json").read_bytes()
    return sorted(part.name for part in decode_heads(content, "x").parts)


def test_a_folder_is_made_once_in_an_empty_place(tmp_path: Path) -> None:
    Folder.make(os.fspath(tmp_path / "a" / "b"))
    with pytest.raises(NotARepository, match="not empty"):
        Folder.make(os.fspath(tmp_path / "a"))
    (tmp_path / "a" / "b" / "pyvcs-folder").write_bytes(b"pyvcs folder, format 2\n")
    repository = new_repository(tmp_path / "r")
    with pytest.raises(UnsupportedFormat, match="format 2"):
        repository.sync(os.fspath(tmp_path / "a" / "b"))
    with pytest.raises(Usage, match="only a plain folder"):
        repository.sync(repository, repack=True)
    (tmp_path / "empty").mkdir()
    with pytest.raises(NotARepository) as met:
        repository.sync(tmp_path / "empty")
    assert "`init_folder(PATH)`" in met.value.hint


def test_edits_are_carried_and_a_branch_is_found(tmp_path: Path, stick: Path) -> None:
    ada = new_repository(tmp_path / "ada")
    ada.rename_branch("main", "trunk")
    commit(ada, {"a": "1\n2\n3\n4\n5\n"})
    through(stick, ada)
    bob = Repository.clone(os.fspath(stick), os.fspath(tmp_path / "bob"))
    assert bob._replica.refs.position.branch == "trunk"
    commit(ada, {"a": "one\n2\n3\n4\n5\n"})
    write(tmp_path / "bob", {"a": "1\n2\n3\n4\nfive\n"})
    through(stick, ada)
    report = bob.sync("origin")
    assert report.following.carried == (b"a",)
    assert (tmp_path / "bob" / "a").read_text() == "one\n2\n3\n4\nfive\n"


def test_the_example_on_the_page_is_read_and_written() -> None:
    content = format_example("folder.md", "heads-example")
    heads = decode_heads(content.encode(), "the example")
    assert encode_heads(heads) == content.encode()
    assert list(heads.refs.branches) == ["main", "old"]
    assert not heads.refs.branches["main"].is_deleted
    assert heads.parts
    document = json.loads(content)
    document["parts"] = []
    changed = json.dumps(document, sort_keys=True, indent=1) + "\n"
    with pytest.raises(Corrupt, match="truncated or damaged"):
        decode_heads(changed.encode(), "the example")
