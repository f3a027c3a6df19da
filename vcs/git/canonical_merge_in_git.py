"""The author and message of a canonical merge in git.

A canonical merge has no author, but git's log should show who changed what. Both are computed from
the parents, so that every replica exports the same commit.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from pyvcs.git.git_objects import GitCommit, message_of, read_person
from pyvcs.objects.commit import Commit, Identity, subject_of

NOBODY = Identity("pyvcs", "canonical-merge@pyvcs.invalid")
"""The committer of canonical merges."""

_MAX_LINES = 20


class Change(NamedTuple):
    """A parent of a merge: the time of the commit, its author, and its subject."""

    seconds: int
    author: Identity
    subject: str

    @classmethod
    def of(cls, commit: Commit) -> Change:
        """Return the data of one of our commits."""
        if commit.author is None:
            return cls(commit.committed.seconds, NOBODY, "")
        return cls(commit.committed.seconds, commit.author, commit.subject)

    @classmethod
    def of_git(cls, git: GitCommit) -> Change:
        """Return the data of a git commit."""
        author, _ = read_person(git.first(b"author"), git.encoding)
        committer, committed = read_person(git.first(b"committer"), git.encoding)
        if committer == NOBODY:
            return cls(committed.seconds, NOBODY, "")
        return cls(committed.seconds, author, subject_of(message_of(git.message, git.encoding)))


def author_of_merge(changes: Sequence[Change]) -> Identity:
    """Return the author of the latest change."""
    return max(changes, key=lambda change: change.seconds).author


def message_of_merge(changes: Sequence[Change]) -> str:
    r"""Return a message that lists the changes and their authors.

    >>> ada, bob = Identity("Ada", "a@x"), Identity("Bob", "b@x")
    >>> message_of_merge([Change(1, ada, "more guests"), Change(2, bob, "it is leek")])
    'Merge changes by Ada and Bob\n\n* more guests (Ada)\n* it is leek (Bob)\n'
    """
    names = [change.author.name or change.author.email for change in changes]
    people = [*dict.fromkeys(names)]
    if len(people) > 3:
        people[2:] = [f"{len(people) - 2} others"]
    who = " and ".join(filter(None, [", ".join(people[:-1]), people[-1]]))
    lines = [f"* {change.subject} ({name})" for change, name in zip(changes, names, strict=True)]
    if len(lines) > _MAX_LINES:
        lines[_MAX_LINES:] = [f"* and {len(lines) - _MAX_LINES} more"]
    return f"Merge changes by {who}\n\n" + "\n".join(lines) + "\n"
