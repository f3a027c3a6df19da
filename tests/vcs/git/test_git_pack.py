"""Packs for git: it reads every object as it was."""

import os
import random
from pathlib import Path
from tempfile import TemporaryFile

import pytest

from pyvcs.errors import InvalidObject
from pyvcs.git.git_pack import PackStream
from pyvcs.git.run_git import GitRepository
from pyvcs.objects.tree import MAX_DEPTH
from pyvcs.replica import Replica
from support.generators.git_histories import GitHistory
from support.git_exchange import git_at, import_git

pytestmark = pytest.mark.git


@pytest.mark.slow
def test_git_reads_objects_of_every_size(tmp_path: Path) -> None:
    sizes = (0, 1, 15, 16, 2047, 2048, 2**18 - 1, 2**18)
    contents = [random.Random(size).randbytes(size) for size in sizes]
    git = git_at(os.fspath(tmp_path / "git"))
    with TemporaryFile() as file:
        pack = PackStream(file)
        names = [pack.add_stream("blob", len(each), [each[:9], each[9:]]) for each in contents]
        pack.finish()
        git.add_pack(pack)
    with git.objects() as objects:
        assert [objects.read(name, "blob") for name in names] == contents


@pytest.mark.slow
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
        import_git(Replica.in_memory(), GitRepository(os.fspath(git.folder)))
