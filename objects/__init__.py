"""Stored objects and their oids. Start with codec.py, then read store/.

An object is a blob (plain bytes), a Tree, a Commit or a Tag. codec.py encodes it to its canonical
bytes, and their hash is its Oid. docs/formats/objects.md describes these bytes.

    graph/      parents and ancestors, without reading the commits
    store/      objects by oid
    packs/      many objects in one compressed file
    backends/   bytes by key, in a directory or in memory

clock.py orders the events of replicas.

Why isn't it enough that received bytes can be decoded? If a tree had two encodings, it would have
two oids, and replicas with the same files would disagree. So only canonical bytes are accepted.
That also lets partial_decode.py search stored trees and commits without decoding them.
Tests: tests/objects/.
"""
