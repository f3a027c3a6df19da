"""Protect checkouts from "git bombs": tiny commits that expand to more files than a disk can hold.

Idea.        A tree can list the same subtree under many names. Ten names for one folder, nested ten
             levels deep, describe ten billion files in a few kilobytes. So we visit each distinct
             folder once, and count how many files it has and how often it occurs. Folders that are
             repeated excessively are left out, and all other files are checked out.
Cost.        Nothing for a checkout of up to MAX_FILES, otherwise linear in the distinct folders.
"""

from collections.abc import Collection, Iterator
from itertools import islice
from typing import NamedTuple

from pyvcs.errors import Refused
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import FOLDER, tree_entries
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import (
    MAX_COPIES,
    MAX_FILES,
    MAX_REPEATED_PATHS,
    Difference,
    File,
    commit_differences,
    entry_at,
    files_of,
)
from pyvcs.objects.tree import MAX_DEPTH


class CheckoutDifferences(NamedTuple):
    """The differences between two commits, and the folders of the new one that are left out."""

    found: list[Difference]
    left_out: tuple[bytes, ...]


def checkout_differences(
    objects: ObjectReader, before: Oid | None, after: Oid | None, left_out: Collection[bytes] = ()
) -> CheckoutDifferences:
    """Return the differences between two commits. `left_out` are skipped folders of the old one."""
    differences = _few_differences(objects, before, after)
    if differences is not None and not left_out:
        return CheckoutDifferences(differences, ())
    tree = None if after is None else objects.commit(after).tree
    if differences is not None:
        remaining = [
            path for path in left_out if tree is not None and entry_at(objects, tree, path)
        ]
        return CheckoutDifferences(differences, tuple(remaining))
    # There are too many files, so compare again without the repeated folders.
    repeated: set[Oid] = set()
    for commit in (before, after):
        if commit is not None:
            repeated |= repeated_folders(objects, objects.commit(commit).tree)
    differences = list(commit_differences(objects, before, after, without=repeated))
    return CheckoutDifferences(
        differences, () if tree is None else folders_at(objects, tree, repeated)
    )


def _few_differences(
    objects: ObjectReader, before: Oid | None, after: Oid | None
) -> list[Difference] | None:
    """Return all differences, or None if there are too many files or repeated folders."""
    try:
        differences = list(islice(commit_differences(objects, before, after), MAX_FILES + 1))
    except Refused:
        return None
    return differences if len(differences) <= MAX_FILES else None


def listed_files(
    objects: ObjectReader, tree: Oid, folder: bytes = b""
) -> Iterator[tuple[bytes, File]]:
    """Yield every file below a tree as `files_of` does, except in folders that are left out."""
    return files_of(objects, tree, folder, without=repeated_folders(objects, tree))


def left_out_of(objects: ObjectReader, tree: Oid) -> tuple[bytes, ...]:
    """Return the paths of folders that checkouts and lists of a tree leave out."""
    return folders_at(objects, tree, repeated_folders(objects, tree))


def repeated_folders(objects: ObjectReader, root: Oid) -> set[Oid]:
    """Return the trees below `root` that its checkout leaves out."""
    file_counts: dict[Oid, int] = {}  # with subfolders; an empty folder counts as a file
    entry_counts: dict[Oid, int] = {}
    subtrees: dict[Oid, list[Oid]] = {}

    def count(tree: Oid, depth: int = 0) -> int:
        if tree not in file_counts:
            entries = tree_entries(objects.canonical(tree)) if depth < MAX_DEPTH else []
            entry_counts[tree] = len(entries)
            subtrees[tree] = [Oid(oid) for letter, _, oid in entries if letter == FOLDER]
            inside = sum([count(subtree, depth + 1) for subtree in subtrees[tree]])
            file_counts[tree] = max(1, len(entries) - len(subtrees[tree]) + inside)
        return file_counts[tree]

    count(root)
    copies = dict.fromkeys(file_counts, 0) | {root: 1}
    for tree in reversed(file_counts):  # parent folders first
        for subtree in subtrees[tree]:
            copies[subtree] += copies[tree]
    repeated = {tree for tree, number in copies.items() if number > MAX_COPIES}
    too_large = {tree for tree in repeated if copies[tree] * file_counts[tree] > MAX_FILES}
    other_paths = sum(copies[tree] * entry_counts[tree] for tree in repeated - too_large)
    return repeated if other_paths > MAX_REPEATED_PATHS else too_large


def folders_at(
    objects: ObjectReader, tree: Oid, wanted: Collection[Oid], folder: bytes = b""
) -> tuple[bytes, ...]:
    """Return the paths of some trees below `tree`. Doesn't search inside them."""
    if not wanted:
        return ()
    paths: list[bytes] = []
    for name, mode, oid in objects.tree(tree):
        if oid in wanted:
            paths.append(folder + name)
        elif mode is Mode.TREE:
            paths += folders_at(objects, oid, wanted, folder + name + b"/")
    return tuple(paths)
