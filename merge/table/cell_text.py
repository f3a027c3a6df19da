"""Write a cell for people, so that diffs and warnings name a row in the same way."""

import json
import re

_NEEDS_QUOTES = re.compile(r'^$|^ | $|[",\\]|: |->')


def cell_text(cell: bytes) -> str:
    """Return the text of a cell, in quotes if its start or end would otherwise be unclear.

    >>> print(cell_text(b"New York"), cell_text(b"Lee, Ann"), cell_text(b""))
    New York "Lee, Ann" ""
    """
    text = cell.decode(errors="backslashreplace")
    is_plain = text.isprintable() and not _NEEDS_QUOTES.search(text)
    return text if is_plain else json.dumps(text, ensure_ascii=False)
