"""CSV and TSV files merge by rows where their lines conflict. In these tables, `|` ends a line."""

from __future__ import annotations

import pytest

from pyvcs.merge.driver import merge_versions
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.rules.rules_file import read_rules
from pyvcs.merge.text.conflict_markers import Labels
from pyvcs.merge.text.merge_text import merge_text
from support.mirrored import merge_texts, with_side

TREES = 'id,name|1,ash|5,"elm,|old"|'
TEAMS = "team,member|red,Ann|,Bob|blue,Cy|"
STEPS = "no,task|1,dig|2,pour|3,dry|4,build|5,paint|"
LEDGER = "what,amount,balance|pay,1000,1000|rent,-400.00,600|food,-30.50,569.5|"
EVENTS = "id,day,who|a1f,mon,Ann|9c2,mon,Bob|77e,tue,Ann|b20,tue,Bob|"
HOSTS = "host,port|# live|web,80|db,54|# test|try,81|"


def appended(base: str, ours: str, theirs: str) -> tuple[str, str, str]:
    return base, base + ours, base + theirs


def merged(*versions: str) -> str | None:
    result = merge_texts("a.csv", *(text.replace("|", "\n") for text in versions))
    return result.content.decode().replace("\n", "|") if result.is_clean else None


@pytest.mark.parametrize(
    ("bom", "sign", "end"), [("", ",", "|"), ("\ufeff", ";", "\r|"), ("", "\t", "|")]
)
@pytest.mark.parametrize(
    "texts",
    [
        (*appended(TREES, "10,oak|", "9,yew|"), TREES + "9,yew|10,oak|"),
        (TREES, TREES.replace("old", "new"), TREES + "6|", TREES.replace("old", "new") + "6|"),
        (TREES, TREES.replace("1,ash|", ""), TREES.replace("old", ""), 'id,name|5,"elm,|"|'),
        (*appended(TEAMS, "aqua,Di|", ",Ed|"), TEAMS + ",Ed|aqua,Di|"),
        (*appended(HOSTS, "# old|ftp,21|", "new,82|"), HOSTS + "new,82|# old|ftp,21|"),
        (*appended(TREES, "|city,zip|", "7,oak|"), TREES + "7,oak||city,zip|"),
        (*appended("t,v|9.5,a|9.1,b|", "8.5,c|", "9,d|"), "t,v|9.5,a|9.1,b|9,d|8.5,c|"),
        (*appended("v,t|b,1|a,2|c,3|", "d,10|", "e,9|"), "v,t|b,1|a,2|c,3|e,9|d,10|"),
        (*appended("t,v|1,a|2,b|", "3,c|5,d|", "4,e|"), "t,v|1,a|2,b|3,c|4,e|5,d|"),
        (*appended("id,name|", "2,elm|", "1,ash|"), "id,name|1,ash|2,elm|"),
    ],
)
def test_changes_of_different_rows_merge(texts: list[str], bom: str, sign: str, end: str) -> None:
    *versions, expected = (bom + text.replace(",", sign).replace("|", end) for text in texts)
    assert merged(*versions) == expected
    assert merged(*(text.removesuffix(end) for text in versions)) == expected.removesuffix(end)


DOUBTFUL = {
    "one new id": appended(TREES, "6,oak|", "6,yew|"),
    "one new name": appended(TREES, "6,oak|", '7,"Oak"|'),
    "one new id, where one repeats": appended("id,n|1,a|2,b|2,c|3,d|", "4,e|", "4,f|"),
    "one event with two ids": appended(EVENTS, "c3d,wed,Cy|", "e81,wed,Cy|"),
    "one row": (TREES, TREES.replace("ash", "oak"), TREES.replace("1,", "2,")),
    "deleted": (TREES, TREES.replace("1,ash|", ""), TREES.replace("1,", "2,")),
    "moved and deleted": ("a,b|x,1|y,2|z,3|", "a,b|y,2|z,3|x,1|", "a,b|y,2|z,3|w,4|"),
    "other columns": ("a,b|1,x|", "b,a|x,1|", "a,b|1,x|2,y|"),
    "one column": appended("name|ash|", "elm|", "oak|"),
    "other group": (TEAMS, TEAMS.replace("blue,Cy|", ""), TEAMS + ",Ed|"),
    "other heading": (HOSTS, HOSTS.replace("# test|try,81|", ""), HOSTS + "new,82|"),
    "balance": appended(LEDGER, "bus,-2.50,567|", "book,-12,557.50|"),
    "renumbered": (STEPS, STEPS.replace("4,build|5,", "4,"), STEPS + "6,sell|"),
    "other unit": ("a,m|x,1.2|y,3.4|", "a,m|x,120|y,340|", "a,m|x,1.2|y,3.4|z,2.5|"),
    "one id far apart": (STEPS, "no,task|9,x|" + STEPS[8:] + "6,y|", STEPS + "9,z|"),
}


@pytest.mark.parametrize("name", DOUBTFUL)
def test_doubtful_changes_still_conflict(name: str) -> None:
    assert merged(*DOUBTFUL[name]) is None


@pytest.mark.parametrize("end", ["\n", ""])
def test_only_the_disputed_stretch_stays_in_conflict(end: str) -> None:
    def table(first: str, second: str, last: str) -> bytes:
        return f"no,task\n1,{first}\n2,{second}\n3,dry\n4,build\n5,{last}{end}".encode()

    base, ours, theirs = table("a", "b", "c"), table("A", "b", "mine"), table("a", "B", "yours")
    result = merge_versions(b"a.csv", base=base, ours=ours, theirs=theirs, labels=Labels())
    taken = with_side(result.content, b"theirs", (b"ours", b"theirs"))
    assert not result.is_clean
    assert taken.rstrip() == table("A", "B", "yours").rstrip()


@pytest.mark.parametrize(
    "rule",
    [
        'driver = "text"',
        '[[file.place]]\npointer = ""\nordered = true',
        '[[file.place]]\npointer = "/**"\nstrict = true',
    ],
)
def test_a_rule_brings_back_the_merge_by_lines(rule: str) -> None:
    declared = read_rules(f'version = 1\n[[file]]\npath = "*"\n{rule}\n'.encode())
    base, ours, theirs = b"a,b\n", b"a,b\n1,x\n", b"a,b\n2,y\n"
    rules = rules_for_path(declared, b"a.csv")
    result = merge_versions(b"a.csv", base=base, ours=ours, theirs=theirs, rules=rules)
    assert result.content == merge_text(base=base, ours=ours, theirs=theirs).content
