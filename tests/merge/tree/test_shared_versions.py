"""The shortcuts that save memory give the same answers as the obvious code."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge.table.dialect import Cells
from pyvcs.merge.table.edited_rows import without_one_cell
from pyvcs.merge.tree.cell_history import TableVersion

HEADER = b"a,b\n"
rows = st.lists(st.sampled_from([b"", b"1", b"1.0", b'"1"', b"x"]), min_size=1, max_size=3).map(
    tuple
)
headers = st.sampled_from([HEADER, HEADER, b"b,a\n", b"a,b,c\n", b"a;b\n"])


def line(row: Cells) -> bytes:
    return b",".join(row) + b"\n"


@pytest.mark.slow
@given(headers, st.lists(rows), st.lists(rows), st.lists(rows))
def test_a_table_that_keeps_only_its_differences_counts_like_a_whole_one(
    header: bytes, kept: list[Cells], deleted: list[Cells], added: list[Cells]
) -> None:
    base = TableVersion(HEADER + b"".join(map(line, kept + deleted)), HEADER)
    text = header + b"".join(map(line, kept + added))
    whole, shared = TableVersion(text, HEADER), TableVersion(text, HEADER, like=base)
    for row in kept + deleted + added:
        assert shared.has(line(row)) == whole.has(line(row))
        for values in ({0: row[0]}, {1: row[-1]}, {0: row[0], 1: row[-1]}):
            assert shared.count(values) == whole.count(values)


@pytest.mark.slow
@given(st.lists(rows, max_size=12))
def test_rows_share_a_hash_exactly_if_they_differ_in_at_most_one_cell(table: list[Cells]) -> None:
    def copies(row: Cells) -> set[tuple[int, Cells]]:
        others = ((index, row[:index] + row[index + 1 :]) for index in range(len(row)))
        return {(index, cells) for index, cells in others if any(cells)}

    for one in table:
        for other in table:
            hashes = set(without_one_cell(one)) & set(without_one_cell(other))
            assert len(hashes) == len(copies(one) & copies(other))
