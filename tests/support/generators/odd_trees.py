"""Trees whose names and oids mislead a reader that starts in the middle of their bytes."""

from random import Random

from hypothesis import strategies as st

from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.objects.tree import MAX_NAME_BYTES, Tree, TreeEntry, folded

_NAME_PARTS = [
    *(b"a", b"A", b"a.", b"a-", b"a0", b"b\n"),  # Git would sort a folder `a` among these.
    *(b" ", b"f", b"f a", b"t a", b"x ", b"tree 1"),  # These look like modes and headers.
    *(letter.encode() for letter in ("\u00e9", "e\u0301", "\u00c9", "\u65e5")),
    *(b"\x01", b"\xff", b"n" * 28, b"y" * 99),
]
_LONG_NAMES = [b"a" * 500, b"f " * 1300, b"n" * MAX_NAME_BYTES]
_OID_PATTERNS = [b"\0", b"f a\0", b" a\0t", b"\0f a", b"f ", b"\n"]


def odd_name(random: Random) -> bytes:
    """Return a valid name. Many are the start or the end of others, or differ only in case."""
    if random.random() < 0.01:
        return random.choice(_LONG_NAMES)
    return b"".join(random.choices(_NAME_PARTS, k=random.randint(1, 3)))


def odd_entry(random: Random, name: bytes, *, nul_rate: float = 0.5) -> TreeEntry:
    """Return an entry whose oid may have NULs anywhere, or look like entries."""
    oid = bytearray(random.randbytes(OID_BYTES))
    if random.random() < nul_rate:
        if random.random() < 0.5:
            oid = bytearray(random.choice(_OID_PATTERNS) * OID_BYTES)[:OID_BYTES]
        oid[random.choice([0, OID_BYTES - 1, random.randrange(OID_BYTES)])] = 0
    return TreeEntry(name, random.choice(list(Mode)), Oid(bytes(oid)))


def _tree(random: Random, size: int, nul_rate: float) -> Tree:
    names = {folded(name): name for name in (odd_name(random) for _ in range(size))}
    return Tree.of(odd_entry(random, name, nul_rate=nul_rate) for name in names.values())


seeded = st.integers(0, 2**32).map(Random)
"""Hypothesis draws only a seed, because a tree must have hundreds of entries to be bisected."""

odd_trees = st.builds(
    _tree, seeded, st.sampled_from([600, 150, 20, 2, 0]), st.sampled_from([0.5, 1.0, 0.9, 0.0])
)


@st.composite
def changes_of(draw: st.DrawFn, tree: Tree) -> dict[bytes, TreeEntry | None]:
    """Draw new entries by name, or None to remove one. New names may clash with others."""
    random = draw(seeded)
    old = [entry.name for entry in tree]
    names = random.sample(old, min(len(old), draw(st.sampled_from([1, 3, 40, 600, 0]))))
    if draw(st.booleans()):
        names += old[:1] + old[-1:]
    names += [odd_name(random) for _ in range(draw(st.integers(0, 4)))]
    return {name: odd_entry(random, name) if random.random() < 0.7 else None for name in names}


def changed(tree: Tree, changes: dict[bytes, TreeEntry | None]) -> Tree:
    """Return a tree with changes, made of values. Raises InvalidObject if names clash."""
    by_name = {entry.name: entry for entry in tree} | changes
    return Tree.of(entry for entry in by_name.values() if entry is not None)
