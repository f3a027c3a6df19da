"""The local state of a repository: its folder, lock, settings and small state files."""
