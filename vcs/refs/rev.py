"""Format and parse revs: names of commits that work on every machine that uses the same bucket.

A rev is usually just the id of its commit. That isn't enough for a canonical merge, the automatic
merge of a branch's heads. Each machine computes this commit in its own cache, and the bucket only
keeps the heads permanently, so another machine may not have it.

The rev of such a merge is therefore `ID-ENGINE-HEAD-HEAD...`. It adds the version of the merge
engine and the short ids of the heads, from which bucket/recompute_merge.py can compute the commit
again. docs/formats/storage.md specifies the format.
"""

import re
from dataclasses import dataclass
from typing import Self

from pyvcs.objects.commit import Commit
from pyvcs.objects.oid import Oid

_HEAD_DIGITS = 16
"""Parent ids are abbreviated so that a rev fits into an HTTP header. That is safe, because the
recomputed merge is checked against its full id."""

_ID = "[0-9a-fA-F]{64}"
_HEADS = f"(?:-[0-9a-f]{{{_HEAD_DIGITS}}}){{2,}}"
_REV = f"(?P<id>{_ID})(?:-(?P<engine>[0-9]{{1,10}})(?P<heads>{_HEADS}))?"


@dataclass(frozen=True, slots=True)
class Rev:
    """A name for a commit that every machine using the same bucket can resolve.

    Usually it is just the commit id, `oid`. An automatic merge commit may exist only on the machine
    that computed it, so its rev includes what others need to recompute it: the version of the merge
    algorithm (`engine`), and the abbreviated ids of its parents (`heads`).
    """

    oid: Oid
    engine: int | None = None
    heads: tuple[str, ...] = ()

    @classmethod
    def of(cls, oid: Oid, commit: Commit) -> Self:
        """Build the `Rev` for a commit: its id and, for an automatic merge, how to recompute it."""
        if not commit.is_canonical:
            return cls(oid)
        return cls(oid, commit.engine, tuple(str(head)[:_HEAD_DIGITS] for head in commit.parents))

    @classmethod
    def parse(cls, text: str) -> Self | None:
        """Parse a full commit id, or the form `ID-ENGINE-HEAD-HEAD...` of an automatic merge.

        Returns None for any other text, such as a branch name or an abbreviated id.
        """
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
