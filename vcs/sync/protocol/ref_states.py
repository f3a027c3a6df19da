"""The states of branches and tags in a message; see docs/formats/wire.md."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import chain, islice

from pyvcs.errors import InvalidObject, RemoteProtocolError, Usage
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.refs.ref import MAX_DELETED, Ref, check_ref_name
from pyvcs.sync.protocol.frames import FieldReader, FieldWriter
from pyvcs.sync.protocol.ref_digest import BRANCH, TAG, NamedRef

MAX_HEADS = 4096
"""The most heads of one ref in a message. A ref with more heads is split."""

MAX_MESSAGE_BYTES = 1024 * 1024
"""Messages with refs have up to a quarter of this, but a single ref may take all of it."""

_SORTS = (BRANCH, TAG)
_ENTRY_BYTES = OID_BYTES + 4


def write_ref_states(refs: Sequence[NamedRef], out: FieldWriter) -> None:
    """Write refs one after another."""
    for sort, name, ref in refs:
        out.u8(_SORTS.index(sort))
        out.text(name)
        for epochs in (ref.heads, ref.deleted):
            out.u16(len(epochs))
            for oid in sorted(epochs):
                out.raw(oid)
                out.u32(epochs[oid])


def read_ref_states(body: FieldReader) -> tuple[NamedRef, ...]:
    """Read the refs of a message. Raises InvalidObject for a bad name, else RemoteProtocolError."""
    refs: list[NamedRef] = []
    while not body.is_at_end:
        refs.append(_read_ref(body))
    return tuple(refs)


def in_messages(refs: Iterable[NamedRef]) -> Iterator[tuple[NamedRef, ...]]:
    """Group refs so that each group fits into one message."""
    row: list[NamedRef] = []
    size = 0
    for named in chain.from_iterable(map(_parts, refs)):
        weight = 300 + _ENTRY_BYTES * (len(named.ref.heads) + len(named.ref.deleted))
        if row and size + weight > MAX_MESSAGE_BYTES // 4:
            yield tuple(row)
            row, size = [], 0
        row.append(named)
        size += weight
    if row:
        yield tuple(row)


def _parts(named: NamedRef) -> Iterator[NamedRef]:
    """Split a ref with too many heads. Joining the parts restores it."""
    heads = iter(named.ref.heads.items())
    yield named._replace(ref=replace(named.ref, heads=dict(islice(heads, MAX_HEADS))))
    while more := dict(islice(heads, MAX_HEADS)):
        yield named._replace(ref=Ref(more))


def _read_ref(body: FieldReader) -> NamedRef:
    sort = body.u8()
    if sort >= len(_SORTS):
        raise RemoteProtocolError(f"the other side sent a ref of the unknown sort {sort}")
    name = _checked_name(body.text())
    heads = _read_epochs(body, MAX_HEADS)
    return NamedRef(_SORTS[sort], name, Ref(heads, _read_epochs(body, MAX_DELETED)))


def _read_epochs(body: FieldReader, most: int) -> dict[Oid, int]:
    return {Oid(body.raw(OID_BYTES)): body.u32() for _ in range(body.count(most, _ENTRY_BYTES))}


def _checked_name(name: str) -> str:
    try:
        return check_ref_name(name)
    except Usage as error:
        raise InvalidObject(f"the other side sent a ref with a bad name: {error.message}") from None
