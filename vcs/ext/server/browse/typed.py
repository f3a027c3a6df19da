"""Check a value or lines that someone has typed to resolve a conflict, and fit them to the file."""

from codecs import BOM_UTF8

from pyvcs.conflicts.moved_records import file_following_moves
from pyvcs.conflicts.plan_resolutions import conflict_file_of
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.conflicts.undisputed_words import OwnValue
from pyvcs.errors import InvalidDocument, Usage
from pyvcs.ext.server.browse.rows import written_rows
from pyvcs.ext.server.browse.tables import Row, header_of, rows_below
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.names import has_markers
from pyvcs.merge.conflicts.take_sides import take_sides
from pyvcs.merge.json.parse_json import parse_value
from pyvcs.merge.json.value import Json
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.text.lines import LF, encode_merged, is_utf8, line_ending
from pyvcs.paths.path_text import in_quotes


def accepts_text(file: ConflictFile, conflict: OpenConflict) -> bool:
    """Return whether you can type a resolution: a value, or lines of a file in UTF-8."""
    if conflict.form is ConflictForm.VALUES:
        is_about_a_value = conflict.kind not in (ConflictKind.ORDER, ConflictKind.MOVE)
        return conflict.pointer is not None and is_about_a_value
    is_text = conflict.form in (ConflictForm.LINES, ConflictForm.FILES)
    return is_text and is_utf8(b"".join((file.text_with({}), *conflict.hunk.contents)))


def table_header(file: ConflictFile, conflict: OpenConflict) -> Row | None:
    """Return the first row of a CSV or TSV file, if all sides of a conflict are rows below it."""
    if conflict.form is not ConflictForm.LINES:
        return None
    above = ConflictFile(file.form, file.parts[: file.parts.index(conflict.hunk)])
    header = header_of(conflict.path, above.text_with({}))
    if header is None:
        return None
    versions = conflict.hunk.base, *conflict.hunk.contents
    are_rows = all(rows_below(header, conflict.path, lines) is not None for lines in versions)
    return header if are_rows else None


def typed_content(files: PlannedFiles, conflict: OpenConflict, take: dict[str, Json]) -> bytes:
    """Return the JSON or the lines for the `text`, `row` or `rows` of a request. Raises Usage.

    Lines get the line endings of the file, unless the text is `exact`.
    """
    file = conflict_file_of(files, conflict)
    header = table_header(file, conflict)
    try:
        match take:
            case {"row": values}:
                return typed_content(files, conflict, {"rows": [values]})
            case {"rows": [_, *_] as rows}:
                table = b"".join((file.text_with({}), conflict.hunk.base, *conflict.hunk.contents))
                content, is_exact = written_rows(header, conflict, rows, table), True
            case {"text": str(text)} if accepts_text(file, conflict):
                content, is_exact = text.encode(), take.get("exact") is True
            case {"text": str()}:
                raise Usage("you can't type a resolution for this conflict", hint="take a side")
            case _:
                raise Usage(f"this conflict has no resolution {take!r}")
    except UnicodeEncodeError:
        raise Usage("the text has an invalid character", hint="type it again") from None
    if conflict.form is ConflictForm.VALUES:
        file = file_following_moves(files, conflict.path, file)
        _check_value(file, conflict, content, document=files.read(conflict.path) or b"")
        return OwnValue(content)
    if has_markers(content):
        raise Usage("the text has conflict markers", hint="remove them")
    if header and rows_below(header, conflict.path, content) is None:
        raise Usage(
            f"each row needs {len(header.cells)} cells", hint="check its separators and quotes"
        )
    if is_exact:
        return _completed(conflict, content)
    return _encode_lines(file, conflict, content.decode().replace("\r\n", "\n"))


def _check_value(
    file: ConflictFile, conflict: OpenConflict, value: bytes, *, document: bytes
) -> None:
    try:
        parse_value(value)
    except InvalidDocument:
        hint = 'write JSON: a number like 4.50, a text in quotes like "tea", true, false or null'
        raise Usage("this is not a valid value", hint=hint) from None
    if take_sides(file, conflict.path, document, {conflict.hunk.id: value}, overwrite=True) is None:
        # For example, TOML has no null.
        raise Usage(f"{in_quotes(conflict.path)} can't hold this value", hint="type another one")


def _completed(conflict: OpenConflict, lines: bytes) -> bytes:
    """Add the byte order mark and the last line ending of the lines that a text replaces."""
    old = next(filter(None, conflict.hunk.contents), b"")
    if lines and old.endswith(LF) and not lines.endswith(LF):
        lines += b"\r\n" if old.endswith(b"\r\n") else LF
    return BOM_UTF8 + lines if old.startswith(BOM_UTF8) else lines


def _encode_lines(file: ConflictFile, conflict: OpenConflict, text: str) -> bytes:
    """Give a text the line endings and the byte order mark of the lines that it replaces."""
    old = next(filter(None, conflict.hunk.contents), b"")
    if not old.endswith(LF):  # It is the last line, so only the others can tell the line ending.
        old += line_ending(file.text_with({})) or LF
    elif text and not text.endswith("\n"):
        text += "\n"
    return encode_merged(text, base=old, ours=old, theirs=old)
