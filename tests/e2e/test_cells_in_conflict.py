"""Conflicts in the cells of a table, from the merge to their resolution. `|` ends a line."""

import re
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

RULES = 'version = 1\n[[file]]\npath = "t.csv"\n[[file.place]]\npointer = ""\nidentity = "id"\n'
BASE = "id,name,price|a,ash,1|b,box,2|c,elm,3|"


def commit(person: Terminal, table: str) -> None:
    person.commit("edit", {"t.csv": table.replace("|", "\n")}, check=False)


def table_of(person: Terminal) -> str:
    return person.read("t.csv").replace("\n", "|")


def in_conflict(
    folder: Path, *, anns: str, bobs: str, rules: str = RULES
) -> tuple[Terminal, Terminal]:
    """Return Ann and Bob, after he has pulled her table and committed the open conflict."""
    ann = Terminal.init(folder / "ann")
    ann.commit("base", {"t.csv": BASE.replace("|", "\n"), ".pyvcs.toml": rules})
    ann.run("clone", ".", "../bob")
    bob = Terminal(folder / "bob")
    for person, table in ((ann, anns), (bob, bobs)):
        person.run("config", "sync.conflicts", "continue")
        commit(person, table)
    assert bob.run("sync", "--pull", check=False).code == 1
    return ann, bob


def test_a_conflict_stays_with_its_cell_through_later_merges(tmp_path: Path) -> None:
    ann, bob = in_conflict(tmp_path, anns=BASE.replace("1", "8"), bobs=BASE.replace("1", "7"))
    commit(bob, table_of(bob).replace("box", "Box"))  # Otherwise, the next merge starts afresh.
    commit(ann, "id,bin,name,price|d,,fir,4|c,,elm,3|b,,box,2|a,top,Ash,8|")
    bob.run("sync", "--pull", check=False)
    bob.run("resolve", "t.csv", "--ours")
    assert table_of(bob) == "id,bin,name,price|d,,fir,4|c,,elm,3|b,,Box,2|a,top,Ash,7|"


def test_a_side_fits_after_your_own_later_edits(tmp_path: Path) -> None:
    _, bob = in_conflict(tmp_path, anns=BASE.replace("1", "8"), bobs=BASE.replace("1", "7"))
    commit(bob, "id,name,cost,bin|c,elm,3,|b,box,2,|a,Ash,8,top")
    bob.run("resolve", "t.csv", "--ours")
    assert table_of(bob) == "id,name,cost,bin|c,elm,3,|b,box,2,|a,Ash,7,top"


def with_blocks(person: Terminal) -> str:
    """Return the table with each block of conflict markers shortened to `[ours/base/theirs]`."""
    block = r"<{7} .*?\n(.*?)\|{7} .*?\n(.*?)'={7} .*?\n(.*?)>{7} .*?\n"
    return re.sub(block, r"[\1/\2/\3]", person.read("t.csv"), flags=re.DOTALL).replace("\n", "|")


@pytest.mark.parametrize("rules", [RULES, "version = 1"], ids=["key", "no key"])
@pytest.mark.parametrize("end", ["|", ""], ids=["final newline", "none"])
def test_markers_follow_a_sorted_row(tmp_path: Path, rules: str, end: str) -> None:
    anns, bobs = BASE.replace("1", "8"), BASE.replace("1", "7")
    _, bob = in_conflict(tmp_path, anns=anns, bobs=bobs, rules=rules)
    commit(bob, f"id,name,price|c,elm,3|b,box,2|a,ash,8{end}")
    bob.run("merge", check=False)
    assert with_blocks(bob) == "id,name,price|c,elm,3|b,box,2|[a,ash,7|/a,ash,1|/a,ash,8|]"
    bob.write("t.csv", bob.read("t.csv").replace("box", "Box"))
    bob.run("resolve", "t.csv", "--ours")
    assert table_of(bob) == f"id,name,price|c,elm,3|b,Box,2|a,ash,7{end}"


@pytest.mark.parametrize("rules", [RULES, "version = 1"], ids=["key", "no key"])
def test_markers_do_not_show_an_adjacent_row_whose_deletion_you_took(
    tmp_path: Path, rules: str
) -> None:
    anns, bobs = "id,name,price|a,ash,8|b,box,8|c,elm,3|", "id,name,price|b,box,7|c,elm,3|"
    _, bob = in_conflict(tmp_path, anns=anns, bobs=bobs, rules=rules)
    bob.run("merge", check=False)
    first_id = re.findall(r"\[conflict (\w+)\]", bob.read("t.csv"))[0]
    bob.run("resolve", "t.csv", "--id", first_id, "--ours")
    assert with_blocks(bob) == "id,name,price|[b,box,7|/b,box,2|/b,box,8|]c,elm,3|"


@pytest.mark.parametrize("rules", [RULES, "version = 1"], ids=["key", "no key"])
def test_an_edited_row_has_its_own_markers_beside_another_conflict(
    tmp_path: Path, rules: str
) -> None:
    anns, bobs = re.sub("[13]", "8", BASE), re.sub("[13]", "7", BASE)
    _, bob = in_conflict(tmp_path, anns=anns, bobs=bobs, rules=rules)
    commit(bob, "id,name,price|b,box,2|c,elm,9|a,ash,8|")
    bob.run("merge", check=False)
    assert with_blocks(bob).endswith("2|[c,elm,7|/c,elm,3|/c,elm,9|][a,ash,7|/a,ash,1|/a,ash,8|]")


def test_markers_offer_no_row_under_the_wrong_header(tmp_path: Path) -> None:
    anns, bobs = BASE.replace("2", "8"), BASE.replace("2", "7")
    _, bob = in_conflict(tmp_path, anns=anns, bobs=bobs, rules="version = 1")
    commit(bob, "id,price,name|a,1,ash|b,8,box|c,3,elm|")
    bob.run("merge", check=False)
    assert table_of(bob) == "id,price,name|a,1,ash|b,8,box|c,3,elm|"
    bob.run("resolve", "t.csv", "--ours")
    assert table_of(bob) == "id,price,name|a,1,ash|b,7,box|c,3,elm|"


def test_an_arriving_side_is_yours_although_it_has_their_other_cells(tmp_path: Path) -> None:
    ann, _ = in_conflict(tmp_path, anns=BASE.replace("1", "7"), bobs=BASE.replace("ash,1", "Ash,8"))
    ann.run("sync", "--pull", "../bob", check=False)
    ann.run("resolve", "t.csv", "--ours")
    assert table_of(ann) == BASE.replace("ash,1", "Ash,7")


@pytest.mark.parametrize("anns", ["d,fir,4|", "d,fir,4|d,yew,6|"])
def test_both_repeats_no_key(tmp_path: Path, anns: str) -> None:
    _, bob = in_conflict(tmp_path, anns=BASE + anns, bobs=BASE + "d,oak,5|")
    assert "--both" not in bob.run("conflicts", check=False).out
    assert "repeat a key" in bob.run("resolve", "t.csv", "--both", check=False).err


@pytest.mark.parametrize(
    ("table", "reason"),
    [
        (BASE.replace("id", "code"), "no column 'id'"),
        (BASE.replace("id,name", "name,id"), "moved names without their cells"),
    ],
)
def test_you_learn_why_the_key_did_not_apply(tmp_path: Path, table: str, reason: str) -> None:
    _, bob = in_conflict(tmp_path, anns=table, bobs=BASE.replace("3", "4"))
    assert reason in bob.run("conflicts", check=False).err


NEW_COLUMNS = {
    "added": "id,name,price,bin|a,ash,%s,top|b,box,2,low|c,elm,3,|",
    "added in front": "bin,id,name,price|top,a,ash,%s|top,b,box,2|,c,elm,3|",
    "removed": "id,price|a,%s|b,2|c,3|",
    "moved": "id,price,name|a,%s,ash|b,2,box|c,3,elm|",
    "replaced": "id,bin,price|a,top,%s|b,top,2|c,,3|",
    "renamed": "id,tree,price|a,ash,%s|b,box,2|c,elm,3|",
}


@pytest.mark.parametrize("change", NEW_COLUMNS)
@pytest.mark.parametrize("when", ["with their side", "in a later merge", "in your own commit"])
@pytest.mark.parametrize(("side", "price"), [("--ours", "7"), ("--theirs", "8")])
def test_without_a_declared_key_each_side_keeps_a_change_of_the_columns(
    tmp_path: Path, change: str, when: str, side: str, price: str
) -> None:
    changed = NEW_COLUMNS[change]
    anns = changed % 8 if when == "with their side" else BASE.replace("1", "8")
    ann, bob = in_conflict(tmp_path, anns=anns, bobs=BASE.replace("1", "7"), rules="version = 1")
    if when == "in a later merge":
        bob.commit("Keep the next merge from starting afresh", {"a.txt": ""}, check=False)
        commit(ann, changed % 8)
        bob.run("sync", "--pull", check=False)
    elif when == "in your own commit":
        commit(bob, changed % 8)
    bob.run("resolve", "t.csv", side)
    assert table_of(bob) == changed % price


def test_a_side_is_refused_once_its_column_is_gone(tmp_path: Path) -> None:
    anns, bobs = BASE.replace("1", "8"), BASE.replace("1", "7")
    _, bob = in_conflict(tmp_path, anns=anns, bobs=bobs, rules="version = 1")
    commit(bob, "id,name|a,ash|b,box|c,elm|")
    assert bob.run("resolve", "t.csv", "--ours", check=False).code == 1
    assert table_of(bob) == "id,name|a,ash|b,box|c,elm|"


@pytest.mark.parametrize("rules", [RULES, "version = 1"], ids=["declared", "guessed"])
@pytest.mark.parametrize("side", ["--ours", "--theirs"])
def test_a_row_that_you_append_gets_the_columns_of_the_side_that_you_take(
    tmp_path: Path, side: str, rules: str
) -> None:
    # She has removed the column that he edits.
    bobs, anns = "id,price,name|a,7,ash|b,2,box|c,3,elm|", "id,name|a,ash|b,box|c,elm|"
    _, bob = in_conflict(tmp_path, anns=anns, bobs=bobs, rules=rules)
    commit(bob, table_of(bob) + ("d,,fir|" if table_of(bob) == bobs else "d,fir|"))
    bob.run("resolve", "t.csv", side)
    assert table_of(bob) == (bobs + "d,,fir|" if side == "--ours" else anns + "d,fir|")


def test_an_arriving_side_is_yours_although_it_has_their_new_column(tmp_path: Path) -> None:
    wider = NEW_COLUMNS["added"]
    ann, _ = in_conflict(tmp_path, anns=BASE.replace("1", "7"), bobs=wider % 8, rules="version = 1")
    ann.run("sync", "--pull", "../bob", check=False)
    ann.run("resolve", "t.csv", "--ours")
    assert table_of(ann) == wider % 7


@pytest.mark.parametrize("rules", [RULES, "version = 1"], ids=["declared", "guessed"])
def test_conflicts_names_the_cell(tmp_path: Path, rules: str) -> None:
    anns, bobs = BASE.replace("ash,1", "Ash,8"), BASE.replace("1", "7")
    _, bob = in_conflict(tmp_path, anns=anns, bobs=bobs, rules=rules)
    listed = bob.run("conflicts", check=False).out
    assert "~ a price: 1 -> 7" in listed
    assert "~ a name: ash -> Ash" not in listed  # Both sides have it.


def test_a_side_never_goes_into_a_new_column_at_the_position_of_its_own(tmp_path: Path) -> None:
    _, bob = in_conflict(tmp_path, anns=BASE.replace("1", "8"), bobs=BASE.replace("1", ""))
    later = "id,name,note,cost|a,ash,,8|b,box,,2|c,elm,,3|"
    commit(bob, later)
    bob.run("resolve", "t.csv", "--theirs", check=False)
    assert table_of(bob) == later


@pytest.mark.parametrize("rules", [RULES, "version = 1"], ids=["key", "no key"])
@pytest.mark.parametrize(("side", "price"), [("--ours", "7"), ("--theirs", "8")])
def test_a_side_fits_after_a_spreadsheet_has_saved_the_table(
    tmp_path: Path, rules: str, side: str, price: str
) -> None:
    anns, bobs = BASE.replace("1", "8"), BASE.replace("1", "7")
    _, bob = in_conflict(tmp_path, anns=anns, bobs=bobs, rules=rules)
    commit(bob, re.sub("[a-z]+", r'"\g<0>"', table_of(bob)).replace("|", "\r|"))
    bob.run("resolve", "t.csv", side)
    result = (tmp_path / "bob/t.csv").read_bytes().decode()
    assert result.replace('"', "") == BASE.replace("1", price).replace("|", "\r\n")


@pytest.mark.parametrize("later", ["id,name,price|a,Ash,7|", "id,name,price,bin|a,ash,7,top|"])
def test_taking_a_deletion_drops_no_later_edit(tmp_path: Path, later: str) -> None:
    _, bob = in_conflict(tmp_path, anns=BASE.replace("a,ash,1|", ""), bobs=BASE.replace("1", "7"))
    commit(bob, later)
    assert bob.run("resolve", "t.csv", "--theirs", check=False).code == 1
    assert table_of(bob) == later


def test_the_hint_for_a_review_keeps_both_changes(tmp_path: Path) -> None:
    renamed = BASE.replace("id", "code")
    _, bob = in_conflict(tmp_path, anns=renamed, bobs=BASE + "d,fir,4|")
    assert "then run `pyvcs resolve t.csv`" in bob.run("merge", check=False).err
    bob.run("resolve", "t.csv")
    assert table_of(bob) == renamed + "d,fir,4|"


@pytest.mark.parametrize("rules", [RULES, "version = 1"], ids=["key", "no key"])
def test_taking_the_base_drops_no_later_edit(tmp_path: Path, rules: str) -> None:
    anns, bobs = BASE.replace("ash,1", "Ash,8"), BASE.replace("1", "7")
    _, bob = in_conflict(tmp_path, anns=anns, bobs=bobs, rules=rules)
    commit(bob, table_of(bob).replace("Ash", "oak"))
    assert bob.run("resolve", "t.csv", "--base", check=False).code == 1
    assert "a,oak," in table_of(bob)


@pytest.mark.parametrize("side", ["--ours", "--theirs"])
@pytest.mark.parametrize("bobs", ["c,fir,3|d,oak,4|e,yew,5|", "x,elm,3|"], ids=["hidden", "shown"])
def test_a_side_that_is_older_than_the_key_fits_after_a_sort(
    tmp_path: Path, bobs: str, side: str
) -> None:
    by_lines = 'version = 1\n[[file]]\npath = "t.csv"\ndriver = "text"\n'
    anns, bobs = BASE.replace("elm,3|", "ivy,3|f,bay,6|"), BASE.replace("c,elm,3|", bobs)
    ann, bob = in_conflict(tmp_path, anns=anns, bobs=bobs, rules=by_lines)
    bob.commit("declare the key", {".pyvcs.toml": RULES}, check=False)
    header, *rows, _ = table_of(bob).split("|")
    commit(bob, "|".join([header, *reversed(rows), ""]))
    commit(ann, anns.replace("ash", "Ash"))
    bob.run("sync", "--pull", check=False)
    bob.run("resolve", "t.csv", side, "--force")  # It drops the other side's new rows.
    expected = (bobs if side == "--ours" else anns).replace("ash", "Ash")
    assert sorted(table_of(bob).split("|")) == sorted(expected.split("|"))
