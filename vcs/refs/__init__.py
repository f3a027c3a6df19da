"""Branches and tags ("refs"): how they are represented, encoded and stored.

Start with `Ref.join` in ref.py, which combines two replicas' versions of a branch during a sync.

    Ref               one branch or tag: its newest commits (heads), and commits deleted from it
    Refs              all refs of a replica, and the branch and commit that are checked out
    RefStore          reads `Refs`, and replaces them by compare-and-swap; ref_codec.py encodes them
    LoggedOperation   one change of the refs, as recorded for `undo` (operation_log.py)
    SharedCommits     the commits that another replica may have, which must not be rewritten

`Ref` and `Refs` are immutable: a command builds new ones, and passes them to its `Transaction`.
operations/steps/heads.py computes the tips. names.py and rev.py interpret the names of refs and
commits. removals.py finds the commits that a change removes from a branch. stage.py is the staging
area.

Why doesn't a branch point to one commit, as in git? If Ann and Bob both commit, one of their pushes
would have to be rejected. Here, both commits become heads of the branch, and its *tip*, the commit
that users see, is their automatic merge. Deleting a branch leaves a record, called a *tombstone*.
Without it, the next sync with a replica that still has the branch would bring it back.
Tests: tests/vcs/refs/.
"""
