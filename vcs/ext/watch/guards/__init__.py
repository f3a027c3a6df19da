"""Keep the commits of a watcher, which no person reviews, from losing or leaking files.

    unread_arrivals.py        notices a save over a version that no program has read
    unread_record.py          hands those versions over to the next watcher
    pinned_files.py           keeps their files in reach, even if a save replaces them
    overwritten_versions.py   keeps that version in a conflict
    own_writes.py             tells what a sync merged in from a further edit
    settling.py               holds back a file that is still being written
    closed_files.py           commits that a file has become private

The guards of private files are in operations/watched/, because other commits have them, too.
Tests: tests/vcs/ext/watch/guards/, tests/vcs/ext/watch/.
"""
