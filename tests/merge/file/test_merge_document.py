"""YAML and TOML merge by value: both edits are there, and every other byte is."""

from collections.abc import Callable

import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge.documents.read_document import document_with, read_document
from pyvcs.merge.json.value import Json, Number
from pyvcs.merge.rules.read_value_rule import rules_of_mapping
from support.file_merges import merge_file
from support.mirrored import merge_texts

WORKFLOW = """\
name: CI
jobs:
  test:
    runs-on: ubuntu
    steps:
      - run: make test   # all of them
"""


def test_both_sides_add_a_job_at_one_position() -> None:
    ours = WORKFLOW + "  lint:\n    # quick\n    runs-on: ubuntu\n"
    theirs = WORKFLOW + "  docs:\n    runs-on: macos\n"
    assert merge_texts("ci.yml", WORKFLOW, ours, theirs).content.decode() == (
        WORKFLOW + "  docs:\n    runs-on: macos\n  lint:\n    # quick\n    runs-on: ubuntu\n"
    )


def test_both_sides_remove_the_last_members_of_a_block() -> None:
    base = "boats:\n  - id: red\n  - id: blue\ncrew:\n  ann: 1\n  bo: 2\n"
    ours = "boats:\n  - id: red\ncrew:\n  ann: 1\n"
    theirs = "boats:\n  - id: blue\ncrew:\n  bo: 2\n"
    assert merge_texts("a.yaml", base, ours, theirs).content == b"boats: []\ncrew: {}\n"


def test_without_libyaml_the_parser_in_python_is_used(monkeypatch: pytest.MonkeyPatch) -> None:
    """The parser in Python refuses this tab, so it is of no use for a canonical merge."""
    base, ours, theirs = "a: 1\t2\nb: 1\n", "a: 1\t2\nb: 2\n", "a: 2\t2\nb: 1\n"
    assert merge_texts("a.yaml", base, ours, theirs).content == b"a: 2\t2\nb: 2\n"
    monkeypatch.setattr(yaml, "__with_libyaml__", False)
    assert merge_texts("a.yaml", base, ours, theirs).format == "text"
    assert merge_texts("a.yaml", *(f"{each}\a" for each in (base, ours, theirs))).format == "text"
    plain = (each.replace("\t", " ") for each in (base, ours, theirs))
    assert merge_texts("a.yaml", *plain).content == b"a: 2 2\nb: 2\n"


def test_one_side_indents_what_the_other_one_edits() -> None:
    base = "a:\n- x: 1\n- y: 2\n"
    ours = "a:\n  - x: 1\n  - y: 2\n"
    assert merge_texts("a.yaml", base, ours, "a:\n- x: 1\n- y: 3\n").content == (
        b"a:\n  - x: 1\n  - y: 3\n"
    )


def test_both_sides_indent_other_lines() -> None:
    """In TOML, the members of a table may start in different columns."""
    base = "[boat]\na = 1\nb = 1\nc = 1\n"
    ours, theirs = "[boat]\n  a = 1\n  b = 1\nc = 1\n", "[boat]\n  a = 1\nb = 1\nc = 1\nd = 1\n"
    assert merge_texts("a.toml", base, ours, theirs).content.decode() == ours + "d = 1\n"


def test_a_value_and_the_comment_about_it_are_one_decision() -> None:
    base = "uses: tool@aaa  # v1\nx: 1\n"
    merged = merge_texts("a.yml", base, base.replace("aaa", "bbb"), base.replace("v1", "v2"))
    assert not merged.is_clean


def test_an_edited_value_that_the_other_side_deleted_keeps_its_comment() -> None:
    base = "a: 1\n# all of them\nboats:\n  red: 1  # old\n"
    merged = merge_texts("a.yml", base, base.replace("red: 1", "red: 2"), "a: 1\n")
    assert [each.pointer for each in merged.conflicts] == ["/boats"]
    assert merged.content.decode() == base.replace("red: 1", "red: 2")


def test_line_endings_of_windows_and_the_byte_order_mark_stay() -> None:
    base = "\ufeffa: 1\r\nb:\r\n- 1\r\n"
    merged = merge_texts("a.yml", base, base.replace("a: 1", "a: 2"), base.replace("- 1", "- 2"))
    assert merged.content.decode() == "\ufeffa: 2\r\nb:\r\n- 2\r\n"


@pytest.mark.parametrize("path", ["boat.yaml", "boat.toml", "boat.ini"])
@pytest.mark.parametrize(
    "save", [lambda text: text.replace("\n", "\r\n"), lambda text: "\ufeff" + text]
)
def test_one_side_changes_the_line_endings_or_the_byte_order_mark(
    path: str, save: Callable[[str], str]
) -> None:
    sign = ": " if path == "boat.yaml" else " = "
    base, theirs, ours, both = (
        f"sails{sign}{sails}\noars{sign}{oars}\n"
        for sails, oars in ((1, 4), (2, 4), (1, 6), (2, 6))
    )
    assert merge_texts(path, base, save(ours), theirs).content.decode() == save(both)
    assert merge_texts(path, save(base), ours, save(theirs)).content.decode() == both


@pytest.mark.parametrize(
    ("path", "sign"), [("a.yaml", ": "), ("a.toml", " = "), (".env", "="), ("de.properties", "=")]
)
def test_a_key_with_two_values_is_a_conflict(path: str, sign: str) -> None:
    """Lines would merge cleanly: the edits are far apart."""
    base = "".join(f"{key}{sign}1\n" for key in "acdefg")
    merged = merge_texts(path, base, f"b{sign}2\n{base}", f"{base}b{sign}3\n")
    assert [each.pointer for each in merged.conflicts] == ["/b"]
    same = merge_texts(path, base, f"b{sign}2\n{base}", f"{base}b{sign}2\n")
    assert same.is_clean
    assert same.content.count(b"b") == 1


def test_an_invalid_document_merges_by_lines_but_gets_no_new_duplicate() -> None:
    base = "x: 1\nx: 2\na: 1\nb: 1\nc: 1\nd: 1\n"
    fine = merge_texts("a.yaml", base, base.replace("a: 1", "a: 2"), base.replace("d: 1", "d: 2"))
    assert fine.content.decode() == base.replace("a: 1", "a: 2").replace("d: 1", "d: 2")
    doubled = merge_texts("a.yaml", base, "n: 1\n" + base, base + "n: 2\n")
    assert not doubled.is_clean
    assert "changes of both sides at /n" in doubled.note


def test_an_edit_of_a_repeated_section_never_lands_in_another_one() -> None:
    one, two, three, four = (f"[boat]\nname = {name}\n" for name in "abcd")
    found = merge_texts(
        "fleet.ini", one + two + three, two + three + four, f"{one}w = 9\n{two}{three}"
    )
    assert not found.is_clean


def test_a_duplicate_key_that_all_versions_have_stays_as_it_is() -> None:
    base = "en:\n  save: Save\n  save: Store\n  undo: Undo\n"
    merged = merge_texts("en.yml", base, base + "  open: Open\n", base + "  close: Close\n")
    assert merged.is_clean
    assert merged.content.decode() == base + "  close: Close\n  open: Open\n"
    both = merge_texts("en.yml", base, base.replace("Store", "Keep"), base.replace("Store", "File"))
    assert b"<<<<<<<" in both.content


def test_a_folded_text_merges_line_by_line() -> None:
    base = "args: >-\n  --all\n  --quiet\n  --fast\n  --from a\n"
    ours, theirs = base.replace("--all", "--some"), base.replace("from a", "from b")
    assert merge_texts("a.yml", base, ours, theirs).content.decode() == ours.replace(
        "from a", "from b"
    )
    assert not merge_texts("a.yml", base, ours, base.replace("--all", "--none")).is_clean


def test_a_colour_is_not_a_comment() -> None:
    base, ours, theirs = (f'border = "#{n}"  # {n}\n' for n in (0, 0, 0))
    merged = merge_texts(
        "a.toml", base, ours.replace('"#0"', '"#1"'), theirs.replace('"#0"', '"#2"')
    )
    assert [each.pointer for each in merged.conflicts] == ["/border"]


def test_both_sides_add_an_anchor_with_the_same_name() -> None:
    """The last alias would refer to the other anchor, and most parsers refuse the file."""
    base = "a: 1\nb: 1\nc: 1\nd: 1\ne: 1\n"
    ours = base.replace("a: 1", "a: &it 2").replace("e: 1", "e: *it")
    merged = merge_texts("a.yaml", base, ours, base.replace("c: 1", "c: &it 3\nx: *it"))
    assert not merged.is_clean


def test_an_alias_keeps_its_anchor() -> None:
    base = "a: &x 1\nb: *x\nc: 1\nd: 1\ne: 1\n"
    merged = merge_texts("a.yaml", base, "a: 1\nb: 1\nc: 1\nd: 1\ne: 1\n", base + "f: *x\n")
    assert not merged.is_clean


@pytest.mark.parametrize(
    ("path", "text", "pointer"),
    [
        ("a.yaml", "web:\n  n: 10 # visits\n", "/web/n"),
        ("a.toml", "[web.stats]\nn = 10 # visits\n", "/web.stats/n"),
    ],
)
def test_rules_apply_by_pointer(path: str, text: str, pointer: str) -> None:
    texts = (text.replace("10", number).encode() for number in ("10", "11", "15"))
    base, ours, theirs = texts
    rules = rules_of_mapping({pointer: "counter"})
    merged = merge_file(path, base=base, ours=ours, theirs=theirs, rules=rules)
    assert merged.is_clean
    assert merged.content.decode() == text.replace("10", "16")


@pytest.mark.parametrize(
    ("path", "text", "value", "expected"),
    [
        ("a.yaml", "x: a\n", "*.js", 'x: "*.js"\n'),
        ("a.yaml", "x: a\n", "3.10", 'x: "3.10"\n'),
        ("a.yaml", "x: 'a'\n", "it's", "x: 'it''s'\n"),
        ("a.yaml", "x: |\n  a\n  b\ny: 1\n", "c\nd\n", "x: |\n  c\n  d\ny: 1\n"),
        ("a.yaml", "b: &b 1\nx: 'a'\n", "\0*b", "b: &b 1\nx: *b\n"),
        ("a.toml", 'x = "a"  # why\n', 'say "a"', "x = 'say \"a\"'  # why\n"),
        ("a.toml", "x = 1.5\n", Number("2.50"), "x = 2.50\n"),
        ("a.toml", 'x = "1.5"\n', "2.50", 'x = "2.50"\n'),
        ("a.toml", 'x = "a"\n', '"\\\\d"', 'x = "\\\\d"\n'),
        ("a.toml", "x = 1\n", "a", 'x = "a"\n'),
        (
            "a.yaml",
            "x:\n- id: a\n  y: 1  # why\n",
            [{"id": "b", "y": 1}],
            "x:\n- id: b\n  y: 1  # why\n",
        ),
        ("a.yaml", "b: &b 1\nx: a\n", ["a", "\0*b"], 'b: &b 1\nx: ["a", *b]\n'),
        ("a.toml", "[t]\nx = 1\n[x]\ny = 'a'\n", {"y": ["b"]}, "[t]\nx = 1\n[x]\ny = ['b']\n"),
    ],
)
def test_a_new_value_has_the_quotes_that_it_needs(
    path: str, text: str, value: Json, expected: str
) -> None:
    document = read_document(path.encode(), text.encode())
    assert isinstance(document, dict)
    new = document_with(path.encode(), text.encode(), {**document, "x": value})
    assert new.decode() == expected


LOCK = "".join(f'[[package]]\nname = "{name}"\nversion = "1"\n\n' for name in "acegikm")


def test_a_lock_file_has_no_package_twice() -> None:
    package = '[[package]]\nname = "z"\nversion = "1"\n\n'
    merged = merge_texts("Cargo.lock", LOCK, package + LOCK, LOCK + package)
    assert merged.content.count(b'"z"') == 1


CARGO = """\
[[package]]
name = "app"
version = "0.1.0"
dependencies = [
 "log",
 "serde",
]

[[package]]
name = "log"
version = "{0}"
source = "registry+https://example.org"
checksum = "{0}{0}"

[[package]]
name = "serde"
version = "{1}"
source = "registry+https://example.org"
checksum = "{1}{1}"
"""
YARN = """\
log@^1.0.0:
  version "{0}"
  resolved "https://example.org/log-{0}.tgz"
  integrity sha512-{0}
  dependencies:
    ansi "^{0}"

serde@^1.0.0:
  version "{1}"
  resolved "https://example.org/serde-{1}.tgz"
  integrity sha512-{1}
"""


@pytest.mark.parametrize(("path", "lock"), [("Cargo.lock", CARGO), ("yarn.lock", YARN)])
def test_an_entry_of_a_lock_file_is_one_unit(path: str, lock: str) -> None:
    base, ours = lock.format("1.0.0", "1.0.0"), lock.format("1.0.1", "1.0.0")
    other_package = merge_texts(path, base, ours, lock.format("1.0.0", "1.0.2"))
    assert other_package.is_clean
    assert other_package.content.decode() == lock.format("1.0.1", "1.0.2")
    same_package = merge_texts(path, base, ours, lock.format("1.0.2", "1.0.0"))
    assert same_package.content.count(b"<<<<<<<") == 1


def test_the_dependencies_of_the_project_itself_merge_by_lines() -> None:
    base = CARGO.format("1", "1")
    ours, theirs = base.replace(' "log",', ' "git",\n "log",'), base.replace(' "serde",', "")
    assert merge_texts("Cargo.lock", base, ours, theirs).is_clean


def test_the_hashes_of_all_packages_in_one_table_merge_by_lines() -> None:
    files = '{name} = [\n    {{file = "{name}.whl", hash = "sha256:{hash}"}},\n]\n'
    base = "[metadata.files]\n" + "".join(files.format(name=each, hash=1) for each in "abcd")
    ours, theirs = (base.replace(f'{each}.whl", hash = "sha256:1', "x") for each in "ad")
    assert merge_texts("poetry.lock", base, ours, theirs).is_clean


scalars = st.none() | st.booleans() | st.integers(-99, 99) | st.text("ab #:-'\"", max_size=6)
values = st.recursive(
    scalars,
    lambda inner: (
        st.lists(inner, max_size=3) | st.dictionaries(st.sampled_from("pqrs"), inner, max_size=3)
    ),
    max_leaves=8,
)


@pytest.mark.slow
@given(
    st.dictionaries(st.sampled_from("abcdef"), values, min_size=2, max_size=6),
    st.data(),
)
def test_edits_of_different_keys_are_both_there(
    base: dict[str, object], data: st.DataObject
) -> None:
    first, second = data.draw(st.permutations(sorted(base)))[:2]
    ours = {**base, first: data.draw(values), "ours": data.draw(values)}
    theirs = {**base, second: data.draw(values), "theirs": data.draw(values)}
    texts = (yaml.safe_dump(each, sort_keys=False) for each in (base, ours, theirs))
    merged = merge_texts("a.yaml", *texts)
    assert merged.is_clean
    assert yaml.safe_load(merged.content) == {
        **ours,
        second: theirs[second],
        "theirs": theirs["theirs"],
    }


@pytest.mark.parametrize(("path", "key"), [("a.yaml", "python: "), ("a.toml", "python = ")])
def test_a_number_with_quotes_is_a_text(path: str, key: str) -> None:
    """3.10 is the number 3.1 for all readers, so that one side gave it quotes."""
    base, ours, theirs = (f"{key}{value}\n" for value in ("3.10", '"3.10"', "3.11"))
    assert [each.pointer for each in merge_texts(path, base, ours, theirs).conflicts] == ["/python"]
    assert not merge_texts(path, base + "a" + key[1:] + "1\n", ours, "").is_clean


def test_a_number_never_becomes_a_string() -> None:
    base, ours, theirs = b"{a: x}\n", b"cpu: {limit: 1.5}\na: y\n", b"{b: true, a: x}\n"
    merged = merge_file(b"a.yaml", base=base, ours=ours, theirs=theirs)
    assert merged.content == b'{"b": true, "cpu": {"limit": 1.5}, "a": y}\n'


SERVICE = "kind: Service\nname: web\nports:\n  - 80\n"


def test_one_side_adds_a_second_document_and_the_other_one_edits_the_first() -> None:
    second = "---\nkind: Secret\nname: key\n"
    edited = SERVICE.replace("80", "443")
    merged = merge_texts("web.yaml", SERVICE, SERVICE + second, edited)
    assert merged.content.decode() == edited + second
    merged = merge_texts("web.yaml", SERVICE + second, SERVICE, edited + second)
    assert merged.content.decode() == edited
    merged = merge_texts("web.yaml", SERVICE, SERVICE.replace("80", "8080") + second, edited)
    assert [each.pointer for each in merged.conflicts] == ["/0/ports/0"]
    assert read_document(b"web.yaml", merged.content)


def test_a_conflict_in_the_last_of_two_documents_has_markers() -> None:
    second = "---\nkind: Secret\n"
    ours, theirs = SERVICE.replace("80", "8080"), SERVICE.replace("80", "443") + second
    merged = merge_texts("web.yaml", SERVICE + second, ours, theirs)
    assert [each.pointer for each in merged.conflicts] == [None]
    assert b"<<<<<<<" in merged.content


@pytest.mark.parametrize("end", ["", "[[t]]\n[u]\n[[t]]\n", '[t]\n"b.c" = 1\nb.c = 2\n'])
def test_toml_that_lines_would_make_invalid_shows_one_side(end: str) -> None:
    """The endings are valid TOML that merges only by lines."""
    base = f"x = 1\ny = 2\n{end}"
    ours, theirs = f"a.b = 1\n{base}", f"{base}[a]\nc = 2\n"
    merged = merge_texts("c.toml", base, ours, theirs)
    assert [conflict.kind for conflict in merged.conflicts] == ["key"]
    assert merged.content.decode() == max(ours, theirs)
    assert "only one side" in merged.note
