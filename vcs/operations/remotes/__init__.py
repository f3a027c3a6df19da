"""What a repository stores about its remotes. Start with settings.py.

    settings.py          adds, renames and removes remotes: `pyvcs remote`
    tracking.py          records the branches of each remote, and counts commits ahead and behind
    pushed_branches.py   stores the private branches that other people push to this repository
    git_hosts.py         notices commits that a forced push has removed from a git host
    other_machines.py    exchanges summaries of how the watcher of each machine is

Nothing here uses the network: the package sync/ does that, and calls these modules.
Tests: tests/vcs/operations/remotes/, tests/cli/commands/.
"""
