"""Large texts are compared in a quicker way than small ones, and their diffs are as good.

Texts of the real size would be slow to generate, and would rarely meet an edge of a part. So most
tests shrink the sizes at which the quicker way begins.
"""

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import pairwise
from pathlib import Path
from random import Random
from unittest import mock

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge.display import bit_vector_lcs, changed_parts
from pyvcs.merge.display.bit_vector_lcs import quick_shortest_edit
from pyvcs.merge.display.row_origins import RowOrigins
from pyvcs.merge.display.unified_diff import diff_text, unified_lines
from pyvcs.merge.sequence.diff import Hunk, patch
from pyvcs.merge.sequence.myers import Run
from pyvcs.merge.table.named_rows import TableKey
from pyvcs.merge.text.lines import split_lines
from support.longest_common import longest_common

seeds = st.integers(0, 2**64)
margins = st.sampled_from([0, 1, 5, 12])
limits = st.sampled_from([0, 1000])
"""With a limit of 0, every part is too long for the exact matcher. With 1,000, none is."""


@contextmanager
def every_text_is_large(margin: int = 0, max_elements: int = 1000) -> Iterator[None]:
    sizes = {"LARGE_BYTES": 1, "MARGIN": margin, "MIN_BYTES_TO_CUT": 8, "ANCHOR_BYTES": 2}
    with (
        mock.patch.multiple(changed_parts, **sizes),  # type: ignore[call-overload]
        mock.patch.multiple(bit_vector_lcs, MANY_EDITS=0, BLOCK_ROWS=7, MAX_ELEMENTS=max_elements),
    ):
        yield


def text_and_edited(random: Random) -> tuple[bytes, bytes]:
    """Return short lines that often repeat, and the same after deleting and copying some bytes."""
    old = new = bytes(random.choices(b"abc\r\n\n", k=random.randrange(200)))
    for _ in range(random.randrange(5)):
        at, source = random.randint(0, len(new)), random.randint(0, len(old))
        copied = old[source : source + random.randrange(9)]
        new = new[:at] + copied + new[at + random.randrange(9) :]
    return old, new


def table_and_edited(random: Random) -> tuple[bytes, bytes]:
    """Return a table, and the same after moving, editing, quoting, adding or deleting some rows."""
    cells = random.choices([b"x", b'"x"', b'"x\ny\nx"'], weights=[8, 2, 1], k=40)
    rows = [b"id,note\n", *(b"%d,%b\n" % numbered for numbered in enumerate(cells))]
    old = b"".join(rows).removesuffix(random.choice([b"", b"\n"]))
    for number in range(random.randrange(4)):
        row = rows.pop(random.randrange(len(rows)))
        edited, quoted = row.replace(b"x", b"z"), row.replace(b",x", b',"x"')
        replacement = random.choice([b"", row, edited, quoted, b"new%d,\n" % number])
        rows.insert(random.randint(0, len(rows)), replacement)
    return old, b"".join(rows).removesuffix(random.choice([b"", b"\n"]))


def assert_is_a_longest_match(runs: list[Run], a: list[str], b: list[str]) -> None:
    pairs = [(x + step, y + step) for x, y, length in runs for step in range(length)]
    assert all(a[x] == b[y] for x, y in pairs)
    assert all(x < next_x and y < next_y for (x, y), (next_x, next_y) in pairwise(pairs))
    assert len(pairs) == longest_common(a, b)


@given(seeds, margins, limits)
def test_each_diff_applies_in_both_directions(seed: int, margin: int, limit: int) -> None:
    """Law: Each diff of lines turns the old version into the new one."""
    old, new = text_and_edited(Random(seed))
    with every_text_is_large(margin, limit):
        hunks = diff_text(old, new)
    back = [Hunk(hunk.other_start, hunk.base_start, hunk.added, hunk.removed) for hunk in hunks]
    assert b"".join(patch(split_lines(old), hunks)) == new
    assert b"".join(patch(split_lines(new), back)) == old


@given(*[st.lists(st.sampled_from("aaabcdef"), max_size=40)] * 2)
def test_the_matcher_keeps_as_many_lines_as_a_dynamic_program(a: list[str], b: list[str]) -> None:
    with every_text_is_large():
        assert_is_a_longest_match(quick_shortest_edit(a, b), a, b)


@pytest.mark.slow
@pytest.mark.parametrize("swapped", [20, 900], ids=["few edits", "many edits"])
def test_the_matcher_keeps_as_many_lines_at_its_real_sizes(swapped: int) -> None:
    random = Random(swapped)
    a = [str(random.randrange(200)) for _ in range(900)]
    b = random.sample(a[:swapped], swapped) + a[swapped:]
    assert_is_a_longest_match(quick_shortest_edit(a, b), a, b)


def old_line_numbers(old: bytes, new: bytes) -> list[int | None]:
    """Return the old line of each line whose row has the same values."""
    origins = RowOrigins(old, new, TableKey(()))
    respelled = {line: row.line for line, row in origins.edited.items() if not row.changed}
    return [respelled.get(line, old_line) for line, old_line in enumerate(origins.same)]


@pytest.mark.slow
@given(seeds, margins, limits)
def test_blame_finds_the_same_rows_in_a_large_table_as_in_a_small_one(
    seed: int, margin: int, limit: int
) -> None:
    old, new = table_and_edited(Random(seed))
    expected = old_line_numbers(old, new)
    with every_text_is_large(margin, limit):
        assert old_line_numbers(old, new) == expected


def test_the_generated_texts_are_often_cut_into_several_parts() -> None:
    for generate in (text_and_edited, table_and_edited):
        pairs = [generate(Random(seed)) for seed in range(100)]
        with every_text_is_large(margin=5):
            counts = [len(list(changed_parts.changed_parts(*pair))) for pair in pairs]
        assert sum(count > 1 for count in counts) >= 30


@pytest.mark.needs("git")
@pytest.mark.parametrize("context", [1, 3])
def test_git_applies_the_diff_of_a_large_file(tmp_path: Path, context: int) -> None:
    random = Random(context)
    records = [b'{\n  "id": %d,\n  "size": %d\n},\n' % (n, n % 7) for n in range(5000)]
    old = b"".join(records)
    records[1000:1500] = random.sample(records[1000:1500], 500)
    for _ in range(40):
        records.insert(random.randrange(4900), records.pop(random.randrange(4900)))
    new = b"".join(records).removesuffix(b"\n")
    assert len(list(changed_parts.changed_parts(old, new))) > 20

    pieces = unified_lines(old, new, context=context)
    hunks = b"".join(piece.encode() if isinstance(piece, str) else piece for piece in pieces)
    (tmp_path / "file").write_bytes(old)
    subprocess.run(
        ["git", "apply"], input=b"--- a/file\n+++ b/file\n" + hunks, cwd=tmp_path, check=True
    )
    assert (tmp_path / "file").read_bytes() == new


def test_a_block_that_left_the_middle_is_all_that_changes() -> None:
    lines = [b"record %05d\n" % number for number in range(10_000)]
    moved = [b"first\n", *lines[4980:5020], *lines[:4980], *lines[5020:], b"last\n"]
    assert sum(len(hunk.removed) for hunk in diff_text(b"".join(lines), b"".join(moved))) == 40


def test_edits_within_a_moved_block_do_not_make_the_rest_look_moved() -> None:
    lines = [b"record %05d\n" % number for number in range(10_000)]
    block = lines[4500:5500]
    block[250] = block[750] = b"edited\n"
    moved = [b"first\n", *block, *lines[:4500], *lines[5500:], b"last\n"]
    assert sum(len(hunk.removed) for hunk in diff_text(b"".join(lines), b"".join(moved))) == 1000


@pytest.mark.slow
def test_a_moved_block_is_all_that_changes_in_a_part_too_long_for_the_exact_matcher() -> None:
    size = bit_vector_lcs.MAX_ELEMENTS
    lines = [b"record %06d\n" % number for number in range(2 * size)]
    block = lines[size - 1000 : size + 3000]
    block[500] = block[3500] = b"edited\n"
    moved = [*block, *lines[: size - 1000], *lines[size + 3000 :], b"last\n"]
    assert sum(len(hunk.removed) for hunk in diff_text(b"".join(lines), b"".join(moved))) == 4000


def test_of_two_swapped_lines_the_second_stays_as_in_git() -> None:
    old = list(range(900))
    new = [line for first in old[::3] for line in (first, first + 2, first + 1)]
    assert {x % 3 for x, _, _ in quick_shortest_edit(old, new)} == {0, 2}
