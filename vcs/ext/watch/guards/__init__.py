"""Keep the commits of a watcher, which no person reviews, from losing or leaking files.

    unread_arrivals.py        finds the stale saves of a commit, also by what no program has read
    overwritten_versions.py   keeps what they have overwritten in a conflict
    settling.py               holds back a file that is still being written
    closed_files.py           commits that a file has become private

The guards of private files are in operations/watched/, because other commits have them, too.
Tests: tests/vcs/ext/watch/guards/, tests/vcs/ext/watch/.
"""
