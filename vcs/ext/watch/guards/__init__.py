"""Keep the commits of a watcher, which no person reviews, from losing or leaking files.

    stale_saves.py            finds the saves that lack what has arrived
    unread_arrivals.py        tells it which versions no program has read
    overwritten_versions.py   keeps these versions in a conflict
    own_writes.py             tells what a sync merged in from a further edit
    settling.py               holds back a file that is still being written
    closed_files.py           commits that a file has become private

The guards of private files are in operations/watched/, because other commits have them, too.
Tests: tests/vcs/ext/watch/guards/, tests/vcs/ext/watch/.
"""
