"""An import that breaks off: git dies, lacks an object, or somebody presses Ctrl-C, or kills it.

No ref has moved then, what came is whole, and the same words go on from there.
"""

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from pyvcs.errors import GitFailed, ObjectMissing
from pyvcs.git.git_hashes import GitHashes
from pyvcs.git.run_git import GitReader, GitRepository
from pyvcs.objects.progress import Progress
from pyvcs.operations.gc import collect
from pyvcs.queries.branches import tip
from pyvcs.replica import Replica
from support.generators.git_histories import GitHistory
from support.git_exchange import import_git
from support.replication.replicas import assert_whole

pytestmark = pytest.mark.git

COMMITS = 12


def history(folder: Path) -> GitHistory:
    """Commits in a row, each with a file of its own."""
    git = GitHistory(folder)
    for number in range(COMMITS):
        git.commit({f"d{number % 3}/{number}": b"%d\n" % number}, f"commit {number}")
    return git


class Watched(GitRepository):
    """A repository of git whose reader can be reached."""

    reader: GitReader

    @contextmanager
    def objects(self) -> Iterator[GitReader]:
        with super().objects() as self.reader:
            yield self.reader


def at_commit(number: int, act: Callable[[], None]) -> Progress:
    """Progress that does something when so many commits have come."""

    def progress(what: str, done: int, total: int | None) -> None:
        if (what, done) == ("importing commits", number):
            act()

    return progress


def new(folder: Path) -> Replica:
    return Replica.init(os.fspath(folder), bare=True)


def check_it_goes_on(replica: Replica, git: GitHistory, came: int, whole: Replica) -> None:
    """Nothing shows of what came, and the next import brings the rest."""
    assert tip(replica) is None
    assert not replica.refs.tags
    replica = Replica.open(replica.location.folder)  # type: ignore[union-attr] # as the next process
    assert_whole([replica])
    assert import_git(replica, GitRepository(os.fspath(git.folder))).commits == COMMITS - came
    assert replica.refs.tips == whole.refs.tips
    assert_whole([replica])


@pytest.fixture
def git(tmp_path: Path) -> GitHistory:
    return history(tmp_path / "git")


@pytest.fixture
def whole(tmp_path: Path, git: GitHistory) -> Replica:
    """The same history, imported at one go."""
    replica = new(tmp_path / "whole")
    import_git(replica, GitRepository(os.fspath(git.folder)))
    return replica


@pytest.mark.slow
@pytest.mark.parametrize("pack_objects", [3, 100_000])
def test_a_git_that_is_killed_is_told_and_what_came_is_kept(
    tmp_path: Path,
    git: GitHistory,
    whole: Replica,
    pack_objects: int,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("pyvcs.sync.git.import_git._MAX_PACK_OBJECTS", pack_objects)
    replica, source = new(tmp_path / "ours"), Watched(os.fspath(git.folder))
    replica.progress = at_commit(7, lambda: source.reader.process.kill())
    with pytest.raises(GitFailed, match="git was killed by signal 9") as caught:
        import_git(replica, source)
    assert "try again" in caught.value.hint
    check_it_goes_on(replica, git, 7, whole)


@pytest.mark.slow
def test_a_git_that_is_killed_within_a_file_gives_no_half_of_it(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"big": os.urandom(3_000_000)})
    with GitRepository(os.fspath(git.folder)).objects() as reader:
        _, size, body = reader.begin(git.git("rev-parse", "HEAD:big"))
        reader.process.kill()
        with pytest.raises(GitFailed, match="signal 9"):
            body.read(size)


@pytest.mark.slow
def test_a_missing_object_is_named_with_the_commit_that_needs_it(
    tmp_path: Path, git: GitHistory, whole: Replica
) -> None:
    sha = git.git("rev-parse", "main:d2/8")
    needed_by = git.git("log", "--format=%H", "--diff-filter=A", "--", "d2/8")
    path = git.folder / ".git" / "objects" / sha[:2] / sha[2:]
    aside = path.rename(tmp_path / "aside")
    replica = new(tmp_path / "ours")
    for came in (8, 0):  # the second try comes as far, and brings nothing
        before = len(whole_commits(replica))
        with pytest.raises(ObjectMissing, match=f"no object {sha} .* commit {needed_by}") as caught:
            import_git(replica, GitRepository(os.fspath(git.folder)))
        assert "git fsck" in caught.value.hint
        assert len(whole_commits(replica)) - before == came
    aside.rename(path)
    check_it_goes_on(replica, git, 8, whole)


def whole_commits(replica: Replica) -> set[str]:
    replica = Replica.open(replica.location.folder)  # type: ignore[union-attr]
    return set(GitHashes(replica.store).find(""))


@pytest.mark.slow
def test_what_was_kept_goes_with_what_nothing_reaches(
    tmp_path: Path, git: GitHistory, whole: Replica
) -> None:
    replica, source = new(tmp_path / "ours"), Watched(os.fspath(git.folder))
    replica.progress = at_commit(7, lambda: source.reader.process.kill())
    with pytest.raises(GitFailed):
        import_git(replica, source)
    assert len(whole_commits(replica)) == 7
    collect(replica, prune=True)
    check_it_goes_on(replica, git, 0, whole)
