"""Arrange the concurrent edits of one value, so that its history ends with the merged value.

Idea.        Ann sets `x` of a record, while Bob sets `y`. Neither commit has both edits, so the
             newer one would seem to undo the other. Instead, start with the merged record, and take
             one edit after the other out of it, as if each had been made on top of the next.
             An edit that has lost a conflict isn't in there. It comes after the one that won,
             or after the merge if no edit did.
Invariant.   Each change differs from `before` to `after` exactly as its commit made it differ.
             A commit comes before its ancestors.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import NamedTuple

from pyvcs.history.commit_history import CommitHistory
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.objects.oid import Oid
lazy from pyvcs.merge.json.merge_json import merge_values


@dataclass(frozen=True, slots=True)
class ValueChange:
    """How a commit changed a value. `before` or `after` is ABSENT if it added or removed it.

    `path` and `pointer` say where the value was in that commit. `records` has the ids and names of
    the records that it is in, outermost first. `source` is the former pointer of a value that only
    moved; the history of a single value only lists that for a card that has changed lists.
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
    waiting: list[Found] = []  # the merges and lost edits since the last edit that was kept
    for each in found:
        change = each.change
        is_concurrent = len({history.is_ancestor(change.commit, head) for head in heads}) > 1
        if not is_concurrent:
            yield from _lost_to_no_edit(waiting, merged)
            heads, waiting = (), []
            if each.is_written:
                yield change
                continue
            heads, merged = history.graph.parents(change.commit), change.after
        lost = [other.change for other in waiting if other.is_written]
        is_next = each.is_written and not any(
            history.is_ancestor(change.commit, other.commit) for other in reversed(lost)
        )
        if is_next and (latest := as_last_edit(change, merged)):
            yield from (latest, *lost)
            merged, waiting = latest.before, []
        else:
            waiting.append(each)
    yield from _lost_to_no_edit(waiting, merged)


def _lost_to_no_edit(waiting: list[Found], merged: SideValue) -> list[ValueChange]:
    """Return the lost edits, below the merge that has kept the old value instead.

    That happens if the other side's whole row wins a conflict.
    """
    lost = [change for change, is_written in waiting if is_written]
    merges = [change for change, is_written in waiting if not is_written]
    keeping = [merge for merge in merges if equal_values(merge.after, merged)]
    for merge in keeping:
        if any(equal_values(edit.after, merge.before) for edit in lost):
            return [merge, *lost]
    # An edit may have lost to a third value in one merge, and that to the old value in a later one.
    hides_the_value = bool(lost) and not equal_values(lost[0].after, merged)
    return [*keeping[:1], *lost] if hides_the_value else lost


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
    undone = merge_values(base=after, ours=value, theirs=before)
    redone = merge_values(base=before, ours=undone.value, theirs=after)
    has_edits = undone.is_clean and redone.is_clean and equal_values(redone.value, value)
    return replace(change, before=undone.value, after=value) if has_edits else None
