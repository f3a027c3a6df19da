"""A table goes on merging while a row is in conflict. In these tables, a space ends a row."""

from dataclasses import replace
from itertools import permutations

import pytest

from pyvcs.merge.conflicts.conflict import ConflictHunk, ConflictSide
from pyvcs.merge.conflicts.conflict_file import parse_conflict_file
from pyvcs.merge.conflicts.row_hunks import file_of_rows
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.tree.unresolved.cell_choices import ResolvedTable, contested_cells
from pyvcs.objects.oid import Oid
from support.generators.pasts import Past
from support.generators.stories import Story

KEY = 'version = 1\n[[file]]\npath = "t.csv"\n[[file.place]]\npointer = ""\nidentity = "id"\n'
BY_LINES = 'version = 1\n[[file]]\npath = "t.csv"\ndriver = "text"\n'

with_and_without_key = pytest.mark.parametrize("rules", [KEY, "version = 1"], ids=["key", "no key"])


class Tables(Past):
    """The history of one table."""

    def __init__(self, rules: str = "version = 1", header: str = "id,dish") -> None:
        super().__init__()
        self._rules, self._header = rules, header

    def _files(self, rows: str) -> dict[str, str]:
        return {".pyvcs.toml": self._rules, "t.csv": f"{self._header} {rows} ".replace(" ", "\n")}

    def resolve(self, rows: str, *parents: Oid) -> Oid:
        """Commit these rows without any conflict."""
        return self.commit(self._files(rows), *parents)

    def resolve_one(self, number: int, rows: str, parent: Oid) -> Oid:
        """Commit these rows, and leave all conflicts open but one."""
        conflict = self.conflicts(parent)[number]
        name = conflict.file.decode()
        file = parse_conflict_file(conflict.file, self.files(parent)[name].encode())
        assert file is not None
        others = file.without({conflict.hunk.id}).encode().decode()
        return self.go_on(parent, {**self._files(rows), name: others})

    def edit(self, rows: str, parent: Oid) -> Oid:
        return self.go_on(parent, self._files(rows))

    def declare_key(self, parent: Oid) -> Oid:
        self._rules = KEY
        return self.go_on(parent, {".pyvcs.toml": KEY})

    def in_conflict(self, *, base: str, ours: str, theirs: str) -> Oid:
        root = self.resolve(base)
        merged = self.merge(self.edit(ours, root), self.edit(theirs, root))
        assert self.conflicts(merged)
        return self.go_on(merged)

    def rows(self, commit: Oid) -> list[str]:
        return self.files(commit)["t.csv"].split()[1:]

    def sides(self, commit: Oid) -> list[set[str]]:
        hunks = (conflict.hunk for conflict in self.conflicts(commit))
        return [{side.decode().strip() for side in hunk.contents} for hunk in hunks]


def test_an_open_conflict_follows_a_key_that_has_lost_its_zeros() -> None:
    past = Tables(KEY, "id,dish,n")
    start = past.in_conflict(base="07,egg,1", ours="07,tea,1", theirs="07,soup,1")
    [row] = past.rows(start)
    merged = past.merge(past.edit(row[1:], start), past.edit(row.replace("1", "2"), start))
    assert len(past.rows(merged)) == 1
    assert past.sides(merged) == [{"7,tea,2", "7,soup,2"}]


def test_an_open_conflict_follows_lost_zeros_while_another_row_is_edited() -> None:
    past = Tables(KEY)
    start = past.in_conflict(base="07,egg 9,jam", ours="07,tea 9,jam", theirs="07,soup 9,jam")
    row, _ = past.rows(start)
    merged = past.merge(past.edit(f"{row[1:]} 9,jam", start), past.edit(f"{row} 9,ham", start))
    assert past.rows(merged) == [row[1:], "9,ham"]
    assert past.sides(merged) == [{"7,tea", "7,soup"}]


def tea_or_soup(past: Tables) -> Oid:
    return past.in_conflict(
        base="a,egg b,jam c,old", ours="a,egg b,jam c,tea", theirs="a,egg b,jam c,soup"
    )


@with_and_without_key
def test_the_other_rows_go_on_merging(rules: str) -> None:
    """Law: In a table that merges by rows, a conflict is one row, or one question about the columns
    or the order. While it is open, the other rows go on merging.
    """
    past = Tables(rules)
    start = tea_or_soup(past)
    ann, bob = past.edit("d,pie c,tea b,jam a,egg", start), past.edit("b,ham c,tea e,bun", start)
    merged = past.merge(ann, bob)
    assert sorted(past.rows(merged)) == ["b,ham", "c,tea", "d,pie", "e,bun"]
    assert past.sides(merged) == [{"c,tea", "c,soup"}]


@pytest.mark.parametrize("edited", ["a,ham,S c,tea,S", "a,egg,S c,tea,L"])
def test_a_third_value_settles_a_conflict_that_the_other_left_open(edited: str) -> None:
    past = Tables(KEY, "id,dish,size")
    start = past.in_conflict(
        base="a,egg,S c,old,S", ours="a,egg,S c,tea,S", theirs="a,egg,S c,soup,S"
    )
    merged = past.merge(past.resolve("a,egg,S c,wine,S", start), past.edit(edited, start))
    assert past.rows(merged) == edited.replace("tea", "wine").split()
    assert not past.sides(merged)


@with_and_without_key
def test_opposed_choices_reopen_only_their_row(rules: str) -> None:
    past = Tables(rules)
    start = tea_or_soup(past)
    ann = past.resolve("a,egg b,jam c,tea d,pie", start)
    merged = past.merge(ann, past.resolve("a,egg c,soup e,bun", start))
    assert {"a,egg", "d,pie", "e,bun"} == set(past.rows(merged)) - {"c,tea", "c,soup"}
    assert past.sides(merged) == [{"c,tea", "c,soup"}]


@with_and_without_key
def test_somebody_can_keep_both_rows_by_deleting_the_markers(rules: str) -> None:
    past = Tables(rules)
    start = tea_or_soup(past)
    ann = past.resolve("a,egg b,jam c,tea c,soup d,pie", start)
    merged = past.merge(ann, past.edit("c,wine e,bun b,jam a,egg", start))
    assert sorted(past.rows(merged)) == ["a,egg", "b,jam", "c,soup", "c,wine", "d,pie", "e,bun"]
    assert not past.sides(merged)


def test_rows_go_on_merging_beside_a_conflict_about_a_repeated_key() -> None:
    past = Tables(KEY)
    start = past.in_conflict(base="a,egg", ours="a,egg a,tea", theirs="a,egg a,soup")
    shown = " ".join(past.rows(start))
    merged = past.merge(past.edit(f"{shown} d,pie", start), past.edit(f"{shown} e,bun", start))
    assert past.rows(merged) == [*past.rows(start), "d,pie", "e,bun"]
    assert past.sides(merged) == past.sides(start)


def test_two_people_who_keep_both_rows_agree_in_any_order() -> None:
    past = Tables()
    start = past.in_conflict(base="a,egg", ours="a,egg c,tea", theirs="a,egg c,soup")
    ann = past.resolve("a,egg c,tea c,soup d,pie", start)
    merged = past.merge(ann, past.resolve("a,egg c,soup c,tea", start))
    assert sorted(past.rows(merged)) == ["a,egg", "c,soup", "c,tea", "d,pie"]
    assert not past.sides(merged)


def test_a_side_that_has_become_a_row_is_not_asked_about_again() -> None:
    past = Tables()
    start = past.in_conflict(base="a,egg", ours="a,egg c,tea", theirs="a,egg c,soup")
    ann = past.resolve("a,egg c,tea c,soup", start)
    bob = past.resolve("a,egg c,tea c,soup d,pie", start)
    still_open = past.commit({**past.files(start), "t.csv": past.files(bob)["t.csv"]}, bob)
    merged = past.merge(ann, still_open)
    assert past.rows(merged) == ["a,egg", "c,tea", "c,soup", "d,pie"]
    assert not past.sides(merged)


@with_and_without_key
def test_a_choice_holds_although_both_resolved_another_row(rules: str) -> None:
    past = Tables(rules)
    start = past.in_conflict(base="a,old b,jam c,old", ours="a,egg b,jam c,tea", theirs="b,jam")
    ann = past.resolve("a,egg b,jam c,tea", start)
    merged = past.merge(ann, past.resolve_one(0, "b,jam c,tea", start))
    assert past.sides(merged) == [{"a,egg", ""}]


@with_and_without_key
@pytest.mark.parametrize("order", ["bcdaefg", "bcdefga"])
def test_an_answered_order_stays_closed_if_a_colleague_answers_only_about_a_row(
    rules: str, order: str
) -> None:
    def rows(names: str, dish: str) -> str:
        return " ".join(f"{name},{dish if name == 'c' else name * 3}" for name in names)

    past = Tables(rules)
    start = past.in_conflict(
        base=rows("abcdefg", "old"), ours=rows("bcdaefg", "tea"), theirs=rows("bcdefga", "soup")
    )
    shown = "".join(row[0] for row in past.rows(start))
    [row] = (each for each in past.conflicts(start) if each.hunk.base == b"c,old\n")
    files = past.files(past.edit(rows(shown, "soup"), start))
    del files[row.file.decode()]
    bob = past.commit(files, start)
    assert len(past.conflicts(bob)) == 1
    merged = past.merge(past.resolve(rows(order, "tea"), start), bob)
    assert past.sides(merged) == [{"c,tea", "c,soup"}]
    assert "".join(row[0] for row in past.rows(merged)) == order


@with_and_without_key
def test_a_hidden_edit_survives_two_deletions_of_its_row(rules: str) -> None:
    past = Tables(rules)
    root = past.resolve("a,old b,jam")
    start = past.merge(past.edit("a,tea b,jam", root), past.edit("a,soup b,jam", root))
    merged = past.merge(past.edit("b,jam", start), past.edit("b,jam c,bun", root))
    [sides] = past.sides(merged)
    assert "a,soup" in sides


def test_a_conflict_does_not_pass_from_its_deleted_row_to_a_newer_neighbour() -> None:
    past = Tables()
    start = past.edit("a,egg b,jam c,tea d,tea", tea_or_soup(past))
    ann, bob = past.edit("a,egg b,jam d,tea", start), past.edit("b,jam c,tea d,tea", start)
    merged = past.merge(ann, bob)
    assert past.rows(merged) == ["b,jam", "d,tea"]
    assert past.sides(merged) == [{"c,tea", "c,soup"}]
    resolved = past.merge(ann, past.resolve("a,egg b,jam c,soup d,pie", start))
    assert "d,pie" in past.rows(resolved)
    assert all("d,pie" not in sides for sides in past.sides(resolved))


def test_a_choice_stays_although_its_opponent_saw_another_undisputed_cell() -> None:
    past = Tables(KEY, "id,dish,size")
    start = past.in_conflict(base="a,old,S", ours="a,tea,S", theirs="a,soup,S")
    reopened = past.merge(past.resolve("a,tea,S", start), past.resolve("a,soup,S", start))
    larger = past.merge(past.edit("a,tea,L", start), past.edit("a,tea,S b,jam,S", start))
    merged = past.merge(past.go_on(reopened), past.resolve("a,soup,L b,jam,S", larger))
    assert past.sides(merged) == [{"a,tea,L", "a,soup,L"}]


def test_edits_of_two_cells_merge_after_each_has_met_the_same_deletion() -> None:
    past = Tables(KEY, "id,dish,size")
    root = past.resolve("a,old,S b,jam,S")
    deleted = past.edit("b,jam,S", root)
    edits = (past.edit(f"{row} b,jam,S", root) for row in ("a,tea,S", "a,old,L"))
    merged = past.merge(*(past.go_on(past.merge(deleted, edit)) for edit in edits))
    assert past.sides(merged) == [{"a,tea,L", ""}]


def test_a_later_edit_replaces_a_cell_of_a_row_whose_deletion_is_disputed() -> None:
    past = Tables(KEY)
    start = past.in_conflict(base="a,old b,jam", ours="a,tea b,jam", theirs="b,jam")
    merged = past.merge(past.edit("a,soup b,jam", start), past.edit("a,tea b,ham", start))
    assert past.rows(merged) == ["a,soup", "b,ham"]
    assert past.sides(merged) == [{"a,soup", ""}]


def test_a_second_conflict_about_a_row_does_not_pass_to_a_newer_neighbour() -> None:
    past = Tables()
    deletion = past.in_conflict(base="a,egg c,old", ours="a,egg c,soup", theirs="a,egg")
    [first], [second] = past.conflicts(deletion), past.conflicts(tea_or_soup(past))
    both = file_of_rows([b"id,dish\na,egg\n", first.hunk, second.hunk], is_ended=True)
    listed = past.go_on(deletion, {first.file.decode(): both.encode().decode()})
    start = past.edit("a,egg c,soup d,pie", listed)
    ann, bob = past.edit("a,egg c,soup d,bun", start), past.edit("c,soup d,pie", start)
    merged = past.merge(ann, bob)
    assert past.rows(merged) == ["c,soup", "d,bun"]
    assert past.sides(merged) == [{"c,tea", "c,soup", ""}]


def test_a_new_row_in_the_place_of_a_deleted_one_does_not_join_its_conflict() -> None:
    past = Tables(header="id,dish,size")
    start = past.in_conflict(
        base="a,egg,S c,old,S", ours="a,egg,S c,tea,S", theirs="a,egg,S c,soup,S"
    )
    appended = past.edit("a,egg,S d,pie,S", past.edit("a,egg,S", start))
    merged = past.merge(past.edit("a,egg,S d,bun,S", appended), past.edit("d,pie,S", appended))
    later = past.merge(merged, past.resolve("a,egg,S c,soup,S d,pie,S", appended))
    assert "d,bun,S" in past.rows(later)
    assert all("d,bun,S" not in sides for sides in past.sides(later))


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "sides"),
    [
        ("c,old", "d,old", "c,tea", [{"c,tea", ""}, {"d,old", ""}]),
        ("c,old d,old", "c,tea d,old", "c,old d,pie", [{"c,old", "c,tea"}, {"d,old", "d,pie"}]),
        ("c,old", "c,soup d,pie", "c,tea", [{"c,soup", "c,tea"}, {"d,pie", ""}]),
        ("c,old d,old", "d,old c,tea", "d,pie c,tea", [{"d,old", "d,pie"}]),
    ],
    ids=["two keys", "two rows", "a hidden row", "an undisputed row"],
)
def test_a_conflict_that_is_older_than_the_key_follows_its_moved_rows(
    base: str, ours: str, theirs: str, sides: list[set[str]]
) -> None:
    past, others = Tables(BY_LINES), "a,egg b,jam e,bun"
    old = past.in_conflict(
        base=f"{others} {base}", ours=f"{others} {ours}", theirs=f"{others} {theirs}"
    )
    start = past.declare_key(old)
    shown = " ".join(past.rows(start)[3:])
    ann = past.edit(f"{shown} {others}", start)
    merged = past.merge(ann, past.edit(f"{others} {shown} f,ham", start))
    keys = {row[0] for row in f"{others} {ours} {theirs} f,ham".split()}
    assert sorted(row[0] for row in past.rows(merged)) == sorted(keys)
    assert sorted(past.sides(merged), key=max) == sides
    for side in (ours, theirs):  # Somebody may still resolve the conflict as a whole.
        resolved = past.merge(past.go_on(merged), past.resolve(f"{others} {side}", start))
        assert sorted(past.rows(resolved)) == sorted(f"{others} {side} f,ham".split())
        assert not past.sides(resolved)


def test_a_hidden_row_competes_with_a_later_one_that_takes_its_key() -> None:
    past = Tables(BY_LINES)
    old = past.in_conflict(base="a,egg", ours="a,egg b,tea", theirs="a,egg b,soup c,pie")
    start = past.declare_key(past.edit("a,egg b,tea c,bun", old))
    ann, bob = past.edit("c,bun b,tea a,egg", start), past.edit("a,ham b,tea c,bun", start)
    assert past.sides(past.merge(ann, bob)) == [{"c,bun", "c,pie"}, {"b,tea", "b,soup"}]


def test_a_key_that_a_hidden_side_repeats_enters_the_table_once() -> None:
    past = Tables(BY_LINES)
    old = past.in_conflict(base="a,egg", ours="a,egg d,tea", theirs="a,egg c,bun c,pie")
    start = past.declare_key(old)
    merged = past.merge(past.edit("d,tea a,egg", start), past.edit("a,ham d,tea", start))
    assert sorted(row[0] for row in past.rows(merged)) == ["a", "c", "d"]
    assert {"c,bun", "c,pie", ""} in past.sides(merged)


def test_both_positions_of_a_moved_row_keep_their_own_conflict_under_a_later_key() -> None:
    past, top = Tables(BY_LINES), "x,old y,fig z,new w,nut"
    old = past.in_conflict(
        base=f"{top} c,egg a,jam e,pie b,tea d,bun",
        ours=f"{top} e,pie b,tea c,egg d,bun",
        theirs=f"{top} b,tea c,egg a,ham e,pie d,bun",
    )
    start = past.declare_key(old)
    shown = " ".join(past.rows(start))
    merged = past.merge(*(past.edit(shown.replace(dish, "yam"), start) for dish in ("old", "new")))
    first, second = (c.hunk.sides for c in past.conflicts(merged) if c.hunk.shown == b"b,tea\n")
    assert [side.origins for side in first] == [side.origins for side in reversed(second)]


def with_sides(past: Tables, shown: bytes, *hidden: bytes) -> Oid:
    """Return a commit with the rows `a,egg` and `c,tea`, whose conflict lists these sides."""
    old = past.in_conflict(base="a,egg", ours="a,egg c,tea", theirs="a,egg b,tea")
    [conflict] = past.conflicts(old)
    hunk = replace(conflict.hunk, shown=shown, sides=tuple(map(ConflictSide, (shown, *hidden))))
    file = file_of_rows([b"id,dish\na,egg\n", hunk], is_ended=True)
    return past.go_on(old, {conflict.file.decode(): file.encode().decode()})


def test_a_row_that_only_the_sides_of_an_older_conflict_have_stays_listed() -> None:
    past = Tables(BY_LINES)
    old = with_sides(past, b"c,tea\nb,jam\n", b"b,ham\nc,tea\n")
    start = past.declare_key(past.edit("a,egg b,jam", old))
    merged = past.merge(past.edit("b,jam a,egg", start), past.edit("a,ham b,jam", start))
    assert past.rows(merged) == ["b,jam", "a,ham"]
    assert past.sides(merged) == [{"b,jam", "b,ham"}, {"c,tea", ""}]


@pytest.mark.slow
@pytest.mark.parametrize(("count", "is_split"), [(64, True), (65, False)])
def test_an_older_conflict_is_split_only_up_to_64_sides(count: int, is_split: bool) -> None:
    past = Tables(BY_LINES)
    hidden = (b"k%d,tea\n" % number for number in range(count - 1))
    start = past.declare_key(with_sides(past, b"c,tea\n", *hidden))
    merged = past.merge(
        past.edit("d,pie a,egg c,tea", start), past.edit("e,bun a,egg c,tea", start)
    )
    assert len(past.sides(merged)) == (count if is_split else 1)


def test_the_rows_of_a_ledger_stay_in_one_conflict_despite_the_key() -> None:
    past = Tables(KEY, "id,amount,balance")
    base = "a,100,100 b,20,120 c,35,155 d,12,167 e,41,208"
    start = past.in_conflict(base=base, ours=f"{base} f,11,219", theirs=f"{base} g,17,225")
    shown = " ".join(past.rows(start))
    ann, bob = (past.edit(shown.replace(name, name.upper()), start) for name in "ac")
    assert past.sides(past.merge(ann, bob)) == [{"f,11,219", "g,17,225"}]


@with_and_without_key
@pytest.mark.parametrize(
    ("chosen", "opposed"), [(" c,tea", " c,soup"), (" c,tea", ""), ("", " c,soup")]
)
def test_a_choice_stays_although_an_equal_one_was_overruled(
    rules: str, chosen: str, opposed: str
) -> None:
    past = Tables(rules)
    start = past.in_conflict(base="a,egg c,old", ours=f"a,egg{chosen}", theirs=f"a,egg{opposed}")
    ann, bob, cid = (past.resolve(f"a,egg{row}", start) for row in (chosen, opposed, chosen))
    overruled = past.resolve(f"a,egg{opposed}", past.merge(ann, bob))
    agreed = past.go_on(past.merge(ann, cid))
    assert past.sides(past.merge(overruled, agreed)) == [{chosen.strip(), opposed.strip()}]


@pytest.mark.parametrize(
    ("header", "row"),
    [
        ("id,dish,size", "c,{},L"),
        ("id,meal,size", "c,{},S"),
        ("id,new,dish,size", "c,x,{},S"),
        ("id,new,meal,size", "c,x,{},S"),
    ],
    ids=["another cell", "a renamed column", "a new column", "both"],
)
def test_an_overruled_choice_stays_although_the_table_has_changed(header: str, row: str) -> None:
    past = Tables(KEY, "id,dish,size")
    others = [f"{name},{name}{name},S" for name in "defgh"]
    old, tea, soup = (" ".join([f"c,{dish},S", *others]) for dish in ("old", "tea", "soup"))
    start = past.in_conflict(base=old, ours=tea, theirs=soup)
    ann, bob, cid = (past.resolve(rows, start) for rows in (tea, soup, tea))
    overruled = past.resolve(soup, past.merge(ann, bob))
    rows = [row.format("tea"), *(name + row[1:].format(name * 2) for name in "defgh")]
    changed = past.go_on(past.merge(ann, cid), {"t.csv": "\n".join([header, *rows, ""])})
    assert past.sides(past.merge(overruled, changed)) == [{row.format("tea"), row.format("soup")}]


def test_an_overruled_choice_stays_although_it_was_made_beside_another_undisputed_cell() -> None:
    past = Tables(KEY, "id,dish,size")
    start = past.in_conflict(base="a,old,S", ours="a,tea,S", theirs="a,soup,S")
    larger = past.merge(past.edit("a,tea,L", start), past.edit("a,tea,S b,jam,S", start))
    ann, bob = past.resolve("a,tea,S", start), past.resolve("a,soup,S", start)
    overruled = past.resolve("a,soup,S", past.merge(ann, bob))
    agreed = past.go_on(past.merge(ann, past.resolve("a,tea,L b,jam,S", larger)))
    assert past.sides(past.merge(overruled, agreed)) == [{"a,tea,L", "a,soup,L"}]


@with_and_without_key
def test_a_kept_row_stays_although_its_opponent_has_received_another_edit(rules: str) -> None:
    past = Tables(rules)
    root = past.resolve("a,egg c,old")
    start = past.merge(past.edit("a,egg c,tea", root), past.edit("a,egg", root))
    ann, bob = past.resolve("a,egg c,tea", start), past.resolve("a,egg", start)
    received = past.go_on(past.merge(bob, past.edit("a,egg c,wine", root)))
    assert past.sides(past.merge(ann, received)) == [{"c,tea", "c,wine", ""}]


@pytest.mark.parametrize("rejected", ["a,no,no c,no,yes", "a,no,no"], ids=["a cell", "a deletion"])
def test_an_undisputed_cell_merges_although_both_have_resolved_its_row(rejected: str) -> None:
    past = Tables(KEY, "id,paid,sent")
    start = past.in_conflict(base="a,no,no c,,yes", ours="a,no,no c,yes,yes", theirs=rejected)
    ann, bob = past.resolve("a,no,no c,yes,yes", start), past.resolve("a,no,no c,yes,no", start)
    merged = past.merge(ann, bob)
    assert past.rows(merged) == ["a,no,no", "c,yes,no"]
    assert not past.sides(merged)


def test_a_cell_that_you_cleared_in_a_kept_row_stays_empty_beside_its_deletion() -> None:
    past = Tables(KEY, "id,dish,size")
    start = past.in_conflict(base="a,egg,S c,old,S", ours="a,egg,S c,tea,S", theirs="a,egg,S")
    ann = past.edit("a,egg,S c,tea,", past.resolve("a,egg,S c,tea,S", start))
    assert past.sides(past.merge(ann, past.resolve("a,egg,S", start))) == [{"c,tea,", ""}]


@pytest.mark.parametrize(
    ("taken", "later"),
    [(" c,tea", " c,wine"), (" c,tea", " c,"), (" c,tea", ""), ("", " c,wine")],
    ids=["edit", "clear", "delete", "reuse the key"],
)
def test_you_can_change_a_row_after_two_people_have_taken_the_same_side(
    taken: str, later: str
) -> None:
    past = Tables(KEY)
    root = past.resolve("a,egg c,old")
    main = past.edit(f"a,egg{taken}", root)
    ann = past.resolve(f"a,egg{taken}", past.merge(main, past.edit("a,egg c,soup", root)))
    bob = past.resolve(f"a,ham{taken}", past.merge(main, past.edit("a,ham c,rice", root)))
    merged = past.merge(past.edit(f"a,egg{later}", ann), bob)
    assert past.rows(merged) == f"a,ham{later}".split()
    assert not past.sides(merged)


def test_choices_in_different_cells_of_a_row_are_not_opposed() -> None:
    past = Tables(KEY, "id,dish,size")
    root = past.resolve("c,old,S")
    main = past.edit("c,tea,M", root)
    ann = past.resolve("c,soup,M", past.merge(main, past.edit("c,soup,S", root)))
    bob = past.resolve("c,tea,L", past.merge(main, past.edit("c,old,L", root)))
    merged = past.merge(ann, bob)
    assert past.rows(merged) == ["c,soup,L"]
    assert not past.sides(merged)


@pytest.mark.parametrize("opposed", [" c,soup", ""])
def test_an_overruled_choice_stays_although_its_key_is_repeated(opposed: str) -> None:
    past = Tables(KEY)
    start = past.in_conflict(base="c,egg c,old", ours="c,egg c,tea", theirs=f"c,egg{opposed}")
    ann, bob, cid = (past.resolve(f"c,egg{row}", start) for row in (" c,tea", opposed, " c,tea"))
    overruled = past.resolve(f"c,egg{opposed}", past.merge(ann, bob))
    agreed = past.go_on(past.merge(ann, cid))
    assert past.sides(past.merge(overruled, agreed)) == [{"c,tea", opposed.strip()}]


def test_short_rows_under_a_wide_header_cost_only_their_own_cells() -> None:
    header = b"id" + b"".join(b",c%d" % number for number in range(100)) + b"\n"
    rows = b"".join(b"%d\n" % number for number in range(100))
    sides = ConflictSide(rows), ConflictSide(b"")
    hunk = ConflictHunk("0" * 8, ConflictKind.CONTENTS, b"", sides, rows)
    kept = ResolvedTable(file_of_rows([header, hunk], is_ended=True), header + rows, header + rows)
    assert 0 < len(contested_cells([kept], [kept._replace(after=header)], ["id"])) <= len(rows)


def test_you_can_choose_the_empty_cell_that_a_short_row_leaves_out() -> None:
    past = Tables(KEY, "id,dish,size")
    start = past.in_conflict(base="c,tea,S", ours="c,tea", theirs="c,tea,M")
    ann, bob, cid = (past.resolve(row, start) for row in ("c,tea", "c,tea,M", "c,tea"))
    overruled = past.resolve("c,tea,M", past.merge(ann, bob))
    agreed = past.go_on(past.merge(ann, cid))
    assert past.sides(past.merge(overruled, agreed)) == [{"c,tea,", "c,tea,M"}]


@with_and_without_key
def test_a_kept_edit_stays_although_somebody_else_has_taken_the_base(rules: str) -> None:
    past = Tables(rules)
    start = past.in_conflict(base="a,egg c,old", ours="a,egg c,tea", theirs="a,egg")
    merged = past.merge(past.resolve("a,egg c,tea", start), past.resolve("a,egg c,old", start))
    assert past.sides(merged) == [{"c,tea", "c,old"}]


@with_and_without_key
def test_a_choice_counts_in_the_commit_that_renames_its_table_a_second_time(rules: str) -> None:
    past = Tables(rules.replace("t.csv", "*.csv"))
    start = tea_or_soup(past)
    ann, bob = (past.resolve(f"a,egg b,jam c,{dish}", start) for dish in ("tea", "soup"))

    def renamed(commit: Oid, name: str, parent: Oid) -> Oid:
        files = past.files(commit).items()
        return past.commit({path.replace("t.csv", name): text for path, text in files}, parent)

    cid = renamed(ann, "v.csv", renamed(start, "u.csv", start))
    overruled = past.resolve("a,egg b,jam c,soup", past.merge(ann, bob))
    agreed = past.go_on(past.merge(ann, cid))
    assert past.sides(past.merge(overruled, agreed)) == [{"c,tea", "c,soup"}]


@pytest.mark.slow
@with_and_without_key
def test_an_id_in_the_last_column_stays_single_if_three_edit_its_row(rules: str) -> None:
    for one, other in permutations("5678", 2):  # This varies the ids, and so the order of merges.
        past = Tables(rules, "dish,price,note,id")
        root = past.resolve("tea,1,x,K1 pie,4,,K3")
        renamed = past.edit("tea,1,x,K1 bun,4,,K3", root)
        ann = past.edit(f"tea,1,x,K1 pie,{one},,K3", root)
        bob = past.edit(f"tea,1,x,K1 bun,{other},,K3", renamed)
        cid = past.edit("bun,4,hot,K3 tea,1,x,K1", renamed)
        assert sorted(row[-2:] for row in past.rows(past.merge(ann, bob, cid))) == ["K1", "K3"]


@with_and_without_key
@pytest.mark.parametrize("title", ["#May", "Menu,,", "sep=,"])
def test_below_a_title_cells_go_on_merging_beside_a_conflict(rules: str, title: str) -> None:
    past = Tables(rules, f"{title} id,dish,size")
    start = past.in_conflict(
        base="a,egg,S c,old,S", ours="a,egg,S c,tea,S", theirs="a,egg,S c,soup,S"
    )
    shown = past.rows(start)[-1]
    ann, bob = past.edit(f"{shown} a,ham,S", start), past.edit(f"a,egg,L {shown}", start)
    merged = past.merge(ann, bob)
    assert past.files(merged)["t.csv"].split() == [title, "id,dish,size", shown, "a,ham,L"]
    assert past.sides(merged) == [{"c,tea,S", "c,soup,S"}]


def test_no_row_is_doubled_if_you_sort_a_table_during_a_conflict_of_several_rows() -> None:
    past = Story("t.csv", "id,tree\n%s\n")
    root = past.write("1,ash\n2,elm\n3,oak\n4,yew\n9,fig")
    renumbered = past.write("1,elm\n2,oak\n3,yew\n9,fig", root)
    disputed = past.meet(renumbered, past.write("1,ash\n2,elm\n3,Oak\n4,yew\n9,fig", root))
    shown = past.files(disputed)["t.csv"].split()[1:]
    by_tree = past.write("\n".join(sorted(shown, key=lambda row: row[2:].lower())), disputed)
    edited = past.write("\n".join(shown).replace("fig", "box"), disputed)
    assert past.files(past.merge(by_tree, edited))["t.csv"].count("9,") == 1
