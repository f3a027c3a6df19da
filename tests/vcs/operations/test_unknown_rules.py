"""A later release may add keys to `.pyvcs.toml`. Merges skip them, and follow the other rules."""

from pathlib import Path

import pytest

from pyvcs.errors import InvalidRules
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.rules.rules_file import read_known_rules, read_rules
from support.generators.git_histories import ENVIRON, GitHistory
from support.terminals.terminal import Terminal

RULES = """version = 1
{top}
[[file]]
path = "*.json"
{file}
[[file.place]]
pointer = ""
strict = true
{place}
"""


def rules(*, top: str = "", file: str = "", place: str = "") -> bytes:
    return RULES.format(top=top, file=file, place=place).encode()


@pytest.mark.parametrize(
    ("content", "skipped"),
    [
        (rules(top="schemas = []"), "key 'schemas'"),
        (rules(top="builtin.helm = false"), "key 'helm'"),
        (rules(file="encoding = 'latin-1'"), "key 'encoding'"),
        (rules(file="driver = 'xml'"), "driver 'xml'"),
        (rules(place="frozen = true"), "key 'frozen'"),
        (rules(place="order = 'shuffled'"), "order 'shuffled'"),
        (rules(place="merge = 'mean'"), "merge 'mean'"),
        (rules(place="[[file.place]]\npointers = ['/a']\nwhole = true"), "key 'pointers'"),
        (rules(place="moves = true\nidentities = ['id']"), "key 'identities'"),
        (rules(place="merge = 'register'\nby-clock = 'at'"), "key 'by-clock'"),
        (rules(place="[[file]]\npaths = ['*']\ndriver = 'text'"), "key 'paths'"),
    ],
)
def test_only_the_unknown_key_is_skipped(content: bytes, skipped: str) -> None:
    """Law: An unknown key in `.pyvcs.toml` turns off no other rule."""
    known = read_known_rules(content)
    assert known.skipped == (skipped,)
    assert rules_for_path(known, b"a.json") == rules_for_path(read_rules(rules()), b"a.json")
    with pytest.raises(InvalidRules):
        read_rules(content)


def history_in_git(folder: Path) -> GitHistory:
    """Return two branches that each append to a strict list. git commits any rules file."""
    git = GitHistory(folder)
    git.commit({".pyvcs.toml": rules(place="frozen = true"), "wall.json": b'["log"]\n'})
    git.git("switch", "-qc", "topic")
    git.commit({"wall.json": b'["log", "allow"]\n'})
    git.git("switch", "-q", "-")
    git.commit({"wall.json": b'["log", "deny"]\n'})
    return git


@pytest.mark.slow
@pytest.mark.git
@pytest.mark.posix
@pytest.mark.parametrize("way", ["merge", "cherry-pick", "git driver"])
def test_a_merge_stays_strict_and_warns_once(way: str, tmp_path: Path) -> None:
    ann = Terminal(history_in_git(tmp_path / "git").folder)
    ann.environ.update(ENVIRON)
    if way == "git driver":
        ann.run("git", "install-driver")
        done = ann.type_line("git merge -m merged topic")
    else:
        ann.run("clone", ann.folder.as_uri(), "../work")
        done = ann.at(tmp_path / "work").run(way, "origin/topic", check=False)
    assert done.code == 1
    assert (done.out + done.err).count("merges skip the unknown key 'frozen'") == 1


def test_a_commit_refuses_an_unknown_key(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    done = ann.commit("rules", {".pyvcs.toml": rules(place="frozen = true")}, check=False)
    assert done.code != 0
    assert "unknown key 'frozen'" in done.err
