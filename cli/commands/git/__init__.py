"""The subcommands of `pyvcs git`. The group itself is defined in driver.py.

git starts the merge driver once for each file, so this module must not import anything.
Tests: tests/vcs/ext/git_driver/.
"""
