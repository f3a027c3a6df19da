"""Cache the mapping between git hashes and our commit ids (oids).

Idea.        An imported commit has a field with its git hash. Any peer can write that field, so it
             is only a *claim*. A pack never changes, so each pack gets a sorted table of its claims
             when it is first searched. This works however the commits got there: by a sync, or by
             an import, even one that was killed. The hashes that this machine has computed are in
             separate tables, and git_hashes.py trusts only those.
Cost.        A lookup takes one binary search for each pack. The commits of a pack are read only
             once, to build its table.
Result.      All tables are caches. Each has sorted rows of a hash and an oid, and a checksum
             follows.
"""

import re
from bisect import bisect_left
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from itertools import takewhile

from blake3 import blake3

from pyvcs.objects.backends.base import Backend, overwrite
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.objects.packs.pack import PackReader
from pyvcs.objects.packs.pack_index import CODES
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import PACK_PREFIX, PACK_SUFFIX

FIELD = "git"
"""The extra field of an imported commit that contains its git hash."""

HASHES_KEY, IDS_PREFIX = "git-hashes", "git-ids/"

_SHA_BYTES = 20
_ROW_BYTES = _SHA_BYTES + OID_BYTES
_CHECKSUM_BYTES = 8


class GitIds:
    """The git hashes of the commits in a store, including commits that no ref reaches."""

    def __init__(self, store: ObjectStore) -> None:
        self._store = store
        self._new: dict[Oid, str] = {}

    def candidates(self, digits: str) -> Iterator[Oid]:
        """Yield the commits whose claimed or computed hashes begin with these hex digits."""
        for table in (*self._claimed, self._computed.by_sha):
            for row in table.starting_with(digits):
                if self._store.has(oid := Oid(row[_SHA_BYTES:])):
                    yield oid

    def has_any(self) -> bool:
        """Return whether any commit came from git, or has had its hash computed here."""
        return any(self.candidates(""))

    def computed(self, oid: Oid) -> str | None:
        """Return the hash of a commit, if it was computed here."""
        return self._new.get(oid) or self._computed.sha_of(oid)

    def add(self, oid: Oid, sha: str) -> None:
        """Note the computed hash of a commit. `candidates` sees it after `save`."""
        if self.computed(oid) != sha:
            self._new[oid] = sha

    def save(self) -> None:
        """Save what `add` has noted."""
        if not self._new:
            return
        by_sha = self._computed.by_sha
        by_oid = self._computed.by_oid
        outdated = {row for oid in self._new for row in by_oid.starting_with(oid.hex())}
        if outdated:
            by_oid = by_oid.without_rows(outdated)
            by_sha = by_sha.without_rows({row[OID_BYTES:] + row[:OID_BYTES] for row in outdated})
        pairs = [(bytes.fromhex(sha), oid) for oid, sha in self._new.items()]
        by_sha = by_sha.with_rows(sha + oid for sha, oid in pairs)
        by_oid = by_oid.with_rows(oid + sha for sha, oid in pairs)
        self._computed = _Pairs(by_sha, by_oid)  # even if the disk is read-only
        self._new = {}
        if not self._store.backend.is_foreign:
            overwrite(self._store.backend, HASHES_KEY, _with_checksum(by_sha.rows + by_oid.rows))

    @cached_property
    def _claimed(self) -> list[_Table]:
        return index_packs(self._store)

    @cached_property
    def _computed(self) -> _Pairs:
        if self._store.backend.is_foreign:  # Its owner could have written anything there.
            return _Pairs(_Table(b""), _Table(b""))
        rows = _read(self._store.backend, HASHES_KEY) or b""
        middle = len(rows) // 2
        return _Pairs(by_sha=_Table(rows[:middle]), by_oid=_Table(rows[middle:]))


@dataclass(frozen=True, slots=True)
class _Table:
    """Sorted rows of the same length. Each has a hash and an oid."""

    rows: bytes = b""

    def starting_with(self, digits: str) -> Iterator[bytes]:
        """Yield the rows that begin with these hex digits."""
        first = self._find(bytes.fromhex(digits + "0" * (len(digits) % 2)))
        rows = map(self._row, range(first, len(self.rows), _ROW_BYTES))
        return takewhile(lambda row: row.hex().startswith(digits), rows)

    def first_from(self, key: bytes) -> bytes:
        """Return the first row that is not less than `key`, or b"" if there is none."""
        return self._row(self._find(key))

    def with_rows(self, new: Iterable[bytes]) -> _Table:
        """Return the table with more rows."""
        parts, done = [], 0
        for row in sorted(new):
            at = self._find(row)
            parts += [self.rows[done:at], row]
            done = at
        return _Table(b"".join([*parts, self.rows[done:]]))

    def without_rows(self, unwanted: set[bytes]) -> _Table:
        """Return the table without some rows."""
        rows = map(self._row, range(0, len(self.rows), _ROW_BYTES))
        return _Table(b"".join(row for row in rows if row not in unwanted))

    def _find(self, key: bytes) -> int:
        """Return the offset of the first row that is not less than `key`."""
        return bisect_left(range(0, len(self.rows), _ROW_BYTES), key, key=self._row) * _ROW_BYTES

    def _row(self, offset: int) -> bytes:
        return self.rows[offset : offset + _ROW_BYTES]


@dataclass(frozen=True, slots=True)
class _Pairs:
    """The same pairs twice: in rows that start with the hash, and rows that start with the oid."""

    by_sha: _Table
    by_oid: _Table

    def sha_of(self, oid: Oid) -> str | None:
        """Return the hash of a commit, or None."""
        row = self.by_oid.first_from(oid)
        return row[OID_BYTES:].hex() if row.startswith(oid) else None


def index_packs(store: ObjectStore) -> list[_Table]:
    """Return the table of each pack. Save those that were missing, and remove outdated ones."""
    backend, tables = store.backend, {}
    for pack in list(store.packs.values()):
        key = IDS_PREFIX + pack.key.removeprefix(PACK_PREFIX).removesuffix(PACK_SUFFIX)
        rows = _read(backend, key)
        if rows is None:
            rows = b"".join(sorted(_rows_of(store, pack)))
            with suppress(OSError, ValueError):  # a read-only or full disk; another process
                backend.append(key, _with_checksum(rows), at=0, durable=False)
        tables[key] = _Table(rows)
    with suppress(OSError):
        for key in set(backend.keys(IDS_PREFIX)).difference(tables):
            backend.delete(key)
    return list(tables.values())


def _rows_of(store: ObjectStore, pack: PackReader) -> Iterator[bytes]:
    """Yield hash and oid of each imported commit in a pack. Each block is read once."""
    field = re.compile(rb"\n%s ([0-9a-f]{40})\n" % FIELD.encode())
    commit_code = CODES[Kind.COMMIT]
    commits: list[tuple[int, bytes]] = []
    for oids, entries in pack.index.table():
        rows = zip(oids, entries, strict=True)
        # Field 0 of an index entry is the block of the object, and field 3 is its kind.
        commits += [(entry[0], oid) for oid, entry in rows if entry[3] == commit_code]
    for _, oid in sorted(commits):
        canonical = store.canonical(Oid(oid))
        if match := field.search(canonical, 0, canonical.find(b"\n\n") + 1):
            yield bytes.fromhex(match[1].decode()) + oid


def _with_checksum(rows: bytes) -> bytes:
    return rows + blake3(rows).digest(_CHECKSUM_BYTES)


def _read(backend: Backend, key: str) -> bytes | None:
    """Return the rows under a key, or None if they are missing or damaged."""
    content = backend.read(key) or b""
    rows = content[:-_CHECKSUM_BYTES]
    return rows if blake3(rows).digest(_CHECKSUM_BYTES) == content[-_CHECKSUM_BYTES:] else None
