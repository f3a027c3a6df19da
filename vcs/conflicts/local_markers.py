"""Conflict markers in a working file. They are an uncommitted edit, and no commit takes them."""

from __future__ import annotations

from collections.abc import Mapping

from pyvcs.conflicts.answers import Answer, chosen_content
from pyvcs.conflicts.open_conflicts import check_no_markers, has_markers
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.merge.conflicts.conflict import Conflict, Form
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.take_sides import take_sides
from pyvcs.merge.display.git_markers import GitMarkers
from pyvcs.merge.text.conflict_markers import Labels, marker_length, read_blocks


def with_markers(file: ConflictFile, content: bytes, ours: Mapping[Conflict, int | None]) -> bytes:
    """Return a content with markers at places of one conflict file, given our side of each."""
    first = next(iter(ours))

    def chosen(take: Answer) -> dict[str, bytes]:
        return {
            conflict.place.id: chosen_content(conflict, take, index or 0) or b""
            for conflict, index in ours.items()
        }

    answers = chosen("base"), chosen("ours"), chosen("theirs")
    versions = [take_sides(file, first.path, content, answer) for answer in answers]
    labels = [side.label for side in first.place.sides]
    our_label = labels.pop(ours[first] or 0)
    their_label = labels[0]
    if None in versions:  # the file has changed there: compare it with the side that it never had
        if file.form is Form.VALUES:
            return content
        hidden = {place.id: place.sides[1].content for place in file.places}
        versions = [file.text_with(chosen("base")), content, file.text_with(hidden)]
        our_label = "as it is now"
        their_label = "the side that was not shown"
    tag = f"[conflict {first.place.id}]"
    texts = [version or b"" for version in versions]
    tagged = Labels(f"before {tag}", f"ours: {our_label} {tag}", f"theirs: {their_label} {tag}")
    return GitMarkers(tagged, "diff3", marker_length(texts)).around_lines(texts)


def remove_markers(files: PlannedFiles, path: bytes) -> None:
    """Plan to keep the upper side of each block of markers. Raises Refused if any would stay."""
    content = files.read(path) or b""
    if has_markers(content):
        content = b"".join(
            part if isinstance(part, bytes) else b"".join(part.sides[0].lines)
            for part in read_blocks(content)
        )
        check_no_markers(path, content)
        files.write(path, content)
