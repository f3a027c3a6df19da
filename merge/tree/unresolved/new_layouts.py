"""Separate the conflicts of a table that markers have to put into one block.

A dropped column spans the row of a disputed price, but each has an answer of its own.
"""

from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.text.lines import LF
from pyvcs.merge.tree.merge_entries import EntryMerge, FileEntries
from pyvcs.merge.tree.unresolved.resolutions import Sides
from pyvcs.merge.tree.unresolved.rows import MergedTable, merge_open_table
from pyvcs.merge.versions import Versions
from pyvcs.objects.tree import TreeEntry


def with_separate_layouts(merge: EntryMerge, entries: FileEntries, merged: TreeEntry) -> TreeEntry:
    """Replace the conflict that the merge of some `entries` has just recorded, if it has parts."""
    files = merge.conflicts.withdraw_lines(merge.path)
    hunks = [hunk for file in files for hunk in file.hunks]
    is_one_stretch = len(hunks) == 1 and all(LF in bytes.rstrip(side) for side in hunks[0].contents)
    table = _merged_by_rows(merge, entries) if is_one_stretch else None
    if table and table.layouts:
        files = [file for file in (table.rows, *table.layouts) if file.hunks]
        merged = merged._replace(oid=merge.objects.put(table.text))
    for file in files:
        merge.conflicts.add_file(merge.path, file)
    return merged


def _merged_by_rows(merge: EntryMerge, entries: FileEntries) -> MergedTable | None:
    oids = [entry.oid for entry in entries if entry and entry.mode.is_file]
    if len(oids) < len(entries) or merge_format(merge.path, merge.rules) != "table":
        return None
    blobs = merge.read(oids)
    assert blobs is not None  # The first merge has read them.
    texts = Versions(*(blobs[oid] for oid in oids))
    return merge.guarded(lambda: merge_open_table(merge, texts, Versions((), (), ()), Sides()))
