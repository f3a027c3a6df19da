"""Tell the commands in a pre-commit hook what is about to be committed, and hear what they unstage.

`commit -a` and the watcher take files that aren't staged. So `diff --cached` would not show them,
and a `reset PATH` would change nothing that the commit could notice.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import NamedTuple

from pyvcs.state.programs import hook_variable

INDEX_VARIABLE = "PYVCS_INDEX"


class HookIndex(NamedTuple):
    """What one run of pre-commit gets in its environment. An id is "" before the first commit."""

    planned: str
    """The id of an index with the files that the commit would record."""
    before: str
    """The id of the real index when the hook started."""
    unstaged_file: str
    """A temporary file with the paths that the hook has unstaged, each followed by a NUL byte."""

    @classmethod
    def of_running_hook(cls, pyvcs_dir: str | None) -> HookIndex | None:
        """Return the index if this repository's pre-commit hook has started us, or else None."""
        fields = hook_variable(INDEX_VARIABLE, pyvcs_dir).split(":", 2)
        return cls(*fields) if len(fields) == len(cls._fields) else None

    def encode(self) -> str:
        """Return the value of the environment variable."""
        return ":".join(self)

    def unstaged(self) -> list[bytes]:
        """Return the paths that the hook has unstaged so far."""
        try:
            with open(self.unstaged_file, "rb") as file:
                return file.read().split(b"\0")[:-1]
        except FileNotFoundError:
            return []


def record_unstaged(pyvcs_dir: str | None, paths: Collection[bytes] = ()) -> None:
    """Keep the changes on disk at `paths` (default: all) out of the commit whose hook started us.

    Every command that unstages must call this. Outside a pre-commit hook, it does nothing.
    """
    if hook := HookIndex.of_running_hook(pyvcs_dir):
        with open(hook.unstaged_file, "ab") as file:
            file.writelines(path + b"\0" for path in paths or [b""])
