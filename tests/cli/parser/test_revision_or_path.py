"""If `docs` is both a revision and a path, each command does what git does, or refuses."""

import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import pytest

from support.people import files_in
from support.terminals.terminal import Done, Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]

TAKE_BOTH = [
    "archive docs",
    "blame docs",
    "blame docs app",
    "checkout docs",
    "checkout docs app",
    "checkout docs --",
    "checkout docs -- app",
    "checkout -- docs",
    "checkout HEAD docs",
    "checkout -m docs",
    "checkout -b new docs",
    "diff docs",
    "diff docs app",
    "diff HEAD docs",
    "diff --cached docs",
    "log docs",
    "log HEAD docs",
    "log app docs",
    "reset docs",
    "reset docs app",
    "reset --soft docs",
    "reset --hard docs",
    "reset docs --",
    "reset -- docs",
    "reset HEAD docs",
    "show docs",
]
TAKE_ONE = [
    "branch new docs",
    "switch --detach docs",
    "restore --source docs app",
    "restore --staged docs",
    "commit -m new docs",
    "ls-files docs",
    "add docs",
    "rm -r -f docs",
    "stash push docs",
    "tag new docs",
    "rev-parse --verify docs",
    "merge-base HEAD docs",
]
TELLING_WORDS = {"diff": ["DRAFT", "EDIT"], "log": ["DRAFT"], "show": ["DRAFT"], "blame": ["DRAFT"]}
"""What only the revision has, and what only the path has, if a command prints it."""


class Situation(NamedTuple):
    """`ref` creates the revision `docs`. `file` is edited and staged. You type in `folder`.

    In the commands of `differs`, both take `docs` for a path, but treat a missing one differently.
    """

    ref: str
    file: str
    folder: str = "."
    is_committed: bool = True
    is_deleted: bool = False
    differs: tuple[str, ...] = ()


SITUATIONS = {
    "branch and folder": Situation("branch", "docs/index"),
    "tag and file, in a subfolder": Situation("tag", "sub/docs", "sub"),
    "the path is in another folder": Situation(
        "branch", "docs/index", "sub", differs=("reset -- docs", "reset HEAD docs")
    ),
    "deleted file": Situation(
        "branch", "docs", is_deleted=True, differs=("blame docs", "log app docs")
    ),
    "file that is only staged": Situation(
        "tag",
        "docs",
        is_committed=False,
        is_deleted=True,
        differs=("log app docs", "stash push docs"),
    ),
}

Run = Callable[[Terminal, str], Done]


def pyvcs(here: Terminal, command: str) -> Done:
    return here.run(*command.split(), check=False)


def git(here: Terminal, command: str) -> Done:
    words = ["git", "-c", "user.name=Ada", "-c", "user.email=ada@example.org", *command.split()]
    done = subprocess.run(words, cwd=here.folder, capture_output=True, text=True, check=False)
    return Done(done.returncode, done.stdout, done.stderr)


def prepare(run: Run, top: Terminal, situation: Situation) -> None:
    """Make `docs` a commit with a draft that main lacks, and stage an edit of the path."""
    app = f"{situation.folder}/app"
    top.write(app, "first\n")
    if situation.is_committed:
        top.write(situation.file, "first\n")
    for command in ("init -b main", "add -A", "commit -m first", "switch -c topic"):
        assert run(top, command).code == 0
    top.write(app, "DRAFT\n")
    for command in ("commit -am DRAFT", f"{situation.ref} docs", "switch main"):
        assert run(top, command).code == 0
    top.write(situation.file, "EDIT\n")
    assert run(top, "add -A").code == 0
    if situation.is_deleted:
        (top.folder / situation.file).unlink()


def state(run: Run, top: Terminal) -> tuple[object, ...]:
    files = {name: content for name, content in files_in(top.folder).items() if ".git/" not in name}
    status = sorted(run(top, "status --short").out.splitlines())
    branch = run(top, "branch --show-current").out.strip()
    return files, status, run(top, "log --format=%s").out, branch


class Outcome(NamedTuple):
    has_worked: bool
    shown: list[str]
    state: tuple[object, ...]


def outcome(run: Run, original: Path, folder: str, command: str) -> tuple[Outcome, str]:
    """Run a command in a copy of a repository. Return what it did, and its messages."""
    top = Terminal(shutil.copytree(original, original.with_name(f"{original.name} {command}")))
    done = run(top.at(top.folder / folder), command)
    shown = [word for word in TELLING_WORDS.get(command.split()[0], ()) if word in done.out]
    return Outcome(done.code == 0, shown, state(run, top)), done.err


@pytest.mark.parametrize("situation", SITUATIONS.values(), ids=SITUATIONS)
def test_each_command_reads_the_name_as_git_does_or_refuses(
    situation: Situation, tmp_path: Path
) -> None:
    ours, theirs = Terminal(tmp_path / "pyvcs"), Terminal(tmp_path / "git")
    prepare(pyvcs, ours, situation)
    prepare(git, theirs, situation)
    refusal = Outcome(has_worked=False, shown=[], state=state(pyvcs, ours))
    differences = []
    for command in (*TAKE_BOTH, *TAKE_ONE):
        if command in situation.differs:
            continue
        got, said = outcome(pyvcs, ours.folder, situation.folder, command)
        expected, _ = outcome(git, theirs.folder, situation.folder, command)
        # git only looks at the disk, and its `archive` always needs a revision.
        may_be_stricter = situation.is_deleted or command == "archive docs"
        if may_be_stricter and "both a revision and a path" in said:
            expected = refusal
        if got != expected:
            differences.append(f"{command}: {got} instead of {expected}; {said}")
    assert not differences, "\n".join(differences)
