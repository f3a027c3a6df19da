"""Bring your files to the tip after their branch has moved. Start with update_worktree.py.

There are three outcomes:

    all files follow     update_worktree.py also merges your uncommitted edits
    none does            behind.py says why: a file is in the way, or conflicts/stop.py applies
    all but a few do     choose_held.py chooses the held files, and list_held.py lists them

Only a watcher begins to hold files. worktree/held_files.py has the rules for reading them.
"""
