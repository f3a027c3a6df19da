"""Packs for git: it reads every object as it was, whichever way the next version differs."""

from __future__ import annotations

import os
import random
from pathlib import Path
from tempfile import TemporaryFile

import pytest
from git_histories import GitHistory
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.git.git_pack import PackStream, delta
from pyvcs.git.import_history import import_git
from pyvcs.git.run_git import GitRepository
from pyvcs.objects.errors import InvalidObject
from pyvcs.objects.tree import MAX_DEPTH
from pyvcs.repository import Repository


def applied(base: bytes, changes: bytes) -> bytes:
    """Apply a delta, as gitformat-pack(5) describes it."""
    rest, result = iter(changes), bytearray()

    def size() -> int:
        groups = [next(rest)]
        while groups[-1] & 0x80:
            groups.append(next(rest))
        return sum((group & 0x7F) << 7 * place for place, group in enumerate(groups))

    assert size() == len(base)
    length = size()
    for first in rest:
        if first & 0x80:
            numbers = [next(rest) if first >> bit & 1 else 0 for bit in range(7)]
            at = int.from_bytes(numbers[:4], "little")
            result += base[at : at + (int.from_bytes(numbers[4:], "little") or 0x10000)]
        else:
            result += bytes(next(rest) for _ in range(first))
    assert len(result) == length
    return bytes(result)


WORDS = st.lists(st.sampled_from([b"a", b"\n", b"0123456789" * 20, bytes(300), b"xyz" * 50]))


@given(WORDS, WORDS)
def test_a_delta_gives_back_the_content(base: list[bytes], content: list[bytes]) -> None:
    ours, theirs = b"".join(base), b"".join(content)
    assert applied(ours, delta(ours, theirs)) == theirs


def test_git_reads_every_version(tmp_path: Path) -> None:
    rng = random.Random(1)
    text = rng.randbytes(0x10000)
    versions = [b"", text, text + b"end", b"begin" + text, text[300:], bytes(20_000_000), b""]
    for _ in range(120):  # more than git's longest chain of deltas
        at = rng.randrange(len(text))
        text = text[:at] + rng.randbytes(rng.randrange(90)) + text[at + rng.randrange(90) :]
        versions.append(text)
    git = GitRepository.init(os.fspath(tmp_path / "git"))
    with TemporaryFile() as file:
        pack = PackStream(file)
        names = [pack.add_file(len(each), [each], b"/a") for each in versions]
        pack.finish()
        assert os.fstat(file.fileno()).st_size < 8 * len(text)
        git.add_pack(pack)
    found = zip(names, versions, strict=True)
    with git.objects() as objects:
        assert all(objects.read(name, "blob") == each for name, each in found)


def test_folders_without_end_are_refused(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    with TemporaryFile() as file:
        pack, body = PackStream(file), b""
        for _ in range(MAX_DEPTH + 1):
            tree = pack.add("tree", body)
            body = b"40000 d\0" + bytes.fromhex(tree)
        pack.finish()
        GitRepository(os.fspath(git.folder)).add_pack(pack)
    git.branch("deep", git.raw_commit(tree, []))
    with pytest.raises(InvalidObject, match="folders deep"):
        import_git(Repository.in_memory()._replica, GitRepository(os.fspath(git.folder)))
