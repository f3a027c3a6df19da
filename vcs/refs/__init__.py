"""Branches and tags: their values, their format, and their storage.

Start with ref.py, and there with `Ref.join`.

    Ref               the heads and deletions of one branch or tag; replicas exchange and join it
    Refs              all refs of a replica, with their tips and the `Position` of the working tree
    RefStore          reads `Refs`, and replaces them by compare-and-swap; ref_codec.py encodes them
    LoggedOperation   the refs before one such change, for `undo` (operation_log.py)
    SharedCommits     the commits that another replica may have, which a rewrite must keep

`Ref` and `Refs` are frozen: a command builds new ones, and gives them to its `Transaction`.
operations/common/heads.py computes the tips. names.py and rev.py deal with names. removals.py finds
the commits that a change takes off a branch.

Why isn't a branch one commit, as in git? If Ann and Bob both commit, one of them would have to be
refused. A set of heads keeps both commits, and the tip is their merge. A deletion is recorded too,
or the next sync with a replica that still has the branch would bring it back.
"""
