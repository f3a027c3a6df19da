"""Write conflict markers for users of git. Start with `GitMarkers` in write.py.

notebooks.py puts the markers into cells, so that a notebook still opens. In other documents, they
surround whole items (merge/display/item_chunks.py), as those of `pyvcs merge` do. Unlike those
(vcs/conflicts/local_markers.py), git's markers never have to be removed again.
Tests: tests/vcs/ext/git_driver/markers/, tests/vcs/ext/git_driver/.
"""
