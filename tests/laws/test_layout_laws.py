"""The separate conflicts of a table give the same results as the one block of its markers."""

from collections import Counter
from collections.abc import Sequence
from itertools import permutations, product
from operator import attrgetter
from random import Random

import pytest

from pyvcs.merge import merge_file
from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, ConflictSide
from pyvcs.merge.conflicts.conflict_file import ConflictFile, parse_conflict_file
from pyvcs.merge.conflicts.layout_hunks import layout_question
from pyvcs.merge.conflicts.take_sides import take_sides
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.oid import Oid
from support.generators.pasts import Past
from support.generators.table_operations import Workshop, after, as_csv
from support.sample_sizes import sample_sizes
from support.seeds import SEED

KEY = 'version = 1\n[[file]]\npath = "t.csv"\n[[file.place]]\npointer = ""\nidentity = "id"\n'
RIVALS = [
    ("drop_a_column", "append_a_row"),
    ("drop_a_column", "edit_any_cell"),
    ("sort_rows", "sort_rows"),
    ("reorder_columns", "reorder_columns"),
]
OTHERS = ["edit_the_same_row", "edit_any_cell", "insert_a_row", "delete_rows"]


def conflict_files(past: Past, commit: Oid) -> list[ConflictFile]:
    texts = past.files(commit)
    names = sorted({conflict.file for conflict in past.conflicts(commit)})
    files = (parse_conflict_file(name, texts[name.decode()].encode()) for name in names)
    return [file for file in files if file]


def with_side_of(writer: Oid, text: bytes, files: Sequence[ConflictFile], key: list[str]) -> bytes:
    for file in files:
        chosen = {
            hunk.id: side.content
            for hunk in file.hunks
            for side in hunk.sides
            if any(origin.commit == writer.short() for origin in side.origins)
        }
        assert len(chosen) == len(file.hunks)
        taken = take_sides(file, b"t.csv", text, chosen, key=key)
        assert taken is not None
        text = taken
    return text


@pytest.mark.slow
@sample_sizes("count", quick=15, slow=200, fuzz=400)
def test_one_side_of_all_conflicts_is_that_side_of_the_markers(count: int) -> None:
    file_counts: Counter[int] = Counter()
    for number in range(count):
        random = Random(f"{SEED} {number}")
        workshop, key = Workshop("with ids", random), random.choice([[], ["id"]])
        base = as_csv(workshop.base)
        ours, theirs = (
            as_csv(after(workshop.base, [getattr(workshop, each)() for each in names]))
            for rival in random.choice(RIVALS)
            for names in [("edit_the_same_row", random.choice(OTHERS), rival)]
        )
        past = Past()
        root = past.commit({"t.csv": base} | ({".pyvcs.toml": KEY} if key else {}))
        ann, bob = (past.go_on(root, {"t.csv": text}) for text in (ours, theirs))
        merged = past.merge(ann, bob)
        files = conflict_files(past, merged)
        if not any(map(layout_question, files)):
            continue
        file_counts[len(files)] += 1
        marked = merge_file(
            "t.csv",
            base=base.encode(),
            ours=ours.encode(),
            theirs=theirs.encode(),
            rules={"": {"identity": "id"}} if key else None,
        )
        shown = past.files(merged)["t.csv"].encode()
        for in_order, (head, side) in product(
            permutations(files), ((ann, "ours"), (bob, "theirs"))
        ):
            taken = marked.take(attrgetter(side))  # A function insists on a side that is refused.
            assert with_side_of(head, shown, in_order, key) == taken, number
    assert file_counts[1] + file_counts[2] > count // 4


def test_a_conflict_that_lacks_the_column_in_the_file_still_takes_either_side() -> None:
    """Earlier releases stored whole tables, and showed either. Rows have come and gone since."""
    base = b"sku,n,bin\nbolt,1,A\nnut,2,B\nrod,3,C\n"
    narrow, wide = b"sku,n\nbolt,7\nnut,2\nrod,3\n", base.replace(b"C", b"Z")
    sides = ConflictSide(narrow), ConflictSide(wide)
    hunk = ConflictHunk("0123456789", ConflictKind.CONTENTS, base, sides, narrow)
    file, now = ConflictFile(ConflictForm.LINES, (hunk,)), narrow.replace(b"nut,2", b"cap,5")
    assert take_sides(file, b"t.csv", now, {hunk.id: narrow}) == now
    assert take_sides(file, b"t.csv", now, {hunk.id: wide}) == wide.replace(b"nut,2,B", b"cap,5,")
