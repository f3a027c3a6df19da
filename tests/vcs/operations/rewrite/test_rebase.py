"""Rebase and squash: new versions of commits, with nothing lost and nothing half done."""

from __future__ import annotations

from pathlib import Path

import pytest
from people import commit, files_in, new_repository, write

from pyvcs import Identity, Oid, Repository
from pyvcs.errors import Refused, WouldOverwrite

BOB = Identity("Bob", "bob@example.org")


def text(**lines: str) -> str:
    """Seven lines, a to g, with some of them replaced."""
    return "".join(f"{lines.get(name, name)}\n" for name in "abcdefg")


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    """On topic, which has no commits of its own. Since then, main has changed the line `a`."""
    made = new_repository(tmp_path / "here")
    commit(made, {"f": text()}, "base")
    made.create_branch("topic")
    commit(made, {"f": text(a="main")}, "main")
    made.switch("topic")
    return made


@pytest.fixture
def here(tmp_path: Path) -> Path:
    return tmp_path / "here"


def line(repository: Repository) -> list[str]:
    """The subjects of a history without merges, oldest first."""
    subjects, parents = [], tuple[Oid, ...]([repository.resolve("HEAD")])
    while parents:
        [oid] = parents
        subjects.append(repository.read_commit(oid).subject)
        parents = repository.read_commit(oid).parents
    return subjects[::-1]


def test_keeps_authors_and_edits_and_is_one_operation(repository: Repository, here: Path) -> None:
    write(here, {"f": text(d="one")})
    old = repository.read_commit(repository.commit("one", author=BOB))
    before = commit(repository, {"new": "2\n"}, "two")
    write(here, {"f": text(d="one", g="edit")})
    done = repository.rebase("main")
    new = repository.read_commit(done.made[0].oid)
    assert line(repository) == ["base", "main", "one", "two"]
    assert (new.author, new.authored) == (BOB, old.authored)
    assert new.committer != BOB
    assert (here / "f").read_text() == text(a="main", d="one", g="edit")
    assert repository.rebase("main").made == ()
    repository.undo()
    assert (repository.tip(), (here / "f").read_text()) == (before, text(d="one", g="edit"))


def test_an_edit_in_the_way_changes_nothing(repository: Repository, here: Path) -> None:
    before = commit(repository, {"new": "1\n"})
    write(here, {"f": text(a="edit")})
    with pytest.raises(WouldOverwrite):
        repository.rebase("main")
    assert (repository.tip(), (here / "f").read_text()) == (before, text(a="edit"))


def test_skips_what_is_there_already(repository: Repository) -> None:
    same = commit(repository, {"f": text(a="main")})
    done = repository.rebase("main")
    assert (done.made, done.skipped, done.tip) == ((), (same,), repository.tip("main"))


def test_builds_on_a_commit_that_is_there_already(repository: Repository, here: Path) -> None:
    """A merge would be in conflict here."""
    commit(repository, {"f": text(a="main")})
    commit(repository, {"f": text(a="better")})
    assert repository.rebase("main").conflicts == ()
    assert (here / "f").read_text() == text(a="better")


def test_later_commits_change_a_conflict_and_ours_is_mine(repository: Repository) -> None:
    commit(repository, {"f": text(a="first try")}, "one")
    commit(repository, {"f": text(a="second try")}, "two")
    commit(repository, {"new": "3\n"}, "three")
    done = repository.rebase("main")
    assert len(done.made[0].conflicts) == len(done.conflicts) == 1
    repository.resolve_conflicts("f", take="ours")
    assert repository.read(repository.commit("resolve"), "f").decode() == text(a="second try")


def test_a_later_commit_can_end_a_conflict(repository: Repository, here: Path) -> None:
    commit(repository, {"f": text(a="try")})
    commit(repository, {"f": text(d="instead")})
    done = repository.rebase("main")
    assert (len(done.made[0].conflicts), done.conflicts) == (1, ())
    assert (here / "f").read_text() == text(a="main", d="instead")


@pytest.mark.parametrize("message", [None, "merge main"])
def test_the_answer_to_an_earlier_merge_still_counts(
    repository: Repository, here: Path, message: str | None
) -> None:
    commit(repository, {"f": text(a="topic")}, "one")
    repository.merge("main", message=message)
    repository.resolve_conflicts("f")
    commit(repository, {"f": text(a="both")}, "resolve")
    assert repository.rebase("main").conflicts == ()
    assert line(repository) == ["base", "main", "one", "resolve"]
    assert (here / "f").read_text() == text(a="both")


def test_keeps_what_a_merge_changed_by_itself(repository: Repository, here: Path) -> None:
    commit(repository, {"new": "1\n"}, "one")
    repository.merge("main", message="merge main")
    write(here, {"extra": "only in the merge\n"})
    repository.commit("", amend=True)
    files = files_in(here)
    repository.rebase("main")
    assert (line(repository), files_in(here)) == (["base", "main", "one", "merge main"], files)


@pytest.mark.parametrize("message", [None, "merge side"])
def test_lines_of_work_stay_side_by_side(repository: Repository, message: str | None) -> None:
    repository.switch("side", create=True)
    commit(repository, {"side": "1\n"})
    repository.switch("topic")
    commit(repository, {"new": "1\n"})
    repository.merge("side", message=message)
    tip = repository.read_commit(repository.rebase("main").tip)
    below = [repository.read_commit(oid).parents for oid in tip.parents]
    assert below == [(repository.tip("main"),)] * 2
    assert tip.is_canonical == (message is None)
    assert repository.files("HEAD") == ["f", "new", "side"]


def test_without_a_branch_only_head_moves(repository: Repository) -> None:
    old = commit(repository, {"new": "1\n"}, "one")
    repository.switch(old, detach=True)
    repository.rebase("main")
    assert line(repository) == ["base", "main", "one"]
    assert (repository.head().branch, repository.tip("topic")) == (None, old)


def test_squash_moves_a_fix_back(repository: Repository, here: Path) -> None:
    write(here, {"new": "tpyo\n"})
    repository.commit("one", author=BOB)
    commit(repository, {"f": text(d="two")}, "two")
    before = commit(repository, {"new": "typo\n"}, "fix")
    write(here, {"new": "edit\n"})
    files = files_in(here)
    first, _ = repository.squash(into="HEAD~2").made
    assert (line(repository), files_in(here)) == (["base", "one", "two"], files)
    assert repository.read(first.oid, "new") == b"typo\n"
    assert repository.read_commit(first.oid).author == BOB
    repository.undo()
    assert (repository.tip(), files_in(here)) == (before, files)


def test_squash_resolves_a_conflict_of_a_rebase_where_it_began(repository: Repository) -> None:
    commit(repository, {"f": text(a="topic")}, "one")
    commit(repository, {"f": text(a="topic", g="two")}, "two")
    first, _ = repository.rebase("main").made
    repository.resolve_conflicts("f")
    commit(repository, {"f": text(a="both", g="two")}, "resolve")
    one, two = repository.squash(into=first.oid).made
    assert repository.read(one.oid, "f").decode() == text(a="both")
    assert [repository.conflicts(picked.oid) for picked in (one, two)] == [(), ()]


def test_squash_keeps_the_files_even_if_it_conflicts(repository: Repository) -> None:
    for name in ("one", "two", "fix"):
        commit(repository, {"f": text(a=name)}, name)
    done = repository.squash(into="HEAD~2")
    assert (len(done.made[0].conflicts), done.conflicts) == (1, ())
    assert line(repository) == ["base", "one", "two"]
    assert repository.read(done.tip, "f").decode() == text(a="fix")


def test_squashing_a_revert_drops_the_commit(repository: Repository) -> None:
    bad = commit(repository, {"bad": "1\n"}, "bad")
    commit(repository, {"good": "1\n"}, "good")
    repository.revert(bad)
    assert repository.squash(into=bad).skipped == (bad,)
    assert line(repository) == ["base", "good"]


def test_squash_refuses_merges_and_other_branches(repository: Repository) -> None:
    commit(repository, {"new": "1\n"})
    with pytest.raises(Refused, match="is not before the last commit"):
        repository.squash(into="main")
    repository.merge("main")
    with pytest.raises(Refused, match="is a merge"):
        repository.squash()
    commit(repository, {"new": "2\n"})
    with pytest.raises(Refused, match="is an automatic merge"):
        repository.squash()


@pytest.mark.parametrize("command", ["rebase", "squash", "drop", "amend"])
def test_shared_commits_are_replaced_only_on_a_new_branch(
    repository: Repository, tmp_path: Path, command: str
) -> None:
    repository.switch("main")
    commit(repository, {"new": "1\n"})
    before = commit(repository, {"new": None if command == "drop" else "2\n"})
    other = Repository.clone(tmp_path / "here", tmp_path / "there")
    repository.switch("topic")
    commit(repository, {"side": "1\n"})
    repository.switch("main")

    def rewrite() -> object:
        if command == "amend":
            return repository.commit("better", amend=True)
        if command == "rebase":
            return repository.rebase("topic")
        return repository.squash()

    with pytest.raises(Refused, match="shared commit"):
        rewrite()
    assert repository.tip() == before
    repository.switch("tidy", create=True)
    rewrite()
    repository.share_branch("tidy")
    other.sync("origin")
    assert other.tip("tidy") == repository.tip() != before
    assert other.tip("main") == before
