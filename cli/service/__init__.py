"""The terminal side of `serve --http`, `ui` and `watch`. Start with watch.py.

    watch.py   connects a `Watcher` to signals, the log and questions
    log.py     `PeerLog` turns `SyncAttempt`s into log lines; `run_server` runs an `HttpServer`
    ui.py      runs a server with a secret link, and opens its page in a browser

The work itself happens in vcs/ext/watch/ and vcs/ext/server/.

Why isn't this code in those extensions? Programs use them, too, and a library must not take over a
program's signals, log or standard input.
"""
