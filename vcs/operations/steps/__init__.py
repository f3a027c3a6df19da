"""Steps that several operations share. Nothing here is a command, or imports one.

    heads.py               moves a branch, and stores the objects that its new heads need
    new_commit.py          writes a commit with its files
    commit_contents.py     commits contents that the caller supplies, without a working tree
    claims.py              lets only one of several machines make a change in a bucket
    commit_selection.py    selects the staged and unstaged changes that go into a commit
    recording.py           checks the files that `commit` or `add` is about to record
    git_attributes.py      warns when a commit adds `.gitattributes` rules that pyvcs ignores
    commit_warnings.py     warns when a commit differs from your files in a surprising way
    broken_files.py        warns when a commit makes a data file invalid
    unfit_rules.py         finds merge rules that don't match the committed documents
    trial_merge.py         merges commits in memory, before anything is stored
    note_assumed.py        decides whether a move to an automatic merge says what that has assumed
    merge_in_progress.py   records a merge or rebase that is waiting for you to resolve a conflict
    retry.py               repeats an operation if a file changed while it was being read

Start with heads.py, which every operation that changes a branch uses.
Tests: tests/vcs/operations/, tests/cli/.
"""
