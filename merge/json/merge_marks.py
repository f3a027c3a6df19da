"""Merge a value that has open conflicts, at its own place or inside.

Idea.        The shown value with the marks inside it is one side of the place; a conflict of values
             adds the hidden ones. `merge_sides` merges these sets. Containers merge inside instead,
             and hand their marks down, if no value is hidden: with a hidden value, an edit may have
             been made in that one, and must not land in the one that is shown.
Invariant.   Every side of every mark is in the result, unless a version has replaced it.
Cost.        Linear in the sides. They are only compared at a mark, not on the way down to it.
Result.      The value to show. Its marks are added to the merge.
Source.      Our own.
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from typing import NamedTuple

from pyvcs.merge.json.equality import identical_values
from pyvcs.merge.json.marks import (
    Mark,
    Marks,
    MarkTriple,
    Side,
    below,
    content_of,
    keys_of,
    spelled_out,
)
from pyvcs.merge.json.value import ABSENT, SideValue, dump_json
from pyvcs.merge.json.value_merge import Triple, ValueMerge
from pyvcs.merge.json.value_rules import Path
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.sides import join_labels, merge_sides


class _Alternative(NamedTuple):
    """One side of a place, with the marks inside it. Only a side that is shown has any."""

    value: SideValue
    label: str
    inner: Marks = ()
    is_shown: bool = False


class _Version:
    """A place in one version: the value that it shows, and the conflicts about that value."""

    def __init__(self, value: SideValue, marks: Marks, label: str) -> None:
        self.value, self.marks, self._label = value, marks, label
        self.own = [mark for mark in marks if not mark.path and mark.hides_sides]
        self.inner = tuple(mark for mark in marks if mark.path or not mark.hides_sides)
        self._stored = [side for mark in self.own for side in mark.sides]

    def equals(self, other: _Version) -> bool:
        """Return whether two versions have the same value and the same marks."""
        is_same = identical_values(self.value, other.value)
        return is_same and keys_of(self.marks) == keys_of(other.marks)

    def sides(self) -> dict[Hashable, _Alternative]:
        """Return all sides by their content, the shown one first."""
        hidden = {content_of(side.value): side for side in self._stored}
        content = content_of(self.value)
        label = hidden.pop(content, Side(self.value, self._label)).label
        return {
            (content, keys_of(self.inner)): _Alternative(self.value, label, self.inner, True),
            **{(key, keys_of(())): _Alternative(*side) for key, side in hidden.items()},
        }

    def hidden(self) -> list[_Alternative]:
        """Return the sides that the version doesn't show."""
        return [*self.sides().values()][1:] if self.own else []


def merge_marked(
    merge: ValueMerge, path: Path, values: Triple, marks: MarkTriple, *, whole: bool
) -> SideValue:
    """Return the merged value at a path, or ABSENT. A `whole` value never merges inside."""
    base, *sides = versions = [*map(_Version, values, marks, merge.labels)]
    changed = sides if merge.is_never_trivial else [each for each in sides if not each.equals(base)]
    if len(changed) < 2:
        taken = max(changed or sides, key=lambda each: _tie(each.marks))
        merge.carried += below(path, taken.marks)
        return merge.merge_value(path, *values, whole=whole)
    hidden = [each.hidden() for each in versions]
    if not whole and all(side.value is ABSENT for each in hidden for side in each):
        value = _merge_shown(merge, path, versions)
        if value is not ABSENT:
            _carry_deletion(merge, path, versions, hidden, value)
            return value
    return _merge_sides(merge, path, versions)


def _merge_shown(merge: ValueMerge, path: Path, versions: Sequence[_Version]) -> SideValue:
    """Merge inside the containers that the versions show; return ABSENT if that isn't possible."""
    base, ours, theirs = versions
    if ours.value is ABSENT or theirs.value is ABSENT:
        return ABSENT
    reviews = [next((m for m in v.inner if m.is_review and not m.path), None) for v in versions]
    inner = [tuple(m for m in v.inner if m.path or not m.is_review) for v in versions]
    known = len(merge.conflicts)
    value = merge.merge_inside(path, base.value, ours.value, theirs.value, inner)
    steps = tuple(map(str, path))
    if value is not ABSENT and any(reviews):
        review = _merged_review(merge, path, versions, reviews, value)
        new = [m for m in merge.conflicts[known:] if m.is_review and m.path == steps]
        if review and new:  # one place has one review, with the sides of both
            merge.conflicts.remove(new[0])
            review = _with_sides(review, None, [new[0], review])
        merge.carried += below(path, [review] if review else [])
    return value


def _merged_review(
    merge: ValueMerge,
    path: Path,
    versions: Sequence[_Version],
    reviews: Sequence[Mark | None],
    value: SideValue,
) -> Mark | None:
    """Return the review that stays open, if any. Its sides get the changes of this merge, too."""
    old, *both = reviews
    _, ours, theirs = versions
    if old and not any(both):
        if identical_values(ours.value, theirs.value):
            return None
        return old._replace(sides=tuple(map(Side, (ours.value, theirs.value), merge.labels[1:])))
    if old and not all(both) and all(len(x.sides) <= len(old.sides) for x in both if x):
        return None
    old, *both = (
        mark and merge.rebase(path, mark, before=version.value, after=value)
        for mark, version in zip(reviews, versions, strict=True)
    )
    found = [mark for mark in both if mark]
    review = max(found, key=lambda mark: _tie([mark]))
    if len(found) == 2:
        review = _with_sides(review, old, found)
    elif old:  # an answer meets a further side
        answer = Side(value, merge.labels[1 + both.index(None)])
        review = _with_sides(review, old, [review, review._replace(sides=(answer,))])
    return None if all(identical_values(side.value, value) for side in review.sides) else review


def _with_sides(review: Mark, old: Mark | None, both: Sequence[Mark]) -> Mark:
    """Return a review with the merged sides of two, which both come from the review `old`."""
    base, ours, theirs = (
        {content_of(x.value): _Alternative(*x) for x in (mark.sides if mark else ())}
        for mark in (old, *both)
    )
    merged = map(_one_of, merge_sides(base=base, ours=ours, theirs=theirs).values())
    sides = sorted((Side(each.value, each.label) for each in merged), key=_by_label)
    return review._replace(sides=tuple(sides)) if len(sides) > 1 else review


def _carry_deletion(
    merge: ValueMerge,
    path: Path,
    versions: Sequence[_Version],
    hidden: Sequence[Sequence[_Alternative]],
    value: SideValue,
) -> None:
    """Keep the conflict about the deletion of a merged container open, unless it was answered."""
    base, ours, theirs = hidden
    if (ours and theirs) or ((ours or theirs) and not base):
        labels = [next(iter(each.sides().values())).label for each in versions[1:]]
        deleted = join_labels(side.label for side in (*ours, *theirs))
        _add_mark(merge, path, versions, [Side(value, join_labels(labels)), Side(ABSENT, deleted)])


def _merge_sides(merge: ValueMerge, path: Path, versions: Sequence[_Version]) -> SideValue:
    """Merge the sides of a place as a set, and return the one to show."""
    base, ours, theirs = (each.sides() for each in versions)
    merged = [_one_of(same) for same in merge_sides(base=base, ours=ours, theirs=theirs).values()]
    shown = max(merged, key=_preference)
    merge.carried += below(path, shown.inner)
    plain: dict[str, list[_Alternative]] = {content_of(shown.value): [shown]}
    for each in merged:
        for side in () if each is shown else spelled_out(Side(each.value, each.label), each.inner):
            plain.setdefault(content_of(side.value), []).append(_Alternative(*side))
    if len(plain) > 1:
        sides = [_one_of(same) for same in plain.values()]
        _add_mark(merge, path, versions, [Side(each.value, each.label) for each in sides])
    return shown.value


def _one_of(same: Sequence[_Alternative]) -> _Alternative:
    """Return one of several equal sides, with the labels of all."""
    return max(same, key=_preference)._replace(label=join_labels(each.label for each in same))


def _preference(side: _Alternative) -> tuple[object, ...]:
    """Return a sort key by which the side to show is last, whichever version is ours."""
    if side.value is ABSENT:
        return ()
    written = content_of(side.value), dump_json(side.value)
    return side.is_shown, bool(side.inner), *written, _tie(side.inner)


def _tie(marks: Sequence[Mark]) -> list[object]:
    """Return a sort key for marks that doesn't depend on their order."""
    found = [
        (mark.path, [(side.label, content_of(side.value)) for side in (mark.base, *mark.sides)])
        for mark in marks
    ]
    return [*sorted(found)]


def _add_mark(
    merge: ValueMerge, path: Path, versions: Sequence[_Version], sides: Sequence[Side]
) -> None:
    """Add the conflict between these sides. It keeps the base with which it was first asked."""
    base, ours, theirs = versions
    earlier = [mark.base for mark in base.own or (*ours.own, *theirs.own)]
    first = min(earlier, key=_by_label, default=Side(base.value, merge.labels[0]))
    is_deleted = any(side.value is ABSENT for side in sides)
    kind = ConflictKind.VALUE_DELETE if is_deleted else ConflictKind.VALUE
    merge.carried += below(path, [Mark((), kind, first, tuple(sorted(sides, key=_by_label)))])


def _by_label(side: Side) -> tuple[str, str]:
    return side.label, content_of(side.value)
