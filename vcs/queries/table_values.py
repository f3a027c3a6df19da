"""Read the rows and cells of a table in its versions, and follow them from one to another."""

from functools import lru_cache

from pyvcs.errors import InvalidDocument, PathUnknown
from pyvcs.merge.display.row_origins import RowOrigins, in_saved_form
from pyvcs.merge.file_format import is_binary
from pyvcs.merge.json.pointer import join_pointer, split_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.rules.rules import declared_key, rules_for_path
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.named_rows import Address, NamedRows, TableKey, Top, key_of_table, top_of
from pyvcs.merge.tree.side import rules_in
from pyvcs.merge.values.selector import Selector, is_pattern, name_in
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import in_quotes, path_argument
from pyvcs.queries.blame_search import FileVersion, FileVersions, Suspects
from pyvcs.queries.commit_files import file_in
from pyvcs.queries.pointer_hints import nothing_in_table

type Position = Address | str
"""A row or a cell, or the pointer of one that this version lacks."""


class TableValues:
    """The `Values` of a table. It uses the key that `commit` declares, or guesses one.

    Raises InvalidDocument for a binary file, and PathUnknown for a missing one.
    """

    cache_key = None
    """A guessed key depends on the version at which the search began."""

    def __init__(self, versions: FileVersions, commit: Oid, path: bytes) -> None:
        replica = versions.replica
        self.newest = FileVersion(path, file_in(replica, commit, path))
        tree = replica.history.graph.tree(commit)
        self.rules = rules_for_path(rules_in(replica.store, tree), path)
        self._declared = declared_key(path, self.rules)
        self._keys: dict[bytes, TableKey] = {}
        """By header. Guessing for each version would be slow, and could rename all rows."""
        # The earlier version of one step is the later one of the next.
        self._read = lru_cache(maxsize=3)(versions.read)
        self._top = lru_cache(maxsize=3)(self._read_top)
        self._latest_top = top_of(self._read(self.newest))
        self.rows = lru_cache(maxsize=3)(self._rows)
        self.origins = lru_cache(maxsize=2)(self._origins)
        if is_binary(self._read(self.newest)):
            raise InvalidDocument(
                f"{in_quotes(path)} in {commit.short()} is a binary file, so it has no rows",
                hint=f"`pyvcs log -- {path_argument(path)}` lists the commits that changed it",
            )

    def _read_top(self, file: FileVersion) -> Top:
        # Finding the header takes longer than following a row, and it rarely changes.
        text = self._read(file)
        if not text.startswith(self._latest_top.evidence):
            self._latest_top = top_of(text)
        return self._latest_top

    def _header(self, file: FileVersion) -> bytes:
        return self._top(file).header

    def _key(self, file: FileVersion) -> TableKey:
        header = self._header(file)
        if header not in self._keys:
            self._keys[header] = key_of_table(KeyedTable(self._read(file)), self._declared)
        return self._keys[header]

    def _rows(self, file: FileVersion) -> NamedRows:
        return NamedRows(KeyedTable(self._read(file)), self._key(file).columns)

    def _origins(self, earlier: FileVersion, later: FileVersion) -> RowOrigins:
        key, new = self._key(later), self._read(later)  # while it is still in the cache
        old, top = self._read(earlier), self._top(earlier)
        if converted := in_saved_form(old, new):
            return RowOrigins(*converted, key)
        return RowOrigins(old, new, key, top)

    def is_valid(self, file: FileVersion) -> bool:
        """Return False for a version that is binary, as after a save in UTF-16."""
        return not is_binary(self._read(file))

    def plain_pointer(self, selector: Selector) -> str | None:
        """Return the pointer that a selector is, or None if it has a pattern."""
        return None if is_pattern(selector.steps) else join_pointer(map(name_in, selector.steps))

    def position(self, pointer: str) -> Position:
        """Return the position of a pointer in the newest version.

        Raises PathUnknown if no single row can be meant.
        """
        rows = self.rows(self.newest)
        found = rows.find(pointer)
        if found is None and (not pointer or rows.is_repeated(split_pointer(pointer)[0])):
            raise self._unknown(f"has no single row at {pointer or 'the top level'}")
        return found or pointer

    def nothing_at(self, pointer: str) -> PathUnknown:
        """Return the error for a pointer that leads nowhere."""
        table, key = KeyedTable(self._read(self.newest)), self._key(self.newest)
        return nothing_in_table(self.newest.path, pointer, table, key.columns)

    def _unknown(self, problem: str) -> PathUnknown:
        path = self.newest.path
        return PathUnknown(
            f"{in_quotes(path)} {problem}",
            hint="write /KEY for a row, or /KEY/COLUMN for a cell;"
            f" `pyvcs blame {path_argument(path)} --pointer ''` lists all pointers",
            python="write /KEY for a row, or /KEY/COLUMN for a cell; `blame` lists all pointers",
        )

    def value(self, file: FileVersion, position: Position) -> SideValue:
        """Return the text of a cell, an object for a row, or ABSENT."""
        return ABSENT if isinstance(position, str) else self.rows(file).value(position)

    def pointer(self, file: FileVersion, position: Position) -> str:
        """Return the pointer of a position."""
        return position if isinstance(position, str) else self.rows(file).pointer(position)

    def records(self, file: FileVersion, position: Position) -> tuple[dict[str, Json], ...]:
        """Return the key of the row at a position, if it has one."""
        record = {} if isinstance(position, str) else self.rows(file).record(position.line)
        return (record,) if record else ()

    def find_unchanged(
        self, earlier: FileVersion, later: FileVersion, suspects: Suspects[Position]
    ) -> list[Position | None]:
        """Return the earlier position of each value that is equal there, or missing in both."""
        return [self._if_unchanged(earlier, later, position) for position in suspects.positions]

    def _if_unchanged(
        self, earlier: FileVersion, later: FileVersion, position: Position
    ) -> Position | None:
        if isinstance(position, Address):
            line = self.origins(earlier, later).same_line(position.line)
            if line is not None and self._header(earlier) == self._header(later):
                return Address(line, position.column)
        before = self.follow(earlier, later, position)
        if before is None:
            return None
        old, new = self.value(earlier, before), self.value(later, position)
        if old == new:
            return before
        if isinstance(before, str) or isinstance(position, str):
            return None
        # The texts differ, but a program may only have saved them in another form.
        changed = self.origins(earlier, later).changed_columns(position.line)
        if changed is None:
            return None
        if position.column is not None:
            return None if position.column in changed else before
        has_same_columns = self.rows(earlier).columns == self.rows(later).columns
        return before if has_same_columns and not changed else None

    def source(self, *_: object) -> None:
        """Return None, because a row can't leave its table."""

    def follow(
        self, earlier: FileVersion, later: FileVersion, position: Position
    ) -> Position | None:
        """Return the earlier position of a value, even if it has changed, or is missing in one.

        Returns None for a new row without a key: a line number says nothing about a missing row.
        """
        origins = self.origins(earlier, later)
        has_same_header = self._header(earlier) == self._header(later)
        if isinstance(position, str):
            if has_same_header and not origins.has_lost(split_pointer(position)[0]):
                return position
            return self._by_key(earlier, position)
        found = _old_address(origins, position)
        # A short row can stay the same while its table gets another column.
        if found and (has_same_header or (found.column or 0) < len(self.rows(earlier).columns)):
            return found
        pointer = self.pointer(later, position)
        return None if pointer.startswith("/#") else pointer

    def _by_key(self, file: FileVersion, pointer: str) -> Position | None:
        return None if pointer.startswith("/#") else self.rows(file).find(pointer) or pointer


def _old_address(origins: RowOrigins, address: Address) -> Address | None:
    """Return where a row or cell was, or None if the row or its column is new."""
    line, column = address
    if (old_line := origins.same_line(line)) is not None:
        return Address(old_line, column)
    if (edit := origins.edited_row(line)) is None:
        return None
    if column is None:
        return Address(edit.line)
    return Address(edit.line, origins.columns[column]) if column in origins.columns else None
