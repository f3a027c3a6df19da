"""Which new files are ignored. Start with rules.py.

git_excludes.py finds git's own lists, which count too. formerly_ignored.py records what commits
have left out. A file stays out after an update has removed its rule, or its folder has a new name.
"""
