"""`upper` builds on `lower`. You rewrite `lower`, and then rebase `upper` onto it."""

from pathlib import Path

import pytest

from support.terminals.copied_fixture import copied_fixture
from support.terminals.terminal import Terminal


@copied_fixture
def ann(tmp_path: Path) -> Terminal:
    """On `lower`, whose commit "login" has the stray file dump.sql."""
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("start", {"readme": "1\n"})
    ann.run("switch", "-c", "lower")
    ann.commit("form", {"form.py": "code\n"})
    ann.commit("login", {"login.py": "code\n", "dump.sql": "private\n"})
    ann.run("switch", "-c", "upper")
    ann.commit("logout", {"logout.py": "code\n"})
    ann.run("switch", "lower")
    return ann


def run(ann: Terminal, *lines: str) -> None:
    for line in lines:
        ann.run(*line.split())


def edit_list(ann: Terminal, script: str) -> None:
    ann.environ["PYVCS_SEQUENCE_EDITOR"] = f"sed -i.old '{script}'"
    ann.run("rebase", "-i", "main")


def rebased(ann: Terminal, *arguments: str) -> list[str]:
    """Rebase `upper`, and return its subjects, oldest first."""
    ann.run("switch", "upper")
    ann.environ["PYVCS_SEQUENCE_EDITOR"] = "true"
    ann.run("rebase", *(arguments or ["lower"]))
    return ann.run("log", "--format=%s").out.split()[::-1]


@pytest.mark.slow
def test_an_amended_commit_is_not_replayed(ann: Terminal) -> None:
    run(ann, "rm dump.sql", "commit --amend --no-edit", "switch upper")
    assert "login: you have rewritten it" in ann.run("rebase", "lower").err
    assert ann.run("ls-files").out.split() == ["form.py", "login.py", "logout.py", "readme"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("later", "arguments"),
    [
        ([], "-i lower"),
        (["commit --amend -m other", "commit --amend -m signin"], "lower"),
        (["branch --move lower renamed"], "renamed"),
        (["switch main", "merge lower", "branch -d lower"], "main"),
        (["switch main", "rm readme", "commit -m less", "rebase main lower"], "lower"),
    ],
)
def test_later_commands_do_not_hide_the_amend(
    ann: Terminal, later: list[str], arguments: str
) -> None:
    run(ann, "rm dump.sql", "commit --amend -m signin", *later)
    assert rebased(ann, *arguments.split())[-3:] == ["form", "signin", "logout"]
    assert not (ann.folder / "dump.sql").exists()


@pytest.mark.slow
@pytest.mark.posix
def test_an_edit_in_an_interactive_rebase_counts(ann: Terminal) -> None:
    edit_list(ann, "2s/^pick/edit/")
    run(ann, "rm dump.sql", "commit --amend -m signin", "rebase --continue")
    assert rebased(ann) == ["start", "form", "signin", "logout"]


@pytest.mark.slow
@pytest.mark.posix
def test_a_squash_counts(ann: Terminal) -> None:
    edit_list(ann, "2s/^pick/fixup/")
    run(ann, "rm dump.sql", "commit --amend --no-edit")
    assert rebased(ann) == ["start", "form", "logout"]


@pytest.mark.slow
def test_an_amended_first_commit_is_not_replayed(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "new")
    ann.commit("start", {"readme": "1\n", "dump.sql": "private\n"})
    ann.run("switch", "-c", "upper")
    ann.commit("logout", {"logout.py": "code\n"})
    run(ann, "switch main", "rm dump.sql", "commit --amend --no-edit")
    assert rebased(ann, "main") == ["start", "logout"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [
        ["reset --hard HEAD~1"],
        ["reset HEAD~1", "clean -f"],
        ["switch -C lower HEAD~1"],
        ["commit --amend -m signin", "reset --hard HEAD~1"],
    ],
)
def test_a_commit_that_you_moved_to_the_upper_branch_stays(ann: Terminal, lines: list[str]) -> None:
    run(ann, *lines)
    ann.commit("other", {"other.py": "code\n"})
    assert rebased(ann) == ["start", "form", "other", "login", "logout"]


@pytest.mark.slow
@pytest.mark.posix
def test_a_commit_that_you_dropped_from_the_lower_branch_stays(ann: Terminal) -> None:
    edit_list(ann, "1d")
    assert rebased(ann) == ["start", "login", "form", "logout"]


@pytest.mark.slow
@pytest.mark.posix
def test_a_dropped_commit_is_not_taken_for_a_reworded_one_of_the_same_second(ann: Terminal) -> None:
    run(ann, "reset --hard main")
    for name in ("form", "login"):
        (ann.folder / name).write_text(f"{name}\n")
        run(ann, f"commit -A -m {name} --date 2026-01-01T12:00:00Z")
    run(ann, "switch -C upper", "switch lower")
    edit_list(ann, "1d; 2s/^pick/edit/")
    run(ann, "commit --amend -m signin", "rebase --continue")
    assert rebased(ann) == ["start", "signin", "form"]
