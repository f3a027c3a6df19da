"""A `Selection` gives its values their old text, changes no other byte, and never guesses."""

import json
from random import Random

import pytest

from pyvcs.errors import InvalidDocument, PathUnknown, Refused, Usage
from pyvcs.merge.json.value_rules import NO_RULES
from pyvcs.merge.rules.rules_file import rules_from
from pyvcs.merge.values.compare import Selection, compare
from support.counted_work import counted_calls
from support.sample_sizes import sweep


def take(path, pointers, *, source, into, rules):
    selection = Selection(path, compare(path, source, into, rules, selected=pointers), pointers)
    if selection.unfit:
        raise PathUnknown(f"nothing at {selection.unfit[0]}")
    return selection.undone() if selection.changes else into


def restored(name, old, new, *pointers, rule="", at=""):
    """Return `new` with the selected values of `old`. In a text, `|` ends a line."""
    path = name.encode()
    text = f'version = 1\n[[file]]\npath = "*"\n[[file.place]]\npointer = "{at}"\n{rule}\n'
    rules = rules_from(text.encode(), path) if rule else NO_RULES
    if isinstance(old, bytes):
        return take(path, pointers, source=old, into=new, rules=rules)
    source, into = (each.replace("|", "\n").encode() for each in (old, new))
    result = take(path, pointers, source=source, into=into, rules=rules)
    return result.decode().replace("\n", "|")


def restored_json(old, new, *pointers, **rule):
    return json.loads(restored("t.json", json.dumps(old), json.dumps(new), *pointers, **rule))


OLD = "id,zip,town|a,008,Köln|b,012,Ayr|c,710,Rye|"
NEW = "id,zip,town|c,710,Ely|a,8,Köln|b,12,Ayr|d,5,Ham|"
WANTED = "id,zip,town|c,710,Ely|a,008,Köln|b,012,Ayr|d,5,Ham|"

FORMS = {
    "plain": lambda text: text.replace("|", "\n").encode(),
    "bom and crlf": lambda text: text.replace("|", "\r\n").encode("utf-8-sig"),
    "semicolons": lambda text: text.replace("|", "\n").replace(",", ";").encode(),
    "tabs": lambda text: text.replace("|", "\n").replace(",", "\t").encode(),
    "latin-1": lambda text: text.replace("|", "\n").encode("latin-1"),
    "no final newline": lambda text: text[:-1].replace("|", "\r\n").encode(),
    "blank rows": lambda text: text.replace("|b", "||b").replace("|", "\n").encode() + b",,\n",
}


@pytest.mark.parametrize("old_form", FORMS)
@pytest.mark.parametrize("new_form", FORMS)
def test_a_table_keeps_the_form_in_which_it_was_saved(old_form, new_form) -> None:
    old, new = FORMS[old_form], FORMS[new_form]
    assert restored("t.csv", old(OLD), new(NEW), "/*/zip") == new(WANTED)


def test_a_table_never_gets_two_encodings() -> None:
    old, new = "id,town\na,Köln\n".encode(), "id,town\na,Zürich\n".encode("latin-1")
    with pytest.raises(Refused, match="different encodings"):
        restored("t.csv", old, new, "/*/town")


def test_a_table_in_utf16_is_refused() -> None:
    with pytest.raises(InvalidDocument, match="UTF-16"):
        restored("t.csv", OLD.encode(), NEW.encode("utf-16"), "/*/zip")


@pytest.mark.parametrize(
    ("old", "new", "pointer", "wanted"),
    [
        (OLD, NEW, "/a/zip", NEW.replace("a,8", "a,008")),
        (OLD, NEW, "/#3/zip", NEW.replace("a,8", "a,008")),
        (OLD, NEW, "/*/z*", WANTED),
        (OLD, NEW, "/c", NEW.replace("Ely", "Rye")),
        (OLD, NEW, "/d", NEW.replace("d,5,Ham|", "")),
        (OLD, OLD.replace("b,012,Ayr|", ""), "/b", OLD),
        ("Stock|" + OLD, "Stock 2|" + NEW, "/*/zip", "Stock 2|" + WANTED),
        ("id,a,b|x,1,2|y,3,4|", "id,b|x,2|y,5|z,6|", "/*/a", "id,a,b|x,1,2|y,3,5|z,,6|"),
        ("id,b|x,2|y,4|", "id,a,b|x,1,2|y,3,5|", "/*/a", "id,b|x,2|y,5|"),
        ("id,a,b|x,1,2|y,3,4|", "id,c,b|x,1,2|y,3,5|", "/*/c", "id,a,b|x,1,2|y,3,5|"),
        ("id,a,b|x,01,2|y,3,4|", "b,id,a|2,x,1|5,y,3|", "/*/a", "b,id,a|2,x,01|5,y,3|"),
        ('id,a,b|x,"1,|2",2|y,3,4|', 'id,a,b|x,1,"7"|y,3,4|', "/*/a", 'id,a,b|x,"1,|2","7"|y,3,4|'),
        ("id,a,b|x,01|y,3,4|", "id,a,b|x,1|y,3,5|", "/*/a", "id,a,b|x,01|y,3,5|"),
        ("id,*,b|x,1,2|y,3,4|", "id,*,b|x,5,6|y,3,4|", "/*/~2", "id,*,b|x,1,6|y,3,4|"),
        ("id,n|007,a|008,b|", "id,n|8,c|7,a|", "/*/id", "id,n|008,c|007,a|"),
        ("a,b|x,01|x,02|", "a,b|x,1|x,2|", "/*/b", "a,b|x,01|x,02|"),
        ("a,b|x,01|x,02|", "a,b|x,2|x,1|", "/*/b", "a,b|x,02|x,01|"),
    ],
)
def test_cells_rows_and_columns(old, new, pointer, wanted) -> None:
    assert restored("t.csv", old, new, pointer) == wanted


UNCLEAR = {
    "a ranking": ("no,name,zip|1,Ann,01|2,Bob,02|3,Cy,03|", "no,name,zip|1,Bob,2|2,Cy,3|"),
    "a corrected key": (
        "name,town,zip|Ann,Ayr,01|Bob,Rye,02|",
        "name,town,zip|Anne,Ayr,1|Bob,Rye,2|",
    ),
    "a replaced row": ("a,b,zip|x,p,01|x,q,01|x,q,01|", "a,b,zip|x,r,Jan|x,q,01|x,q,01|"),
    "a ranking in another script": (
        "no,name,zip|1,Иван,01|2,Юрий,02|",
        "no,name,zip|1,Юрий,2|",
    ),
    "renumbered amounts": ("no,n,zip|1,10,01|2,20,02|3,30,03|", "no,n,zip|1,20,2|2,30,3|"),
    "a new row like a deleted one": (
        "what,zip|tea,3|jam,4|jam,4|",
        "what,zip|jam,4|jam,4|tea,9|",
    ),
    "a new row among sorted ones that look alike": (
        "zip,land|01,DE|02,DE|03,DE|",
        "zip,land|03,DE|01,DE|77,DE|",
    ),
    "one of two twins": ("a,zip|x,01|x,02|y,03|y,03|", "a,zip|x,Jan|y,03|y,03|"),
}


@pytest.mark.parametrize("story", UNCLEAR)
def test_without_a_key_nothing_is_guessed(story) -> None:
    with pytest.raises(Refused, match=r"(?s)unclear which records.*identity"):
        restored("t.csv", *UNCLEAR[story], "/*/zip")


def test_a_new_record_does_not_get_the_value_of_a_deleted_one() -> None:
    tea, jam, pie = ({"what": what, "n": 3} for what in ("tea", "jam", "pie"))
    with pytest.raises(Refused, match="unclear which records"):
        restored_json([tea, jam, pie], [jam, pie, tea | {"n": 9}], "/*/n")


def test_sorted_rows_without_a_key_are_found_by_their_other_cells() -> None:
    old = "a,b,zip|x,p,01|x,q,01|y,p,02|y,q,02|"
    new = "a,b,zip|y,q,Jan|y,p,Jan|x,q,Jan|x,p,Jan|"
    assert restored("t.csv", old, new, "/*/zip") == "a,b,zip|y,q,02|y,p,02|x,q,01|x,p,01|"


def test_amounts_that_are_equal_by_chance_are_no_renumbering() -> None:
    old, new = "id,n,zip|a,1,01|b,2,02|c,3,03|", "id,n,zip|a,2,1|b,7,2|c,8,3|"
    assert restored("t.csv", old, new, "/*/zip") == "id,n,zip|a,2,01|b,7,02|c,8,03|"


@pytest.mark.parametrize(
    ("old", "new", "pointer"),
    [
        ("id,zip|a,01|x,03|", "a,1|id,zip|x,3|", "/*/zip"),
        ("a,01|b,03|c,04|", "c,4|a,1|b,3|", "/*/*"),
    ],
    ids=["a sorted header", "no header"],
)
def test_a_row_in_the_first_line_is_not_overwritten_as_a_header(old, new, pointer) -> None:
    with pytest.raises(Refused, match="header of one version is a row of the other"):
        restored("t.csv", old, new, pointer)


def test_a_declared_key_decides() -> None:
    result = restored("t.csv", *UNCLEAR["a ranking"], "/*/zip", rule='identity = "name"')
    assert result == "no,name,zip|1,Bob,02|2,Cy,03|"


@pytest.mark.parametrize(
    ("new", "pointer", "error", "words"),
    [
        (NEW, "/*/code", PathUnknown, r"nothing at /\*/code"),
        (NEW, "/x/zip", PathUnknown, "nothing at"),
        (NEW, "/a/zip/1", PathUnknown, "nothing at"),
        (NEW, "zip", Usage, "does not start with"),
        (NEW, "/**/zip", Usage, "only works in rules"),
        (NEW, "/d/zip", Refused, "only one version has /d"),
        (NEW + "a,9,Ayr|", "/a/zip", Usage, "fits several rows"),
        (NEW.replace("a,8,", "a,8,5,"), "/*/zip", Refused, "too many cells"),
    ],
)
def test_an_unclear_pointer_is_an_error(new, pointer, error, words) -> None:
    with pytest.raises(error, match=words):
        restored("t.csv", OLD, new, pointer, rule='identity = "id"')


def test_values_that_a_rule_ties_together_must_all_be_selected() -> None:
    old, new = {"amount": 1, "unit": "g", "n": 1}, {"amount": 2, "unit": "kg", "n": 2}
    rule = 'together = ["amount", "unit"]'
    with pytest.raises(Refused, match="a rule ties /unit"):
        restored_json(old, new, "/amount", rule=rule)
    assert restored_json(old, new, "/amount", "/unit", rule=rule) == old | {"n": 2}


@pytest.mark.parametrize(
    ("name", "old", "new", "pointer", "wanted"),
    [
        ("t.yaml", 'a: "no"|b: "no"|', "a: no  # x|b: no|", "/a", 'a: "no"  # x|b: no|'),
        ("t.yaml", "a: no|b: 1|", "a: 'no'|b: 2|", "/a", "a: no|b: 2|"),
        ("t.yaml", "- id: 'NO'|  n: 1|", "- id: NO|  n: 2|", "/*/id", "- id: 'NO'|  n: 2|"),
        ("t.yaml", "a: {v: 1.10, w: 'n'}|", "a:|  v: 1.1|  w: n|", "/a", "a:|  v: 1.10|  w: 'n'|"),
        ("t.yaml", "a: 'no'|b: 1|c: 1|", "a: no|c: 2|", "/*", "a: 'no'|b: 1|c: 1|"),
        ("t.yaml", "a: 1|b: 1|", "a:|b: 2|", "/a", "a: 1|b: 2|"),
        ("t.yaml", "a: 1|---|a: 2|", "a: 3|---|a: 4|", "/1/a", "a: 3|---|a: 2|"),
        (
            "t.toml",
            'd = "2027-01-02"|n = 1|',
            "d = 2027-01-02|n = 2|",
            "/d",
            'd = "2027-01-02"|n = 2|',
        ),
        ("t.toml", "[a.b]|n = 1|m = 1|", "[a.b]|n = 2|m = 2|", "/a/b/n", "[a.b]|n = 1|m = 2|"),
        ("t.toml", "[a.b]|n = 1|m = 1|", "[a.b]|n = 2|m = 2|", "/a.b/n", "[a.b]|n = 1|m = 2|"),
        ("t.ini", "[s]|a = 1|b = 1|", "[s]|a=2|b = 2|", "/[s]/a", "[s]|a=1|b = 2|"),
        ("t.json", '{"a": 1.50, "b": 1}', '{ "a":1.5,|"b":2 }', "/a", '{ "a":1.50,|"b":2 }'),
        (
            "t.json",
            '{"a": 1, "b": 1}',
            '\ufeff{"a": 2,\r|"b": 2}',
            "/a",
            '\ufeff{"a": 1,\r|"b": 2}',
        ),
        ("t.jsonc", '{"a": 1, "b": 1}', '{"a": 2, // x|"b": 2}', "/a", '{"a": 1, // x|"b": 2}'),
        (
            "t.jsonl",
            '{"id":1,"a":1}|',
            '{"id":2,"a":5}|{"id":1,"a":2}|',
            "/*/a",
            '{"id":2,"a":5}|{"id":1,"a":1}|',
        ),
    ],
)
def test_a_value_gets_its_old_text(name, old, new, pointer, wanted) -> None:
    assert restored(name, old, new, pointer) == wanted


@pytest.mark.parametrize(
    "scalar",
    [
        *["-0", "1e2", "1.0", "0.10", "12345678901234567890", "true", "null"],
        *['"é/\x7f\u2028😀"', r'"\u00e9\/"', r'"\u000a"'],
    ],
)
def test_each_record_gets_the_old_spelling_of_a_json_scalar(scalar) -> None:
    def text(value, note):
        records = (f'{{"id": {n}, "a": {{"v": {value}}}, "note": {note}}}' for n in range(3))
        return f"[{', '.join(records)}]".encode()

    assert restored("t.json", text(scalar, 1), text(7, 2), "/*/a/v") == text(scalar, 2)


@pytest.mark.slow
def test_a_field_of_all_records_costs_one_scan_of_each_and_no_parse() -> None:
    old, new = ([{"id": n, "a": value, "b": value} for n in range(300)] for value in (1, 2))
    with counted_calls() as calls:
        assert restored_json(old, new, "/*/*") == old
    assert calls["_layout"] < 310
    assert calls["parse_value"] <= 3


@pytest.mark.parametrize(
    ("name", "old", "new", "pointer", "wanted"),
    [
        ("t.yaml", "a: 'no'|b: 1|", "{b: 2}|", "/a", "{a: 'no', b: 2}|"),
        ("t.yaml", "{'no': '22:22', b: 1}|", "b: 2|", "/no", "'no': '22:22'|b: 2|"),
        ("t.yaml", "a: x, y|b: 1|", "{a: z, b: 2}|", "/a", '{a: "x, y", b: 2}|'),
        (
            "t.yaml",
            "a:|- id: 1|b: []|",
            "a: []|b:|- id: 1|  'on': 'no'|",
            "/a",
            "a:|- id: 1|  'on': 'no'|b: []|",
        ),
        (
            "t.toml",
            '[t]|d = "2027-01-02"|n = 1|',
            "t = {n = 2}|",
            "/t/d",
            't = {d = "2027-01-02", n = 2}|',
        ),
    ],
)
def test_quotes_survive_in_another_layout(name, old, new, pointer, wanted) -> None:
    assert restored(name, old, new, pointer) == wanted


@pytest.mark.parametrize(
    ("name", "old", "new", "pointer"),
    [
        ("t.yaml", "d: {a: 1, k: [1]}|", "d:|  # mine|  a: 2|", "/d/k"),
        ("t.yaml", "d: {a: 1, k: [1]}|", "d:|  a: !Ref mine|", "/d/k"),
        ("t.yaml", "d:|  k: !Ref old|  a: 1|", "d: {a: 2}|", "/d/k"),
        ("t.yaml", "a:|  k: v|", "b:|  k: v # mine|", "/a"),
        ("t.jsonc", '{"a": [{"id": 1}], "b": []}', '{"a": [], "b": [{ // mine|"id": 1}]}', "/a"),
    ],
)
def test_no_tag_and_no_other_comment_is_dropped(name, old, new, pointer) -> None:
    with pytest.raises(Refused, match="would be lost"):
        restored(name, old, new, pointer)


@pytest.mark.parametrize(
    ("name", "old", "new", "pointer"),
    [
        ("t.yaml", "a: !Ref x # b|", "a: !Ref x # b|# c|n: !Ref y # d|", "/n"),
        ("t.yaml", "l:|  - x # a|", "l:|  - x # a|  # b|  - k: &y 1 # c|", "/l/1"),
        ("t.yaml", "a: 1|b:|  c: !Ref x # a|", "a: 1|", "/b"),
        ("t.toml", "[a]|n = 1 # a|", "[a]|n = 1 # a||# b|[b] # c|# d|n = 1 # e|", "/b"),
        ("t.ini", "[a]|n = 1|", "[a]|n = 1|; a|m = 2|", "/[a]/m"),
    ],
)
def test_comments_and_tags_come_and_go_with_their_value(name, old, new, pointer) -> None:
    assert restored(name, old, new, pointer) == old


TEA, JAM = {"id": 1, "name": "tea"}, {"id": 0, "name": "jam"}


@pytest.mark.parametrize(
    ("old", "new", "pointer", "wanted"),
    [
        ({"*": 1, "a": 1}, {"*": 2, "a": 2}, "/~2", {"*": 1, "a": 2}),
        ({"*": 1, "a": 1}, {"*": 2, "a": 2}, "/*", {"*": 1, "a": 1}),
        ({"debug": True}, {"cache": True}, "/debug", {"debug": True, "cache": True}),
        ({"host": "ayr"}, {"name": "ayr"}, "/host", {"host": "ayr"}),
        ({"a": [TEA], "b": []}, {"a": [], "b": [TEA]}, "/b", {"a": [TEA], "b": []}),
        (["a", "b", "c"], ["a", "c", "d"], "/1", ["a", "b", "c", "d"]),
        ([TEA, JAM], [JAM | {"n": 1}], "/tea", [TEA, JAM | {"n": 1}]),
        ([TEA, JAM], [TEA | {"n": 1}, JAM | {"n": 2}], "/id=1/n", [TEA, JAM | {"n": 2}]),
        ([TEA, JAM], [TEA | {"n": 1}, JAM | {"n": 2}], "/#1/n", [TEA | {"n": 1}, JAM]),
        ([{"a": 1, "b": 1}], [{"a": 2, "b": 2}], "/0/a", [{"a": 1, "b": 2}]),
        ([["x", "01"], ["y", "02"]], [["y", 2], ["x", 1]], "/*/1", [["y", "02"], ["x", "01"]]),
        ([{"id": "07", "n": "01"}], [{"id": 7, "n": 1}], "/*/n", [{"id": 7, "n": "01"}]),
    ],
)
def test_keys_items_and_moves(old, new, pointer, wanted) -> None:
    assert restored_json(old, new, pointer) == wanted


@pytest.mark.parametrize(
    ("old", "new", "pointer", "error", "words"),
    [
        ([TEA, JAM], [TEA, JAM | {"n": 2}], "/1/n", Usage, "fits several items"),
        ([TEA, {"id": "x"}], [{"id": "x", "n": 1}], "/#0", Usage, "a removed and an edited"),
        ([{"a": 1, "b": 1}], [{"a": 2, "b": 2}], "/*/a", Refused, "unclear"),
        ({}, {"a": {"b": 1, "c": 1}}, "/a/b", Refused, "only one version has /a"),
        ({"a": 1}, {"a": 2}, "/a/b", PathUnknown, "nothing at"),
        ([1], [2], "/\u0660", PathUnknown, "nothing at"),
    ],
)
def test_an_unclear_pointer_into_a_document_is_an_error(old, new, pointer, error, words) -> None:
    with pytest.raises(error, match=words):
        restored_json(old, new, pointer)


def as_csv(records):
    return "".join(",".join(row) + "|" for row in (records[0], *map(dict.values, records)))


def as_yaml(records):
    return "".join("- " + "  ".join(f"{k}: '{v}'|" for k, v in r.items()) for r in records)


@pytest.mark.parametrize("seed", sweep(range(200), quick=20))
@pytest.mark.parametrize("has_key", [True, False])
def test_a_random_restore_is_right_or_refused_for_lack_of_a_key(seed, has_key) -> None:
    """Law: A restore with `--pointer` changes no byte outside the selected values, except at the
    other end of a move. If it would have to guess a record, it changes nothing.
    """
    rng = Random(seed)

    def record(number):
        fields = {"zip": f"0{rng.randrange(3)}", "a": rng.choice("pqrstu"), "b": f"b{number % 19}"}
        return ({"id": f"K{number}"} if has_key else {}) | fields

    old = [record(number) for number in range(12)]
    wanted = [each | ({"a": "new"} if rng.random() < 0.05 else {}) for each in old]
    new = [each | ({"zip": "Jan"} if rng.random() < 0.5 else {}) for each in wanted]
    pairs = [pair for pair in zip(wanted, new, strict=True) if rng.random() > 0.05]
    if rng.random() < 0.5:
        pairs.insert(rng.randrange(len(pairs)), (record(13),) * 2)
    if rng.random() < 0.5:
        rng.shuffle(pairs)
    wanted, new = zip(*pairs, strict=True)
    rule = 'identity = "id"' if has_key else ""
    for name, write in (("t.csv", as_csv), ("t.json", json.dumps), ("t.yaml", as_yaml)):
        try:
            result = restored(name, write(old), write(new), "/*/zip", rule=rule)
        except Refused:
            assert not has_key
        else:
            assert result == write(wanted)
