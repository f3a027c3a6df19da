"""The working tree: its files, their changes, and checkouts.

For reading, start with changes.py. It compares a `Worktree` (files.py) with the `StatCache`, and
reports each difference as a `ChangedFile`. ignore.py decides which new files count, also by git's
rules (git_excludes.py). queries/taken_changes.py then decides which changes a commit takes:

    skipped.py           a `SkipReason` for each other path, and what to tell a person
    unwanted_files.py    new files that are secrets, or too large for the watcher
    local_deletions.py   deletions that only this machine ignores
    kept_ignored.py      the record of what was left out, so that it stays out

For writing, start with update.py. A command gets a plan from `replica.planner`, and passes it to
`Transaction.commit`, as operations/follow.py does for a sync. An update takes these steps:

    plan      plan_update.py     an `UpdatePlan`; a checkout has a `CheckoutPlan` (plan_checkout.py)
    stage     replace_files.py   `FileWriter` writes the new files to temporary paths
    record    journal.py         the `Journal` lists the old and the new files
    replace   replace_files.py   each file is renamed, if the old one is as the plan found it
    recover   roll_back.py       after an error or a crash, the old files come back

merge_edit.py and conflicting_edits.py carry uncommitted edits over to the new commit. A file with
an `Obstacle`, such as an open database, can stay on its old commit: see held_files.py.
marked_files.py tells the conflict markers that pyvcs wrote from your edits. If an update removes
an ignore rule, kept_ignored.py keeps its files out of commits.

Why not just write the files of the new commit? An editor may save one of them meanwhile, and that
edit would be lost. After a crash halfway, the new files would look like your own edits. And a
commit may have names that this disk can't tell apart, such as `a.txt` and `A.txt`: see disk.py.
"""
