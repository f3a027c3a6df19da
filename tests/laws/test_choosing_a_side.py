"""If you choose one side throughout, no record is dropped or doubled.

The lists are short, and have few different values, so that the edits of the sides often meet.
"""

import re
from collections import Counter
from collections.abc import Callable, Hashable
from operator import attrgetter, itemgetter
from random import Random
from typing import Any, NamedTuple

import pytest

from pyvcs.merge import merge_file, merge_json
from support.sample_sizes import sample_sizes
from support.seeds import seed_range

type Board = list[list[tuple[str, int]]]
"""Some lists, with the title and the size of each record."""


class Shape(NamedTuple):
    """How to write a record with a title and a size, and what you recognize it by."""

    write: Callable[[str, int], Any]
    recognize: Callable[[Any], Hashable]


def job(title: str, size: int) -> Any:
    return {"apiVersion": "v1", "kind": "Job", "metadata": {"name": title}, "spec": {"size": size}}


SHAPES = {
    "id": Shape(lambda title, size: {"id": title, "text": title, "size": size}, itemgetter("id")),
    "name": Shape(lambda title, size: {"name": title, "size": size}, itemgetter("name")),
    "kubernetes": Shape(job, lambda record: record["metadata"]["name"]),
    "no id": Shape(lambda title, size: {"text": title, "size": size}, itemgetter("text", "size")),
    "row": Shape(lambda title, size: [title, size], tuple),
}


def edited(rng: Random, base: Board, new_titles: list[str]) -> Board:
    """Return a board after a few edits, moves, deletions and insertions."""
    board = [list(records) for records in base]
    for new_title in rng.sample(new_titles, rng.randint(2, 3)):
        source = rng.choice([records for records in board if records])
        target = rng.choice(board)
        index = rng.randrange(len(source))
        match rng.choice(["edit", "edit", "move", "move", "delete", "insert"]):
            case "edit":
                source[index] = source[index][0], rng.randrange(3)
            case "move":
                target.insert(rng.randint(0, len(target)), source.pop(index))
            case "delete":
                del source[index]
            case "insert":
                target.insert(rng.randint(0, len(target)), (new_title, rng.randrange(3)))
    return board


def check_sides(shape: Shape, *boards: Board) -> None:
    """Merge base, ours and theirs, which repeat no record, and check the law for both sides."""

    def document(board: Board) -> Any:
        lists = ([shape.write(*record) for record in records] for records in board)
        return dict(zip(("todo", "done"), lists, strict=False))

    def count(value: Any) -> Counter[Hashable]:
        return Counter(shape.recognize(record) for records in value.values() for record in records)

    base, ours, theirs = map(document, boards)
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    if merged.is_clean:
        return
    for taken in map(count, (merged.take("ours"), merged.take("theirs"))):
        assert count(base) & count(ours) & count(theirs) <= taken, boards
        assert set(taken.values()) <= {1}, boards


@pytest.mark.slow
@pytest.mark.parametrize("shape", SHAPES)
@sample_sizes("merges", quick=30, slow=400)
def test_one_side_drops_and_doubles_no_record_of_a_list(shape: str, merges: int) -> None:
    """Law: If you choose one side in all conflicts of a list, no record that all three versions
    have is dropped or doubled. That covers the records that pyvcs can recognize, in a file that
    didn't have to merge by lines.
    """
    for rng in map(Random, seed_range(merges)):
        base = [[(title, rng.randrange(3)) for title in ("tea", "pie", "jam")]]
        # An edit that both sides made is easily taken for two new records.
        shared = [[(title, rng.choice([size, size, 3])) for title, size in base[0]]]
        ours, theirs = (edited(rng, shared, ["oil", "rye", "nut"]) for _ in range(2))
        check_sides(SHAPES[shape], base, ours, theirs)


@sample_sizes("merges", quick=30, slow=400)
def test_one_side_drops_and_doubles_no_card_of_a_board(merges: int) -> None:
    """Law: A moved card without an id has a conflict at each of its positions. Choosing the same
    side at both gives you the card once. That doesn't hold if one of the two lists is itself in
    conflict.
    """
    for rng in map(Random, seed_range(merges)):
        base = [[("tea", 0), ("pie", 1)], [("jam", 2)]]
        ours = edited(rng, base, ["oil", "rye", "nut"])
        theirs = edited(rng, base, ["fig", "cod", "yam"])
        check_sides(SHAPES["id"], base, ours, theirs)


@pytest.mark.parametrize(
    ("row", "name"),
    [("{},{}", r"(\w+),\d"), ('{},"{}, or so"', r'(\w+),"'), ("food,{},{}", r"food,.*")],
    ids=["by first cell", "with quotes", "by all cells"],
)
@sample_sizes("merges", quick=30, slow=400)
def test_one_side_drops_and_doubles_no_row_of_a_table(row: str, name: str, merges: int) -> None:
    """Law: If you choose one side in all conflicts of a table, no row that all three versions have
    is dropped or doubled. That covers the rows that pyvcs can recognize, in a file that didn't have
    to merge by lines.
    """

    def table(board: Board, end: str) -> bytes:
        return (
            "\n".join(["title,size", *(row.format(*record) for record in board[0])]) + end
        ).encode()

    def count(text: bytes) -> Counter[str]:
        return Counter(re.findall(name, text.decode()))

    for rng in map(Random, seed_range(merges)):
        old = [[(title, rng.randrange(3)) for title in "cafebdhg"[: rng.randint(4, 8)]]]
        boards = old, *(edited(rng, old, ["oil", "rye", "nut"]) for _ in range(2))
        base, ours, theirs = (table(board, rng.choice(["\n", "\n", ""])) for board in boards)
        merged = merge_file("a.csv", base=base, ours=ours, theirs=theirs)
        for taken in (count(merged.take(attrgetter(side))) for side in ("ours", "theirs")):
            assert count(base) & count(ours) & count(theirs) <= taken, (base, ours, theirs)
            assert set(taken.values()) <= {1}, (base, ours, theirs)


def test_a_card_that_moved_into_a_deleted_list_stays() -> None:
    check_sides(SHAPES["id"], [[("tea", 0)], []], [[], [("tea", 0)]], [[("tea", 0)]])


def test_a_card_that_moved_out_of_a_deleted_list_stays_single() -> None:
    check_sides(SHAPES["id"], [[], [("tea", 0)]], [[], [("tea", 0), ("jam", 1)]], [[("tea", 0)]])


def test_a_small_edited_record_without_an_id_stays() -> None:
    check_sides(
        SHAPES["no id"]._replace(recognize=itemgetter("text")),
        [[("tea", 1), ("pie", 1), ("jam", 0)]],
        [[("jam", 2), ("pie", 1)]],
        [[("tea", 0), ("pie", 0), ("jam", 0)]],
    )
