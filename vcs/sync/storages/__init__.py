"""Storages: remotes where no program runs, such as a plain folder or a bucket."""
