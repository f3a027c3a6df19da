"""Find a key with which a table would merge more finely. This never changes a merge.

A conflict covers whole rows if the merge can't tell which rows are the same. Only a person can
confirm a key, so side_cost.py names it when it refuses a side.
"""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from pyvcs.errors import InvalidDocument
from pyvcs.merge.file.merged_file import MergedFile
from pyvcs.merge.json.value_rules import FileRules, PointerPattern, ValueRule
from pyvcs.merge.rules.rules import declared_key
from pyvcs.merge.suggestions.new_identity import IdentityRule, Key, settles_cells
from pyvcs.merge.table.by_key import RowsByKey
from pyvcs.merge.table.guess_key import has_renumbered_rows, key_to_propose
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.take_apart import take_apart
from pyvcs.merge.versions import Versions


def is_better_key(
    path: bytes,
    key: Key,
    texts: Versions[bytes],
    rules: FileRules,
    conflicts: Sequence[Versions[bytes]],
) -> bool:
    """Return whether a `key` leaves a table fewer `conflicts` or disputed cells than it has."""
    if not key or not _may_need_a_key(texts):
        return False
    rule = PointerPattern.parse(""), ValueRule(identity=key, is_declared=True)
    with_key = replace(rules, value_rules=(*rules.value_rules, rule))
    try:
        again = IdentityRule(path, ("",), key).merge(texts, with_key)
    except InvalidDocument:
        return False
    after = [part.contents for part in again.text if not isinstance(part, bytes)]
    is_finer = settles_cells(texts.ours, before=[each.heads for each in conflicts], after=after)
    return is_finer and _saves_rows(texts.heads, again)


def _saves_rows(before: Sequence[bytes], merged: MergedFile) -> bool:
    """Return whether a side of a new merge has other rows than each table on offer `before`."""
    parts = [(each, each) if isinstance(each, bytes) else each.contents for each in merged.text]
    after = [b"".join(part[side] for part in parts) if parts else merged.content for side in (0, 1)]
    offered = [set(table.splitlines()) for table in before]
    return any(set(table.splitlines()) not in offered for table in after)


def _may_need_a_key(texts: Versions[bytes]) -> bool:
    """Return False if the doubt may be about changed columns. A key would then only hide it."""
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
