"""Tell the moves that people have made from those that a criss-cross merge only seems to have.

Idea.        Say Ann and Bob have each merged the same commits, but in another order. The items that
             those commits added may then be in one order for her, in another for him, and in a
             third in the virtual base. That looks like moves. But no merge reorders the items that
             all merge bases have, so a move among those is somebody's edit.
Cost.        A parse of the file in each merge base, and only if a move would be lost.
Not handled. The moves of items that a merge base has added or edited. They get a note.
             No move counts in a list that is declared `appended`.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property

from pyvcs.merge.file_format import MAX_MERGE_BYTES
from pyvcs.merge.json.equality import canonical_text
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer
from pyvcs.merge.json.value import Json, all_values
from pyvcs.merge.json.value_rules import FileRules, Path
from pyvcs.merge.tree.file_history import FileHistory
from pyvcs.merge.tree.side import MergeStore
from pyvcs.objects.oid import Oid
lazy from pyvcs.merge.documents.read_document import parse_if_valid


def with_merge_bases(
    rules: FileRules, objects: MergeStore, path: bytes, *, base: Oid, commits: Sequence[Oid]
) -> FileRules:
    """Return the rules for a file whose `base` blob is that of a merge of several `commits`."""
    blobs = set(map(FileHistory(objects, [path]).blob, commits))
    rules = replace(rules, merge_bases=_StoredBases(objects, path, blobs))
    if base in blobs:  # Both sides have seen this very version.
        return replace(rules, has_virtual_base=False)
    return rules


class _StoredBases:
    """Reads the versions of a file that the merge bases have, once they are needed."""

    def __init__(self, objects: MergeStore, path: bytes, blobs: set[Oid | None]) -> None:
        self._objects = objects
        self._path = path
        self._blobs = blobs

    def all_have(self, item: Json | bytes) -> bool:
        """Return whether each version has a value in some list, or a row in its table."""
        if isinstance(item, bytes):
            return self._shared_lines.issuperset(bytes.splitlines(item))
        return canonical_text(item) in self._shared_items

    def strings_at(self, path: Path) -> Iterator[str]:
        """Yield the string that each version has at a path, if it has one."""
        for content in self._contents():
            document = parse_if_valid(self._path, content)
            with suppress(KeyError):
                value = document and resolve_pointer(document.value, join_pointer(path))
                if isinstance(value, str):
                    yield value

    @cached_property
    def _shared_lines(self) -> set[bytes]:
        return set.intersection(*(set(bytes.splitlines(text)) for text in self._contents()))

    @cached_property
    def _shared_items(self) -> set[str]:
        return set.intersection(*map(self._items_in, self._contents()))

    def _contents(self) -> Iterator[bytes]:
        for blob in self._blobs:
            yield (blob and self._objects.blob_up_to(blob, MAX_MERGE_BYTES)) or b""

    def _items_in(self, content: bytes) -> set[str]:
        document = parse_if_valid(self._path, content)
        values = () if document is None else all_values(document.value)
        return {canonical_text(item) for each in values if isinstance(each, list) for item in each}
