"""The model: what people asked for, and so what must survive."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from pyvcs.objects.conflict import Conflict
from pyvcs.objects.oid import Oid
from simulation.contents import (
    BLOCK,
    MARKER,
    TOKEN,
    Files,
    all_values,
    is_document,
    parse,
    tokens,
    value_at,
    without_base,
)
from simulation.versions import Version


@dataclass
class Model:
    """All that the checks know about the steps so far."""

    removed: set[str] = field(default_factory=set)
    """Tokens that somebody asked to remove. No other token may disappear."""
    copied: set[str] = field(default_factory=set)
    """Tokens that somebody asked to have again. No other token may be twice in a file."""
    moved: set[str] = field(default_factory=set)
    """Tokens that somebody moved. If one is in conflict at its old place, an answer may copy it."""
    homes: dict[str, tuple[str, str]] = field(default_factory=dict)
    """For each value in a record: the id of the record, and the key."""
    synced: dict[tuple[str, Oid], set[str]] = field(default_factory=dict)
    """For a branch and a commit on it: the replicas that synced it, and did not go back."""
    rewound: set[str] = field(default_factory=set)
    """Branches that were deleted or renamed. They may lose commits."""
    offered: set[Oid] = field(default_factory=set)
    """Commits that were on a shared branch during an exchange. No others may travel."""
    known: dict[str, set[Oid]] = field(default_factory=dict)
    """For each replica and backup: the commits that it has sent or received."""
    dropped: set[Oid] = field(default_factory=set)
    """Commits that a person took from a shared branch."""
    listed: set[Oid] = field(default_factory=set)
    """Blobs that any replica has erased or lost."""
    erased: dict[str, set[Oid]] = field(default_factory=dict)
    """For each replica and backup: the blobs that its owner has erased."""
    intact: dict[str, set[Oid]] = field(default_factory=dict)
    """For each replica: the listed blobs whose content it had at the last check."""

    def note_edit(self, path: str, old: str, new: str) -> None:
        """Note that somebody changed the text of a file."""
        self.removed |= tokens(old) - tokens(new)
        self.moved |= _moved(old, new)
        if not MARKER.search(new):  # two people may keep a line of a conflict at two places
            self.copied |= tokens(*BLOCK.findall(without_base(old)))
        for token, home in homes_in(parse(path, new) if is_document(path) else None).items():
            self.homes.setdefault(token, home)

    def note_decisions(self, version: Version, files: Files) -> None:
        """Note that edited files may decide conflicts of a version, and drop their other sides."""
        decided = [each for each in version.conflicts if _is_decided(each, version, files)]
        for conflict in decided:
            path = conflict.path.decode()  # a copy in another file doesn't keep a side
            there = {path: files[path]} if conflict.pointer and path in files else files
            self.removed |= version.in_sides([conflict]) - Version(there, {}).shown

    def note_going_back(self, name: str) -> None:
        """Note that a replica may no longer have what it has synced."""
        for names in self.synced.values():
            names.discard(name)


def _moved(old: str, new: str) -> set[str]:
    """Return the tokens that an edit moved, or that it kept once from two sides of a conflict."""
    old = without_base(old)
    kept = tokens(old) & tokens(new)
    before, after = ([x for x in TOKEN.findall(text) if x in kept] for text in (old, new))
    once = [*dict.fromkeys(before)]
    twice = {token for token in once if before.count(token) > 1}
    return twice.union(*(pair for pair in zip(once, after, strict=False) if pair[0] != pair[1]))


def homes_in(document: Any) -> dict[str, tuple[str, str]]:
    """Return the id of the record and the key for each value in the records of a document."""
    items = document.get("items", []) if isinstance(document, dict) else []
    return {value: (item.get("id"), key) for item in items for key, value in item.items()}


def _is_decided(conflict: Conflict, version: Version, files: Files) -> bool:
    """Return whether somebody changed the value in conflict, or the file of any other conflict."""
    for path in map(bytes.decode, conflict.paths):
        old, new = version.files.get(path), files.get(path)
        if old == new:
            continue
        if old is None or new is None or conflict.kind == "order":
            return True
        if conflict.pointer is None:
            return not (conflict.kind == "contents" and MARKER.search(new.text))
        shown = value_at(parse(path, old.text), conflict.pointer)
        return not tokens(shown) or shown not in all_values(parse(path, new.text))
    return False
