"""A merge names a new entry that has missed what the other side did to all the others."""

from __future__ import annotations

from typing import Any

import pytest

from pyvcs.merge import Assumption, merge_file, merge_json
from pyvcs.merge.display.assumption_text import assumed_line

OLD, NEW = {"price": 1}, {"price": 1, "tax": 2}


def plans(*entries: Any) -> dict[str, Any]:
    return dict(zip("abcde", entries, strict=False))


def assumed(base: Any, ours: Any, theirs: Any) -> tuple[Assumption, ...]:
    merged, swapped = (
        merge_json(base=base, ours=one, theirs=other)
        for one, other in ((ours, theirs), (theirs, ours))
    )
    assert merged.is_clean
    assert merged.assumed == swapped.assumed
    return merged.assumed


def test_the_line_names_the_entry_and_the_field() -> None:
    assert assumed_line(assumed(plans(OLD, OLD), plans(NEW, NEW), plans(OLD, OLD, OLD))) == (
        "one side added /c without 'tax', which all entries of the other side now have;"
        " assumed that it is not needed there"
    )


def test_a_renamed_field_is_one_assumption() -> None:
    renamed = {"cost": 1}
    assert assumed(plans(OLD, OLD), plans(renamed, renamed), plans(OLD, OLD, OLD)) == (
        Assumption("entry-without-new-field", "/c", column="cost"),
    )


def test_a_field_can_be_inside_another() -> None:
    old, new = {"terms": NEW}, {"terms": OLD}
    assert assumed(plans(old, old), plans(new, new), plans(old, old, old)) == (
        Assumption("entry-with-removed-field", "/c", column="terms/tax"),
    )


def test_a_migration_can_complete_what_some_entries_had() -> None:
    """The line must not claim that a side has changed all entries."""
    base = plans(NEW, OLD, OLD)
    (lacking,) = assumed(base, plans(NEW, NEW, NEW), base | {"d": OLD})
    assert "/d without 'tax', which all entries of the other side now have;" in str(lacking)
    base = plans(OLD, NEW, NEW)
    (left,) = assumed(base, plans(OLD, OLD, OLD), base | {"d": NEW})
    assert "/d with 'tax', which no entry of the other side has any more;" in str(left)


NO_MISS = {
    "one entry changed": (plans(NEW, OLD), plans(NEW, NEW), plans(NEW, OLD, OLD)),
    "an exception": (plans(OLD, OLD, OLD), plans(NEW, NEW, OLD), plans(OLD, OLD, OLD, OLD)),
    "the new entry follows": (plans(OLD, OLD), plans(NEW, NEW), plans(OLD, OLD, NEW)),
    "both sides migrated": (plans(OLD, OLD), plans(NEW, NEW), plans(NEW, NEW, OLD)),
    "the new member is no entry": (plans(OLD, OLD), plans(NEW, NEW), plans(OLD, OLD, 7)),
}


@pytest.mark.parametrize("versions", NO_MISS.values(), ids=NO_MISS)
def test_nothing_is_assumed_without_a_missed_migration(versions: tuple[Any, Any, Any]) -> None:
    assert not assumed(*versions)


def test_under_strict_either_side_keeps_the_entry_and_the_migration() -> None:
    ours, theirs = plans(NEW, NEW), plans(OLD, OLD, OLD)
    merged = merge_json(base=plans(OLD, OLD), ours=ours, theirs=theirs, strict=True)
    assert [(each.kind, each.pointer) for each in merged.conflicts] == [("review", "/c")]
    assert merged.take("ours") == merged.take("theirs") == plans(NEW, NEW, OLD)


@pytest.mark.parametrize(
    ("name", "start", "entry", "tax", "place"),
    [
        ("a.yaml", "", "{0}:\n  price: 1\n{1}", "  tax: 2\n", "/c"),
        ("a.yaml", "", "---\nname: {0}\nprice: 1\n{1}", "tax: 2\n", "/2"),
        ("a.toml", "[site]\nport = 1\n", "[plans.{0}]\nprice = 1\n{1}", "tax = 2\n", "/plans.c"),
        ("a.toml", "", "[[plans]]\nid = '{0}'\nprice = 1\n{1}", "tax = 2\n", "/plans/2"),
        ("a.ini", "", "[{0}]\nprice = 1\n{1}", "tax = 2\n", "/[c]"),
        ("a.jsonl", "", '{{"id": "{0}"{1}}}\n', ', "tax": 2', "/2"),
    ],
)
def test_each_format_has_entries(name: str, start: str, entry: str, tax: str, place: str) -> None:
    def text(names: str, more: str = "") -> bytes:
        return (start + "".join(entry.format(each, more) for each in names)).encode()

    merged = merge_file(name, base=text("ab"), ours=text("ab", tax), theirs=text("abc"))
    assert merged.assumed == (Assumption("entry-without-new-field", place, column="tax"),)


def test_a_column_with_an_empty_cell_is_no_migration() -> None:
    base, ours = b"id,n\na,1\nb,2\nc,3\n", b"id,n,note\na,1,x\nb,2,y\nc,3,\n"
    merged = merge_file("a.csv", base=base, ours=ours, theirs=base + b"d,4\n")
    assert (merged.conflicts, merged.assumed) == ((), ())
