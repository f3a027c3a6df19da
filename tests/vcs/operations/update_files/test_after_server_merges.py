"""What commands make of a merge that a server committed: it is nobody's own work."""

import json
import os
from dataclasses import replace
from pathlib import Path

import pytest

from pyvcs.errors import Refused
from pyvcs.merge.heads.server_merge import server_merge
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.operations.commit import amendable
from pyvcs.operations.fsck import check
from pyvcs.operations.merge.own_heads import merge_heads
from pyvcs.operations.steps.heads import publish_object
from pyvcs.queries.branches import heads, tip
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import SyncPolicy, sync
from support.heads import commit_changes
from support.people import commit, new_repository
from support.terminals.terminal import Terminal


@pytest.fixture
def server(tmp_path: Path) -> Replica:
    """A server with two commits that it has merged; the second is also in the clone `ada`."""
    server = new_repository(tmp_path / "server")
    commit(server, {"a": "1"}, "start")
    ada = clone(os.fspath(tmp_path / "server"), os.fspath(tmp_path / "ada"))
    commit(server, {"b": "2"}, "theirs")
    commit(ada, {"c": "3"}, "ours")
    server.makes_server_merges = True
    sync(server, ada, SyncPolicy(push=False))
    return server


def tip_of(replica: Replica) -> Oid:
    latest = tip(replica)
    assert latest is not None
    return latest


@pytest.mark.slow
def test_the_branch_has_one_head_that_holds_the_work_of_both(server: Replica) -> None:
    assert heads(server) == (tip_of(server),)
    assert [read_file(server, "main", name) for name in "abc"] == [b"1", b"2", b"3"]
    assert server.store.commit(tip_of(server)).is_server_merge
    assert check(server).is_clean


@pytest.mark.slow
def test_fsck_finds_a_server_merge_that_is_not_the_merge_of_its_parents(server: Replica) -> None:
    honest = server.store.commit(tip_of(server))
    forged = publish_object(
        server, replace(honest, tree=server.store.commit(honest.parents[0]).tree)
    )
    [problem] = check(server).problems
    assert (problem.kind, problem.oid) == ("merge", forged)
    assert (
        str(server_merge(OverlayStore(server.store), server.history, honest.parents))
        in problem.message
    )


@pytest.mark.slow
def test_log_marks_it_and_ranges_and_amend_leave_it_alone(server: Replica) -> None:
    merge_heads(server)
    with pytest.raises(Refused, match="is an automatic merge"):
        amendable(server, server.refs)
    assert server.location is not None
    terminal = Terminal(Path(os.fsdecode(server.location.folder)).parent)
    newest = json.loads(terminal.run("log", "--json", "-1").out)
    assert newest["kind"] == "server-merge"
    for command in ("log -1", "log -1 --oneline", "heads", "branch -v"):
        assert "Automatic merge" in terminal.run(*command.split()).out
    assert "Kind:   automatic merge, by a server" in terminal.run("log", "-1").out
    assert terminal.run("log", "--graph", "--oneline", "-1").out.startswith("o")
    terminal.run("switch", "-c", "topic", "main^1~1")
    assert terminal.run("cherry-pick", "main^1..main").code == 0  # one parent, and the merge


@pytest.mark.slow
def test_a_server_merge_takes_in_new_heads_although_another_head_conflicts_with_all() -> None:
    server = Replica.in_memory()
    server.makes_server_merges = True
    lines = [b"%d\n" % number for number in range(60)]
    first = commit_changes(server, "start", {"a": b"".join(lines)})

    def edit(number: int) -> None:
        text = b"".join([*lines[:number], b"new\n", *lines[number + 1 :]])
        commit_changes(server, "one line", {"a": text}, onto=first)

    edit(0)
    edit(5)
    commit_changes(server, "all lines", {"a": b"other\n"}, onto=first)
    for number in range(10, 60, 5):
        edit(number)
        assert len(heads(server)) == 2
