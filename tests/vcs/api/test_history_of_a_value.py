"""A program lists the history of one value, and reverts a part of a commit."""

from datetime import UTC, datetime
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
    with pytest.raises(Refused, match="only one version has"):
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
    """Law: `history` lists exactly the edits of a value, however its list or table was sorted."""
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


RECORD = [("a.json", '{{"r": {{"x": "{}", "y": "{}"}}}}'), ("a.csv", "id,x,y|r,{},{}|s,8,9|")]


def diverge(store, path, form, *sides):
    """Let each side save its values, named after themselves, on a replica of its own; then sync."""
    save(store, "00", {path: form.format(0, 0)})
    replicas = [Repository.in_memory() for _ in sides]
    for replica, edits in zip(replicas, sides, strict=True):
        replica.sync(store)
        for values in edits:
            save(replica, values, {path: form.format(*values)})
    for replica in replicas:
        replica.sync(store)


def present(store, path):
    """Return x and y as one text."""
    record = store.read_json(path)["r"] if path == "a.json" else None
    return record["x"] + record["y"] if record else text(store, path).split("|")[1][2::2]


@pytest.mark.slow
@pytest.mark.parametrize(("path", "form"), RECORD)
@pytest.mark.parametrize("sides", [("10", "20"), ("20", "10")])
def test_an_edit_that_lost_a_conflict_follows_the_one_that_won(store, path, form, sides) -> None:
    diverge(store, path, form, *([side] for side in sides))
    [lost] = set(sides) - {won := present(store, path)}
    expected = [(won, "0", won[0]), (lost, "0", lost[0]), ("00", ABSENT, "0")]
    assert story(store, path, "/r/x") == expected
    assert [message for message, _, _ in story(store, path, "/r")] == [won, lost, "00"]

    [conflict] = store.conflicts()
    [side] = [side for side in conflict.sides if lost[0] in str(side.value)]
    store.resolve(conflict, side=side, author=ADA)
    decision, *earlier = story(store, path, "/r/x")
    assert (decision[1:], earlier) == ((won[0], lost[0]), expected)


@pytest.mark.parametrize(("path", "form"), RECORD)
@pytest.mark.parametrize("order", ["12", "21"])
def test_a_save_that_lost_a_conflict_is_listed_once(store, path, form, order) -> None:
    start = save(store, "0", {path: form.format(0, 0)})
    for x in order:
        content = form.format(x, 0).replace("|", "\n").encode()
        store.save({path: content}, x, onto=start, author=ADA, on_conflict="store")
    changes = story(store, path, "/r/x")
    assert sorted((name, after) for name, _, after in changes) == [(x, x) for x in "012"]
    assert changes[0][2] == present(store, path)[0]


@pytest.mark.slow
@pytest.mark.parametrize(("path", "form"), RECORD)
@pytest.mark.parametrize("sides", [(["10"], ["01"]), (["10", "20"], ["01", "02"])])
def test_concurrent_edits_of_a_record_lead_to_the_merged_one(store, path, form, sides) -> None:
    diverge(store, path, form, *sides)
    *edits, _ = story(store, path, "/r")
    assert sorted(name for name, _, _ in edits) == sorted(sides[0] + sides[1])
    value = present(store, path)
    for name, before, after in edits:
        assert after["x"] + after["y"] == value
        assert [key for key in "xy" if before[key] != after[key]] == [
            "y" if name[0] == "0" else "x"
        ]
        value = before["x"] + before["y"]
    assert value == "00"

    for name, _, _ in edits:
        undo(store, path, "/r", name)
    assert present(store, path) == "00"


@pytest.mark.parametrize(("path", "form"), RECORD)
def test_an_edit_that_both_sides_made_is_listed_for_both(store, path, form) -> None:
    diverge(store, path, form, ["10"], ["11"])
    assert sorted(story(store, path, "/r/x")[:2]) == [("10", "0", "1"), ("11", "0", "1")]
    assert all(before != after for _, before, after in story(store, path, "/r"))


@pytest.mark.parametrize(("path", "form"), RECORD)
@pytest.mark.parametrize("pointer", ["/r/x", "/r*/x"])
def test_a_history_goes_on_where_its_file_is_missing(store, path, form, pointer) -> None:
    save(store, "other", {"notes.txt": "hello|"})
    save(store, "start", {path: form.format(0, 0)})
    save(store, "edit", {path: form.format(1, 0)})
    save(store, "delete", {path: None})
    save(store, "later", {"notes.txt": "bye|"})
    expected = [("delete", "1", ABSENT), ("edit", "0", "1"), ("start", ABSENT, "0")]
    assert story(store, path, pointer) == expected
    save(store, "restore", {path: form.format(2, 0)})
    assert story(store, path, pointer) == [("restore", ABSENT, "2"), *expected]
    with pytest.raises(PathUnknown):
        store.history("never" + path, pointer)


def test_a_record_is_found_again_in_a_file_that_came_back_sorted(store) -> None:
    tea, jam = {"id": "tea", "price": 2}, {"id": "jam", "price": 3}
    save(store, "start", {"a.json": [tea, jam]})
    save(store, "delete", {"a.json": None})
    save(store, "restore", {"a.json": [jam, tea]})
    expected = [("restore", ABSENT, 2), ("delete", 2, ABSENT), ("start", ABSENT, 2)]
    assert story(store, "a.json", "/1/price") == expected


@pytest.mark.parametrize("path", ["a.json", "a.csv"])
def test_a_star_lists_the_changes_of_a_field_in_all_records(store, path) -> None:
    for message, rows in {
        "start": ["tea,2,5", "jam,3,6"],
        "stock": ["jam,3,7", "tea,2,8"],
        "dearer": ["jam,4,7", "tea,2,9", "oil,9,1"],
        "drop": ["jam,4,7", "oil,9,1"],
    }.items():
        records = [dict(zip(["id", "price", "n"], row.split(","), strict=True)) for row in rows]
        table = "|".join(["id,price,n", *rows, ""])
        save(store, message, {path: records if path == "a.json" else table})
    changes = store.history(path, "/*/price")
    assert [(commit.message, c.records[0]["id"], c.before, c.after) for commit, c in changes] == [
        ("drop", "tea", "2", ABSENT),
        ("dearer", "jam", "3", "4"),
        ("dearer", "oil", ABSENT, "9"),
        ("start", "tea", ABSENT, "2"),
        ("start", "jam", ABSENT, "3"),
    ]
    with pytest.raises(PathUnknown, match="has nothing at"):
        store.history(path, "/*/typo")


@pytest.mark.slow
@pytest.mark.parametrize(("path", "form"), RECORD)
def test_a_star_lists_concurrent_edits_but_not_their_merge(store, path, form) -> None:
    diverge(store, path, form, ["10"], ["01"], ["20"])
    edits = [each for each in story(store, path, "/*") if each[0] != "00"]
    assert sorted(edits) == [("01", "0", "1"), ("10", "0", "1"), ("20", "0", "2")]


def test_a_star_follows_a_renamed_column(store) -> None:
    save(store, "start", {"a.csv": "id,cost|a,1|b,2|"})
    save(store, "edit", {"a.csv": "id,cost|a,1|b,3|"})
    save(store, "rename", {"a.csv": "id,price|a,1|b,3|"})
    assert ("edit", "2", "3") in story(store, "a.csv", "/*/price")


def test_a_key_that_is_a_star_is_written_with_an_escape(store) -> None:
    save(store, "start", {"a.json": {"*": 1, "a": 2}})
    save(store, "edit", {"a.json": {"*": 1, "a": 3}})
    assert story(store, "a.json", "/~2") == [("start", ABSENT, 1)]
    assert len(story(store, "a.json", "/*")) == 3


def test_an_id_finds_a_record_even_after_it_was_deleted(store) -> None:
    save(store, "start", {"a.json": [{"id": 7, "n": 1}, {"id": 8, "n": 2}]})
    save(store, "delete", {"a.json": [{"id": 8, "n": 2}]})
    assert story(store, "a.json", "/id=7/n") == [("delete", 1, ABSENT), ("start", ABSENT, 1)]


def test_a_history_looks_past_a_version_that_does_not_parse(store) -> None:
    save(store, "start", {"a.json": {"a": 1}})
    save(store, "break", {"a.json": '{"a": 1'})
    save(store, "repair", {"a.json": {"a": 1, "b": 2}})
    assert story(store, "a.json", "/a") == story(store, "a.json", "/a*") == [("start", ABSENT, 1)]


@pytest.mark.parametrize("has_rule", [True, False])
def test_reverting_the_last_change_of_a_moved_card_moves_it_back(store, has_rule) -> None:
    card, other = {"id": "a7", "text": "Call the bank"}, {"id": "b2", "text": "Buy milk"}
    save(store, "start", {"a.json": (board := {"todo": [card, other], "done": []})})
    if has_rule:
        store.set_rules("a.json", {"/*": {"identity": "id", "moves": True}}, author=ADA)
    save(store, "drag", {"a.json": {"todo": [other], "done": [card]}})
    undo(store, "a.json", "/done/0", "drag")
    assert store.read_json("a.json") == board


@pytest.mark.parametrize("has_rule", [True, False])
def test_reverting_an_earlier_move_keeps_the_later_edits(store, has_rule) -> None:
    def board(column, card):
        return {"todo": [], "doing": [], "done": []} | {column: [card]}

    card = {"id": "a7", "text": "Call", "who": "Ada", "size": "S", "due": "May", "votes": 1}
    edited = card | {"text": "Call the bank", "votes": 3}
    save(store, "start", {"a.json": board("todo", card)})
    if has_rule:
        rules = {"/*": {"identity": "id", "moves": True}, "/*/*/votes": {"merge": "counter"}}
        store.set_rules("a.json", rules, author=ADA)
    save(store, "drag", {"a.json": board("doing", card)})
    drag = store.lookup()
    save(store, "finish", {"a.json": board("done", edited)})
    with pytest.raises(WouldConflict) as raised:
        store.revert(drag, author=ADA)
    [move] = raised.value.conflicts
    undone = store.revert(drag, choices={move.fingerprint: "ours"}, author=ADA)
    assert store.read_json("a.json", at=undone) == board("todo", edited)


@pytest.mark.parametrize("pointer", ["/old/port", "/new/port"])
def test_reverting_either_end_of_a_moved_key_neither_loses_nor_doubles_it(store, pointer) -> None:
    save(
        store, "start", {"a.json": (start := {"old": {"port": "eighty", "a": 1}, "new": {"b": 2}})}
    )
    save(store, "move", {"a.json": {"old": {"a": 1}, "new": {"b": 2, "port": "eighty"}}})
    undo(store, "a.json", pointer, "move")
    assert store.read_json("a.json") == start


@pytest.mark.slow
@pytest.mark.parametrize(("path", "form"), RECORD)
@pytest.mark.parametrize("seed", sweep(range(15), quick=1))
def test_however_replicas_sync_each_edit_is_listed_once_and_the_present_value_first(
    store, path, form, seed
) -> None:
    rng, edits = Random(seed), {"x": ["0"], "y": ["0"]}
    save(store, "0", {path: form.format(0, 0)})
    replicas = [Repository.in_memory() for _ in range(3)]
    for replica in replicas:
        replica.sync(store)
    for letter in "abcdefgh":
        replica, field = rng.choice(replicas), rng.choice("xy")
        values = dict(zip("xy", present(replica, path), strict=True)) | {field: letter}
        save(replica, letter, {path: form.format(*values.values())})
        edits[field].append(letter)
        if rng.random() < 0.5:
            replica.sync(store)
    for replica in replicas:
        replica.sync(store)
    now = dict(zip("xy", present(store, path), strict=True))
    for field, letters in edits.items():
        changes = story(store, path, f"/r/{field}")
        written = [(name, after) for name, _, after in changes if len(name) == 1]  # not by merges
        assert sorted(written) == [(letter, letter) for letter in letters]
        assert changes[0][2] == now[field]
    changes = story(store, path, "/r")
    assert sorted(name for name, _, _ in changes if len(name) == 1) == list("0abcdefgh")
    assert now.items() <= changes[0][2].items()


@pytest.mark.slow
@pytest.mark.parametrize("day", range(1, 9))  # The ids of the commits decide which row wins.
def test_the_present_value_comes_first_after_an_edit_has_lost_twice(store, day) -> None:
    def write(replica, letter, x, y):
        table, time = f"id,x,y\nr,{x},{y}\ns,8,9\n".encode(), datetime(2026, 1, day, tzinfo=UTC)
        replica.save({"a.csv": table}, letter, onto="main", author=ADA, time=time)

    write(store, "0", 0, 0)
    replicas = [Repository.in_memory() for _ in range(3)]
    for replica in replicas:
        replica.sync(store)
    # Each step has a replica, a field, its new value, and `!` if that replica then syncs.
    for index, field, letter, *syncs in str.split("2xa! 1xb! 2yc 2yd! 0ye! 0yf 2xg! 2yh"):
        replica = replicas[int(index)]
        values = dict(zip("xy", present(replica, "a.csv"), strict=True)) | {field: letter}
        write(replica, letter, **values)
        if syncs:
            replica.sync(store)
    for replica in replicas:
        replica.sync(store)
    assert story(store, "a.csv", "/r/x")[0][2] == present(store, "a.csv")[0]
