"""`pyvcs cat`, and the syntax REV:PATH, which `show` and `rev-parse` also accept."""

import os
import re

import click

from pyvcs.cli.output import write_bytes
from pyvcs.cli.session import Session
from pyvcs.errors import PathUnknown, RevisionUnknown
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.damage import reading_file
from pyvcs.paths.path_text import quoted_path
from pyvcs.paths.tree_paths import shell_word
from pyvcs.queries.commit_files import cat, find_entry

_TIME_OF_DAY = r"\d{4}-\d\d-\d\d[T ]\d\d(:\d\d){1,2}([+-]\d\d:\d\d)?"
_UP_TO_A_TIME = re.compile(r"[^:]*@(\{[^}]*\}|" + _TIME_OF_DAY + r"(?=[Z:~^+-]|$))")


@click.command("cat")
@click.argument("what", metavar="REV:PATH|OID")
@click.pass_obj
def cat_command(session: Session, what: str) -> None:
    """Print a file or an object as it is stored.

    For a folder, print the names in it.

    \b
    Example:
      pyvcs cat HEAD~1:package.json
    """
    print_stored(session, what)


def names_a_file(word: str) -> bool:
    """Return whether a word is REV:PATH, not a revision like `:/text`."""
    return _colon_before_path(word) >= 0 and not word.startswith(":/")


def _colon_before_path(word: str) -> int:
    """Return the index of the colon in REV:PATH, or -1. A time after `@` may have colons, too."""
    time = _UP_TO_A_TIME.match(word)
    return word.find(":", time.end() if time else 0)


def print_stored(session: Session, what: str) -> None:
    """Print the file at REV:PATH, or the object that a revision or an oid names."""
    name = oid_at(session, what) if names_a_file(what) else what
    try:
        with reading_file(os.fsencode(what)):
            write_bytes(cat(session.replica, name))
    except RevisionUnknown as error:
        command = f"pyvcs cat {shell_word(f'HEAD:./{what}')}"
        error.set_hint(f"to print a file, name a commit, too: `{command}`")
        raise


def oid_at(session: Session, what: str) -> Oid:
    """Return the oid of the file or folder at REV:PATH.

    PATH is relative to the root, or with `./` to the current folder, as in git. Without REV, it is
    the staged file. Raises PathUnknown or RevisionUnknown.
    """
    replica = session.replica
    colon = _colon_before_path(what)
    revision, path = what[:colon], what[colon + 1 :]
    is_typed_here = path.startswith(("./", "../"))
    where = session.path(path) if is_typed_here else os.fsencode(path.strip("/"))
    entry = find_entry(replica, revision or replica.refs.index or "HEAD", where)
    if entry is None:
        raise PathUnknown(
            f"{quoted_path(where)} does not exist in {revision or 'the staging area'}",
            hint=f"`{revision}:./PATH` starts at the current folder, `{revision}:PATH` at the top",
        )
    return entry.oid
