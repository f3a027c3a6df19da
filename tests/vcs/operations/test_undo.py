"""Taking operations back, and doing them again."""

from __future__ import annotations

from pathlib import Path

import pytest
from people import commit, files_in, new_repository, write
from replicas import Team, assert_whole, pull_from, settle, tips
from terminal import Terminal

from pyvcs.errors import NotFound, Refused, WouldOverwrite
from pyvcs.operations.branch import delete_branch
from pyvcs.operations.files import restore
from pyvcs.operations.gc import collect
from pyvcs.operations.resolve import resolve


def test_a_commit_is_taken_back_and_its_changes_are_uncommitted_again(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    first = commit(repository, {"a": "1"})
    second = commit(repository, {"a": "2"})
    undone = repository.undo()
    assert [operation.command for operation in undone.operations] == ["commit edit"]
    assert repository.tip() == repository.resolve("HEAD") == first
    assert files_in(tmp_path) == {"a": b"2"}
    assert [change.path for change in repository.status().changes] == [b"a"]
    repository.redo()
    assert repository.tip() == second
    assert repository.status().is_clean


def test_a_series_goes_back_to_the_beginning_and_forward_again(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    made = [commit(repository, {"a": str(number)}) for number in range(4)]
    for expected in [made[2], made[1], made[0], None]:
        repository.undo()
        assert repository.tip() == expected
    with pytest.raises(Refused, match="no operation to undo"):
        repository.undo()
    for expected in made:
        repository.redo()
        assert repository.tip() == expected
    with pytest.raises(Refused, match="nothing to redo"):
        repository.redo()


def test_a_new_operation_ends_what_could_be_done_again(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    first = commit(repository, {"a": "1"})
    commit(repository, {"a": "2"})
    repository.undo()
    third = commit(repository, {"a": "3"})
    with pytest.raises(Refused, match="nothing to redo"):
        repository.redo()
    assert repository._replica.store.commit(third).parents == (first,)
    repository.undo()
    assert repository.tip() == first


def test_switching_and_merging_move_the_files_back(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    commit(repository, {"a": "1"})
    repository.switch("topic", create=True)
    commit(repository, {"b": "1"})
    repository.switch("main")
    main = commit(repository, {"c": "1"})
    repository.merge("topic")
    assert files_in(tmp_path) == {"a": b"1", "b": b"1", "c": b"1"}
    repository.undo()
    assert files_in(tmp_path) == {"a": b"1", "c": b"1"}
    assert repository.tip() == main
    assert repository.status().is_clean
    repository.redo()
    assert files_in(tmp_path) == {"a": b"1", "b": b"1", "c": b"1"}
    repository.restore_operation(2)
    assert repository._replica.refs.position.branch == "topic"
    assert files_in(tmp_path) == {"a": b"1"}
    assert "topic" in repository._replica.refs.tips


def test_redo_leaves_a_file_that_undo_did_not_have_to_change(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    commit(repository, {"a": "1\n", "b": "1\n"})
    write(tmp_path, {"a": "mine\n", "b": "mine\n"})
    repository.restore(["a", "b"])
    write(tmp_path, {"a": "mine\n"})
    for _ in range(2):
        repository.undo()
        assert files_in(tmp_path) == {"a": b"mine\n", "b": b"mine\n"}
        repository.redo()
        assert files_in(tmp_path) == {"a": b"mine\n", "b": b"1\n"}


def test_what_restore_and_resolve_wrote_over_comes_back(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    commit(repository, {"a": "1\n"})
    write(tmp_path, {"a": "precious\n", "new": "new\n"})
    restore(repository._replica, [b"a", b"new"])
    assert files_in(tmp_path) == {"a": b"1\n"}
    repository.undo()
    assert files_in(tmp_path) == {"a": b"precious\n", "new": b"new\n"}
    repository.redo()
    assert files_in(tmp_path) == {"a": b"1\n"}

    repository.switch("topic", create=True)
    commit(repository, {"a": "theirs\n"})
    repository.switch("main")
    commit(repository, {"a": "ours\n"})
    assert repository.merge("topic").conflicts
    marked = files_in(tmp_path)
    resolve(repository._replica, b"a", take="ours")
    assert files_in(tmp_path) == {"a": b"ours\n"}
    repository.undo()
    assert files_in(tmp_path) == marked
    assert repository.open_conflicts()
    repository.redo()
    assert not repository.open_conflicts()


def test_an_edit_in_the_way_is_never_lost(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    commit(repository, {"a": "1"})
    write(tmp_path, {"a": "2"})
    restore(repository._replica, [b"a"])
    write(tmp_path, {"a": "3"})
    with pytest.raises(WouldOverwrite, match="was changed since"):
        repository.undo()
    assert files_in(tmp_path) == {"a": b"3"}
    write(tmp_path, {"a": "1"})
    repository.switch("topic", create=True)
    commit(repository, {"a": "topic"})
    repository.switch("main")
    write(tmp_path, {"a": "edit"})
    with pytest.raises(WouldOverwrite):
        repository.undo()
    assert files_in(tmp_path) == {"a": b"edit"}
    with pytest.raises(NotFound, match="no operation 99"):
        repository.restore_operation(99)


def test_a_collection_keeps_what_could_be_done_again(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    commit(repository, {"a": "1"})
    second = commit(repository, {"a": "2"})
    write(tmp_path, {"a": "edit"})
    restore(repository._replica, [b"a"])
    repository.undo()
    repository.undo()
    collect(repository._replica, prune=True)
    repository.redo()
    repository.redo()
    assert repository.tip() == second
    repository.undo()
    assert files_in(tmp_path) == {"a": b"edit"}


def test_restoring_an_operation_is_local_and_what_others_have_comes_back() -> None:
    team = Team(2)
    first = team.commit(0, {"a": b"1"})
    shared = team.commit(0, {"a": b"2"})
    settle(team.replicas)
    here, there = team.replicas
    here.restore_operation(1)
    assert list(tips(team.replicas)) == [first, shared]
    mine = team.commit(0, {"b": b"3"})
    settle(team.replicas)
    assert set(here.heads()) == set(there.heads()) == {shared, mine}
    assert len(set(tips(team.replicas))) == 1
    assert_whole(team.replicas)


def test_what_nobody_has_heard_of_is_gone() -> None:
    team = Team(2)
    first = team.commit(0, {"a": b"1"})
    settle(team.replicas)
    team.commit(0, {"a": b"2"})
    team.replicas[0].undo()
    mine = team.commit(0, {"a": b"3"})
    settle(team.replicas)
    assert set(tips(team.replicas)) == {mine}
    assert team.replicas[1]._replica.store.commit(mine).parents == (first,)


def test_a_sync_is_taken_back_and_the_next_one_brings_it_again() -> None:
    team = Team(2)
    first = team.commit(0, {"a": b"1"})
    settle(team.replicas)
    news = team.commit(1, {"a": b"2"})
    here, there = team.replicas
    pull_from(here._replica, there._replica)
    assert here.tip() == news
    here.undo()
    assert here.tip() == first
    pull_from(there._replica, here._replica)
    assert there.tip() == news
    pull_from(here._replica, there._replica)
    assert here.tip() == news


def test_a_deleted_branch_that_came_back_reaches_the_others() -> None:
    team = Team(2)
    team.commit(0, {"a": b"1"})
    here, there = team.replicas
    here.switch("topic", create=True)
    here.switch("main")
    settle(team.replicas)
    delete_branch(here._replica, "topic")
    here.undo()
    assert "topic" in here._replica.refs.tips
    settle(team.replicas)
    assert "topic" in there._replica.refs.tips


def test_the_hint_leads_past_an_edit_in_the_way(tmp_path: Path) -> None:
    here = Terminal.init(tmp_path)
    for number in "12":
        here.commit(number, {"a": number})
    here.run("switch", "--create", "old", "HEAD~1")
    here.write("a", "edit")
    refused = here.run("undo", check=False)
    assert refused.code == 5
    here.run("commit", "-m", "edit")
    here.run(*refused.err.split("`pyvcs ")[1].split("`")[0].split())
    assert here.read("a") == "2"


def test_a_restore_is_taken_back_once_the_later_edit_is_moved_away(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    commit(repository, {"a": "1"})
    write(tmp_path, {"a": "first edit"})
    restore(repository._replica, [b"a"])
    write(tmp_path, {"a": "second edit"})
    with pytest.raises(WouldOverwrite, match="'a' was changed since"):
        repository.undo()
    (tmp_path / "a").rename(tmp_path / "b")
    repository.undo()
    assert files_in(tmp_path) == {"a": b"first edit", "b": b"second edit"}


def test_files_that_follow_later_are_a_command_of_their_own(tmp_path: Path) -> None:
    here = Terminal.init(tmp_path / "here")
    here.commit("one", {"a": "1"})
    here.run("clone", ".", "../there")
    there = here.at(tmp_path / "there")
    there.commit("two", {"a": "2"})
    there.run("sync")
    here.run("sync", "../there")
    assert here.read("a") == "2"
    here.run("undo")
    assert here.read("a") == "1"
    assert here.run("cat", "main:a").out == "2"


@pytest.mark.parametrize("is_pushed", [False, True])
def test_a_sync_and_the_files_that_follow_it_are_one_command(
    tmp_path: Path, is_pushed: bool
) -> None:
    here = Terminal.init(tmp_path / "here")
    here.commit("one", {"a": "1"})
    here.run("config", "sync.follow", "true")
    here.run("clone", ".", "../there")
    there = here.at(tmp_path / "there")
    there.commit("two", {"a": "2"})
    there.run("sync") if is_pushed else here.run("sync", "../there")
    for command, expected in (("undo", "1"), ("redo", "2")):
        here.run(command)
        assert here.read("a") == here.run("cat", "main:a").out == expected


def test_a_merge_tool_on_two_files_is_one_command(tmp_path: Path) -> None:
    here = Terminal.init(tmp_path)
    here.commit("base", {"a": "0\n", "b": "0\n"})
    here.run("branch", "other")
    here.commit("ours", {"a": "1\n", "b": "1\n"})
    here.run("switch", "other")
    here.commit("theirs", {"a": "2\n", "b": "2\n"})
    here.run("merge", "main", check=False)
    before = files_in(tmp_path)
    here.run("resolve", ".", "--tool", 'cp "$BASE" "$MERGED"')
    here.run("undo")
    assert files_in(tmp_path) == before


@pytest.mark.parametrize("command", ["sync ../there", "merge other", "switch other"])
def test_edits_that_the_new_commit_has_too_are_edits_again(tmp_path: Path, command: str) -> None:
    here = Terminal.init(tmp_path / "here")
    here.commit("one", {"same": "1\n", "gone": "1\n", "part": "1\n\n2\n"})
    here.run("clone", ".", "../there")
    there = here.at(tmp_path / "there")
    edits: dict[str, str | bytes | None] = {
        "same": "2\n",
        "gone": None,
        "new": "2\n",
        "part": "one\n\n2\n",
    }
    write(there.folder, {**edits, "part": "one\n\ntwo\n"} if "sync" in command else edits)
    there.run("commit", "-m", "two")
    if "other" in command:
        there.run("branch", "--move", "main", "other")
        here.run("branch", "keep")
        here.run("switch", "keep")
        here.run("sync", "../there")
    write(here.folder, edits)
    before = files_in(here.folder)
    here.run(*command.split())
    after = files_in(here.folder)
    for step, expected in (("undo", before), ("redo", after), ("undo", before)):
        here.run(step)
        assert files_in(here.folder) == expected


def test_redo_brings_back_an_edit_that_undo_merged_into_the_old_file(tmp_path: Path) -> None:
    here = Terminal.init(tmp_path)
    here.commit("one", {"l.json": '["a"]'})
    here.run("switch", "-c", "topic")
    here.commit("two", {"l.json": '["b", "a"]'})
    here.run("switch", "main")
    here.run("merge", "topic")
    here.write("l.json", '["b", "c", "a"]')
    for command, expected in (("undo", '["c", "a"]'), ("redo", '["b", "c", "a"]')):
        here.run(command)
        assert here.read("l.json") == expected


def test_a_rebase_that_was_never_sent_can_be_undone(tmp_path: Path) -> None:
    here = Terminal.init(tmp_path / "here")
    here.commit("first", {"a": "1"})
    here.run("branch", "topic")
    here.run("branch", "--share", "topic")
    here.commit("on main", {"a": "2"})
    here.run("clone", ".", "../there")
    here.run("switch", "topic")
    here.commit("on topic", {"b": "1"})
    before = here.run("rev-parse", "topic").out
    here.run("rebase", "main")
    here.run("undo")
    here.run("sync", "../there")
    assert here.run("rev-parse", "topic").out == before
    assert here.run("-C", "../there", "rev-parse", "topic").out == before
