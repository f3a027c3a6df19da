"""If you give up a merge, the keys that you tried with `resolve --identity` go with it."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

RULES = ".pyvcs.toml"
TABLES = ("a.csv", "b.csv")
COMMITTED = "version = 1\n"
EDITED = "# mine\nversion = 1\n"


def table(count: int) -> str:
    return f"tool,shelf,count\nsaw,A,{count}\nawl,B,5\n"


def diverge(folder: Path, base: dict[str, str], theirs: dict[str, str] | None = None) -> Terminal:
    """Let main and topic disagree about both tables, with a commit for each."""
    me = Terminal.init(folder)
    me.commit("base", dict.fromkeys(TABLES, table(1)) | base)
    me.run("switch", "-c", "topic")
    me.commit("theirs", {"a.csv": table(2), **(theirs or {})})
    me.commit("theirs", {"b.csv": table(2)})
    me.run("switch", "main")
    for name in TABLES:
        me.commit("ours", {name: table(3)})
    return me


def declare(me: Terminal, name: str, column: str = "shelf") -> None:
    me.run("resolve", name, "--identity", column, check=False)
    assert column in me.read(RULES)


def rules(me: Terminal) -> str | None:
    return me.read(RULES) if (me.folder / RULES).exists() else None


@pytest.mark.parametrize(
    ("committed", "edited"), [(None, None), (COMMITTED, None), (None, EDITED), (COMMITTED, EDITED)]
)
@pytest.mark.parametrize(
    "command", ["merge topic", "rebase topic", "cherry-pick topic~1", "revert topic~1"]
)
def test_an_abort_gives_back_the_rules_that_you_had(
    tmp_path: Path, command: str, committed: str | None, edited: str | None
) -> None:
    me = diverge(tmp_path, {RULES: committed} if committed else {})
    if edited:
        me.write(RULES, edited)
    status = me.run("status", "--short").out
    done = me.run(*command.split(), check=False)
    if committed and edited and command.startswith("rebase"):
        assert "stash" in done.err  # It doesn't stop beside the edit of a tracked file.
    else:
        declare(me, "a.csv", "tool")
        declare(me, "a.csv")
        me.run(command.split()[0], "--abort")
    assert rules(me) == (edited or committed)
    assert me.run("status", "--short").out == status


@pytest.mark.parametrize("command", ["pull", "sync"])
def test_an_abort_of_a_sync_can_be_undone_and_repeated(tmp_path: Path, command: str) -> None:
    other = Terminal.init(tmp_path / "other")
    other.commit("base", {"a.csv": table(1)})
    other.run("clone", ".", "../me")
    other.commit("theirs", {"a.csv": table(2)})
    me = Terminal(tmp_path / "me")
    me.commit("ours", {"a.csv": table(3)})
    me.run(command, check=False)
    declare(me, "a.csv")
    declared = rules(me)
    for _ in range(2):
        [warning] = me.run("merge", "--abort").err.splitlines()
        assert RULES in warning
        assert rules(me) is None
        me.run("undo")
        assert rules(me) == declared


def test_an_abort_also_drops_the_rules_that_the_merge_brought(tmp_path: Path) -> None:
    me = diverge(tmp_path, {}, theirs={RULES: COMMITTED})
    me.run("merge", "topic", check=False)
    declare(me, "a.csv")
    me.run("merge", "--abort")
    assert rules(me) is None


def test_an_abort_keeps_rules_that_you_wrote_yourself(tmp_path: Path) -> None:
    me = diverge(tmp_path, {})
    me.run("merge", "topic", check=False)
    declare(me, "a.csv")
    me.run("merge", "--abort")
    me.run("merge", "topic", check=False)
    me.write(RULES, EDITED)
    me.run("merge", "--abort")
    assert rules(me) == EDITED


@pytest.mark.parametrize("edited", [None, EDITED])
@pytest.mark.parametrize("action", ["--abort", "--skip"])
def test_a_key_of_an_earlier_commit_goes_or_stays_with_that_commit(
    tmp_path: Path, action: str, edited: str | None
) -> None:
    me = diverge(tmp_path, {})
    if edited:
        me.write(RULES, edited)
    me.run("rebase", "topic", check=False)
    declare(me, "a.csv")
    first = rules(me)
    me.run("resolve", "a.csv", "--side=yours")
    assert me.run("rebase", "--continue", check=False).code == 1
    declare(me, "b.csv", "tool")
    me.run("rebase", action)
    assert rules(me) == (edited if action == "--abort" else first)
