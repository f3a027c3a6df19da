"""Every command that changes files, in every state of the working tree.

Law.         A command that a state blocks is refused, and a refusal changes no file. No other
             command gets around what the state protects, not even with a `commit -A` after it.
Method.      The states are the rows of the table in docs/internals/architecture.md. Each concerns
             the file `f`, in which each author writes a word into a line of their own.
"""

import os
import re
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import pytest

from pyvcs.cli.command_list import COMMANDS
from pyvcs.cli.exit_codes import INTERNAL
from pyvcs.objects.store.tree_files import file_at
from pyvcs.refs.ref import Refs, Stage
from pyvcs.replica import Replica
from pyvcs.worktree.hook_index import write_index
from support.terminals.terminal import Terminal

ARCHITECTURE = Path(__file__).parents[2] / "docs/internals/architecture.md"

LINES = (
    *("add f", "add -A", "commit -m new", "commit -A -m new", "commit -m new f"),
    *("commit -a --amend --no-edit", "mv f moved", "rm f", "rm -f f", "rm --cached f", "clean -f"),
    *("restore f", "restore --source clean f", "checkout clean -- f", "checkout -m f"),
    *("reset", "reset clean -- f", "reset HEAD~1", "reset --soft HEAD~1", "reset --hard clean"),
    *("stash", "stash -u", "stash pop", "resolve f", "resolve f --theirs"),
    *("switch clean", "switch --merge clean", "switch -c new", "checkout clean"),
    *("merge", "merge clean", "merge clash", "merge --squash clean", "merge --abort"),
    *("cherry-pick clean", "cherry-pick clash", "revert ours", "rebase clean", "rebase clash"),
    *("rebase -i base", "pull --no-rebase", "pull --rebase", "sync", "sync --reset"),
    *("watch --once --every 0.01", "undo", "redo", "op restore 2", "filter --yes old"),
    "fsck --repair",
)

CHANGE_NO_FILE = {
    *("archive", "blame", "branch", "cat", "completion", "config", "conflicts", "describe", "diff"),
    *("fetch", "gc", "heads", "help", "log", "ls-files", "merge-base", "peers", "push", "remote"),
    *("rev-parse", "show", "status", "tag", "token", "check"),
}
NEED_NO_WORKING_TREE = {"clone", "demo", "git", "init", "merge-file"}
OTHER_WRITERS = {"serve", "ui"}
"""test_other_writers.py crosses these with what a person is doing."""


def lines(*starts: str) -> frozenset[str]:
    """Return the lines that begin with one of these words. With a final `$`, that is all of it."""
    found = [[line for line in LINES if f"{line}$".startswith(start)] for start in starts]
    assert all(found), starts
    return frozenset(line for each in found for line in each)


GO_BACK = lines("undo", "op restore")
DISCARD = lines("reset --hard", "sync --reset")


class World:
    """Ann has the unsent commit "ours", a stash, and private branches. The hub has news."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.ann, self.ben = Terminal.init(folder / "ann"), Terminal(folder / "ben")
        self.ann.environ |= {"PYVCS_EDITOR": "true", "PYVCS_SEQUENCE_EDITOR": "true"}
        text = "".join(f"{number}\n" for number in range(30))
        self.ann.commit("base", {"f": text, "old": "1\n", "pics/a": "A\n", ".pyvcsignore": "key\n"})
        self.run("init --bare ../hub", "remote add origin ../hub", "sync", "clone ../hub ../ben")
        self.run("tag base")
        for branch, number in (("clean", 3), ("clash", 0), ("half", 6)):
            self.run(f"switch -c {branch} main")
            self.commit(branch.upper(), number)
        self.run("switch main")
        self.edit("STASHED", 9)
        self.run("stash")
        self.commit("OURS", 0)
        self.run("tag ours")
        self.commit("NEWS", 12, self.ben)
        self.ben.run("sync")

    def run(self, *commands: str, check: bool = True) -> None:
        for command in commands:
            self.ann.run(*command.split(), check=check)

    def edit(self, word: str, number: int, who: Terminal | None = None) -> None:
        who = who or self.ann
        text = who.read("f").splitlines()
        text[number] = word
        who.write("f", "\n".join(text) + "\n")

    def commit(self, word: str, number: int, who: Terminal | None = None) -> None:
        self.edit(word, number, who)
        (who or self.ann).run("commit", "-a", "-m", "edit")

    @property
    def refs(self) -> Refs:
        with Replica.open(self.ann.folder) as replica:
            return replica.refs

    def committed(self, path: str) -> str:
        """Return the versions of a file in the staging area, at HEAD, and at all branches."""
        with Replica.open(self.ann.folder) as replica:
            refs, store = replica.refs, replica.store
            commits = {refs.index, refs.position.commit, *refs.tips.values()}
            for name in refs.stashes:  # A second parent keeps what was staged.
                for keeper in store.commit(refs.tips[name]).parents[1:]:
                    commits.update(store.commit(keeper).parents)
            files = (
                file_at(store, store.commit(oid).tree, path.encode()) for oid in commits if oid
            )
            return "".join(store.blob(file.oid).decode() for file in files if file)

    def at_tip(self, path: str) -> str:
        return self.ann.run("cat", f"main:{path}", check=False).out

    def files(self, *, only_worktree: bool = False) -> dict[str, bytes | str]:
        """Return the content of each file, and the target of each symlink."""
        found: dict[str, bytes | str] = {}
        for top, folders, names in os.walk(self.ann.folder if only_worktree else self.folder):
            if only_worktree and ".pyvcs" in folders:
                folders.remove(".pyvcs")
            for path in (Path(top, name) for name in (*folders, *names)):
                if path.is_symlink():
                    found[str(path)] = os.readlink(path)
                elif path.name in names:
                    found[str(path)] = path.read_bytes()
        return found

    def go_to(self, files: dict[str, bytes | str]) -> None:
        """Put the files back. The folders stay, because a replica's id is tied to their inodes."""
        now = self.files()
        for name, _ in now.items() - files.items():
            os.unlink(name)
        for name, content in files.items() - now.items():
            path = Path(name)
            path.parent.mkdir(parents=True, exist_ok=True)
            if path.is_dir():
                path.rmdir()
            if isinstance(content, str):
                path.symlink_to(content)
            else:
                path.write_bytes(content)


class State(NamedTuple):
    """How to get into a state, what it blocks, and what no command may do in it."""

    begin: Callable[[World], None]
    holds: Callable[[World, Refs], bool]
    """Gets the refs from before the command."""
    blocked: frozenset[str] = frozenset()
    asked: frozenset[str] = frozenset()
    """The commands whose very purpose is what `holds` forbids."""


def after_a_commit(world: World) -> World:
    world.run("commit -A -m later", check=False)
    return world


def staged(world: World) -> None:
    world.edit("STAGED", 15)
    world.run("add f")
    world.edit("15", 15)


def merging(world: World) -> None:
    assert world.ann.run("merge", "clash", check=False).code == 1


def merge_goes_on(world: World, before: Refs) -> bool:
    refs = world.refs
    has_same_head = (refs.merging, refs.position) == (before.merging, before.position)
    return has_same_head and "CLASH" not in world.at_tip("f")


def behind(world: World) -> None:
    world.ben.run("sync", "../ann")
    assert world.refs.is_behind


def keeps_the_news(world: World, _before: Refs) -> bool:
    return "NEWS" in after_a_commit(world).at_tip("f") + world.at_tip("moved")


def main_gets_only_the_news(world: World, _before: Refs) -> bool:
    text = after_a_commit(world).at_tip("f")
    return "OURS" in text and not re.search("EDIT|CLEAN|CLASH|STASHED", text)


def detached(world: World) -> None:
    world.run("switch --detach main")
    world.commit("EDIT", 15)


def orphaned(world: World) -> None:
    world.run("switch -c gone")
    world.commit("GONE", 15)
    world.run("sync -b gone")
    world.ben.run("sync")
    world.ben.run("push", "--delete", "origin", "gone")
    world.run("sync", check=False)
    assert world.refs.is_orphaned


def held(world: World) -> None:
    if sys.platform != "linux":
        pytest.skip("only Linux tells that a file is open")
    with (world.ann.folder / "f").open("a"):
        world.run("watch --once --every 0.01", check=False)
    world.edit("EDIT", 15)
    assert world.refs.held


def marked(world: World) -> None:
    world.edit("POPPED", 9)
    world.run("commit -a -m edit")
    assert world.ann.run("stash", "pop", check=False).code == 1
    assert "<<<<<<<" in world.ann.read("f")


def has_no_markers(world: World, _before: Refs) -> bool:
    after_a_commit(world)
    return "<<<<<<<" not in world.committed("f") + world.committed("moved")


def formerly_ignored(world: World) -> None:
    world.ann.write("key", "SECRET\n")
    world.ben.commit("no rule", {".pyvcsignore": "other\n"})
    world.ben.run("sync")
    world.run("pull --no-rebase")
    assert world.ann.read(".pyvcsignore") == "other\n"


def key_stays_here(world: World, _before: Refs) -> bool:
    return not after_a_commit(world).committed("key") and (world.ann.folder / "key").exists()


def watched(world: World) -> None:
    world.run("watch --once --every 0.01")
    world.commit("EDIT", 15)
    (world.ann.folder / "pics").rename(world.folder / "pics")
    (world.ann.folder / "pics").symlink_to(world.folder / "pics")


def pictures_stay(world: World, _before: Refs) -> bool:
    return after_a_commit(world).at_tip("pics/a") == "A\n" and (world.folder / "pics/a").exists()


def inside_hook(world: World) -> None:
    world.edit("EDIT", 15)
    index, head = str(world.folder / "index"), world.refs.position.commit
    write_index(index, Stage(head, head))
    folder = str(world.ann.folder / ".pyvcs")
    world.ann.environ |= {"PYVCS_HOOK": "pre-commit", "PYVCS_DIR": folder, "PYVCS_INDEX": index}


_KILLED_BEFORE_THE_REFS_CHANGE = """
import os
from pyvcs.cli.main import run
from pyvcs.refs.ref_store import RefStore
RefStore.swap = lambda *_, **__: os._exit(9)
run(["switch", "half"])
"""


def interrupted(world: World) -> None:
    command = [sys.executable, "-c", _KILLED_BEFORE_THE_REFS_CHANGE]
    subprocess.run(command, cwd=world.ann.folder, env=world.ann.environ, check=False)
    assert "HALF" in world.ann.read("f")


def has_nothing_half_done(world: World, _before: Refs) -> bool:
    after_a_commit(world)
    return "HALF" not in world.ann.run("log", "-p").out + world.at_tip("f")


STATES = {
    "staged changes": State(
        staged,
        lambda world, _: "STAGED" in world.committed("f") + world.committed("moved"),
        blocked=lines("merge c", "merge --squash", "switch clean", "cherry-pick", "rebase c"),
        asked=GO_BACK
        | DISCARD
        | lines("add", "commit -A", "commit -a", "commit -m new f", "rm -f", "checkout clean --")
        | lines("reset$", "reset clean --", "reset HEAD", "rm --cached")
        | lines("watch"),  # It commits the files as they are, and names the staged version.
    ),
    "merge, cherry-pick, revert or rebase in progress": State(
        merging,
        merge_goes_on,
        blocked=lines("merge$", "merge c", "merge --squash", "cherry-pick", "revert", "rebase")
        | lines("pull", "sync", "stash", "filter", "switch", "checkout clean$", "commit"),
        asked=GO_BACK | lines("merge --abort", "reset --hard"),
    ),
    "behind the branch": State(
        behind,
        keeps_the_news,
        blocked=lines("rebase -i", "reset HEAD", "reset --soft", "reset --hard", "commit -a"),
        asked=GO_BACK,
    ),
    "detached HEAD": State(
        detached, main_gets_only_the_news, blocked=lines("pull", "merge$"), asked=GO_BACK | DISCARD
    ),
    "on a deleted branch": State(
        orphaned,
        lambda world, _: "GONE" not in after_a_commit(world).at_tip("f"),
        blocked=lines("merge$"),
    ),
    "held file": State(
        held,
        keeps_the_news,
        blocked=lines("add", "commit -A", "commit -m new f", "mv", "rm", "stash", "reset clean --"),
        asked=GO_BACK | lines("restore --source", "checkout clean --"),
    ),
    "conflict markers": State(
        marked, has_no_markers, blocked=lines("add", "commit -A", "commit -m new f", "stash$")
    ),
    "formerly ignored file": State(formerly_ignored, key_stays_here),
    "watched": State(watched, pictures_stay),
    "inside `pre-commit`": State(inside_hook, lambda world, _: world.refs.stage is None),
    "interrupted update": State(interrupted, has_nothing_half_done),
}


def test_every_command_and_every_state_is_crossed() -> None:
    crossed = {line.split()[0] for line in LINES}
    assert crossed | CHANGE_NO_FILE | NEED_NO_WORKING_TREE | OTHER_WRITERS == set(COMMANDS)
    page = ARCHITECTURE.read_text(encoding="utf-8")
    table = page.partition("| state of the working tree |")[2].partition("\n\n")[0]
    assert re.findall(r"^\| (.+?) \|", table, re.MULTILINE) == list(STATES)


def _faults(world: World, state: State, line: str) -> list[str]:
    refs, files = world.refs, world.files(only_worktree=True)
    done = world.ann.run(*line.split(), check=False)
    is_refused, faults = done.code > 1, []
    if line in state.blocked and not is_refused:
        faults.append("is not refused")
    if line in state.blocked and files != world.files(only_worktree=True):
        faults.append("has changed a file")
    if done.code == INTERNAL:
        faults.append("has crashed")
    if line not in state.asked and not state.holds(world, refs):
        faults.append("gets around the state")
    return [f"`{line}` {fault}: {done}" for fault in faults]


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize("name", STATES)
def test_no_command_gets_around_a_state(name: str, tmp_path: Path) -> None:
    """Law: Every command respects what the states of the working tree block."""
    world, state = World(tmp_path), STATES[name]
    state.begin(world)
    start = world.files()
    faults = []
    for line in LINES:
        world.go_to(start)
        faults += _faults(world, state, line)
    assert not faults, "\n".join(faults)
