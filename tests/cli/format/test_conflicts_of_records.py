"""What `pyvcs conflicts` says about records."""

import json
from pathlib import Path

import pytest

from support.people import Files, merged_branches
from support.terminals.terminal import Terminal


def in_conflict(folder: Path, *, base: object, ours: object, theirs: object) -> Terminal:
    """Return a terminal in a repository that has just merged three versions of `a.json`."""
    files: list[Files] = [{"a.json": json.dumps(each)} for each in (base, ours, theirs)]
    merged_branches(folder, *files)
    return Terminal(folder)


@pytest.mark.slow
@pytest.mark.parametrize("side", ["ours", "theirs"])
def test_the_advice_for_a_moved_card_gives_you_the_card_once(tmp_path: Path, side: str) -> None:
    card, edited = {"id": 7, "text": "tea"}, {"id": 7, "text": "jam"}
    terminal = in_conflict(
        tmp_path / "here",
        base={"todo": [card], "done": []},
        ours={"todo": [edited], "done": []},
        theirs={"todo": [], "done": [card]},
    )
    listed = terminal.run("conflicts", check=False).out
    assert "moved /done/0 in a.json to another list" in listed
    assert "choose its list" in listed
    assert "deleted" not in listed
    terminal.run("resolve", "a.json", "--pointer", "/done/0", f"--{side}")
    chosen = "todo" if side == "ours" else "done"
    assert json.loads(terminal.read("a.json")) == {"todo": [], "done": [], chosen: [edited]}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("record", "name"),
    [
        ({"id": 7}, "id 7"),
        (
            {"apiVersion": "v1", "kind": "Job", "metadata": {"name": "web"}},
            'kind "Job", metadata/name "web"',
        ),
    ],
)
def test_a_conflict_names_its_record(tmp_path: Path, record: dict[str, object], name: str) -> None:
    base, ours, theirs = ([record | {"size": size}] for size in range(3))
    terminal = in_conflict(tmp_path / "here", base=base, ours=ours, theirs=theirs)
    assert f"  In the record with {name}\n" in terminal.run("conflicts", check=False).out


@pytest.mark.slow
@pytest.mark.parametrize(
    ("ours", "is_advised"), [("id,dish\n1,tea\n2,fig\n", True), ("nr;food\n1;tea\n", False)]
)
def test_both_is_advised_for_a_table_only_if_it_repeats_no_old_row(
    tmp_path: Path, ours: str, is_advised: bool
) -> None:
    base = "id,dish\n1,tea\n"
    merged_branches(tmp_path, {"a.csv": base}, {"a.csv": ours}, {"a.csv": base + "2,jam\n"})
    advice = Terminal(tmp_path).run("conflicts", check=False).out
    assert "--edit" in advice
    assert ("--both" in advice) == is_advised
