"""The texts that filters remove: how to recognize one, and how to replace it in any content.

No text is ever stored or sent, so each person who follows a filter has to type it.
"""

import codecs
import hashlib
import json
import re
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from functools import cached_property
from itertools import product

from pyvcs.errors import Refused, Usage
from pyvcs.worktree.worktree import Content

MIN_TEXT_BYTES = 4

REPLACEMENT = b"REMOVED"

FILLER = b"X"
"""Replaces each byte in a binary file, which must keep its length because it may have offsets."""


class Text:
    """A text to remove, in each of its spellings. Raises Usage if it can't be removed.

    >>> Text(b"hunter2").removed_from_bytes(b"password: hunter2")
    b'password: REMOVED'
    """

    def __init__(self, text: bytes) -> None:
        if len(text) < MIN_TEXT_BYTES or b"\0" in text:
            raise Usage(
                f"this needs the text to remove: at least {MIN_TEXT_BYTES} bytes, and no NUL",
                hint="type it at the prompt, or pass it as one line on the standard input",
            )
        if text in REPLACEMENT or not text.strip(FILLER):
            raise Usage("this text is a part of what would replace it", hint="give a longer one")
        self._text = text
        # The longest comes first, so that it wins over a spelling with which it begins.
        self._spellings = sorted(_spellings(text), key=lambda each: (-len(each), each))
        self._pattern = re.compile(b"|".join(map(re.escape, self._spellings)))
        self._longest = len(self._spellings[0])

    @cached_property
    def hash(self) -> str:
        """Eight hex digits. They take a fifth of a second, so that guessing is slow."""
        return hashlib.scrypt(self._text, salt=b"pyvcs filter", n=2**14, r=8, p=5, dklen=4).hex()

    def is_in(self, pieces: Iterable[bytes]) -> bool:
        """Return whether a content has this text, even if it is spread over several pieces."""
        return _has_any(pieces, self._spellings)

    def is_in_utf16(self, pieces: Iterable[bytes]) -> bool:
        """Return whether a content has this text in UTF-16.

        No filter replaces it there, because all versions of pyvcs must compute the same commits.
        """
        spellings = (spelling.decode(errors="replace") for spelling in self._spellings)
        pairs = product(spellings, ("utf-16-le", "utf-16-be"))
        return _has_any(pieces, [spelling.encode(encoding) for spelling, encoding in pairs])

    def removed_from(self, content: Content) -> Content:
        """Return a content with the text replaced. It is never in memory as a whole."""
        is_binary = has_nul(content)

        def pieces() -> Iterator[bytes]:
            return self._replaced(content.pieces(), is_binary=is_binary)

        return Content(content.size if is_binary else sum(map(len, pieces())), pieces)

    def removed_from_bytes(self, content: bytes) -> bytes:
        """Return a small content with the text replaced."""
        return b"".join(self._replaced([content], is_binary=b"\0" in content))

    def _replaced(self, pieces: Iterable[bytes], *, is_binary: bool) -> Iterator[bytes]:
        """Yield the new content. It doesn't depend on where the old one is cut into pieces."""

        def replacement(match: re.Match[bytes]) -> bytes:
            return FILLER * len(match[0]) if is_binary else REPLACEMENT

        rest = b""
        for piece in pieces:
            window = rest + piece
            # From here on, the next piece may still complete a spelling, or make it a longer one.
            undecided = max(0, len(window) - self._longest + 1)
            for match in self._pattern.finditer(window):
                if match.start() < undecided < match.end():
                    undecided = match.end()
                    break
            yield self._pattern.sub(replacement, window[:undecided])
            rest = window[undecided:]
        yield self._pattern.sub(replacement, rest)

    def overlaps(self, other: Text) -> bool:
        """Return whether the result of removing both texts can depend on which goes first.

        >>> url, password, other = Text(b"ann:hunter2@db"), Text(b"hunter2"), Text(b"swordfish")
        >>> url.overlaps(password), other.overlaps(Text(b"secret"))
        (True, False)
        """
        pairs = product(self._spellings, other._spellings)
        return any(_runs_into(ours, theirs) or _runs_into(theirs, ours) for ours, theirs in pairs)


def has_nul(content: Content) -> bool:
    """Return whether a content has a NUL byte anywhere, which makes it binary for a filter."""
    return any(b"\0" in piece for piece in content.pieces())


def is_utf8(content: Content) -> bool:
    """Return whether a content is valid UTF-8. It is never in memory as a whole."""
    try:
        for _ in codecs.iterdecode(content.pieces(), "utf-8"):
            pass
    except UnicodeDecodeError:
        return False
    return True


def _has_any(pieces: Iterable[bytes], spellings: Collection[bytes]) -> bool:
    longest = max(map(len, spellings))
    window = b""
    for piece in pieces:
        window = window[-longest:] + piece
        if any(spelling in window for spelling in spellings):
            return True
    return False


def _runs_into(first: bytes, second: bytes) -> bool:
    """Return whether `second` can begin inside `first`."""
    ends = (first[start:] for start in range(len(first)))
    return second in first or any(map(second.startswith, ends))


def _spellings(text: bytes) -> set[bytes]:
    r"""Return the ways in which files spell a text. A conflict file has each value as JSON.

    You may type the value, or copy it from a document with its escapes.

    >>> sorted(_spellings(rb"Tr0ub\4dor"))
    [b'Tr0ub\\4dor', b'Tr0ub\\\\4dor']
    """
    typed = text.decode("utf-8", "surrogateescape")
    values = {typed, typed.replace("''", "'")}  # as in single quotes of YAML
    with suppress(ValueError):
        values.add(json.loads(f'"{typed}"'))
    spellings = set(values)
    for value, only_ascii in product(values, (True, False)):
        spellings.add(json.dumps(value, ensure_ascii=only_ascii)[1:-1])
    encoded = {text}
    for spelling in spellings:
        with suppress(UnicodeEncodeError):  # An escape can stand for half of a character.
            encoded.add(spelling.encode("utf-8", "surrogateescape"))
    return {spelling for spelling in encoded if len(spelling) >= MIN_TEXT_BYTES}


class Texts:
    """The texts that a person has typed so far. `ask` reads another one."""

    def __init__(self, ask: Callable[[], bytes]) -> None:
        self._ask = ask
        self._by_hash: dict[str, Text] = {}

    def __getitem__(self, text_hash: str) -> Text:
        return self._by_hash[text_hash]

    def ask_for_new(self) -> Text:
        """Ask for the text of a new filter. Raises Usage."""
        text = Text(self._ask())
        self._by_hash[text.hash] = text
        return text

    def require(self, hashes: Collection[str]) -> None:
        """Ask until the texts with these hashes are known. Raises Refused for any other text."""
        while not self._by_hash.keys() >= set(hashes):
            text = Text(self._ask())
            if text.hash not in hashes:
                raise Refused(
                    "this is not the text that the filter has removed; nothing was changed",
                    hint="ask whoever has run `pyvcs filter --text`, and type it as they did",
                )
            self._by_hash[text.hash] = text

    def removed_from(self, name: bytes) -> bytes:
        """Return a name without any of the known texts, so that a message can show it."""
        for text in self._by_hash.values():
            name = text.removed_from_bytes(name)
        return name
