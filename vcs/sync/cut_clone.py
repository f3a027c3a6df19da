"""Keep what an interrupted clone has downloaded, so that the next attempt can resume.

If a clone loses its connection, its partial packs move to `.pyvcs/tmp-clone-HASH` in the target
folder, even for a bare clone. HASH identifies the address. The rest of the unfinished replica is
removed, so the target is not a repository, and you can run the same clone again. `init` refuses
such a target, because no clone could resume there afterwards.

Partial packs are not verified a second time, so we must be sure that we wrote them ourselves. That
is why they are kept in a folder named `.pyvcs`. No commit can contain such a folder, and no other
account can open it. `RepositoryLocation.create` also refuses one that is a link, belongs to another
user, or is tracked by git.
"""

from __future__ import annotations

import os
import stat
from collections.abc import Collection
from contextlib import suppress

from blake3 import blake3

from pyvcs.errors import UnsafeFile
from pyvcs.objects.backends.directory import DirectoryBackend
from pyvcs.objects.backends.folder import Folder
from pyvcs.objects.store.pack_list import PARTIAL_PREFIX
from pyvcs.state.location import CUT_CLONE_PACKS, FILES, FOLDER, RepositoryLocation

_STORE = os.fsdecode(FOLDER)
_GITIGNORE = ".gitignore"


class CutClone:
    """The data that an interrupted clone has downloaded, kept so that a retry can resume.

    `address` is the source of the clone, and `target` is its destination folder.
    """

    def __init__(self, target: str, *, address: str, bare: bool) -> None:
        self._target = Folder(target)
        self._bare = bare
        self._name = f"tmp-clone-{blake3(os.fsencode(address)).hexdigest(8)}"
        self._kept = f"{_STORE}/{self._name}"
        partial = PARTIAL_PREFIX.removesuffix("/")
        self._partial = partial if bare else f"{_STORE}/{partial}"

    def exists(self) -> bool:
        """Return whether the destination folder contains an interrupted clone and nothing else."""
        return self.has_packs() and self._names_in("") == {_STORE}

    def has_packs(self) -> bool:
        """Return whether `.pyvcs` in the destination holds only an interrupted clone's downloads.

        The clone may have been from a different URL.
        """
        try:
            names = self._names_in(_STORE) - {_GITIGNORE}
            return bool(names) and all(map(self._is_folder_of_packs, names))
        except (OSError, UnsafeFile):
            return False

    def check_is_ours(self) -> None:
        """Check that no other user could have planted the saved downloads, which we will trust.

        Raises LocationTaken or NotARepository otherwise.
        """
        RepositoryLocation.of_worktree(self._target.root).create()

    def resume(self) -> None:
        """Move the downloads of an interrupted clone into the newly created repository.

        Downloads from a different URL are deleted instead.
        """
        names = self._names_in(_STORE)
        if self._name in names:
            self._target.replace(self._kept, self._partial)
        for name in filter(CUT_CLONE_PACKS.fullmatch, names - {self._name}):
            self._target.remove_folder(f"{_STORE}/{name}")
        if self._bare:
            self._target.remove_folder(_STORE)

    def keep(self) -> bool:
        """Save the packs that a failed clone has downloaded, and delete the rest of the clone.

        Returns False if there are no packs, or if they couldn't be saved.
        """
        with suppress(OSError):
            if self._names_in(self._partial):
                # A clone flushes only at its end, and a power cut may come before the next attempt.
                DirectoryBackend(self._target.path(self._partial)).flush_all()
                if self._bare:
                    RepositoryLocation.of_worktree(self._target.root).create()
                self._target.replace(self._partial, self._kept)
                self._remove("", self._names_of_replica() - {_STORE})
                self._remove(f"{_STORE}/", self._names_in(_STORE) - {self._name, _GITIGNORE})
                return True
        return False

    def discard(self) -> None:
        """Delete the unfinished clone and its downloads, but no other files in its folder."""
        with suppress(OSError):
            self._remove("", self._names_of_replica())

    def _names_of_replica(self) -> set[str]:
        """Return the names in the destination folder that hold the clone's repository data.

        Files that the user has put there are excluded, so that cleaning up doesn't delete them.
        """
        names = self._names_in("")
        if not self._bare:
            return names & {_STORE}
        of_backend = {name for name in names if name.startswith(("lock-", "tmp-"))}
        return names.intersection((_STORE, *FILES)) | of_backend

    def _is_folder_of_packs(self, name: str) -> bool:
        if not CUT_CLONE_PACKS.fullmatch(name):
            return False
        return stat.S_ISDIR(self._target.status(f"{_STORE}/{name}").st_mode)

    def _names_in(self, folder: str) -> set[str]:
        with self._target.scan(folder) as entries:
            return {entry.name for entry in entries}

    def _remove(self, prefix: str, names: Collection[str]) -> None:
        with self._target.scan(prefix.removesuffix("/")) as entries:
            for entry in [entry for entry in entries if entry.name in names]:
                if entry.is_dir(follow_symlinks=False):
                    self._target.remove_folder(prefix + entry.name)
                else:
                    self._target.remove(prefix + entry.name)
