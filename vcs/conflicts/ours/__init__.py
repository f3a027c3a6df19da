"""Track which side of each conflict is the local user's. Start with our_side.py.

note_sides.py decides it when a conflict arrives, from the files that we had (our_files.py) and our
uncommitted edits (uncommitted_side.py). worktree/conflict_notes.py stores it, and no sync sends it.

Why doesn't a conflict file say which side is ours? Every replica must compute the same merge
commit, and "ours" differs between them. The file on the disk can't tell either, because after the
merge it may show the other side.
Tests: tests/vcs/conflicts/ours/.
"""
