"""One path merged: which kind of merge, and what it reports."""

import pytest

from pyvcs.errors import InvalidDocument
from pyvcs.merge import ABSENT
from pyvcs.merge.file.merge_document import merge_by_value
from pyvcs.merge.file.merged_file import FileConflict, MergedFile
from pyvcs.merge.json.value_rules import NO_RULES, FileRules
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.text.conflict_markers import Labels
from support.file_merges import merge_file

LABELS = Labels(base="b", ours="o", theirs="t")


def merged(path: bytes, base: bytes | None, ours: bytes, theirs: bytes) -> MergedFile:
    return merge_file(path, base=base, ours=ours, theirs=theirs, labels=LABELS)


@pytest.mark.parametrize("content", [b"", b"text\n", b'{"a": 1}', b"\0\1", b"{broken"])
def test_what_one_side_changed_is_taken_without_a_look_at_it(content: bytes) -> None:
    for base, ours, theirs in ((b"old", b"old", content), (b"old", content, b"old")):
        assert merged(b"a.json", base, ours, theirs) == MergedFile(content, (), "same")
    assert merged(b"a.json", b"old", content, content) == MergedFile(content, (), "same")


def test_what_only_looks_like_json_is_text() -> None:
    versions = b"[core]\na=1\n\nb=1\n", b"[core]\na=2\n\nb=1\n", b"[core]\na=1\n\nb=2\n"
    result = merged(b"app.conf", *versions)
    assert (result.content, result.note) == (b"[core]\na=2\n\nb=2\n", "")


def test_a_json_conflict_names_its_pointer_and_holds_values() -> None:
    result = merged(b"a.json", b'{"a": {"x": 1.0}}', b"{}", b'{"a": {"x": 1.0, "y": [2]}}')
    assert result.content == b'{"a": {"x": 1.0, "y": [2]}}'
    assert result.conflicts == (
        FileConflict(ConflictKind.VALUE_DELETE, "/a", {"x": 1.0}, ABSENT, {"x": 1.0, "y": [2]}),
    )
    assert not result.is_clean


def test_what_is_no_json_merges_as_text_and_the_note_says_why() -> None:
    result = merged(b"a.json", b"{\n'c'\n}\n", b"{\n'd'\n}\n", b"{\n'c'\n}\n\n")
    assert result.content == b"{\n'd'\n}\n\n"
    assert result.format == "text"
    assert result.note.startswith("merged as text: not JSON:")


def test_asked_for_json_it_is_json_or_an_error() -> None:
    good, bad = (b"{}", b'{"a": 1}', b'{"b": 1}'), b"{"
    result = merge_by_value("json", base=good[0], ours=good[1], theirs=good[2], rules=NO_RULES)
    assert result.content == b'{"a": 1, "b": 1}'
    for n in range(3):
        base, ours, theirs = (bad if m == n else content for m, content in enumerate(good))
        with pytest.raises(InvalidDocument):
            merge_by_value("json", base=base, ours=ours, theirs=theirs, rules=NO_RULES)


def test_asked_for_text_json_is_text() -> None:
    rules = FileRules(driver="text")
    result = merge_file(
        b"a.json", base=b"[1]\n", ours=b"[2]\n", theirs=b"[3]\n", labels=LABELS, rules=rules
    )
    assert result.format == "text"
    assert result.conflicts == (FileConflict(ConflictKind.CONTENTS),)
    assert result.content.startswith(b"<<<<<<< o\n")


def test_a_text_added_on_both_sides_is_a_conflict_of_its_own_kind() -> None:
    result = merged(b"a", None, b"1\nsame\n", b"2\nsame\n")
    assert result.conflicts == (FileConflict(ConflictKind.ADD_ADD),)
    assert merged(b"a", None, b"same\n", b"same\n").is_clean


def test_two_different_new_documents_are_in_conflict() -> None:
    result = merged(b"a.json", None, b'{"a": 1}', b'{"b": 1}')
    assert result.conflicts == (FileConflict(ConflictKind.VALUE, "", ABSENT, {"a": 1}, {"b": 1}),)
    result = merged(b"a.json", None, b"[1]", b"[2]")
    assert result.conflicts == (FileConflict(ConflictKind.VALUE, "", ABSENT, [1], [2]),)


def test_a_binary_file_changed_on_both_sides_shows_the_side_that_sorts_last() -> None:
    for ours, theirs in ((b"\0a", b"\0b"), (b"\0b", b"\0a")):
        result = merged(b"x.bin", b"\0", ours, theirs)
        assert result == MergedFile(b"\0b", (FileConflict(ConflictKind.BINARY),), "binary")


TWICE = b'{\n  "a": 1,\n  "a": 1,\n  "b": 2,\n  "c": 3,\n  "d": 4,\n  "e": 5\n}\n'


@pytest.mark.parametrize("note", [b"", b"// a note\n"])
def test_a_key_that_both_sides_added_is_a_conflict_beside_doubled_keys(note: bytes) -> None:
    """A key stands twice before, so that no pointer can name the other one; git doubles it."""
    base = note + TWICE
    ours = base.replace(b'  "b": 2,\n', b'  "b": 2,\n  "new": 1,\n')
    theirs = base.replace(b'  "e": 5\n', b'  "new": 2,\n  "e": 5\n')
    found = merged(b"x.json", base, ours, theirs)
    assert [conflict.kind for conflict in found.conflicts] == [ConflictKind.KEY]
    assert found.content.count(b'"new": 1') == found.content.count(b'"new": 2') == 1
    assert merged(b"x.json", base, theirs, ours).conflicts == found.conflicts


@pytest.mark.parametrize(
    ("ours", "theirs"),
    [
        (TWICE.replace(b'"b": 2', b'"b": 3'), TWICE.replace(b'"e": 5', b'"e": 6')),
        (TWICE.replace(b'  "a": 1,\n', b"", 1), TWICE.replace(b'"e": 5', b'"e": 6')),
        (
            TWICE.replace(b'  "b": 2,\n', b'  "b": 2,\n  "b": 2,\n'),
            TWICE.replace(b'"e": 5', b'"e": 6'),
        ),
        (
            TWICE.replace(b'  "a": 1,\n', b"", 1).replace(b'"e": 5', b'"e": 6'),
            TWICE.replace(b'  "a": 1,\n', b"", 1).replace(b'"c": 3', b'"c": 4'),
        ),
    ],
)
def test_a_key_that_stood_twice_or_that_one_side_doubled_is_no_conflict(
    ours: bytes, theirs: bytes
) -> None:
    assert merged(b"x.json", TWICE, ours, theirs).is_clean


def test_where_all_is_text_no_key_is_looked_for() -> None:
    base = b"a\n{\n" + TWICE[2:]
    ours = base.replace(b'  "b": 2,\n', b'  "b": 2,\n  "new": 1,\n')
    theirs = base.replace(b'  "e": 5\n', b'  "new": 2,\n  "e": 5\n')
    assert merged(b"x.json", base, ours, theirs).is_clean
