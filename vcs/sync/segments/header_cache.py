"""Cache the headers of a storage's segments, and which of them replaces which."""

from __future__ import annotations

import os
from collections.abc import Mapping

from blake3 import blake3

from pyvcs.objects.backends.base import Backend
from pyvcs.state.cache_file import checked, with_checksum
from pyvcs.sync.segments.files import StorageFiles
from pyvcs.sync.segments.segment import Segment

_MAGIC = b"pyvcs segments 2\n"


class HeaderCache:
    """What a storage had at the last sync, for one address and one key. It may be lost any time."""

    def __init__(self, backend: Backend, files: StorageFiles) -> None:
        self._backend = backend
        self._key = f"storages/{blake3(files.format_line + os.fsencode(files.name)).hexdigest(16)}"
        rows, replaced = checked(_MAGIC, backend.read(self._key)) or ([], {})
        segments = (Segment(*row) for row in rows)
        self.segments: Mapping[str, Segment] = {segment.name: segment for segment in segments}
        """The segments by name. All their packs were there."""
        self.replaced: Mapping[str, str] = replaced
        """For each of them that was found to be replaced, the name of its replacement."""

    def update(self, segments: Mapping[str, Segment], replaced: Mapping[str, str]) -> None:
        """Cache exactly these segments, and the names of their replacements."""
        replaced = {old: new for old, new in replaced.items() if old in segments}
        if segments.keys() == self.segments.keys() and replaced == self.replaced:
            return
        rows = [
            (segment.name, segment.size, segment.packs, segment.replaces, segment.encoded_header)
            for segment in segments.values()
        ]
        content = with_checksum(_MAGIC, (rows, replaced))
        self._backend.append(self._key, content, at=0, durable=False)
        self.segments = dict(segments)
        self.replaced = replaced
