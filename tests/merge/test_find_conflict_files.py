"""The search for conflict files needs little memory, whatever a tree repeats."""

import pytest

from pyvcs.merge.conflicts.find_files import MAX_BYTES_OF_PATHS, find_conflict_files
from pyvcs.objects.kind import Mode
from pyvcs.objects.tree import Tree, TreeEntry
from support.counted_work import counted_calls
from support.generators.pasts import Past


@pytest.mark.slow
def test_a_search_stops_sooner_if_the_paths_are_long() -> None:
    objects = Past().objects
    tree = objects.put(Tree.of([TreeEntry(b"f.conflict", Mode.FILE, objects.put(b"x"))]))
    for _ in range(14):
        tree = objects.put(Tree.of(TreeEntry(name * 250, Mode.TREE, tree) for name in (b"a", b"b")))
    assert 0 < sum(map(len, find_conflict_files(objects, tree))) < 2 * MAX_BYTES_OF_PATHS


def test_a_repeated_folder_of_ordinary_files_is_read_once() -> None:
    objects = Past().objects
    folder = objects.put(Tree.of([TreeEntry(b"f", Mode.FILE, objects.put(b"x"))]))
    tree = objects.put(Tree.of(TreeEntry(b"%d" % n, Mode.TREE, folder) for n in range(100)))
    with counted_calls() as calls:
        assert find_conflict_files(objects, tree) == {}
    assert calls["canonical"] < 10
