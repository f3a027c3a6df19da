"""Applications built on the core: the merge driver for `git`, `live`, `server` and `watch`.

Tests: tests/vcs/ext/.
"""
