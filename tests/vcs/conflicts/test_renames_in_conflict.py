"""Conflicts about renamed files: how they are shown, and what ends them."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest
from people import Files, commit, files_in, merged_branches, write
from terminal import Terminal

from pyvcs.conflicts.open_conflict import SideName, open_conflicts
from pyvcs.errors import Refused
from pyvcs.merge.tree.path_conflicts import shown_paths
from pyvcs.operations.resolve import resolve
from pyvcs.operations.undo import undo
from pyvcs.repository import Repository

TEXT = "".join(f"line {number}\n" for number in range(10))
OTHER = "".join(f"other {number}\n" for number in range(10))
EDITED = TEXT + "more\n"


def two_names(folder: Path) -> Repository:
    """Ours and theirs gave a file different names; theirs edited it as well."""
    theirs: Files = {"a": None, "z": EDITED}
    return merged_branches(folder, {"a": TEXT}, {"a": None, "m": TEXT}, theirs)


def a_new_file_that_followed(folder: Path) -> Repository:
    """Ours renamed a folder, theirs put a file into it."""
    base: Files = {"old/a": TEXT, "old/b": OTHER}
    ours: Files = {"old/a": None, "old/b": None, "new/a": TEXT, "new/b": OTHER}
    return merged_branches(folder, base, ours, {"old/c": "new file\n"})


def kinds(repository: Repository) -> list[tuple[str, str]]:
    """Kind and path of what is open."""
    found = open_conflicts(repository._replica)
    return [(str(item.conflict.kind), item.conflict.path.decode()) for item in found]


def test_an_edit_follows_the_rename_of_the_other_side(tmp_path: Path) -> None:
    repository = merged_branches(tmp_path, {"a": TEXT}, {"a": None, "d/b": TEXT}, {"a": EDITED})
    assert kinds(repository) == []
    assert files_in(tmp_path) == {"keep": b"x\n", "d/b": EDITED.encode()}


@pytest.mark.parametrize(("side", "name"), [("ours", "m"), ("theirs", "z")])
def test_of_two_names_the_one_of_a_side_is_kept_with_all_edits(
    tmp_path: Path, side: SideName, name: str
) -> None:
    repository = two_names(tmp_path)
    assert kinds(repository) == [("rename/rename", "m")]
    assert set(files_in(tmp_path)) == {"keep", "m", "z"}
    resolve(repository._replica, b"m", take=side)
    assert files_in(tmp_path) == {"keep": b"x\n", name: EDITED.encode()}
    assert repository._replica.store.commit(repository.commit("resolved")).conflicts == ()


def test_taking_the_base_puts_the_old_file_back(tmp_path: Path) -> None:
    repository = two_names(tmp_path)
    resolve(repository._replica, b"m", take="base")
    assert files_in(tmp_path) == {"keep": b"x\n", "a": TEXT.encode()}
    undo(repository._replica)
    assert files_in(tmp_path) == {"keep": b"x\n", "m": EDITED.encode(), "z": EDITED.encode()}


def test_two_names_stay_in_conflict_until_one_is_gone(tmp_path: Path) -> None:
    repository = two_names(tmp_path)
    commit(repository, {"m": EDITED + "still\n"})
    assert kinds(repository) == [("rename/rename", "m")]
    commit(repository, {"z": None})
    assert kinds(repository) == []


@pytest.mark.parametrize(("moved", "left"), [("m", "z"), ("z", "m")])
def test_another_name_for_one_of_two_leaves_them_in_conflict(
    tmp_path: Path, moved: str, left: str
) -> None:
    repository = two_names(tmp_path)
    (tmp_path / moved).rename(tmp_path / "other")
    for _ in range(2):
        (item,) = open_conflicts(repository._replica)
        assert shown_paths(item.conflict) == {b"other", left.encode()}
        if repository.status().changes:
            repository.commit("renamed")
    resolve(repository._replica, b"other" if moved == "m" else b"m", take="theirs")
    assert set(files_in(tmp_path)) == {"keep", "z" if moved == "m" else "other"}
    assert repository._replica.store.commit(repository.commit("resolved")).conflicts == ()


def test_a_third_name_instead_of_both_ends_their_conflict(tmp_path: Path) -> None:
    repository = two_names(tmp_path)
    (tmp_path / "m").rename(tmp_path / "other")
    (tmp_path / "z").unlink()
    assert kinds(repository) == []


def test_all_conflicts_of_a_renamed_file_are_stored_in_one_pack(tmp_path: Path) -> None:
    sides: list[Files] = [{"a.json": json.dumps(dict.fromkeys("abcdefgh", n))} for n in range(3)]
    repository = merged_branches(tmp_path, *sides)
    (tmp_path / "a.json").rename(tmp_path / "b.json")
    before = len(repository._replica.store.packs)
    repository.commit("renamed")
    assert kinds(repository) == [("value", "b.json")] * 8
    repository._replica.store.refresh()
    assert len(repository._replica.store.packs) <= before + 2


@pytest.mark.parametrize("name", ["old/c", "elsewhere"])
def test_a_new_file_that_is_moved_by_hand_is_no_conflict(tmp_path: Path, name: str) -> None:
    repository = a_new_file_that_followed(tmp_path)
    (tmp_path / "old").mkdir(exist_ok=True)
    (tmp_path / "new/c").rename(tmp_path / name)
    assert kinds(repository) == []
    assert repository._replica.store.commit(repository.commit("moved")).conflicts == ()


def test_a_new_file_in_a_renamed_folder_follows_and_can_go_back(tmp_path: Path) -> None:
    repository = a_new_file_that_followed(tmp_path)
    assert kinds(repository) == [("location", "new/c")]
    assert "new/c" in files_in(tmp_path)
    resolve(repository._replica, b"new/c", take="theirs")
    assert files_in(tmp_path)["old/c"] == b"new file\n"
    assert "new/c" not in files_in(tmp_path)


@pytest.mark.parametrize(
    ("merged", "path", "take", "old"),
    [(two_names, b"m", "base", "a"), (a_new_file_that_followed, b"new/c", "theirs", "old/c")],
)
def test_a_file_does_not_go_back_where_another_one_is(
    tmp_path: Path, merged: Callable[[Path], Repository], path: bytes, take: SideName, old: str
) -> None:
    repository = merged(tmp_path)
    write(tmp_path, {old: "mine\n"})
    with pytest.raises(Refused, match=f"'{old}' already exists"):
        resolve(repository._replica, path, take=take)
    assert files_in(tmp_path)[old] == b"mine\n"
    resolve(repository._replica, path)
    assert kinds(repository) == []


@pytest.mark.parametrize(("side", "is_kept"), [("ours", True), ("theirs", False)])
def test_a_renamed_file_that_was_deleted_is_kept_or_not(
    tmp_path: Path, side: SideName, is_kept: bool
) -> None:
    repository = merged_branches(tmp_path, {"a": TEXT}, {"a": None, "b": TEXT}, {"a": None})
    assert kinds(repository) == [("rename/delete", "b")]
    resolve(repository._replica, b"b", take=side)
    assert ("b" in files_in(tmp_path)) == is_kept


def test_the_list_tells_all_names_and_what_to_do(tmp_path: Path) -> None:
    two_names(tmp_path)
    terminal = Terminal(tmp_path)
    lines = terminal.run("conflicts").out.splitlines()
    assert lines[0] == "rename/rename: m (renamed: a, z)"
    assert [line.split(" at ")[-1].split()[0] for line in lines[1:4:2]] == ["a", "z"]
    assert lines[4].startswith("  to do:  take the side with the right name")
    (found,) = json.loads(terminal.run("conflicts", "--json").out)
    assert found["base"]["path"] == "a"
    assert {side["path"] for side in found["sides"]} == {"m", "z"}


@pytest.mark.parametrize("side", ["base", "ours", "theirs"])
def test_undo_puts_folders_back_that_stood_where_the_file_goes(
    tmp_path: Path, side: SideName
) -> None:
    ours: Files = {"a": None, "m": TEXT, "z/q": "in z\n"}
    theirs: Files = {"a": None, "z": EDITED, "m/r": "in m\n"}
    repository = merged_branches(tmp_path, {"a": TEXT}, ours, theirs)
    before = files_in(tmp_path)
    assert set(before) == {"keep", "m/r", "z/q"}
    resolve(repository._replica, b"m", take=side)
    assert files_in(tmp_path) != before
    undo(repository._replica)
    assert files_in(tmp_path) == before


@pytest.mark.parametrize("side", ["ours", "theirs"])
def test_the_name_of_a_side_does_not_drop_what_the_other_wrote_elsewhere(
    tmp_path: Path, side: SideName
) -> None:
    """In a JSON document as in a text: only at the place in conflict a side is chosen."""
    base = {"x": 0, "one": 0, "other": 0, "pad": "a long text that nobody has changed at all"}
    ours, theirs = {**base, "x": 1, "one": 1}, {**base, "x": 2, "other": 2}
    text, our_text, their_text = (json.dumps(each, indent=1) for each in (base, ours, theirs))
    ours_now: Files = {"a.json": None, "m.json": our_text}
    theirs_now: Files = {"a.json": None, "z.json": their_text}
    repository = merged_branches(tmp_path, {"a.json": text}, ours_now, theirs_now)
    resolve(repository._replica, b"m.json", take=side)
    (name,) = set(files_in(tmp_path)) - {"keep"}
    taken = ours if side == "ours" else theirs
    assert json.loads(files_in(tmp_path)[name]) == {**base, "one": 1, "other": 2, "x": taken["x"]}


def in_conflict(folder: Path, name: str = "a") -> Repository:
    """A file that ours and theirs changed at one place."""
    texts = [TEXT, TEXT.replace("line 5", "ours"), TEXT.replace("line 5", "theirs")]
    if name.endswith(".json"):
        texts = [json.dumps({"pad": TEXT, "x": n}) for n in range(3)]
    base, ours, theirs = texts
    return merged_branches(folder, {name: base}, {name: ours}, {name: theirs})


@pytest.mark.parametrize(("old", "new"), [("a", "b"), ("a.json", "d/b.json")])
def test_a_conflict_follows_a_file_that_is_renamed(tmp_path: Path, old: str, new: str) -> None:
    """To rename it says nothing about what is in it."""
    repository = in_conflict(tmp_path, old)
    ((kind, _),) = kinds(repository)
    (tmp_path / new).parent.mkdir(exist_ok=True)
    (tmp_path / old).rename(tmp_path / new)
    assert kinds(repository) == [(kind, new)]
    oid = repository.commit("renamed")
    assert kinds(repository) == [(kind, new)]
    assert len(repository._replica.store.commit(oid).conflicts) == 1
    resolve(repository._replica, new.encode(), take="theirs")
    assert b"theirs" in files_in(tmp_path)[new] or b'"x": 2' in files_in(tmp_path)[new]
    assert repository._replica.store.commit(repository.commit("resolved")).conflicts == ()


@pytest.mark.parametrize("take", ["theirs", None])
def test_a_renamed_file_can_be_resolved_before_the_commit(
    tmp_path: Path, take: SideName | None
) -> None:
    repository = in_conflict(tmp_path)
    (tmp_path / "a").rename(tmp_path / "b")
    resolve(repository._replica, b"b", take=take)
    assert (b"<<<" in files_in(tmp_path)["b"]) == (take is None)
    assert repository._replica.store.commit(repository.commit("both")).conflicts == ()


def test_a_document_that_was_renamed_can_be_resolved_before_the_commit(tmp_path: Path) -> None:
    repository = in_conflict(tmp_path, "a.json")
    (tmp_path / "a.json").rename(tmp_path / "b.json")
    resolve(repository._replica, b"b.json", take="theirs")
    assert b'"x": 2' in files_in(tmp_path)["b.json"]
    assert repository._replica.store.commit(repository.commit("both")).conflicts == ()


def test_a_file_that_still_has_the_markers_is_in_conflict_however_it_was_rewritten(
    tmp_path: Path,
) -> None:
    repository = in_conflict(tmp_path)
    shown = (tmp_path / "a").read_text()
    (tmp_path / "a").unlink()
    write(tmp_path, {"b": OTHER * 20 + shown})
    assert kinds(repository) == [("contents", "b")]
    repository.commit("renamed and rewritten")
    assert kinds(repository) == [("contents", "b")]


@pytest.mark.parametrize("first", ["a", "b"])
def test_a_conflict_follows_files_that_move_in_a_chain(tmp_path: Path, first: str) -> None:
    base: Files = {"a": TEXT, "b": OTHER}
    repository = merged_branches(tmp_path, base, {"a": TEXT + "ours\n"}, {"a": TEXT + "theirs\n"})
    (second,) = base.keys() - {first}
    (tmp_path / first).rename(tmp_path / "c")
    (tmp_path / second).rename(tmp_path / first)
    assert kinds(repository) == [("contents", "c" if first == "a" else "b")]


def test_a_conflict_does_not_move_to_a_backup(tmp_path: Path) -> None:
    sides: list[Files] = [{"a.json": f'{{"n": {n}, "m": 0}}'} for n in range(3)]
    repository = merged_branches(tmp_path, *sides)
    merged = (tmp_path / "a.json").read_text()
    write(tmp_path, {"old.json": merged, "a.json": merged.replace('"m": 0', '"m": 1')})
    assert kinds(repository) == [("value", "a.json")]


def test_a_kept_file_stays_where_it_was_moved_since(tmp_path: Path) -> None:
    repository = merged_branches(tmp_path, {"a": TEXT}, {"a": None, "b": TEXT}, {"a": None})
    commit(repository, {"b": None, "c": TEXT})
    commit(repository, {"b": OTHER})
    resolve(repository._replica, b"c", take="ours")
    assert files_in(tmp_path) == {"keep": b"x\n", "b": OTHER.encode(), "c": TEXT.encode()}
