"""Find what a clean merge by lines has broken in a changelog."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from difflib import get_close_matches

from pyvcs.merge.suggestions.parse_changelog import (
    ChangelogBlock,
    Entry,
    entries_of,
    has_date,
    parse_changelogs,
    version_of,
)

MAX_COMPARED = 100
"""Entries to look at, at most: each is compared with all that a side removed."""


def changelog_faults(*, base: bytes, sides: Sequence[bytes], merged: bytes) -> list[str]:
    """Return a sentence for each new entry in a published release, and each repeated heading.

    >>> old = b"# Next\\n- a\\n"
    >>> sides = b"# 1.0\\n- a\\n", old + b"- b\\n"
    >>> changelog_faults(base=old, sides=sides, merged=b"# 1.0\\n- a\\n- b\\n")
    ["the new entry '- b' is in the published release '# 1.0'"]
    """
    old, result, *trees = parse_changelogs(base, merged, *sides)
    faults = []
    for entry in _late_entries(old, trees, result):
        release = _quoted(entry.release)
        faults.append(f"the new entry {_quoted(entry.block)} is in the published release {release}")
    repeated_by_a_side = {names for tree in trees for names in _repeated_headings(tree)}
    for names, heading in _repeated_headings(result).items():
        if names not in repeated_by_a_side:
            faults.append(f"the heading {_quoted(heading)} is there twice")
    return faults


def _late_entries(
    base: ChangelogBlock, sides: Sequence[ChangelogBlock], result: ChangelogBlock
) -> list[Entry]:
    """Return the new entries that are in a release into which no side wrote them."""
    known = {_with_release(entry) for side in sides for entry in entries_of(side)}
    moved = [
        entry
        for entry in entries_of(result)
        if entry.release.is_published
        and not entry.block.is_link_definition
        and _with_release(entry) not in known
    ]
    if not moved:
        return []
    moved = moved[:MAX_COMPARED]
    in_base = _count_entries(base)
    new_names = set()
    for side in sides:
        in_side = _count_entries(side)
        added = in_side - in_base
        removed = list(in_base - in_side)
        for entry in moved:
            name = entry.block.name
            # An entry that resembles one that its side removed is a correction of that one.
            if name in added and not get_close_matches(name, removed):
                new_names.add(name)
    return [entry for entry in moved if entry.block.name in new_names]


def _count_entries(tree: ChangelogBlock) -> Counter[bytes]:
    return Counter(entry.block.name for entry in entries_of(tree))


def _with_release(entry: Entry) -> tuple[bytes, object]:
    """Return an entry with its release. A release with a corrected date is still the same."""
    title = entry.release.name
    return entry.block.name, version_of(title) if has_date(title) else title


def _repeated_headings(tree: ChangelogBlock) -> dict[tuple[bytes, ...], ChangelogBlock]:
    """Return the headings that have a sibling of the same name, by the names of their path."""
    repeated = {}
    for path in [(), *tree.walk()]:
        parent = path[-1] if path else tree
        for (name, later_namesakes), child in parent.by_key().items():
            if later_namesakes and child.is_certain_heading:
                names = (*(block.name for block in path), name)
                repeated[names] = child
    return repeated


def _quoted(block: ChangelogBlock) -> str:
    """Return the first line of a block that is not an overline, in quotes."""
    lines = block.text.splitlines()
    line = next((line for line in lines if line.strip(b"-=~^*#")), lines[0])
    return repr(line.strip().decode(errors="replace"))
