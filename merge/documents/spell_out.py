"""Write the sides of a document's open conflicts as text, for merges that can't go by value."""

from __future__ import annotations

from pyvcs.merge.documents.document import replace_value
from pyvcs.merge.documents.read_document import parse_document
from pyvcs.merge.json.marks.mark import Marks, Side, spelled_out, take
from pyvcs.merge.json.value import ABSENT, SideValue
from pyvcs.merge.sides import marker_label
from pyvcs.merge.text import parse_conflicts
from pyvcs.merge.text.blocks import with_blocks
from pyvcs.merge.text.conflict_markers import Text
from pyvcs.merge.text.lines import split_lines


def marks_as_blocks(path: bytes, content: bytes, marks: Marks) -> Text:
    """Return a document with a block between markers for each value in conflict.

    Writes the document once for each label, and turns the differences into blocks. Raises NotJson
    if the document is invalid, or doesn't show how to write a side.
    """
    marks = tuple(mark for mark in marks if mark.hides_sides)
    if not marks:
        return [content]
    document = parse_document(path, content)

    def written(value: SideValue, label: str) -> parse_conflicts.Side:
        text = b"" if value is ABSENT else replace_value(document, value).content
        return parse_conflicts.Side(marker_label(label), tuple(split_lines(text)))

    base = take(document.value, [(mark, mark.base) for mark in marks])
    sides = [written(*side) for side in spelled_out(Side(document.value, ""), marks)]
    return with_blocks(shown=content, base=written(base, marks[0].base.label), sides=sides)
