"""`pyvcs cat`."""

from __future__ import annotations

import os

from pyvcs.cli.parser.command import argument, command
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import write, write_bytes
from pyvcs.objects.errors import PathUnknown, RevisionUnknown
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.repository import Repository
from pyvcs.worktree.path_text import quoted_path


@command("cat")
@argument("what", metavar="REV:PATH|OID", completes="revisions")
def cat(session: Session, what: str) -> None:
    """Print a file or an object as it is stored.

    For a folder, print the names in it.

    \b
    Example:
      pyvcs cat HEAD~1:package.json
    """
    print_stored(session, what)


def names_a_file(word: str) -> bool:
    """Return whether a word is REV:PATH, not a revision like `:/text`."""
    return ":" in word and not word.startswith(":/")


def print_stored(session: Session, what: str) -> None:
    """Print the file at REV:PATH, or the object that a revision or an oid names."""
    repository = session.repository
    if names_a_file(what):
        _print(repository, oid_at(session, what))
        return
    try:
        _print(repository, repository.store.one_by_prefix(what) or repository.resolve(what))
    except RevisionUnknown as error:
        error.hint = f"to print a file, name a commit, too: `pyvcs cat HEAD:./{what}`"
        raise


def oid_at(session: Session, what: str) -> Oid:
    """Return the oid of the file or folder at REV:PATH.

    PATH is relative to the root, or with `./` to the current folder, as in git. Raises PathUnknown
    or RevisionUnknown.
    """
    repository = session.repository
    revision, _, path = what.partition(":")
    is_typed_here = path.startswith(("./", "../"))
    where = session.path(path) if is_typed_here else os.fsencode(path.strip("/"))
    tree = repository.store.commit(repository.resolve(revision)).tree
    entry = entry_at(repository.store, tree, where)
    if entry is None:
        raise PathUnknown(
            f"{quoted_path(where)} does not exist in {revision or 'HEAD'}",
            hint=f"`{revision}:./PATH` starts at the current folder, `{revision}:PATH` at the top",
        )
    return entry.oid


def _print(repository: Repository, oid: Oid) -> None:
    store = repository.store
    kind = store.kind(oid)
    if kind is Kind.BLOB:
        for piece in store.blob_stream(oid):
            write_bytes(piece)
    elif kind is Kind.TREE:
        for entry in store.tree(oid):
            write(quoted_path(entry.name) + ("/" if entry.mode is Mode.TREE else ""))
    else:
        write_bytes(store.canonical(oid).partition(b"\0")[2])
