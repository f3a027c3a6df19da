"""Checks of what leaves this machine, which a sync or a push applies before it sends.

receivers.py   who receives if you name no remote
dropped.py     the check for commits that a forced push has removed
lease.py       the safety check of `push --force-with-lease`
merged_data.py the check that our merges keep rules such as `unique`
pre_push.py    the standard input of the pre-push hook
Tests: tests/vcs/sync/, tests/vcs/ext/watch/.
"""
