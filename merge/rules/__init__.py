"""Merge rules by path: built-in ones, and those of `.pyvcs.toml`."""
