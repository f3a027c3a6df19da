"""The branches that a sync changed."""

from __future__ import annotations

from dataclasses import dataclass

from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs


@dataclass(frozen=True, slots=True)
class BranchUpdate:
    """A branch that changed, with its tip before and after; None if it didn't or doesn't exist."""

    branch: str
    before: Oid | None
    after: Oid | None
    heads: tuple[Oid, ...]


def branch_updates(before: Refs, after: Refs) -> tuple[BranchUpdate, ...]:
    """Return the branches whose tips differ, sorted by name."""
    names = sorted({*before.tips, *after.tips})
    return tuple(
        BranchUpdate(name, before.tips.get(name), after.tips.get(name), after.branch(name).oids)
        for name in names
        if before.tips.get(name) != after.tips.get(name)
    )
