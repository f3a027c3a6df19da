"""Create the folder or bucket to sync through, unless its address looks like a typo."""

import os
from pathlib import Path
from shlex import quote

from pyvcs.errors import LocationTaken, NotARepository, Refused
from pyvcs.operations.remotes.settings import check_not_git
from pyvcs.queries.remotes import remotes
from pyvcs.replica import Replica
from pyvcs.state.location import FORMAT_KEY, RepositoryLocation, is_plain_folder
from pyvcs.state.remote import LocalPath, Remote
from pyvcs.sync.keys import check_key_not_forgotten, check_never_encrypted, key_for, uses_encryption
from pyvcs.sync.storage.open_storage import init_folder, open_files, open_files_for

MOUNT_FOLDERS = ("/media", "/run/media", "/mnt", "/Volumes")
"""Where systems mount drives."""


def prepare_storage(replica: Replica, remote: Remote, notes: list[str]) -> None:
    """Create a folder or a bucket to sync through, or check the key of the one that is there."""
    key = key_for(replica, remote)
    if isinstance(remote, LocalPath):
        _check_path(replica, Path(remote.address))
    if _is_prepared(replica, remote):
        check_key_not_forgotten(replica, remote)  # Once it is a remote, no sync would ask.
        return
    if key is None and "PYVCS_KEY" in replica.environ:
        raise Refused(
            f"PYVCS_KEY is empty, so {remote} would not be encrypted",
            hint="set it to a key; or unset it, if you want no encryption",
        )
    check_never_encrypted(replica, remote)
    if remotes(replica):  # Otherwise, a typo in its address would copy the whole history.
        encrypt = " --encrypt" if key or uses_encryption(replica) else ""
        init = f"pyvcs init --folder{encrypt} {quote(remote.address)}"
        hint = f"check the address; if you want another remote there, `{init}` creates it"
        if encrypt:
            hint += "; then set PYVCS_KEY to the new key that it prints"
        raise NotARepository(f"there is nothing to sync with at {remote}", hint=hint)
    check_key_not_forgotten(replica, remote)
    try:
        created = init_folder(remote, key=key)
    except LocationTaken:
        if _is_prepared(replica, remote):  # another watcher has just created it
            return
        raise
    kind = "a folder" if key is None else "an encrypted folder"
    notes.append(f"Created {kind} to sync through in {created}")


def _is_prepared(replica: Replica, remote: Remote) -> bool:
    """Return whether there is nothing to create at an address. Raises Refused for a wrong key."""
    if remote.is_storage_now():
        exists = FORMAT_KEY in open_files(remote, None, config=replica.config).storage.list("")
        return exists and open_files_for(replica, remote).check_format()
    return not isinstance(remote, LocalPath) or holds_history(Path(remote.address))


def _check_path(replica: Replica, path: Path) -> None:
    """Raise an error if a folder to sync through must not be at this path."""
    if path.resolve().is_relative_to(Path(os.fsdecode(replica.worktree.root)).resolve()):
        raise Refused(
            f"{path} is in the watched folder", hint="choose a folder outside, as on a USB drive"
        )
    if holds_history(path):
        return
    check_not_git(str(path))
    if not path.parent.is_dir() or _is_unmounted(path.resolve()):
        raise NotARepository(
            f"{path} seems to be on a drive that is not connected",
            hint="connect it, and try again; `pyvcs init --folder PATH` creates the folder anyway",
        )


def holds_history(path: Path) -> bool:
    """Return whether a folder is a repository, or a folder to sync through."""
    try:
        RepositoryLocation.at(path)
    except NotARepository:
        return is_plain_folder(str(path))
    return True


def _is_unmounted(path: Path) -> bool:
    """Return whether a path is where systems mount drives, but not on one."""
    possible_mounts = [
        folder
        for folder in (path, *path.parents)
        if any(folder.is_relative_to(mounts) for mounts in MOUNT_FOLDERS)
    ]
    if not possible_mounts:
        return False
    return not any(os.path.ismount(folder) for folder in possible_mounts)
