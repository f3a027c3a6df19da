"""Arrange the concurrent edits of one value, so that its history ends with the merged value.

Idea.        Ann sets `x` of a record, while Bob sets `y`. Neither commit has both edits, so the
             newer one would seem to undo the other. Instead, start with the merged record, and take
             one edit after the other out of it, as if each had been made on top of the next.
             An edit that has lost a conflict isn't in there. It comes after the one that won.
Invariant.   Each change differs from `before` to `after` exactly as its commit made it differ.
             A commit comes before its ancestors.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import NamedTuple

from pyvcs.history.commit_history import CommitHistory
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.objects.oid import Oid


@dataclass(frozen=True, slots=True)
class ValueChange:
    """How a commit changed a value. `before` or `after` is ABSENT if it added or removed it.

    `path` and `pointer` say where the value was in that commit. `records` has the ids and names of
    the records that it is in, outermost first. `source` is the former pointer of a value that only
    moved; the history of a single value lists no such change.
    """

    commit: Oid
    path: bytes
    pointer: str
    before: SideValue
    after: SideValue
    records: tuple[dict[str, Json], ...]
    source: str | None = None


class Found(NamedTuple):
    """A change that its commit has written, or that a merge has only taken from a parent."""

    change: ValueChange
    is_written: bool = True


def in_sequence(history: CommitHistory, found: Iterable[Found]) -> Iterator[ValueChange]:
    """Yield the written changes of one value. The newest comes first, as in `found`."""
    heads: tuple[Oid, ...] = ()
    merged: SideValue = ABSENT
    lost: list[ValueChange] = []
    for change, is_written in found:
        is_concurrent = len({history.is_ancestor(change.commit, head) for head in heads}) > 1
        if not is_concurrent:
            yield from lost
            heads, lost = (), []
            if is_written:
                yield change
            else:
                heads, merged = history.graph.parents(change.commit), change.after
        elif is_written:
            is_below_lost = any(history.is_ancestor(change.commit, c.commit) for c in lost[::-1])
            if is_below_lost or (latest := as_last_edit(change, merged)) is None:
                lost.append(change)
            else:
                yield from (latest, *lost)
                merged, lost = latest.before, []
    yield from lost


def as_last_edit(change: ValueChange, value: SideValue) -> ValueChange | None:
    """Return a change as if it had led to `value`, or None unless that has all of its edits.

    With the value `{"x": 1, "y": 1}`, the change from `{"x": 0, "y": 0}` to `{"x": 0, "y": 1}`
    becomes one that starts at `{"x": 1, "y": 0}`.
    """
    before, after = change.before, change.after
    if equal_values(value, after):
        return change
    if not (
        isinstance(value, dict | list)
        and isinstance(before, dict | list)
        and isinstance(after, dict | list)
    ):
        return None
    from pyvcs.merge.json.merge_json import merge_values  # Most histories need no merge engine.

    undone = merge_values(base=after, ours=value, theirs=before)
    redone = merge_values(base=before, ours=undone.value, theirs=after)
    has_edits = undone.is_clean and redone.is_clean and equal_values(redone.value, value)
    return replace(change, before=undone.value, after=value) if has_edits else None
