"""Options of git that seem to say only what pyvcs does anyway, where that isn't so."""

from pathlib import Path

import pytest

from pyvcs.cli.exit_codes import ANSWER_IS_NO, REFUSED, USAGE
from support.terminals.copied_fixture import copied_fixture
from support.terminals.terminal import Terminal


@copied_fixture
def ann(tmp_path: Path) -> Terminal:
    """She is on main, and topic is one commit ahead."""
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {"menu": "leek\n"})
    ann.run("switch", "-c", "topic")
    ann.commit("cake", {"cake": "plum\n"})
    ann.run("switch", "main")
    return ann


def subjects(person: Terminal) -> list[str]:
    return person.run("log", "--format=%s").out.splitlines()


@pytest.mark.slow
@pytest.mark.parametrize("other", ["--hard", "--soft"])
def test_a_mixed_reset_never_discards_an_edit(ann: Terminal, other: str) -> None:
    ann.write("menu", "edited\n")
    assert ann.run("reset", other, "--mixed", check=False).code == USAGE
    ann.run("reset", "--mixed")
    assert ann.read("menu") == "edited\n"


@pytest.mark.slow
def test_a_local_setting_is_only_one_of_this_repository(ann: Terminal) -> None:
    """Scripts set an address for work if `config --local` finds none."""
    ann.run("config", "--global", "user.email", "ann@home.example")
    assert ann.run("config", "--local", "user.email", check=False).code == ANSWER_IS_NO
    assert "home" not in ann.run("config", "--local", "--list").out
    assert ann.run("config", "--local", "--global", "user.name", "A", check=False).code == USAGE
    ann.run("config", "--local", "user.email", "ann@work.example")
    assert ann.run("config", "--local", "user.email").out == "ann@work.example\n"
    ann.run("config", "--local", "--unset", "user.email")
    assert ann.run("config", "user.email").out == "ann@home.example\n"


@pytest.mark.slow
@pytest.mark.parametrize("options", ["--ff -m joined", "--no-ff --ff"])
def test_a_merge_with_ff_fast_forwards(ann: Terminal, options: str) -> None:
    ann.run("merge", *options.split(), "topic")
    assert subjects(ann) == ["cake", "base"]


def test_a_squash_takes_ff(ann: Terminal) -> None:
    ann.run("merge", "--ff", "--squash", "topic")
    assert (subjects(ann), ann.read("cake")) == (["base"], "plum\n")


@pytest.mark.slow
@pytest.mark.parametrize("option", ["-i", "--autosquash"])
def test_rebase_merges_drops_no_merge(ann: Terminal, option: str) -> None:
    ann.environ["EDITOR"] = "true"
    ann.run("switch", "-c", "work")
    ann.commit("soup", {"soup": "onion\n"})
    ann.run("rebase", "--rebase-merges", option, "main")  # There is none yet.
    ann.run("merge", "-m", "joined", "topic")
    ann.run("switch", "main")
    ann.commit("later", {"menu": "pea\n"})
    ann.run("switch", "work")
    before = subjects(ann)
    assert ann.run("rebase", "-r", option, "main", check=False).code == REFUSED
    assert subjects(ann) == before
    ann.run("rebase", "-r", "main")
    assert {"joined", "later"} <= set(subjects(ann))


@pytest.mark.slow
def test_a_forced_push_keeps_a_commit_that_you_have_only_fetched(ann: Terminal) -> None:
    ann.run("init", "--bare", "../hub")
    ann.run("remote", "add", "origin", "../hub")
    ann.run("push", "origin", "main", "topic")
    bob = Terminal(ann.folder.with_name("bob"))
    bob.run("clone", "../hub", ".")
    bob.run("switch", "topic")
    bob.commit("pie", {"pie": "apple\n"})
    bob.run("push")
    ann.run("switch", "topic")
    ann.run("commit", "--amend", "-m", "tart")
    ann.run("fetch")
    assert ann.run("push", "--force-with-lease", "--force-if-includes", check=False).code
    assert ann.run("-C", "../hub", "cat", "topic:pie").out == "apple\n"
