"""CSV and TSV files merge by rows. In these tables, `|` ends a line."""

import pytest

from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.sequence.sort_order import CONTEXT
from pyvcs.merge.text.conflict_markers import Labels
from support.counted_work import at_most_steps, counted_calls
from support.mirrored import merge_texts, with_side

TREES = 'id,name|1,ash|5,"elm,|old"|'
TEAMS = "team,member|red,Ann|,Bob|blue,Cy|"
STEPS = "no,task|1,dig|2,pour|3,dry|4,build|5,paint|"
LEDGER = "what,amount,balance|pay,1000,1000|rent,-400.00,600|food,-30.50,569.5|"
EVENTS = "id,day,who,paid|a1f,mon,Ann,5|9c2,mon,Bob,5|77e,tue,Ann,5|b20,tue,Bob,5|"
HOSTS = "host,port|# live|web,80|db,54|# test|try,81|"
SALES = "land,year,sold,by|de,2020,5,Ann|de,2021,3,Ann|fr,2020,5,Ann|fr,2021,3,Ann|"
COSTS = "item,cost|tent,120|stove,45|rope,15|map,25|"
MANY = "".join(f"{n},tree {n}|" for n in range(100, 121))


def appended(base: str, ours: str, theirs: str) -> tuple[str, str, str]:
    return base, base + ours, base + theirs


def merged(*versions: str) -> str | None:
    result = merge_texts("a.csv", *(text.replace("|", "\n") for text in versions))
    return result.content.decode().replace("\n", "|") if result.is_clean else None


@pytest.mark.slow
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
        (*appended("id,name|", "1,a|3,c|", "2,b|"), "id,name|1,a|2,b|3,c|"),
        ("a,b|1,x|2,y|3,z|", "a,b|1,x|2,y|", "a,b|1,x|3,z|", "a,b|1,x|"),
    ],
)
def test_changes_of_different_rows_merge(texts: list[str], bom: str, sign: str, end: str) -> None:
    *versions, expected = (bom + text.replace(",", sign).replace("|", end) for text in texts)
    assert merged(*versions) == expected
    assert merged(*(text.removesuffix(end) for text in versions)) == expected.removesuffix(end)


@pytest.mark.parametrize(
    ("base", "ours", "theirs"),
    [
        (COSTS, ("stove,45", "stove,50"), ("rope,15", "rope,45")),
        (COSTS, ("map,25|", ""), ("rope,15", "rope,25")),
        ("id,state|a,open|b,open|c,done|", ("a,open", "a,done"), ("b,open", "b,done")),
        ("key,de|yes,|no,|help,Hilfe|", ("yes,", "yes,Ja"), ("no,", "no,Nein")),
        (TEAMS, ("Ann", "Anna"), (",Bob", ",Ed|,Bob")),
    ],
    ids=["old price", "deleted price", "same state", "missing translations", "head of a group"],
)
def test_everyday_edits_raise_no_false_alarm(
    base: str, ours: tuple[str, str], theirs: tuple[str, str]
) -> None:
    expected = base.replace(*ours).replace(*theirs)
    assert merged(base, base.replace(*ours), base.replace(*theirs)) == expected


SORTED = {
    "negative numbers": "-30 -20 -10 -5 2",
    "decimal commas": "0,5 0,75 0,8 0,85 0,9",
    "addresses": "10.0.0.7 10.0.0.8 10.0.0.9 10.0.0.10 10.0.0.11",
    "day first": "28.01.2026 29.01.2026 30.01.2026 01.02.2026 02.02.2026",
    "month first": "11/30/25 12/29/25 12/31/25 1/1/26 1/2/26",
    "hexadecimal": "19 1a 20 2b 30",
    "any case": "ash Box elm Fir oak",
    "capitals first": "Yew ash box elm fir",
}


@pytest.mark.parametrize("name", SORTED)
def test_a_sorted_column_stays_sorted(name: str) -> None:
    a, b, c, d, e = (f"x;{cell}|" for cell in SORTED[name].split())
    top = "kind;key|"
    assert merged(*appended(top + a + b, c + e, d)) == top + a + b + c + d + e
    assert merged(top + b + a, top + e + c + b + a, top + d + b + a) == top + e + d + c + b + a


def test_a_table_stays_sorted_by_two_columns() -> None:
    a, b, c = (f"fr,{year},5,Ann|" for year in (2022, 2023, 2024))
    assert merged(*appended(SALES, a + c, b)) == SALES + a + b + c


def test_rows_that_begin_with_an_empty_cell_are_not_mistaken_for_one_moved_row() -> None:
    base = "team,member|red,Ann|,Bob|,Jo|,Li|blue,Cy|"
    ours = base.replace(",Bob|", "") + ",Di|"
    assert merged(base, ours, base + ",Ed|") == ours + ",Ed|"


def test_rows_with_the_same_first_cell_stay_together() -> None:
    base = "team,who|blue,Ed|blue,Al|red,Jo|red,Cy|red,Bo|"
    assert merged(*appended(base, "red,Di|", "aqua,Mo|")) == base + "red,Di|aqua,Mo|"


@pytest.mark.parametrize(
    ("ours", "theirs", "is_clean"),
    [("latin-1", "latin-1", True), ("utf-8", "latin-1", False), ("utf-16", "utf-16", False)],
)
def test_encodings_are_kept_but_never_mixed(ours: str, theirs: str, is_clean: bool) -> None:
    base = "id,name\n1,Ann\n"
    result = merge_versions(
        b"a.csv",
        base=base.encode(theirs),
        ours=f"{base}2,Zoë\n".encode(ours),
        theirs=f"{base}3,René\n".encode(theirs),
    )
    assert result.is_clean == is_clean
    if is_clean:
        assert result.content.decode(ours) == f"{base}2,Zoë\n3,René\n"


def test_line_endings_that_a_side_has_repaired_merge_as_in_any_text() -> None:
    base = "a,b|1,x|2,y\r|"
    assert merged(base, "a,b|1,x|2,y|", base + "3,z\r|") == "a,b|1,x|2,y|3,z|"


def test_a_comma_in_the_header_does_not_hide_the_tabs() -> None:
    assert merged(*appended("id\tname, first|1\tLi, A|", "2\tWu, B|", "2\tNg, C|")) is None


def test_no_side_lacks_a_row_that_was_moved_and_edited() -> None:
    base = "k,v|m,1|c,1|x,1|a,1|q,1|e,1|"
    versions = base, "k,v|c,1|x,1|a,1|q,1|e,2|m,5|", "k,v|m,1|c,7|x,1|a,1|q,1|e,3|"
    result = merge_texts("a.csv", *(text.replace("|", "\n") for text in versions))
    for side in (b"ours", b"theirs"):
        assert with_side(result.content, side, (b"ours", b"theirs")).count(b"m,") == 1


def test_a_conflict_covers_whole_rows_even_if_most_rows_changed() -> None:
    base = 'what,sum,left\npay,90,90\n"bus,\nback",-2,88\n'
    ours, theirs = base + "tea,-3,85\n", base.replace("90", "50").replace("88", "48")
    result = merge_versions(
        b"a.csv", base=base.encode(), ours=ours.encode(), theirs=theirs.encode()
    )
    assert with_side(result.content, b"ours", (b"ours", b"theirs")).decode() == ours


@pytest.mark.parametrize("beyond", [0, 1])
def test_only_the_rows_near_a_conflict_show_its_order(beyond: int) -> None:
    base = "k,v|99,x|" + "".join(f"{row},x|" for row in range(CONTEXT - 1 + beyond))
    new = "20,x|21,x|22,x|" if beyond else "20,x|22,x|21,x|"
    assert merged(*appended(base, "20,x|22,x|", "21,x|")) == base + new


def _wide_row(first: int) -> str:
    return ",".join(map(str, range(first, first + 1000))) + "|"


def _long_table(edited: int | None) -> str:
    return "k,v|" + "".join(f"{row},{row % 3 == edited}|" for row in range(240))


@pytest.mark.slow
@pytest.mark.parametrize(
    "versions",
    [
        (_long_table(None), _long_table(0), _long_table(1)),
        appended(_wide_row(0) + _wide_row(1), "".join(f"a{n},x|" for n in range(1000)), "b,y|"),
    ],
    ids=["many conflicts", "wide rows among many short ones"],
)
def test_the_work_grows_with_the_size_of_the_table(versions: tuple[str, str, str]) -> None:
    with at_most_steps(2_000_000):
        assert merged(*versions)


DOUBTFUL = {
    "one new id": appended(TREES, "6,oak|", "6,yew|"),
    "one new name": appended(TREES + MANY, "6,oak|", '7,"Oak"|'),
    "one new id, where one repeats": appended("id,n|1,a|2,b|2,c|3,d|", "4,e|", "4,f|"),
    "one event with two ids": appended(EVENTS, "c3d,wed,Cy,5|", "e81,wed,Cy,5|"),
    "one row": (TREES, TREES.replace("ash", "oak"), TREES.replace("1,", "2,")),
    "deleted": (TREES, TREES.replace("1,ash|", ""), TREES.replace("1,", "2,")),
    "other columns": ("a,b|1,x|1,x|", "b,c|x,1|x,1|", "a,b|1,x|1,x|2,y|"),
    "one id below a title": appended("trees|1,ash|", "2,elm|", "2,oak|"),
    "other group": (TEAMS, TEAMS.replace("blue,Cy|", ""), TEAMS + ",Ed|"),
    "other heading": (HOSTS, HOSTS.replace("# test|try,81|", ""), HOSTS + "new,82|"),
    "balance": appended(LEDGER, "bus,-2.50,567|", "book,-12,557.50|"),
    "renumbered": (STEPS, STEPS.replace("4,build|5,", "4,"), STEPS + "6,sell|"),
    "other unit": ("a,m|x,1.2|y,3.4|", "a,m|x,120|y,340|", "a,m|x,1.2|y,3.4|z,2.5|"),
    "one id far apart": (STEPS, "no,task|9,x|" + STEPS[8:] + "6,y|", STEPS + "9,z|"),
    "one id of two columns": appended(SALES, "fr,2022,7,Cy|", "fr,2022,8,Di|"),
    "balance with a slip": appended(LEDGER + "ink,-9,561|", "bus,-2,559|", "book,-12,549|"),
    "balance that would rise": appended(LEDGER, "bus,-6,563.5|", "tea,-3,566.5|"),
    "balance below a heading": appended(LEDGER + "May,,|", "bus,-2,567.5|", "tea,-3,566.5|"),
    "balance after a memo": appended(
        "d,in,out,memo,left|a,90,,p,90|b,,40,q,50|c,7,,r,57|", "d,,3,s,54|", "e,,4,t,53|"
    ),
    "balance of one row": appended("what,sum,left|pay,90,90|", "bus,-2,88|", "tea,-3,87|"),
    "balance with idle days": appended("d,new,all|a,5,5|b,0,5|c,0,5|d,4,9|", "e,2,11|", "f,3,12|"),
    "balance with long decimals": appended(
        "d,kg,all|a,0.5,0.5|b,0.125,0.625|c,0.075,0.70000000001|", "d,0.25,0.95|", "e,1,1.7|"
    ),
    "balance of in and out": appended(
        "d,in,out,left|a,50,10,40|b,9,2,47|c,1,20,28|", "d,8,3,33|", "e,6,4,30|"
    ),
    "one new total far below": (
        COSTS + "sum,205|",
        COSTS.replace("120", "125") + "sum,210|",
        COSTS.replace("45", "50") + "sum,210|",
    ),
    "other unit in equal rows": ("a,m|x,1|x,1|x,1|", "a,m|x,10|x,10|x,10|", "a,m|x,1|x,1|x,1|z,2|"),
    "one row of a grid": ("v|1|1|5|13|2|", "v|1|1|9|13|8|", "v|5|1|6|13|2|"),
    "two lines of one cell": (TREES, TREES.replace("elm", "yew"), TREES.replace("old", "new")),
    "moved and edited, and deleted": (
        COSTS,
        COSTS.replace("tent,120|", "") + "tent,99|",
        COSTS.replace("tent,120|", ""),
    ),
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


def test_a_date_is_an_id_only_until_the_table_repeats_one() -> None:
    rota = "day,who,what|" + "".join(f"2026-02-{day:02},Ann,job {day}|" for day in range(1, 26))
    log = rota + "2026-02-25,Bob,tea|"
    ann, bob = "2026-03-09,Ann,bus|", "2026-03-09,Bob,ink|"
    assert merged(*appended(rota, ann, bob)) is None
    assert merged(*appended(log, ann, bob)) == log + ann + bob
    assert merged(*appended(log, ann, bob.replace("Bob", "Ann"))) is None


def test_a_side_keeps_the_new_rows_below_a_disputed_one() -> None:
    ours, theirs = COSTS.replace("25", "26") + "pan,9|", COSTS.replace("25", "27") + "tarp,30|"
    result = merge_texts("a.csv", *(text.replace("|", "\n") for text in (COSTS, ours, theirs)))
    taken = with_side(result.content, b"ours", (b"ours", b"theirs"))
    assert taken.decode().replace("\n", "|") == ours + "tarp,30|"


@pytest.mark.parametrize(
    ("saved", "expected"),
    [
        ('"id","name"|1,"ash"|5,"elm,|old"|', '"id","name"|1,oak|5,"elm,|old"|'),
        ('\ufeffid,name\r|1,ash\r|5,"elm,|old"\r|', '\ufeffid,name\r|1,oak\r|5,"elm,|old"\r|'),
    ],
)
def test_saving_with_another_program_changes_no_row(saved: str, expected: str) -> None:
    assert merged(TREES, saved, TREES.replace("ash", "oak")) == expected


def test_small_numbers_that_add_up_by_chance_are_no_running_total() -> None:
    base = "item,count,shelf|bolts,7,2|glue,9,1|hooks,6,3|nails,9,1|"
    assert merged(*appended(base, "rope,5,4|", "tape,12,2|")) == base + "rope,5,4|tape,12,2|"


COUNTED = {
    "sorted and deleted": ("z,1|x,2|y,3|", "x,2|y,3|z,1|", "x,2|y,3|", "x,2|y,3|"),
    "sorted": ("z,1|x,2|y,3|", "x,2|y,3|z,1|", "z,7|x,2|y,3|a,4|", "x,2|y,3|z,7|a,4|"),
    "one new row on both sides": (*appended(MANY, "y,2|", "y,2|z,9|"), MANY + "y,2|z,9|"),
    "two rows edited alike": ("x,0|y,2|z,1|", "x,1|y,2|z,1|", "x,0|y,2|x,1|", "x,1|y,2|x,1|"),
    "two copies edited alike": ("x,0|y,0|x,0|", "x,1|y,0|x,0|", "x,0|y,0|x,1|", "x,1|y,0|x,1|"),
    "one member of two groups": ("x,1|y,2|", "x,1|,7|y,2|", "x,1|y,2|,7|", "x,1|,7|y,2|,7|"),
    "a new member replaces one": ("x,1|,5|y,2|", "x,1|,7|y,2|", "x,1|,5|y,2|,7|", "x,1|,7|y,2|,7|"),
    "two new sections": (
        "x,1|",
        "x,1|q,5|#a|r,3|",
        "x,1|s,2|#b|t,9|",
        "x,1|q,5|s,2|#a|r,3|#b|t,9|",
    ),
}


@pytest.mark.parametrize("name", COUNTED)
def test_rows_count_wherever_they_are(name: str) -> None:
    *versions, expected = ("a,b|" + rows for rows in COUNTED[name])
    assert merged(*versions) == expected


def test_both_sides_can_create_a_table_even_with_one_column() -> None:
    assert merged("", "name|oak|", "name|elm|") == "name|elm|oak|"


def test_a_balance_that_stays_right_is_no_reason_to_stop() -> None:
    ours = LEDGER.replace("rent", "flat")
    assert merged(LEDGER, ours, LEDGER.replace("food", "tea")) == ours.replace("food", "tea")


@pytest.mark.parametrize(
    "versions",
    [
        appended(COSTS, "tea,4|jam,5|", "egg,1|tea,4|"),
        (COSTS, COSTS.replace("rope", "tea,4|rope"), COSTS + "tea,4|"),
        (TREES + MANY, TREES + "tea,4|" + MANY, TREES + MANY + "tea,4|"),
    ],
    ids=["among other new rows", "far apart", "far apart, with ids"],
)
def test_equal_new_rows_conflict_and_either_side_has_one(versions: tuple[str, str, str]) -> None:
    result = merge_texts("a.csv", *(text.replace("|", "\n") for text in versions))
    assert not result.is_clean
    for side in (b"ours", b"theirs"):
        taken = with_side(result.content, side, (b"ours", b"theirs")).decode()
        assert sorted(taken.split("\n")) == sorted(set("".join(versions).split("|")))


@pytest.mark.slow
@pytest.mark.parametrize("repeated", ["", "||"], ids=["distinct rows", "blank lines"])
def test_a_sort_costs_about_as_much_as_any_edit(repeated: str) -> None:
    rows = [f"{number * 769 % 2000},tree|" for number in range(2000)]
    base, ours = ("id,name|" + "".join(each) + repeated for each in (rows, sorted(rows)))
    with at_most_steps(1_500_000):
        assert merged(base, ours, base + "new,oak|") == ours + "new,oak|"


@pytest.mark.slow
def test_the_search_for_ids_stops_early_in_a_column_whose_values_repeat() -> None:
    def table(*closed: int) -> str:
        states = ("shut" if n in closed or n < 2 else "open" for n in range(200))
        return "id,state|" + "".join(f"t{n},{state}|" for n, state in enumerate(states))

    with counted_calls() as calls:
        assert merged(table(), table(50), table(51)) == table(50, 51)
    assert 0 < calls["_value"] < 100


def test_a_conflict_is_a_whole_row_although_its_sides_share_a_line() -> None:
    versions = appended(TREES, '6,"oak,|tall"|', '6,"oak,|small"|')
    result = merge_texts("a.csv", *(text.replace("|", "\n") for text in versions))
    assert result.content.count(b'6,"oak,') == 2


def test_a_later_run_of_a_job_continues_the_earlier_one() -> None:
    log = "day,visits|2026-03-01,40|2026-03-02,52|"
    earlier, later = "2026-03-03,47|", "2026-03-03,47|2026-03-04,61|"
    assert merged(*appended(log, earlier, later)) == log + later


def test_an_equal_purchase_is_no_run_of_a_job() -> None:
    assert merged(*appended("what,cost|bus,3|jam,5|bus,3|", "tea,4|", "tea,4|egg,1|")) is None


def test_a_new_row_is_not_doubled_because_each_side_put_it_in_place_of_a_deleted_one() -> None:
    base = "kind,name,age|tree,ash,30|bush,box,5|tree,elm,80|"
    ours, theirs = (base.replace(old, "oak,12") for old in ("ash,30", "elm,80"))
    assert merged(base, ours, theirs) is None


def test_a_renamed_row_that_was_sorted_away_conflicts_with_its_deletion() -> None:
    top = "name,team|"
    base, theirs = top + "Jo,red|Al,red|Di,blue|Cy,red|", top + "Jo,red|Di,blue|Cy,red|"
    assert merged(base, top + "Cy,red|Di,blue|Hal,red|Jo,red|", theirs) is None
    assert merged(base, theirs + "Hal,red|", theirs + "Mo,red|") == theirs + "Hal,red|Mo,red|"


def test_the_same_change_with_other_quotes_counts_once() -> None:
    ours, theirs = "id,name|1,oak|2,elm|3,yew|", 'id,name|1,"oak"|2,elm|3,"yew"|'
    assert merged("id,name|1,ash|2,elm|", ours, theirs) in (ours, theirs)


PURCHASES = "day,who,what,cost|03-01,Ann,jam,1|"


def test_an_edit_belongs_to_the_row_from_which_it_differs_least() -> None:
    egg, tea = "03-02,Bob,egg,2|", "03-02,Cy,tea,3|"
    assert merged(PURCHASES + egg + tea, PURCHASES + tea, PURCHASES + "03-02,Cy,egg,2|") is None


def test_a_rewritten_row_is_known_by_its_date_after_a_sort() -> None:
    base = "day,sky,degrees|03-01,sun,10|03-02,fog,11|"
    versions = base, "day,sky,degrees|03-02,fog,11|03-01,rain,15|", base.replace("10", "19")
    result = merge_texts("a.csv", *(text.replace("|", "\n") for text in versions))
    assert with_side(result.content, b"theirs", (b"ours", b"theirs")).count(b"03-01") == 1
