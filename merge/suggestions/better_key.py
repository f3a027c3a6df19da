"""Find a key with which a table would merge more finely. This never changes a merge.

A conflict covers whole rows if the merge can't tell which rows are the same, so taking a side drops
the other side's edits in them. Only a person can confirm a key, so we refuse the side, and name it.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from pyvcs.errors import InvalidDocument
from pyvcs.merge.file.merged_file import MergedFile
from pyvcs.merge.json.value_rules import FileRules, PointerPattern, ValueRule
from pyvcs.merge.rules.rules import declared_key, merge_format
from pyvcs.merge.suggestions.new_identity import (
    IdentityRule,
    Key,
    saves_rows,
    settles_cells,
    tables_on_offer,
)
from pyvcs.merge.table.by_key import RowsByKey
from pyvcs.merge.table.guess_key import has_renumbered_rows, key_to_propose
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.take_apart import take_apart
from pyvcs.merge.versions import Versions


def better_key(path: bytes, texts: Versions[bytes], rules: FileRules, merged: MergedFile) -> Key:
    """Return a key that leaves fewer conflicts or disputed cells than a table has `merged` to."""
    blocks = (part for part in merged.text if not isinstance(part, bytes))
    conflicts = [
        (b"".join(each.base.lines) if each.base else b"", *each.contents) for each in blocks
    ]
    if merge_format(path, rules) != "table" or not may_need_a_key(texts, conflicts):
        return ()
    with suppress(InvalidDocument):
        if key := stable_key(path, texts, rules):
            rule = PointerPattern.parse(""), ValueRule(identity=key, is_declared=True)
            with_key = replace(rules, value_rules=(*rules.value_rules, rule))
            again = IdentityRule(path, ("",), key).merge(texts, with_key)
            is_finer = settles_cells(texts.ours, before=_sides(merged), after=_sides(again))
            if is_finer and saves_rows(tables_on_offer(merged), again):
                return key
    return ()


def may_need_a_key(texts: Versions[bytes], conflicts: Sequence[Sequence[bytes]]) -> bool:
    """Return whether some `conflicts`, each given as its versions, are about several rows.

    If the header has changed, the doubt may be about the columns. A key would then only hide it.
    """
    if all(len(b"".join(rows).splitlines()) < 2 for rows in zip(*conflicts, strict=False)):
        return False
    with suppress(InvalidDocument):
        tables = [*filter(None, texts)]
        headers = {(*KeyedTable(table).names,) for table in tables}
        return len(headers) == 1 or has_renumbered_rows(*tables)
    return False


def stable_key(path: bytes, texts: Versions[bytes], rules: FileRules) -> Key:
    """Return the declared key of a table, or else a guessed one, that stays with its rows."""
    rejected: Key = ()
    key = declared_key(path, rules) or key_to_propose(*filter(None, texts))
    while key:
        rows = RowsByKey(take_apart(texts, key).tables, key)
        if not rows.is_renumbered or len(rows.doubtful) < 2:  # One row may only have been copied.
            break
        rejected += key
        key = key_to_propose(*filter(None, texts), without=rejected)
    return key


def _sides(merged: MergedFile) -> list[Sequence[bytes]]:
    return [part.contents for part in merged.text if not isinstance(part, bytes)]
