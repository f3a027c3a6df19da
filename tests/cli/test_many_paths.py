"""A shell's `*` can name thousands of files, so no command compares each path with each file."""

import pytest

from support.counted_work import counted_calls
from support.terminals.terminal import Terminal

PATHS = [f"d/{number}.txt" for number in range(80)]


@pytest.fixture
def terminal(tmp_path):
    made = Terminal.init(tmp_path)
    for version in ("first", "second"):
        made.commit(version, {path: f"{path} {version}\n" for path in PATHS})
    return made


def run_with_all_paths(terminal, line):
    """Return the output of a command, which must compare paths only a few times for each."""
    with counted_calls() as calls:
        done = terminal.run(*line.split(), *PATHS)
    assert calls["is_within"] + calls["is_selected"] < 10 * len(PATHS)
    return done.out


@pytest.mark.slow
@pytest.mark.parametrize(
    "line", ["revert HEAD --", "restore --source HEAD~1", "checkout HEAD~1 --"]
)
def test_taking_an_old_version(terminal, line):
    run_with_all_paths(terminal, line)
    assert [terminal.read(path) for path in PATHS] == [f"{path} first\n" for path in PATHS]


@pytest.mark.slow
@pytest.mark.parametrize("line", ["diff HEAD~1 HEAD --", "log -p -1 --", "ls-files"])
def test_listing(terminal, line):
    out = run_with_all_paths(terminal, line)
    assert all(path in out for path in PATHS)


@pytest.mark.slow
def test_adding_new_folders(tmp_path):
    terminal = Terminal.init(tmp_path)
    for path in PATHS:
        terminal.write(f"{path}/file", "new\n")
    run_with_all_paths(terminal, "add")
    assert terminal.run("diff", "--staged").out.count("+new\n") == len(PATHS)


@pytest.mark.slow
@pytest.mark.parametrize("line", ["commit -m third", "stash push --", "reset --"])
def test_taking_staged_files(terminal, line):
    for path in PATHS:
        terminal.write(path, "third\n")
    run_with_all_paths(terminal, "add")
    run_with_all_paths(terminal, line)
    assert not terminal.run("diff", "--staged").out


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "left"), [("mv {} to", "to/"), ("rm -r {}", None), ("rm -r --cached {}", None)]
)
def test_moving_and_removing_folders(tmp_path, line, left):
    terminal = Terminal.init(tmp_path)
    terminal.commit("first", {f"{path}/file": f"{path}\n" for path in PATHS} | {"to/x": "x\n"})
    with counted_calls() as calls:
        terminal.run(*line.format(" ".join(PATHS)).split())
    assert calls["is_within"] + calls["is_selected"] < 10 * len(PATHS)
    moved = [f"{left}{path.removeprefix('d/')}/file" for path in PATHS] if left else []
    assert set(terminal.run("ls-files").out.split()) == {"to/x", *moved}
