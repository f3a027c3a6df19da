"""A conflict file is deeper and larger than its document, and must still be readable."""

import pytest

from pyvcs.merge.conflicts.conflict import ConflictForm
from pyvcs.merge.conflicts.conflict_file import parse_conflict_file


def form_with(value: bytes, hunks: int = 1) -> ConflictForm:
    side = b'{"by": "Ann", "commit": "", "writer": "", "value": %s}'
    hunk = b'{"kind": "value", "address": ["k%d"], "sides": [%s, %s]}'
    places = b",".join(hunk % (n, side % value, side % b"1") for n in range(hunks))
    file = parse_conflict_file(
        b"a.json.conflict", b'{"pyvcs conflict": 1, "places": [%s]}' % places
    )
    assert file is not None
    return file.form


@pytest.mark.parametrize("depth", [95, 96, 100, 101, 100_000])
def test_a_side_may_be_as_deep_as_a_document(depth: int) -> None:
    expected = ConflictForm.VALUES if depth <= 100 else ConflictForm.UNREADABLE
    assert form_with(b"[" * depth + b"]" * depth) is expected


@pytest.mark.slow
def test_all_sides_together_may_be_larger_than_a_document() -> None:
    assert form_with(b'"%s"' % (b"x" * 2**20), hunks=65) is ConflictForm.VALUES
