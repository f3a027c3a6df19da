"""Suggest a changelog with the entries of both sides.

Idea.        An entry belongs to the headings below which its author wrote it. So parse all versions
             into trees, and merge the children of each block as a list. A release renames a
             heading, so it moves the old entries, and the new ones of the other side stay behind.
Invariant.   The result has every entry that a side added, and doesn't depend on which side is ours.
Cost.        A diff of each list that both sides changed.
Source.      Our own, from merges in public histories: people kept both in 95 of 100 places.
Not handled. An entry that one side changed while the other one changed, removed or released it.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise

from pyvcs.merge.result import Chunk
from pyvcs.merge.sequence.diff3 import diff3_as_git
from pyvcs.merge.suggestions.parse_changelog import (
    ENTRY,
    PLAIN,
    Block,
    Key,
    entries_of,
    entry_name,
    parse_changelogs,
    split_ends,
    version_of,
)
from pyvcs.merge.text.lines import MIXED, merge_line_endings, with_line_ending

_ISSUE = re.compile(rb"#([0-9]{1,9})\b")

Children = Mapping[Key, Block]


class _Unclear(Exception):
    """A person has to decide."""


def suggest_changelog(*, base: bytes, ours: bytes, theirs: bytes) -> bytes | None:
    """Return a changelog with the entries of both sides, or None if a person has to decide.

    >>> suggest_changelog(base=b"# Next\\n", ours=b"# Next\\n- b\\n", theirs=b"# Next\\n- a\\n")
    b'# Next\\n- a\\n- b\\n'
    """
    newline = merge_line_endings(base=base, ours=ours, theirs=theirs)
    if newline == MIXED:
        return None
    old, one, other = parse_changelogs(base, *sorted((ours, theirs)))  # whichever side is ours
    try:
        merged = _merge_trees(base=old, ours=one, theirs=other)
    except _Unclear:
        return None
    lines = _write(merged, base=old, sides=(one, other))
    if _outline(parse_changelogs(lines, base, ours, theirs)[0]) != _outline(merged):
        return None  # a block would seem to belong to another heading
    marks, _, ends = zip(*map(split_ends, (base, ours, theirs)), strict=True)
    content = _changed(*marks) + lines.removesuffix(b"\n") + _changed(*ends)
    return with_line_ending(content, newline)


def _changed(base: bytes | None, *sides: bytes) -> bytes:
    """Return the white space of the side that changed it, or the larger one if both did."""
    return max(sides, key=lambda side: (side != base, len(side), side))


def _outline(block: Block) -> list[tuple[int, bytes]]:
    """Return the depth and the text of all blocks in a block, without the blank lines."""
    return [(0, block.text), *((len(path), path[-1].text) for path in block.walk())]


def _merge_trees(*, base: Block, ours: Block, theirs: Block) -> Block:
    """Merge three changelogs. Raises _Unclear if a person has to decide."""
    ours, theirs = (
        _without(side, base, _released_by(other, base=base, still_unreleased=side))
        for side, other in ((ours, theirs), (theirs, ours))
    )
    one, other = _places(ours), _places(theirs)
    moved = {name for name, _ in _places(base).keys() - one.keys() - other.keys()}
    if not moved.isdisjoint(name for name, _ in one.keys() ^ other.keys()):
        raise _Unclear  # one side released an entry that the other changed, or released elsewhere
    new_releases = (_releases(ours) | _releases(theirs)) - _releases(base)
    facts = _Facts({name for name, _ in one & other}, bool(new_releases))
    merged = _merge_block(facts, base, ours, theirs)
    if _places(merged) - (one | other) or _versions(merged) - (_versions(ours) | _versions(theirs)):
        raise _Unclear  # an entry is twice in one release, or a release has two headings
    return merged


def _places(tree: Block) -> Counter[tuple[bytes, bytes]]:
    """Count the names of entries, each with that of its release."""
    return Counter((entry.name, entry.release.name) for entry in entries_of(tree))


def _releases(tree: Block) -> set[bytes]:
    return {path[-1].name for path in tree.walk() if path[-1].is_published}


def _versions(tree: Block) -> Counter[object]:
    versions = (version_of(path[-1].title) for path in tree.walk())
    return Counter(version for version in versions if version[0])


def _released_by(side: Block, *, base: Block, still_unreleased: Block) -> set[bytes]:
    """Return the entries that both sides added, and that only `side` added to a release."""
    old, one, other = (
        Counter(e.name for e in entries_of(t)) for t in (base, side, still_unreleased)
    )
    elsewhere = _places(base) | _places(still_unreleased)
    return {
        entry.name
        for entry in entries_of(side)
        if entry.block.marker and entry.release.is_published
        if min(one[entry.name], other[entry.name]) > old[entry.name]
        if (entry.name, entry.release.name) not in elsewhere
    }


def _without(
    block: Block, base: Block | None, names: Collection[bytes], above: tuple[Block, ...] = ()
) -> Block:
    """Return a block without these new unreleased entries, and the new sections that they fill."""
    if not names or block.is_published:
        return block
    old = base.by_key() if base else {}
    children = []
    for key, child in block.by_key().items():
        rest = _without(child, old.get(key), names, (*above, child))
        is_section = child.is_heading and not child.is_release
        is_spent = child.children if is_section else entry_name((*above, child)) in names
        if key in old or rest.children or not is_spent:
            children.append(rest)
    return replace(block, children=tuple(children))


@dataclass(frozen=True, slots=True)
class _Facts:
    """What the merge of one list has to know about the whole changelog."""

    kept: Collection[bytes]
    """The names of the entries that both sides still have."""
    has_new_release: bool


def _merge_block(
    facts: _Facts, base: Block, ours: Block, theirs: Block, above: tuple[Block, ...] = ()
) -> Block:
    """Merge the versions of a block, which `above` ends with."""
    before, one, other = map(_outline, (base, ours, theirs))
    if before in (one, other) or one == other:
        return theirs if before == one else ours
    if len({base.text, ours.text, theirs.text}) == 3 and ours.text.split() != theirs.text.split():
        raise _Unclear
    old, new, others = base.by_key(), ours.by_key(), theirs.by_key()
    _check_removals(facts, old, new, others, above)
    _check_layout(facts, old, new, others, above)
    merged = {}
    for key, like in {**new, **others}.items():
        child = _merge_child(facts, old.get(key), new.get(key), others.get(key), (*above, like))
        if child is not None:
            merged[key] = child
    children = [merged[key] for key in _order(old, new, others, merged)]
    if not any(map(_has_needless_placeholder, (ours.children, theirs.children))):
        children = [each for each in children if not each.is_placeholder] or children
    text = _changed(base.text, ours.text, theirs.text)
    return replace(ours if text == ours.text else theirs, children=tuple(children))


def _has_needless_placeholder(blocks: Sequence[Block]) -> bool:
    return len({block.is_placeholder for block in blocks}) == 2


def _merge_child(
    facts: _Facts,
    base: Block | None,
    ours: Block | None,
    theirs: Block | None,
    path: tuple[Block, ...],
) -> Block | None:
    """Merge a block that at least one side has. Returns None if it is removed."""
    if ours and theirs:
        return _merge_block(facts, base or replace(ours, text=b"", children=()), ours, theirs, path)
    kept = path[-1]
    if base is None:
        return kept
    if _outline(base) == _outline(kept):
        return None
    # A release took the heading away. It stays for the entries that are new.
    is_label = base.is_heading or base.name.rstrip(b"*_").endswith(b":")
    if not (is_label and facts.has_new_release) or _releases(replace(base, children=(base,))):
        raise _Unclear
    rest = _merge_block(facts, base, kept, replace(base, children=()), path)
    return rest if rest.children else None


def _check_removals(
    facts: _Facts, base: Children, ours: Children, theirs: Children, above: tuple[Block, ...]
) -> None:
    """Raise _Unclear if both sides may have changed an entry, in different ways."""
    if ours.keys() - base.keys() == theirs.keys() - base.keys():
        return
    for key in base.keys() - ours.keys() - theirs.keys():
        block = base[key]
        is_entry = not block.is_heading and not block.is_placeholder
        if is_entry and entry_name((*above, block)) not in facts.kept:
            raise _Unclear


def _check_layout(
    facts: _Facts, base: Children, ours: Children, theirs: Children, above: tuple[Block, ...]
) -> None:
    """Raise _Unclear if a changed block may be a heading that we can't tell from others."""
    added = [(key, side[key]) for side in (ours, theirs) for key in side.keys() - base.keys()]
    removed = [(key, base[key]) for side in (ours, theirs) for key in base.keys() - side.keys()]
    if any(later and block.is_heading for (_, later), block in added + removed):
        raise _Unclear
    if _body(base) in (_body(ours), _body(theirs)):
        return
    changed = added if facts.has_new_release else added + removed
    markers = {
        block.marker.lstrip(b"0123456789")
        for _, block in changed
        if not block.is_heading and not block.is_placeholder and block.marker != b"["
    }
    is_prose = (
        any(block.is_release for block in above)
        and not any(block.marker for side in (ours, theirs) for block in side.values())
        and len(dict(changed)) == len(added)  # paragraphs that share a line would be torn
    )
    if len(markers) > 1 or (b"" in markers and not is_prose):
        raise _Unclear


def _body(children: Children) -> list[list[tuple[int, bytes]]]:
    """Return what a block has above its first release, or its first heading with marks."""
    return [
        _outline(each) for each in children.values() if each.level >= PLAIN and not each.is_release
    ]


def _order(base: Children, ours: Children, theirs: Children, merged: Children) -> list[Key]:
    """Return the keys of the merged blocks in their order."""
    ages = [[_age(b) for b in side.values() if b.is_release] for side in (base, ours, theirs)]
    is_newest_first = not any(each[:1] < each[-1:] for each in ages)
    # A heading that stays although a side removed it counts as new.
    old = [key for key in base if key not in merged or (key in ours and key in theirs)]
    keys: list[Key] = []
    for chunk in diff3_as_git(base=old, ours=[*ours], theirs=[*theirs]).chunks:
        keys += _joined(chunk, merged, is_newest_first) if chunk.is_conflict else chunk.result
    keys = [key for key in dict.fromkeys(keys) if key in merged]
    if len(keys) < len(merged):
        raise _Unclear
    return keys


def _joined(chunk: Chunk[Key], merged: Children, is_newest_first: bool) -> list[Key]:
    """Return the blocks that both sides put at one place: entries, sections, then releases."""
    is_shared = not merged.keys().isdisjoint({*chunk.ours} & {*chunk.theirs})

    def position(run: Sequence[Key]) -> tuple[object, ...]:
        new = [key for key in run if key in merged]
        issues = [int(number) for key in new for number in _ISSUE.findall(key[0])]
        below = run.index(new[0]) if new else 0  # old entries that the other side replaced
        return -len(new) * is_shared, below, max(issues, default=0), new

    keys = [
        key
        for run in sorted((chunk.ours, chunk.theirs), key=position)
        for key in run
        if key in merged
    ]
    releases = [key for key in keys if merged[key].is_release]
    others = [key for key in keys if not merged[key].is_release]
    if all(merged[key].is_heading or merged[key].marker for key in others):
        others.sort(key=lambda key: -min(merged[key].level, ENTRY))
    return others + sorted(releases, key=lambda key: _age(merged[key]), reverse=is_newest_first)


def _age(release: Block) -> tuple[bool, tuple[tuple[int, ...], bytes]]:
    """Return a sort key: unreleased changes are newer than any release."""
    return not release.is_published, version_of(release.title)


def _write(merged: Block, *, base: Block, sides: Sequence[Block]) -> bytes:
    """Return the text of a tree, with the blank lines that the sides have between such blocks."""
    old, *gaps = map(_gaps, (base, *sides))
    parts = []
    for likenesses, block in _neighbours(merged):
        gap = b"" if block.marker else b"\n"
        for like in likenesses:
            if found := [side[like] for side in gaps if like in side]:
                gap = _changed(old.get(like), *found)
                break
        parts += [gap, block.text]
    return b"".join(parts)


def _gaps(tree: Block) -> dict[object, bytes]:
    """Return the blank lines between neighbours. Of similar pairs, the first one counts."""
    pairs = reversed([*_neighbours(tree)])
    return {like: block.gap for likenesses, block in pairs for like in likenesses}


def _neighbours(tree: Block) -> Iterator[tuple[list[object], Block]]:
    """Yield each block, with descriptions of it and the one above, from exact to general."""
    for (upper, above), (lower, block) in pairwise(_flattened(tree, ())):
        kind = min(above.level, ENTRY), bool(above.marker)
        likenesses: list[object] = [(upper, lower), (kind, lower), (upper, block.level)]
        if block.is_heading or block.marker:
            likenesses.append((kind, block.level))
        yield likenesses, block


def _flattened(block: Block, keys: tuple[Key, ...]) -> Iterator[tuple[tuple[Key, ...], Block]]:
    yield keys, block
    for key, child in block.by_key().items():
        yield from _flattened(child, (*keys, key))
