"""Change some entries of a tree, while the others stay bytes.

A commit usually changes few files of a folder. To decode the other entries, only to encode them
again, would take much of its time.
"""

from __future__ import annotations

import re

from pyvcs.errors import InvalidObject
from pyvcs.objects import codec
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.objects.partial_decode import FOLDER
from pyvcs.objects.tree import Tree, check_names

_EMPTY_TREE = codec.encode(Tree())
_ENTRY_AND_NAME = re.compile(rb"([fxlt] ([^\0]+)\0.{%d})" % OID_BYTES, re.DOTALL)


class TreeBuilder:
    """Builds a tree from the canonical bytes of an older one. Raises InvalidObject for other bytes.

    >>> builder = TreeBuilder()
    >>> builder.insert(b"notes.txt", Mode.FILE, Oid(bytes(32)))
    >>> [entry.name for entry in codec.decode(builder.encode())]
    [b'notes.txt']
    """

    def __init__(self, canonical: bytes = _EMPTY_TREE) -> None:
        kind, body = codec.split(canonical)
        self._entries: dict[bytes, bytes] = {
            name: entry for entry, name in _ENTRY_AND_NAME.findall(body)
        }
        # The search skips damaged bytes, so a file could get lost without this comparison.
        is_complete = b"".join(self._entries.values()) == body
        if kind is not Kind.TREE or not is_complete:
            raise InvalidObject(f"{codec.oid_of(canonical)} is not a valid tree")

    @property
    def is_empty(self) -> bool:
        """Whether the tree has no entries."""
        return not self._entries

    def subtree(self, name: bytes) -> Oid | None:
        """Return the oid of the folder with this name, or None if there is no such folder."""
        entry = self._entries.get(name)
        if entry is None or not entry.startswith(FOLDER):
            return None
        return Oid(entry[-OID_BYTES:])

    def insert(self, name: bytes, mode: Mode, oid: Oid) -> None:
        """Add an entry, or replace the one with this name."""
        self._entries[name] = codec.encode_entries([(name, mode, oid)])[0]

    def remove(self, name: bytes) -> None:
        """Remove the entry with this name, if there is one."""
        self._entries.pop(name, None)

    def encode(self) -> bytes:
        """Return the canonical bytes. Raises InvalidObject for names that `Tree` refuses, too."""
        names = sorted(self._entries)
        check_names(names)
        body = b"".join([self._entries[name] for name in names])
        return codec.header(Kind.TREE, len(body)) + body
