"""A conflict about the columns or the order of a table is one question, beside those of its rows.

Ann removes the column `bin`, while Bob adds a product with a bin. In these tables, a space ends a
row.
"""

import json
import re
from itertools import product
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

KEY = 'version = 1\n[[file]]\npath = "t.csv"\n[[file.place]]\npointer = ""\nidentity = "sku"\n'
BASE = "sku,price,bin bolt,10,A nut,20,B rod,30,C"
DROPPED = "sku,price bolt,10 nut,21 rod,30"
ADDED = "sku,price,bin bolt,10,A nut,22,B rod,33,C pin,40,D"

with_and_without_key = pytest.mark.parametrize("rules", [KEY, ""], ids=["key", "no key"])


def table(rows: str) -> dict[str, str]:
    return {"t.csv": f"{rows} ".replace(" ", "\n")}


def rows_of(person: Terminal) -> str:
    return " ".join(person.read("t.csv").split())


def team(folder: Path, base: str, rules: str = "") -> list[Terminal]:
    """Return Ann, Bob and Cid, whose clones share a hub."""
    hub = Terminal.init(folder / "hub")
    hub.commit("Start", table(base) | ({".pyvcs.toml": rules} if rules else {}))
    people = [Terminal(folder / name) for name in ("ann", "bob", "cid")]
    for person, name in zip(people, ("Ann", "Bob", "Cid"), strict=True):
        person.run("clone", "../hub", ".")
        person.environ["PYVCS_AUTHOR_NAME"] = name
    return people


def share(*people: Terminal) -> None:
    for person in (*people, *people):
        person.run("watch", "--once", check=False)


def in_conflict(folder: Path, *versions: str, rules: str = "") -> list[Terminal]:
    """Let Ann's and Bob's versions meet. Cid hasn't received them yet."""
    base, by_ann, by_bob = versions or (BASE, DROPPED, ADDED)
    ann, bob, cid = team(folder, base, rules)
    ann.commit("Hers", table(by_ann))
    bob.commit("His", table(by_bob))
    share(ann, bob)
    return [ann, bob, cid]


def messages(person: Terminal) -> dict[str, str]:
    conflicts = json.loads(person.run("conflicts", "--json", check=False).out)
    return {conflict["id"]: conflict["message"] for conflict in conflicts}


def take(person: Terminal, words: str, side: str) -> str:
    [conflict] = (each for each, message in messages(person).items() if words in message)
    return person.run("resolve", "--id", conflict, side).out


@pytest.mark.slow
@with_and_without_key
@pytest.mark.parametrize("first", ["column", "price"])
@pytest.mark.parametrize(("column", "price"), list(product(["--ours", "--theirs"], repeat=2)))
def test_a_dropped_column_and_a_disputed_price_have_their_own_answers(
    tmp_path: Path, rules: str, first: str, column: str, price: str
) -> None:
    ann, *_ = in_conflict(tmp_path, rules=rules)
    answers = [("removed 'bin'", column), ("the same row", price)]
    for words, side in answers if first == "column" else answers[::-1]:
        take(ann, words, side)
    expected = ADDED.replace("22", "21") if price == "--ours" else ADDED
    if column == "--ours":
        expected = " ".join(row.rpartition(",")[0] for row in expected.split())
    assert (rows_of(ann), messages(ann)) == (expected, {})


@pytest.mark.slow
def test_after_a_pull_the_row_gets_markers_and_the_column_a_sentence(tmp_path: Path) -> None:
    ann, bob, _ = team(tmp_path, BASE)
    bob.commit("His", table(ADDED))
    share(bob)
    ann.commit("Hers", table(DROPPED))
    ann.run("pull", check=False)
    assert sorted(messages(ann).values()) == [
        "Ann and Bob both changed the same row in t.csv",
        (
            "Ann removed 'bin' from t.csv or replaced it, but Bob wrote in, renamed or moved"
            " that column; keep it, or lose its values"
        ),
    ]
    assert ann.read("t.csv").startswith("sku,price,bin\nbolt,10,A\n<<<<<<<")
    ann.write("t.csv", table(ADDED)["t.csv"])  # She takes Bob's price in an editor.
    refusal = ann.run("commit", "-m", "Merge", check=False).err
    [takes_hers] = re.findall("`([^`]*)` takes yours", refusal)
    ann.type_line(takes_hers)
    ann.run("commit", "-m", "Merge")
    assert (rows_of(ann), messages(ann)) == ("sku,price bolt,10 nut,22 rod,33 pin,40", {})


@pytest.mark.slow
@with_and_without_key
@pytest.mark.parametrize("side", ["--ours", "--theirs"])
@pytest.mark.parametrize(
    "edited",
    [
        "sku,price,bin bolt,10,A rod,30,C pin,40,D cap,50,E",
        "sku,price,bin bolt,10,A cap,50,E rod,30,C pin,40,D",
        "sku,price,bin cap,50,E tap,60,F",
        "sku,price,bin pin,41,D rod,30,Z nut,20,B bolt,10,A",
    ],
    ids=["deleted and added", "replaced", "all replaced", "sorted and edited"],
)
def test_either_side_fits_after_rows_have_changed(
    tmp_path: Path, rules: str, side: str, edited: str
) -> None:
    versions = BASE, DROPPED.replace("21", "20"), f"{BASE} pin,40,D"
    ann, bob, _ = in_conflict(tmp_path, *versions, rules=rules)
    bob.commit("Later", table(edited))
    share(bob, ann)
    ann.run("resolve", "t.csv", side)
    without_bins = " ".join(row.rpartition(",")[0] for row in edited.split())
    assert rows_of(ann) == (without_bins if side == "--ours" else edited)


@pytest.mark.slow
@with_and_without_key
def test_a_third_person_merges_past_both_conflicts(tmp_path: Path, rules: str) -> None:
    ann, bob, cid = in_conflict(tmp_path, rules=rules)
    cid.commit("Offline", table("sku,price,bin nut,20,Z rod,30,C cap,50,E"))
    share(cid, ann, bob)
    assert rows_of(ann) == rows_of(bob) == rows_of(cid)
    assert len(messages(ann)) == 2
    take(ann, "the same row", "--ours")
    take(ann, "removed 'bin'", "--theirs")
    assert sorted(rows_of(ann).split()[1:]) == ["cap,50,E", "nut,21,Z", "pin,40,D", "rod,33,C"]


@pytest.mark.slow
def test_a_value_that_was_written_in_the_column_since_is_listed(tmp_path: Path) -> None:
    ann, *_ = in_conflict(tmp_path)
    ann.commit("Later", table(rows_of(ann).replace("bolt,10,A", "bolt,10,Z")))
    assert "~ bolt bin: A -> Z" in ann.run("conflicts", check=False).out


LAYOUTS = {
    "removed 'bin'": (BASE, DROPPED.replace("21", "20"), f"{BASE} pin,40,D"),
    "moved columns": (
        "sku,a,b,c nut,1,2,3 rod,4,5,6",
        "sku,b,c,a nut,2,3,1 rod,5,6,4",
        "a,sku,b,c 1,nut,2,3 4,rod,5,6",
    ),
    "moved rows": (
        "sku,n ash,1 box,2 elm,3 fir,4 oak,5",
        "sku,n box,2 elm,3 fir,4 oak,5 ash,1",
        "sku,n box,2 elm,3 ash,1 fir,4 oak,5",
    ),
}


@pytest.mark.slow
@with_and_without_key
@pytest.mark.parametrize("words", LAYOUTS)
def test_opposite_answers_open_the_question_again(tmp_path: Path, rules: str, words: str) -> None:
    ann, bob, _ = in_conflict(tmp_path, *LAYOUTS[words], rules=rules)
    for person in (ann, bob):
        take(person, words, "--ours")
        person.run("commit", "-m", "Mine")
    share(ann, bob)
    [message] = messages(ann).values()
    assert words in message
    take(bob, words, "--ours")
    assert rows_of(bob) == LAYOUTS[words][2]


@pytest.mark.slow
@with_and_without_key
@pytest.mark.parametrize("words", LAYOUTS)
def test_equal_answers_close_it_despite_other_edits(tmp_path: Path, rules: str, words: str) -> None:
    ann, bob, _ = in_conflict(tmp_path, *LAYOUTS[words], rules=rules)
    take(ann, words, "--theirs")
    take(bob, words, "--ours")
    edited = LAYOUTS[words][2].replace("2", "7")
    ann.commit("Agreed", table(edited))
    bob.run("commit", "-m", "Mine")
    share(ann, bob)
    assert (rows_of(bob), messages(bob)) == (edited, {})


@pytest.mark.slow
@with_and_without_key
def test_an_order_is_applied_to_the_rows_that_are_there_now(tmp_path: Path, rules: str) -> None:
    for side, order in (
        ("--ours", "box,7 elm,3 oak,5 ash,1"),
        ("--theirs", "box,7 elm,3 ash,1 oak,5"),
    ):
        ann, *_ = in_conflict(tmp_path / side, *LAYOUTS["moved rows"], rules=rules)
        ann.commit("Later", table(rows_of(ann).replace("box,2", "box,7").replace(" fir,4", "")))
        ann.run("resolve", "t.csv", side)
        assert rows_of(ann) == f"sku,n {order}"


@pytest.mark.slow
@with_and_without_key
def test_a_move_conflicts_with_a_deletion_while_another_row_is_open(
    tmp_path: Path, rules: str
) -> None:
    base = "sku,n ash,1 box,2 elm,3 fir,4 oak,5"
    ann, bob, _ = in_conflict(tmp_path, base, f"{base}0", f"{base}1", rules=rules)
    without_ash = rows_of(ann).replace(" ash,1", "")
    ann.commit("Move", table(f"{without_ash} ash,1"))
    bob.commit("Delete", table(without_ash))
    share(ann, bob)
    ann.run("resolve", "t.csv", "--identity", "sku", check=False)  # No key settles that.
    take(ann, "Ann moved a row in t.csv, but Bob deleted it", "--ours")
    assert rows_of(ann) == f"{without_ash} ash,1"
