"""`commit` stops at a file that lacks what has arrived, until you name that file to `add`.

Why don't we merge a stale save? It may come from an editor with an old copy, but also from a
generator. A merge would bring back finished tasks, and lines that the generator has left out on
purpose. We can't simply commit before each update, because a hook may refuse that, and other
processes update the files, too. In public histories, about 1 % of ordinary saves look stale.
"""

from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.errors import Refused
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

OLD = "id,item,count\nA1,beans,1\nB2,leeks,2\nC3,mint,3\n"
ARRIVED = OLD + "D4,kale,4\n"
STALE = OLD.replace("beans,1", "beans,9")


@pytest.fixture
def bob(tmp_path: Path) -> Terminal:
    """A clone that has yet to pull a new row."""
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"my orders.csv": OLD})
    ann.run("clone", ".", "../bob")
    ann.commit("kale", {"my orders.csv": ARRIVED})
    return ann.at(tmp_path / "bob")


def is_stopped(terminal: Terminal, line: str = "pyvcs commit -am edit") -> bool:
    return "old copy" in terminal.type_line(line).err


@pytest.mark.parametrize(
    "line", ["commit -am x", "commit -m x *.csv", "add . && pyvcs commit -m x"]
)
def test_the_hints_show_the_loss_and_confirm_it(bob: Terminal, line: str) -> None:
    """Law: A save is stale if its text has an edit of its own, has nothing of what arrived, and has
    all that the arrival replaced. A commit stops at a stale save.
    """
    bob.run("pull")
    bob.write("my orders.csv", STALE)
    stopped = bob.type_line(f"pyvcs {line}")
    assert stopped.code
    _, show, _, confirm, _ = stopped.err.split("`")
    assert "kale" in bob.type_line(show).out
    assert "my orders.csv" in bob.type_line(confirm).err
    bob.run("commit", "-m", "drop the kale")
    assert bob.run("cat", "HEAD:my orders.csv").out == STALE


@pytest.mark.parametrize(
    "rename",
    [
        "mv *.csv new.csv",
        "pyvcs mv 'my orders.csv' new.csv",
        "pyvcs mv *.csv new.csv && pyvcs commit -m x",
        "mv *.csv new.csv && echo F6,rice,6 >> new.csv && pyvcs commit -Am x",
        "mv *.csv a && pyvcs commit -Am x && echo F >> a && mv a new.csv && pyvcs commit -Am y",
    ],
)
def test_a_renamed_file_is_stopped_and_confirmed_under_its_new_name(
    bob: Terminal, rename: str
) -> None:
    bob.run("pull")
    assert bob.type_line(rename).code == 0
    bob.write("new.csv", ARRIVED.replace("D4,kale,4\n", "E\n"))
    _, show, _, confirm, _ = bob.type_line("pyvcs commit -Am x").err.split("`")
    assert "kale" in bob.type_line(show).out
    bob.type_line(confirm)
    bob.run("commit", "-Am", "drop the kale")


def test_a_stash_confirms_nothing(bob: Terminal) -> None:
    bob.run("pull")
    bob.write("my orders.csv", STALE)
    assert is_stopped(bob, "pyvcs stash && pyvcs stash pop && pyvcs commit -am edit")


@pytest.mark.parametrize(
    "line", ["stash && pyvcs pull && pyvcs stash pop", "switch --merge -c next origin/main"]
)
def test_an_old_copy_is_confirmed_before_it_moves_to_another_commit(
    bob: Terminal, line: str
) -> None:
    bob.run("pull")
    bob.at(bob.folder.parent / "ann").commit(
        "dill", {"my orders.csv": ARRIVED.replace("mint", "x")}
    )
    bob.run("fetch")
    bob.write("my orders.csv", STALE)
    line = f"pyvcs {line} && pyvcs commit -am edit"
    stopped = bob.type_line(line)
    assert "old copy" in stopped.err
    bob.type_line(stopped.err.split("`")[3])
    assert bob.type_line(line).code == 0
    assert bob.run("cat", "HEAD:my orders.csv").out == STALE.replace("mint", "x")


def test_you_may_restore_a_version_between_two_arrivals(bob: Terminal) -> None:
    bob.run("pull")
    bob.at(bob.folder.parent / "ann").commit("no kale", {"my orders.csv": OLD})
    assert bob.type_line("pyvcs pull && pyvcs restore --source HEAD~ .").code == 0
    bob.write("my orders.csv", ARRIVED.replace("beans,1", "beans,9"))
    bob.run("commit", "-am", "kale after all")


@pytest.mark.parametrize(
    ("before", "line", "stops"),
    [
        ({"other": "x"}, "pyvcs pull --rebase", True),
        ({"my orders.csv": OLD.replace("mint", "dill")}, "pyvcs pull", True),
        ({}, "pyvcs pull && echo x > my*.csv && pyvcs restore .", True),
        ({}, "pyvcs pull && pyvcs restore --source HEAD~ .", False),
        ({}, "pyvcs pull && pyvcs revert HEAD", False),
    ],
)
def test_an_arrival_counts_until_you_undo_it(
    bob: Terminal, before: dict[str, str], line: str, *, stops: bool
) -> None:
    if before:
        bob.commit("own", before)
    buffer = bob.read("my orders.csv")
    assert bob.type_line(line).code == 0
    bob.write("my orders.csv", buffer.replace("beans,1", "beans,9"))
    assert is_stopped(bob) == stops


@pytest.mark.parametrize("is_stale", [False, True])
def test_an_old_copy_resolves_no_markers(bob: Terminal, *, is_stale: bool) -> None:
    bob.at(bob.folder.parent / "ann").commit("7", {"my orders.csv": ARRIVED.replace("1\n", "7\n")})
    bob.commit("9", {"my orders.csv": STALE})
    bob.run("pull", check=False)
    assert "<<<<<<<" in bob.read("my orders.csv")
    bob.write("my orders.csv", STALE.replace("leeks", "peas") + ("" if is_stale else "D4,kale,4\n"))
    assert is_stopped(bob) == is_stale


def test_a_program_confirms_by_naming_the_file(bob: Terminal) -> None:
    bob.run("pull")
    bob.write("my orders.csv", STALE)
    with bob.inside(), Repository.open(bob.folder) as repository:
        with pytest.raises(Refused, match="old copy"):
            repository.commit("edit")
        repository.commit("edit", paths=[".", "my orders.csv"])
    assert bob.run("cat", "HEAD:my orders.csv").out == STALE
