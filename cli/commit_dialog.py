"""Ask the user which changes a commit should record, and for its message."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, field

from pyvcs.cli.commit_message import (
    written_message,
)
from pyvcs.errors import NothingToCommit
from pyvcs.hooks import Hooks
from pyvcs.operations.common.commit_selection import warn_of_skipped
from pyvcs.operations.common.recording import Contents
from pyvcs.queries.renames import uncommitted_renames
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.skipped import Skipped


@dataclass
class CommitDialog:
    """Asks the user and the hooks what to record, and with which message.

    `commit_worktree` calls `choose`, and then `message`. `text` is the message, once there is one.
    `skipped` is what no commit takes unless you name it.
    """

    replica: Replica
    hooks: Hooks
    text: str | None
    patch: bool
    amend: bool
    verbose: bool
    takes_staged: bool
    paths: Collection[bytes]
    skipped: Skipped = field(default_factory=dict)

    def choose(self, changes: list[ChangedFile], skipped: Skipped) -> Contents:
        """Return what to record. Warns of what is skipped."""
        replica = self.replica
        contents: Contents = {change.path: change.found for change in changes}
        if self.patch:
            from pyvcs.cli.choose_changes import choose_changes  # loads the merge engine

            contents = choose_changes(replica, changes)
            if changes and not contents:
                raise NothingToCommit("nothing to commit: you left out all changes")
            changes = [change for change in changes if change.path in contents]
        warn_of_skipped(replica, skipped)
        self.skipped = skipped
        if self.text is None:
            self.ask_for_message(changes)
        return contents

    def ask_for_message(self, changes: list[ChangedFile]) -> None:
        """Open the editor."""
        from pyvcs.queries.worktree_diff import diff_staged  # A commit with -m needs no diffs.

        replica = self.replica
        staged = diff_staged(replica, paths=self.paths) if self.takes_staged else ()
        renames = uncommitted_renames(replica, changes)
        self.text = written_message(
            replica, changes, renames, amend=self.amend, verbose=self.verbose, staged=staged
        )

    def message(self) -> str:
        """Return the message, after the hook commit-msg."""
        assert self.text is not None
        return self.hooks.checked_message(self.text)
