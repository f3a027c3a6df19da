"""What an update does to the files: which it writes, removes and renames."""

from collections.abc import Mapping
from functools import cached_property

from pyvcs.errors import PyvcsError
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import File
from pyvcs.refs.operation_log import FileChanges
lazy from pyvcs.merge.tree.renames.detect import detect_renames


class UpdatedFiles:
    """The result of an update. `changed` has the old and the new version of each of its paths."""

    def __init__(self, store: ObjectStore, changed: FileChanges) -> None:
        self.changed = changed
        self._store = store
        self._removed = {path: old for path, (old, new) in changed.items() if old and not new}
        self._created = {path: new for path, (old, new) in changed.items() if new and not old}

    @cached_property
    def moved(self) -> dict[bytes, bytes]:
        """The old path of each file that only has a new name, by that name. This reads no file."""
        both = set(self._removed.values()).intersection(self._created.values())
        removed = {path: file for path, file in self._removed.items() if file in both}
        created = {path: file for path, file in self._created.items() if file in both}
        pairs = self._detect(removed, created)
        return {new: old for new, old in pairs.items() if created[new] == removed[old]}

    @cached_property
    def renames(self) -> dict[bytes, bytes]:
        """The same for all renamed files, including those that were also edited."""
        sources = set(self.moved.values())
        removed = {path: file for path, file in self._removed.items() if path not in sources}
        created = {path: file for path, file in self._created.items() if path not in self.moved}
        return self.moved | self._detect(removed, created)

    def _detect(
        self, removed: Mapping[bytes, File], created: Mapping[bytes, File]
    ) -> dict[bytes, bytes]:
        if not (removed and created):
            return {}
        try:
            return detect_renames(self._store, removed, created)
        except PyvcsError:  # A damaged old version must not stop the update.
            return {}
