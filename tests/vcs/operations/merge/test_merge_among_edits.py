"""A merge that would write over what is in no commit stops before anything changed.

What it does not touch stays. So it is with git's merges (t6431, t6436), renames among them.

A conflict with an uncommitted edit gets a conflict file, too, unless you sync by hand. Otherwise,
one edit would keep all your files out of date.
"""

from pathlib import Path

import pytest

from pyvcs.errors import WouldOverwrite
from pyvcs.operations.branch import switch
from pyvcs.operations.merge.branches import merge
from pyvcs.operations.merge.outcome import MergeKind
from pyvcs.queries.branches import heads
from pyvcs.replica import Replica
from support.people import commit, files_in, new_repository, write

TEXT = "".join(f"line {number}\n" for number in range(10))
Files = dict[str, str | bytes | None]


def about_to_merge(folder: Path) -> Replica:
    """Main edits a; topic adds n, edits e, renames r to s and deletes d."""
    replica = new_repository(folder)
    commit(replica, {"a": "1\n", "e": "1\n", "r": TEXT, "d": "1\n", "x": "1\n"}, "base")
    switch(replica, "topic", create=True)
    commit(replica, {"n": "new\n", "e": "2\n", "r": None, "s": TEXT, "d": None}, "topic")
    switch(replica, "main")
    commit(replica, {"a": "2\n", "r": TEXT + "main\n"}, "main")
    return replica


@pytest.mark.slow
@pytest.mark.parametrize(
    "edit",
    [
        pytest.param({"n": "mine\n"}, id="a new file where one is added"),
        pytest.param({"n/in": "mine\n"}, id="a new file in a folder where a file is added"),
        pytest.param({"e": "mine\n"}, id="an edit of what the merge changes"),
        pytest.param({"d": "mine\n"}, id="an edit of what the merge deletes"),
        pytest.param({"r": TEXT + "mine\n"}, id="an edit of what the merge renames"),
        pytest.param({"s": "mine\n"}, id="a new file at the new name"),
    ],
)
def test_it_stops_before_anything_changed(tmp_path: Path, edit: Files) -> None:
    replica = about_to_merge(tmp_path)
    write(tmp_path, edit)
    before, refs = files_in(tmp_path), replica.refs
    with pytest.raises(WouldOverwrite):
        merge(replica, "topic")
    assert (files_in(tmp_path), replica.refs) == (before, refs)


@pytest.mark.slow
def test_what_the_merge_does_not_touch_stays_an_edit(tmp_path: Path) -> None:
    replica = about_to_merge(tmp_path)
    write(tmp_path, {"x": "mine\n", "new": "mine\n"})
    merge(replica, "topic")
    found = files_in(tmp_path)
    assert (found["x"], found["new"], found["n"]) == (b"mine\n", b"mine\n", b"new\n")
    assert found["s"].endswith(b"main\n")


@pytest.mark.slow
def test_a_merge_with_a_message_is_a_commit_of_ones_own(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    commit(replica, {"a": "1"})
    switch(replica, "topic", create=True)
    topic = commit(replica, {"b": "1"})
    switch(replica, "main")
    main = commit(replica, {"c": "1"})
    replica.config.set("user.name", "Ada")
    replica.config.set("user.email", "ada@example.org")
    outcome = merge(replica, "topic", message="bring topic in")
    merged = replica.store.commit(outcome.tip)
    assert outcome.kind is MergeKind.AUTHORED
    assert (merged.parents, merged.message) == ((main, topic), "bring topic in\n")
    assert heads(replica) == (outcome.tip,)
    assert merge(replica, "topic").kind is MergeKind.UP_TO_DATE
    switch(replica, "topic")
    assert merge(replica, "main").kind is MergeKind.FAST_FORWARD
