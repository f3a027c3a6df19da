"""Merge the heads of a branch, with the same result on every replica.

    canonical_merge.py   start here: a set of heads becomes one merge commit
    virtual_bases.py     merges the heads one by one, and several merge bases into one
    one_sided_edits.py   tells the version of a file that such a merge takes, without merging
    server_merge.py      lets a server record such a merge, so that a busy branch has one head

Tests: tests/merge/heads/, tests/laws/.
"""
