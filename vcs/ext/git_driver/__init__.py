"""Merge files for git, in a plain git repository. Start with merge_driver.py.

driver_setup.py installs the driver, markers/ shows its conflicts, and resolve_in_git.py accepts
suggestions for them. For git repositories as remotes, see `pyvcs.sync.git`.
Tests: tests/vcs/ext/git_driver/.
"""
