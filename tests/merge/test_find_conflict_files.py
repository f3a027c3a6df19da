"""The search for conflict files needs little memory, whatever a tree repeats."""

from __future__ import annotations

from pyvcs.merge.conflicts.find_files import MAX_BYTES_OF_PATHS, find_conflict_files
from pyvcs.objects.kind import Mode
from pyvcs.objects.tree import Tree, TreeEntry
from support.generators.pasts import Past


def test_a_search_stops_sooner_if_the_paths_are_long() -> None:
    objects = Past().objects
    tree = objects.put(Tree.of([TreeEntry(b"f.conflict", Mode.FILE, objects.put(b"x"))]))
    for _ in range(14):
        tree = objects.put(Tree.of(TreeEntry(name * 250, Mode.TREE, tree) for name in (b"a", b"b")))
    assert 0 < sum(map(len, find_conflict_files(objects, tree))) < 2 * MAX_BYTES_OF_PATHS
