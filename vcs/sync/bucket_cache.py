"""The bucket of a repository without a disk of its own: large files stay there until they are read.

Idea.        Like a partial clone of git, the cache has the whole history, but not the contents of
             files in large parts, only an index of them. When one of the files is read, the piece
             with it is downloaded, which has about 8 MiB.
Invariant.   The cache has the index for each part with files. If a repack removed one, the history
             is downloaded again, because it may have the files now.
Cost.        One request for each index, and one for each piece that is needed.
Source.      git clone --filter=blob:none
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from io import BytesIO

from pyvcs.errors import ObjectMissing
from pyvcs.objects.backends.directory import DirectoryBackend
from pyvcs.objects.packs.pack import MAGIC
from pyvcs.objects.packs.pack_index import PackIndex
from pyvcs.objects.store.pack_list import PACK_SUFFIX, STORAGE_PREFIX, pack_key
from pyvcs.sync.transports.bucket import Block, Bucket
from pyvcs.sync.transports.bucket_index import BucketIndex, Part, Piece
from pyvcs.sync.transports.bucket_pieces import FileBlocks, blocks_in, oids_by_block


class CachedBucket(Bucket):
    """A bucket, and the indexes of its files in a cache folder."""

    def __init__(self, url: str, identity: str, cache: DirectoryBackend) -> None:
        super().__init__(url, identity)
        self._cache = cache
        self._parts: dict[str, Part] = {}
        self._removed: set[str] = set()

    def read(self) -> BucketIndex | None:
        """Return the index of the bucket. The cache then knows its files."""
        index = super().read()
        try:
            if index is not None:
                self._update_cache(index)
        except ObjectMissing:  # a repack has just removed some
            if super().read() == index:
                raise
            return self.read()
        return index

    def _update_cache(self, index: BucketIndex) -> None:
        self._parts = {_key(part): part for part in index.parts if part.files}
        here = set(self._cache.keys(STORAGE_PREFIX))
        for key in self._parts.keys() - here:
            content = MAGIC + self.read_piece(self._parts[key].files[-1])
            PackIndex(content, key)
            self._cache.swap(key, expected=None, new=content)
        self._removed = here - self._parts.keys()

    @property
    def is_repacked(self) -> bool:
        """Whether parts were removed whose files the cache may need."""
        return bool(self._removed)

    def note_received(self) -> None:
        """Forget the parts that were removed, because everything else was received."""
        for key in self._removed:
            self._cache.delete(key)
        self._removed = set()

    def _files(self, parts: Sequence[Part]) -> Iterator[Block]:
        for part in parts:
            view = self._cache.view(_key(part)) if part.files else None
            if view is not None:
                yield from oids_by_block(PackIndex(view, _key(part)))

    def copy_of(self, key: str, offset: int) -> tuple[str, int]:
        """Return where the cache has a block of the files of a part: a key, and an offset.

        Downloads the piece with the block, unless it is there.
        """
        if key not in self._parts:
            self.read()  # the first time, or if another process has just synced
        for piece in self._parts[key].files if key in self._parts else ():
            if offset < piece.size:
                return self._copy(piece), len(MAGIC) + offset
            offset -= piece.size
        raise ObjectMissing(f"{self.name} no longer has the files of {key}", hint="try again")

    def _copy(self, piece: Piece) -> str:
        key = pack_key(piece.name)
        if self._cache.size(key) is None:
            pack = FileBlocks(len(MAGIC))
            for block in blocks_in(BytesIO(self.read_piece(piece))):
                pack.add(block)  # this hashes each object
            with self._cache.writer() as out:
                out.write(MAGIC + pack.take())
                out.write(pack.index())
                out.publish(key)
        return key


def _key(part: Part) -> str:
    return f"{STORAGE_PREFIX}{part.files[-1].name}{PACK_SUFFIX}"
