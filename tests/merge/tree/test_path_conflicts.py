"""Conflicts about paths don't depend on the order in which heads are merged."""

from __future__ import annotations

from itertools import permutations

import pytest
from drawn_trees import Files
from pasts import Past

from pyvcs.merge.tree.path_conflicts import shown_paths
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid

TEXT = "".join(f"line {number}\n" for number in range(10))
EDITED = TEXT + "more\n"
ORDERS = pytest.mark.parametrize("order", [*permutations(range(3))], ids=str)


def go_on(past: Past, merge: Oid, files: Files | None = None) -> Oid:
    """Commit on top of a merge, and leave its conflicts open."""
    conflicts = past.objects.commit(merge).conflicts
    return past.commit(files or {**past.files(merge)}, merge, conflicts=conflicts)


def merged_in(past: Past, heads: list[Oid], order: tuple[int, ...]) -> Oid:
    one, two, three = (heads[n] for n in order)
    return past.merge(go_on(past, past.merge(one, two)), three)


@ORDERS
def test_an_edit_goes_to_both_names(order: tuple[int, ...]) -> None:
    past = Past()
    root = past.commit({"a": TEXT})
    changes: list[Files] = [{"m": TEXT}, {"z": TEXT}, {"a": EDITED}]
    merge = merged_in(past, [past.commit(files, root) for files in changes], order)
    assert past.files(merge) == {"m": EDITED, "z": EDITED}


@pytest.mark.parametrize("name", ["m", "z"])
def test_a_later_edit_by_one_who_renamed_goes_to_both_names(name: str) -> None:
    past = Past()
    root = past.commit({"a": TEXT})
    heads = {each: past.commit({each: TEXT}, root) for each in "mz"}
    seen = go_on(past, past.merge(*heads.values()))
    merge = past.merge(seen, past.commit({name: EDITED}, heads[name]))
    assert past.files(merge) == {"m": EDITED, "z": EDITED}


@pytest.mark.parametrize("name", ["m", "z"])
def test_a_conflict_follows_a_later_rename_of_either_name(name: str) -> None:
    past = Past()
    root = past.commit({"a": TEXT})
    heads = {each: past.commit({each: TEXT}, root) for each in "mz"}
    seen = go_on(past, past.merge(*heads.values()))
    merge = past.merge(seen, past.commit({"q": TEXT}, heads[name]))
    assert [*map(shown_paths, past.conflicts(merge))] == [{*map(str.encode, past.files(merge))}]


def test_a_question_is_asked_once_and_names_everybody() -> None:
    past = Past()
    root = past.commit({"a": TEXT, "k": "k"})
    edit = past.commit({"a": EDITED, "k": "k"}, root)
    deletions = [past.commit({"k": "k"}, root) for _ in range(2)]
    merge = past.merge(*(go_on(past, past.merge(edit, each)) for each in deletions))
    (conflict,) = past.conflicts(merge)
    (deleted,) = (side for side in conflict.sides if side.oid is None)
    assert set(deleted.label.split("+")) == set(map(str, deletions))


def test_a_question_with_other_labels_is_not_taken_for_an_answered_one() -> None:
    past = Past()
    root = past.commit({"a": (Mode.SYMLINK, "old")})
    file, link = past.commit({"a": TEXT}, root), past.commit({"a": (Mode.SYMLINK, "new")}, root)
    later = [past.commit({"a": (Mode.SYMLINK, "new")}, link) for _ in range(2)]
    texts = (EDITED, "first\n" + TEXT)
    sides = (go_on(past, past.merge(file, x), {"a": y}) for x, y in zip(later, texts, strict=True))
    merge = past.merge(*sides)
    assert [each.kind for each in past.conflicts(merge)] == ["type"]
    assert past.files(merge) == {"a": "first\n" + EDITED}


def test_a_resolved_location_does_not_come_back() -> None:
    past = Past()
    root = past.commit({"old/a": TEXT})
    heads = past.commit({"new/a": TEXT}, root), past.commit({"old/a": TEXT, "old/b": "b"}, root)
    later = [past.commit({"new/a": TEXT}, heads[0]) for _ in range(2)]
    one, other = (past.merge(each, heads[1]) for each in later)
    merge = past.merge(past.commit({**past.files(one)}, one), go_on(past, other))
    assert past.conflicts(merge) == []


def test_a_change_of_case_is_a_rename_also_if_the_file_was_rewritten() -> None:
    past = Past()
    root = past.commit({"d/a.json": '{"x": 1, "y": 1}'})
    ours = past.commit({"D/A.json": '{"x": 1, "y": 2}'}, root)
    merge = past.merge(ours, past.commit({"d/a.json": '{"x": 2, "y": 1}'}, root))
    assert past.files(merge) == {"D/A.json": '{"x": 2, "y": 2}'}
    assert past.objects.commit(merge).conflicts == ()


@pytest.mark.parametrize(("hidden", "shown"), [("x.json", "X.json"), ("d/x.json", "D/x.json")])
def test_a_conflict_in_a_file_that_another_name_hides_stays_with_its_content(
    hidden: str, shown: str
) -> None:
    past = Past()
    root = past.commit({"a": TEXT})
    base = past.commit({"a": TEXT, hidden: '{"v": 0}'}, root)
    heads = [past.commit({"a": TEXT, hidden: f'{{"v": {number}}}'}, base) for number in (1, 2)]
    other = past.commit({"a": TEXT, shown: '{"v": 3}'}, root)
    merge = past.merge(go_on(past, past.merge(*heads)), other)
    conflicts = map(past.objects.conflict, past.objects.commit(merge).conflicts)
    [inside] = [each for each in conflicts if each.pointer == "/v"]
    assert inside.anchor is not None
    assert past.objects.blob(inside.anchor) in (b'{"v": 1}', b'{"v": 2}')
