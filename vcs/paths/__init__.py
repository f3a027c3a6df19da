"""Paths of files, apart from any repository.

    tree_paths.py   paths in a tree: bytes, with `/` between names
    path_text.py    paths as people read them, which no merge may use

Tests: tests/cli/, tests/vcs/api/.
"""
