"""Each kind of assumption has its place, rules that confirm it, and rules that ask instead."""

import json
from dataclasses import dataclass
from typing import Any, get_args

import pytest

from pyvcs.merge import Assumption, Merged, merge_file, merge_json
from pyvcs.merge.assumptions import AssumptionKind
from pyvcs.merge.display.assumption_text import assumed_line

type Rules = dict[str, dict[str, Any]]

APPENDED: Rules = {"": {"order": "appended"}}
FREE: Rules = {"": {"order": "free"}}
SORTED: Rules = {"": {"order": "sorted"}}
BY_ID: Rules = {"": {"identity": "id"}}
ORDERED: Rules = {"": {"ordered": True}}
WHOLE_ITEMS: Rules = {"/*": {"whole": True}}


@dataclass(frozen=True)
class Example:
    """Base, ours and theirs, what their merge assumes, and the rules besides `strict` about it."""

    name: str
    texts: tuple[str, str, str]
    assumed: Assumption
    confirmed_by: tuple[Rules, ...] = ()
    asked_by: tuple[Rules, ...] = ()
    rules: Rules | None = None
    also: tuple[Assumption, ...] = ()

    def merge(self, rules: Rules | None = None, *, strict: bool = False) -> Merged[bytes]:
        base, ours, theirs = (f"{text}\n".replace("|", "\n").encode() for text in self.texts)
        return merge_file(
            self.name, base=base, ours=ours, theirs=theirs, rules=rules or self.rules, strict=strict
        )


def values(*versions: Any) -> tuple[str, str, str]:
    base, ours, theirs = map(json.dumps, versions)
    return base, ours, theirs


TEA = {"sku": "tea", "title": "Green tea", "price": 3, "stock": 5}
TEA_LINES = "- sku: tea|  price: 3|  title: Green tea|  stock: 5"
LOG, DENY, ALLOW = ({"id": word} for word in ("log", "deny", "allow"))
BILLS = "id,sum,by|p1,10,ann|p2,25,bob"
NEW_ROWS = BILLS, BILLS + "|p3,40,cy", BILLS + "|p4,7,di"

EXAMPLES = {
    "two new strings": Example(
        "a.json",
        values(["log"], ["log", "deny"], ["log", "allow"]),
        Assumption("order-of-new-items", "/1"),
        (APPENDED, FREE, SORTED),
        (ORDERED,),
    ),
    "two new records with ids": Example(
        "a.json",
        values([LOG], [LOG, DENY], [LOG, ALLOW]),
        Assumption("order-of-new-items", "/1"),
        (APPENDED, FREE),
        (ORDERED,),
        rules=BY_ID,
    ),
    "two new JSON lines": Example(
        "a.jsonl",
        ('{"id": "log"}', '{"id": "log"}|{"id": "deny"}', '{"id": "log"}|{"id": "allow"}'),
        Assumption("order-of-new-items", "/1"),
        (APPENDED, FREE),
        (ORDERED,),
    ),
    "a string beside a removed one": Example(
        "a.json",
        values(["read", "write"], ["read"], ["read", "write", "admin"]),
        Assumption("independent-neighbours", "/1"),
        (APPENDED, FREE, SORTED),
        (ORDERED,),
    ),
    "a sorted string is deleted": Example(
        "a.json",
        values(["c", "a", "b"], ["a", "b", "c"], ["a", "b"]),
        Assumption("moved-items", ""),  # The item is gone.
        (FREE, SORTED),
        (ORDERED,),
    ),
    "a moved string that stays": Example(
        "a.json",
        values(list("abcd"), list("acdb"), list("abcde")),
        Assumption("moved-items", "/3"),
    ),
    **{
        f"two replacements, {rules['']['order']}": Example(
            "a.json",
            values([LOG], [DENY], [ALLOW]),
            Assumption("independent-replacements", "/0"),
            also=(Assumption("independent-replacements", "/1"),),
            rules={"": rules[""] | BY_ID[""]},
        )
        for rules in (APPENDED, FREE, SORTED)
    },
    "a record without an id": Example(
        "a.json",
        values([TEA], [TEA | {"price": 4}], [TEA | {"stock": 9}]),
        Assumption("same-record-by-values", "/0"),
        ({"": {"identity": "sku"}},),
        (WHOLE_ITEMS,),
    ),
    "a record whose lines merge": Example(
        "a.yaml",
        (TEA_LINES, TEA_LINES.replace("3", "4"), TEA_LINES.replace("5", "9")),
        Assumption("same-record-by-lines", "/0"),
        ({"": {"identity": "sku"}},),
        (WHOLE_ITEMS,),
    ),
    "a record with an id": Example(
        "a.json",
        values([LOG], [LOG | {"port": 80}], [LOG | {"level": 2}]),
        Assumption("same-record-by-id", "/0"),
        (BY_ID,),
        (WHOLE_ITEMS,),
    ),
    "a new record without a new field that is empty": Example(
        "a.json",
        values([LOG, DENY], [LOG | {"to": []}, DENY | {"to": None}], [LOG, DENY, ALLOW]),
        Assumption("entry-without-new-field", "/2", column="to"),
    ),
    **{
        f"a new row without a new column, {name}": Example(
            "a.csv",
            (BILLS, BILLS + "|p3,40,cy", "id,sum,by,tax|p1,10,ann,1|p2,25,bob,3"),
            Assumption("entry-without-new-field", row=4, column="tax"),
            rules=rules,
        )
        for name, rules in {"no key": None, "key": BY_ID}.items()
    },
    "a renamed key": Example(
        "a.yaml",
        ("x:|  a: 1|  b: 2|  c: 3", "y:|  a: 1|  b: 2|  c: 3", "x:|  a: 1|  b: 2|  c: 4"),
        Assumption("merged-by-lines", "/y"),
    ),
    "two new rows": Example(
        "a.csv", NEW_ROWS, Assumption("order-of-new-rows", row=4), (APPENDED, FREE), (ORDERED,)
    ),
    "two new rows with a key": Example(
        "a.csv",
        NEW_ROWS,
        Assumption("order-of-new-rows", row=4),
        ({"": APPENDED[""] | BY_ID[""]},),
        ({"": ORDERED[""] | BY_ID[""]},),
        rules=BY_ID,
    ),
    "two cells": Example(
        "a.csv",
        (BILLS, BILLS.replace("25", "26"), BILLS.replace("bob", "eve")),
        Assumption("independent-cells", row=3),
        (BY_ID,),
        (WHOLE_ITEMS,),
    ),
    **{
        f"a new column, and two edited rows, {name}": Example(
            "a.csv",
            (BILLS, "id,sum,by|p1,11,ann|p2,26,bob", "id,sum,by,tax|p1,10,ann,1|p2,25,bob,3"),
            Assumption("independent-column", row=2, column="tax"),
            asked_by=(WHOLE_ITEMS, BY_ID | WHOLE_ITEMS),
            rules=rules,
            also=(Assumption("independent-column", row=3, column="tax"),),
        )
        for name, rules in {"no key": None, "key": BY_ID}.items()
    },
    "a respelled number": Example(
        "a.csv",
        ("id,v|a,3.10|b,2.50", "id,v|a,3.1|b,2.5", "id,v|a,3.11|b,2.50"),
        Assumption("respelled-number", row=2, column="v"),
    ),
    **{
        f"a sorted row is deleted, {name}": Example(
            "a.csv",
            ("id,n|c,3|a,1|b,2", "id,n|a,1|b,2|c,3", "id,n|a,1|b,4"),
            Assumption("moved-items"),
            rules=rules,
        )
        for name, rules in {"no key": None, "key": BY_ID}.items()
    },
    "columns move twice": Example(
        "a.csv",
        ("id,n,v,w|a,1,x,p", "n,id,v,w|1,a,x,p", "id,n,w,v|a,1,p,x"),
        Assumption("moved-items"),
    ),
    "a moved row is replaced": Example(
        "a.csv",
        (BILLS + "|p3,7,bob", "id,sum,by|p3,7,bob|p1,10,ann|p2,25,bob", BILLS + "|p4,9,bob"),
        Assumption("moved-items"),
    ),
    "a sorted record is deleted": Example(
        "a.json",
        values([LOG, ALLOW, DENY], [ALLOW, DENY, LOG], [ALLOW, DENY]),
        Assumption("moved-items", ""),
        (FREE,),
    ),
    "two cells of a first row that is no header": Example(
        "a.csv",
        (
            "p1,10,ann|p2,25,bob|p3,7,cy",
            "p1,11,ann|p2,25,bob|p3,7,cy",
            "p1,10,eve|p2,25,bob|p3,7,cy",
        ),
        Assumption("independent-cells", row=1),
        asked_by=(WHOLE_ITEMS,),
    ),
}
each_example = pytest.mark.parametrize("example", EXAMPLES.values(), ids=EXAMPLES)


def test_each_kind_has_an_example() -> None:
    """Only a live document assumes the last one: see json/test_missed_migrations.py."""
    kinds = {each.assumed.kind for each in EXAMPLES.values()}
    assert kinds | {"entry-with-removed-field"} == set(get_args(AssumptionKind.__value__))


@each_example
def test_a_clean_merge_names_the_kind_and_the_place(example: Example) -> None:
    merged = example.merge()
    assert (merged.conflicts, merged.assumed) == ((), (example.assumed, *example.also))


@each_example
def test_str_is_the_sentence_that_a_command_prints(example: Example) -> None:
    assert "; assumed that " in str(example.assumed)
    assert assumed_line([example.assumed]) in (str(example.assumed), "")


@each_example
def test_a_rule_that_declares_the_fact_ends_the_assumption(example: Example) -> None:
    for rules in example.confirmed_by:
        for strict in (False, True):
            merged = example.merge(rules, strict=strict)
            assert (merged.conflicts, merged.assumed, merged.warnings) == ((), (), ()), rules


@each_example
def test_a_rule_asks_instead(example: Example) -> None:
    for merged in (example.merge(strict=True), *map(example.merge, example.asked_by)):
        assert merged.conflicts
        assert not merged.assumed


@pytest.mark.parametrize("has_others", [False, True])
def test_beside_a_conflict_of_one_new_record_only_others_are_assumed(has_others: bool) -> None:
    mine, yours = {"id": "x", "port": 1}, {"id": "x", "port": 2}
    ours, theirs = (
        ([LOG, mine, DENY], [LOG, yours, ALLOW]) if has_others else ([mine, LOG], [LOG, yours])
    )
    merged = merge_json(base=[LOG], ours=ours, theirs=theirs)
    assert merged.conflicts
    assert bool(merged.assumed) == has_others


@pytest.mark.parametrize("order", ["appended", "free", "sorted"])
@pytest.mark.parametrize("is_record", [False, True])
def test_each_side_of_two_replacements_has_its_own(order: str, is_record: bool) -> None:
    def items(*names: str) -> list[Any]:
        return [{"id": name} if is_record else name for name in names]

    ours, theirs = items("a", "x", "y"), items("a", "z")
    rules = {"": {"order": order}}
    merged = merge_json(base=items("a", "b"), ours=ours, theirs=theirs, rules=rules, strict=True)
    assert len(merged.conflicts) == 1
    assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)


@pytest.mark.parametrize("strict", [False, True])
def test_a_deleted_string_does_not_return_elsewhere_in_a_new_version(strict: bool) -> None:
    base, theirs = ["tea==1", "pie==1"], ["pie==2", "tea==1"]
    assert not merge_json(base=base, ours=["tea==1"], theirs=theirs, strict=strict).is_clean


def test_nothing_is_assumed_about_lookalikes_because_you_are_asked() -> None:
    clubs = [{"name": f"Club {number}", "site": f"{number}.example"} for number in range(6)]
    ayr, hull, chess = (
        {"name": "Ayr Rowers", "site": "rowers.example"},
        {"name": "Hull Rowers", "site": "rowers.example"},
        {"name": "Chess", "site": "chess.example"},
    )
    alone = merge_json(base=clubs, ours=[*clubs, ayr], theirs=[*clubs, hull])
    assert (len(alone.conflicts), alone.assumed) == (1, ())
    strings = merge_json(base=["a==1"], ours=["a==1", "tea==2"], theirs=["a==1", "tea==3"])
    assert (len(strings.conflicts), strings.assumed) == (1, ())
    with_another = merge_json(base=clubs, ours=[*clubs, ayr, chess], theirs=[*clubs, hull])
    assert [each.kind for each in with_another.assumed] == ["order-of-new-items"]


@pytest.mark.parametrize(
    ("header", "rows", "label"),
    [
        ("town,code,rain,sun", "Ayr,A,7,1|Rye,R,8,2", "R rain, sun"),
        ("town,year,rain,sun", "Ayr,1990,7,1|Ayr,1991,5,3|Rye,1991,8,2", "Rye,1991 rain, sun"),
        ("name,rain,sun", 'Ayr,7,1|"Rye, Kent",8,2', '"Rye, Kent" rain, sun'),
    ],
)
def test_a_row_is_named_as_in_a_diff(header: str, rows: str, label: str) -> None:
    base = f"{header}|{rows}"
    texts = base, base.replace(",8,", ",9,"), base.replace("8,2", "8,4")
    [assumption] = Example("a.csv", texts, Assumption("independent-cells")).merge().assumed
    assert assumption.label == label


def test_a_row_is_named_in_a_table_with_two_byte_order_marks() -> None:
    """A script adds the second one if it reads a spreadsheet's file as UTF-8, and writes a mark."""
    base = "\ufeff\ufeffid,n,m|a,1,5|b,2,6"
    texts = base, base.replace("b,2", "b,3"), base.replace("2,6", "2,7")
    [assumption] = Example("a.csv", texts, Assumption("independent-cells")).merge().assumed
    assert assumption.label == "b n, m"


@pytest.mark.parametrize("rules", [{}, {"": {"identity": "sku"}}], ids=["guessed", "declared"])
@pytest.mark.parametrize(
    ("theirs", "words"),
    [
        (b"sku,n\nK-1,1\nK-2,5\n", "column 'bin', and the other changed row 3 (K-2);"),
        (b"sku,n\nK-1,1\nK-2,2\nK-3,3\n", "added row 4 (K-3), and the other added column 'bin'"),
    ],
    ids=["edited", "added"],
)
def test_a_line_about_a_new_column_names_the_row(theirs: bytes, words: str, rules: Any) -> None:
    base, ours = b"sku,n\nK-1,1\nK-2,2\n", b"sku,n,bin\nK-1,1,x\nK-2,2,y\n"
    [assumption] = merge_file("a.csv", base=base, ours=ours, theirs=theirs, rules=rules).assumed
    assert words in str(assumption)


def test_a_renamed_column_is_named_as_in_the_result() -> None:
    rows = "a,1,5|b,2,6|c,3,7"
    texts = f"id,n,m|{rows}", f"id,n,size|{rows}".replace("c,3", "c,4"), f"id,n,m|{rows}0"
    [assumption] = Example("a.csv", texts, Assumption("independent-cells")).merge().assumed
    assert assumption.label == "c n, size"


@pytest.mark.parametrize(("end", "has_line"), [("---\n", False), ("---\ntitle: Pot\n", True)])
def test_the_only_document_of_a_file_gets_no_line(end: str, has_line: bool) -> None:
    """The edits are in adjacent lines, so a merge by lines has a conflict."""
    base, ours, theirs = (
        f"---\ntitle: Kettle\nsize: {size}\nshelf: {shelf}\n{end}".encode()
        for size, shelf in ((1, 1), (2, 1), (1, 2))
    )
    merged = merge_file("a.yaml", base=base, ours=ours, theirs=theirs)
    assert (merged.is_clean, bool(assumed_line(merged.assumed))) == (True, has_line)


def test_the_only_document_needs_no_value_that_identifies_it() -> None:
    base, ours, theirs = (b"a: %d\nb: 0\nc: %d\n---\n" % each for each in ((1, 1), (2, 1), (1, 2)))
    merged = merge_file("a.yaml", base=base, ours=ours, theirs=theirs)
    assert (merged.is_clean, assumed_line(merged.assumed)) == (True, "")


def test_two_new_columns_assume_nothing_about_each_other() -> None:
    ours, theirs = "id,sum,by,due|p1,10,ann,x|p2,25,bob,y", "id,sum,by,tax|p1,10,ann,1|p2,25,bob,3"
    merged = Example("a.csv", (BILLS, ours, theirs), Assumption("independent-column")).merge()
    assert (merged.conflicts, merged.assumed) == ((), ())
