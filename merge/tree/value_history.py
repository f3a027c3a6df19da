"""Look up the values that a document had in earlier commits, to find who wrote a side.

Cost.        We parse each version of the document since the side was written; in YAML and TOML,
             only the parts that changed. A binary search would be faster, but it could miss that
             another person changed the value and then restored it. The side would be credited to
             the wrong writer, whose next edit would replace it (see latest_sides.py).
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple, TypeAlias

from pyvcs.merge.conflicts.conflict import ConflictSide, Origin
from pyvcs.merge.conflicts.conflict_file import load_conflict_file
from pyvcs.merge.conflicts.names import ConflictName
from pyvcs.merge.conflicts.origins import Source, find_origins
from pyvcs.merge.conflicts.value_hunks import decode_value, encode_value
from pyvcs.merge.documents.document import Document
from pyvcs.merge.documents.read_document import parse_if_valid
from pyvcs.merge.file_format import MAX_MERGE_BYTES
from pyvcs.merge.json.address import Addresses, IndexedList
from pyvcs.merge.json.equality import canonical_text, equal_values
from pyvcs.merge.json.value import ABSENT, SideValue
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.tree.file_history import FileHistory
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import file_at

_Keys: TypeAlias = tuple[str | None, ...]
"""The steps of an address, with None for any item of a list: two steps may describe one item."""


class NewHunk(NamedTuple):
    """A hunk whose writers are not known yet. The address and the values are JSON text."""

    kind: ConflictKind
    address: bytes
    shown: bytes
    base: bytes
    ours: bytes
    theirs: bytes


class ValueHistory:
    """Finds out who wrote the values at some addresses of a document.

    The versions of it that are `parsed` already aren't parsed again.
    """

    def __init__(
        self,
        file: FileHistory,
        path: bytes,
        file_format: str,
        addresses: Sequence[bytes],
        parsed: Sequence[Document] = (),
    ) -> None:
        self.file = file
        self.objects = file.objects
        self._path = path
        self._format = file_format
        lists = filter(None, map(_list_around, addresses))
        self._addresses = {address: decode_value(address) for address in (*addresses, *lists)}
        self._values_by_blob: dict[Oid, dict[bytes, SideValue]] = {}
        self._parsed = parsed
        self._last_parsed: Document | None = None
        self._items_by_list: dict[tuple[Oid | None, bytes], Counter[str]] = {}
        self._sides_by_commit: dict[Oid, dict[bytes, Sequence[ConflictSide]]] = {}
        self._resolved_by_commit: dict[Oid, _AddressIndex] = {}

    def origins(self, question: NewHunk, content: bytes, source: Source) -> tuple[Origin, ...]:
        """Return who last changed a value, or the items of an order."""
        objects = self.objects

        def look(commit: Oid) -> object:
            value = self.value(commit, question.address)
            if question.kind is not ConflictKind.ORDER or not isinstance(value, list):
                return encode_value(value)
            items = IndexedList(value)
            steps = {items.index_of(step): step for step in decode_value(question.shown)}
            return [steps[index] for index in range(len(value)) if index in steps]

        def look_in_list(commit: Oid) -> int:
            # An item without an id is addressed by the shown side, which misses a hidden one.
            address = _list_around(question.address)
            added_or_deleted = content or question.base
            if not (address and added_or_deleted):
                return 0
            return self._items(commit, address)[canonical_text(decode_value(added_or_deleted))]

        file = self.file
        holders = [head for head in source.commits if file.blob(head)]
        return find_origins(
            objects,
            source,
            holders,
            look,
            look_in_list,
            rough_looks=[file.blob],
            is_doubtful=file.may_be_renamed_in,
        )

    def listed_side(self, commit: Oid, address: bytes, content: bytes) -> ConflictSide | None:
        """Return the side with this content, if a commit has it in conflict at this address.

        Then the commit only shows the value, as a cherry-pick does. Its author replaced nothing.
        """
        sides = self._sides_by_address(commit).get(address, ())
        return next((side for side in sides if side.content == content), None)

    def resolves_overlapping(self, commit: Oid, address: bytes) -> bool:
        """Return whether a commit resolved another conflict inside a value, or around it."""
        return any(other != address for other in self._resolved_in(commit).overlapping(address))

    def _resolved_in(self, commit: Oid) -> _AddressIndex:
        """Return the addresses that are in conflict in a parent of a commit, but not in itself."""
        if commit not in self._resolved_by_commit:
            parents = self.objects.commit(commit).parents
            before = {address for parent in parents for address in self._sides_by_address(parent)}
            resolved = before - self._sides_by_address(commit).keys()
            self._resolved_by_commit[commit] = _AddressIndex(resolved)
        return self._resolved_by_commit[commit]

    def _sides_by_address(self, commit: Oid) -> dict[bytes, Sequence[ConflictSide]]:
        if commit not in self._sides_by_commit:
            path = ConflictName(self.file.path_in(commit)).path
            stored = file_at(self.objects, self.objects.commit(commit).tree, path)
            file = load_conflict_file(self.objects, path, stored.oid) if stored else None
            hunks = file.hunks if file else []
            self._sides_by_commit[commit] = {hunk.address: hunk.sides for hunk in hunks}
        return self._sides_by_commit[commit]

    def first_with(self, address: bytes, value: SideValue, source: Source) -> Oid | None:
        """Go back while a commit has this value, up to the merge base, and return the last one."""
        if value is ABSENT:
            return None
        first = None
        commits = source.commits
        while same := [oid for oid in commits if equal_values(self.value(oid, address), value)]:
            first = same[0]
            commits = () if first in source.shared else self.objects.commit(first).parents
        return first

    def earlier_values(self, commit: Oid, address: bytes, *, since: Oid) -> Iterator[SideValue]:
        """Yield the values that were edited into that of a commit, back to the clock of `since`.

        At a merge, follow the parent whose value it shows, and stop if there is none.
        """
        while self.objects.commit(commit).clock > self.objects.commit(since).clock:
            parents = list(self.objects.commit(commit).parents)
            if len(parents) > 1:
                shown = self.value(commit, address)
                parents = [oid for oid in parents if equal_values(self.value(oid, address), shown)]
            if not parents:
                return
            commit = parents[0]
            yield self.value(commit, address)

    def _items(self, commit: Oid, address: bytes) -> Counter[str]:
        """Count the items of a list by their canonical text, once for all conflicts in it."""
        key = self.file.blob(commit), address
        if key not in self._items_by_list:
            value = self.value(commit, address)
            items = value if isinstance(value, list) else []
            self._items_by_list[key] = Counter(map(canonical_text, items))
        return self._items_by_list[key]

    def value(self, commit: Oid, address: bytes) -> SideValue:
        """Return what a commit has at an address."""
        blob = self.file.blob(commit)
        if blob is None:
            return ABSENT
        if blob not in self._values_by_blob:
            document = Addresses(self._parse(blob))
            self._values_by_blob[blob] = {
                text: document.locate(steps).value for text, steps in self._addresses.items()
            }
        return self._values_by_blob[blob][address]

    def _parse(self, blob: Oid) -> SideValue:
        """Return the value of a version, or ABSENT. Most of its text is like that of the last."""
        content = self.objects.blob_up_to(blob, MAX_MERGE_BYTES)
        document = parse_if_valid(
            self._path, content, self._format, like=self._last_parsed, parsed=self._parsed
        )
        if document is None:
            return ABSENT
        self._last_parsed = document
        return document.value


class _AddressIndex:
    """Finds overlapping addresses without comparing all pairs."""

    def __init__(self, addresses: Iterable[bytes]) -> None:
        self._at: dict[_Keys, list[bytes]] = defaultdict(list)
        self._below: dict[_Keys, list[bytes]] = defaultdict(list)
        for address in addresses:
            keys = _keys_of(address)
            self._at[keys].append(address)
            for depth in range(len(keys)):
                self._below[keys[:depth]].append(address)

    def overlapping(self, address: bytes) -> Iterator[bytes]:
        """Yield the addresses that may lead to this value, into it, or to a value around it."""
        keys = _keys_of(address)
        yield from self._below[keys]
        for depth in range(len(keys) + 1):
            yield from self._at[keys[:depth]]


def _keys_of(address: bytes) -> _Keys:
    """Return the keys of an address. A hunk of lines has none, so it overlaps every value."""
    steps = decode_value(address) if address else []
    return tuple(step if isinstance(step, str) else None for step in steps)


def _list_around(address: bytes) -> bytes | None:
    """Return the address of the list, if an address leads to one of its items."""
    steps = decode_value(address)
    return encode_value(steps[:-1]) if steps and isinstance(steps[-1], dict) else None
