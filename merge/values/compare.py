"""Compare two versions of a file by value, and undo selected changes."""

from collections.abc import Collection, Iterable, Sequence

from pyvcs.errors import CannotWrite, InvalidDocument, Refused
from pyvcs.merge.file_format import format_of, is_binary
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules import declared_key
from pyvcs.merge.values.change import Change, Comparison
from pyvcs.merge.values.selector import Selector, literal, on_one_line
from pyvcs.paths.tree_paths import display
lazy from pyvcs.merge.documents.read_document import parse_document
lazy from pyvcs.merge.file.merge_document import with_toml_keys
lazy from pyvcs.merge.table.named_rows import TableKey
lazy from pyvcs.merge.values.documents import DocumentComparison
lazy from pyvcs.merge.values.tables import TableComparison

_MAX_LISTED = 4


def compare(
    path: bytes,
    old: bytes | None,
    new: bytes | None,
    rules: FileRules,
    key: Sequence[str] = (),
    selected: Iterable[str] = (),
    *,
    is_reversed: bool = False,
) -> Comparison:
    """Compare two versions; None is a missing file. `key` replaces the guessed key of a table.

    Records match as in blame, unless there are `selected` pointers. Their fields may be damaged, so
    `match_records` does without them. An index or a line in a pointer refers to `new`, or with
    `is_reversed` to `old`. Raises InvalidDocument if a version has no values.
    """
    selectors = [Selector.parse(pointer) for pointer in selected]
    if format_of(path) == "table":
        if is_binary(old or b"") or is_binary(new or b""):
            raise InvalidDocument(
                f"{display(path)} has no rows, because a version is binary or in UTF-16",
                hint="save it in UTF-8",
            )
        declared = declared_key(path, rules)
        wanted = TableKey(tuple(declared or key), is_declared=bool(declared))
        try:
            return TableComparison(
                old or b"", new or b"", wanted, rules, selectors, is_reversed=is_reversed
            )
        except InvalidDocument as error:
            problem = f"{display(path)} has no rows: {error.args[0]}"
            raise InvalidDocument(problem, hint="save it with LF or CRLF") from None
    try:
        after = None if new is None else parse_document(path, new)
        before = None if old is None else parse_document(path, old, like=after)
    except InvalidDocument as error:
        raise InvalidDocument(
            f"{display(path)} has no values: {error.args[0]}",
            hint="a pointer needs a table, or a valid JSON, YAML, TOML or INI file",
        ) from None
    if format_of(path) == "toml" and (parsed := [each for each in (before, after) if each]):
        rules = with_toml_keys(rules, parsed)
    return DocumentComparison(before, after, rules, selectors, is_reversed=is_reversed)


class Selection:
    """The `changes` at some `pointers` between the `versions` of a file.

    Neither version has a value at the `unfit` pointers. A `*` has skipped the records `left_out`.
    """

    def __init__(self, path: bytes, versions: Comparison, pointers: Iterable[str]) -> None:
        self.path, self.versions = path, versions
        found = {pointer: versions.changes(Selector.parse(pointer)) for pointer in pointers}
        self.unfit = [pointer for pointer, changes in found.items() if changes is None]
        by_place: dict[object, Change] = {}
        every = [change for changes in found.values() for change in changes or ()]
        for change in (change for change in every if not change.is_optional):
            # One pointer may select a new row, and another only one of its cells.
            if change.place not in by_place or not (change.is_wider or change.is_guess):
                by_place[change.place] = change
        self.changes = list(by_place.values())
        self.left_out = [each.pointer for each in every if each.place not in by_place]

    def undone(self) -> bytes:
        """Return the later version without the changes. Raises Refused if that needs a guess."""
        if tied := self.versions.linked(self.changes):
            raise Refused(
                f"in {display(self.path)}, a rule ties {_listed(tied)} to your selection",
                hint="select it, too, with another --pointer",
                python="pass a list of pointers that selects it, too",
            )
        return without(self.path, self.versions, self.changes)


def without(path: bytes, versions: Comparison, changes: Collection[Change]) -> bytes:
    """Return the later version without some changes. Raises Refused if they aren't separate."""
    if guesses := [change for change in changes if change.is_guess]:
        raise Refused(
            f"in {display(path)}, it is unclear which records of the two versions belong together"
            f" at {_listed(guesses)}",
            hint="in .pyvcs.toml, declare a field that never changes as their `identity`, and"
            " commit that; `pyvcs help rules` shows how",
            python="declare a field that never changes as their `identity`, with `set_rules`",
        )
    if wider := [change for change in changes if change.is_wider]:
        raise Refused(
            f"in {display(path)}, only one version has {_listed(wider)},"
            " so you can't select a part of it",
            hint=f"select all of it, as {on_one_line(literal(wider[0].pointer))}",
        )
    try:
        return versions.without(changes)
    except CannotWrite as error:
        raise Refused(
            f"the selected values of {display(path)} can't be changed alone: {error.args[0]}",
            hint="select the value around them, or the whole file",
            python="revert the change of the value around it, or pass the file in `paths`",
        ) from None


def _listed(changes: Sequence[Change]) -> str:
    pointers = list(dict.fromkeys(change.pointer for change in changes))
    more = f" and {len(pointers) - _MAX_LISTED:,} more" if len(pointers) > _MAX_LISTED else ""
    return on_one_line(", ".join(pointers[:_MAX_LISTED])) + more
