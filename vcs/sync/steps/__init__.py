"""The three steps of a sync, in their order. They are the same for every kind of remote.

integrate.py     merges the remote's refs into ours
outgoing.py      decides what to send, and lists every reason for holding a branch back
update_files.py  brings the working tree to the new tip
Tests: tests/vcs/sync/.
"""
