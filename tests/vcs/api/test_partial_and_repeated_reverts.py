"""A revert keeps linked values together, can undo any listed change, and never acts twice."""

from random import Random

import pytest
import yaml

from pyvcs import ABSENT, Repository
from pyvcs.errors import NothingToCommit, PathUnknown, Refused, WouldConflict
from pyvcs.merge.json.json_diff import diff_json
from support.counted_work import counted_calls
from support.people import ADA
from support.sample_sizes import sweep


@pytest.fixture
def store() -> Repository:
    return Repository.in_memory()


def save(store, *versions, path="a.json"):
    """Save each version of a file, and return the last commit."""
    for each in versions:
        content = yaml.safe_dump(each).encode() if path.endswith(".yaml") else each
        commit = store.save({path: content}, "edit", onto="main", author=ADA).merged
    return commit


def undo(store, commit, pointer, path="a.json"):
    [change] = [change for each, change in store.history(path, pointer) if each == commit]
    return store.revert(commit, change=change, author=ADA)


def bill(amount, approved, note):
    return {"id": 1, "amount": amount, "approved": approved, "note": note}


WHOLE, TOGETHER = {"/*": {"whole": True}}, {"/*": {"together": ["amount", "approved"]}}


@pytest.mark.parametrize(
    ("rules", "field", "expected"),
    [
        (WHOLE, "amount", bill(900, False, "a")),
        (TOGETHER, "amount", bill(900, False, "b")),
        (TOGETHER, "note", bill(100, True, "a")),
        ({}, "amount", bill(900, True, "b")),
    ],
)
@pytest.mark.parametrize("path", ["a.json", "renamed.json"])
def test_linked_values_are_undone_together(store, rules, field, expected, path) -> None:
    save(store, [bill(900, False, "a"), {"id": 2, "n": 1}])
    edited = [bill(100, True, "b"), {"id": 2, "n": 2}]
    commit = save(store, edited)
    store.save({"a.json": None} | {path: edited}, "rename", onto="main", author=ADA)
    store.set_rules(path, {"": {"identity": "id"}} | rules, author=ADA)
    undo(store, commit, f"/0/{field}", path)
    assert store.read_json(path) == [expected, edited[1]]


@pytest.mark.parametrize("rules", [WHOLE, TOGETHER])
def test_a_cell_is_undone_with_the_cells_that_are_linked_to_it(store, rules) -> None:
    store.set_rules("a.csv", {"": {"identity": "id"}} | rules, author=ADA)
    top = b"id,amount,approved\n"
    commit = save(store, top + b"a,900,no\nb,1,no\n", top + b"a,100,yes\nb,2,no\n", path="a.csv")
    undo(store, commit, "/a/amount", "a.csv")
    assert store.read_bytes("a.csv") == top + b"a,900,no\nb,2,no\n"


@pytest.mark.parametrize("rules", [WHOLE, TOGETHER])
def test_a_later_edit_of_a_linked_value_refuses_the_revert(store, rules) -> None:
    store.set_rules("a.json", {"": {"identity": "id"}} | rules, author=ADA)
    commit = save(store, [bill(900, False, "a")], [bill(100, False, "a")])
    save(store, [bill(100, True, "a")])
    with pytest.raises(WouldConflict):
        undo(store, commit, "/0/amount")


def test_a_removal_inside_a_whole_value_is_undone_with_all_of_it(store) -> None:
    store.set_rules("a.json", {"/order": {"whole": True}}, author=ADA)
    old = {"items": ["tea", "jam"], "total": 5}
    commit = save(store, {"order": old, "n": 1}, {"order": {"items": ["jam"], "total": 3}, "n": 2})
    store.revert(commit, change=store.changes(commit)[0], author=ADA)
    assert store.read_json("a.json") == {"order": old, "n": 2}


@pytest.mark.parametrize(
    ("rules", "form"),
    [
        ({"/a": {"whole": True}}, "n = {n}\n[a.b]\nx = {v}\n[a.c]\ny = {v}\n"),
        ({"/a.b": {"whole": True}}, "[a.b]\nx = {v}\ny = {v}\n[a.c]\nn = {n}\n"),
        ({"/a": {"together": ["x", "y"]}}, "a.x = {v}\na.y = {v}\na.n = {n}\n"),
        ({"/a": {"together": ["x", "b"]}}, "[a]\nx = {v}\nn = {n}\n[a.b]\ny = {v}\n"),
    ],
)
def test_linked_values_are_found_however_toml_spells_their_table(store, rules, form) -> None:
    store.set_rules("a.toml", rules, author=ADA)
    commit = save(store, *(form.format(v=v, n=v).encode() for v in (1, 2)), path="a.toml")
    [change] = [each for each in store.changes(commit) if each.pointer.endswith("x")]
    store.revert(commit, change=change, author=ADA)
    assert store.read_bytes("a.toml").decode() == form.format(v=1, n=2)


def menu(names):
    return [{"id": name} for name in names]


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (menu("abc"), menu("ac"), menu("abc")),
        (menu("abc"), menu("bcd"), menu("abcd")),
        (menu("abcd"), menu("dabce"), menu("abcde")),
        ({"a": 1, "n": 2}, {"b": 1, "n": 3}, {"a": 1, "n": 3}),
    ],
)
def test_a_removal_or_a_move_is_undone_alone(store, before, after, expected) -> None:
    commit = save(store, before, after)
    store.revert(commit, change=store.changes(commit)[0], author=ADA)
    assert store.read_json("a.json") == expected


def test_the_removal_of_another_record_at_the_same_index_is_refused(store) -> None:
    first, second = save(store, menu("abc"), menu("ac")), save(store, menu("a"))
    with pytest.raises(PathUnknown, match="didn't make this change"):
        store.revert(second, change=store.changes(first)[0], author=ADA)


def edited_list(rng, items, new, edit):
    items = [edit(item) if rng.random() < 0.4 else item for item in items if rng.random() < 0.8]
    for _ in range(rng.randrange(3) if items else 0):
        items.insert(rng.randrange(len(items)), items.pop(rng.randrange(len(items))))
    for _ in range(rng.randrange(2)):
        items.insert(rng.randint(0, len(items)), new())
    return items


@pytest.mark.parametrize("path", ["a.json", "a.yaml"])
@pytest.mark.parametrize("seed", sweep(range(30), quick=2))
def test_every_change_of_a_document_can_be_reverted_alone(store, path, seed) -> None:
    """Law: Each change that `changes` lists for a document can be reverted alone, and so can each
    row of a table. That changes nothing else but the values that a rule links to it.
    """
    rng = Random(seed)
    numbers = iter(rng.sample(range(10**6), 1000))

    def word():
        return f"w{next(numbers)}"

    def record():
        return {"id": word(), "n": next(numbers), word(): word(), "tags": [word(), word(), word()]}

    def edit(old):
        renamed = {word() if key[0] == "w" else key: value for key, value in old.items()}
        tags = edited_list(rng, old["tags"], word, str)
        return rng.choice([old | {"n": word()}, old | {"tags": tags}, renamed, old | {word(): 1}])

    before = {"items": [record() for _ in range(5)], "gone": word()}
    after = {"items": edited_list(rng, before["items"], record, edit), "new": word()}
    commit = save(store, before, after, path=path)
    changes = store.changes(commit)
    for change in changes:
        revert = store.revert(commit, change=change, author=ADA)
        [back] = store.changes(revert)
        assert (back.before, back.after) == (change.after, change.before)
        assert len(diff_json(before, yaml.safe_load(store.read_bytes(path)))) == len(changes) - 1
        store.revert(revert, author=ADA)
        assert yaml.safe_load(store.read_bytes(path)) == after


@pytest.mark.slow
@pytest.mark.parametrize("seed", sweep(range(20), quick=2))
def test_every_change_of_a_table_can_be_reverted_alone(store, seed) -> None:
    rng = Random(seed)
    numbers = iter(rng.sample(range(10**6), 1000))

    def row():
        return (f"k{next(numbers)}", f"a{next(numbers)}", f"b{next(numbers)}")

    def rows():
        return {
            line[:-1].split(",")[0]: line
            for line in store.read_bytes("a.csv").decode().splitlines(True)
        }

    store.set_rules("a.csv", {"": {"identity": "id"}}, author=ADA)
    before = [row() for _ in range(6)]
    after = [*edited_list(rng, before, row, lambda old: (*old[:2], row()[2])), row()]
    texts = [
        "".join(",".join(each) + "\n" for each in [("id", "a", "b"), *table]).encode()
        for table in (before, after)
    ]
    save(store, texts[0], path="a.csv")
    old, commit, new = rows(), save(store, texts[1], path="a.csv"), rows()
    [whole] = store.changes(commit)
    revert = store.revert(commit, change=whole, author=ADA)
    assert store.read_bytes("a.csv") == texts[0]
    for key in sorted(key for key in old | new if old.get(key) != new.get(key)):
        store.revert(revert, author=ADA)
        revert = undo(store, commit, f"/{key}", "a.csv")
        assert rows() == {name: line for name, line in (new | {key: old.get(key)}).items() if line}


def order(paid, name):
    return {"paid": paid, "name": name}


@pytest.fixture
def payment(store):
    """A commit that has added 50 to a counter in each of two files, and changed a name."""
    store.set_rules("*.json", {"/paid": "counter"}, author=ADA)
    for content in (order(0, "A"), order(50, "B")):
        saved = store.save({"a.json": content, "b.json": content}, "pay", onto="main", author=ADA)
    return saved.merged


def revert_as(way, store, commit):
    if way == "value":
        return undo(store, commit, "/paid")
    return store.revert(commit, paths=["a.json"] if way == "file" else None, author=ADA)


@pytest.mark.slow
@pytest.mark.parametrize(
    "ways",
    ["commit commit", "commit file", "commit value", "file file", "file value", "value value"],
)
def test_a_repeated_revert_does_nothing_until_the_first_is_reverted(store, payment, ways) -> None:
    first, second = ways.split()
    revert = revert_as(first, store, payment)
    save(store, store.read_json("a.json") | {"paid": 7})
    with pytest.raises(NothingToCommit, match=revert.id[:12]):
        revert_as(second, store, payment)
    redo = store.revert(revert, author=ADA)
    assert store.read_json("a.json")["paid"] == 57
    again = store.revert(redo, author=ADA)
    with pytest.raises(NothingToCommit):
        revert_as(second, store, payment)
    store.revert(again, author=ADA)
    revert_as(second, store, payment)
    assert store.read_json("a.json")["paid"] == 7


@pytest.mark.slow
def test_the_rest_of_a_commit_can_be_reverted(store, payment) -> None:
    first = revert_as("file", store, payment)
    store.revert(payment, author=ADA)
    assert [store.read_json(path) for path in ("a.json", "b.json")] == [order(0, "A")] * 2
    store.revert(first, author=ADA)
    store.revert(payment, author=ADA)
    assert [store.read_json(path) for path in ("a.json", "b.json")] == [order(0, "A")] * 2


@pytest.mark.slow
def test_another_value_can_be_reverted_and_a_redo_of_a_value_counts(store, payment) -> None:
    undo(store, undo(store, payment, "/paid"), "/paid")
    undo(store, payment, "/name")
    undo(store, payment, "/paid")
    assert store.read_json("a.json") == order(0, "A")


def test_a_counter_that_was_undone_alone_is_not_subtracted_with_its_file(store, payment) -> None:
    revert = undo(store, payment, "/paid")
    with pytest.raises(Refused, match="counter"):
        store.revert(payment, author=ADA)
    store.revert(revert, author=ADA)
    store.revert(payment, author=ADA)
    assert store.read_json("a.json") == order(0, "A")


def test_a_partly_reverted_revert_still_protects_its_counter(store, payment) -> None:
    undo(store, store.revert(payment, author=ADA), "/name")
    with pytest.raises(Refused, match="counter"):
        store.revert(payment, author=ADA)
    assert store.read_json("a.json") == order(0, "B")


def test_without_counters_overlapping_reverts_just_merge(store) -> None:
    commit = save(store, order(0, "A"), order(50, "B"))
    undo(store, commit, "/paid")
    undo(store, store.revert(commit, author=ADA), "/name")
    store.revert(commit, author=ADA)
    assert store.read_json("a.json") == order(0, "A")


def test_both_commits_of_a_merged_save_are_one_change(store, payment) -> None:
    save(store, order(50, "C"))
    saved = store.save({"a.json": order(60, "B")}, "more", onto=payment, author=ADA)
    store.revert(saved.merged, author=ADA)
    with pytest.raises(NothingToCommit):
        store.revert(saved.ours, author=ADA)
    assert store.read_json("a.json") == order(50, "C")


def test_a_retry_keeps_a_value_that_someone_has_set_again(store) -> None:
    commit = save(store, {}, {"n": 1})
    store.revert(commit, author=ADA)
    again = save(store, {"n": 1})
    with pytest.raises(NothingToCommit):
        store.revert(commit, author=ADA)
    store.revert(again, author=ADA)
    assert store.read_json("a.json").get("n", ABSENT) is ABSENT


def test_each_parent_of_a_merge_has_its_own_revert(store) -> None:
    save(store, [0])
    store.create_branch("topic")
    store.save({"b.json": [1]}, "b", branch="topic", author=ADA)
    save(store, [1])
    merge = store.merge("topic", author=ADA)
    for parent in (2, 1):
        store.revert(merge, parent=parent, author=ADA)
    assert (store.files(), store.read_json("a.json")) == (["a.json"], [0])


@pytest.mark.slow
def test_the_reverts_of_other_commits_are_not_examined(store) -> None:
    save(store, {"n": 0})
    first, *others = [save(store, {"n": 0}, {"n": 1}, path=f"{n}.json") for n in range(20)]
    for commit in others:
        store.revert(commit, author=ADA)
    with counted_calls() as calls:
        store.revert(first, author=ADA)
    assert calls["id_for_message"] < 5
