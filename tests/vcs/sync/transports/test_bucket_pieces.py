"""Parts are cut into pieces, and joined again."""

from __future__ import annotations

import random
from io import BytesIO

import pytest

from pyvcs.objects import codec
from pyvcs.objects.packs.block import encode_block
from pyvcs.objects.packs.pack import MAGIC
from pyvcs.objects.packs.pack_index import PackIndex
from pyvcs.objects.tree import Tree
from pyvcs.sync.protocol.blocks import Bases, thin_block
from pyvcs.sync.transports import bucket_pieces
from pyvcs.sync.transports.bucket_pieces import MARK, blocks_in, cut, oids_by_block


def drawn_blocks(rng: random.Random) -> list[bytes]:
    """Return blocks of files, of other objects, of both, and compressed after others."""
    blocks = []
    for _ in range(40):
        files = [
            codec.encode(rng.randbytes(rng.randrange(300))) for _ in range(rng.randrange(1, 4))
        ]
        tree = codec.encode(Tree.of([]))
        content = b"".join(rng.choice([files, files, [tree], [*files, tree]]))
        bases = Bases(numbers=(0,))
        is_thin = rng.randrange(4) == 0
        blocks.append(
            thin_block(len(content), bases, content) if is_thin else encode_block(content)
        )
    return blocks


@pytest.mark.parametrize("seed", range(20))
def test_joined_pieces_are_the_blocks_that_were_cut(
    seed: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(bucket_pieces, "SMALL_BYTES", 1000)
    monkeypatch.setattr(bucket_pieces, "PIECE_BYTES", 2000)
    blocks = drawn_blocks(random.Random(seed))
    pieces = list(cut(blocks))
    *files, index = (piece for piece, is_for_files in pieces if is_for_files)
    in_files = [block for piece in files for block in blocks_in(BytesIO(piece))]
    waiting = iter(in_files)
    others = [piece for piece, is_for_files in pieces if not is_for_files]
    history = [block for piece in others for block in blocks_in(BytesIO(piece))]
    assert [next(waiting) if block == MARK else block for block in history] == blocks
    assert list(waiting) == []
    found = PackIndex(MAGIC + index, "files")
    assert len(list(oids_by_block(found))) == len(in_files)


def test_a_small_part_is_one_piece() -> None:
    blocks = drawn_blocks(random.Random(0))
    assert list(cut(blocks)) == [(b"".join(blocks), False)]
