"""`-o` writes through your own symlinks, but through none that a commit could have brought."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

pytestmark = [
    pytest.mark.posix,
    pytest.mark.parametrize(
        "command",
        [
            "archive --format tar",
            "merge-file f f f",
            pytest.param("git driver f f f --path f", marks=pytest.mark.git),
        ],
    ),
]


@pytest.fixture
def me(tmp_path: Path) -> Terminal:
    me = Terminal.init(tmp_path / "me")
    me.commit("first", {"f": "1\n"})
    (tmp_path / "outside").mkdir()
    return me


@pytest.mark.parametrize("output", ["file", "folder/out", "../mine", "gone/../file", "loop/out"])
def test_a_link_in_a_working_tree_is_refused(
    me: Terminal, tmp_path: Path, command: str, output: str
) -> None:
    """Guard: A link on the way to an output file is refused in a working tree.

    Not handled: A concurrent sync can create a symlink just after the check for `-o`, a push to
    `file://` or a hook. If your home folder is a working tree, `-o` and pushes trust the symlinks
    that are committed there. We follow symlinks when we read `commit.template`, git's exclude
    files, and the git driver's merge rules.
    """
    (me.folder / "file").symlink_to("../outside/out")
    (me.folder / "folder").symlink_to("../outside")
    (me.folder / "loop").symlink_to("loop")
    (tmp_path / "mine").symlink_to("me/file")
    done = me.run(*command.split(), "-o", output, check=False)
    assert not list((tmp_path / "outside").iterdir())
    assert done.code == 5
    assert "could come from a commit" in done.err


def test_a_link_in_your_home_is_followed_even_if_that_is_a_working_tree(
    me: Terminal, tmp_path: Path, command: str
) -> None:
    me.environ["HOME"] = str(tmp_path)
    me.run("init", "..")
    (tmp_path / "Downloads").symlink_to("outside")
    me.run(*command.split(), "-o", "../Downloads/out")
    assert (tmp_path / "outside/out").exists()


def test_you_may_reach_your_project_through_any_link(
    me: Terminal, tmp_path: Path, command: str
) -> None:
    other = Terminal.init(tmp_path / "other")
    (other.folder / "shortcut").symlink_to(me.folder)
    other.run("-C", "shortcut", *command.split(), "-o", "out")
    assert (me.folder / "out").exists()


@pytest.mark.slow
def test_the_standard_output_is_no_such_link(me: Terminal, command: str) -> None:
    assert "1\n" in me.run_process(*command.split(), "-o", "/dev/stdout").out
