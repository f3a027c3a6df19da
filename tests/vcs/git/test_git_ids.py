"""Git's hashes name our commits, and finding one takes no pass over the history."""

import os
from pathlib import Path

import pytest

from pyvcs.errors import Ambiguous, RevisionUnknown
from pyvcs.git.git_hashes import GitHashes
from pyvcs.git.git_ids import HASHES_KEY, IDS_PREFIX, GitIds
from pyvcs.operations.gc import collect
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica
from pyvcs.sync.sync import sync
from support.counted_work import at_most_steps, counted_calls
from support.generators.git_histories import GitHistory, long_history
from support.git_exchange import export_history, import_history
from support.heads import commit_changes
from support.people import ADA
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.git

COMMITS = 300


def imported(git: GitHistory) -> Replica:
    replica = Replica.in_memory()
    import_history(replica, git.folder)
    return replica


@pytest.fixture(scope="module")
def git(tmp_path_factory: pytest.TempPathFactory) -> GitHistory:
    """A history that no test changes."""
    return long_history(tmp_path_factory.mktemp("history") / "git", COMMITS)


@pytest.mark.slow
def test_a_lookup_makes_no_pass_over_the_commits(tmp_path: Path) -> None:
    commits = 1500  # a lookup takes about 600 steps, a few more or less depending on the hashes
    git = long_history(tmp_path / "git", commits)
    ours, sha = imported(git), git.git("rev-parse", "HEAD~200")
    commit_changes(ours, "ours", {"ours": b"1"}, author=ADA)
    exported = export_history(ours, tmp_path / "back").refs["refs/heads/main"]
    resolve_commit(ours, exported)  # this reads the pack of the last commit
    for name, revision in ((sha[:11], "main~201"), (exported[:8], "main")):
        expected = resolve_commit(ours, revision)
        with at_most_steps(commits):
            assert resolve_commit(ours, name) == expected


@pytest.mark.slow
def test_daily_work_reads_few_commits(tmp_path: Path) -> None:
    git = long_history(tmp_path / "git", COMMITS)
    copy = Terminal(tmp_path / "copy")
    copy.run("clone", git.folder.as_uri(), ".")

    def run(person: Terminal, *words: str) -> str:
        with counted_calls() as calls:
            out = person.run(*words).out
        assert 0 < calls["record"] + calls["begin"] < COMMITS / 4, words  # reads here and in git
        return out

    assert "commit 99" in run(copy, "show", git.git("rev-parse", "--short", "HEAD~200"))
    git.commit({"new": b"1\n"})
    assert run(copy, "pull").startswith("fetched 1 commit")
    copy.run("gc")
    copy.run("show", git.git("rev-parse", "main"))  # the first lookup indexes the new pack
    assert "commit 9\n" in run(copy, "show", git.git("rev-parse", "main~291"))


@pytest.mark.slow
def test_commits_from_a_sync_are_found_and_not_imported_again(git: GitHistory) -> None:
    ours, sha = Replica.in_memory(), git.git("rev-parse", "HEAD~7")
    with pytest.raises(RevisionUnknown):
        resolve_commit(ours, sha)
    sync(ours, imported(git))
    assert resolve_commit(ours, sha) == resolve_commit(ours, "main~7")
    assert import_history(ours, git.folder).commits == 0


@pytest.mark.slow
def test_a_prefix_finds_exactly_the_hashes_that_begin_with_it(git: GitHistory) -> None:
    ids, shas = GitHashes(imported(git).store), git.git("rev-list", "HEAD").split()
    for digits in {"", "0" * 40, "f" * 40, *(sha[:end] for sha in shas[:40] for end in (1, 2, 3))}:
        assert {*ids.find(digits)} == {sha for sha in shas if sha.startswith(digits)}


def test_a_prefix_of_two_hashes_is_ambiguous() -> None:
    ours = Replica.in_memory()
    ids = GitIds(ours.store)
    for last in "21":  # the second is added before the first
        commit_changes(ours, last, {last: b"1"}, author=ADA)
        ids.add(resolve_commit(ours, "main"), "a" * 39 + last)
        ids.save()
    assert resolve_commit(ours, "a" * 39 + "2") == resolve_commit(ours, "main~1")
    with pytest.raises(Ambiguous, match="matches 2 git commits"):
        resolve_commit(ours, "a" * 12)


@pytest.mark.slow
def test_damaged_and_outdated_tables_are_replaced(tmp_path: Path) -> None:
    git = long_history(tmp_path / "git", 3)
    ours = imported(git)
    git.commit({"new": b"1\n"})
    import_history(ours, git.folder)
    commit_changes(ours, "ours", {"ours": b"1"}, author=ADA)
    back = os.fspath(tmp_path / "back")
    tip = export_history(ours, back).refs["refs/heads/main"]
    collect(ours)
    resolve_commit(ours, tip)
    backend = ours.backend
    assert len([*backend.keys(IDS_PREFIX)]) == len(ours.store.packs)
    for key in (*backend.keys(IDS_PREFIX), HASHES_KEY):
        content = backend.read(key) or b""
        backend.swap(key, expected=content, new=bytes(20) + content[20:])
    for back_by, sha in enumerate(git.git("rev-list", "HEAD").split(), 1):
        assert resolve_commit(ours, sha) == resolve_commit(ours, f"main~{back_by}")
    export_history(ours, back)
    assert resolve_commit(ours, tip) == resolve_commit(ours, "main")
