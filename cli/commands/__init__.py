"""The commands. Each is in the file that has its name: `merge-base` is in merge_base.py.

A few closely related commands share a file, such as undo_redo_op.py. A file whose name starts with
`_` is no command, but a part of some: _continue_abort.py implements --continue, --skip and --abort.
Tests: tests/cli/commands/, tests/cli/.
"""
