"""A new entry that has missed what the other side did to all the others needs a review."""

import json
from typing import Any

import pytest

from pyvcs.errors import Unresolved
from pyvcs.merge import Assumption, merge_file, merge_json
from pyvcs.merge.heads.virtual_bases import merge_commits
from pyvcs.merge.json.missed_migrations import missed_migrations
from support.counted_work import counted_calls
from support.generators.pasts import Past

OLD, NEW = {"price": 1}, {"price": 1, "tax": 2}


def plans(*entries: Any) -> dict[str, Any]:
    return dict(zip("abcde", entries, strict=False))


def missed(base: Any, ours: Any, theirs: Any) -> list[str]:
    """Return how each review is explained. A stored one has to name the same fields."""
    merged, swapped = (
        merge_json(base=base, ours=one, theirs=other)
        for one, other in ((ours, theirs), (theirs, ours))
    )
    explanations = [each.explanation for each in merged.conflicts]
    assert explanations == [each.explanation for each in swapped.conflicts]
    assert not merged.assumed
    stored = stored_fields("a.json", *map(json.dumps, (base, ours, theirs)))
    assert all(f" {fields};" in text for fields, text in zip(stored, explanations, strict=True))
    return explanations


def stored_fields(name: str, base: str, *sides: str) -> list[str]:
    past = Past()
    root = past.commit({name: base})
    merge = past.merge(*(past.go_on(root, {name: side}) for side in sides))
    return [each.missed_fields for each in past.conflicts(merge)]


def test_the_conflict_names_the_entry_and_the_field() -> None:
    base, ours, theirs = plans(OLD, OLD), plans(NEW, NEW), plans(OLD, OLD, OLD)
    [text] = missed(base, ours, theirs)
    assert text == (
        "one side added /c without 'tax', which the other entries now have;"
        " update the new entry, or keep it as it is"
    )
    with pytest.raises(Unresolved, match="/c without 'tax'"):
        _ = merge_json(base=base, ours=ours, theirs=theirs).value


def test_a_renamed_field_is_one_conflict() -> None:
    renamed = {"cost": 1}
    [text] = missed(plans(OLD, OLD), plans(renamed, renamed), plans(OLD, OLD, OLD))
    assert "without 'cost', which the other entries now have, and with 'price', which" in text


def test_a_field_can_be_inside_another() -> None:
    old, new = {"terms": NEW}, {"terms": OLD}
    [text] = missed(plans(old, old), plans(new, new), plans(old, old, old))
    assert "/c with 'terms/tax', which the other entries no longer have;" in text


def test_each_new_entry_names_all_the_outermost_fields() -> None:
    new = OLD | {"tax": {"rate": 2}, "unit": "kg", "zone": 1}
    texts = missed(plans(OLD, OLD), plans(new, new), plans(OLD, OLD, OLD, OLD))
    assert [" without 'tax', 'unit' or 'zone', " in text for text in texts] == [True, True]


def test_a_migration_can_complete_what_some_entries_had() -> None:
    base = plans(NEW, OLD, OLD)
    [lacking] = missed(base, plans(NEW, NEW, NEW), base | {"d": OLD})
    assert "/d without 'tax'" in lacking
    base = plans(OLD, NEW, NEW)
    [left] = missed(base, plans(OLD, OLD, OLD), base | {"d": NEW})
    assert "/d with 'tax'" in left


@pytest.mark.parametrize("empty", [None, "", [], {}])
def test_a_field_that_is_empty_everywhere_only_gets_a_note(empty: Any) -> None:
    new = OLD | {"tax": empty}
    merged = merge_json(base=plans(OLD, OLD), ours=plans(new, new), theirs=plans(OLD, OLD, OLD))
    assert merged.value == plans(new, new, OLD)
    assert merged.assumed == (Assumption("entry-without-new-field", "/c", column="tax"),)


@pytest.mark.parametrize(
    ("old", "new", "kind"),
    [(OLD, NEW, "entry-without-new-field"), (NEW, OLD, "entry-with-removed-field")],
)
def test_a_live_document_only_gets_a_note(old: Any, new: Any, kind: str) -> None:
    past, rules = Past(), 'version = 1\nlive = ["/a.json"]\n'
    root = past.commit({"a.json": json.dumps(plans(old, old)), ".pyvcs.toml": rules})
    sides = plans(new, new), plans(old, old, old)
    heads = sorted(past.go_on(root, {"a.json": json.dumps(side)}) for side in sides)
    merged = merge_commits(past.objects, past.history, heads)
    assert not merged.new_conflict_files
    assert [(each.kind, each.column) for each in merged.assumed] == [(kind, "tax")]


NO_MISS = {
    "one entry changed": (plans(NEW, OLD), plans(NEW, NEW), plans(NEW, OLD, OLD)),
    "an exception": (plans(OLD, OLD, OLD), plans(NEW, NEW, OLD), plans(OLD, OLD, OLD, OLD)),
    "the new entry follows": (plans(OLD, OLD), plans(NEW, NEW), plans(OLD, OLD, NEW)),
    "both sides migrated": (plans(OLD, OLD), plans(NEW, NEW), plans(NEW, NEW, OLD)),
    "the new member is no entry": (plans(OLD, OLD), plans(NEW, NEW), plans(OLD, OLD, 7)),
}


@pytest.mark.parametrize("versions", NO_MISS.values(), ids=NO_MISS)
def test_other_new_entries_need_no_review(versions: tuple[Any, Any, Any]) -> None:
    assert not missed(*versions)


@pytest.mark.parametrize("strict", [False, True])
def test_either_side_keeps_the_entry_and_the_migration(strict: bool) -> None:
    ours, theirs = plans(NEW, NEW), plans(OLD, OLD, OLD)
    merged = merge_json(base=plans(OLD, OLD), ours=ours, theirs=theirs, strict=strict)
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
    """Law: If one side gives a field to several entries of a document so that all have it, or
    removes it so that none has it, a new entry in the old form is a conflict. A field that is empty
    everywhere, and a live document, only get a note.
    """

    def text(names: str, more: str = "") -> bytes:
        return (start + "".join(entry.format(each, more) for each in names)).encode()

    merged = merge_file(name, base=text("ab"), ours=text("ab", tax), theirs=text("abc"))
    [conflict] = merged.conflicts
    assert f"{place} without 'tax'," in conflict.explanation
    texts = text("ab"), text("ab", tax), text("abc")
    assert stored_fields(name, *map(bytes.decode, texts)) == [
        "without 'tax', which the other entries now have"
    ]


def test_a_column_with_an_empty_cell_is_no_migration() -> None:
    base, ours = b"id,n\na,1\nb,2\nc,3\n", b"id,n,note\na,1,x\nb,2,y\nc,3,\n"
    merged = merge_file("a.csv", base=base, ours=ours, theirs=base + b"d,4\n")
    assert (merged.conflicts, merged.assumed) == ((), ())


@pytest.mark.parametrize(
    ("old", "new", "name"),
    [("Ann", ["Ann"], "a string"), (30, "30s", "a number"), (True, "always", "a boolean")],
)
def test_a_new_entry_with_the_old_type_needs_a_review(old: Any, new: Any, name: str) -> None:
    before, after = {"by": old}, {"by": new}
    [text] = missed(plans(before, before), plans(after, after), plans(before, before, before))
    assert f"/c with {name} in 'by', where the others have another type;" in text


@pytest.mark.parametrize(
    ("base", "ours", "added"),
    [
        ([None, None], ["May", "June"], None),
        (["", ""], [1, 2], ""),
        ([1, 2], [None, None], 3),
        ([1, 2], [1.5, 2.5], 3),
        (["a", "b"], [["a"], ["b"]], None),
        (["a", "b"], [["a"], ["b"]], ["c"]),
        (["a", "b", "c"], [["a"], ["b"], "c"], "d"),
        (["a", "b", ["c"]], [["a"], ["b"], ["c"]], "d"),
    ],
    ids=[
        "null",
        "empty",
        "cleared",
        "fractions",
        "no value",
        "new type",
        "not all",
        "mixed",
    ],
)
def test_other_changes_of_type_are_no_migration(base: Any, ours: Any, added: Any) -> None:
    old, new, more = (plans(*({"by": v} for v in each)) for each in (base, ours, [*base, added]))
    assert missed(old, new, more) == []


@pytest.mark.parametrize(("edits", "most_listed"), [(1, 0), (2, 4), (5, 10)])
def test_edits_of_values_need_little_search_for_a_migration(edits: int, most_listed: int) -> None:
    base = plans(*[OLD] * 5)
    edited = base | plans(*[{"price": 2}] * edits)
    with counted_calls() as calls:
        assert missed_migrations(base, edited, base | {"new": OLD}) == {}
    assert calls["_migration"] == 1
    assert calls["_types"] <= most_listed


# A grid: a list of equally long lists

GRID = "id,n ash,1 elm,2"


def grid(rows: str) -> dict[str, Any]:
    return {"rows": [row.split(",") for row in rows.split()]}


@pytest.mark.parametrize(
    ("ours", "theirs"),
    [
        pytest.param("id,x,n ash,u,1 elm,v,2", f"{GRID} oak,3", id="inserted"),
        pytest.param("id,n,x ash,1,u elm,2,v", f"{GRID} oak,3", id="appended"),
        pytest.param("x,id,n u,ash,1 v,elm,2", f"{GRID} oak,3 total", id="beside a short row"),
    ],
)
def test_a_new_row_has_missed_a_column(ours: str, theirs: str) -> None:
    """Law: If one side adds or removes a column in a list of several equally long lists, a new row
    with the old columns is a conflict.
    """
    [text] = missed(grid(GRID), grid(ours), grid(theirs))
    assert text == (
        "one side added /rows/3 with the old columns, which have changed in the other rows;"
        " update the new entry, or keep it as it is"
    )


@pytest.mark.parametrize("rules", [None, {"/rows": {"strict": True}}, {"/rows": {"order": "free"}}])
def test_a_new_row_has_a_removed_column(rules: Any) -> None:
    base = "id,x,n ash,u,1 elm,v,2"
    versions = {"base": grid(base), "ours": grid(GRID), "theirs": grid(f"{base} oak,w,3")}
    assert not merge_json(**versions, rules=rules).is_clean


def test_a_new_row_has_the_right_length_but_only_the_new_column_of_its_side() -> None:
    ours, theirs = grid("x,id,n u,ash,1 v,elm,2"), grid("id,n,y ash,1,p elm,2,q oak,3,r")
    [conflict] = merge_json(base=grid(GRID), ours=ours, theirs=theirs).conflicts
    assert conflict.pointer == "/rows/3"


def test_even_a_live_document_does_not_put_values_in_the_wrong_columns() -> None:
    past, rules = Past(), 'version = 1\nlive = ["/a.json"]\n'
    root = past.commit({"a.json": json.dumps(grid(GRID)), ".pyvcs.toml": rules})
    sides = grid("id,x,n ash,u,1 elm,v,2"), grid(f"{GRID} oak,3")
    merged = past.merge(*(past.go_on(root, {"a.json": json.dumps(side)}) for side in sides))
    assert [each.pointer for each in past.conflicts(merged)] == ["/rows/3"]


def test_lines_do_not_settle_the_review_of_a_row() -> None:
    base = b"- [id, n]\n- [ash, 1]\n\n# more\n\n"
    ours, theirs = base.replace(b", ", b", x, "), base + b"- [oak, 3]\n"
    [conflict] = merge_file("a.yaml", base=base, ours=ours, theirs=theirs).conflicts
    assert conflict.pointer == "/2"


@pytest.mark.parametrize(
    ("base", "ours", "theirs"),
    [
        pytest.param(GRID, "id,n ash,1,u elm,2", f"{GRID} oak,3", id="one row grew"),
        pytest.param("a,b c", "a,b,x c,y", "a,b c d,e", id="ragged"),
        pytest.param("a,b", "a,b,c", "a,b d,e", id="only one row"),
        pytest.param(GRID, "id,n,x ash,1,u elm,2,v", "id,n,x ash,1,u elm,2,v oak,3,w", id="both"),
    ],
)
def test_other_new_rows_merge(base: str, ours: str, theirs: str) -> None:
    assert merge_json(base=grid(base), ours=grid(ours), theirs=grid(theirs)).is_clean
