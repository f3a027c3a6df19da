"""Warn of merges that have no conflict, but look wrong. Start with check_merge.py.

left_behind.py finds the new files in a folder whose other files have moved away.
check_resolutions.py refuses a resolution by hand that leaves a document invalid.
"""
