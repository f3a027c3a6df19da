"""After any merge, `pyvcs conflicts` names the missing `identity`, in a hint that works."""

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
        {"code": 500 + n, "size": size}  # A unique string would need no rule.
        | {f"f{field}": n + (100 if field < migrated else 0) for field in range(9)}
        for n in range(6)
    ]
    return json.dumps({"rows": rows[::-1] if migrated else rows})


@pytest.fixture(params=[1, 9], ids=["a conflict for each record", "one for the list"])
def migrated(request: pytest.FixtureRequest) -> int:
    return int(request.param)


def follow_hint(person: Terminal) -> None:
    printed = person.run("conflicts", check=False).err
    [command] = re.findall("`pyvcs (resolve .* --identity .*)`", printed)
    person.run(*shlex.split(command))


def stopped(folder: Path, name: str, versions: list[str], rules: str = "version = 1\n") -> Terminal:
    """Return a terminal in which the merge of base, ours and theirs has stopped."""
    base, ours, theirs = versions
    ann = Terminal.init(folder)
    ann.commit("base", {name: base, ".pyvcs.toml": rules})
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", {name: theirs})
    ann.run("switch", "main")
    ann.commit("ours", {name: ours})
    assert ann.run("merge", "topic", check=False).code == 1
    return ann


def test_other_rules_are_kept_and_other_edits_not_committed(tmp_path: Path) -> None:
    rules = 'version = 1\n[[file]]\npath = "/t.json"\n[[file.place]]\npointer = "/rows"\n'
    rules += "strict = true # care\n"
    ann = stopped(tmp_path, "t.json", [towns(), towns(size=1), towns(migrated=1)], rules)
    ann.write(".pyvcs.toml", f"# draft\n{rules}")
    ann.run("resolve", ".", "--identity", "code")
    ann.run("commit", "-m", "merge")
    assert ann.run("cat", "HEAD:.pyvcs.toml").out == f'{rules}identity = "code"\n'
    assert ann.read(".pyvcs.toml") == f'# draft\n{rules}identity = "code"\n'


@pytest.mark.parametrize("command", ["merge", "cherry-pick", "rebase"])
@pytest.mark.parametrize("rules", [{}, {".pyvcs.toml": "version = 1\n"}])
def test_commands(tmp_path: Path, migrated: int, command: str, rules: dict[str, str]) -> None:
    ann = Terminal.init(tmp_path)
    ann.commit("base", {NAME: towns(), **rules})
    ann.run("switch", "-c", "topic")
    ann.commit("migrate", {NAME: towns(migrated=migrated)})
    ann.run("switch", "main")
    ann.commit("grow", {NAME: towns(size=1)})
    ann.run(command, "topic", check=False)
    follow_hint(ann)
    ann.run(command, "--continue")
    assert 'identity = "code"' in ann.run("cat", "HEAD:.pyvcs.toml").out
    assert ann.read(NAME) == towns(migrated=migrated, size=1)


def test_sync(tmp_path: Path, migrated: int) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {NAME: towns()})
    ann.run("clone", ".", "../bob")
    bob = Terminal(tmp_path / "bob")
    ann.commit("migrate", {NAME: towns(migrated=migrated)})
    bob.commit("grow", {NAME: towns(size=1)})
    bob.run("sync", check=False)
    follow_hint(bob)
    bob.run("commit", "-m", "merge")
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
def test_a_merge_of_git_takes_the_same_command(tmp_path: Path, migrated: int, command: str) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({NAME: towns().encode()})
    git.git("checkout", "--quiet", "-b", "topic")
    git.commit({NAME: towns(migrated=migrated).encode()})
    git.git("checkout", "--quiet", "main")
    git.commit({NAME: towns(size=1).encode()})
    ann = Terminal(git.folder)
    ann.environ.update(git.environ)
    ann.run("git", "install-driver")
    assert ann.type_line(f"git {command} topic").code == 1
    ann.run("resolve", NAME, "--identity", "code")
    assert 'identity = "code"' in ann.type_line("git show :.pyvcs.toml").out
    assert ann.read(NAME) == towns(migrated=migrated, size=1)


def test_a_conflict_that_only_the_branch_still_has_gets_no_hint(tmp_path: Path) -> None:
    table = "sku,price,stock\nash,{},{}\nbox,5,6\nelm,8,{}\n".format
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {"t.csv": table(1, 2, 9)})
    ann.run("clone", ".", "../bob")
    bob = ann.at(tmp_path / "bob")
    bob.commit("theirs", {"t.csv": table(5, 3, 9)})
    ann.commit("ours", {"t.csv": table(4, 2, 9)})
    ann.run("config", "sync.conflicts", "continue")
    ann.run("sync", "--pull", "../bob", check=False)
    ann.run("resolve", "t.csv", "--ours")
    bob.commit("later", {"t.csv": table(5, 3, 7)})
    done = ann.run("sync", "--pull", "../bob", check=False)
    assert done.code in (0, 1), done
    assert "--identity" not in ann.run("conflicts", check=False).err
    assert ann.read("t.csv") == table(4, 3, 7)
