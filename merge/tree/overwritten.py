"""Record the changes that a save has overwritten as conflicts, and leave the saved file as it is.

Idea.        The save was made without seeing the last version, so it is an edit of the one before.
             Their merge would be right for an editor with an old copy, but not for a generator that
             has left out a line on purpose. So a person decides: wherever the merge differs from
             the save, there is a conflict between the two. A binary file gets a copy.
Invariant.   Taking the hidden side of every hunk gives the merge, which also has the edits of the
             save, except where both have changed the same thing.
"""

from collections import Counter
from collections.abc import Sequence

from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, ConflictSide, Origin
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.names import ConflictName, short_id
from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.file.stale_save import undoes_a_line
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.sequence.diff3 import diff3_despite_moves
from pyvcs.merge.text.lines import split_lines
from pyvcs.merge.tree.merge_entries import EntryMerge
from pyvcs.merge.tree.new_conflicts import conflict_name
from pyvcs.merge.tree.unresolved.lines import join_conflict_files
from pyvcs.merge.versions import Versions
from pyvcs.objects.store.tree_files import File

_Origins = tuple[Origin, ...]


def overwritten_conflicts(
    merge: EntryMerge,
    versions: Versions[File | None],
    *,
    origins: Versions[_Origins],
    older: Sequence[tuple[bytes, ConflictFile]],
) -> dict[bytes, File | bytes | None]:
    """Return the conflict files to write or remove, by path; none if the save has kept everything.

    `versions.ours` was saved over `versions.theirs`, which had replaced `versions.base`. `older`
    are the open conflict files of lines, with their paths. They join the new one.
    """
    overwritten = versions.theirs
    assert overwritten is not None
    files = [file for _, file in older]
    file = merge.guarded(lambda: _conflict_of_lines(merge, versions, origins, files))
    if file is None:
        return {ConflictName(merge.path, short_id(overwritten.oid), is_copy=True).path: overwritten}
    if not file.hunks:
        return {}
    removed = dict.fromkeys(path for path, _ in older)
    return {**removed, conflict_name(merge.path, file).path: file.encode()}


def _conflict_of_lines(
    merge: EntryMerge,
    versions: Versions[File | None],
    origins: Versions[_Origins],
    older: Sequence[ConflictFile],
) -> ConflictFile | None:
    """Return the conflicts of a text, if any, or None for a file that is binary or too large."""
    contents = merge.read([file.oid for file in versions if file])
    if contents is None:
        return None
    texts = versions.map(lambda file: contents[file.oid] if file else b"")
    merged = _merge_preferring_theirs(merge, texts)
    if merged is None:
        return None
    # `echo tea >> list` reads nothing either, and a merge would see two additions at one position.
    is_kept = not undoes_a_line(old=texts.base, arrived=texts.theirs, save=texts.ours)
    if is_kept or merged == texts.ours:
        return ConflictFile(ConflictForm.LINES, ())
    file = _conflicts_between(texts._replace(theirs=merged), origins)
    return join_conflict_files(merge, texts.ours, [*older, file]) if older else file


def _merge_preferring_theirs(merge: EntryMerge, texts: Versions[bytes]) -> bytes | None:
    """Return the merge with their side at each conflict, or None for a binary file."""
    base, ours, theirs = texts
    merged = merge_versions(
        merge.path,
        base=base or None,
        ours=ours,
        theirs=theirs,
        rules=merge.rules,
        shown_head="theirs",
    )
    if merged.format == "binary":
        return None
    parts = [part if isinstance(part, bytes) else part.contents.theirs for part in merged.text]
    content = b"".join(parts) if parts else merged.content
    return content if merge.is_valid(content, ours=ours, theirs=theirs) else theirs


def _conflicts_between(texts: Versions[bytes], origins: Versions[_Origins]) -> ConflictFile:
    """Return a hunk for each difference between ours and theirs, in which ours is shown."""
    lines = texts.map(split_lines)
    parts: list[bytes | ConflictHunk] = []
    occurrences: Counter[tuple[bytes, bytes]] = Counter()
    for chunk in diff3_despite_moves(base=lines.base, ours=lines.ours, theirs=lines.theirs).chunks:
        base, ours, theirs = map(b"".join, (chunk.base, chunk.ours, chunk.theirs))
        if ours == theirs:
            parts.append(ours)
            continue
        occurrences[ours, theirs] += 1
        hunk_id = short_id(b"%d" % occurrences[ours, theirs], ours, theirs)
        sides = ConflictSide(ours, origins.ours), ConflictSide(theirs, origins.theirs)
        parts.append(ConflictHunk(hunk_id, ConflictKind.CONTENTS, base, sides, shown=ours))
    return ConflictFile(ConflictForm.LINES, tuple(parts))
