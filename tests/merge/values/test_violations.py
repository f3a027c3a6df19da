"""The violations of a tree: against a plain model in all formats, and in awkward files."""

import csv
import io
import json
from collections import Counter

import pytest
import tomlkit
import yaml
from hypothesis import given, settings
from hypothesis import strategies as st

from pyvcs.errors import InvalidRules
from pyvcs.merge.rules.rules_file import read_rules, rules_in_effect
from pyvcs.merge.values.violations import Snapshot, Violation, violations

type Records = list[dict[str, str | int]]

FORMATS = ("csv", "json", "yaml", "toml")
UNIQUE = 'pointer = ""\nunique = "email"'
TEAM = 'pointer = "/*/team"\nrefers-to = "teams.csv#/*/id"'


def rules(path: str, *places: str) -> str:
    sections = "".join(f"[[file.place]]\n{place}\n" for place in places)
    return f'version = 1\n[[file]]\npath = "{path}"\n{sections}'


def tree(rules_file: str, files: dict[str, str | bytes]) -> Snapshot:
    contents = {
        path.encode(): text.encode() if isinstance(text, str) else text
        for path, text in {".pyvcs.toml": rules_file, "teams.csv": "id\nred\n7\n", **files}.items()
    }
    return Snapshot(contents.keys, contents.get)


def written(records: Records, form: str) -> str:
    if form == "csv":
        text = io.StringIO()
        writer = csv.DictWriter(text, ["id", "room", "day", "team"])
        writer.writeheader()
        writer.writerows(records)
        return text.getvalue()
    return {"json": json.dumps, "yaml": yaml.safe_dump, "toml": tomlkit.dumps}[form](
        {"all": records}
    )


def model(members: Records, teams: Records) -> Counter[tuple[str, ...]]:
    rows = [[str(each.get(field, "")) for field in ("room", "day", "team")] for each in members]
    ids = [str(team.get("id")) for team in teams]
    booked = [(room, day) for room, day, _ in rows if room and day]
    repeated = [key for index, key in enumerate(booked) if key in booked[:index]]
    return Counter(repeated + [(team,) for *_, team in rows if team and team not in ids])


VALUES = st.sampled_from([7, "7", "7.0", "", "a", "A", "Zoë", 'a, "b"', "x\ny", "no", "*a &a"])
RECORDS = st.lists(
    st.fixed_dictionaries({}, optional=dict.fromkeys(("id", "room", "day", "team"), VALUES)),
    max_size=6,
).map(lambda records: records + records[:1])


@pytest.mark.slow
@pytest.mark.parametrize("form", FORMATS)
@settings(max_examples=60, deadline=None)
@given(st.sampled_from(FORMATS), RECORDS, RECORDS, RECORDS, RECORDS)
def test_violations_and_new_ones_are_those_of_a_model(
    form: str, target: str, members: Records, teams: Records, old: Records, old_teams: Records
) -> None:
    top, target_top = ("" if each == "csv" else "/all" for each in (form, target))
    text = rules(
        f"m.{form}",
        f'pointer = "{top}"\nunique = ["room", "day"]',
        f'pointer = "{top}/*/team"\nrefers-to = "t.{target}#{target_top}/*/id"',
    )
    now, before = (
        tree(text, {f"m.{form}": written(ours, form), f"t.{target}": written(theirs, target)})
        for ours, theirs in ((members, teams), (old, old_teams))
    )
    expected = model(members, teams)
    assert Counter(each.values for each in violations(now)) == expected
    changed = [path for path in now.paths() if now.read(path) != before.read(path)]
    new = {each.values for each in violations(now, [before], changed)}
    assert new == set(expected - model(old, old_teams))


@pytest.mark.parametrize(
    "content",
    [
        b"id,email,team\n1,zo\xc3\xab,red\n2,zo\xc3\xab,blue",
        b"\xef\xbb\xbfID,Email,Team\r\n1,zo\xc3\xab,red\r\n2,zo\xc3\xab,blue\r\n\r\n\r\n",
        b'"id";"email";"team"\n1;"zo\xeb";"red"\n2;zo\xeb;blue\n3\n',
        b"id, email, team\n1, zo\xc3\xab, red\n2,zo\xc3\xab , blue\n",
    ],
)
def test_a_table_counts_as_people_save_it(content: bytes) -> None:
    found = violations(tree(rules("m.csv", UNIQUE, TEAM), {"m.csv": content}))
    assert [each.message for each in found] == [
        "m.csv /#3, id 2: 'zoë' is also at /#2 (unique = \"email\")",
        "m.csv /#3/team, id 2: 'blue' doesn't exist (refers-to = \"teams.csv#/*/id\")",
    ]


@pytest.mark.parametrize(
    ("path", "content", "place", "pointers"),
    [
        ("a.yaml", "- &a {team: blue}\n- {<<: *a}\n- {team: 7}", TEAM, ["/0/team", "/1/team"]),
        ("a.yaml", "email: a\n---\nemail: a\n", UNIQUE, ["/1"]),
        ("a.yaml", "# nobody yet\n", UNIQUE, []),
        ("a.jsonl", '{"email": 1}\n{"email": "1"}\n{"email": 1.0}\n', UNIQUE, ["/1"]),
        ("a.json", '{"a": {"email": "x"}, "b": {"email": "x"}}', UNIQUE, ["/b"]),
        ("a.json", '[{"team": ["red", null, "blue"]}]', TEAM, ["/0/team/2"]),
        ("a.json", '["a", "a"]', 'pointer = ""\nunique = ""', ["/1"]),
        ("a.json", '[{"a": {"b": 1}}, {"a": {"b": 1}}]', 'pointer = ""\nunique = "/a/b"', ["/1"]),
        ("a.json", "[[1], [1]]", 'pointer = "/*"\nunique = ""', []),
        (
            "a.yaml",
            "jobs: {a: {needs: b}, b: {needs: [a, c]}}",
            'pointer = "/**/needs"\nrefers-to = "#/jobs"',
            ["/jobs/b/needs/1"],
        ),
        (
            "a.toml",
            "[[a.b]]\nday = 2027-01-01\n[[a.b]]\nday = 2027-01-01",
            'pointer = "/a.b"\nunique = "day"',
            ["/a/b/1"],
        ),
        ("README", "no data", UNIQUE, []),
    ],
)
def test_a_rule_selects_values(path: str, content: str, place: str, pointers: list[str]) -> None:
    found = violations(tree(rules(path, place), {path: content}))
    assert [each.pointer for each in found] == pointers


def test_a_record_is_named_by_its_declared_key() -> None:
    text = rules("a.json", 'pointer = ""\nidentity = "sku"', TEAM)
    content = '[{"id": 1, "sku": "k", "team": "blue"}, {"sku": "k"}]'
    repeated, dangling = violations(tree(text, {"a.json": content}))
    assert (repeated.kind, repeated.record, dangling.record) == ("identity", *[{"sku": "k"}] * 2)


@pytest.mark.parametrize(
    ("path", "content", "place", "reason"),
    [
        (
            "a.csv",
            "team\nred\n",
            TEAM.replace("teams", "taems"),
            "taems.csv: there is no such file",
        ),
        ("a.csv", "team\nred\n", TEAM.replace("/id", "/di"), "no column 'di'"),
        ("a.csv", "team\nred\n", TEAM.replace("/id", "/i*"), "no column 'i*'"),
        ("a.csv", "email\na\n", UNIQUE.replace('""', '"/*"'), "is no column"),
        ("a.csv", "email\ra\r", UNIQUE, "carriage return"),
        ("a.csv", "email\na\n".encode("utf-16"), UNIQUE, "UTF-8"),
        ("a.json", "[", UNIQUE, "not JSON"),
        ("a.yaml", "- a: 1\n  a: 2", UNIQUE, "line 2 is repeated"),
    ],
)
def test_a_rule_that_cannot_be_checked_is_one_violation(
    path: str, content: str | bytes, place: str, reason: str
) -> None:
    [found] = violations(tree(rules(path, place), {path: content}))
    assert (found.values, reason in found.message) == ((), True)


def test_no_old_mistake_becomes_new() -> None:
    def new(old_rules: str, old: dict[str, str | bytes]) -> list[Violation]:
        now = tree(rules("a.json", TEAM), {"a.json": '[{"team": "red"}, {"team": "blue"}]'})
        return violations(now, [tree(old_rules, old)])

    dirty, same = '[{"team": "blue"}]', rules("a.json", TEAM)
    assert new(same, {"a.json": "[]"})
    assert not new(same, {"a.json": dirty})
    assert not new("version = 1", {"a.json": dirty})
    assert not new(same, {"a.json": dirty[:-1]})
    assert not new(rules("b.json", TEAM), {"b.json": dirty})


@pytest.mark.parametrize(
    "rule",
    [
        'unique = "other.csv#/*/id"',
        'unique = "*"',
        "unique = []",
        "unique = true",
        'unique = {field = "email", ignore-case = true}',
        'unique = "email"\nignore-case = true',
        'refers-to = ["t.csv#/*/a", "t.csv#/*/b"]',
        'refers-to = "teams/*.json#/id"',
        'refers-to = "../teams.csv#/*/id"',
        'refers-to = "teams.csv"',
        'refers-to = "teams.csv#id"',
        'refers-to = "teams.csv#/*/id"\non-delete = "cascade"',
    ],
)
def test_an_unsupported_rule_is_invalid_but_changes_no_merge(rule: str) -> None:
    content = rules("a.json", f'pointer = ""\n{rule}').encode()
    with pytest.raises(InvalidRules, match=r"a\.json"):
        read_rules(content)
    in_effect = rules_in_effect(content)
    assert (in_effect.error, len(in_effect.skipped)) == ("", 1)


ONCE, TWICE = "email\na\n", "email\na\na\n"


@pytest.mark.parametrize(
    ("place", "old", "now", "paths"),
    [
        (UNIQUE, (TWICE, ONCE), (ONCE, TWICE), ["b.csv"]),
        (UNIQUE, ("x\n1\n", ONCE), (ONCE, "x\n1\n"), ["b.csv"]),
        (UNIQUE, (TWICE,), (ONCE, TWICE), []),  # The old rows have moved to an archive.
        (TEAM, ("team\nblue\n", "team\nred\n"), ("team\nred\n", "team\nblue\n"), []),
    ],
)
def test_a_repair_excuses_no_mistake_in_another_file(
    place: str, old: tuple[str, ...], now: tuple[str, ...], paths: list[str]
) -> None:
    before, after = (
        tree(rules("?.csv", place), dict(zip(("a.csv", "b.csv"), contents, strict=False)))
        for contents in (old, now)
    )
    assert [each.path for each in violations(after, [before])] == paths


def test_an_edit_of_the_rules_lets_no_old_mistake_excuse_a_new_one() -> None:
    text = rules("a.csv", TEAM, 'pointer = "/*/coach"\nrefers-to = "#/*/id"')
    old = tree(text, {"a.csv": "id,team,coach\n1,2,1\n"})
    [new] = violations(tree(text + "# why\n", {"a.csv": "id,team,coach\n1,2,2\n"}), [old])
    assert new.pointer == "/#2/coach"


@pytest.mark.parametrize(("encoding", "letters"), [("cp1251", "ЃЌЃ"), ("shift_jis", "山抗蹴抗")])
def test_letters_of_any_code_page_stay_distinct(encoding: str, letters: str) -> None:
    content = "\n".join(["email", *letters]).encode(encoding)
    assert len(violations(tree(rules("m.csv", UNIQUE), {"m.csv": content}))) == 1


@pytest.mark.parametrize("time", ["2027-01-01T10:00:00", "2027-01-01T10:00:00Z", "2027-01-01"])
def test_a_time_in_toml_equals_that_in_a_table(time: str) -> None:
    files: dict[str, str | bytes] = {"a.toml": f"a.team = {time}", "teams.csv": f"id\n{time}\n"}
    assert violations(tree(rules("a.toml", TEAM), files)) == []
