"""A clean merge of a table loses no cell, and puts none into another row or column.

Each example shows a sign that makes us ask, beside a change without that sign, which merges.
In these tables, `|` ends a line.
"""

from operator import attrgetter
from typing import NamedTuple

import pytest

from pyvcs.errors import Refused
from pyvcs.merge import Merged, merge_file


def merge(*versions: str, key: str | None = None) -> Merged[bytes]:
    base, ours, theirs = (text.replace("|", "\n").encode() for text in versions)
    rules = {"": {"identity": key}} if key else None
    merged = merge_file("a.csv", base=base, ours=ours, theirs=theirs, rules=rules)
    mirrored = merge_file("a.csv", base=base, ours=theirs, theirs=ours, rules=rules)
    assert merged.take(lambda each: each.ours) == mirrored.take(lambda each: each.theirs)
    return merged


def text_of(content: bytes) -> str:
    return content.decode().replace("\n", "|")


class Example(NamedTuple):
    """`ours` conflicts with the `risky` change, and merges with the `harmless` one."""

    base: str
    ours: str
    risky: str
    harmless: str
    merged: str


BIRDS = "bird,wood|wren,oak|rook,elm|kite,ash|"
RINGED = "bird,wood,ring|wren,oak,R1|rook,elm,R2|kite,ash,R3|"
LOANS = "no,reader,days,back|41,Ida,14,no|42,Max,7,no|43,Zoe,21,no|"
SEEDS = "genus,species,bed|Vicia,alba,A|Beta,alba,B|"
FEES = "club,fee,unit|chess,5,CHF|choir,8,CHF|"
FLAGS = "who,mail|" + "".join(f"user{n},{int(n == 3)}|" for n in range(10))
TALLY = "id,vote|1,yes|2,yes|3,no|"

EXAMPLES = {
    "rewritten rows against a new column": Example(
        BIRDS,
        ours=RINGED,
        risky="bird,wood|wren,oak|ROOK,ELM|kite,ash|",
        harmless="bird,wood|wren,oak|rook,yew|kite,ash|",
        merged="bird,wood,ring|wren,oak,R1|rook,yew,R2|kite,ash,R3|",
    ),
    "a rewritten and moved row against a new column": Example(
        BIRDS,
        ours=RINGED,
        risky="bird,wood|rook,elm|kite,ash|WREN,OAK|",
        harmless="bird,wood|rook,elm|kite,ash|wren,oak|",
        merged="bird,wood,ring|rook,elm,R2|kite,ash,R3|wren,oak,R1|",
    ),
    "rewritten rows against a dropped column": Example(
        RINGED,
        ours=BIRDS,
        risky="bird,wood,ring|WREN,OAK,r1|ROOK,ELM,r2|KITE,ASH,r3|",
        harmless="bird,wood,ring|rook,elm,R2|kite,ash,R3|swift,yew,|",
        merged="bird,wood|rook,elm|kite,ash|swift,yew|",
    ),
    "the next loan looks like a closed one": Example(
        LOANS,
        ours=LOANS.replace("14,no", "14,yes"),
        risky=LOANS.replace("41,Ida,14,no|", "") + "44,Ida,14,no|",
        harmless=LOANS.replace("Ida,14", "Ida,28"),
        merged=LOANS.replace("14,no", "28,yes"),
    ),
    "a dropped column was joined with another": Example(
        SEEDS,
        ours=SEEDS + "Zea,alba,C|",
        risky="genus,bed|Vicia alba,A|Beta alba,B|",
        harmless="genus,bed|Vicia,A|Beta,B|",
        merged="genus,bed|Vicia,A|Beta,B|Zea,C|",
    ),
    "a dropped column had only one value": Example(
        FEES,
        ours="club,fee|chess,5|choir,8|",
        risky=FEES + "judo,9,EUR|",
        harmless=FEES + "judo,9,CHF|",
        merged="club,fee|chess,5|choir,8|judo,9|",
    ),
    "a renamed column has other values": Example(
        FLAGS,
        ours=FLAGS.replace("user0,0", "user0,1"),
        risky=FLAGS.replace("mail", "admin").replace("user3,1", "user3,0").replace("8,0", "8,1"),
        harmless=FLAGS.replace("mail", "news"),
        merged=FLAGS.replace("mail", "news").replace("user0,0", "user0,1"),
    ),
    "only a dropped column told two rows apart": Example(
        TALLY,
        ours="vote,by|yes,x|yes,y|no,|",
        risky="id,vote|2,yes|3,no|",
        harmless="id,vote|1,yes|2,yes|",
        merged="vote,by|yes,x|yes,y|",
    ),
    "columns with one name have moved": Example(
        "box,len,unit,load,unit|a,3,m,4,t|b,5,m,6,t|",
        ours="box,len,unit,load,unit|a,3,m,4,t|b,5,m,6,t|c,7,ft,8,kg|",
        risky="box,load,unit,len,unit|a,4,t,3,m|b,6,t,5,m|",
        harmless="box,size,unit,load,unit|a,3,m,4,t|b,5,m,6,t|",
        merged="box,size,unit,load,unit|a,3,m,4,t|b,5,m,6,t|c,7,ft,8,kg|",
    ),
    "lines end with a carriage return": Example(
        BIRDS,
        ours=RINGED,
        risky="bird,wood,age\rwren,oak,1\rrook,elm,2\rkite,ash,3",
        harmless="bird,wood,age|wren,oak,1|rook,elm,2|kite,ash,3|",
        merged="bird,wood,age,ring|wren,oak,1,R1|rook,elm,2,R2|kite,ash,3,R3|",
    ),
    "renumbered rows have only one other cell": Example(
        "no,who|1,Ida|2,Max|3,Ida|4,Max|",
        ours="no,who,for|1,Ida,|2,Max,tea|3,Ida,gum|4,Max,oil|",
        risky="no,who|1,Max|2,Ida|3,Max|",
        harmless="no,who|2,Max|3,Ida|4,Max|",
        merged="no,who,for|2,Max,tea|3,Ida,gum|4,Max,oil|",
    ),
    "two names were swapped beside a new column": Example(
        "bus,from,to|a,Ayr,Rye|b,Ayr,Rye|",
        ours="bus,from,to|a,Ayr,Rye|b,Ayr,Rye|c,Ayr,Ely|",
        risky="bus,to,seats,from|a,Ayr,9,Rye|b,Ayr,8,Rye|",
        harmless="bus,to,seats,from|a,Rye,9,Ayr|b,Rye,8,Ayr|",
        merged="bus,to,seats,from|a,Rye,9,Ayr|b,Rye,8,Ayr|c,Ely,,Ayr|",
    ),
    "only a new column tells a row from its copy": Example(
        "who,item,n|Ida,tea,5|Max,jam,1|",
        ours="who,item,n,day|Ida,tea,5,Mon|Ida,tea,5,Tue|Max,jam,1,Wed|",
        risky="who,item,n|Ida,tea,6|Max,jam,1|",
        harmless="who,item,n|Ida,tea,5|Max,jam,2|",
        merged="who,item,n,day|Ida,tea,5,Mon|Ida,tea,5,Tue|Max,jam,2,Wed|",
    ),
    "an edited row and its copy have kept the same cells": Example(
        "who,item,n|Ida,tea,5|Ida,jam,1|",
        ours="who,item,n,day|Ida,tea,5,Mon|Ida,jam,1,Wed|",
        risky="who,item,n|Ida,tea,7|Ida,tea,6|Ida,jam,1|",
        harmless="who,item,n|Ida,tea,7|Ida,gum,6|Ida,jam,1|",
        merged="who,item,n,day|Ida,tea,7,Mon|Ida,gum,6,|Ida,jam,1,Wed|",
    ),
}


@pytest.mark.parametrize("name", EXAMPLES)
def test_you_are_asked_if_a_cell_is_at_risk_and_only_then(name: str) -> None:
    """Law: If a merge of columns could lose or misplace a cell, you get a conflict."""
    base, ours, risky, harmless, merged = EXAMPLES[name]
    assert not merge(base, ours, risky).is_clean
    assert text_of(merge(base, ours, harmless).value) == merged


def test_a_line_feed_in_a_cell_does_not_hide_that_lines_end_with_a_carriage_return() -> None:
    assert not merge(BIRDS, RINGED, 'bird,wood,age\rwren,oak,1\rrook,elm,"2|or 3"\r').is_clean


def test_a_disputed_column_gives_a_new_row_no_cell_of_the_one_that_it_replaced() -> None:
    merged = merge(RINGED, BIRDS.replace("rook,elm", "dove,elm"), RINGED + "swift,yew,R4|")
    kept = "bird,wood,ring|wren,oak,R1|dove,elm,|kite,ash,R3|swift,yew,R4|"
    assert text_of(merged.take("theirs")) == kept


def test_new_keys_for_all_rows_do_not_empty_a_new_column() -> None:
    """It is a conflict, and the side with the column would have each bird under both keys."""
    with pytest.raises(Refused, match="duplicate the row 'wren'"):
        merge(BIRDS, RINGED, "bird,wood|b-wren,oak|b-rook,elm|b-kite,ash|", key="bird")


@pytest.mark.parametrize(
    ("narrow", "wide"),
    [
        ("Cup,,", "Cup,,,"),
        (",Cup,", ",Cup,,"),
        ("Cup,May,June", "Cup,May,June,"),
        ("Cup,May,May", "Cup,May,May,May"),
        ("Cup,,", "Cup,,,draft"),
    ],
)
@pytest.mark.parametrize("grows", [True, False])
def test_columns_below_a_title_do_not_match_by_position(
    narrow: str, wide: str, grows: bool
) -> None:
    narrow += "|team,won,lost|owls,3,3|bees,4,4|"
    wide += "|team,tied,won,lost|owls,3,3,3|bees,4,4,4|"
    base, ours = (narrow, wide) if grows else (wide, narrow)
    merged = merge(base, ours, base.replace("bees,4", "bees,9"))
    won = ours.replace("bees,4,4,4", "bees,4,9,4")
    # If the table shrinks, the edit is in the column that goes.
    assert merged.conflicts or (grows and text_of(merged.value) == won)


def test_the_index_of_pandas_needs_no_name() -> None:
    base, ours = ",bird,n|0,wren,4|1,rook,5|", ",bird,n,ring|0,wren,4,A|1,rook,5,B|"
    assert text_of(merge(base, ours, base.replace("5", "7")).value) == ours.replace("5", "7")


def test_zeros_tell_rows_apart_unless_a_side_has_respelled_their_column() -> None:
    base = "step,done|2.1,no|2.5,no|2.10,no|"
    backwards = "step,done|2.10,no|2.5,no|2.1,no|"
    ticked = merge(base, backwards, base.replace("2.10,no", "2.10,yes"))
    assert text_of(ticked.value) == backwards.replace("2.10,no", "2.10,yes")
    appended = merge(base, base + "3.1,no|", base + "3.10,no|")
    assert sorted(text_of(appended.value).split("|")[4:-1]) == ["3.1,no", "3.10,no"]


def test_a_far_row_with_the_name_of_one_that_both_deleted_merges_as_in_git() -> None:
    top, rest = "day,guest,room|", "2,Max,7|3,Zoe,7|3,Lea,8|"
    theirs = top + rest + "9,Ida,4|"
    assert text_of(merge(top + "2,Ida,8|" + rest, top + rest, theirs).value) == theirs


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("doing todo todo", "done todo doing"),
        ("Ida Max Zoe", "Zoe Max Ida"),
        ("Ida Max Zoe", "Zoe Ida Max"),
        ("1/5 1/6 1/7", "1/7 1/6 1/5"),
    ],
    ids=["a status passes on", "two owners swap", "all owners change", "two dates swap"],
)
def test_a_first_cell_that_passes_to_another_row_does_not_pair_the_two(
    before: str, after: str
) -> None:
    def tasks(firsts: str, hours: int = 1) -> str:
        return "first,id,task,hours|{},T1,dig,{hours}|{},T2,pour,2|{},T3,dry,3|".format(
            *firsts.split(), hours=hours
        )

    merged = merge(tasks(before), tasks(before, hours=6), tasks(after))
    for side in ("ours", "theirs"):
        rows = text_of(merged.take(attrgetter(side))).split("|")[1:-1]
        assert [row.split(",")[1] for row in rows] == ["T1", "T2", "T3"]
    assert "T1,dig,6" in text_of(merged.take(attrgetter("ours")))


def test_a_status_does_not_outweigh_an_id_in_a_table_of_two_columns() -> None:
    tasks = "status,id|{},T1|todo,T2|{},T3|".format
    merged = merge(tasks("doing", "todo"), tasks("stuck", "todo"), tasks("done", "doing"))
    assert text_of(merged.take(attrgetter("ours"))) == tasks("stuck", "doing")


def test_a_column_below_a_title_takes_no_edit_of_the_one_that_was_in_its_place() -> None:
    base = "Cup,,,|team,won,lost,|owls,3,0,|bees,4,4,|"
    ours = "Cup,,,|team,won,tied,lost|owls,3,0,0|bees,4,1,4|"
    merged = merge(base, ours, base.replace("owls,3,0", "owls,3,1"))
    assert text_of(merged.value) == ours.replace("owls,3,0,0", "owls,3,0,1")


@pytest.mark.parametrize(
    "theirs",
    [
        "nr,who,sum,paid|1,Ida,5,no|2,Ida,8,yes|3,Ida,6,no|4,Ida,7,no|",
        "nr,who,sum,paid,for|1,Ida,5,no,ink|2,Ida,8,no,tea|3,Ida,6,no,gum|4,Ida,7,no,oil|",
        "nr,who,sum,paid|1,Ida,5,no|2,Ida,8,no|3,Ida,6,no|",
    ],
    ids=["an edit", "a new column", "a deletion"],
)
def test_a_change_does_not_stay_with_a_number_that_has_passed_to_another_row(theirs: str) -> None:
    base = "nr,who,sum,paid|1,Ida,5,no|2,Ida,8,no|3,Ida,6,no|4,Ida,7,no|"
    renumbered = "nr,who,sum,paid|1,Ida,8,no|2,Ida,6,no|3,Ida,7,no|"
    assert not merge(base, renumbered, theirs).is_clean


@pytest.mark.parametrize("key", [None, "bird"])
def test_a_deletion_takes_no_edit_along_in_a_column_that_was_also_renamed(key: str | None) -> None:
    base, deleted = "bird,n|wren,1|rook,2|kite,3|", "bird,n|wren,1|kite,3|"
    renamed = base.replace("bird,n", "bird,seen")
    assert not merge(base, renamed.replace("2", "7"), deleted, key=key).is_clean
    assert text_of(merge(base, renamed, deleted, key=key).value) == "bird,seen|wren,1|kite,3|"
