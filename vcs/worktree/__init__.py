"""The working tree. Of the modules here, only those in update/ write to it.

Start with changes.py, which reports each difference from the commit as a `ChangedFile`.

    what is on the disk     worktree.py, and disk.py for what it can't store
    what was checked out    stat_cache.py, which stat_scan.py compares with the disk;
                            held_files.py has the files that stayed on an older commit, and
                            repeated_folders.py the folders that are too large to check out
    what pyvcs has marked   marked_files.py tells our markers from your edits, by conflict_notes.py
    what has arrived        arrivals.py, to notice stale saves; unread.py, if nobody has read it
    what a state blocks     states.py, which every transaction asks
    what a hook stages      hook_index.py, while a pre-commit hook runs
    what must not change    obstacles.py, such as an open database; writers.py finds the programs
                            that write to a file, with the help of mounts.py
    what a filter removes   removed_texts.py finds and replaces a text in any content;
                            filtered_content.py holds the files that have one when you join
    what only you may read  private_files.py
    what we must not open   own_files.py

queries/taken_changes.py then decides which of the changes a commit takes. It asks these:

    ignore_rules.py       which new files are ignored; git_excludes.py adds git's own lists
    ignored_files.py      which of them a watcher has already looked at
    birth.py              when a file was created, to recognize it after a rename
    formerly_ignored.py   what commits have left out: it stays out when an update removes its rule
    skip_record.py        the file in which that is stored
    ignored_moves.py      where a watcher has seen ignored files, to recognize them after a move
    ignored_folders.py    the same for the files inside ignored folders
    hidden_moves.py       deleted files that have moved into a formerly ignored folder
    unwanted_files.py     new files that are secrets, or too large for the watcher;
                          credentials.py recognizes tokens and passwords
    local_deletions.py    deletions that only this machine ignores
    linked_content.py     symlinks to files that have moved out of the working tree
    skipped.py            a `SkipReason` for each path that stays out, and what to tell a person

Markers, or an edit of a held file, are not skipped: operations/commit.py refuses the whole commit.
Tests: tests/vcs/worktree/.
"""
