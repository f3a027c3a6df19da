"""Read a repository without changing it: revisions, logs, diffs, blame."""
