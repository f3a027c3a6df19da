"""Each form of conflict file holds the markers, has two sides, and outlives edits."""

from pathlib import Path

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit, open_conflicts
from pyvcs.operations.resolve.in_worktree import resolve
from pyvcs.operations.undo import undo
from pyvcs.queries.commit_files import read_file
from support.people import commit, files_in, merged_branches

Versions = tuple[bytes, bytes, bytes | None]
"""Base, ours and theirs. None is a deleted file."""

FORMS: dict[str, Versions] = {
    "lines": (b"milk\n", b"tea\n", b"soup\n"),
    "values": (b'{"a": 1}', b'{"a": 2}', b'{"a": 3}'),
    "copy": (b"milk\0", b"tea\0", b"soup\0"),
    "paths": (b"milk\n", b"tea\n", None),
}
each_form = pytest.mark.parametrize("versions", FORMS.values(), ids=FORMS)


@each_form
def test_a_merge_commits_one_side_and_knows_both(tmp_path: Path, versions: Versions) -> None:
    """Law: A merge never commits markers into the merged file."""
    base, ours, theirs = versions
    with merged_branches(tmp_path, {"f": base}, {"f": ours}, {"f": theirs}) as replica:
        assert read_file(replica, "main", "f") in (ours, theirs)
        resolve(replica, take="ours")
        assert files_in(tmp_path).get("f") == ours
        undo(replica)
        resolve(replica, take="theirs")
        assert files_in(tmp_path).get("f") == theirs


@each_form
def test_no_edit_or_move_closes_a_conflict(tmp_path: Path, versions: Versions) -> None:
    """Law: An edit closes a conflict only if pyvcs has marked it in the file, you have removed the
    markers, and you run `commit` yourself or run `resolve` on that file. In a merge in progress,
    your commit also decides whether a file stays that one side has deleted.
    """
    base, ours, theirs = versions
    with merged_branches(tmp_path, {"f": base}, {"f": ours}, {"f": theirs}) as replica:
        commit(replica, {"f": base})
        assert len(conflicts_in_commit(replica)) == 1
        commit(replica, {"f": None, "folder/g": base})
        assert len(conflicts_in_commit(replica)) == 1


def test_quoted_markers_are_no_conflict(tmp_path: Path) -> None:
    quote = "<<<<<<< ours\ntea\n=======\nsoup\n>>>>>>> theirs\n"
    with merged_branches(
        tmp_path,
        base={"f": quote, "f.conflict": quote},
        ours={"f": f"top\n{quote}"},
        theirs={"f": f"{quote}end\n"},
    ) as replica:
        assert not open_conflicts(replica)
        assert read_file(replica, "main", "f").decode() == f"top\n{quote}end\n"
