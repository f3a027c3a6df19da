"""Ada upgrades from a real earlier release while she has uncommitted work.

Until her first `add`, 0.9.0 and 0.10.0 committed everything, and hid what `mv` and `rm` had staged.
That `add` wrote the setting commit.all. With or without it, there is nothing to convert.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest

from support.real_release import unpack_release
from support.running_release import RunningRelease, running_release
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]


@pytest.fixture(scope="module", params=["0.9.0", "0.10.0"])
def old(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[RunningRelease]:
    with running_release(unpack_release(request.param, tmp_path_factory.mktemp("release"))) as old:
        yield old


@pytest.fixture(params=[False, True], ids=["before her first add", "after it"])
def ada(request: pytest.FixtureRequest, old: RunningRelease, tmp_path: Path) -> Terminal:
    ada = Terminal(tmp_path / "ada")
    old.run(ada, "init")
    ada.write("dish", "milk\n")
    ada.write("drink", "tea\n")
    if request.param:
        old.run(ada, "add", ".")
    old.run(ada, "commit", "-m", "first")
    assert ("all = false" in stored_state(ada).get("config", "")) == request.param
    return ada


def stored_state(ada: Terminal) -> dict[str, str]:
    paths = (ada.folder / ".pyvcs" / name for name in ("config", "format", "refs"))
    return {path.name: path.read_text(encoding="utf-8") for path in paths if path.exists()}


def status(ada: Terminal) -> list[str]:
    """Return the short status, which must neither warn nor convert anything."""
    before = stored_state(ada)
    done = ada.run("status", "--short", check=False)
    assert (done.err, stored_state(ada)) == ("", before)
    return done.out.splitlines()


def test_a_commit_takes_the_old_stage_and_undo_goes_back_past_it(
    ada: Terminal, old: RunningRelease
) -> None:
    old.run(ada, "mv", "drink", "cup")
    ada.write("dish", "soup\n")
    ada.write("scratch", "private\n")
    unstaged = [" M dish", "?? scratch"]

    assert status(ada) == ["R  drink -> cup", *unstaged]
    assert ada.run("commit", "-m", "move").err == ""
    assert status(ada) == unstaged
    assert ada.run("cat", "HEAD:cup").out == "tea\n"

    ada.run("undo")
    ada.run("undo")
    assert (status(ada), ada.read("drink")) == (unstaged, "tea\n")
    ada.run("fsck")


def test_a_password_in_the_old_stage_is_shown_and_named(ada: Terminal, old: RunningRelease) -> None:
    ada.write("dish", "sesame\n")
    old.run(ada, "commit", "-am", "oops")
    old.run(ada, "reset", "--soft", "HEAD~1")
    ada.write("dish", "soup\n")

    assert status(ada) == ["MM dish"]
    assert "dish" in ada.run("commit", "-m", "again").err


def test_an_old_stash_comes_back(ada: Terminal, old: RunningRelease) -> None:
    old.run(ada, "mv", "drink", "cup")
    ada.write("scratch", "private\n")
    old.run(ada, "stash", "-u")
    assert status(ada) == []

    ada.run("stash", "pop")
    ada.run("commit", "-am", "move")
    assert (status(ada), ada.run("cat", "HEAD:cup").out) == (["?? scratch"], "tea\n")


def test_a_stopped_merge_is_finished_without_add_or_aborted(
    ada: Terminal, old: RunningRelease
) -> None:
    for switch, dish in (("switch -c topic", "soup"), ("switch main", "rice")):
        old.run(ada, *switch.split())
        ada.write("dish", f"{dish}\n")
        ada.write(dish, f"how to cook {dish}\n")
        old.run(ada, "commit", "-Am", dish)
    assert old.run(ada, "merge", "topic", check=False).code == 1
    old.run(ada, "mv", "drink", "cup")
    ada.write("dish", "stew\n")
    ada.write("scratch", "private\n")

    assert "R  drink -> cup" in status(ada)
    ada.run("merge", "--continue")
    assert status(ada) == ["?? scratch"]
    assert ada.run("ls-files").out.split() == ["cup", "dish", "rice", "soup"]
    assert ada.run("cat", "HEAD:dish").out == "stew\n"
    assert ada.run("rev-parse", "HEAD^2").out == ada.run("rev-parse", "topic").out

    ada.run("undo")
    ada.run("merge", "--abort")
    assert ada.read("dish") == "rice\n"
    ada.run("fsck")
