"""An old version belongs to the file that it has become, on whichever branch that was renamed."""

from pathlib import Path

import pytest

from pyvcs.history.later_names import name_in
from support.heads import commit_changes
from support.people import new_repository

PLAN, OTHER = b"the plan\n", b"another file\n"


@pytest.mark.parametrize("is_latest", [False, True])
@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ([{"a": None, "c": PLAN}, {"a": b"a new file\n"}], b"c"),
        ([{"a": None, "c": PLAN}, {"c": b"all rewritten\n"}], b"c"),
        ([{"a": None}, {"a": OTHER, "b": None}], None),
        ([{"a": None}, {"c": PLAN}], b"a"),
    ],
)
def test_a_file_is_followed_through_either_parent_of_a_merge(
    tmp_path: Path, steps: list[dict[str, bytes | None]], expected: bytes | None, is_latest: bool
) -> None:
    replica = new_repository(tmp_path)
    start = commit_changes(replica, "start", {"a": PLAN, "b": OTHER})
    sides = [steps, [{"x": b"%d\n" % n} for n in range(1 if is_latest else 4)]]
    for side in reversed(sides) if is_latest else sides:
        head = start
        for changes in side:
            head = commit_changes(replica, "edit", changes, onto=head)
    tip = replica.refs.tips["main"]
    assert len(replica.store.commit(tip).parents) == 2
    assert name_in(replica.store, replica.history, b"a", source=start, target=tip) == expected
