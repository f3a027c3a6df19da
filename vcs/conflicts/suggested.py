"""Compute the suggestions for open conflicts. They are never stored."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import cache, partial

from pyvcs.conflicts.edited_files import has_markers
from pyvcs.conflicts.open_conflict import OpenConflict
from pyvcs.merge.documents.read_document import read_document
from pyvcs.merge.json.value import Json, NotJson
from pyvcs.merge.merged_file import FileConflict
from pyvcs.merge.result import TEXT_KINDS, ConflictKind, Suggestion
from pyvcs.merge.suggestions.suggest_file import suggest_at_pointer
from pyvcs.merge.suggestions.suggest_text import suggest_text
from pyvcs.merge.text.merge_text import merge_text
from pyvcs.merge.tree.merge_entries import marker_labels
from pyvcs.objects.conflict import Conflict
from pyvcs.objects.oid import Oid
from pyvcs.objects.quick_stdlib.dataclasses import replace
from pyvcs.objects.store.object_store import ObjectReader


def suggestions_for(
    objects: ObjectReader, items: Iterable[OpenConflict], read: Callable[[bytes], bytes | None]
) -> dict[Oid, Suggestion]:
    """Return the suggestions by the oids of their conflicts. `read` returns a file as it is now.

    `items` are all open conflicts of their files. A place where more than two sides disagree has no
    suggestion, and neither has a text with a second conflict, such as one about its name.
    """
    places: dict[tuple[bytes, str | None], list[OpenConflict]] = {}
    for item in items:
        places.setdefault((item.conflict.path, item.conflict.pointer), []).append(item)
    document = cache(lambda path: read_document(path, read(path) or b""))
    found: dict[Oid, Suggestion] = {}
    for (path, _), here in places.items():
        if len(here) == 1 or all(item.conflict.kind == ConflictKind.ORDER for item in here):
            suggest = partial(_suggest, objects, read=read, document=partial(document, path))
            with suppress(NotJson):  # the document was edited, and is invalid now
                made = {item.oid: each for item in here if (each := suggest(item.conflict))}
                found |= made if len(made) == len(here) else {}
    return found


def _suggest(
    objects: ObjectReader,
    conflict: Conflict,
    *,
    read: Callable[[bytes], bytes | None],
    document: Callable[[], Json],
) -> Suggestion | None:
    sides = conflict.base, *conflict.sides
    is_supported = conflict.kind in (TEXT_KINDS if conflict.pointer is None else [*ConflictKind])
    are_files = all(side.mode is None or side.mode.is_file for side in sides)
    if len(conflict.sides) != 2 or not is_supported or not are_files:
        return None
    base, one, other = (None if side.oid is None else objects.blob(side.oid) for side in sides)
    if conflict.pointer is not None:
        values = FileConflict(ConflictKind(conflict.kind), conflict.pointer, base, one, other)
        shown = document() if conflict.kind == ConflictKind.ORDER else None
        return suggest_at_pointer(conflict.path, values, shown)
    if one is None or other is None:
        return None
    suggestion = suggest_text(conflict.path, base=base, ours=one, theirs=other)
    if suggestion is None:
        return None
    # Keep what was edited since the merge.
    marked = merge_text(base=base or b"", ours=one, theirs=other, labels=marker_labels(conflict))
    now = merge_text(base=marked.content, ours=read(conflict.path) or b"", theirs=suggestion.value)
    is_resolved = now.is_clean and not has_markers(conflict, now.content)
    return replace(suggestion, value=now.content) if is_resolved else None
