"""Where git stops, a clean merge keeps every edit in its place, or warns. `strict` asks."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from random import Random
from unittest.mock import patch

import pytest

from pyvcs.merge import merge_file
from pyvcs.merge.display.assumption_text import assumed_line
from pyvcs.merge.rules.rules import BUILTIN
from pyvcs.merge.virtual_bases import merge_commits
from support.generators.everyday_edits import DrawnMerge, drawn_document, drawn_table
from support.generators.pasts import Past
from support.kept_edits import lost_edits
from support.pins.pinned_files import rule_for
from support.sample_sizes import sample_sizes
from support.seeds import seed_range


def git_stops(drawn: DrawnMerge, folder: Path) -> bool:
    for name, text in zip(("base", "ours", "theirs"), drawn.texts, strict=True):
        (folder / name).write_bytes(text.encode())
    command = ["git", "merge-file", "-p", "ours", "base", "theirs"]
    return (
        b"<<<<<<<" in subprocess.run(command, cwd=folder, capture_output=True, check=False).stdout
    )


def lost_in_silence(drawn: DrawnMerge, *, strict: bool) -> list[str]:
    """Return what a clean merge loses without a warning. Under `strict`, that is not enough."""
    base, ours, theirs = (text.encode() for text in drawn.texts)
    rules = {drawn.pointer: drawn.rule} if drawn.rule else None
    merged = merge_file(drawn.name, base=base, ours=ours, theirs=theirs, rules=rules, strict=strict)
    if not merged.is_clean or (assumed_line(merged.assumed, "warning") and not strict):
        return []
    texts = *drawn.texts, merged.value.decode()
    return lost_edits(drawn.name, texts, has_free_order="order" in drawn.rule)


@pytest.mark.git
@sample_sizes("count", quick=40, full=1500)
@pytest.mark.parametrize("draw", [drawn_table, drawn_document])
@pytest.mark.parametrize("is_criss_cross", [False, True])
def test_where_git_stops_no_edit_vanishes_without_a_word(
    draw: Callable[[Random], DrawnMerge], count: int, is_criss_cross: bool, tmp_path: Path
) -> None:
    with patch("pyvcs.merge.api.files.BUILTIN", replace(BUILTIN, has_virtual_base=is_criss_cross)):
        for seed in seed_range(count):
            drawn = draw(Random(seed))
            for strict in (False, True):
                lost = lost_in_silence(drawn, strict=strict)
                assert not (lost and git_stops(drawn, tmp_path)), (seed, strict, lost, drawn)


LISTS: dict[str, Callable[[str], str]] = {
    "rows.csv": lambda ids: "id,n\n" + "".join(f"{each},1\n" for each in ids),
    "columns.csv": lambda ids: f"id,{','.join(ids)}\n1,{','.join(ids.upper())}\n",
    "records.json": lambda ids: json.dumps([{"id": each} for each in ids]),
    "records.jsonl": lambda ids: "".join(json.dumps({"id": each}) + "\n" for each in ids),
}


@pytest.mark.parametrize("strict", ["false", "true"])
@pytest.mark.parametrize("theirs", ["bcade", "bcde"], ids=["moved elsewhere", "deleted"])
@pytest.mark.parametrize("name", LISTS)
def test_a_move_is_not_lost_silently_after_a_criss_cross(
    name: str, theirs: str, strict: str
) -> None:
    rule = rule_for("", f'identity = "id"\nstrict = {strict}')
    past, text = Past(), LISTS[name]
    merges = past.criss_cross({".pyvcs.toml": f"version = 1\n{rule}", name: text("abcde")})
    heads = sorted(map(past.go_on, merges, [{name: text("bcdea")}, {name: text(theirs)}]))
    if strict == "true":
        assert past.conflicts(past.merge(*heads))
    else:
        assert assumed_line(merge_commits(past.objects, past.history, heads).assumed, "warning")


@pytest.mark.parametrize(
    ("texts", "fault"),
    [
        ("id,v|a,1 id,v|a,2 id,v|a,1 id,v|a,1", "rows/a/v is 1 instead of 2"),
        ("id,v|a,1 id,v|a,1 id,v|a,1 id,v|a,2", "rows/a/v is 2 instead of 1"),
        ("id|a|b id|a id|a|b id|a|b", "rows/b/id is b instead of None"),
        ("id,v|a,3.10 id,v|a,3.1 id,v|a,4 id,v|a,4", "rows/a/v is 4 instead of 3.1"),
        ("id|a|b id|b|a id|a|b id|a|b", "rows: b is not before a"),
        ("id|a id|b|a id|a id|a|b", "rows: b is not before a"),
        ("id|a id|a|b id|a|b id|a|b|b", "rows: an item is there twice"),
        ("id|a|b|c id|b|c|a id|b|c id|b|c", "rows: a has moved, but is gone"),
        ("id,v|a,1 v,id|1,a id,v|a,1 id,v|a,1", "columns: v is not before id"),
        ("T|id,v T|v,id T|id,v|a,1 T|v,id|a,1", "rows/a/v is None instead of 1"),
    ],
)
def test_the_checker_finds_each_kind_of_loss(texts: str, fault: str) -> None:
    assert fault in lost_edits("a.csv", texts.replace("|", "\n").split(" "))


@pytest.mark.parametrize("draw", [drawn_table, drawn_document])
def test_the_checker_objects_to_a_merge_that_just_takes_our_side(
    draw: Callable[[Random], DrawnMerge],
) -> None:
    merges = [draw(Random(seed)) for seed in range(40)]
    assert sum(bool(lost_edits(m.name, [*m.texts, m.texts[1]])) for m in merges) > 20
