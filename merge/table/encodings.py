"""Convert a table that a spreadsheet has saved in a code page, so that it merges with UTF-8.

Other texts aren't converted, because they may declare their encoding, as XML does.
"""

import re
from collections.abc import Sequence
from contextlib import suppress

from pyvcs.merge.text.lines import differ_in_encoding, is_utf8
from pyvcs.merge.versions import Versions

_CODE_PAGES = (*(f"cp{number}" for number in range(1250, 1258)), "mac_roman")
_WORD = re.compile(r"(?:\w|[^\x00-\x7f])+", re.ASCII)
_ASIAN_PAGES = ("cp932", "gbk", "cp949", "cp950")
_SAVED_WORD = re.compile(rb"[?-\xff]+")


def in_utf8(texts: Versions[bytes]) -> Versions[bytes]:
    """Convert each version whose encoding is proven by words that it shares with one in UTF-8."""
    if all(map(is_utf8, texts)):
        return texts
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


def in_one_encoding(texts: Sequence[bytes]) -> tuple[list[bytes], list[list[str]]]:
    """Return versions in UTF-8 if one of them is, and for each, the pages that it may have had.

    This is for comparisons, and not for merges: it takes the likeliest page, not only a proven one.
    That page comes first. Any others fit as well, and would give other letters.
    """
    if not differ_in_encoding(texts):
        return list(texts), [[] for _ in texts]
    words = {word for text in filter(is_utf8, texts) for word in _SAVED_WORD.findall(text)}
    known = [word.decode() for word in words if not word.isascii()]

    def converted(text: bytes) -> tuple[bytes, list[str]]:
        own = set() if is_utf8(text) else set(_SAVED_WORD.findall(text))
        pages = (*_CODE_PAGES[2:], *_CODE_PAGES[:2], *_ASIAN_PAGES)  # Windows-1252 wins a tie.
        counts = {p: sum(word.encode(p, "replace") in own for word in known) for p in pages}
        readings: dict[bytes, str] = {}
        for page in (each for each in pages if counts[each] == max(1, *counts.values())):
            with suppress(UnicodeError):
                readings.setdefault(text.decode(page).encode(), page)
        return next(iter(readings), text), list(readings.values())

    results = list(map(converted, texts))
    return [text for text, _ in results], [pages for _, pages in results]
