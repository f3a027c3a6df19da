"""What a side of a whole-file conflict drops, and what only looks like an undisputed edit."""

import json
from typing import Any

import pytest

from pyvcs.errors import Refused
from pyvcs.merge import merge_file, merge_json
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.suggestions.side_cost import Choice, side_cost
from pyvcs.merge.versions import Versions


def dropped(path: str, *texts: str, rules: FileRules | None = None) -> list[str]:
    """Name what ours lacks of theirs. In the texts, `|` ends a line."""
    versions = Versions(*(f"{text}|".replace("|", "\n").encode() for text in texts))
    cost = side_cost(Choice(path.encode(), rules or FileRules(), [versions]))
    return list(cost.dropped) if cost else []


BASE = "id,tree,age|1,ash,10|2,elm,20|3,oak,30"
OURS = BASE.replace("10", "11")


@pytest.mark.parametrize(
    ("ours", "theirs", "names"),
    [
        (OURS, BASE.replace("10", "12"), []),
        (OURS, BASE.replace("1,ash,10|", ""), []),
        (BASE.replace("1,ash,10|", ""), OURS, []),
        (BASE.replace("1,", "7,"), BASE.replace("1,", "8,"), []),
        (BASE + "|4,yew,40", BASE + "|4,fir,50", []),
        (OURS, "id,tree,age|3,oak,30|2,elm,20|1,ash,10", []),
        (OURS, BASE.replace(",", ";"), []),
        (OURS, BASE.replace("20", "21"), ['the cell "age" of the row "2,elm,21"']),
        (BASE.replace("age", "years"), OURS, ['the cell "age" of the row "1,ash,11"']),
        (OURS, BASE + "|4,yew,40", ['the new row "4,yew,40"']),
        (OURS, BASE.replace("2,elm,20|", ""), ['the deletion of the row "2,elm,20"']),
        (OURS, BASE.replace("age", "age,town").replace("0", "0,Ayr"), ['the column "town"']),
    ],
)
def test_a_side_of_a_table(ours: str, theirs: str, names: list[str]) -> None:
    assert dropped("a.csv", BASE, ours, theirs) == names


@pytest.mark.parametrize(
    ("ours", "names"),
    [("bcdea", []), ("edcba", ['the deletion of the row "a,1"'])],
    ids=["moved", "sorted"],
)
def test_moving_a_row_disputes_its_deletion(ours: str, names: list[str]) -> None:
    tables = ("|".join(["tree,n", *(f"{n},1" for n in rows)]) for rows in ("abcde", ours, "bcde"))
    assert dropped("a.csv", *tables) == names


@pytest.mark.parametrize(
    ("theirs", "names"),
    [
        ("a: 3|b: [x]", []),
        ("# new|b: [x]|a: 1", []),
        ("a: 3|b: [x]|c: 1", ["the new key /c"]),
        ("a: 3", ["the deletion of /b"]),
        ("a: 3|b: [x, y]", ['the new item "y" in /b']),
        ("a: 3|b: []", ['the deletion of the item "x" in /b']),
        ("a: 3|b: [x]|c: [", ['the new line "c: ["']),
    ],
)
def test_a_side_of_a_document(theirs: str, names: list[str]) -> None:
    assert dropped("a.yaml", "a: 1|b: [x]", "a: 2|b: [x]", theirs) == names


@pytest.mark.parametrize(
    ("path", "base", "typo"),
    [
        ("a.json", '{|"a": 10,|"b": 20|}', "11,"),
        ("a.json", '{"a": 10, "b": 20}', "11,"),
        ("a.yaml", "a: 10|b: 20", "[11"),
        ("a.toml", "a = 10|b = 20", '"11'),
    ],
)
def test_a_side_with_a_typo_is_refused_only_if_it_drops_an_edit(
    path: str, base: str, typo: str
) -> None:
    def merged(theirs: str) -> Any:
        texts = (base, base.replace("10", typo), theirs)
        old, own, other = (f"{text}|".replace("|", "\n").encode() for text in texts)
        return merge_file(path, base=old, ours=own, theirs=other)

    with pytest.raises(Refused, match=r"unrelated edits: .*b"):
        merged(base.replace("10", "12").replace("20", "21")).take("ours")
    merged(base.replace("10", "12")).take("ours")


@pytest.mark.parametrize(
    ("theirs", "names"),
    [
        ("a: 1", ['the change of the line "b: x"']),
        ("a: [3|b: y", ['the change of the line "b: x"']),
        ("# new|a: 1|b:   'x'", []),
    ],
    ids=["deletion", "another typo", "formatting"],
)
def test_what_a_side_with_a_typo_drops(theirs: str, names: list[str]) -> None:
    assert dropped("a.yaml", "a: 1|b: x", "a: [2|b: x", theirs) == names


def test_an_alias_counts_as_the_value_of_its_anchor() -> None:
    base, written_out = "a: &a {n: 1}|b: *a", "a: {n: 1}|b: {n: 1}"
    edited = base.replace("1", "4")
    assert dropped("a.yaml", base, written_out, edited) == [f"the change of /{k}/n" for k in "ab"]
    assert not dropped("a.yaml", base, edited, written_out)


@pytest.mark.parametrize("driver", ["always-review", "text", "binary"])
def test_no_side_is_refused_if_the_rules_ask_for_wide_conflicts(driver) -> None:
    assert not dropped("a.yaml", "a: 1", "a: 2", "a: 1|b: 1", rules=FileRules(driver=driver))


@pytest.mark.parametrize(
    ("old", "new"),
    [("80", "8000"), ("NO", '"NO"'), ("3.1", "3.10")],
    ids=["tens", "quotes", "zero"],
)
def test_a_respelled_value_disputes_only_itself(old: str, new: str) -> None:
    base = f"web:|  v: {old}|db:|  v: 1"
    ours, theirs = base.replace(old, new), "web:|  v: 7|db:|  v: 2"
    assert dropped("a.yaml", base, ours, theirs) == ["the change of /db/v"]


LIKE_JSON = '{|  "web": {|    "v": %s|  },|  "db": {|    "v": 1|  }|}'


@pytest.mark.parametrize(
    ("old", "respelled", "edited"),
    [('"y"', "y", '"z"'), ("1.50", "1.5", "1.75"), ('"1e3"', "1e3", '"2e3"')],
)
def test_what_a_program_has_respelled_disputes_nothing(
    old: str, respelled: str, edited: str
) -> None:
    base, rewritten, by_hand = (
        LIKE_JSON % old,
        f"db:|  v: 1|web:|  v: {respelled}",
        LIKE_JSON % edited,
    )
    assert dropped("a.yaml", base, rewritten, by_hand) == ["the change of /web/v"]
    assert not dropped("a.yaml", base, by_hand, rewritten)


def test_what_that_program_has_changed_is_disputed() -> None:
    assert not dropped("a.yaml", LIKE_JSON % 1.5, "db:|  v: 1|web:|  v: 3", LIKE_JSON % 2)


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "names"),
    [
        ("- milk|- eggs", "- tea|- eggs", "- jam|- bread", ['the change of the line "- eggs"']),
        ("- milk|- eggs", "- tea|- eggs", "- jam", ['the change of the line "- eggs"']),
        (
            "- milk|- eggs",
            "- oat milk|- eggs",
            "- soy milk|- butter|- six eggs",
            ['the change of the line "- eggs"', 'the new line "- butter"'],
        ),
        ("- milk", "- oat milk", "- rice|- soy milk", ['the new line "- rice"']),
        ("- milk", "- tea", "- jam|- bread", ['the new line "- bread"']),
        ("", "- due: May", "- due: June|- bread", ['the new line "- bread"']),
        ("- milk|- eggs", "- jam|- bread", "- tea|- eggs", []),
        ("- milk|- eggs", "- tea|- rice", "- jam|- bread", []),
        ("- milk", "- tea|- bread", "- jam|- bread", []),
        ("- milk|  - oat", "", "- milk|  - oat|  - soy", []),
        ("- milk|  - oat", "- milk|  - oat|  - soy", "", []),
        ("", "- due: May", "- due: June", []),
        ("", "- run", "- run 5 km", []),
        ("", "- [ ] run", "- [x] run", []),
    ],
)
def test_a_side_of_a_list_in_a_note(base: str, ours: str, theirs: str, names: list[str]) -> None:
    assert dropped("a.md", base, ours, theirs, rules=FileRules(driver="sentences")) == names


def test_rows_that_end_with_a_carriage_return_are_not_one_row() -> None:
    theirs = BASE.replace("10", "12").replace("30", "31")
    texts = (text.replace("|", "\r") + "\r" for text in (BASE, OURS, theirs))
    cost = side_cost(Choice(b"a.csv", FileRules(), [Versions(*map(str.encode, texts))]))
    assert cost is not None
    assert cost.dropped == ['the change of the line "3,oak,30"']


def numbered(ages: dict[str, int]) -> str:
    trees = enumerate(ages.items(), start=1)
    return json.dumps({"trees": [{"id": n, "name": name, "age": age} for n, (name, age) in trees]})


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
@pytest.mark.parametrize(
    ("edit", "name"),
    [({"elm": 21}, "the change of /trees/elm/age"), ({"yew": 5}, "the new key /trees/yew")],
    ids=["edit", "new record whose id is taken"],
)
def test_a_side_that_has_renumbered_records(edit: dict[str, int], name: str, encoding: str) -> None:
    ages = {"ash": 10, "elm": 20, "oak": 30, "fir": 40}
    merged = merge_file(
        "a.json",
        base=numbered(ages).encode(),
        ours=numbered({"box": 1} | ages).encode(encoding),
        theirs=numbered(ages | edit).encode(),
    )
    with pytest.raises(Refused, match=f"edits: {name}\n"):
        merged.take("ours")


@pytest.mark.parametrize(
    ("side", "name"), [("ours", "the change of /1/y"), ("theirs", "the deletion of the item")]
)
def test_renumbered_records_that_no_field_identifies(side: Any, name: str) -> None:
    def numbered_points(*points: tuple[int, int]) -> list[dict[str, int]]:
        return [{"id": n, "x": x, "y": y} for n, (x, y) in enumerate(points, start=1)]

    a, b, c, d = (10, 15), (20, 25), (30, 35), (40, 45)
    merged = merge_json(
        base=numbered_points(a, b, c, d),
        ours=numbered_points(b, c, d),
        theirs=numbered_points(a, b, (30, 36), d),
    )
    with pytest.raises(Refused, match=name) as refusal:
        merged.take(side)
    assert "identity" not in str(refusal.value)


@pytest.mark.parametrize("more", [{}, {"width": 1}], ids=["only lists", "other members"])
@pytest.mark.parametrize(
    ("side", "name"), [("ours", "/1/points"), ("theirs", "the deletion of the item")]
)
def test_renumbered_records_that_hold_lists(side: Any, name: str, more: dict[str, int]) -> None:
    def numbered_lines(*lines: list[int]) -> list[dict[str, Any]]:
        return [{"id": n, "points": points} | more for n, points in enumerate(lines, start=1)]

    a, b, c, d = [1, 2], [3, 4], [5, 6], [7, 8]
    merged = merge_json(
        base=numbered_lines(a, b, c, d),
        ours=numbered_lines(b, c, d),
        theirs=numbered_lines(a, b, [*c, 9], d),
    )
    with pytest.raises(Refused, match=name):
        merged.take(side)
