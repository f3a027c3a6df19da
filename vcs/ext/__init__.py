"""Applications built on the core, which never imports them.

    filter/          rewrites a history, to remove files or texts from it
    git_driver/      merges files for git
    live/            reads and edits live documents for the server
    server/          serves syncs and pages over HTTP
    serve_stdio.py   answers a sync over ssh
    wait_for_news.py waits until a repository or folder changes
    watch/           commits and syncs in the background

Tests: tests/vcs/ext/.
"""
