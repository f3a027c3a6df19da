"""Find the new aliases of YAML that wouldn't lead to the value that their writer saw.

Idea.        PyYAML numbers its anchors anew at each dump. If Ann removes the first, `&id002` passes
             to another value, and Bob's new `*id002` *strays* to that one. So we compare the anchor
             of each new alias in its writer's version with the anchor of that name in the result.
             They are the same if their values are equal, or if the same positions share them.
Result.      The caller writes out each stray alias in its writer's version, merges again, and asks
             for a review, because the other side may also have edited that value.
Cost.        Linear in the changes, unless a side has added an alias. Then its version and the
             result are parsed once more.
Not handled. An alias that is used as a key.
"""

from collections.abc import Collection, Iterator
from functools import cached_property
from typing import NamedTuple

from pyvcs.merge.documents.document import Document
from pyvcs.merge.documents.load_yaml import Anchor, anchors_by_span
from pyvcs.merge.documents.node import Node
from pyvcs.merge.documents.resolved_document import document_with_value
from pyvcs.merge.json.aliases import is_alias
from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.items.match_items import match_lists
from pyvcs.merge.json.lists.moved_items import with_values
from pyvcs.merge.json.value import ABSENT, Json, SideValue, member_at, members_of
from pyvcs.merge.json.value_conflict import ValueConflict
from pyvcs.merge.json.value_rules import Path
from pyvcs.merge.result import ConflictKind


class Strays(NamedTuple):
    """The stray aliases in the version of their `writer`, with their `anchors` there, by path."""

    writer: Document
    anchors: dict[Path, Anchor]

    def written_out(self) -> Document:
        """Return the version with copies instead of these aliases. Raises CannotWrite."""
        copies = {path: anchor.value for path, anchor in self.anchors.items()}
        return document_with_value(self.writer, with_values(self.writer.value, copies), ())

    def reviews(self, written_out: Json, merged: Json) -> Iterator[ValueConflict]:
        """Yield a review of each copy. Both its sides keep the copy, and its base is the alias."""
        in_merged = _PathMap(written_out, merged)
        for path, anchor in self.anchors.items():
            if found := in_merged.find(path):
                at, copy = found
                steps = tuple(map(str, at))
                yield ValueConflict(steps, ConflictKind.REVIEW, anchor.alias, (copy, copy))


def stray_aliases(writer: Document, *, base: Document, result: Document) -> Strays:
    """Return the aliases that a side has added, and that mean something else in a result."""
    new = dict.fromkeys(_new_aliases((), base.value, writer.value))
    if not new:
        return Strays(writer, {})
    seen, now = _Anchors(writer), _Anchors(result)
    in_result = _PathMap(writer.value, result.value)

    def has_strayed(anchor: Anchor) -> bool:
        rivals = [each for each in now.all if each.alias == anchor.alias]
        if writer.is_stream and (document := in_result.find(seen.homes[anchor][:1])):
            rivals = [each for each in rivals if now.homes.get(each, ())[:1] == document[0]]
        if not rivals:  # A conflict may hide the writer's own new anchor.
            return any(each.alias == anchor.alias for each in _Anchors(base).all)
        return not any(_is_same(anchor, each, seen, now, in_result, new) for each in rivals)

    used = {path: seen.by_path[path] for path in new if path in seen.by_path}
    strayed = set(filter(has_strayed, set(used.values()) & seen.homes.keys()))
    return Strays(writer, {path: anchor for path, anchor in used.items() if anchor in strayed})


def orphaned_aliases(writer: Document, *, base: Document, other: Document) -> Strays:
    """Return the aliases that a side has added, while the other side removed their anchors."""
    new = list(_new_aliases((), base.value, writer.value))
    if not new:
        return Strays(writer, {})
    old, kept = ({anchor.alias for anchor in _Anchors(each).all} for each in (base, other))
    anchors = _Anchors(writer).by_path
    used = (path for path in new if path in anchors)
    return Strays(writer, {at: anchors[at] for at in used if anchors[at].alias in old - kept})


def _is_same(
    anchor: Anchor,
    rival: Anchor,
    seen: _Anchors,
    now: _Anchors,
    in_result: _PathMap,
    new: Collection[Path],
) -> bool:
    """Return whether the `rival` in the result is the `anchor` of the writer, perhaps edited."""
    if equal_values(anchor.value, rival.value):
        return True
    is_shared_as_before = False
    for path, before in seen.by_path.items():
        found = None if path in new else in_result.find(path)
        if not found:
            continue
        after = now.by_path.get(found[0])
        has_name = before is anchor or after is rival
        if before is anchor and after is rival:
            is_shared_as_before = True
        elif before is anchor and path == seen.homes[anchor]:
            return False  # The name has moved away from this value.
        elif after and has_name and equal_values(before.value, after.value):
            return False  # A value has stayed, but it has got or lost this name.
    return is_shared_as_before


def _new_aliases(path: Path, old: SideValue, new: Json) -> Iterator[Path]:
    """Yield where `new` has an alias that `old` doesn't have there."""
    if old == new:
        return
    if is_alias(new):
        yield path
    elif isinstance(new, (dict, list)):
        before: dict[str | int, Json] = {}
        if isinstance(old, dict):
            before.update(old.items())
        elif isinstance(old, list) and isinstance(new, list):
            before.update((at, old[was]) for at, was in match_lists(old, new, ValueKeys()).items())
        for step, member in members_of(new):
            yield from _new_aliases((*path, step), before.get(step, ABSENT), member)


class _Anchors:
    """The anchors of a document."""

    def __init__(self, document: Document) -> None:
        self._root = document.node(document.style)
        self._by_span = anchors_by_span(document.text)
        self.all = set(self._by_span.values())

    @cached_property
    def by_path(self) -> dict[Path, Anchor]:
        """The anchor of each anchored value and of each alias."""
        return {path: anchor for path, anchor, _ in self._places}

    @cached_property
    def homes(self) -> dict[Anchor, Path]:
        """The path of each anchored value."""
        return {anchor: path for path, anchor, is_home in self._places if is_home}

    @cached_property
    def _places(self) -> list[tuple[Path, Anchor, bool]]:
        places = []
        rest: list[tuple[Path, Node]] = [((), self._root)]
        while rest:
            path, node = rest.pop()
            if anchor := self._by_span.get((node.start, node.end)):
                places.append((path, anchor, not is_alias(node.value)))
            rest += [((*path, step), member.node) for step, member in node.members_by_step()]
        return places


class _PathMap:
    """Finds the values of one version in another. Each list is matched only once."""

    def __init__(self, before: Json, after: Json) -> None:
        self._before, self._after = before, after
        self._indices: dict[Path, dict[str | int, int]] = {}

    def find(self, path: Path) -> tuple[Path, Json] | None:
        """Return the path and the value in the other version, or None if it has none."""
        before, after = self._before, self._after
        found: Path = ()
        for depth, step in enumerate(path):
            new_step: str | int | None = None
            if isinstance(before, dict) and isinstance(after, dict) and step in after:
                new_step = step
            elif isinstance(before, list) and isinstance(after, list):
                if path[:depth] not in self._indices:
                    matches = match_lists(before, after, ValueKeys())
                    self._indices[path[:depth]] = {old: new for new, old in matches.items()}
                new_step = self._indices[path[:depth]].get(step)
            if new_step is None:
                return None
            before, after = member_at(before, step), member_at(after, new_step)
            found = (*found, new_step)
        return found, after
