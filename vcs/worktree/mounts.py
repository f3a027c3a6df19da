"""Find the file systems that a folder is on, to tell local disks from network disks."""

import os
import re
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path, PurePosixPath

_SHARED_TYPES = re.compile(r"9p|afs|ceph|cifs|fuse(\..*)?|lustre|nfs4?|smb3|vboxsf|virtiofs")
_OCTAL_ESCAPE = re.compile(r"\\([0-7]{3})")


@dataclass(frozen=True, slots=True)
class Mount:
    """A mounted file system, with a `type` such as "ext4"."""

    source: str
    path: PurePosixPath
    type: str

    @property
    def is_shared(self) -> bool:
        """Whether another machine may write to it, which causes no event on this one."""
        return _SHARED_TYPES.fullmatch(self.type) is not None


def mounts_of(folder: str) -> tuple[Mount, ...]:
    """Return the mount that has `folder`, and those inside it. Only Linux lists any."""
    try:
        table = Path("/proc/self/mounts").read_bytes()
    except OSError:
        return ()
    return parse_mounts(table, PurePosixPath(folder))


@lru_cache(maxsize=4)  # Each round asks, and the table rarely changes.
def parse_mounts(table: bytes, folder: PurePosixPath) -> tuple[Mount, ...]:
    """Return the mounts of `folder` from a table in the format of fstab(5)."""
    mounts = [_parse_mount(os.fsdecode(line)) for line in table.split(b"\n") if line]
    above = [mount for mount in mounts if folder.is_relative_to(mount.path)]
    above.sort(key=lambda mount: len(mount.path.parts))
    inside = [mount for mount in mounts if folder in mount.path.parents]
    return (*above[-1:], *inside)


def _parse_mount(line: str) -> Mount:
    source, escaped_path, file_system, *_ = line.split(" ")
    path = _OCTAL_ESCAPE.sub(lambda match: chr(int(match[1], 8)), escaped_path)
    return Mount(source, PurePosixPath(path), file_system)
