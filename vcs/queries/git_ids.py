"""Find commits by their git hashes: imported commits, and exported ones."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from pyvcs.errors import Ambiguous
from pyvcs.objects.backends.base import overwrite
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.objects.packs.pack_index import CODES
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import MIN_PREFIX_DIGITS
from pyvcs.replica import Replica

FIELD = "git"
"""The extra field of an imported commit that contains its git hash."""

NAMES_KEY = "git-names"
_SHA_BYTES = 20


def read_exported(replica: Replica) -> dict[Oid, str]:
    """Return the cached git hashes of exported commits."""
    content = replica.backend.read(NAMES_KEY) or b""
    step = OID_BYTES + _SHA_BYTES
    whole = len(content) - len(content) % step
    rows = (content[at : at + step] for at in range(0, whole, step))
    return {Oid(row[:OID_BYTES]): row[OID_BYTES:].hex() for row in rows}


def save_exported(replica: Replica, exported: Mapping[Oid, str]) -> None:
    """Cache the git hashes of exported commits."""
    if exported:
        rows = (oid + bytes.fromhex(sha) for oid, sha in sorted(exported.items()))
        overwrite(replica.backend, NAMES_KEY, b"".join(rows))


def commit_by_git_id(replica: Replica, prefix: str) -> Oid | None:
    """Return the commit whose git hash begins with these hex digits (four or more), or None.

    Reads all commits. Raises Ambiguous if several match.
    """
    digits = prefix.lower()
    if len(digits) < MIN_PREFIX_DIGITS or set(digits) - set("0123456789abcdef"):
        return None
    known = known_commits(replica)
    found = [sha for sha in known if sha.startswith(digits)]
    if len(found) > 1:
        raise Ambiguous(f"{prefix} matches {len(found)} git commits: {', '.join(found)}")
    return known[found[0]] if found else None


def known_commits(replica: Replica) -> dict[str, Oid]:
    """Return all imported and exported commits by git hash.

    Includes commits that no ref reaches, because an interrupted import leaves complete ones.
    """
    exported = read_exported(replica)
    known: dict[str, Oid] = {}
    for oid in _commits(replica.store):
        sha = exported.get(oid) or _id_in(replica.store.canonical(oid))
        if sha is not None:
            known[sha] = oid
    return known


def _id_in(canonical: bytes) -> str | None:
    """Return the git hash in the bytes of a commit, or None if it did not come from git."""
    begin = canonical.find(b"\n%s " % FIELD.encode(), 0, canonical.index(b"\n\n"))
    value = canonical[begin + len(FIELD) + 2 :].partition(b"\n")[0]
    return None if begin < 0 else value.decode("ascii", "replace")


def _commits(store: ObjectStore) -> Iterator[Oid]:
    """Yield all commits in pack order, so that each block is read once."""
    commit = CODES[Kind.COMMIT]
    for pack in list(store.packs.values()):
        found: list[tuple[int, int, bytes]] = []
        for oids, places in pack.index.table():
            rows = zip(oids, places, strict=False)
            found += [(place[0], place[1], oid) for oid, place in rows if place[3] == commit]
        for _, _, oid in sorted(found):
            yield Oid(oid)
