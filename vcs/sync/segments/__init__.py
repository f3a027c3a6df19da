"""Sync through a storage, where no program runs: a directory or a bucket."""
