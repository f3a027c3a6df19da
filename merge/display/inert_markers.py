"""Keep a spreadsheet from taking parts of conflict markers for formulas.

It would save `=======` as `Err:510`, which no longer looks like a marker, and it would compute the
formula in an author's name. An apostrophe at the start of a cell makes it text.
"""

import re

from pyvcs.merge.conflicts.names import tagged_ids
from pyvcs.merge.text.lines import split_lines

_OPENING = re.compile(rb"(?m)^<{7,}")
_START_OF_A_FORMULA = re.compile(rb'[,;\t] *+(?=[-+=@"])')
_INERT_SEPARATOR = re.compile(rb"(?m)^'(={7,}) \[conflict [0-9a-f]+\](?=\r?$)")


def with_inert_markers(marked: bytes) -> bytes:
    r"""Return a table with markers that are text in every cell. The middle one names its conflict.

    >>> with_inert_markers(b"<<<<<<< Eve,=6*7 [conflict 3f2a9c1e00]\n=======\n").splitlines()
    [b"<<<<<<< Eve,'=6*7 [conflict 3f2a9c1e00]", b"'======= [conflict 3f2a9c1e00]"]
    """
    length = max(map(len, _OPENING.findall(marked)), default=0)
    if not length:
        return marked
    separator, labelled = b"=" * length, (b"<" * length, b"|" * length, b">" * length)
    lines, conflict_id = split_lines(marked), ""
    for index, line in enumerate(lines):
        if line.startswith(labelled) and (ids := tagged_ids(line)):
            conflict_id = ids[-1]
            lines[index] = _START_OF_A_FORMULA.sub(rb"\g<0>'", line)
        elif line.startswith(separator) and conflict_id:
            ending = line.removeprefix(separator)
            lines[index] = b"'%b [conflict %b]%b" % (separator, conflict_id.encode(), ending)
    return b"".join(lines)


def with_usual_markers(content: bytes) -> bytes:
    """Undo what `with_inert_markers` did to the middle markers, so that the blocks can be read."""
    return _INERT_SEPARATOR.sub(rb"\1", content) if b"'=======" in content else content
