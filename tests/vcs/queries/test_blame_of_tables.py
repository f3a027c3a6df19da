"""`blame` credits a row to the commit that last changed one of its values. `|` ends a line."""

from __future__ import annotations

from random import Random
from typing import Any

import pytest

from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.documents import Documents
from pyvcs.queries.blame import blame_lines
from pyvcs.sync.peer.push_rules import Rights
from support.generators.twins import Twins
from support.sample_sizes import sweep

BASE = "id,name,qty|a,ash,1|b,box,2|c,elm,3|"


def commit(twins: Twins, name: str, parents: list[str], table: str, path: str = "t.csv") -> None:
    twins.commit(name, parents, {path: table.replace("|", "\n").encode()})


def credited(twins: Twins, name: str, path: str = "t.csv") -> list[str]:
    lines = blame_lines(twins.repository, path, twins.oids[name])
    return [twins.name_of(blamed.commit) for _, blamed in lines]


CHANGES = {
    "sorted": (BASE, "id,name,qty|c,elm,3|b,box,2|a,ash,1|", "old old old old"),
    "sorted and edited": (BASE, "id,name,qty|c,elm,3|b,box,5|a,ash,1|", "old old new old"),
    "other quotes": (BASE, '\ufeff"id",name,qty\r|"b",box,2\r|"a",ash,4', "old old new"),
    "a space": (BASE, "id,name,qty|b,box ,2|a,ash,1|", "old new old"),
    "new column": (BASE, "id,name,qty,bin|b,box,2,top|a,ash,1,|", "new new old"),
    "removed column": (BASE, "id,qty|b,2|a,4|", "new old new"),
    "renamed and moved column": (BASE, "id,count,name|b,2,box|a,1,ash|", "new old old"),
    "line break in a cell": ('k,v|a,"1|2"|b,"3|4"|', 'k,v|b,"3|5"|a,"1|2"|', "old new new old old"),
    "no header": ("b,2|c,3|a,1|", "a,1|b,2|c,4|", "old old new"),
    "another copy": ("k,v|a,1|b,2|", "k,v|b,2|a,1|b,2|", "old new old old"),
    "quotes around a comma": ("k,v|a,1,5|", 'k,v|a,"1,5"|', "old new"),
    "empty file": ("", "|", "new"),
}


@pytest.mark.parametrize("change", CHANGES)
def test_only_a_new_value_makes_you_the_editor_of_a_row(change: str) -> None:
    old, new, expected = CHANGES[change]
    twins = Twins()
    commit(twins, "old", [], old)
    commit(twins, "new", ["old"], new)
    assert credited(twins, "new") == expected.split()


def test_the_page_follows_a_row_through_a_sort_and_a_merge() -> None:
    twins = Twins()
    commit(twins, "base", [], BASE)
    commit(twins, "sort", ["base"], "id,name,qty|c,elm,3|b,box,2|a,ash,1|")
    commit(twins, "edit", ["base"], BASE.replace("1", "4"))
    commit(twins, "merge", ["sort", "edit"], "id,name,qty|c,elm,3|b,box,2|a,ash,4|")
    documents = Documents(DocumentReader(twins.repository), Rights(is_owner=True), "ada")
    lines: Any = documents.blame(b"t.csv", "", str(twins.oids["merge"]))
    assert [line["message"].strip() for line in lines] == ["base", "base", "base", "edit"]


def test_a_row_with_cells_of_both_sides_is_credited_to_their_merge() -> None:
    twins = Twins()
    commit(twins, "base", [], "id,name,qty|a,ash,1|")
    commit(twins, "ours", ["base"], "id,name,qty|a,Ash,1|")
    commit(twins, "theirs", ["base"], "id,name,qty|a,ash,4|")
    commit(twins, "merge", ["ours", "theirs"], "id,name,qty|a,Ash,4|")
    assert credited(twins, "merge") == ["base", "merge"]


def test_a_line_that_moves_in_another_file_is_new() -> None:
    twins = Twins()
    commit(twins, "old", [], BASE, "t.txt")
    commit(twins, "new", ["old"], "id,name,qty|c,elm,3|a,ash,1|b,box,2|", "t.txt")
    assert credited(twins, "new", "t.txt") == ["old", "new", "old", "old"]


@pytest.mark.parametrize("seed", sweep(range(20), quick=3))
def test_each_row_is_credited_to_its_last_editor_however_people_sort_and_merge(seed: int) -> None:
    rng, twins = Random(seed), Twins()
    editors: dict[str, dict[str, str]] = {}  # by commit and row; also the row's only value

    def save(name: str, parents: list[str], rows: dict[str, str]) -> None:
        editors[name] = rows
        spelling = rng.choice(["{},{}|", '"{}","{}"|', "{},{}\r|"])
        shuffled = rng.sample(sorted(rows.items()), len(rows))
        text = "".join(spelling.format(*row) for row in [("id", "editor"), *shuffled])
        commit(twins, name, parents, text)
        assert credited(twins, name) == ["c0", *(editor for _, editor in shuffled)]

    save("c0", [], dict.fromkeys("abcdefgh", "c0"))
    for number in range(1, 16):
        name = f"c{number}"
        ours, theirs = rng.choices(list(editors)[-4:], k=2)
        if number % 3 == 0 and ours != theirs:
            rows = {row: editors[rng.choice([ours, theirs])][row] for row in editors[ours]}
            save(name, [ours, theirs], rows)
        else:
            save(name, [ours], editors[ours] | {rng.choice("abcdefgh"): name})
