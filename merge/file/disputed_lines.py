"""Keep the conflicts of a document narrow, although only lines can show them.

Idea.        If the values merge, but their text can't be written, first give each version all
             values that nobody disputes, in its own text. Then merge these texts by lines.
Invariant.   Whichever side you take, you get the undisputed values of both. No side loses a word
             that it wrote, such as a comment or the quotes of `"NO"`, and none gets a new one.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress

from pyvcs.errors import InvalidDocument
from pyvcs.merge.documents.document import Document
from pyvcs.merge.documents.resolved_document import document_with_value
from pyvcs.merge.file.merge_document import sides_by_value
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import Chunk
from pyvcs.merge.sequence.diff3 import diff3, diff3_as_git
from pyvcs.merge.text.lines import split_lines
from pyvcs.merge.text.merge_text import diff3_of_lines
from pyvcs.merge.versions import Versions

type _Chunks = Sequence[Chunk[bytes]]

_WORD = re.compile(rb"[^\s,\[\]{}-]+")
_COMMENT = re.compile(rb"(\s*+)(?:.*?\s)??((?:#|;|//).*\n)")


def disputed_lines(name: str, texts: Versions[bytes], rules: FileRules) -> _Chunks:
    """Return a merge by lines with conflicts, or nothing if none keeps the invariant."""
    with suppress(InvalidDocument):
        documents, values = sides_by_value(name, texts, rules)
        for chunks in _candidates(texts, documents, values):
            with suppress(InvalidDocument):
                found = (documents.ours.read_like(side).value for side in _sides(chunks))
                if any(c.is_conflict for c in chunks) and all(
                    map(equal_values, found, values.heads)
                ):
                    return chunks
    return ()


def _candidates(
    texts: Versions[bytes], documents: Versions[Document], values: Versions[Json]
) -> Iterator[_Chunks]:
    yield diff3_of_lines(texts, diff3_as_git).chunks
    ours = document_with_value(documents.ours, values.ours, [texts.theirs]).content
    theirs = document_with_value(documents.theirs, values.theirs, [texts.ours]).content
    base = document_with_value(documents.base, values.base, sorted([ours, theirs])).content
    if not _words(b"\n".join([base, ours, theirs])).keys() <= _words(b"\n".join(texts)).keys():
        return  # No version shows how to write this, and `"a.b"` isn't `a.b` in TOML.
    heads = [
        b"".join(_with_own_words(texts.base, old, new))
        for old, new in zip(texts.heads, (ours, theirs), strict=True)
    ]
    # The new base is closer to the sides, but it can hide a dispute about a comment.
    close, safe = (diff3_of_lines([old, *heads], diff3).chunks for old in (base, texts.base))
    yield close if _sides(close) == _sides(safe) else safe


def _sides(chunks: _Chunks) -> list[bytes]:
    """Return the text with our side of all conflicts, and that with theirs."""
    pairs = ((c.ours, c.theirs) if c.is_conflict else (c.result, c.result) for c in chunks)
    return [b"".join(map(b"".join, side)) for side in zip(*pairs, strict=True)]


def _with_own_words(base: bytes, side: bytes, new: bytes) -> Iterator[bytes]:
    """Yield the `new` lines of a side, with the comments that it wrote, or else its own lines."""
    old, written = split_lines(side), set(split_lines(side)).difference(split_lines(base))
    in_base = _words(base)
    lost = (_words(side) - in_base) - (_words(new) - in_base)
    # Outside of comments, another copy of an old word is only a value, which may rightly change.
    in_comments = _words(b"".join(_comments(written)))
    lost = Counter({w: n for w, n in lost.items() if w in in_comments or w not in in_base})
    for chunk in diff3(base=old, ours=old, theirs=split_lines(new)).chunks:
        gone = written.difference(chunk.result)
        own = [line for line in chunk.base if line in gone and _words(line) & lost]
        comments = _comments(own)
        has_all = _words(b"".join(own)) & lost <= _words(b"".join(comments))
        yield from (*comments, *chunk.result) if has_all else chunk.base


def _comments(lines: Iterable[bytes]) -> list[bytes]:
    """Return the comment of each line that has one, as a line with the same indentation."""
    return [b"".join(found.groups()) for found in map(_COMMENT.match, lines) if found]


def _words(text: bytes) -> Counter[bytes]:
    return Counter(_WORD.findall(text))
