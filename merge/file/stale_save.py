"""Tell from its content that a file was saved from an old copy, which lacks what has arrived since.

Idea.        A save is *stale* if it has an edit of its own, has nothing of what arrived, and has
             all that the arrival replaced. We compare lines. In a document we compare values
             instead, because an app may write them all on one line, and in a table also cells.
Not handled. A binary file, a save without an edit, and an edit of the only line that had changed.
             To delete all that has arrived, together with another edit, looks like a stale save.
"""

import re
from codecs import BOM_UTF8, BOM_UTF16_BE, BOM_UTF16_LE
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from pyvcs.merge.file_format import BY_VALUE, format_of, is_binary
lazy from pyvcs.merge.documents.read_document import parse_if_valid
lazy from pyvcs.merge.json.items.match_items import id_members
lazy from pyvcs.merge.json.value import Json
lazy from pyvcs.merge.table.dialect import dialect_of, plain
lazy from pyvcs.merge.table.named_rows import text_of

MAX_PARSED_BYTES = 32 * 1024 * 1024
"""If all versions together are larger, only their lines are compared."""

_WORD = re.compile(rb"[\w\x80-\xff]+")


class _Part(NamedTuple):
    """A line, a value or a cell. Its `key` names it, wherever it is in the file."""

    key: object
    text: bytes
    item: bytes = b""
    """The name of the item of a list that a value is in. Only that tells two new records apart."""


type _Parts = Counter[_Part]


def old_copy_of(path: bytes, *, olds: Sequence[bytes], arrived: bytes, save: bytes) -> int | None:
    r"""Return which of the `olds`, the versions before `arrived`, a stale `save` was made from.

    >>> [
    ...     old_copy_of(b"list", olds=[b"tent\n"], arrived=b"tent\npassports\n", save=save)
    ...     for save in (b"big tent\n", b"tent\n", b"tent\nboth passports\n")
    ... ]
    [0, None, None]
    """
    *olds, arrived, save = texts = list(map(_in_utf8, (*olds, arrived, save)))
    undoes = (undoes_a_line(old=old, arrived=arrived, save=save) for old in olds)
    if not save or any(map(is_binary, texts)) or not any(undoes):
        return None
    for *old_parts, arrived_parts, saved_parts in _readings(path, texts):
        for index in _nearest_first(old_parts, saved_parts):
            if _is_stale(old_parts[index], arrived_parts, saved_parts):
                return index
    return None


def nearest_version(versions: Sequence[bytes], save: bytes) -> int:
    """Return which of the `versions` differs from a save in the fewest lines."""
    return _nearest_first(list(map(_lines, versions)), _lines(save))[0]


def undoes_a_line(*, old: bytes, arrived: bytes, save: bytes) -> bool:
    """Return whether a save lacks a line that has arrived, or has one that the arrival removed."""
    before, after, saved = (Counter(text.splitlines()) for text in (old, arrived, save))
    return bool((after - before) & (after - saved) or (before - after) & (saved - after))


def _is_stale(old: _Parts, arrived: _Parts, save: _Parts) -> bool:
    changes = arrived - old, old - arrived, save - old, old - save
    if (arrived - old) & (save - old):
        return False
    # A value that changes with every save, such as its time, tells us nothing.
    restless = set.intersection(*map(_keys, changes))
    gained, replaced, own, removed = (
        {part for part in parts if part.key not in restless} for parts in changes
    )
    if not (own or removed) or replaced & removed or _keys(gained) & _keys(own):
        return False
    return bool(replaced) or (bool(gained) and not _is_reworded(gained, own, old))


def _is_reworded(gained: set[_Part], own: set[_Part], old: _Parts) -> bool:
    """Return whether a save's `own` parts are an edit of those that an arrival has `gained`."""
    new_words = _words(gained) - _words(old) or _words(gained)
    kept, lost = len(new_words & _words(own)), len(new_words - _words(own))
    if kept != lost:
        return kept > lost
    return not _first_words(gained).isdisjoint(_first_words(own))  # as `buy milk` and `buy tea`


def _keys(parts: Iterable[_Part]) -> set[object]:
    return {part.key for part in parts}


def _words(parts: Iterable[_Part]) -> set[bytes]:
    return set(_WORD.findall(b" ".join(part.item or part.text for part in parts)))


def _first_words(parts: Iterable[_Part]) -> set[bytes]:
    return {word[0] for part in parts if (word := _WORD.search(part.item or part.text))}


def _nearest_first(versions: Sequence[_Parts], save: _Parts) -> list[int]:
    distances = [(version - save).total() + (save - version).total() for version in versions]
    return sorted(range(len(versions)), key=distances.__getitem__)


def _in_utf8(content: bytes) -> bytes:
    if content.startswith((BOM_UTF16_LE, BOM_UTF16_BE)):
        return content.decode("utf-16", "replace").encode()
    return text_of(content.removeprefix(BOM_UTF8)).encode()


def _readings(path: bytes, texts: Sequence[bytes]) -> Iterator[list[_Parts]]:
    """Yield the parts of all versions, for each way in which to compare them."""
    name = format_of(path, *texts) if sum(map(len, texts)) <= MAX_PARSED_BYTES else None
    if name in BY_VALUE:
        documents = [parse_if_valid(path, text or None, name) for text in texts]
        values = [Counter(_values((), each.value)) for each in documents if each]
        # If the arrival or the save has changed only a comment, their lines show more.
        if len(values) == len(texts) and not any(each in values[:-2] for each in values[-2:]):
            yield values
            return
    yield list(map(_lines, texts))
    if name == "table":
        yield [Counter(_cells(text)) for text in texts]


def _lines(text: bytes) -> _Parts:
    lines = filter(_WORD.search, map(bytes.strip, text.splitlines()))
    return Counter(_Part(line, line) for line in lines)


def _cells(text: bytes) -> Iterator[_Part]:
    """Yield the cells of a table, named by their column and by the first cell of their row."""
    dialect = dialect_of([text])
    rows = list(map(dialect.cells, dialect.rows(text)))
    for row in rows:
        for column, cell in zip(rows[0], row, strict=False):
            yield _Part((row[0], column), plain(cell))


def _values(key: tuple[str | bytes, ...], value: Json, item: bytes = b"") -> Iterator[_Part]:
    """Yield the scalars of a document. The items of a list are named by content, not by index."""
    if isinstance(value, dict):
        for name, member in value.items():
            yield from _values((*key, name), member, item)
    elif isinstance(value, list):
        for member in value:
            label = _label(member).encode(errors="replace")
            yield from _values((*key, label), member, label)
    else:
        yield _Part(key, str(value).encode(errors="replace"), item)


def _label(item: Json) -> str:
    """Return the id of an item, or else the string in it that has the most letters."""
    if not isinstance(item, dict | list):
        return str(item)
    if ids := id_members(item):
        return str(next(iter(ids.values())))
    members = item.values() if isinstance(item, dict) else item
    strings = sorted(each for each in members if isinstance(each, str))
    return max(strings, key=lambda text: sum(map(str.isalpha, text)), default="")
