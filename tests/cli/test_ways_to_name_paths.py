"""Each command that takes paths, crossed with a pattern, an exclusion, and a name with brackets.

A cell either acts on exactly the right file, or fails and changes nothing.
"""

import shutil
from dataclasses import dataclass
from pathlib import Path

import click
import pytest
from reference import every_command

from pyvcs.cli.exit_codes import CONFLICTS, DONE, USAGE
from support.terminals.terminal import Terminal

FILES = ("d/a.txt", "[id].tsx", "i.tsx")
"""As a pattern, the second name would match the third."""

_START = ["write", "commit -Am start"]
_TOPIC = ["switch -c topic", "write", "commit -am topic", "switch main"]
STATES = {
    "new": ["write"],
    "ignored": ["write", "ignore"],
    "committed": _START,
    "edited": [*_START, "write"],
    "staged": [*_START, "write", "add ."],
    "deleted": [*_START, "rm -r .", "commit -m delete"],
    "conflicted": [*_START, *_TOPIC, "write", "commit -am main", "merge topic"],
}


@dataclass(frozen=True)
class Way:
    """A command, with `{}` for the path, and the state that all files are in before it."""

    line: str
    state: str
    only_reads: bool = False
    takes_patterns: bool = True


WAYS = [
    Way("add {}", "new"),
    Way("add -u {}", "edited"),
    Way("add -f {}", "ignored", takes_patterns=False),
    Way("archive HEAD {}", "committed", only_reads=True),
    Way("blame --json {}", "committed", only_reads=True, takes_patterns=False),
    Way("cat HEAD:./{}", "committed", only_reads=True, takes_patterns=False),
    Way("checkout {}", "edited"),
    Way("checkout HEAD~1 -- {}", "deleted"),
    Way("checkout --theirs {}", "conflicted"),
    Way("clean -f {}", "new"),
    Way("commit -m edit {}", "edited"),
    Way("commit -Am new {}", "new"),
    Way("conflicts {}", "conflicted", only_reads=True),
    Way("diff {}", "edited", only_reads=True),
    Way("diff --cached -- {}", "staged", only_reads=True),
    Way("diff HEAD~1 HEAD -- {}", "deleted", only_reads=True),
    Way("filter --yes {}", "committed"),
    Way("log --name-only -- {}", "deleted", only_reads=True),
    Way("ls-files {}", "committed", only_reads=True),
    Way("mv {} moved", "committed", takes_patterns=False),
    Way("reset {}", "staged"),
    Way("resolve --theirs {}", "conflicted"),
    Way("restore {}", "edited"),
    Way("restore --staged {}", "staged"),
    Way("revert HEAD -- {}", "deleted"),
    Way("rm {}", "committed"),
    Way("rm --cached {}", "committed"),
    Way("show -- {}", "deleted", only_reads=True),
    Way("stash push {}", "edited"),
    Way("status --short {}", "edited", only_reads=True),
    Way("status --short --ignored {}", "ignored", only_reads=True),
]
each_way = pytest.mark.parametrize("way", WAYS, ids=lambda way: way.line)


@pytest.fixture(scope="module")
def templates(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder with a repository in each state."""
    folder = tmp_path_factory.mktemp("states")
    for state, steps in STATES.items():
        ann = Terminal.init(folder / state)
        for number, step in enumerate(steps):
            if step == "write":
                for name in FILES:
                    ann.write(name, f"{name} {number}\n")
            elif step == "ignore":
                ann.write(".pyvcsignore", "*.txt\n*.tsx\n")
            else:
                ann.run(*step.split(), check=step != "merge topic")
    return folder


@pytest.fixture
def ann(way: Way, templates: Path, tmp_path: Path) -> Terminal:
    return Terminal(shutil.copytree(templates / way.state, tmp_path / "ann"))


def attempt(ann: Terminal, way: Way, path: str) -> tuple[int, set[str]]:
    """Run a command. Return its exit code, and the files that it has shown or changed."""

    def listing() -> set[str]:
        return set((ann.run("status", "--porcelain").out + ann.run("ls-files").out).splitlines())

    before = listing()
    run = ann.run_process if way.line.startswith("archive") else ann.run  # It needs a real stdout.
    done = run(*way.line.format(path).split(), check=False)
    text = done.out if way.only_reads else "\n".join(before ^ listing())
    return done.code, {name for name in FILES if name in text}


def is_in_table(command: str) -> bool:
    return any(way.line.startswith(f"{command} ") for way in WAYS)


def test_the_table_has_each_command_that_takes_paths() -> None:
    commands = {
        name
        for name, command in every_command().items()
        for parameter in command.params
        if isinstance(parameter, click.Argument) and "PATH" in parameter.human_readable_name
    }
    assert commands == {name for name in every_command() if is_in_table(name)} - {"stash"}


@pytest.mark.slow
@each_way
@pytest.mark.parametrize("pattern", ["*a.txt", "[cd]/?.txt"])
def test_a_pattern_matches_or_is_refused(ann: Terminal, way: Way, pattern: str) -> None:
    code, files = attempt(ann, way, pattern)
    assert files == ({"d/a.txt"} if way.takes_patterns else set())
    assert (code in (DONE, CONFLICTS)) == way.takes_patterns


@pytest.mark.slow
@each_way
def test_an_exclusion_is_refused(ann: Terminal, way: Way) -> None:
    for special in (":!*.tsx", ":^d", ":(exclude)d", ":/"):
        code, files = attempt(ann, way, special)
        assert code >= USAGE
        assert not files


@pytest.mark.slow
@each_way
def test_a_name_with_brackets_is_no_pattern(ann: Terminal, way: Way) -> None:
    # Replicas exchange the paths of a filter as patterns. It lists its files before it asks.
    also = {"i.tsx"} if way.line.startswith("filter") else set()
    code, files = attempt(ann, way, "[id].tsx")
    assert files == {"[id].tsx", *also}
    assert code in (DONE, CONFLICTS)
