"""Conflict markers in your files. They are an uncommitted edit, so no other replica sees them.

local_markers.py writes them. While those of your own merge are open, unfinished_merge.py keeps a
sync from sending it. removed_markers.py finds those that you have edited away, for your commit.
"""
