"""A plain folder that any tool may copy. It has a heads file for each replica, and the parts of the
history that they wrote.

No locks are needed: parts never change, and each file is written only by its own replica, in one
step. Files that a sync tool duplicated under another name are ignored. Format:
docs/formats/folder.md.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path

from pyvcs.errors import NotARepository, UnsupportedFormat
from pyvcs.objects.arguments import FilePath, path_bytes
from pyvcs.objects.backends.directory import DirectoryBackend
from pyvcs.objects.clock import ReplicaId
from pyvcs.objects.oid import Oid
from pyvcs.state.location import FOLDER_MARK
from pyvcs.sync.transports.bucket_pieces import blocks_in
from pyvcs.sync.transports.heads_file import MAX_BYTES, HeadsFile, Part, encode_heads

FORMAT = b"pyvcs folder, format 1\n"
_HEADS = re.compile(r"heads/([0-9a-f]{32})\.json", re.ASCII)


class Folder:
    """A folder to sync through."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self._files = DirectoryBackend(root)

    @classmethod
    def make(cls, path: str | bytes) -> Folder:
        """Set up a new or empty folder for syncing. Raises NotARepository if it is not empty."""
        root = Path(os.path.abspath(os.fsdecode(path)))
        if root.exists() and not (root.is_dir() and not any(root.iterdir())):
            raise NotARepository(
                f"{root} is not a folder, or not empty", hint="use a new folder, such as DIR/notes"
            )
        made = cls(root)
        made._write(FOLDER_MARK, [FORMAT])
        return made

    @classmethod
    def at(cls, path: str | bytes) -> Folder | None:
        """Open the folder at a path, or return None. Raises UnsupportedFormat if it is newer."""
        root = Path(os.path.abspath(os.fsdecode(path)))
        found = DirectoryBackend(root).read(FOLDER_MARK)
        if found is None:
            return None
        if found != FORMAT:
            words = found[:60].decode("utf-8", "replace").strip()
            known = FORMAT.decode().strip()
            raise UnsupportedFormat(
                f"the folder {root} has the format {words!r}, but this pyvcs supports {known!r}",
                hint="use a newer pyvcs; if the file is damaged, use a new folder",
            )
        return cls(root)

    def _write(self, key: str, pieces: Iterable[bytes]) -> int:
        with self._files.writer() as out:
            size = sum(map(out.write, pieces))
            out.publish(key)
        return size

    def heads_files(self) -> Iterator[tuple[str, bytes]]:
        """Yield replica and content of every heads file, except copies under other names."""
        for key in self._files.keys("heads/"):
            match = _HEADS.fullmatch(key)
            if match is not None and (self._files.size(key) or 0) <= MAX_BYTES:
                yield match[1], self._files.read(key) or b""

    def heads_of(self, replica: ReplicaId) -> bytes:
        """Return the heads file of a replica, or b"" if there is none."""
        return self._files.read(f"heads/{replica}.json") or b""

    def write_heads(self, heads: HeadsFile) -> None:
        """Replace the heads file of a replica in one step."""
        self._write(f"heads/{heads.replica}.json", [encode_heads(heads)])

    def has(self, part: Part) -> bool:
        """Return whether all bytes of a part have arrived."""
        return self._files.size(f"parts/{part.name}") == part.size

    def read(self, part: Part) -> Iterator[bytes]:
        """Yield the blocks of a part that has arrived."""
        with open(self.root / "parts" / part.name, "rb") as file:
            yield from blocks_in(file)

    def write_part(
        self, replica: ReplicaId, blocks: Iterable[bytes], tops: tuple[Oid, ...]
    ) -> Part:
        """Write a new part of a replica."""
        name = f"{replica}-{os.urandom(8).hex()}"
        return Part(name, self._write(f"parts/{name}", blocks), tops)

    def clean(self, heads: HeadsFile, replaced: Iterable[Part], *, before_ms: int) -> None:
        """Remove the parts that a replica replaced, and files that killed processes left behind.

        Those were changed before some time, in ms since 1970 UTC. Newer ones may still be in use.
        """
        listed = {part.name for part in heads.parts}
        for part in replaced:
            self._files.delete(f"parts/{part.name}")
        left = [
            path for path in self.root.glob(f"parts/{heads.replica}-*") if path.name not in listed
        ]
        for path in [*self.root.glob("tmp-*"), *left]:
            with suppress(FileNotFoundError):
                if path.stat().st_mtime * 1000 < before_ms:
                    path.unlink()


def init_folder(path: FilePath) -> str:
    """Create a plain folder that replicas can sync through, and return its path.

    Any tool may copy it, for example to a USB stick. Raises Refused if the folder has other files.

    >>> repository.sync(pyvcs.init_folder("../stick")).pushed.commits
    2
    """
    return str(Folder.make(os.fsdecode(path_bytes("path", path))).root)
