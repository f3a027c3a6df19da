"""Say what a filter must make of files and commits, without any code of pyvcs.

A secret, such as `s1201z`, is no token. It follows one, or is in a file that has none. So a filter
changes no token, and all other checks hold across it.

A filter gives each commit a new id. These *forms* of one commit have the same author, replica and
clock, by which the model knows them.
"""

from collections.abc import Collection
from typing import NamedTuple

from pyvcs.identity import Identity
from pyvcs.objects.clock import Clock, ReplicaId
from pyvcs.objects.commit import Commit
from simulation.conflict_files import subject_of
from simulation.contents import File, Files

Origin = tuple[Identity | None, ReplicaId | None, Clock]


class Leak(NamedTuple):
    """A secret that was pasted into any file, or else is in all versions of the file at `path`."""

    secret: str
    path: str = ""


Leaks = frozenset[Leak]


def origin_of(commit: Commit) -> Origin:
    """Return what all forms of a commit have in common. A canonical merge has nothing like it."""
    return commit.author, commit.replica, commit.clock


def is_notice(commit: Commit) -> bool:
    """Return whether this is the empty commit that a filter puts below a history."""
    return commit.author is not None and commit.author.name == "pyvcs filter"


def pasted(leaks: Collection[Leak]) -> list[str]:
    """Return the secrets that a person has to type, to filter these leaks."""
    return sorted(leak.secret for leak in leaks if not leak.path)


def is_dropped(path: str, leaks: Collection[Leak]) -> bool:
    return any(subject_of(path) == leak.path for leak in leaks)


def without_secrets(text: str, leaks: Collection[Leak]) -> str:
    for secret in pasted(leaks):
        text = text.replace(secret, "X" * len(secret) if "\0" in text else "REMOVED")
    return text


def with_secrets_replaced(files: Files, leaks: Collection[Leak]) -> Files:
    return {path: File(without_secrets(text, leaks), mode) for path, (text, mode) in files.items()}
