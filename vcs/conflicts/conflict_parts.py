"""Count how often a file contains what one side of a conflict has.

Indices and line numbers change from commit to commit. So the commit that wrote a side is found as
`git log -S` finds it: it has changed how often the side occurs.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence

from pyvcs.conflicts.answers import side_text
from pyvcs.conflicts.open_conflict import OpenConflict
from pyvcs.merge.documents.read_document import read_document
from pyvcs.merge.json.equality import canonical_text
from pyvcs.merge.json.pointer import split_pointer
from pyvcs.merge.json.value import Json, parse_json
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.text.blocks import blocks_of, merge_blocks
from pyvcs.merge.text.conflict_markers import Labels
from pyvcs.objects.conflict import ConflictSide
from pyvcs.objects.store.object_store import ObjectReader

Count = Callable[[bytes], Sequence[int]]
"""Returns for the content of a file how often it has each part. Raises NotJson."""


def count_values(objects: ObjectReader, item: OpenConflict, side: ConflictSide) -> Count:
    """Return a count of the value of a side, or of its items, at any index. Raises NotJson.

    If the side has removed the value, count that of the base.
    """
    conflict = item.conflict
    value = parse_json(side_text(objects, item, side if side.oid else conflict.base)).value
    steps = split_pointer(conflict.pointer or "")
    is_order = conflict.kind == ConflictKind.ORDER and isinstance(value, list)
    wanted = [*map(canonical_text, value if is_order and isinstance(value, list) else [value])]

    def count(content: bytes) -> list[int]:
        document = read_document(conflict.path_of(side), content or b"null")
        found = Counter(map(canonical_text, _values_at(document, steps + ["0"] * is_order)))
        return [found[each] for each in wanted]

    return count


def _values_at(value: Json, steps: Sequence[str]) -> Iterator[Json]:
    """Yield the values at a path, with any index in place of each of its indices."""
    if not steps:
        yield value
    elif isinstance(value, list):
        yield from (each for inner in value for each in _values_at(inner, steps[1:]))
    elif isinstance(value, dict) and steps[0] in value:
        yield from _values_at(value[steps[0]], steps[1:])


def count_lines(objects: ObjectReader, item: OpenConflict, side: ConflictSide) -> Count:
    """Return a count of the lines in conflict that a side has added or removed."""
    other = next(each for each in item.conflict.sides if each is not side)
    base, ours, theirs = ([side_text(objects, item, x)] for x in (item.conflict.base, side, other))
    wanted: list[bytes] = []
    for block in blocks_of(merge_blocks(base=base, ours=ours, theirs=theirs, labels=Labels())):
        wanted += {*block.sides[0].lines} ^ {*(block.base.lines if block.base else ())}

    def count(content: bytes) -> list[int]:
        found = Counter(content.splitlines(keepends=True))
        return [found[line] for line in wanted]

    return count
