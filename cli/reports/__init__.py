"""Print what a command has done, in the same words for all commands that do it.

    commit.py        a new commit; damaged_tables.py, what a spreadsheet did to its tables
    conflicts.py     the conflicts of a merge, sync, pick or stash
    pick.py          the commits of a cherry-pick, revert or rebase
    sync.py          what was sent, received or refused
    service_log.py   the log of the commands that keep running: `serve --http`, `ui` and `watch`

Unlike format/, which only returns text, these modules print.
Tests: tests/cli/, tests/cli/commands/.
"""
