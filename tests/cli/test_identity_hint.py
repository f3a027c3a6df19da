"""Every way to merge names the missing `identity` rule, and the hint works as printed."""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path

import pytest

from support.generators.git_histories import GitHistory
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

NAME = "data/towns [1].json"


def towns(*, migrated: int = 0, size: int = 0) -> str:
    """Return six records, in each of which `migrated` fields have been rewritten."""
    rows = [
        {"code": f"C{n}", "size": size}
        | {f"f{field}": n + (100 if field < migrated else 0) for field in range(9)}
        for n in range(6)
    ]
    return json.dumps({"rows": rows[::-1] if migrated else rows})


@pytest.fixture(params=[1, 9], ids=["a conflict for each record", "one for the list"])
def migrated(request: pytest.FixtureRequest) -> int:
    return int(request.param)


def paste_rule(person: Terminal, printed: str) -> str:
    """Append the rule in a hint to the rules file, and return the commands in the hint, if any."""
    [(steps, rule)] = re.findall(r"hint: if this field(.*)\n((?:  .*\n)*)", printed)
    with (person.folder / ".pyvcs.toml").open("a") as file:
        file.write(rule)
    return "; ".join(re.findall("`(.*?)`", steps))


@pytest.mark.parametrize("command", ["merge", "cherry-pick", "rebase"])
@pytest.mark.parametrize("rules", [{}, {".pyvcs.toml": "version = 1\n"}])
def test_commands(tmp_path: Path, migrated: int, command: str, rules: dict[str, str]) -> None:
    ann = Terminal.init(tmp_path)
    ann.commit("base", {NAME: towns(), **rules})
    ann.run("switch", "-c", "topic")
    ann.commit("migrate", {NAME: towns(migrated=migrated)})
    ann.run("switch", "main")
    ann.commit("grow", {NAME: towns(size=1)})
    printed = ann.run(command, "topic", check=False).err
    assert 'identity = "code"' in ann.run("conflicts", check=False).err

    ann.run(command, "--abort")
    ann.run("switch", "topic" if "that you rebase onto" in printed else "main")
    assert paste_rule(ann, printed) == f"pyvcs {command} --abort; pyvcs commit .pyvcs.toml"
    ann.run("commit", "-m", "rule", ".pyvcs.toml")
    ann.run("switch", "main")
    ann.run(command, "topic")
    assert ann.read(NAME) == towns(migrated=migrated, size=1)


def test_sync(tmp_path: Path, migrated: int) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {NAME: towns()})
    ann.run("clone", ".", "../bob")
    bob = Terminal(tmp_path / "bob")
    ann.commit("migrate", {NAME: towns(migrated=migrated)})
    bob.commit("grow", {NAME: towns(size=1)})
    printed = bob.run("sync", check=False).err
    bob.run("merge", "--abort")
    assert paste_rule(bob, printed) == "pyvcs merge --abort; pyvcs commit .pyvcs.toml"
    bob.run("commit", "-m", "rule", ".pyvcs.toml")
    bob.run("sync")
    assert bob.read(NAME) == towns(migrated=migrated, size=1)


def test_merge_file(tmp_path: Path, migrated: int) -> None:
    ann = Terminal(tmp_path)
    files = {"ours": towns(size=1), "base": towns(), "theirs": towns(migrated=migrated)}
    for name, content in files.items():
        ann.write(name, content)
    [option] = re.findall("`(--key .*)`", ann.run("merge-file", *files, check=False).err)
    merged = ann.run("merge-file", *files, *shlex.split(option))
    assert merged.out == towns(migrated=migrated, size=1)


@pytest.mark.git
@pytest.mark.parametrize("command", ["merge", "rebase"])
def test_the_git_driver(tmp_path: Path, migrated: int, command: str) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({NAME: towns().encode()})
    git.git("checkout", "--quiet", "-b", "topic")
    git.commit({NAME: towns(migrated=migrated).encode()})
    git.git("checkout", "--quiet", "main")
    git.commit({NAME: towns(size=1).encode()})
    ann = Terminal(git.folder)
    ann.environ.update(git.environ)
    ann.run("git", "install-driver")
    merge_again = paste_rule(ann, ann.type_line(f"git {command} topic").err)
    assert ann.at(git.folder / "data").type_line(merge_again).code == 0
    assert ann.read(NAME) == towns(migrated=migrated, size=1)
