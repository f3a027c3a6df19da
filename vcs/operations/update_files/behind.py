"""Explain why the working tree is behind its branch, and what to do about it.

This module has the reasons and their messages. `why_behind` in update_worktree.py works out which
one applies, except that only a failed update can reveal that a program has a file open. The reason
is never stored, because it can go away without any pyvcs command, as when you move a blocking file.

Here, the whole working tree stays on an older commit. For single files that keep their old version
while the rest is updated, see choose_held.py.
"""

from dataclasses import dataclass
from enum import Enum, auto

from pyvcs.conflicts.stop import Stop, StopReason
from pyvcs.paths.path_text import some_paths


class BehindReason(Enum):
    """The reasons, other than conflicts, why a working tree was not updated to its branch's tip."""

    NEEDS_MERGE = auto()
    """Nothing blocks the update: the user only has to run `pyvcs merge`."""
    IN_USE = auto()
    """A program has files open that would be replaced."""
    IN_THE_WAY = auto()
    """Files would be overwritten, and can't be merged."""
    STAGED = auto()
    """The update would unstage files."""


@dataclass(frozen=True, slots=True)
class Behind:
    """Why the working tree is behind its branch, and the files to which this reason applies.

    `local_only` is the subset of `paths` that commits skip, such as ignored files. The user has to
    move those away, since committing won't unblock the update.
    """

    reason: BehindReason | StopReason
    paths: tuple[bytes, ...] = ()
    local_only: tuple[bytes, ...] = ()

    @property
    def stop(self) -> Stop | None:
        """The conflicts that block the update of the working tree, if any."""
        return Stop(self.reason, self.paths) if isinstance(self.reason, StopReason) else None

    @property
    def blocking_paths(self) -> tuple[bytes, ...]:
        """The files that block the update, because they are open or would be overwritten."""
        return () if self.stop else self.paths

    def explain(self, opening: str) -> str:
        """Return `opening`, followed by why the files were not updated and what to do next.

        If conflicts are the reason, they are not listed. Use `Stop.sentence` for that.

        >>> Behind(BehindReason.NEEDS_MERGE).explain("your files are behind main")
        'your files are behind main; run `pyvcs merge` to update them'
        """
        names = some_paths(self.local_only or self.paths)
        match self.reason:
            case BehindReason.NEEDS_MERGE:
                return f"{opening}; run `pyvcs merge` to update them"
            case BehindReason.IN_USE:
                return (
                    f"{opening}, because a program has {names} open;"
                    " close that program, and run `pyvcs merge`"
                )
            case BehindReason.IN_THE_WAY if self.local_only:
                return (
                    f"{opening}, because files that you don't track are in the way: {names};"
                    " move them away, then `pyvcs merge`"
                )
            case BehindReason.IN_THE_WAY:
                return (
                    f"{opening}, because of edits in {names}; move them away,"
                    " or commit only them with `pyvcs commit PATH`, then `pyvcs merge`"
                )
            case BehindReason.STAGED:
                return (
                    f"{opening}, because of staged edits in {names};"
                    " commit or unstage them, then `pyvcs merge`"
                )
            case StopReason():
                return (
                    f"{opening}; `pyvcs merge` brings the conflict into them,"
                    " and `pyvcs conflicts` only shows it"
                )
