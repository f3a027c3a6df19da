"""Load tables and documents as a program does, and select the values that checks compare.

All values become text, so that 7 in JSON equals 7 in a table. A missing value is "".
"""

import re
from collections.abc import Collection, Iterator, Sequence
from datetime import date, datetime, time
from typing import Any

from pyvcs.errors import InvalidDocument
from pyvcs.merge.documents.read_document import parse_document
from pyvcs.merge.documents.read_toml import load_toml
from pyvcs.merge.file_format import BY_VALUE, format_of, is_binary
from pyvcs.merge.json.items.match_items import ID_FIELDS, id_members
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer
from pyvcs.merge.json.value import ABSENT, members_of
from pyvcs.merge.json.value_rules import FileRules, Path, PointerPattern, trie_of
from pyvcs.merge.json.write_json import dump_json
from pyvcs.merge.parse_cache import cached_parse
from pyvcs.merge.rules.rules import declared_key, merge_format
from pyvcs.merge.table.dialect import unquoted
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.named_rows import NamedRows, text_of
from pyvcs.merge.table.preamble import index_of_name
from pyvcs.merge.text.lines import decode_text
lazy from pyvcs.merge.documents.load_yaml import load_yaml_data

_WRITTEN_PLAINLY = frozenset({str, int, date, time})


def data_format(path: bytes, rules: FileRules, content: bytes) -> str | None:
    """Return the format of a table or document, even if it merges as text, or else None."""
    names = (merge_format(path, rules, content), format_of(path, content))
    return next((name for name in names if name in (*BY_VALUE, "table")), None)


class CheckedData:
    """The data of a file. Raises InvalidDocument if it is invalid, or lacks a selected column.

    A table is an object of rows, named by their lines, as in "#12". They have only some `columns`.
    """

    def __init__(
        self, path: bytes, content: bytes, rules: FileRules, columns: Collection[str] = ()
    ) -> None:
        self._rules = rules
        self._columns: Collection[str] | None = None
        name = data_format(path, rules, content)
        if name is None or is_binary(content):
            raise InvalidDocument("it is neither a table nor a document in UTF-8")
        if name != "table":
            self._value = cached_parse((_load, name), content, lambda: _load(path, content, name))
        elif content.strip():
            key, wanted = declared_key(path, rules), frozenset({*columns, *ID_FIELDS})
            self._columns, self._value = cached_parse(
                (_rows, key, wanted),
                content,
                lambda: _rows(KeyedTable(content, header_with=key), wanted),
            )
        else:
            self._value = {}

    def records(
        self, pointer: PointerPattern, fields: Sequence[str]
    ) -> Iterator[tuple[Path, Iterator[tuple[str | int, tuple[str, ...]]]]]:
        """Yield the path of each list at a pointer, with the step to each record and its fields."""
        for field in fields:
            self._check_column((*pointer.steps, "*", field))
        for path, found in self._find(pointer.steps):
            members = dict(_members(found))
            columns = ([_field(record, field) for record in members.values()] for field in fields)
            yield path, zip(members, zip(*columns, strict=True), strict=True)

    def values(self, pointer: PointerPattern) -> Iterator[tuple[Path, str]]:
        """Yield the values at a pointer. A list stands for its items, an object for its keys."""
        self._check_column(pointer.steps)
        for path, found in self._find(pointer.steps):
            if isinstance(found, dict):
                yield from (((*path, key), key) for key in found)
            elif isinstance(found, list):
                yield from (((*path, index), _text(item)) for index, item in enumerate(found))
            else:
                yield path, _text(found)

    def record_at(self, path: Path) -> dict[str, str]:
        """Return the key of the innermost record on a path that has one."""
        value = self._value
        key: dict[str, str] = {}
        for depth, step in enumerate(path):
            value = value[step]
            identity = self._rules.rule_for(path[:depth]).identity
            declared = (identity,) if isinstance(identity, str) else identity
            fields = declared if isinstance(declared, tuple) else list(id_members(value))[:1]
            key = {field: text for field in fields if (text := _field(value, field))} or key
        return key

    def _check_column(self, steps: tuple[str, ...]) -> None:
        if self._columns is not None and steps[:-1] != ("*",):
            raise InvalidDocument(f"{join_pointer(steps)} is no column, such as /*/id")
        if self._columns is not None and steps[-1] not in self._columns:
            raise InvalidDocument(f"the table has no column {steps[-1]!r}")

    def _find(self, steps: tuple[str, ...]) -> Iterator[tuple[Path, Any]]:
        if steps[-2:-1] == ("*",) and re.fullmatch("[^*.0-9][^*.]*", steps[-1]):  # a fast path
            for path, found in self._find(steps[:-2]):
                for step, record in _members(found):
                    if isinstance(record, dict) and steps[-1] in record:
                        yield (*path, step, steps[-1]), record[steps[-1]]
        else:
            keys = self._rules.toml_keys  # As in other rules, `/a.b` also means the table `[a.b]`.
            patterns = map(PointerPattern, [steps, keys.split_path(steps) if keys else steps])
            yield from ((path, found) for path, found, _ in trie_of(patterns).find(self._value))


def _load(path: bytes, content: bytes, name: str) -> Any:
    """Return the data of a document. For YAML and TOML, `parse_document` follows the layout."""
    if name not in ("yaml", "toml"):
        return parse_document(path, content, name).value
    text = decode_text(content)
    return load_toml(text, parse_float=str) if name == "toml" else load_yaml_data(text)


def _rows(table: KeyedTable, wanted: Collection[str]) -> tuple[Collection[str], Any]:
    """Return the `wanted` columns that a table has, and its rows with only these."""
    table.check_line_endings()
    names = [text_of(name) for name, _ in table.columns]
    indexes = {name: at for name in wanted if (at := index_of_name(names, name)) is not None}
    rows = map(table.dialect.spelled_cells, table.body)
    return indexes, {
        f"#{line}": {
            name: text_of(unquoted(cells[at].strip(b" ")), "backslashreplace")  # loses no byte
            for name, at in indexes.items()
            if at < len(cells)
        }
        for line, cells in zip(NamedRows(table, ()).lines, rows, strict=True)
    }


def _members(value: Any) -> Any:
    return members_of(value) if isinstance(value, dict | list) else ()


def _field(record: Any, field: str) -> str:
    """Return a field, which may be a pointer into the record, or "" for the record itself."""
    if isinstance(record, dict) and field in record:
        return _text(record[field])
    return _text(resolve_pointer(record, field)) if field[:1] in ("", "/") else ""


def _text(value: Any) -> str:
    if type(value) in _WRITTEN_PLAINLY:
        return str(value)
    if isinstance(value, datetime):
        return value.isoformat().replace("+00:00", "Z")
    if isinstance(value, dict | list):
        return str(sorted((step, _text(member)) for step, member in members_of(value)))
    return "" if value is None or value is ABSENT else dump_json(value).decode()
