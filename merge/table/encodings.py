"""Convert a table that a spreadsheet has saved in a code page, so that it merges with UTF-8.

Other texts aren't converted, because they may declare their encoding, as XML does.
"""

from __future__ import annotations

import re

from pyvcs.merge.text.lines import is_utf8
from pyvcs.merge.versions import Versions

_CODE_PAGES = (*(f"cp{number}" for number in range(1250, 1258)), "mac_roman")
_WORD = re.compile(r"(?:\w|[^\x00-\x7f])+", re.ASCII)


def in_utf8(texts: Versions[bytes]) -> Versions[bytes]:
    """Convert each version whose encoding is proven by words that it shares with one in UTF-8."""
    words = {word for text in filter(is_utf8, texts) for word in _WORD.findall(text.decode())}
    known = {word for word in words if not word.isascii()}

    def converted(text: bytes) -> bytes:
        if is_utf8(text) or not text.decode(errors="ignore").isascii():  # It may mix encodings.
            return text
        readings = {text.decode(page, "replace") for page in _CODE_PAGES}
        fitting = [each for each in readings if not known.isdisjoint(_WORD.findall(each))]
        is_certain = len(fitting) == 1 and "\ufffd" not in fitting[0]
        return fitting[0].encode() if is_certain else text

    return texts.map(converted)
