"""Packs: many objects in one file. Start with pack.py; the format is in docs/formats/pack.md.

    pack.py         PackWriter and PackReader; a ChunkList names the chunks of a large blob
    block.py        compresses several objects together, as one block
    pack_index.py   PackIndex, at the end of the file, has a PackEntry for each oid

A read finds the entry in the index, decompresses its block or takes it from the BlockCache, and
cuts out the object. A published pack never changes. objects/store/ decides what goes into it.

Why not compress each object by itself? Most objects are small, and much like another version of
the same file. In a shared block, zstd finds these repetitions, so we need no format for deltas.
Tests: tests/objects/packs/.
"""
