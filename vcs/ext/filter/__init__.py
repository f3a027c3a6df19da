"""`pyvcs filter`: remove files or a text from a history, in place. Start with filter_history.py.

    choose_filters.py   decides which filters each history is to have: new ones, or a remote's
    rewrite.py          `Rewrite` maps old commits and refs to filtered ones
    local_files.py      keeps your files on disk, and keeps the next commit from adding them again
    storage_copy.py     reads a folder or bucket remote as a whole, and replaces its files
    targets.py          plans and applies a rewrite, in a repository or in such a storage
    filter_history.py   puts these steps in order, and asks before anything changes

Why not rewrite on one machine, and clone again everywhere, as git's users do? That loses unsent
work. Here, a filtered commit depends only on the old commit and on the filters. So each replica
filters what it has, whenever its owner likes, and then they sync as before.

The rest of pyvcs knows only how to refuse a replica that hasn't followed (vcs/history/notices.py),
and how to recognize a removed text in a folder that joins (vcs/worktree/removed_texts.py).
Tests: tests/vcs/ext/filter/.
"""
