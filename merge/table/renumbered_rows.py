"""Notice that a table is in conflict because its rows were renumbered. This changes no merge."""

from __future__ import annotations

from collections.abc import Sequence

from pyvcs.errors import InvalidDocument
from pyvcs.merge.table.by_key import RowsByKey
from pyvcs.merge.table.guess_key import has_renumbered_rows, key_to_propose
from pyvcs.merge.table.take_apart import take_apart
from pyvcs.merge.versions import Versions


def is_about_renumbered_rows(
    texts: Versions[bytes], key: Sequence[str], conflicts: Sequence[Sequence[bytes]]
) -> bool:
    """Return whether some `conflicts`, each given as its versions, may come from a renumbering.

    That gives a conflict for each row if the table has a declared `key`, and else one for them all.
    """
    if not all(texts):
        return False
    if key and len(conflicts) > 1 and is_renumbered_by(texts, key):
        return True
    has_several_rows = any(rows.count(b"\n") > 1 for versions in conflicts for rows in versions)
    try:
        return has_several_rows and has_renumbered_rows(*texts)
    except InvalidDocument:  # No key can apply, for example if lines end with a carriage return.
        return False


def is_renumbered_by(texts: Versions[bytes], key: Sequence[str]) -> bool:
    """Return whether a key applies, and a side has passed a value of it on to another row."""
    try:
        return RowsByKey(take_apart(texts, key).tables, key).is_renumbered
    except InvalidDocument:
        return False


def stable_key(texts: Versions[bytes]) -> tuple[str, ...]:
    """Return a guessed key that stays with its rows, or ()."""
    try:
        key = key_to_propose(*filter(None, texts))
    except InvalidDocument:
        return ()
    return key if key and not is_renumbered_by(texts, key) else ()
