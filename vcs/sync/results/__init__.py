"""What a step of a sync returns, and how to tell the user. Start with outcome.py.

outcome.py           `StepResult`, with one outcome for each ref
wording.py           formats these outcomes for the user
doubtful_merges.py   finds the merges that we can't verify, for a warning
unshared.py          the messages for a current branch that doesn't sync
filter_mismatch.py   the advice if only one side has filtered its history
Tests: tests/vcs/sync/.
"""
