"""Convert objects to and from git's, and compute git's ids. Start with git_hashes.py.

    git_hashes.py                  decides which git commit belongs to one of ours
    git_ids.py                     caches git hashes
    git_commits.py, git_tags.py    convert commits and tags
    git_trees.py, export_trees.py  convert trees from git, and to git
    git_objects.py, git_pack.py    git's own formats, such as `GitCommit`
    run_git.py                     `GitRepository` runs the program git

docs/formats/git.md specifies the conversion, and sync/git/ uses it for git remotes.

Why not convert just the files, authors and messages? One lost byte, such as an unusual file mode,
changes the git hash of every later commit. So a converted commit carries whatever the other
format can't express, and any replica can convert it back.
Tests: tests/vcs/git/, tests/vcs/sync/git/.
"""
