"""The headers of the segments that a storage had at the last sync. They may be lost at any time."""

from __future__ import annotations

import os
from collections.abc import Mapping

from blake3 import blake3

from pyvcs.objects.backends.base import Backend
from pyvcs.state.cache_file import checked, with_checksum
from pyvcs.sync.segments.files import StorageFiles
from pyvcs.sync.segments.segment import Segment, decode_segment, encode_header

_MAGIC = b"pyvcs segments 1\n"


class HeaderCache:
    """`segments` by name, for one address and one key. All their packs were there."""

    def __init__(self, backend: Backend, files: StorageFiles) -> None:
        self._backend = backend
        self._key = f"storages/{blake3(files.format_line + os.fsencode(files.name)).hexdigest(16)}"
        rows = checked(_MAGIC, backend.read(self._key)) or ()
        self.segments = {name: decode_segment(name, size, line) for name, size, line in rows}

    def replace(self, segments: Mapping[str, Segment]) -> None:
        """Cache exactly these segments."""
        if segments.keys() != self.segments.keys():
            rows = [
                (each.name, each.size, encode_header(each.header)) for each in segments.values()
            ]
            self._backend.append(self._key, with_checksum(_MAGIC, rows), at=0, durable=False)
            self.segments = dict(segments)
