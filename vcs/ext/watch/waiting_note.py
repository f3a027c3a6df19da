"""List the files that don't sync in a note at the top of the folder, where you see it every day.

A notification needs a desktop, and is soon gone. The note stays for as long as a file waits. No
commit takes it, because the names in it may be private. Git would take it, so a folder that is also
in a git project gets no note.
"""

import os
from collections.abc import Sequence
from contextlib import suppress

from pyvcs.paths.path_text import path_text, printable
from pyvcs.replica import Replica
from pyvcs.worktree.git_excludes import git_top
from pyvcs.worktree.skipped import WAITING_NOTE, Skipped

_TITLE = "# These changes are only on this machine\n\npyvcs removes this note when none waits.\n"


def write_waiting_note(replica: Replica, waiting: Skipped, warnings: Sequence[str]) -> None:
    """Bring the note up to date, or remove it if there is nothing to say. Raises OSError."""
    lines = [f"- {path_text(path)}: {why.value}" for path, why in sorted(waiting.items())]
    lines += ["", "## What to do", "", *(f"- {warning}" for warning in warnings)]
    worktree = replica.worktree
    is_wanted = (waiting or warnings) and git_top(os.fsdecode(worktree.root)) is None
    text = "\n".join([_TITLE, *map(printable, lines), ""]).encode() if is_wanted else None
    if worktree.read(WAITING_NOTE) == text:
        return
    if replica.stat_cache(replica.refs.position.commit).get(WAITING_NOTE):
        return  # Somebody has committed a file of this name.
    path = worktree.absolute(WAITING_NOTE)
    with suppress(FileNotFoundError):
        os.unlink(path)  # Never write through a symlink.
    if text:
        with open(path, "xb", opener=lambda name, flags: os.open(name, flags, 0o600)) as file:
            file.write(text)
