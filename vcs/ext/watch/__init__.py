"""Keep a repository in sync with its remotes and peers, in the background."""
