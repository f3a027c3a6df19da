"""People with repositories on a disk, for tests of what they do."""

import os
from pathlib import Path

from pyvcs.identity import Identity
from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import switch
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.merge.branches import merge
from pyvcs.operations.steps.heads import with_heads
from pyvcs.refs.ref import Position
from pyvcs.replica import Replica
from pyvcs.transaction import transaction

ADA = Identity("Ada", "ada@example.org")

Files = dict[str, str | bytes | None]
"""Contents by path; None removes a file."""


def new_repository(folder: Path) -> Replica:
    """A repository with an empty working tree."""
    folder.mkdir(parents=True, exist_ok=True)
    return Replica.init(os.fspath(folder))


def write(folder: Path, files: Files) -> None:
    """Write files into a working tree."""
    for name, content in files.items():
        path = folder / name
        if content is None:
            path.unlink()
            continue
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content.encode() if isinstance(content, str) else content)


def commit(replica: Replica, files: Files, message: str = "edit") -> Oid:
    """Write files into the working tree of a repository and commit them."""
    write(root_of(replica), files)
    replica.arrivals().forget([os.fsencode(name) for name in files])  # They are meant as they are.
    return commit_worktree(replica, message, author=ADA)


def merged_branches(folder: Path, base: Files, ours: Files, theirs: Files) -> Replica:
    """A repository into whose main the branch topic was just merged; `keep` is a file of all."""
    replica = new_repository(folder)
    commit(replica, {"keep": "x\n", **base}, "base")
    switch(replica, "topic", create=True)
    commit(replica, theirs, "theirs")
    switch(replica, "main")
    commit(replica, ours, "ours")
    merge(replica, "topic")
    return replica


def merge_automatically(folder: Path, *others: str) -> None:
    """Give the current branch the heads of other branches, as if a sync had brought them."""
    with Replica.open(folder) as replica, transaction(replica, "sync") as tx:
        branch = tx.refs.position.branch
        assert branch is not None
        heads = {oid for name in (branch, *others) for oid in tx.refs.branch(name).oids}
        moved = with_heads(replica, tx.refs, branch, heads)
        tx.move_head(moved, Position(branch, moved.tips[branch]), "sync")


def root_of(replica: Replica) -> Path:
    """The folder of a repository's working tree."""
    assert replica.location is not None
    assert replica.location.root is not None
    return Path(os.fsdecode(replica.location.root))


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
