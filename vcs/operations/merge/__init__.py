"""`pyvcs merge`: apply the result of the merge engine to the current branch and your files.

    branches.py    `pyvcs merge topic` merges other branches or commits into the current branch
    own_heads.py   `pyvcs merge` without arguments merges what a sync has added to that branch
    outcome.py     the final steps of both: write conflict markers, run checks

Start with branches.py. The algorithms themselves are in the top-level package merge/.
Tests: tests/vcs/operations/merge/, tests/cli/commands/.
"""
