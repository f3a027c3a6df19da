"""Look up the values that a document had in earlier commits, to find who wrote a side.

Cost.        We parse each version of the document since the side was written; in YAML and TOML,
             only the parts that changed. A binary search would be faster, but it could miss that
             another person changed the value and then restored it. The side would be credited to
             the wrong writer, whose next edit would replace it (see latest_sides.py).
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import takewhile
from typing import NamedTuple

from pyvcs.merge.conflicts.conflict import ConflictSide, Origin
from pyvcs.merge.conflicts.conflict_file import load_conflict_file
from pyvcs.merge.conflicts.names import ConflictName
from pyvcs.merge.conflicts.origins import Look, Source, find_origins, last_change
from pyvcs.merge.conflicts.value_hunks import decode_value, encode_value, leaves_of
from pyvcs.merge.documents.document import Document
from pyvcs.merge.documents.read_document import parse_if_valid
from pyvcs.merge.file_format import MAX_MERGE_BYTES
from pyvcs.merge.json.address import Addresses, IndexedList
from pyvcs.merge.json.aliases import is_review_of_aliases
from pyvcs.merge.json.equality import canonical_text, equal_values
from pyvcs.merge.json.renamed_keys import is_edit_of_renamed_key
from pyvcs.merge.json.value import ABSENT, SideValue, all_values
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.tree.file_history import FileHistory
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import file_at

type _Keys = tuple[str | None, ...]
"""The steps of an address, with None for any item of a list: two steps may describe one item."""


class NewHunk(NamedTuple):
    """A conflict over a value in a data file, before its authors have been looked up.

    `address` locates the value, and `shown` is what the merge wrote there. All fields except `kind`
    are JSON text.
    """

    kind: ConflictKind
    address: bytes
    shown: bytes
    base: bytes
    ours: bytes
    theirs: bytes


class ValueHistory:
    """Reads selected values of a data file in earlier commits, to find out who wrote them.

    `addresses` are the locations of those values in the file. To save time, pass any versions of
    the file that are already parsed as `parsed`.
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
        self._scalars_by_blob: dict[Oid | None, Counter[str]] = {None: Counter()}
        self._sides_by_commit: dict[Oid, dict[bytes, Sequence[ConflictSide]]] = {}
        self._resolved_by_commit: dict[Oid, _AddressIndex] = {}

    def origins(self, question: NewHunk, content: bytes, source: Source) -> tuple[Origin, ...]:
        """Return who last changed a conflicting value, or reordered the conflicting items."""
        objects = self.objects

        def look(commit: Oid) -> object:
            value = self.value(commit, question.address)
            if question.kind is not ConflictKind.ORDER or not isinstance(value, list):
                return encode_value(value)
            items = IndexedList(value)
            steps = {items.index_of(step): step for step in decode_value(question.shown)}
            return [steps[index] for index in range(len(value)) if index in steps]

        def look_in_list(commit: Oid) -> int:
            # A list item without an id is addressed by the value that the merge picked, so the
            # address can't find the other side's item. Count its occurrences in the list instead.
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
            *self._looks_elsewhere(question),
            rough_looks=[file.blob],
            is_doubtful=file.may_be_renamed_in,
        )

    def _looks_elsewhere(self, question: NewHunk) -> list[Look]:
        """Return a look for an edit with another address: that of a renamed key, or of an anchor.

        Like `git log -S`, it counts the disputed values in the whole document.
        """
        base, *sides = map(decode_value, (question.base, question.ours, question.theirs))
        kind = question.kind
        if not (
            is_edit_of_renamed_key(kind, base, sides) or is_review_of_aliases(kind, base, sides)
        ):
            return []
        ours, theirs = map(_count_scalars, sides)
        disputed = {scalar for scalar, _ in ours.items() ^ theirs.items()}

        def look(commit: Oid) -> dict[str, int]:
            counts = self._scalars_in(self.file.blob(commit))
            return {scalar: counts[scalar] for scalar in disputed if counts[scalar]}

        return [look]

    def movers(self, question: NewHunk, source: Source, *, since: Oid) -> tuple[Origin, ...]:
        """Return who has moved an unchanged item within its list, `since` a merge base."""
        address = _list_around(question.address)
        if address is None:
            return ()
        holders = [head for head in source.commits if self.file.blob(head)]
        item = canonical_text(decode_value(question.base))
        # Whoever adds, edits or deletes another item has not moved this one.
        lasting = set(self._items(since, address))
        lasting.intersection_update(*(self._items(head, address) for head in holders))

        def items_above(commit: Oid) -> set[str]:
            above = takewhile(lambda each: each != item, self._items(commit, address))
            return lasting.intersection(above)

        is_doubtful = self.file.may_be_renamed_in
        return find_origins(self.objects, source, holders, items_above, is_doubtful=is_doubtful)

    def editors_of_card(self, move: NewHunk, source: Source) -> tuple[Origin, ...]:
        """Return who has edited a card in its old list, or else who alone has changed the file."""
        card = encode_value(decode_value(move.address)[:-1])
        holders = [head for head in source.commits if self.file.blob(head)]
        return find_origins(
            self.objects,
            source,
            holders,
            lambda commit: encode_value(self.value(commit, card)),
            rough_looks=[self.file.blob],
            is_doubtful=self.file.may_be_renamed_in,
        )

    def versions_of_card(self, card: bytes, move: bytes, source: Source) -> list[Oid]:
        """Return the commits whose versions of a card a source has blended, oldest first.

        `card` and `move` are the addresses of the card and of its list. We only look behind a merge
        while that list is in conflict. Otherwise, the merged card is one undisputed version.
        """

        def look(commit: Oid) -> list[bytes]:
            return [encode_value(self.value(commit, address)) for address in (card, move)]

        changes, seen, waiting = set(), set(source.commits), list(source.commits)
        for oid in waiting:
            parents = self.objects.commit(oid).parents
            is_open = oid not in source.shared and move in self._sides_by_address(oid)
            if is_open and (len(parents) > 1 or look(oid) in map(look, parents)):
                waiting += [parent for parent in parents if parent not in seen]
                seen.update(parents)
                inherited = (leaves_of(self.value(parent, card)) for parent in parents)
                if leaves_of(self.value(oid, card)).difference(*inherited):
                    changes.add(oid)  # Somebody has edited the card while merging.
            else:
                changes.add(last_change(self.objects, oid, look, stop_at=source.shared))
        own = (oid for oid in changes if oid not in source.shared)
        return sorted(own, key=lambda oid: (self.objects.commit(oid).clock, oid))

    def listed_side(self, commit: Oid, address: bytes, content: bytes) -> ConflictSide | None:
        """Look for the value `content` among the sides of a commit's conflict at `address`.

        Returns that side, or None. A match means that the commit's author should not be credited
        with the value: a conflicted cherry-pick, for example, may have put it in the file.
        """
        sides = self._sides_by_address(commit).get(address, ())
        return next((side for side in sides if side.content == content), None)

    def resolves_overlapping(self, commit: Oid, address: bytes) -> bool:
        """Return whether a commit resolved a conflict in a parent or child of a value.

        For the value at /db/ports, that could be a conflict at /db or at /db/ports/http.
        """
        return any(other != address for other in self._resolved_in(commit).overlapping(address))

    def _resolved_in(self, commit: Oid) -> _AddressIndex:
        """Return the locations of the conflicts that a commit's parents have and it doesn't."""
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
        """Return the commit that introduced `value` at `address`, searching back from `source`.

        The search stops at the merge base. Returns None if the value is ABSENT, or if none of the
        source's heads contains it.
        """
        if value is ABSENT:
            return None
        first = None
        commits = source.commits
        while same := [oid for oid in commits if equal_values(self.value(oid, address), value)]:
            first = same[0]
            commits = () if first in source.shared else self.objects.commit(first).parents
        return first

    def earlier_values(self, commit: Oid, address: bytes, *, since: Oid) -> Iterator[SideValue]:
        """Yield the value at `address` in the ancestors of `commit`, newest first.

        The walk ends with the first ancestor that is no newer than the commit `since`. At a merge,
        it follows the parent that has the same value as the merge, and stops if there is none.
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
        """Count how often each item occurs in the list at `address`. The result is cached."""
        key = self.file.blob(commit), address
        if key not in self._items_by_list:
            value = self.value(commit, address)
            items = value if isinstance(value, list) else []
            self._items_by_list[key] = Counter(map(canonical_text, items))
        return self._items_by_list[key]

    def _scalars_in(self, blob: Oid | None) -> Counter[str]:
        if blob and blob not in self._scalars_by_blob:
            self._scalars_by_blob[blob] = _count_scalars(self._parse(blob))
        return self._scalars_by_blob[blob]

    def value(self, commit: Oid, address: bytes) -> SideValue:
        """Return the value at `address` in a commit's version of the file, or ABSENT."""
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
        """Parse one version of the file, and return its data, or ABSENT if it is invalid.

        Consecutive versions are similar, so the parser reuses what it can of the previous result.
        """
        content = self.objects.blob_up_to(blob, MAX_MERGE_BYTES)
        document = parse_if_valid(
            self._path, content, self._format, like=self._last_parsed, parsed=self._parsed
        )
        if document is None:
            return ABSENT
        self._last_parsed = document
        return document.value


class _AddressIndex:
    """An index of locations in a data file, for quickly finding those that nest in each other."""

    def __init__(self, addresses: Iterable[bytes]) -> None:
        self._at: dict[_Keys, list[bytes]] = defaultdict(list)
        self._below: dict[_Keys, list[bytes]] = defaultdict(list)
        for address in addresses:
            keys = _keys_of(address)
            self._at[keys].append(address)
            for depth in range(len(keys)):
                self._below[keys[:depth]].append(address)

    def overlapping(self, address: bytes) -> Iterator[bytes]:
        """Yield the indexed locations that may equal `address`, contain it, or lie inside it."""
        keys = _keys_of(address)
        yield from self._below[keys]
        for depth in range(len(keys) + 1):
            yield from self._at[keys[:depth]]


def _count_scalars(value: SideValue) -> Counter[str]:
    scalars = (part for part in all_values(value) if not isinstance(part, (dict, list)))
    return Counter(canonical_text(scalar) for scalar in scalars if scalar is not ABSENT)


def _keys_of(address: bytes) -> _Keys:
    """Return the object keys on the path to a value, with None for each step into a list.

    A conflict between lines has no address. It gets the empty path, which covers the whole file.
    """
    steps = decode_value(address) if address else []
    return tuple(step if isinstance(step, str) else None for step in steps)


def _list_around(address: bytes) -> bytes | None:
    """If `address` points to a list item, return the address of the list; otherwise None."""
    steps = decode_value(address)
    return encode_value(steps[:-1]) if steps and isinstance(steps[-1], dict) else None
