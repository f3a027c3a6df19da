"""Submodules in merges of a history of git: git is asked for the same merges."""

from collections.abc import Mapping
from pathlib import Path

import pytest

from pyvcs.operations.merge.branches import merge
from pyvcs.queries.commit_files import read_commit
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from support.generators.git_histories import ENVIRON, GitHistory
from support.terminals.terminal import Terminal

A, B, C = (digit * 40 for digit in "123")
TEXT = "".join(f"line {number}\n" for number in range(10))
EDITED = TEXT + "more\n"

Entries = Mapping[str, str]
"""What is at each path: 40 digits are the commit of a submodule, all else is a text."""

CASES: dict[str, tuple[Entries, Entries, Entries, set[str]]] = {
    "changed": ({"s": A, "f": TEXT}, {"s": B, "f": TEXT}, {"s": A, "f": EDITED}, set()),
    "renamed": ({"s": A, "f": TEXT}, {"n": A, "f": TEXT}, {"s": A, "f": EDITED}, set()),
    "renamed-and-changed": ({"s": A}, {"n": A}, {"s": B}, set()),
    "renamed-alike": ({"s": A}, {"n": A}, {"n": A}, set()),
    "its-folder-renamed": (
        {"d/s": A, "d/x": TEXT},
        {"e/s": A, "e/x": TEXT},
        {"d/s": B, "d/x": TEXT},
        set(),
    ),
    "changed-by-both": ({"s": A}, {"s": B}, {"s": C}, {"contents s"}),
    "renamed-by-both": ({"s": A}, {"n": A}, {"m": A}, {"rename/rename n"}),
    "deleted-and-changed": ({"s": A}, {}, {"s": B}, {"modify/delete s"}),
    "added-by-both": ({"f": TEXT}, {"f": TEXT, "s": A}, {"f": TEXT, "s": B}, {"add/add s"}),
    "beside-a-file": ({"f": TEXT}, {"f": TEXT, "s": A}, {"f": TEXT, "s": "file\n"}, {"add/add s"}),
    "beside-a-folder": (
        {"f": TEXT},
        {"f": TEXT, "s": A},
        {"f": TEXT, "s/x": "file\n"},
        {"file/directory s (aside d249faef55)"},
    ),
    "in-place-of-a-folder": (
        {"d/x": TEXT, "d/y": "y\n"},
        {"d": A},
        {"d/x": EDITED, "d/y": "y\n"},
        {"file/directory d (aside d249faef55)", "modify/delete d/x"},
    ),
    "new-in-a-renamed-folder": (
        {"d/x": TEXT},
        {"e/x": TEXT},
        {"d/x": TEXT, "d/s": A},
        set(),
    ),
}


def tree_of(git: GitHistory, entries: Entries) -> str:
    """A tree of git with these entries; its name."""
    rows = []
    for name in sorted({path.partition("/")[0] for path in entries}):
        below = {p.partition("/")[2]: e for p, e in entries.items() if p.partition("/")[0] == name}
        here = below.get("")
        if here is None:
            rows.append((f"{name}/", b"40000", tree_of(git, below)))
        elif here in (A, B, C):
            rows.append((name, b"160000", here))
        else:
            rows.append((name, b"100644", git.put("blob", here.encode())))
    body = [
        b"%s %s\0%s" % (m, n.rstrip("/").encode(), bytes.fromhex(s)) for n, m, s in sorted(rows)
    ]
    return git.put("tree", b"".join(body))


@pytest.mark.slow
@pytest.mark.git
@pytest.mark.parametrize("name", CASES)
def test_a_submodule_merges_as_in_git(name: str, tmp_path: Path) -> None:
    """Clean with git's tree, or in conflict in both. Nothing is known of their commits."""
    base, ours, theirs, expected = CASES[name]
    git = GitHistory(tmp_path / "git")
    root = git.raw_commit(tree_of(git, base), [])
    git.branch("main", git.raw_commit(tree_of(git, ours), [root], message=b"ours"))
    git.branch("topic", git.raw_commit(tree_of(git, theirs), [root], message=b"theirs"))
    git.git("reset", "--quiet", "--hard")
    clone(git.folder.as_uri(), tmp_path / "ours")
    replica = Replica.open(tmp_path / "ours")

    conflicts = merge(replica, "origin/topic").conflicts
    assert {f"{conflict.kind} {conflict.path.decode()}" for conflict in conflicts} == expected

    person = Terminal(git.folder)
    person.environ.update(ENVIRON)
    command = "git -c merge.directoryRenames=false merge --no-edit topic"
    assert person.type_line(command).code == (1 if expected else 0)
    if not expected:
        clone(git.folder.as_uri(), tmp_path / "merged")
        merged_by_git = read_commit(Replica.open(tmp_path / "merged"))
        assert read_commit(replica).tree == merged_by_git.tree
