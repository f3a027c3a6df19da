"""Propose the key of a table or list on a card, and read the key that a page declares."""

from collections.abc import Sequence

from pyvcs.errors import Usage
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.value_hunks import decode_value
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import ValueRule
from pyvcs.merge.suggestions.new_identity import Key


def key_for_card(conflict: OpenConflict, proposed: Sequence[Key]) -> Json:
    """Return the key of a conflict's row or record, among those proposed for its file, or None."""
    if conflict.pointer is not None:  # Each list of a document may have another key.
        record = decode_value(conflict.hunk.base)
        proposed = [key for key in proposed if ValueRule(identity=key).has_key_for(record)]
    return list(proposed[0]) if proposed else None


def requested_key(take: Json) -> Key:
    """Return the fields of a resolution that declares a key, or else none. Raises Usage.

    >>> requested_key({"identity": ["sku"]}), requested_key("base")
    (('sku',), ())
    """
    match take:
        case {"identity": [_, *_] as fields} if all(isinstance(each, str) for each in fields):
            return tuple(map(str, fields))
        case {"identity": _}:
            raise Usage("an identity is a list with the names of one or more fields")
    return ()
