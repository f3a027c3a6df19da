"""The staging area of a pre-commit hook, like the temporary index in git's `GIT_INDEX_FILE`.

Idea.        `commit -a` and the watcher take files that aren't staged. So their hook gets a staging
             area of its own, with exactly the planned files. Every command in the hook reads and
             changes that one, without knowing it. The commit records what the hook leaves there.
Invariant.   No command in the hook stages anything in your own staging area, so a crash leaves
             nothing there. Only a plain `commit` copies the hook's changes to it, as in git.
Format.      A temporary file with the two ids of a `Stage`, separated by a colon. Before the first
             commit, an id can be empty.
"""

from dataclasses import replace

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.refs.operation_log import NO_FILES, FileChanges, LoggedCommand
from pyvcs.refs.ref import Refs, Stage
from pyvcs.refs.ref_store import RefStore
from pyvcs.refs.stage import carried
from pyvcs.state.atomic_write import replace_file

INDEX_VARIABLE = "PYVCS_INDEX"
"""The environment variable with the path of that file."""


def write_index(path: str, stage: Stage) -> None:
    """Write the staging area of a hook."""
    replace_file(path, f"{stage.base or ''}:{stage.commit or ''}".encode())


def read_index(path: str) -> Stage:
    """Read the staging area of a hook."""
    with open(path, encoding="ascii") as file:
        return Stage(*(Oid.from_hex(text) if text else None for text in file.read().split(":")))


class HookRefStore(RefStore):
    """The refs as a command in a pre-commit hook sees them: with the staging area at `path`."""

    def __init__(self, store: ObjectStore, path: str) -> None:
        super().__init__(store.backend)
        self._store = store
        self._path = path

    def read(self) -> Refs:
        """Return the current refs. If HEAD has moved, the hook's staged changes are void."""
        refs, stage = super().read(), read_index(self._path)
        has_changes = stage.base == refs.position.commit and stage.commit != stage.base
        return replace(refs, stage=stage if has_changes else None)

    def swap(
        self,
        old: Refs,
        new: Refs,
        *,
        command: LoggedCommand | str,
        now_ms: int,
        files: FileChanges = NO_FILES,
        in_run: bool = False,
    ) -> Refs:
        """Write the staging area to the hook's file, and all other changes to the real refs."""
        own_stage = super().read().stage
        real_old = replace(old, stage=own_stage)
        real_new, _ = carried(self._store, replace(new, stage=own_stage))
        if real_new != real_old or files:
            super().swap(
                real_old, real_new, command=command, now_ms=now_ms, files=files, in_run=in_run
            )
        write_index(self._path, Stage(new.position.commit, new.index))
        return self.read()
