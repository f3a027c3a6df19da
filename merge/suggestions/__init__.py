"""Suggestions for conflicts, and checks of clean merges.

They are never stored, and the engine never imports them, so they may change in any release.
"""
