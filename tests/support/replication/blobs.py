"""Name a blob by its content, and look for bytes in the packs of a replica."""

from pyvcs.objects import codec
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica


def oid_of_blob(content: bytes) -> Oid:
    """The oid of a file with this content."""
    return codec.oid_of(codec.encode(content))


def has_bytes(repository: Replica, text: bytes) -> bool:
    """Whether any block of any pack contains a text."""
    store = repository.store
    store.refresh()
    return any(
        text in pack.block(block, store.block_cache)
        for pack in store.packs.values()
        for block in {entry.block for _, entry in pack.index.items()}
    )
