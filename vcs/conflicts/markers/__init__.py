"""Conflict markers in your files. They are an uncommitted edit, so no other replica sees them.

local_markers.py writes them. removed_markers.py finds those that you have edited away.
"""
