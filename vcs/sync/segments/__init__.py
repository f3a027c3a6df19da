"""Sync through a storage, where no program runs: a directory, a bucket or a bundle."""
