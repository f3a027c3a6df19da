"""A stop lists its conflicts, and ends with one hint. Following that hint finishes the job.

The table crosses each command that can stop with each kind of conflict.
"""

import json
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import NamedTuple

import pytest

from support.generators.git_histories import GitHistory
from support.terminals.terminal import Done, Terminal

pytestmark = [pytest.mark.slow, pytest.mark.posix]

type Files = Mapping[str, str | None]
"""The text of each file, or None if it is deleted."""


@dataclass(frozen=True)
class Dispute:
    """Three versions of some files, and words that the hint for their conflicts must have."""

    base: Files
    ours: Files
    theirs: Files
    words: str

    @classmethod
    def about(cls, name: str, *, base: str, ours: str, theirs: str | None, words: str) -> Dispute:
        return cls({name: base}, {name: ours}, {name: theirs}, words)

    @classmethod
    def at(cls, name: str, text: str, values: str, words: str) -> Dispute:
        """Return a dispute in which the `%s` in `text` is each of three `values` in turn."""
        base, ours, theirs = (text % value for value in values.split("|"))
        return cls.about(name, base=base, ours=ours, theirs=theirs, words=words)

    def beside(self, other: Dispute) -> Dispute:
        """Return both disputes in one merge. The hint is the one for `self`."""
        return Dispute(
            base={**self.base, **other.base},
            ours={**self.ours, **other.ours},
            theirs={**self.theirs, **other.theirs},
            words=self.words,
        )


def hosts(*new: tuple[str, int]) -> str:
    pairs = [("crow", 80), ("dove", 80), ("gull", 80), *new]
    return json.dumps([{"host": host, "port": port} for host, port in pairs], indent=1)


EDIT, SUGGESTED = "hint: edit ", "`pyvcs resolve --suggested`"
PACKAGE = '[[package]]\nname = "b"\nversion = "%s"\nsource = "s"\nchecksum = "b"\n'
LINES = Dispute.at("my notes", "%s\n", "old|mine|other", EDIT)
BINARY = Dispute.at("a logo.png", "\0%s", "old|mine|other", "take a side")
DELETED = Dispute.about("gone", base="old\n", ours="mine\n", theirs=None, words="")
RAISED = Dispute.at(
    "package.json", '{"dependencies": {"tides": "^%s.0"}}\n', "1.0|2.0|1.4", SUGGESTED
)
LOCK = Dispute.at("uv.lock", PACKAGE, "1.0|2.0|1.1", "`uv lock`")
MERGED_LOCK = Dispute.at("package-lock.json", '{"a": %s}\n', '0, "b": 0|1, "b": 0|0, "b": 1', "")
DISPUTES = {
    "lines": LINES,
    "values": Dispute.at("menu.json", '{"soup": "%s"}\n', "pea|leek|fish", EDIT),
    "order": Dispute.at("steps.json", "[1, %s9]\n", "|2, |3, ", ""),
    "look-alikes": Dispute.about(
        "net.json", base=hosts(), ours=hosts(("heron", 1)), theirs=hosts(("heron", 2)), words=EDIT
    ),
    "a row": Dispute.at("t.csv", "id,n\na,%s\nb,0\n", "1|2|3", EDIT),
    "a row without a key": Dispute.at("t.csv", "a,sku,b\n%s\n5,y,0\n", "0,x,0|1,x,0|0,x,1", EDIT),
    "modify/delete": DELETED,
    "binary": BINARY,
    "a lock file": LOCK,
    "a suggestion": RAISED,
    "a guess": Dispute.at("menu.json", '{"soup": "%s"}\n', "a b c|a b x|y b c", EDIT),
    "lines and a suggestion": LINES.beside(RAISED),
    "lines and a deletion": LINES.beside(DELETED),
    "lines and a binary file": LINES.beside(BINARY),
    "lines and a merged lock file": LINES.beside(MERGED_LOCK),
}


class Stop(NamedTuple):
    """A user whose command has stopped, and all that it has printed, in order."""

    me: Terminal
    printed: str


def do(person: Terminal, command: str) -> Done:
    done = person.type_line(command)
    assert done.code == 0, done
    return done


def write(person: Terminal, files: Files) -> None:
    for name, text in files.items():
        if text is None:
            (person.folder / name).unlink()
        else:
            person.write(name, text)


def commit(person: Terminal, files: Files) -> None:
    write(person, files)
    person.commit("edit", {})


def stop_at(me: Terminal, command: str) -> Stop:
    done = me.type_line(f"{command} 2>&1")
    assert done.code == 1, done
    return Stop(me, done.out)


def with_base(folder: Path, dispute: Dispute) -> Terminal:
    me = Terminal.init(folder / "me")
    commit(me, {"README": "hello\n", **dispute.base})
    return me


def between_branches(command: str, folder: Path, dispute: Dispute) -> Stop:
    me = with_base(folder, dispute)
    me.run("switch", "-c", "topic")
    commit(me, dispute.theirs)
    me.run("switch", "main")
    commit(me, dispute.ours)
    return stop_at(me, f"pyvcs {command} topic")


def between_clones(command: str, folder: Path, dispute: Dispute) -> Stop:
    origin = with_base(folder, dispute)
    origin.run("clone", ".", "../clone")
    me = origin.at(folder / "clone")
    commit(origin, dispute.theirs)
    commit(me, dispute.ours)
    return stop_at(me, f"pyvcs {command}")


def revert(folder: Path, dispute: Dispute) -> Stop:
    me = Terminal.init(folder / "me")
    commit(
        me, {"README": "hello\n"} | {name: text for name, text in dispute.theirs.items() if text}
    )
    commit(me, dispute.base)
    me.run("branch", "other")  # Without a conflict, this would earn a hint of its own.
    commit(me, dispute.ours)
    return stop_at(me, "pyvcs revert HEAD~1")


def stash_pop(folder: Path, dispute: Dispute) -> Stop:
    me = with_base(folder, dispute)
    write(me, dispute.ours)
    me.run("stash")
    commit(me, dispute.theirs)
    return stop_at(me, "pyvcs stash pop")


COMMANDS: dict[str, Callable[[Path, Dispute], Stop]] = {
    **{name: partial(between_branches, name) for name in ("merge", "rebase", "cherry-pick")},
    **{name: partial(between_clones, name) for name in ("pull", "pull --rebase", "sync")},
    "revert": revert,
    "stash pop": stash_pop,
}


def only_hint(printed: str) -> str:
    lines = printed.splitlines()
    assert [line for line in lines if line.startswith("hint:")] == lines[-1:], printed
    assert "--identity" not in printed
    return lines[-1]


def follow(me: Terminal, hint: str, dispute: Dispute) -> None:
    """Do what a hint says, apart from the commit. An edit keeps our version."""
    if hint.startswith(EDIT):
        for name in dispute.ours:
            if "<<<<<<<" in me.read(name):
                write(me, {name: dispute.ours[name]})
    for command in re.findall("`((?:pyvcs resolve|git) .*?)`", hint):
        do(me, command)


@pytest.mark.parametrize("kind", DISPUTES)
@pytest.mark.parametrize("command", COMMANDS)
def test_a_stop_ends_with_one_hint_that_works(tmp_path: Path, command: str, kind: str) -> None:
    dispute = DISPUTES[kind]
    me, printed = COMMANDS[command](tmp_path, dispute)
    hint = only_hint(printed)
    assert "Conflict: " in printed
    assert dispute.words in hint
    follow(me, hint, dispute)
    me.run("commit", "-m", "resolved")
    me.run("conflicts")
    assert me.run("diff", "HEAD").out == ""


@pytest.mark.parametrize("other", [LINES, RAISED, BINARY], ids=["lines", "suggestion", "binary"])
def test_a_lock_file_in_conflict_comes_first(tmp_path: Path, other: Dispute) -> None:
    me, printed = between_branches("merge", tmp_path, LOCK.beside(other))
    follow(me, only_hint(printed), LOCK)
    assert me.read("uv.lock") == LOCK.ours["uv.lock"]


def test_you_see_a_suggestion_before_you_accept_it(tmp_path: Path) -> None:
    _, printed = between_branches("merge", tmp_path, RAISED)
    assert 'package.json at /dependencies/tides: suggested higher-version: "^2.0.0"' in printed


def test_you_are_not_told_to_accept_suggestions_that_were_not_shown(tmp_path: Path) -> None:
    base, ours, theirs = (
        json.dumps({"dependencies": {f"p{n}": version for n in range(11)}}, indent=1)
        for version in ("1.0.0", "2.0.0", "1.4.0")
    )
    dispute = Dispute.about("package.json", base=base, ours=ours, theirs=theirs, words=EDIT)
    assert EDIT in only_hint(between_branches("merge", tmp_path, dispute).printed)


def test_a_stop_still_names_a_lock_file_that_needs_an_update(tmp_path: Path) -> None:
    _, printed = between_branches("merge", tmp_path, LINES.beside(MERGED_LOCK))
    assert "note: `npm install` updates the merged package-lock.json" in printed


@pytest.mark.git
@pytest.mark.parametrize(
    "kind",
    # Git runs the driver once for each file, and never for one that a side has deleted.
    [kind for kind, each in DISPUTES.items() if len(each.base) == 1 and each is not DELETED],
)
def test_the_git_driver_ends_with_one_hint_that_works(tmp_path: Path, kind: str) -> None:
    dispute = DISPUTES[kind]
    git = GitHistory(tmp_path / "git")
    git.commit({".gitattributes": b"* merge=pyvcs\n"})
    me = Terminal(git.folder)
    me.environ.update(git.environ)
    me.run("git", "install-driver", "--private")
    for branch, files in (("main", dispute.base), ("-c t", dispute.theirs), ("main", dispute.ours)):
        do(me, f"git switch {branch}")
        write(me, files)
        do(me, "git add -A && git commit -m edit")
    hint = only_hint(me.type_line("git merge t").err)
    assert dispute.words in hint
    follow(me, hint, dispute)
    do(me, "git commit --no-edit")
