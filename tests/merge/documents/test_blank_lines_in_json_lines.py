"""A blank line of JSON Lines is no record, and stays where it is. Here, `|` ends a line."""

import pytest

from pyvcs.errors import InvalidDocument
from pyvcs.merge import merge_file
from pyvcs.merge.documents.read_document import read_document

LAYOUTS = ["{}|{}||", "|{}|{}|", "{}||{}|", "{}| \t|{}", "{}\r|\r|{}\r|", "\ufeff|{}|{}|"]


def records(layout: str, *counts: int) -> bytes:
    lines = (f'{{"id": {n}, "count": {count}}}' for n, count in enumerate(counts))
    return layout.format(*lines).replace("|", "\n").encode()


@pytest.mark.parametrize("name", ["a.jsonl", "a.ndjson"])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_neighbouring_records_merge(name: str, layout: str) -> None:
    base, ours, theirs = (records(layout, *counts) for counts in ((4, 7), (5, 7), (4, 9)))
    merged = merge_file(name, base=base, ours=ours, theirs=theirs)
    assert (merged.value, merged.warnings) == (records(layout, 5, 9), ())
    assert read_document(name.encode(), base) == [{"id": 0, "count": 4}, {"id": 1, "count": 7}]


@pytest.mark.parametrize("layout", LAYOUTS[:3])
def test_a_blank_line_that_one_side_adds_stays(layout: str) -> None:
    base, theirs = records("{}|{}|", 4, 7), records("{}|{}|", 4, 9)
    merged = merge_file("a.jsonl", base=base, ours=records(layout, 5, 7), theirs=theirs)
    assert merged.value == records(layout, 5, 9)


def test_blank_lines_count_in_the_number_of_an_invalid_line() -> None:
    with pytest.raises(InvalidDocument, match="line 3"):
        read_document(b"a.jsonl", b"1\n\n{\n")
