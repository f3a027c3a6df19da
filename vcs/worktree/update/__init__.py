"""Change the files of the working tree, completely or not at all. Start with updater.py.

A command gets a plan from `replica.planner`, and passes it to `Transaction.commit`, as
`Transaction.move_head` does for `merge` and `switch`. An update takes these steps:

    plan      plan_update.py     a policy makes an `UpdatePlan`; plan_checkout.py decides each path
    stage     replace_files.py   `FileWriter` writes the new files to temporary paths
    record    journal.py         the `Journal` lists the old and the new files
    replace   replace_files.py   each file is renamed, if the old one is as the plan found it
    recover   roll_back.py       after an error or a crash, the old files come back

merge_edit.py and conflicting_edits.py carry uncommitted edits over to the new commit.
updated_files.py is the result, which `Transaction.updated` hands on.
move_paths.py moves ignored files along with their folder.
untracked_files.py finds the files that stay because someone ran `rm --cached`.
check_edits.py warns if such a merge looks wrong.
permissions.py decides who may read each new file, and temporary_files.py cleans up after a crash.

Why not just write the files of the new commit? An editor may save one of them meanwhile, and that
edit would be lost. After a crash halfway, the new files would look like your own edits. And a
commit may have names that this disk can't tell apart, such as `a.txt` and `A.txt`: see ../disk.py.
Tests: tests/vcs/worktree/update/, tests/faults/.
"""
