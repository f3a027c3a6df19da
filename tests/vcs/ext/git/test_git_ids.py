"""Git's hashes name our commits, and finding one takes no pass over the history."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from counted_work import at_most_steps, counted_calls
from git_histories import GitHistory, long_history
from people import ADA
from terminal import Terminal

from pyvcs.errors import Ambiguous, RevisionUnknown
from pyvcs.ext.git import export_history, import_history
from pyvcs.ext.git.git_ids import IDS_PREFIX, NAMES_KEY, GitIds
from pyvcs.repository import Repository

COMMITS = 300


def imported(git: GitHistory) -> Repository:
    repository = Repository.in_memory()
    import_history(repository, git.folder)
    return repository


@pytest.fixture(scope="module")
def git(tmp_path_factory: pytest.TempPathFactory) -> GitHistory:
    """A history that no test changes."""
    return long_history(tmp_path_factory.mktemp("history") / "git", COMMITS)


def test_a_lookup_makes_no_pass_over_the_commits(git: GitHistory, tmp_path: Path) -> None:
    ours, sha = imported(git), git.git("rev-parse", "HEAD~200")
    ours.commit("ours", changes={"ours": b"1"}, author=ADA)
    exported = export_history(ours, tmp_path / "back").refs["refs/heads/main"]
    ours.resolve(exported)  # this reads the pack of the last commit
    for name, revision in ((sha[:11], "main~201"), (exported[:8], "main")):
        expected = ours.resolve(revision)
        with at_most_steps(2 * COMMITS):  # reading one commit takes dozens
            assert ours.resolve(name) == expected


def test_daily_work_reads_few_commits(tmp_path: Path) -> None:
    git = long_history(tmp_path / "git", COMMITS)
    copy = Terminal(tmp_path / "copy")
    copy.run("git", "import", "../git", ".")

    def run(person: Terminal, *words: str) -> str:
        with counted_calls() as calls:
            out = person.run(*words).out
        assert 0 < calls["record"] + calls["begin"] < COMMITS / 4, words  # reads here and in git
        return out

    assert "commit 99" in run(copy, "show", git.git("rev-parse", "--short", "HEAD~200"))
    git.commit({"new": b"1\n"})
    assert run(copy, "git", "import", "../git").startswith("imported 1 commit,")
    copy.run("gc")
    copy.run("show", git.git("rev-parse", "main"))  # the first lookup indexes the new pack
    assert "commit 9\n" in run(copy, "show", git.git("rev-parse", "main~291"))


def test_commits_from_a_sync_are_found_and_not_imported_again(git: GitHistory) -> None:
    ours, sha = Repository.in_memory(), git.git("rev-parse", "HEAD~7")
    with pytest.raises(RevisionUnknown):
        ours.resolve(sha)
    ours.sync(imported(git))
    assert ours.resolve(sha) == ours.resolve("main~7")
    assert import_history(ours, git.folder).commits == 0


def test_a_prefix_finds_exactly_the_hashes_that_begin_with_it(git: GitHistory) -> None:
    ids, shas = GitIds(imported(git)._replica.store), git.git("rev-list", "HEAD").split()
    for digits in {"", "0" * 40, "f" * 40, *(sha[:end] for sha in shas[:40] for end in (1, 2, 3))}:
        assert {*ids.find(digits)} == {sha for sha in shas if sha.startswith(digits)}


def test_a_prefix_of_two_hashes_is_ambiguous() -> None:
    ours = Repository.in_memory()
    ids = GitIds(ours._replica.store)
    for last in "21":  # the second is added before the first
        ours.commit(last, changes={last: b"1"}, author=ADA)
        ids.add_exported(ours.resolve("main"), "a" * 39 + last)
        ids.save()
    assert ours.resolve("a" * 39 + "2") == ours.resolve("main~1")
    with pytest.raises(Ambiguous, match="matches 2 git commits"):
        ours.resolve("a" * 12)


def test_damaged_and_outdated_tables_are_replaced(tmp_path: Path) -> None:
    git = long_history(tmp_path / "git", 3)
    ours = imported(git)
    git.commit({"new": b"1\n"})
    import_history(ours, git.folder)
    ours.commit("ours", changes={"ours": b"1"}, author=ADA)
    back = os.fspath(tmp_path / "back")
    tip = export_history(ours, back).refs["refs/heads/main"]
    ours.gc()
    ours.resolve(tip)
    backend = ours._replica.backend
    assert len([*backend.keys(IDS_PREFIX)]) == len(ours._replica.store.packs)
    for key in (*backend.keys(IDS_PREFIX), NAMES_KEY):
        content = backend.read(key) or b""
        backend.swap(key, expected=content, new=bytes(20) + content[20:])
    for back_by, sha in enumerate(git.git("rev-list", "HEAD").split(), 1):
        assert ours.resolve(sha) == ours.resolve(f"main~{back_by}")
    export_history(ours, back)
    assert ours.resolve(tip) == ours.resolve("main")
