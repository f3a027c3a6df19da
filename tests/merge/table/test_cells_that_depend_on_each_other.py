"""The wrong merges of cells that docs/reference/limits.md admits. `|` ends a line."""

import pytest

from pyvcs.merge import merge_file
from pyvcs.merge.display.assumption_text import assumed_line

RULES = {"/*": {"whole": True}}

# By the row that results: the first rows of the table, and then the rest in base, ours and theirs.
EXAMPLES = {
    "r2,1200,yes": ("invoice,amount,approved|r1,90,no|", "r2,120,no", "r2,120,yes", "r2,1200,no"),
    "b,76,in": ("part,length,unit|a,12,cm|", "b,30,cm", "b,30,in", "b,76,cm"),
    "B,11,10": ("room,from,to|A,9,12|", "B,9,12", "B,11,12", "B,9,10"),
    "del,Archive,Entfernen": (
        "key,en,de|ok,OK,OK|",
        "del,Delete,",
        "del,Archive,",
        "del,Delete,Entfernen",
    ),
    "stove,3,45,90": (
        "item,n,price",
        "|tent,1,120|stove,2,45",
        ",total|tent,1,120,120|stove,2,45,90",
        "|tent,1,120|stove,3,45",
    ),
    "1B,cy,vegan": ("seat,name,meal|1A,ann,any|", "1B,bob,any", "1B,cy,any", "1B,bob,vegan"),
    "2,done,build it": (
        "no,status,task|1,open,dig|",
        "2,open,pour|3,open,build",
        "2,open,build it",
        "2,done,pour|3,open,build",
    ),
    "cy,2,soap": ("who,qty,item|ann,1,tea|bob,3,tea|", "ann,2,rice", "cy,2,rice", "ann,2,soap"),
}


@pytest.mark.parametrize("row", EXAMPLES)
def test_each_example_merges_unless_the_table_has_the_rule(row: str) -> None:
    start, *ends = EXAMPLES[row]
    base, ours, theirs = (f"{start}{end}|".replace("|", "\n").encode() for end in ends)
    merged = merge_file("invoices.csv", base=base, ours=ours, theirs=theirs)
    assert not merged.conflicts
    assert assumed_line(merged.assumed)
    assert row.encode() in merged.shown.splitlines()
    assert merge_file("invoices.csv", base=base, ours=ours, theirs=theirs, rules=RULES).conflicts
