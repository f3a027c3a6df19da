"""The commands. Each is in the file that has its name: `merge-base` is in merge_base.py.

A few closely related commands share a file, such as undo_redo_op.py. _continue_abort.py is not a
command: it implements --continue, --skip and --abort for all commands that have these options.
Tests: tests/cli/commands/, tests/cli/.
"""
