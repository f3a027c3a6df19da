"""Check an `identity` rule that a person names for a file in conflict, and merge by it.

pyvcs and the git driver share this module. It knows versions of a file, but no stored conflicts.
"""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from pyvcs.errors import InvalidDocument
from pyvcs.merge.display.missing_identity import pattern_for
from pyvcs.merge.documents.read_document import parse_document
from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.file.merged_file import MergedFile
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.json.rule_fit import misfit
from pyvcs.merge.json.value import SideValue
from pyvcs.merge.json.value_rules import FileRules, PointerPattern, ValueRule, trie_of
from pyvcs.merge.rules.rules import declared_key, merge_format
from pyvcs.merge.rules.write_rules import with_rules
from pyvcs.merge.table.dialect import Cells, changed_columns
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.versions import Versions

type Key = tuple[str, ...]
"""The fields or columns that together identify a record or row."""

type _Sides = Sequence[bytes]
"""The rows that the two sides of a conflict have."""


@dataclass(frozen=True, slots=True)
class IdentityRule:
    """A `key` for the lists at some `pointers` of one file. A table has the pointer ""."""

    path: bytes
    pointers: tuple[str, ...]
    key: Key

    def added_to(self, rules_file: bytes | None) -> bytes:
        """Return the text of `.pyvcs.toml` with this rule. Raises InvalidRules."""
        pattern = "/" + re.sub(r"[*?[\\]| $", r"\\\g<0>", self.path.decode())
        identity = self.key[0] if len(self.key) == 1 else list(self.key)
        tables = [{"pointer": pointer, "identity": identity} for pointer in self.pointers]
        return with_rules(rules_file, pattern, tables, keep_other_keys=True)

    def check(self, text: bytes, rules: FileRules) -> None:
        """Raise InvalidDocument unless each record of a version has a key of its own.

        `rules` are those of the file, including this one.
        """
        file_format = merge_format(self.path, rules, text)
        if file_format == "table":
            if declared_key(self.path, rules) != self.key:
                raise InvalidDocument(_OVERRULED)
            _check_rows(KeyedTable(text, self.key))
            return
        document = parse_document(self.path, text, file_format or "").value
        for path, items, _ in trie_of(map(PointerPattern.parse, self.pointers)).find(document):
            key = rules.rule_for(path).identity
            if self.key not in (key, (key,)):
                raise InvalidDocument(_OVERRULED)
            if reason := misfit(ValueRule(identity=key), [items]):
                raise InvalidDocument(reason)

    def merge(self, texts: Versions[bytes], rules: FileRules) -> MergedFile:
        """Check three versions, and merge them. Raises InvalidDocument if the key can't apply."""
        for text in filter(None, texts):
            self.check(text, rules)
        base, ours, theirs = texts
        merged = merge_versions(
            self.path, base=base or None, ours=ours, theirs=theirs, rules=rules, shown_head="ours"
        )
        if merged.note:
            raise InvalidDocument(merged.note.removeprefix("merged without its identity: "))
        has_blocks = any(not isinstance(part, bytes) for part in merged.text)
        if not (merged.is_clean or merged.value_conflicts or has_blocks):
            raise InvalidDocument("the whole file would need a review")
        return merged


_OVERRULED = "another rule in .pyvcs.toml overrides it"


def _check_rows(table: KeyedTable) -> None:
    rows = zip(table.body, map(table.key_of, table.body), strict=True)
    keys = Counter(key for row, key in rows if any(key) or any(table.dialect.cells(row)))
    for key, count in keys.items():
        if not any(key):
            raise InvalidDocument("it is empty in a row")
        if count > 1:
            value = b",".join(key).decode(errors="replace")
            raise InvalidDocument(f"{count} rows have the same value, {value!r}")


def identity_rule(
    path: bytes, key: Key, rules: FileRules, document: SideValue, pointers: Iterable[str | None]
) -> IdentityRule:
    """Return the rule for a table, or for the lists of a `document` with conflicts at `pointers`.

    Raises InvalidDocument if no record in conflict has the fields in `key`.
    """
    try:
        "".join((path.decode(), *key)).encode()
    except UnicodeError:
        raise InvalidDocument(".pyvcs.toml can only have names that are valid UTF-8") from None
    if merge_format(path, rules) == "table":
        return IdentityRule(path, ("",), key)
    lists = {list_with_key(document, pointer, key) for pointer in pointers}
    if not (patterns := sorted(pattern for pattern in lists if pattern is not None)):
        raise InvalidDocument("no conflict is about whole records that have this field")
    return IdentityRule(path, tuple(patterns), key)


def list_with_key(document: Any, pointer: str | None, key: Key) -> str | None:
    """Return the pointer for a rule, if `pointer` leads to a record with `key`, or a list of them.

    >>> list_with_key([{"items": [{"sku": "ash"}]}], "/0/items/0", ("sku",))
    '/*/items'
    """
    if pointer is None:
        return None
    has_key = ValueRule(identity=key).has_key_for
    parent, _, _ = pointer.rpartition("/")
    with suppress(KeyError):
        value: Any = resolve_pointer(document, pointer)
        if isinstance(value, list):
            records = (item for item in value if isinstance(item, dict))
            return pattern_for(document, pointer) if any(map(has_key, records)) else None
        if isinstance(resolve_pointer(document, parent), list) and has_key(value):
            return pattern_for(document, parent)
    return None


def settles_cells(table: bytes, *, before: Iterable[_Sides], after: Iterable[_Sides]) -> bool:
    r"""Return whether a new merge of a table leaves fewer conflicts, or fewer disputed cells.

    It isn't enough that the conflicts differ. If a side has changed the key of a row, a merge by
    that key only turns two edits into an edit against a deletion:

    >>> edits, deletion = (b"elm,5\n", b"ash,7\n"), (b"", b"ash,7\n")
    >>> settles_cells(b"name,n\n", before=[edits], after=[deletion])
    False
    """
    dialect = KeyedTable(table).dialect

    def cells(side: bytes) -> Cells:
        return tuple(cell for row in dialect.rows(side) for cell in dialect.cells(row))

    def count_disputed(conflicts: Iterable[_Sides]) -> int:
        return sum(len(changed_columns(cells(ours), cells(theirs))) for ours, theirs in conflicts)

    old, new = list(before), list(after)
    return len(new) < len(old) or count_disputed(new) < count_disputed(old)
