"""Update the working tree after a sync has moved its branch. Start with update_worktree.py.

There are three outcomes:

    all files are updated   update_worktree.py also merges your uncommitted edits
    no file is updated      behind.py says why, such as a conflict or a file in the way
    a few files are *held*  choose_held.py chooses them, and list_held.py lists them

A held file stays at its old version for now, for example because a program has it open. Only
`pyvcs watch` starts holding files. worktree/held_files.py explains how other commands treat them.
Tests: tests/vcs/operations/update_files/.
"""
