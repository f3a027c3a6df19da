"""Releases up to 1.0.0rc7 stored a disputed move as two conflicts, and can't resolve ours."""

import json
from pathlib import Path
from typing import Any

import pytest

from support.boards import BOARDS, JAM, TEA, as_files, board
from support.real_release import unpack_release, with_release
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]


@pytest.fixture(scope="module")
def rc7(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return unpack_release("1.0.0rc7", tmp_path_factory.mktemp("release"))


def diverged(folder: Path, versions: Any) -> tuple[Terminal, Terminal]:
    """Return Ada and Ben, who have each committed their version. Only hers is in the hub."""
    base, ours, theirs = as_files(versions)
    Terminal(folder).run("init", "--folder", "hub")
    ada, ben = Terminal(folder / "ada"), Terminal(folder / "ben")
    ben.environ["PYVCS_AUTHOR_NAME"] = "Ben"
    ada.run("clone", "../hub", ".")
    ada.commit("start", base)
    ada.run("sync")
    ben.run("clone", "../hub", ".")
    for person, files in ((ada, ours), (ben, theirs)):
        person.run("config", "sync.conflicts", "continue")
        person.commit("edit", files)
    ada.run("sync")
    return ada, ben


def listed(person: Terminal) -> list[Any]:
    return json.loads(person.run("conflicts", "--json", check=False).out)


def read(person: Terminal) -> Any:
    return json.loads(person.read("board.json"))


@pytest.mark.parametrize(
    ("version", "name"),
    [("1.0.0rc5", "moved apart"), ("1.0.0rc6", "moved and edited"), ("1.0.0rc7", "moved apart")],
)
def test_a_stored_pair_takes_one_side_for_both(
    rc7: Path, tmp_path: Path, version: str, name: str
) -> None:
    """Law: Different sides in the two conflicts that an older release has stored for a moved card
    are refused, unless you insist.
    """
    release = rc7 if version == "1.0.0rc7" else unpack_release(version, tmp_path / "release")
    ada, ben = diverged(tmp_path, BOARDS[name])
    ben = with_release(ben, release)
    ben.run_process("sync", check=False)
    ben.write("later.txt", "Without a commit on top, Ada would replace his merge by her own.\n")
    ben.run_process("commit", "-A", "-m", "go on", check=False)
    ben.run_process("sync", check=False)
    ada.run("sync", check=False)
    first, _ = pair = listed(ada)
    assert {each["kind"] for each in pair} == {"value/delete"}
    for index, (side, other) in enumerate([("--ours", "--theirs"), ("--theirs", "--ours")], 1):
        ada.run("resolve", "board.json", "--id", first["id"], side)
        assert "has moved" in ada.run("resolve", "board.json", other, check=False).err
        ada.run("resolve", "board.json", side)
        assert read(ada) == BOARDS[name][index]
        ada.run("reset", "--hard")


def test_rc7_keeps_a_move_and_resolves_the_other_conflicts(rc7: Path, tmp_path: Path) -> None:
    versions = [each | {"name": n} for n, each in enumerate(BOARDS["moved apart"])]
    ada, ben = diverged(tmp_path, versions)
    ben.run("sync", check=False)
    ben.commit("go on", {"later.txt": "more\n"}, check=False)
    ben.run("sync", check=False)
    ada = with_release(ada, rc7)
    ada.run_process("sync", check=False)
    ada.run_process("resolve", "board.json", "--pointer", "/name", "--ours", check=False)
    assert ada.run_process("resolve", "board.json", "--side", "1", check=False).code == 1
    ada.run_process("commit", "-a", "-m", "resolve", check=False)
    # rc7 also has to merge the file while the move is open.
    ben.commit("edit", as_files([read(ben) | {"owner": "Ben"}])[0], check=False)
    ben.run("sync", check=False)
    ada.run_process("sync", check=False)
    ada.write("later.txt", "still more\n")
    ada.run_process("commit", "-a", "-m", "go on", check=False)
    ada.run_process("sync", check=False)

    ben.run("sync", check=False)
    assert [each["kind"] for each in listed(ben)] == ["move"]
    ben.run("resolve", "board.json", "--theirs")
    assert read(ben) == board(todo=[JAM], doing=[TEA]) | {"name": 1, "owner": "Ben"}
