"""Format and parse revs: names of commits that work on every machine that uses the same bucket.

A rev is usually just the id of its commit. That isn't enough for a canonical merge, the automatic
merge of a branch's heads. Each machine computes this commit in its own cache, and the bucket only
keeps the heads permanently, so another machine may not have it.

The rev of such a merge is therefore `ID-ENGINE-HEAD-HEAD...`. It adds the version of the merge
engine and the short ids of the heads, from which sync/recompute_merge.py can compute the commit
again. docs/formats/storage.md specifies the format.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Self

from pyvcs.objects.commit import Commit
from pyvcs.objects.oid import Oid

_HEAD_DIGITS = 16
"""A rev must fit into an HTTP header. Short heads are safe, because the id checks the merge."""

_ID = "[0-9a-fA-F]{64}"
_HEADS = f"(?:-[0-9a-f]{{{_HEAD_DIGITS}}}){{2,}}"
_REV = f"(?P<id>{_ID})(?:-(?P<engine>[0-9]{{1,10}})(?P<heads>{_HEADS}))?"


@dataclass(frozen=True, slots=True)
class Rev:
    """The id of a commit. A canonical merge adds its `engine` and the short ids of its `heads`."""

    oid: Oid
    engine: int | None = None
    heads: tuple[str, ...] = ()

    @classmethod
    def of(cls, oid: Oid, commit: Commit) -> Self:
        """Return the rev of a commit in a bucket."""
        if not commit.is_canonical:
            return cls(oid)
        return cls(oid, commit.engine, tuple(str(head)[:_HEAD_DIGITS] for head in commit.parents))

    @classmethod
    def parse(cls, text: str) -> Self | None:
        """Parse a rev. Returns None for any other revision, such as a name or a short id."""
        match = re.fullmatch(_REV, text)
        if match is None:
            return None
        oid = Oid.from_hex(match["id"].lower())
        if match["engine"] is None:
            return cls(oid)
        return cls(oid, int(match["engine"]), tuple(match["heads"].removeprefix("-").split("-")))

    def __str__(self) -> str:
        if self.engine is None:
            return str(self.oid)
        return "-".join([str(self.oid), str(self.engine), *self.heads])
