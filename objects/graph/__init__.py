"""The commit graph: parents, ancestors, order. Start with commit_graph.py.

    commit_graph.py          CommitGraph gives each commit a position, after those of its parents
    commit_graph_format.py   the bytes of its file, which is only a cache
    walk.py                  algorithms on positions, which need only a function `parents_of`

Why not walk the commits themselves, by date? Each step would read an object, and a wrong clock can
date a commit before its parent. With positions, a search for an ancestor can stop as soon as it is
below it. Positions differ between replicas, so the result of a merge must not depend on them.
Tests: tests/objects/graph/.
"""
