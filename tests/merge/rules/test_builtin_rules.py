"""What everybody's files get without asking: docs/formats/rules.md."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from mirrored import clean_value, merge_texts, merge_values

from pyvcs.merge.driver import merge_file
from pyvcs.merge.rules.builtin_rules import NAMES, builtin_rules
from pyvcs.merge.rules.rules import BUILTIN
from pyvcs.merge.rules.rules_file import read_rules
from pyvcs.merge.rules.rules_for_path import rules_for_path

RULES = {
    "save-times": b"issues.jsonl",
    "package-versions": b"package.json",
    "lock-files": b"deep/composer.lock",
    "notebooks": b"a.ipynb",
    "geojson": b"a.geojson",
}


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "added"),
    [
        pytest.param(
            {"php": "^8.1", "we/log": "^1.0"},
            {"php": "^8.1", "we/log": "^2.0"},
            {"php": "^8.1", "we/log": "^1.0", "we/mail": "^1.0"},
            "^2.0",
            id="one package of the scope",
        ),
        pytest.param(
            {"@we/log": "1.0.0", "left": "1.0.0"},
            {"@we/log": "1.1.0", "left": "1.0.0"},
            {"@we/log": "1.0.0", "@we/mail": "1.0.0", "left": "1.0.0"},
            "1.1.0",
            id="others keep that version",
        ),
        pytest.param(
            {"@we/log": "1.0.0", "@we/old": "1.0.0"},
            {"@we/log": "1.1.0", "@we/old": "1.0.0"},
            {"@we/log": "1.0.0", "@we/mail": "1.0.0", "@we/old": "1.0.0"},
            "1.0.0",
            id="not all of the scope",
        ),
        pytest.param(
            {"@we/log": "1.0.0"},
            {"@we/log": "1.1.0"},
            {"@we/log": "1.0.0", "@they/mail": "1.0.0"},
            "1.0.0",
            id="of another scope",
        ),
    ],
)
def test_what_joins_a_scope_is_raised_with_it(
    base: dict[str, str], ours: dict[str, str], theirs: dict[str, str], added: str
) -> None:
    sides = ({"require": each} for each in (base, ours, theirs))
    new = ({*theirs} - {*base}).pop()
    assert clean_value(merge_values("composer.json", *sides))["require"][new] == added


def test_the_entry_of_the_package_itself_merges_by_members() -> None:
    def lock(**dependencies: str) -> Any:
        return {"packages": {"": {"dependencies": dependencies}}}

    merged = merge_values("a/package-lock.json", lock(x="1"), lock(x="1", y="1"), lock(x="2"))
    assert clean_value(merged) == lock(x="2", y="1")


def test_two_shapes_of_a_feature_are_a_conflict_and_its_properties_merge() -> None:
    def feature(shape: list[list[int]], **properties: Any) -> Any:
        geometry = {"type": "LineString", "coordinates": shape}
        return {"type": "Feature", "properties": {"id": "a", **properties}, "geometry": geometry}

    def features(*found: Any) -> Any:
        return {"type": "FeatureCollection", "features": list(found)}

    other = feature([[9, 9], [8, 8]]) | {"properties": {"id": "b"}}
    merged = merge_values(
        "map.geojson",
        features(feature([[0, 0], [1, 1], [2, 2]]), other),
        features(other, feature([[0, 5], [1, 1], [2, 2]], name="A")),
        features(feature([[0, 0], [1, 1], [2, 7]], year=2020), other),
    )
    assert [each.pointer for each in merged.conflicts] == ["/features/1/geometry/coordinates"]
    found = json.loads(merged.content)["features"][1]
    assert found["properties"] == {"id": "a", "name": "A", "year": 2020}
    assert found["geometry"]["coordinates"] in ([[0, 5], [1, 1], [2, 2]], [[0, 0], [1, 1], [2, 7]])


def test_a_feature_is_reviewed_whose_shape_and_properties_two_sides_changed_on_one_line() -> None:
    base = {"properties": {"name": "Bay"}, "geometry": {"coordinates": [1, 2]}}
    moved = {**base, "geometry": {"coordinates": [1, 3]}}
    named = {**base, "properties": {"name": "The Bay"}}
    merged = merge_texts("bay.geojson", *map(json.dumps, (base, moved, named)))
    assert [(str(each.kind), each.pointer) for each in merged.conflicts] == [("review", "")]
    assert json.loads(merged.content) == {**named, "geometry": moved["geometry"]}


def test_features_that_lines_keep_apart_are_merged_as_git_merges_them() -> None:
    base = {"properties": {"name": "Bay"}, "geometry": {"type": "Point", "coordinates": [1, 2]}}
    moved = {**base, "geometry": {"type": "Point", "coordinates": [1, 3]}}
    named = {**base, "properties": {"name": "The Bay"}}
    merged = merge_values("bay.geojson", base, moved, named)
    assert clean_value(merged) == {**named, "geometry": moved["geometry"]}


@pytest.mark.parametrize(
    ("path", "wrap", "place"),
    [
        (
            "package-lock.json",
            lambda item: {"packages": {"": {}, "node_modules/tide": item}},
            "/packages/node_modules~1tide",
        ),
        ("composer.lock", lambda item: {"packages": [{"name": "tide", **item}]}, "/packages/0"),
        ("bun.lock", lambda item: {"packages": {"tide": [*item.values()]}}, "/packages/tide"),
        ("packages.lock.json", lambda item: {"dependencies": {"net8": {"Tide": item}}}, None),
        ("Package.resolved", lambda item: {"pins": [{"identity": "tide", "state": item}]}, None),
    ],
)
def test_a_package_of_a_lock_file_is_one_conflict(
    path: str, wrap: Callable[[dict[str, str]], Any], place: str | None
) -> None:
    """Otherwise the version of one side could stand beside the hash of the other."""
    versions = [wrap({"version": f"1.{n}.0", "hash": f"{n}f{n}e"}) for n in range(3)]
    merged = merge_values(path, *versions)
    assert len(merged.conflicts) == 1
    assert place in (None, merged.conflicts[0].pointer)
    assert json.loads(merged.content) in versions[1:]


@pytest.mark.parametrize("name", RULES)
def test_each_rule_can_be_switched_off(name: str) -> None:
    rules = read_rules(f"version = 1\n[builtin]\n{name} = false\n".encode())
    path = RULES[name]
    assert rules_for_path(rules, path).places != rules_for_path(BUILTIN, path).places


def test_the_document_names_every_rule() -> None:
    text = Path(__file__).parents[3].joinpath("docs", "formats", "rules.md").read_text("utf-8")
    named = re.findall(
        r"^\| `([a-z-]+)` \| .*$", text.partition("## Built-in rules")[2], re.MULTILINE
    )
    assert {*RULES} == {rule.name for path in RULES.values() for rule in builtin_rules(path)}
    assert [*named] == [*NAMES]
    assert {*NAMES} == {*RULES}


@pytest.mark.parametrize(
    ("path", "text"),
    [
        (b"Cargo.toml", '[dependencies]\nserde = {{ version = "{}", features = ["derive"] }}\n'),
        (b"pyproject.toml", '[project]\nname = "tides"\nversion = "{}"\n'),
        (b"pyproject.toml", '[project]\ndependencies = ["tides>={}"]\n'),
        (b"app/pubspec.yaml", "dependencies:\n  http: ^{}\n"),
        (b".pre-commit-config.yaml", "repos:\n- repo: https://example.org/lint\n  rev: v{}\n"),
        (b"compose.yaml", "services:\n  web:\n    image: example.org/web:{}-alpine\n"),
        (b".ci/build.yml", "steps:\n- uses: example/build@v{}\n- run: make\n"),
    ],
)
def test_a_manifest_in_toml_or_yaml_gets_the_higher_version(path: bytes, text: str) -> None:
    base, ours, theirs = (text.format(version).encode() for version in ("1.2.0", "1.9.0", "1.10.1"))
    assert merge_file(path, base=base, ours=ours, theirs=theirs).content == theirs
    assert merge_file(path, base=base, ours=theirs, theirs=ours).content == theirs


def test_a_version_in_yaml_may_be_a_whole_number() -> None:
    merged = merge_texts("harbour.yaml", "version: 7\n", "version: 9\n", "version: 8\n")
    assert (merged.is_clean, merged.content) == (True, b"version: 9\n")


@pytest.mark.parametrize(
    "text", ["host: 10.0.0.{}\n", 'cpus: "{}"\n', "host: db-{}.example.com\n", "at: 09.30.{}\n"]
)
def test_an_address_in_yaml_is_no_version(text: str) -> None:
    base, ours, theirs = (text.format(number).encode() for number in (11, 12, 14))
    assert not merge_file(b"deploy/harbour.yaml", base=base, ours=ours, theirs=theirs).is_clean


def test_what_a_pnpm_lock_found_stays_with_what_was_asked_for() -> None:
    text = "importers:\n  .:\n    dependencies:\n      log:\n{}"
    base, ours, theirs = (
        text.format(f"        specifier: {wanted}\n        version: {found}\n").encode()
        for wanted, found in (("^1.0.0", "1.0.0"), ("1.0.0", "1.0.0"), ("^1.0.0", "1.0.1"))
    )
    assert not merge_file(b"pnpm-lock.yaml", base=base, ours=ours, theirs=theirs).is_clean


@pytest.mark.parametrize(
    ("name", "times", "latest"),
    [
        ("updated_at", ("2026-03-01T10:00:00Z", "2026-03-02T10:00:00Z", "2026-03-02T09:59:00Z"), 1),
        ("mtime", (1_700_000_000, 1_700_000_500, 1_700_000_900.5), 2),
        ("lastModified", ("2026-03-01", "2026-03-02", "soon"), None),  # not all are times
        ("modified_at", ("2026-03-01T10:00Z", "2026-03-01T11:00Z", "2026-03-01T11:00+02:00"), 1),
        ("generatedOn", ("2026-03-01", "2026-03-02", "2026-03-03"), 2),
        ("LastSeen", ("2026-03-01", "2026-03-02", "2026-03-03"), 2),
        ("date_edited", ("2026-03-01", "2026-03-02", "2026-03-03"), 2),
        ("lastWriteTime", ("2026-03-01T10:00Z", "2026-03-01T11:00Z", "2026-03-01T12:00Z"), 2),
        ("last_used", ("2026-03-01", "2026-03-03", "2026-03-02"), 1),
        ("modificationDate", ("2026-03-01", "2026-03-02", "2026-03-03"), 2),
        ("credited", ("2026-03-01", "2026-03-02", "2026-03-03"), None),
        ("last_sync", ("2026-03-01T10:00:01.5", "2026-03-01T10:00:01.7", "2026-03-01T10:00:01"), 1),
        ("dateModified", ("2026-03-01T10:00Z", "2026-03-01T11:00Z", "2026-03-01T11:00"), None),
        ("lastName", ("Lund", "Berg", "Dahl"), None),
        ("lastDay", ("2026-03-01", "2026-03-02", "2026-03-03"), None),  # people set these
        ("nextUpdate", ("2026-03-01", "2026-03-02", "2026-03-03"), None),
        ("startTimestamp", (1_700_000_000, 1_700_000_500, 1_700_000_900), None),
        ("due", ("2026-03-01T10:00:00Z", "2026-03-02T10:00:00Z", "2026-03-03T10:00:00Z"), None),
    ],
)
def test_of_two_times_of_the_last_save_the_later_one_is_kept(
    name: str, times: tuple[object, ...], latest: int | None
) -> None:
    documents = [{"boats": [{"id": 1, name: time}]} for time in times]
    merged = merge_values("harbour.json", *documents)
    assert merged.is_clean is (latest is not None)
    if latest is not None:
        assert json.loads(merged.content) == documents[latest]


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("log.ini", "saved = {}\n"),
        ("log.properties", "saved={}\n"),
        ("log.jsonld", '{{"saved": "{}"}}'),
    ],
)
def test_times_of_saves_are_known_in_every_document(path: str, text: str) -> None:
    base, ours, theirs = (text.format(f"2026-03-0{day}") for day in (1, 3, 2))
    merged = merge_texts(path, base, ours, theirs)
    assert (merged.is_clean, merged.content.decode()) == (True, ours)


@pytest.mark.parametrize(
    ("name", "before", "after", "is_lost"),
    [
        ("lastSeen", "2026-03-01", "2026-03-02", False),
        ("lastmod", "2026-03-01", "2026-03-02", False),
        ("lastName", "Lund", "Berg", True),
        ("lastDay", "2026-03-01", "2026-03-02", True),
        ("timestamp", "2026-03-01", "2026-03-02", True),
    ],
)
def test_a_deleted_record_only_comes_back_for_an_edit_of_a_person(
    name: str, before: str, after: str, is_lost: bool
) -> None:
    base, ours = ({"crew": [{"id": 1, name: text}]} for text in (before, after))
    assert merge_values("crew.json", base, ours, {"crew": []}).is_clean is not is_lost


def test_a_nonce_stays_with_its_secret() -> None:
    documents = [{"cipher": text, "boxNonce": text} for text in ("a", "b", "c")]
    found = merge_values("vault.json", *documents)
    assert [each.pointer for each in found.conflicts] == ["/cipher", "/boxNonce"]


def test_counts_of_saves_go_up() -> None:
    base, ours, theirs = (
        {"revision": count, "boats": {"red": red}} for count, red in ((7, 1), (9, 2), (8, 1))
    )
    assert clean_value(merge_values("harbour.json", base, ours, theirs)) == ours
