"""A copied or renumbered record puts no other record in conflict."""

import json
from operator import attrgetter
from pathlib import Path
from typing import Any

import pytest

from pyvcs.errors import Refused
from pyvcs.merge import merge_json
from support.terminals.terminal import Terminal


def task(number: int, name: str, **more: Any) -> dict[str, Any]:
    return {"id": number, "title": name, "run": f"make {name}", "minutes": 5} | more


def numbered(*names: str) -> list[dict[str, Any]]:
    return [task(number, name) for number, name in enumerate(names, 1)]


@pytest.mark.parametrize("copied", [0, 1])
def test_only_the_original_of_a_copy_is_in_conflict(copied: int) -> None:
    base = numbered("lint", "test", "ship")
    other = (copied + 1) % 3
    ours = [*base, base[copied] | {"id": 4}, task(5, "docs")]
    ours[copied], ours[other] = task(copied + 1, "audit"), base[other] | {"minutes": 9}
    theirs = [*base, task(8, "clean")]
    theirs[copied] = base[copied] | {"minutes": 60}
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    assert [conflict.pointer for conflict in merged.conflicts] == [f"/{copied}"]
    for taken, version in ((merged.take("ours"), ours), (merged.take("theirs"), theirs)):
        wanted = [*ours, theirs[-1]]
        wanted[copied] = version[copied]
        assert sorted(taken, key=lambda each: each["id"]) == wanted


@pytest.mark.parametrize("spelling", [int, "q{}".format, "part-{}".format])
@pytest.mark.parametrize("inserted", [["sign"], ["sign", "pack"]])
@pytest.mark.parametrize("last", [[task(9, "ship", minutes=60)], []], ids=["edited", "deleted"])
def test_an_insertion_before_the_last_record_is_no_copy(
    last: list[Any], inserted: list[str], spelling: Any
) -> None:
    """It can't be told from a copy of the last record, but a side must not drop the new one."""
    names = [*"abcdefgh", "ship"]
    versions = numbered(*names), numbered(*names[:-1], *inserted, "ship"), numbered(*names[:-1])
    base, ours, theirs = (
        [record | {"id": spelling(record["id"])} for record in records]
        for records in (*versions[:2], versions[2] + last)
    )
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    with pytest.raises(Refused, match="the new key /sign"):
        merged.take("theirs")
    assert merged.take(attrgetter("ours")) == ours
    assert merged.take(attrgetter("theirs")) == theirs


def test_a_renumbering_leaves_the_records_out_that_it_has_not_shifted() -> None:
    base = numbered("lint", "test", "ship", "tell")
    ours = [*numbered("lint", "test", "sign", "ship", "tell"), task(9, "docs")]
    ours[0] |= {"minutes": 1}
    theirs = [base[0] | {"owner": "ben"}, base[1], base[2] | {"minutes": 60}, base[3]]
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    first = ours[0] | {"owner": "ben"}
    assert merged.take(attrgetter("ours")) == [first, *ours[1:]]
    assert merged.take(attrgetter("theirs")) == [first, *theirs[1:], ours[-1]]


def in_conflict(folder: Path, *versions: Any) -> Terminal:
    return files_in_conflict(folder, "tasks.json", *(json.dumps(v, indent=1) for v in versions))


def files_in_conflict(folder: Path, name: str, *texts: str) -> Terminal:
    base, ours, theirs = ({name: text} for text in texts)
    ann = Terminal.init(folder)
    ann.commit("base", base)
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", theirs)
    ann.run("switch", "main")
    ann.commit("ours", ours)
    assert ann.run("merge", "topic", check=False).code == 1
    return ann


@pytest.mark.slow
@pytest.mark.parametrize("side", ["--ours", "--theirs"])
def test_a_side_of_renumbered_records_is_refused_if_a_key_keeps_both(
    tmp_path: Path, side: str
) -> None:
    base, ours = numbered("lint", "test", "ship"), numbered("sign", "lint", "test", "ship")
    ann = in_conflict(tmp_path, base, ours, [base[0], base[1] | {"minutes": 60}, base[2]])
    before = ann.read("tasks.json")
    refusal = ann.run("resolve", side, "tasks.json", check=False)
    assert (refusal.code, ann.read("tasks.json")) == (5, before)
    assert "`pyvcs resolve tasks.json --identity title`" in refusal.err
    ann.run("resolve", "tasks.json", "--identity", "title")
    ours[2] |= {"minutes": 60}
    assert json.loads(ann.read("tasks.json")) == ours


@pytest.mark.slow
def test_no_key_is_proposed_if_none_could_help(tmp_path: Path) -> None:
    def rooms(*sizes: int) -> list[dict[str, int]]:
        return [{"id": number, "size": size} for number, size in enumerate(sizes)]

    theirs = [*rooms(10), {"id": 1, "size": 20, "beds": 2}]
    ann = in_conflict(tmp_path, rooms(10, 20), rooms(5, 10, 20), theirs)
    insist_without_a_key(ann, "tasks.json", "--theirs", dropped="the new item")
    assert json.loads(ann.read("tasks.json")) == theirs


def table_in_conflict(folder: Path, *versions: str) -> Terminal:
    base, ours, theirs = (f"nr,task,minutes {rows} ".replace(" ", "\n") for rows in versions)
    return files_in_conflict(folder, "tasks.csv", base, ours, theirs)


@pytest.mark.slow
@pytest.mark.parametrize("side", ["--ours", "--theirs"])
def test_a_side_of_renumbered_rows_is_refused_if_a_key_keeps_both(
    tmp_path: Path, side: str
) -> None:
    base, ours = "1,lint,4 2,test,5 3,ship,8", "1,sign,2 2,lint,4 3,test,5 4,ship,8"
    ann = table_in_conflict(tmp_path, base, ours, base.replace("test,5", "test,60"))
    before = ann.read("tasks.csv")
    refusal = ann.run("resolve", side, "tasks.csv", check=False)
    assert (refusal.code, ann.read("tasks.csv")) == (5, before)
    assert "`pyvcs resolve tasks.csv --identity task`" in refusal.err
    ann.run("resolve", "tasks.csv", "--identity", "task")
    assert ann.read("tasks.csv").split()[1:] == ours.replace("test,5", "test,60").split()


@pytest.mark.slow
def test_a_side_of_renumbered_rows_drops_no_edit_if_their_number_is_the_declared_key(
    tmp_path: Path,
) -> None:
    base, ours = "1,lint,4 2,test,5 3,ship,8", "1,sign,2 2,lint,4 3,test,5 4,ship,8"
    ann = table_in_conflict(tmp_path, base, ours, base.replace("test,5", "test,60"))
    ann.run("merge", "--abort")
    rule = '[[file]]\npath = "tasks.csv"\n[[file.place]]\npointer = ""\nidentity = "nr"\n'
    ann.commit("key", {".pyvcs.toml": f"version = 1\n{rule}"})
    ann.run("merge", "topic", check=False)
    refusal = ann.run("resolve", "--ours", "tasks.csv", check=False)
    assert "`pyvcs resolve tasks.csv --identity task`" in refusal.err
    ann.run("resolve", "tasks.csv", "--identity", "task")
    assert ann.read("tasks.csv").split()[1:] == ours.replace("test,5", "test,60").split()


@pytest.mark.slow
def test_a_side_of_rows_that_keep_their_numbers_is_taken(tmp_path: Path) -> None:
    ann = table_in_conflict(tmp_path, *(f"1,lint,{n} 2,test,{n}" for n in (5, 6, 7)))
    ann.run("resolve", "--theirs", "tasks.csv")
    assert "2,test,7" in ann.read("tasks.csv").split()


def insist_without_a_key(ann: Terminal, path: str, side: str, *, dropped: str) -> None:
    refusal = ann.run("resolve", side, path, check=False).err
    assert dropped in refusal
    assert "--identity" not in refusal
    ann.run("resolve", side, path, "--force")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("base", "ours", "theirs"),
    [
        ("1,a,5 2,a,6 3,a,7", "1,a,4 2,a,5 3,a,6 4,a,7", "1,a,5 2,a,9 3,a,7"),
        ("1,a,5 2,b,5 3,c,5", "1,z,2 2,a,5 3,b,5 4,c,5", "1,a,5 2,b,9 3,c,5"),
    ],
    ids=["no other key", "the names may have shifted instead"],
)
def test_no_key_is_proposed_for_other_rows(
    tmp_path: Path, base: str, ours: str, theirs: str
) -> None:
    ann = table_in_conflict(tmp_path, base, ours, theirs)
    insist_without_a_key(ann, "tasks.csv", "--theirs", dropped="the new row")
    assert theirs.split()[1] in ann.read("tasks.csv").split()


@pytest.mark.slow
def test_no_key_is_proposed_if_none_can_apply_to_the_table(tmp_path: Path) -> None:
    base = "nr,task,minutes\n1,lint,4\n2,test,5\n3,ship,8\n"
    ours = base.replace("lint,4", "lint,6")
    ann = files_in_conflict(tmp_path, "t.csv", base, ours, base.replace("\n", "\r") + "4,tell,1\r")
    insist_without_a_key(ann, "t.csv", "--ours", dropped='the new line "4,tell,1"')
    assert "1,lint,6" in ann.read("t.csv")
