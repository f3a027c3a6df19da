"""The terminal: output, progress and the pager. Start with output.py.

    output.py     `write` and `write_json` print data to stdout, and `info` messages to stderr
    progress.py   `ProgressBar` is the `Progress` to which operations report their steps
    pager.py      `pager` sends stdout through a program such as `less`, for one `with` block

Why not call `print`? Paths and commit messages come from other people, and an escape sequence
could control your terminal. So `write` and `info` escape control characters, and our own colours
use `OWN_ESCAPE` until they are written. Both functions also clear the progress bar first.
"""
