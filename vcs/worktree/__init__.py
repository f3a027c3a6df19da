"""The working tree: its files, their changes, and checkouts.

For reading, start with changes.py. It compares a `Worktree` (files.py) with the `StatCache`, and
reports each difference as a `ChangedFile`. ignore.py decides which new files count, also by git's
rules (git_excludes.py). local_deletions.py holds back deletions that only this machine ignores.

For writing, start with update.py. A command gets a plan from `replica.planner`, and passes it to
`Transaction.commit`, as operations/follow.py does for a sync. An update takes these steps:

    plan      plan_update.py     an `UpdatePlan`; a checkout has a `CheckoutPlan` (plan_checkout.py)
    stage     replace_files.py   `FileWriter` writes the new files to temporary paths
    record    journal.py         the `Journal` lists the old and the new files
    replace   replace_files.py   each file is renamed, if the old one is as the plan found it
    recover   roll_back.py       after an error or a crash, the old files come back

merge_edit.py and conflicting_edits.py carry uncommitted edits over to the new commit. A file with
an `Obstacle`, such as an open database, can stay on its old commit: see held_files.py.
marked_files.py tells the conflict markers that pyvcs wrote from your edits. kept_ignored.py keeps
an ignored file out of commits after an update has removed its rule.

Why not just write the files of the new commit? An editor may save one of them meanwhile, and that
edit would be lost. After a crash halfway, the new files would look like your own edits. And a
commit may have names that this disk can't tell apart, such as `a.txt` and `A.txt`: see disk.py.
"""
