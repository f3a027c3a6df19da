"""Two people merge the same branch, each in a commit of their own, and still converge."""

from pathlib import Path

import pytest

from pyvcs import Repository
from support.terminals.terminal import Terminal

FORMATS = {"menu.txt": "%s\n", "menu.json": '{"dish": "%s"}\n'}


def two_people(folder: Path, name: str, *, on_main: str) -> tuple[Terminal, Terminal]:
    """Return two replicas in which main and topic have diverged. Topic changed soup to tea."""
    ada = Terminal.init(folder / "ada")
    ada.commit("start", {name: FORMATS[name] % "soup"})
    ada.run("switch", "-c", "topic")
    ada.commit("on topic", {name: FORMATS[name] % "tea"})
    ada.run("branch", "--share", "topic")
    ada.run("switch", "main")
    ada.commit("on main", {name: FORMATS[name] % on_main, "other": "x\n"})
    ada.run("clone", ".", "../ben")
    ben = Terminal(folder / "ben")
    ben.environ["PYVCS_AUTHOR_NAME"] = "Ben"
    return ada, ben


def assert_one_sync_converges(ada: Terminal, ben: Terminal) -> None:
    """Sync, and check that both have one tip, which further merges and syncs don't move."""
    assert ada.run("rev-parse", "main").out != ben.run("rev-parse", "main").out
    ben.run("sync", check=False)
    tip = ben.run("rev-parse", "main").out
    for person in (ada, ben):
        assert person.run("rev-parse", "main").out == tip
        person.run("merge", "topic", check=False)
        ben.run("sync", check=False)
        assert person.run("rev-parse", "main").out == tip
        person.run("fsck")


def merge_and_take(person: Terminal, name: str, side: str | None) -> None:
    """Merge topic, and resolve the conflict with a side, or leave it open."""
    if side is None:
        person.run("config", "sync.conflicts", "continue")
    assert person.run("merge", "topic", check=False).code == 1
    if side is None:
        person.run("restore", name)
    else:
        person.run("resolve", name, side)
        person.run("commit", "-m", "resolved")


@pytest.mark.slow
def test_two_merges_of_one_branch_converge_in_one_sync(tmp_path: Path) -> None:
    ada, ben = two_people(tmp_path, "menu.txt", on_main="soup")
    ada.run("merge", "topic")
    ben.run("merge", "topic")
    assert_one_sync_converges(ada, ben)
    assert ada.read("menu.txt") == ben.read("menu.txt") == "tea\n"
    authors = ada.run("log", "--merges", "--format=%an").out.splitlines()
    assert sorted(authors) == ["Ada", "Ben", "pyvcs"]


@pytest.mark.slow
@pytest.mark.parametrize("name", FORMATS)
@pytest.mark.parametrize(
    ("adas_side", "bens_side", "dish"),
    [("--ours", None, "rice"), (None, "--theirs", "tea"), ("--ours", "--ours", "rice")],
)
def test_a_resolution_closes_the_conflict_of_both_merges(
    tmp_path: Path, name: str, adas_side: str | None, bens_side: str | None, dish: str
) -> None:
    ada, ben = two_people(tmp_path, name, on_main="rice")
    merge_and_take(ada, name, adas_side)
    merge_and_take(ben, name, bens_side)
    assert_one_sync_converges(ada, ben)
    for person in (ada, ben):
        assert person.run("conflicts", check=False).code == 0
        assert person.read(name) == FORMATS[name] % dish


@pytest.mark.slow
@pytest.mark.parametrize("name", FORMATS)
@pytest.mark.parametrize(("adas_side", "bens_side"), [(None, None), ("--ours", "--theirs")])
def test_without_agreement_there_is_one_conflict_with_two_sides(
    tmp_path: Path, name: str, adas_side: str | None, bens_side: str | None
) -> None:
    ada, ben = two_people(tmp_path, name, on_main="rice")
    merge_and_take(ada, name, adas_side)
    merge_and_take(ben, name, bens_side)
    ben.run("config", "sync.conflicts", "continue")
    assert_one_sync_converges(ada, ben)
    with Repository.open(ben.folder) as repository:
        [conflict] = repository.conflicts()
        assert len(conflict.sides) == 2


@pytest.mark.slow
def test_branches_that_are_merged_into_each_other_in_turn_need_one_merge(tmp_path: Path) -> None:
    ada, _ = two_people(tmp_path, "menu.txt", on_main="soup")
    ada.run("merge", "topic")
    ada.run("switch", "topic")
    assert ada.run("merge", "main").out.startswith("Fast-forward")
    assert ada.run("rev-parse", "topic").out == ada.run("rev-parse", "main").out
