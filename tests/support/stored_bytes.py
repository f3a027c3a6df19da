"""Search every file below a folder for some bytes, also inside whatever is compressed."""

from collections.abc import Iterator
from compression import zstd
from contextlib import suppress
from pathlib import Path

from pyvcs.objects.backends.directory import DirectoryBackend
from pyvcs.objects.packs.block import BlockCache
from pyvcs.objects.packs.pack import PackReader

_FRAME = b"\x28\xb5\x2f\xfd"


def files_with(folder: Path, text: bytes) -> list[str]:
    """Return the files that have a text, relative to the folder."""
    files = (path for path in sorted(folder.rglob("*")) if path.is_file())
    found = (path for path in files if any(text in content for content in _contents(path)))
    return [path.relative_to(folder).as_posix() for path in found]


def _contents(path: Path) -> Iterator[bytes]:
    """Yield the bytes of a file, each zstd frame in it, and the blocks of a pack."""
    content = path.read_bytes()
    yield content
    at = -1
    while (at := content.find(_FRAME, at + 1)) >= 0:
        with suppress(zstd.ZstdError):  # it needs a base, as blocks of packs may
            yield zstd.ZstdDecompressor().decompress(content[at:])
    if path.suffix == ".pack":
        pack, cache = PackReader.open(DirectoryBackend(str(path.parent)), path.name), BlockCache()
        assert pack is not None
        for offset in {entry.block for _, entry in pack.index.items()}:
            yield pack.block(offset, cache)
