"""People with repositories on a disk, for tests of what they do."""

from __future__ import annotations

import os
from pathlib import Path

import pyvcs
from pyvcs.objects.commit import Identity
from pyvcs.objects.oid import Oid
from pyvcs.repository import Repository

ADA = Identity("Ada", "ada@example.org")

Files = dict[str, str | bytes | None]
"""Contents by path; None removes a file."""


def new_repository(folder: Path) -> Repository:
    """A repository with an empty working tree."""
    folder.mkdir(parents=True, exist_ok=True)
    return pyvcs.Repository.init(os.fspath(folder))


def write(folder: Path, files: Files) -> None:
    """Write files into a working tree."""
    for name, content in files.items():
        path = folder / name
        if content is None:
            path.unlink()
            continue
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content.encode() if isinstance(content, str) else content)


def commit(repository: Repository, files: Files, message: str = "edit") -> Oid:
    """Write files into the working tree of a repository and commit them."""
    write(root_of(repository), files)
    return repository.commit(message, author=ADA)


def merged_branches(folder: Path, base: Files, ours: Files, theirs: Files) -> Repository:
    """A repository into whose main the branch topic was just merged; `keep` is a file of all."""
    repository = new_repository(folder)
    commit(repository, {"keep": "x\n", **base}, "base")
    repository.switch("topic", create=True)
    commit(repository, theirs, "theirs")
    repository.switch("main")
    commit(repository, ours, "ours")
    repository.merge("topic")
    return repository


def root_of(repository: Repository) -> Path:
    """The folder of a repository's working tree."""
    assert repository._replica.location is not None
    assert repository._replica.location.root is not None
    return Path(os.fsdecode(repository._replica.location.root))


def files_in(folder: Path) -> dict[str, bytes]:
    """Every file in a working tree with its content; symlinks as `-> target`."""
    found: dict[str, bytes] = {}
    for path in sorted(folder.rglob("*")):
        name = path.relative_to(folder).as_posix()
        if name.split("/")[0] == ".pyvcs":
            continue
        if path.is_symlink():
            found[name] = b"-> " + os.fsencode(os.readlink(path))
        elif path.is_file():
            found[name] = path.read_bytes()
    return found
