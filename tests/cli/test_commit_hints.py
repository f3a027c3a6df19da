"""A hint that says to commit or stash works as printed, and leaves your other new files alone.

Each story plays in a home folder with an untracked diary. A step is a command of pyvcs, or
`FILE=TEXT` to write a file, or `away FILE` to move it out of the folder.
"""

import re
from pathlib import Path
from typing import NamedTuple

import pytest

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from support.terminals.terminal import Done, Terminal

pytestmark = pytest.mark.slow


class Story(NamedTuple):
    """The last of the `steps` prints a hint. You `follow` it, and the last step of that succeeds.

    A step in backticks must be in the hint. You replace its PATH with `path`.
    """

    steps: str
    follow: str
    path: str = "new"


WAYS = [
    "pull",
    "pull --rebase",
    "sync",
    "merge origin/main",
    "merge --squash origin/main",
    "switch --detach origin/main",
    "rebase origin/main",
    "cherry-pick origin/main",
]
OBSTACLES = [
    ("new=mine", "`commit PATH`"),
    ("new=mine", "away new"),
    ("new/letter=mine", "away new"),
    ("old=mine", "`commit -a`"),
    ("old=mine", "`stash`"),
]
MINE = "old=mine; commit -a"
STASH = "old=theirs; stash; old=mine; commit -a"
SHARED = f"{MINE}; config sync.conflicts continue; sync"
STORIES = [
    *(Story(f"{edit}; {way}", f"{step}; {way}") for way in WAYS for edit, step in OBSTACLES),
    Story(f"{MINE}; new=mine; pull", "`commit PATH`; pull"),
    Story(f"{MINE}; old=more; pull", "`commit -a`; pull"),
    Story(f"{MINE}; other=mine; add other; pull", "commit; pull"),
    Story("new=a; stash push -u new; new=b; stash pop", "`commit PATH`; stash pop"),
    Story("old=a; stash; old=b; stash pop", "`commit -a`; stash pop"),
    Story("new=mine; stash push new", "`stash push -u PATH`; pull"),
    Story("old=mine; rm old", "`commit PATH`; rm old", path="old"),
    Story("new=mine; add new; pull", "`commit PATH`; pull"),
    Story("folder=mine; pull", "away folder; pull"),
    Story("folder=mine; pull", "`commit PATH`; pull", path="folder"),
    Story("merge --squash origin/main", "`commit`"),
    Story(f"{MINE}; pull", "old=both; commit"),
    Story(f"{MINE}; pull; resolve old --theirs", "`commit`"),
    Story(f"{STASH}; stash pop", "old=both; commit"),
    Story(f"{STASH}; stash pop; resolve old --ours", "`commit`"),
    Story(SHARED, "`merge`; old=both; commit"),
    Story(f"{SHARED}; resolve old --theirs", "`commit`"),
]


@pytest.fixture
def home(tmp_path: Path) -> Terminal:
    """Return a clone that lacks one commit, which changes the file `old` and adds two files."""
    origin = Terminal.init(tmp_path / "origin")
    origin.commit("base", {"old": "base\n"})
    origin.run("clone", ".", "../home")
    origin.commit("theirs", {"old": "theirs\n", "new": "theirs\n", "folder/file": "theirs\n"})
    home = Terminal(tmp_path / "home")
    home.run("fetch")
    home.write("diary", "private\n")
    return home


def play(home: Terminal, steps: str) -> Done:
    """Take the steps, and return the result of the last command."""
    results = []
    for step in steps.split("; "):
        match step.split():
            case [word] if "=" in word:
                name, text = word.split("=")
                home.write(name, f"{text}\n")
            case ["away", name]:
                (home.folder / name).rename(home.folder.parent / name)
            case ["commit", *words]:
                results.append(home.run("commit", "-m", "message", *words))
            case words:
                results.append(home.run(*words, check=False))
    return results[-1]


def check(home: Terminal, story: Story) -> None:
    done = play(home, story.steps)
    said = done.out + done.err
    assert not re.search("commit -A|stash -u", said)
    for command in re.findall("`(.*?)`", story.follow):
        assert f"`pyvcs {command}`" in said
    for name in re.findall(r"away (\w+)", story.follow):
        assert f"'{name}'\nhint: move them away" in said
    done = play(home, story.follow.replace("`", "").replace("PATH", story.path))
    assert done.code in (DONE, CONFLICTS), done
    assert "error:" not in done.err
    assert "? diary" in home.run("status").out


@pytest.mark.parametrize("story", STORIES, ids=lambda story: f"{story.steps} -> {story.follow}")
def test_you_can_follow_the_hint(home: Terminal, story: Story) -> None:
    check(home, story)


@pytest.mark.parametrize(
    "story",
    [
        Story("pull origin main", "away new; pull origin main"),
        Story("sync", "away new; sync"),
        Story("stash -u", "`add PATH`; `commit`"),
        Story("fetch; rebase origin/main", "`add PATH`; `commit`"),
        Story("fetch; cherry-pick origin/main", "`add PATH`; `commit`"),
    ],
    ids=lambda story: story.steps,
)
def test_you_can_follow_it_before_your_first_commit(home: Terminal, story: Story) -> None:
    play(home, "away .pyvcs; away old; new=mine; init; remote add origin ../origin")
    check(home, story)


@pytest.mark.parametrize(
    ("conflict", "mistake"),
    [
        (f"{MINE}; pull", "old=oops"),
        (f"{MINE}; pull", "old=oops; add old"),
        (f"{MINE}; pull", "away old"),
        (f"{MINE}; pull", "resolve old --ours"),
        (f"{MINE}; pull --rebase", "checkout --theirs old; add old"),
        (f"{MINE}; merge --squash origin/main", "old=oops"),
        (f"{STASH}; stash pop", "old=oops"),
        (f"{SHARED}; merge", "old=oops; add old"),
    ],
)
def test_you_can_start_a_resolution_again(home: Terminal, conflict: str, mistake: str) -> None:
    play(home, conflict)
    marked = home.read("old")
    assert "<<<<<<<" in marked
    play(home, f"{mistake}; checkout -m old")
    assert home.read("old") == marked
    play(home, "old=both; checkout -m .; undo")
    assert home.read("old") == "both\n"
    play(home, "checkout -m old; old=both; commit")
    assert home.run("cat", "HEAD:old").out == "both\n"
    assert home.run("conflicts", "--json").out.strip() == "[]"
