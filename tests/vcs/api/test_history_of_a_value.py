"""A program lists the history of one value, and reverts a part of a commit."""

from __future__ import annotations

from random import Random

import pytest

from pyvcs import ABSENT, Identity, Repository
from pyvcs.errors import (
    InvalidDocument,
    NothingToCommit,
    PathUnknown,
    Refused,
    Usage,
    WouldConflict,
)
from support.sample_sizes import sweep

ADA = Identity("Ada", "ada@example.org")


@pytest.fixture
def store() -> Repository:
    return Repository.in_memory()


def save(store, message, files, onto="main"):
    """Save some files. In a text, `|` ends a line."""
    contents = {
        path: content.replace("|", "\n").encode() if isinstance(content, str) else content
        for path, content in files.items()
    }
    return store.save(contents, message, onto=onto, author=ADA).merged


def story(store, path, pointer):
    changes = store.history(path, pointer)
    return [(commit.message, change.before, change.after) for commit, change in changes]


def undo(store, path, pointer, message, **options):
    [(commit, change)] = [
        each for each in store.history(path, pointer) if each[0].message == message
    ]
    return store.revert(commit, change=change, author=ADA, **options)


def text(store, path):
    return store.read_bytes(path).decode().replace("\n", "|")


def test_a_record_is_followed_through_a_sort_and_a_rename_of_its_file(store) -> None:
    tea, jam = {"id": "tea", "price": 2}, {"id": "jam", "price": 3}
    save(store, "start", {"a.json": [tea, jam]})
    menu = [jam | {"price": 2}, tea | {"price": 3}]
    save(store, "swap", {"a.json": menu})
    save(store, "rename", {"a.json": None, "b.json": menu})
    assert story(store, "b.json", "/1/price") == [("swap", 2, 3), ("start", ABSENT, 2)]
    where = [(c.path, c.pointer, c.records) for _, c in store.history("b.json", "/1/price")]
    assert where == [("a.json", f"/{index}/price", ({"id": "tea"},)) for index in (1, 0)]

    undo(store, "b.json", "/1/price", "swap")
    assert store.read_json("b.json") == [jam | {"price": 2}, tea]


def test_a_declared_identity_tells_records_apart_also_before_it_was_declared(store) -> None:
    save(store, "start", {"a.json": [{"sku": 1, "n": 5}, {"sku": 2, "n": 6}]})
    save(store, "swap", {"a.json": [{"sku": 2, "n": 5}, {"sku": 1, "n": 6}]})
    store.blame("a.json")  # The cache must not answer with what was guessed.
    store.set_rules("a.json", {"": {"identity": "sku"}}, author=ADA)
    assert story(store, "a.json", "/0/n") == [("swap", 6, 5), ("start", ABSENT, 6)]
    undo(store, "a.json", "/0/n", "swap")
    assert store.read_json("a.json") == [{"sku": 2, "n": 6}, {"sku": 1, "n": 6}]
    assert [change.records for change in store.changes()] == [({"sku": 2},)]


def test_each_change_says_which_record_it_belongs_to(store) -> None:
    a, b, c, d, e = ({"id": name, "tags": [{"name": "x", "on": True}]} for name in "abcde")
    save(store, "start", {"a.json": {"items": [a, b, c, d], "n": 1}})
    edited = b | {"tags": [{"name": "x", "on": False}]}
    save(store, "edit", {"a.json": {"items": [d, edited, c, e], "n": 2}})
    assert [(change.pointer, change.records) for change in store.changes()] == [
        ("/items/0", ({"id": "a"},)),
        ("/items/0", ({"id": "d"},)),
        ("/items/3", ({"id": "e"},)),
        ("/items/1/tags/0/on", ({"id": "b"}, {"name": "x"})),
        ("/n", ()),
    ]


def test_a_removed_value_has_a_history_and_can_come_back(store) -> None:
    save(store, "start", {"a.yaml": "# prices|tea: 2.50|jam: 3|"})
    save(store, "remove", {"a.yaml": "# prices|jam: 4|"})
    assert story(store, "a.yaml", "/tea") == [("remove", 2.5, ABSENT), ("start", ABSENT, 2.5)]
    undo(store, "a.yaml", "/tea", "remove")
    assert sorted(text(store, "a.yaml").split("|")) == ["", "# prices", "jam: 4", "tea: 2.50"]
    assert [after for _, _, after in story(store, "a.yaml", "/tea")] == [2.5, ABSENT, 2.5]


def test_a_missing_field_is_not_taken_for_that_of_an_earlier_record_at_its_index(store) -> None:
    save(store, "start", {"a.json": [{"id": 1, "off": 5}, {"id": 2}]})
    save(store, "delete", {"a.json": [{"id": 2}]})
    for pointer in ("/0/off", "/1", "/1/id", "/typo"):
        with pytest.raises(PathUnknown, match="has nothing at"):
            store.history("a.json", pointer)


def test_concurrent_saves_are_listed_once_each(store) -> None:
    start = save(store, "start", {"a.json": {"r": {"x": 0, "y": 0}}})
    save(store, "x", {"a.json": {"r": {"x": 1, "y": 0}}}, onto=start)
    save(store, "y", {"a.json": {"r": {"x": 0, "y": 1}}}, onto=start)
    assert [message for message, _, _ in story(store, "a.json", "/r")] == ["y", "x", "start"]
    undo(store, "a.json", "/r/y", "y")
    assert store.read_json("a.json") == {"r": {"x": 1, "y": 0}}


@pytest.mark.parametrize(
    ("path", "form"), [("a.json", '{{"r": {{"x": {}, "y": {}}}}}'), ("a.csv", "id,x,y|r,{},{}|")]
)
def test_a_merge_that_only_combines_two_edits_is_not_their_writer(store, path, form) -> None:
    save(store, "start", {path: form.format(0, 0)})
    other = Repository.in_memory()
    other.sync(store)
    save(store, "x", {path: form.format(1, 0)})
    save(other, "y", {path: form.format(0, 1)})
    other.sync(store)
    assert len(store.lookup().parents) == 2
    assert sorted(message for message, _, _ in story(store, path, "/r")) == ["start", "x", "y"]
    assert {commit.message for commit in store.blame(path).values()} <= {"start", "x", "y"}


def test_a_cell_is_followed_through_a_sort_a_new_key_and_a_renamed_column(store) -> None:
    save(store, "start", {"a.csv": "sku,name,cost|K1,ash,5|K2,box,6|"})
    save(store, "dearer", {"a.csv": "sku,name,cost|K2,box,8|K1,ash,7|"})
    save(store, "key", {"a.csv": "sku,name,cost|K2,box,8|K9,ash,7|"})
    save(store, "column", {"a.csv": "sku,price,name|K2,8,box|K9,7,ash|"})
    assert story(store, "a.csv", "/K9/price") == [("dearer", "5", "7"), ("start", ABSENT, "5")]
    undo(store, "a.csv", "/K2/price", "dearer")
    assert text(store, "a.csv") == "sku,price,name|K2,6,box|K9,7,ash|"


TABLE = 'id,note,n|a,"x, y",1|b,z,2|c,w,3|'
UNDONE = {
    "a cell": ("id,note,n|a,q,7|b,z,8|c,w,3|", "/a/note", 'id,note,n|a,"x, y",7|b,z,8|c,w,3|'),
    "a row": ("id,note,n|a,q,7|b,z,8|c,w,3|", "/a", 'id,note,n|a,"x, y",1|b,z,8|c,w,3|'),
    "a deleted row": ("id,note,n|a,q,1|c,w,3|", "/b", "id,note,n|a,q,1|b,z,2|c,w,3|"),
    "a new row": (TABLE + "d,u,4|e,v,5|", "/d", TABLE + "e,v,5|"),
    "a new column": ("id,n,m|a,1,7|b,2,8|c,3,9|", "/b/m", "id,n,m|a,1,7|b,2,|c,3,9|"),
}


@pytest.mark.parametrize("what", UNDONE)
def test_one_change_of_a_table_is_reverted_alone(store, what) -> None:
    edited, pointer, expected = UNDONE[what]
    save(store, "start", {"a.csv": TABLE})
    save(store, "edit", {"a.csv": edited})
    undo(store, "a.csv", pointer, "edit")
    assert text(store, "a.csv") == expected


def test_a_cell_of_a_deleted_row_cannot_come_back_alone(store) -> None:
    save(store, "start", {"a.csv": TABLE})
    tip = save(store, "delete", {"a.csv": TABLE.replace("b,z,2|", "")})
    with pytest.raises(Refused, match="can't be reverted alone"):
        undo(store, "a.csv", "/b/n", "delete")
    assert store.lookup() == tip


def test_a_cell_is_reverted_although_its_table_once_seemed_to_have_another_key(store) -> None:
    save(store, "start", {"a.csv": "town,year,rain|Ayr,1990,7|Rye,1990,8|"})
    save(store, "edit", {"a.csv": "town,year,rain|Ayr,1990,5|Rye,1990,8|"})
    save(store, "more", {"a.csv": "town,year,rain|Ayr,1990,5|Rye,1990,8|Ayr,1991,2|"})
    undo(store, "a.csv", "/Ayr,1990/rain", "edit")
    assert text(store, "a.csv") == "town,year,rain|Ayr,1990,7|Rye,1990,8|Ayr,1991,2|"


def test_a_change_of_another_commit_is_refused(store) -> None:
    save(store, "start", {"a.json": [1]})
    second = save(store, "second", {"a.json": [2]})
    tip = save(store, "third", {"a.json": [3]})
    _, change = next(store.history("a.json", "/0"))
    with pytest.raises(PathUnknown, match="didn't make this change"):
        store.revert(second, change=change, author=ADA)
    assert store.lookup() == tip


@pytest.mark.parametrize(("path", "form"), [("a.json", "[{},{}]"), ("a.csv", "id,x,y|r,{},{}|")])
def test_a_later_edit_of_the_value_is_a_conflict_that_can_be_stored(store, path, form) -> None:
    pointer = "/0" if path == "a.json" else "/r/x"
    for message, values in {"red": (1, 7), "green": (2, 8), "blue": (3, 8)}.items():
        tip = save(store, message, {path: form.format(*values)})
    with pytest.raises(WouldConflict):
        undo(store, path, pointer, "green")
    assert store.lookup() == tip
    undo(store, path, pointer, "green", on_conflict="store")
    [conflict] = store.conflicts()
    assert not any("7" in str(side.value) for side in conflict.sides)


def test_a_check_sees_the_result_and_can_refuse_it(store) -> None:
    save(store, "start", {"a.json": [1]})
    tip = save(store, "edit", {"a.json": [2]})
    with pytest.raises(Refused, match="your check returned False"):
        store.revert(tip, author=ADA, check=lambda new: store.read_json("a.json", at=new) != [1])
    with pytest.raises(ZeroDivisionError):
        store.revert(tip, author=ADA, check=lambda _new: 1 / 0)
    assert store.lookup() == tip
    seen = []
    assert [store.revert(tip, author=ADA, check=seen.append)] == seen


def test_paths_select_files_and_folders_but_are_no_patterns(store) -> None:
    names = ["fr/a.json", "fr/b.json", "es/a.json", "top.json"]
    save(store, "start", {name: [0] for name in names})
    bad = save(store, "bad", {name: [1] for name in names} | {"fr/new.json": [1]})
    for unchanged in ("*.json", "de", "fr/c.json"):
        with pytest.raises(PathUnknown, match="didn't change"):
            store.revert(bad, paths=["top.json", unchanged], author=ADA)
    store.revert(bad, paths=["fr", "top.json"], author=ADA)
    found = {name: store.read_json(name) for name in store.files()}
    assert found == {name: [0] for name in names} | {"es/a.json": [1]}
    with pytest.raises(NothingToCommit):
        store.revert(bad, paths=["fr"], author=ADA)


@pytest.mark.parametrize("paths", [[], [""]])
def test_empty_paths_do_not_revert_everything(store, paths) -> None:
    tip = save(store, "start", {"a.json": [1]})
    with pytest.raises((Usage, PathUnknown)):
        store.revert(tip, paths=paths, author=ADA)
    assert store.lookup() == tip


def test_a_text_has_no_values(store) -> None:
    save(store, "start", {"a.txt": "hello|"})
    with pytest.raises(InvalidDocument, match="has no values"):
        store.history("a.txt", "/a")


@pytest.mark.parametrize("path", ["a.json", "a.csv"])
@pytest.mark.parametrize("seed", sweep(range(10), quick=1))
def test_the_history_of_each_value_has_exactly_its_edits(store, path, seed) -> None:
    rng = Random(seed)
    edits = {(row, column): ["c0"] for row in "abcd" for column in "xy"}  # also their values

    def contents(rows):
        records = [{"id": row} | {each: edits[row, each][0] for each in "xy"} for row in rows]
        table = "id,x,y|" + "".join(",".join(record.values()) + "|" for record in records)
        return {path: records if path == "a.json" else table}

    def pointer(row, column):
        return f"/{rows.index(row) if path == 'a.json' else row}/{column}"

    if path == "a.json":  # With so few values, a merge could suspect that the ids have moved.
        store.set_rules(path, {"": {"identity": "id"}}, author=ADA)
    for number in range(10):
        for cell in rng.sample(list(edits), 3 if number else 0):
            edits[cell].insert(0, f"c{number}")
        rows = rng.sample("abcd", 4)
        save(store, f"c{number}", contents(rows))
    for cell, names in edits.items():
        expected = list(zip(names, [*names[1:], ABSENT], names, strict=True))
        assert story(store, path, pointer(*cell)) == expected

    for cell, names in edits.items():
        if len(names) > 1:
            undo(store, path, pointer(*cell), names.pop(0))
            now = store.read_json(path) if path == "a.json" else text(store, path)
            assert {path: now} == contents(rows)
