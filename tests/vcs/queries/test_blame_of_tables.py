"""`blame` names the writer of each cell, and credits a row to the latest. `|` ends a line."""

from random import Random
from typing import Any

import pytest

from pyvcs.errors import PathUnknown
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.documents import Documents
from pyvcs.queries.blame import blame_lines, blame_table, blame_values
from pyvcs.queries.value_history import value_history
from pyvcs.sync.peer.push_rules import Rights
from support.counted_work import counted_calls
from support.generators.twins import Twins
from support.sample_sizes import sweep

BASE = "id,name,qty|a,ash,1|b,box,2|c,elm,3|"


def commit(twins: Twins, name: str, parents: list[str], table: str, path: str = "t.csv") -> None:
    twins.commit(name, parents, {path: table.replace("|", "\n").encode()})


def credited(twins: Twins, name: str) -> list[str]:
    lines = blame_table(twins.repository, "t.csv", twins.oids[name])
    return [twins.name_of(row.writers[0].origin.commit) for _, row in lines]


def writers(twins: Twins, name: str, pointer: str = "") -> dict[str, str]:
    """Return the commit of each row and cell, and check that plain blame names the same."""
    found = blame_values(twins.repository, "t.csv", pointer, twins.oids[name])
    by_pointer = {each: twins.name_of(blamed.commit) for each, _, blamed in found}
    plain = {
        f"{row.pointer}/{column}": twins.name_of(origin.commit)
        for _, row in blame_table(twins.repository, "t.csv", twins.oids[name])
        for origin, columns in row.writers
        for column in columns
    }
    assert {
        each: by_pointer[each] for each in by_pointer if each.count("/") == 2
    }.items() <= plain.items()
    return by_pointer


CHANGES = {
    "sorted": (BASE, "id,name,qty|c,elm,3|b,box,2|a,ash,1|", "old old old old"),
    "sorted and edited": (BASE, "id,name,qty|c,elm,3|b,box,5|a,ash,1|", "old old new old"),
    "other quotes": (BASE, '\ufeff"id",name,qty\r|"b",box,2\r|"a",ash,4', "old old new"),
    "a space": (BASE, "id,name,qty|b,box ,2|a,ash,1|", "old new old"),
    "new column": (BASE, "id,name,qty,bin|b,box,2,top|a,ash,1,|", "new new old"),
    "removed column": (BASE, "id,qty|b,2|a,4|", "old old new"),
    "renamed and moved column": (BASE, "id,count,name|b,2,box|a,1,ash|", "new old old"),
    "line break in a cell": ('k,v|a,"1|2"|b,"3|4"|', 'k,v|b,"3|5"|a,"1|2"|', "old new new old old"),
    "no header": ("b,2|c,3|a,1|", "a,1|b,2|c,4|", "old old new"),
    "another copy": ("k,v|a,1|b,2|", "k,v|b,2|a,1|b,2|", "old new old old"),
    "quotes around a comma": ("k,v|a,1,5|", 'k,v|a,"1,5"|', "old new"),
    "empty file": ("", "|", "new"),
}


@pytest.mark.parametrize("change", CHANGES)
def test_only_a_new_value_makes_you_the_editor_of_a_row(change: str) -> None:
    old, new, expected = CHANGES[change]
    twins = Twins()
    commit(twins, "old", [], old)
    commit(twins, "new", ["old"], new)
    assert credited(twins, "new") == expected.split()


def test_the_page_follows_a_row_through_a_sort_and_a_merge() -> None:
    twins = Twins()
    commit(twins, "base", [], BASE)
    commit(twins, "sort", ["base"], "id,name,qty|c,elm,3|b,box,2|a,ash,1|")
    commit(twins, "edit", ["base"], BASE.replace("1", "4"))
    commit(twins, "merge", ["sort", "edit"], "id,name,qty|c,elm,3|b,box,2|a,ash,4|")
    documents = Documents(DocumentReader(twins.repository), Rights(is_owner=True), "ada")
    lines: Any = documents.blame(b"t.csv", "", str(twins.oids["merge"]))
    assert [line["message"].strip() for line in lines] == ["base", "base", "base", "edit"]


def test_a_merge_writes_no_cell_of_a_row_that_both_sides_edited() -> None:
    twins = Twins()
    commit(twins, "base", [], "id,name,qty|a,ash,1|")
    commit(twins, "ours", ["base"], "id,name,qty,bin|a,Ash,1,|")
    commit(twins, "theirs", ["base"], "id,name,qty,tax|a,ash,4,9|")
    commit(twins, "merge", ["ours", "theirs"], "id,name,qty,bin,tax|a,Ash,4,,9|")
    assert credited(twins, "merge") == ["theirs", "theirs"]
    assert writers(twins, "merge") == {
        "/a": "theirs",
        "/a/id": "base",
        "/a/name": "ours",
        "/a/qty": "theirs",
        "/a/bin": "base",
        "/a/tax": "theirs",
    }


def test_a_cell_that_a_person_changed_in_a_merge_is_credited_to_the_merge() -> None:
    twins = Twins()
    commit(twins, "base", [], BASE)
    commit(twins, "ours", ["base"], BASE.replace("ash", "Ash"))
    commit(twins, "theirs", ["base"], BASE.replace("box", "Box"))
    commit(twins, "merge", ["ours", "theirs"], "id,name,qty|a,Ash,8|b,Box,2|c,elm,3|")
    assert list(writers(twins, "merge", "/a").values()) == ["merge", "base", "ours", "merge"]


FOLLOWED = {
    "sorted": ("id,name,qty|c,elm,3|b,box,2|a,ash,4|", "/a/qty"),
    "renamed column": ("id,name,count|a,ash,4|b,box,2|c,elm,3|", "/a/count"),
    "renamed and moved column": ("count,id,name|4,a,ash|2,b,box|3,c,elm|", "/a/count"),
    "renamed key column": ("code,name,qty|a,ash,4|b,box,2|c,elm,3|", "/a/qty"),
    "new key": ("id,name,qty|z,ash,4|b,box,2|c,elm,3|", "/z/qty"),
    "other delimiter": ("id;name;qty|a;ash;4|b;box;2|c;elm;3|", "/a/qty"),
    "new column, sorted": ("bin,id,name,qty|1,c,elm,3|1,b,box,2|1,a,Ash,4|", "/a/qty"),
}


@pytest.mark.parametrize("change", FOLLOWED)
def test_a_cell_keeps_its_writer_when_the_table_changes_around_it(change: str) -> None:
    table, pointer = FOLLOWED[change]
    twins = Twins()
    commit(twins, "base", [], BASE)
    commit(twins, "qty", ["base"], BASE.replace("1", "4"))
    commit(twins, "other", ["qty"], table)
    [(_, value, blamed)] = blame_values(twins.repository, "t.csv", pointer, twins.oids["other"])
    assert (value, twins.name_of(blamed.commit), blamed.position) == ("4", "qty", "/a/qty")


def test_a_new_row_takes_no_writer_from_a_deleted_one_with_the_same_price() -> None:
    twins = Twins()
    commit(twins, "old", [], "id,price|a,5|b,6|c,7|")
    commit(twins, "new", ["old"], "id,price|z,5|b,6|c,7|")
    assert set(writers(twins, "new", "/z").values()) == {"new"}


def test_rows_keep_their_writers_when_a_sort_numbers_them_anew() -> None:
    twins = Twins()
    commit(twins, "old", [], ",name,qty|0,elm,3|1,ash,1|2,box,2|")
    commit(twins, "new", ["old"], ",name,qty|0,ash,1|1,box,2|2,elm,3|")
    assert list(writers(twins, "new", "/0").values()) == ["new", "new", "old", "old"]


def test_a_row_without_a_key_is_known_by_its_line() -> None:
    twins = Twins()
    commit(twins, "old", [], "what,where,n|tea,Ayr,1|tea,Ayr,1|jam,Rye,1|")
    commit(twins, "new", ["old"], "what,where,n|jam,Rye,2|tea,Ayr,1|tea,Ayr,1|")
    assert list(writers(twins, "new", "/#2").values()) == ["new", "old", "old", "new"]


def test_rows_that_share_a_declared_key_are_known_by_their_lines() -> None:
    twins = Twins()
    rules = (
        b'version = 1\n[[file]]\npath = "t.csv"\n[[file.place]]\npointer = ""\nidentity = "id"\n'
    )
    twins.commit("old", [], {"t.csv": b"id,n\na,1\n"})
    twins.commit("new", ["old"], {"t.csv": b"id,n\na,2\na,1\n", ".pyvcs.toml": rules})
    assert writers(twins, "new", "/#3/n") == {"/#3/n": "old"}
    with pytest.raises(PathUnknown, match="has no single row at /a"):
        writers(twins, "new", "/a")


@pytest.mark.parametrize("pointer", ["/z", "/a/colour", "/a/qty/0", "/#9", "/#1", "/"])
def test_a_pointer_to_no_cell_is_an_error(pointer: str) -> None:
    twins = Twins()
    commit(twins, "base", [], BASE)
    with pytest.raises(PathUnknown, match="has nothing at"):
        writers(twins, "base", pointer)


def test_a_line_that_moves_in_another_file_is_new() -> None:
    twins = Twins()
    commit(twins, "old", [], BASE, "t.txt")
    commit(twins, "new", ["old"], "id,name,qty|c,elm,3|a,ash,1|b,box,2|", "t.txt")
    lines = blame_lines(twins.repository, "t.txt", twins.oids["new"])
    assert [twins.name_of(blamed.commit) for _, blamed in lines] == ["old", "new", "old", "old"]


@pytest.mark.slow
@pytest.mark.parametrize("seed", sweep(range(20), quick=3))
def test_each_row_is_credited_to_its_last_editor_however_people_sort_and_merge(seed: int) -> None:
    rng, twins = Random(seed), Twins()
    editors: dict[str, dict[str, str]] = {}  # by commit and row; also the row's only value

    def save(name: str, parents: list[str], rows: dict[str, str]) -> None:
        editors[name] = rows
        spelling = rng.choice(["{},{}|", '"{}","{}"|', "{},{}\r|"])
        shuffled = rng.sample(sorted(rows.items()), len(rows))
        text = "".join(spelling.format(*row) for row in [("id", "editor"), *shuffled])
        commit(twins, name, parents, text)
        assert credited(twins, name) == ["c0", *(editor for _, editor in shuffled)]

    save("c0", [], dict.fromkeys("abcdefgh", "c0"))
    for number in range(1, 16):
        name = f"c{number}"
        ours, theirs = rng.choices(list(editors)[-4:], k=2)
        if number % 3 == 0 and ours != theirs:
            rows = {row: editors[rng.choice([ours, theirs])][row] for row in editors[ours]}
            save(name, [ours, theirs], rows)
        else:
            save(name, [ours], editors[ours] | {rng.choice("abcdefgh"): name})


@pytest.mark.parametrize("seed", sweep(range(20), quick=3))
def test_each_cell_is_credited_to_its_writer_however_people_sort_and_merge(seed: int) -> None:
    """Law: `blame` credits each cell to the commit that last changed it, however people have
    sorted, quoted or merged the table since.
    """
    rng, twins = Random(seed), Twins()
    tables: dict[str, dict[tuple[str, str], str]] = {}  # A cell holds the name of its writer.

    def save(name: str, parents: list[str], cells: dict[tuple[str, str], str]) -> None:
        tables[name] = cells
        columns, rows = rng.sample("xyz", 3), rng.sample("abcde", 5)
        lines = [
            ["id", *columns],
            *([row, *(cells[row, each] for each in columns)] for row in rows),
        ]
        commit(twins, name, parents, "".join(",".join(line) + "|" for line in lines))
        found = writers(twins, name)
        assert {(row, column): found[f"/{row}/{column}"] for row, column in cells} == cells

    save("c0", [], {(row, column): "c0" for row in "abcde" for column in "xyz"})
    for number in range(1, 13):
        name = f"c{number}"
        ours, theirs = rng.choices(list(tables)[-4:], k=2)
        if number % 3 == 0 and ours != theirs:
            mixed = {cell: tables[rng.choice([ours, theirs])][cell] for cell in tables[ours]}
            save(name, [ours, theirs], mixed)
        else:
            save(
                name, [ours], tables[ours] | dict.fromkeys(rng.sample(list(tables[ours]), 2), name)
            )


def test_following_one_row_needs_no_diff_where_only_others_change() -> None:
    twins = Twins()
    commit(twins, "c0", [], BASE)
    for number in range(1, 10):
        commit(twins, f"c{number}", [f"c{number - 1}"], BASE.replace("1", f"1{number}"))
    with counted_calls() as calls:
        blame_values(twins.repository, "t.csv", "/b", twins.oids["c9"])
        [_added] = value_history(twins.repository, twins.oids["c9"], "t.csv", "/b/qty")
    assert (calls["same_line"], calls["changed_parts"]) == (18, 0)


@pytest.mark.slow
@pytest.mark.parametrize("stamp", ["{}", "run {}"])
def test_following_one_row_splits_no_others_even_if_all_change(stamp) -> None:
    twins = Twins()
    for number in range(4):
        seen = stamp.format(number)
        rows = [f'{n},"item {n}, large",{number // 2},{n * number},{seen}|' for n in range(500)]
        Random(number).shuffle(rows)
        parents = [f"c{number - 1}"] if number else []
        commit(twins, f"c{number}", parents, "id,name,price,stock,seen|" + "".join(rows))
    replica, tip = twins.repository, twins.oids["c3"]
    with counted_calls() as calls:
        changes = list(value_history(replica, tip, "t.csv", "/123/price"))
        [(_, _, blamed)] = blame_values(replica, "t.csv", "/123/name", tip)
    assert [twins.name_of(change.commit) for change in changes] == ["c2", "c0"]
    assert twins.name_of(blamed.commit) == "c0"
    assert calls["cells_of"] < 100


def test_the_history_of_a_row_follows_its_name_if_its_key_is_a_rank() -> None:
    twins = Twins()
    commit(twins, "c0", [], "rank,name,team,born|1,Ann,red,1990|2,Bob,red,1985|3,Cy,red,1970|")
    commit(twins, "c1", ["c0"], "rank,name,team,born|1,Bob,red,1985|2,Ann,red,1990|3,Cy,red,1970|")
    [change] = value_history(twins.repository, twins.oids["c1"], "t.csv", "/1/name")
    assert (change.pointer, change.after) == ("/2/name", "Bob")


def test_a_row_that_keeps_its_rank_and_its_name_is_the_same_although_most_cells_change() -> None:
    twins, header = Twins(), "rank,name,games,goals,points|"
    commit(twins, "c0", [], header + "1,Ann,5,30,90|2,Bob,6,20,80|3,Cy,7,10,70|")
    commit(twins, "c1", ["c0"], header + "1,Ann,8,33,99|2,Cy,7,10,70|3,Bob,6,20,60|")
    assert writers(twins, "c1")["/1/name"] == writers(twins, "c1", "/1")["/1/name"] == "c0"


def test_a_row_whose_key_has_lost_a_zero_is_not_taken_for_the_one_that_had_this_key() -> None:
    twins = Twins()
    commit(twins, "c0", [], "id,qty|07,1|7,2|8,3|")
    commit(twins, "c1", ["c0"], "id,qty|7,1|8,3|")
    assert writers(twins, "c1", "/7/qty") == {"/7/qty": "c0"}


@pytest.mark.parametrize("seed", sweep(range(150), quick=5))
def test_any_text_can_be_blamed_and_one_row_gets_the_same_answer_as_all(seed: int) -> None:
    rng, twins = Random(seed), Twins()
    pieces = ["a", "b", "1", "2", ",", ",", ",", "|", "|", '"', ";", "\r|", "#", "\ufeff", " "]
    text = rng.choice(["", "id,n|", BASE, "Title||" + BASE])
    has_quotes = False
    for number in range(5):
        start = rng.randint(0, len(text))
        added = "".join(rng.choices(pieces, k=rng.randint(0, 6)))
        text = text[:start] + added + text[start + rng.choice([0, 1, 5, 50]) :]
        commit(twins, f"c{number}", [f"c{number - 1}"] if number else [], text)
        has_quotes = has_quotes or '"' in text
    replica, tip = twins.repository, twins.oids["c4"]
    for number, line in enumerate(blame_table(replica, "t.csv", tip), start=1):
        alone = blame_table(replica, "t.csv", tip, numbers=range(number, number + 1))
        assert alone == [line] or has_quotes  # A stray one can make a row a part of a cell.
    for pointer, value, _ in blame_values(replica, "t.csv", "", tip):
        latest, *_ = value_history(replica, tip, "t.csv", pointer)
        assert latest.after == value or has_quotes


PRICES = "sku,price,count,town|A,1.50,14,Düren|B,2.25,20,Köln|"
SAVED = {
    "semicolons": ("sku;price;count;town|A;1,50;14;Düren|B;2,25;20;Köln|", "utf-8"),
    "without zeros": ("sku;price;count;town\r|A;1,5;14;Düren\r|B;2,25;20;Köln\r|", "utf-8"),
    "with a BOM": ("sku;price;count;town|A;1,50;14;Düren|B;2,25;20;Köln|", "utf-8-sig"),
    "quoted commas": ('sku,price,count,town|A,"1,50",14,Düren|B,"2,25",20,Köln|', "utf-8"),
    "pandas": ("sku,price,count,town|A,1.50,14.0,Düren|B,2.25,20.0,Köln|", "utf-8"),
    "Windows": (PRICES, "cp1252"),
    "Macintosh": (PRICES, "mac_roman"),
    "all at once": ("sku;price;count;town|B;2,25;20;Köln|A;1,5;14;Düren|", "cp1252"),
}


def logged(twins: Twins, name: str, pointer: str) -> list[str]:
    changes = value_history(twins.repository, twins.oids[name], "t.csv", pointer)
    return [twins.name_of(change.commit) for change in changes]


def test_a_column_in_the_position_of_a_removed_one_has_no_history() -> None:
    twins = Twins()
    commit(twins, "old", [], BASE)
    commit(twins, "new", ["old"], "id,name,price|a,ash,7|b,box,2|c,elm,9|")
    assert logged(twins, "new", "/a/price") == logged(twins, "new", "/b/price") == ["new"]
    assert set(writers(twins, "new", "/*/price").values()) == {"new"}
    assert set(writers(twins, "new", "/*/name").values()) == {"old"}


def test_a_row_keeps_its_history_if_its_key_is_respelled() -> None:
    twins = Twins()
    commit(twins, "old", [], "day,n|2020-04-01,1|2020-04-02,2|")
    commit(twins, "new", ["old"], "day,n|02.04.2020,5|01.04.2020,1|")
    assert logged(twins, "new", "/02.04.2020/n") == ["new", "old"]


@pytest.mark.parametrize("how", SAVED)
def test_saving_a_table_in_another_form_writes_no_cell(how: str) -> None:
    text, encoding = SAVED[how]
    twins = Twins()
    commit(twins, "old", [], PRICES)
    twins.commit("save", ["old"], {"t.csv": text.replace("|", "\n").encode(encoding)})
    assert set(writers(twins, "save").values()) == {"old"}
    for pointer in ("/A", "/A/price", "/A/count", "/A/town"):
        assert logged(twins, "save", pointer) == ["old"]
    assert set(logged(twins, "save", "/*")) == {"old"}


def test_saving_a_table_as_utf_16_and_back_writes_no_cell() -> None:
    twins = Twins()
    commit(twins, "old", [], PRICES)
    twins.commit("save", ["old"], {"t.csv": PRICES.replace("|", "\n").encode("utf-16")})
    commit(twins, "back", ["save"], PRICES)
    assert set(writers(twins, "back").values()) == {"old"}
    assert logged(twins, "back", "/A/price") == ["old"]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (PRICES, "sku;price;count;town|A;1,95;14;Düren|B;2,25;20;Köln|"),
        ("sku,price|A,1.200|B,2.5|", 'sku,price|A,"1,200"|B,2.5|'),
        ("sku,price|A,008|B,012|", "sku,price|A,8|B,12|"),  # You need this commit to revert it.
    ],
)
def test_an_edit_or_damage_during_a_save_has_a_writer(old: str, new: str) -> None:
    twins = Twins()
    commit(twins, "old", [], old)
    commit(twins, "new", ["old"], new)
    assert writers(twins, "new", "/A/price") == {"/A/price": "new"}
    assert logged(twins, "new", "/A/price") == ["new", "old"]


@pytest.mark.parametrize(
    ("title", "rows", "totals"), [("sku", 3, 1), ("item", 3, 1), ("item", 40, 1), ("sku", 6, 3)]
)
def test_a_row_without_a_key_hides_no_other_history(title: str, rows: int, totals: int) -> None:
    table = f"{title},name,price|" + "".join(f"K{n},part {n},5|" for n in range(rows))
    twins = Twins()
    commit(twins, "old", [], table)
    commit(twins, "edit", ["old"], table := table.replace("1,5", "1,6"))
    commit(twins, "total", ["edit"], table + "".join(f",Total {n},9|" for n in range(totals)))
    assert logged(twins, "total", "/K1/price") == ["edit", "old"]
    assert writers(twins, "total", "/K1/price") == {"/K1/price": "edit"}


def test_a_star_selects_the_cells_of_some_rows_and_columns() -> None:
    twins = Twins()
    commit(twins, "old", [], BASE)
    commit(twins, "new", ["old"], BASE.replace("2", "5"))
    assert writers(twins, "new", "/*/qty") == {"/a/qty": "old", "/b/qty": "new", "/c/qty": "old"}
    assert writers(twins, "new", "/b/*") == {"/b/id": "old", "/b/name": "old", "/b/qty": "new"}
    assert writers(twins, "new", "/c*/n*") == {"/c/name": "old"}
    for pointer in ("/*/colour", "/z*", "/*/qty/*"):
        with pytest.raises(PathUnknown, match="has nothing at"):
            writers(twins, "new", pointer)


def test_a_merge_that_discards_an_edit_is_in_the_history() -> None:
    twins = Twins()
    commit(twins, "base", [], BASE)
    commit(twins, "edit", ["base"], BASE.replace("1", "4"))
    commit(twins, "other", ["base"], BASE.replace("2", "5"))
    commit(twins, "merge", ["other", "edit"], BASE.replace("2", "5"))
    assert logged(twins, "merge", "/a/qty") == ["merge", "edit", "base"]
    assert logged(twins, "merge", "/b/qty") == ["other", "base"]
