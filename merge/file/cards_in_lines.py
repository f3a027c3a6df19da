"""Keep each card once in a document that has to merge by lines.

Idea.        To lines, a move is a deletion and an addition, and a merge or an answer may make only
             one of them. So we count the ids in the text, which also works if a version doesn't
             parse. If the sides of a conflict have different ids, all conflicts become one. If that
             isn't enough, it covers all changed lines, and its sides are the two versions.
Invariant.   If all versions have an id equally often, so does the result with any answers.
Cost.        Linear in the texts.
"""

import re
from collections import Counter
from collections.abc import Iterable

from pyvcs.merge.json.items.match_items import PERMANENT_IDS
from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.sequence.myers import common_prefix, common_suffix
from pyvcs.merge.text.conflict_markers import Labels, Text, as_block
from pyvcs.merge.text.lines import split_lines
from pyvcs.merge.versions import Versions, joined_texts

type _Id = tuple[bytes, bytes]
"""A field and its value."""

_ID = re.compile(
    rb"""(?<![\w.-])(%b)["']?[ \t]*+[:=][ \t]*+["']?([^"'\r\n,{}\[\]]++)"""
    % "|".join(map(re.escape, PERMANENT_IDS)).encode()
)
_COMMENT = re.compile(rb"(?<!\S)(?:#|//).*")


def with_cards_once(text: Text, versions: Versions[bytes], labels: Labels, *, moved: bool) -> Text:
    """Widen a conflict that could lose or double an old card, or where we know that one `moved`."""
    old = _old_ids(versions)
    if not old and not moved:
        return text
    parts = [part if isinstance(part, bytes) else part.texts for part in text]
    if any(_among(old, head) != old for head in joined_texts(parts).heads):
        return _one_conflict(versions, labels)
    blocks = {index: part for index, part in enumerate(parts) if isinstance(part, Versions)}
    if not moved and all(_among(old, it.ours) == _among(old, it.theirs) for it in blocks.values()):
        return text
    start, end = min(blocks), max(blocks) + 1  # Any of them may have other lines of a moved card.
    return [*text[:start], *_one_conflict(joined_texts(parts[start:end]), labels), *text[end:]]


def keep_cards(before: Iterable[bytes], after: Iterable[bytes]) -> bool:
    """Return whether some changed versions have neither lost nor doubled an old card."""
    old = _old_ids(before)
    return all(_among(old, text) == old for text in after)


def _old_ids(versions: Iterable[bytes]) -> dict[_Id, int]:
    """Count the ids that all versions have equally often."""
    first, *others = map(_count_ids, versions)
    return {name: n for name, n in first.items() if all(other[name] == n for other in others)}


def _among(ids: dict[_Id, int], text: bytes) -> dict[_Id, int]:
    return {name: count for name, count in _count_ids(text).items() if name in ids}


def _count_ids(text: bytes) -> Counter[_Id]:
    """Count the members that identify a record, in any format.

    >>> list(_count_ids(b'- id: a # id: b\\n- {"id": 7, "paid": 1}'))
    [(b'id', b'a'), (b'id', b'7')]
    """
    return Counter((key, value.strip()) for key, value in _ID.findall(_COMMENT.sub(b"", text)))


def _one_conflict(texts: Versions[bytes], labels: Labels) -> Text:
    """Return a conflict from the first to the last line in which some texts differ."""
    lines = texts.map(split_lines)
    start = min(common_prefix(lines.base, head) for head in lines.heads)
    rest = lines.map(lambda each: each[start:])
    tail = min(common_suffix(rest.base, head) for head in rest.heads)
    chunk = Chunk(ChunkKind.CONFLICT, *(tuple(each[: len(each) - tail]) for each in rest))
    before, after = lines.base[:start], rest.base[len(rest.base) - tail :]
    return [part for part in (b"".join(before), as_block(chunk, labels), b"".join(after)) if part]
