"""Say why a file can't be merged or compared as finely as usual. This never changes a merge."""

import json
from collections.abc import Sequence

from pyvcs.errors import InvalidDocument
from pyvcs.merge.file_format import BY_VALUE, format_of, is_binary
from pyvcs.merge.text.lines import differ_in_encoding, is_utf8
lazy from pyvcs.merge.documents.load_yaml import anchors_in
lazy from pyvcs.merge.documents.read_document import parse_document
lazy from pyvcs.merge.table.dialect import dialect_of
lazy from pyvcs.merge.table.keyed_table import KeyedTable

_SAMPLE_ROWS = 20
_DELIMITER_NAMES = {b",": "commas", b";": "semicolons", b"\t": "tabs"}


def encoding_obstacle(versions: Sequence[bytes]) -> str:
    """Return what is wrong with the encoding of some texts. It is empty for images and the like.

    >>> encoding_obstacle(["tea".encode("utf-16")] * 2)
    'it is in UTF-16; save it in UTF-8'
    >>> encoding_obstacle(["thé".encode("cp1252"), "thé".encode()])
    'one version is not in UTF-8; save it in that encoding'
    """
    in_utf16 = [json.detect_encoding(version) == "utf-16" for version in versions]
    if any(in_utf16):
        return f"{_subject(in_utf16)} is in UTF-16; save it in UTF-8"
    in_another = [not is_utf8(version) for version in versions]
    with_nul = list(map(is_binary, versions))
    if any(with_nul):
        remedy = "if it is a text, save it in UTF-8 without them"
        are_texts = not any(in_another) and all(map(_has_lines_but_no_padding, versions))
        return f"{_subject(with_nul)} has NUL bytes; {remedy}" if are_texts else ""
    if any(in_another):
        return f"{_subject(in_another)} is not in UTF-8; save it in that encoding"
    return ""


def _has_lines_but_no_padding(content: bytes) -> bool:
    """Return False for an archive of texts, and for other binary files that are valid UTF-8."""
    return b"\n" in content and b"\0\0" not in content


def _subject(are_affected: Sequence[bool]) -> str:
    return "it" if all(are_affected) else "one version"


def obstacle_to_values(path: bytes, base: bytes, sides: Sequence[bytes]) -> str:
    """Return why a table or document merges only by lines, or "" if nothing is wrong with it.

    Only the sides have to be valid. The `base` is pieced together from a conflict file, so nobody
    may have written it: for two added files, it is the lines that they happen to share.
    """
    versions = [side for side in sides if side]
    file_format = format_of(path)
    if file_format == "table":
        return obstacle_to_cells(sides)
    if file_format not in BY_VALUE:
        return ""
    try:
        for version in versions:
            parse_document(path, version)
    except InvalidDocument as error:
        return why_unreadable(error, versions)
    return anchor_obstacle(path, base, sides)


def anchor_obstacle(path: bytes, base: bytes, sides: Sequence[bytes]) -> str:
    """Return which YAML anchor only some sides have kept, or "". Lines can't follow its uses."""
    if format_of(path) != "yaml" or b"&" not in base:
        return ""
    try:
        old, *new = (anchors_in(parse_document(path, each).text) for each in (base, *sides))
    except InvalidDocument:
        return ""
    disputed = [name for name in old if len({name in anchors for anchors in new}) > 1]
    if not disputed:
        return ""
    return (
        f"one side has removed or renamed the anchor &{min(disputed)}, so check its aliases and"
        " their written-out copies"
    )


def why_unreadable(error: InvalidDocument, versions: Sequence[bytes]) -> str:
    """Return the error of a parser, or a cause that you can't see in an editor."""
    if any(b"\r" in version and b"\n" not in version for version in versions):
        return "its lines end with a carriage return alone; save it with LF or CRLF"
    obstacle = encoding_obstacle(versions)
    return f"{obstacle} ({error})" if obstacle else str(error)


def obstacle_to_cells(sides: Sequence[bytes]) -> str:
    """Return why the cells of a table can't merge, or "" if nothing is wrong with its form."""
    if differ_in_encoding(sides):
        return encoding_obstacle(sides)
    tables = [KeyedTable(side) for side in sides if side]
    try:
        for table in tables:
            table.check_line_endings()
    except InvalidDocument as error:
        return f"{error}; save it with LF or CRLF"
    delimiters = {table.dialect.delimiter for table in tables if len(table.columns) > 1}
    if len(delimiters) > 1:
        names = " and ".join(sorted(_DELIMITER_NAMES[each] for each in delimiters))
        return f"its versions have {names} as separators; save them all with the same one"
    if any(_has_few_names(table.names, table.body[:_SAMPLE_ROWS]) for table in tables):
        return "its header is unclear; begin it with a line that names all columns"
    return ""


def _has_few_names(names: Sequence[str], rows: Sequence[bytes]) -> bool:
    """Return whether most rows have twice as many values. A title doesn't show the delimiter."""
    wide = 2 * max(1, sum(map(bool, names)))
    counts = [sum(map(bool, dialect_of([row]).cells(row))) for row in rows]
    return 2 * sum(count >= wide for count in counts) > len(counts)
