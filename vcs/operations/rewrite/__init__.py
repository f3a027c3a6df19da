"""Make commits from other commits: cherry-pick, revert, rebase, squash and stash."""
