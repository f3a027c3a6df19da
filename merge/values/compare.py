"""Compare two versions of a file by value, and take selected values from one into the other."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence

from pyvcs.errors import CannotWrite, InvalidDocument, PathUnknown, Refused
from pyvcs.merge.file_format import format_of, is_binary
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules import declared_key
from pyvcs.merge.values.change import Change, Comparison
from pyvcs.merge.values.selector import Selector
from pyvcs.paths.path_text import in_quotes, path_argument, printable


def compare(
    path: bytes,
    old: bytes | None,
    new: bytes | None,
    rules: FileRules,
    key: Sequence[str] = (),
    selected: Iterable[str] = (),
) -> Comparison:
    """Compare two versions; None is a missing file. `key` replaces the guessed key of a table.

    Fields at the `selected` pointers may be damaged, so they don't help to match records.
    Raises InvalidDocument if a version has no values.
    """
    fields = {step for pointer in selected for step in Selector.parse(pointer).steps[1:]} - {"*"}
    # Each of the two formats needs only its own parser.
    if format_of(path) == "table":
        from pyvcs.merge.values.tables import TableComparison

        if is_binary(old or b"") or is_binary(new or b""):
            raise InvalidDocument(f"{in_quotes(path)} is a binary file, so it has no rows")
        declared = declared_key(path, rules)
        options = {"is_declared": bool(declared), "is_whole": rules.has_whole_rows}
        return TableComparison(old or b"", new or b"", declared or key, fields, **options)
    from pyvcs.merge.documents.read_document import parse_document
    from pyvcs.merge.values.documents import DocumentComparison

    try:
        after = None if new is None else parse_document(path, new)
        before = None if old is None else parse_document(path, old, like=after)
    except InvalidDocument as error:
        raise InvalidDocument(
            f"{in_quotes(path)} has no values: {error}",
            hint=f"`pyvcs blame {path_argument(path)}` shows lines",
        ) from None
    if format_of(path) == "toml" and (parsed := [each for each in (before, after) if each]):
        from pyvcs.merge.file.merge_document import with_toml_keys  # loads the merge engine

        rules = with_toml_keys(rules, parsed)
    return DocumentComparison(before, after, rules, fields)


def select(path: bytes, versions: Comparison, selectors: Iterable[Selector]) -> list[Change]:
    """Return the selected changes. Raises PathUnknown if a selector fits neither version."""
    found: dict[object, Change] = {}
    for selector in selectors:
        if (changes := versions.changes(selector._replace(typed=True))) is None:
            raise nothing_at(path, selector)
        found |= {c.place: c for c in changes if not (c.is_wider and c.place in found)}
    return list(found.values())


def take(
    path: bytes, pointers: Sequence[str], *, source: bytes, into: bytes, rules: FileRules
) -> tuple[bytes, list[Change]]:
    r"""Return `into` with the selected values of `source`, and the changes that this takes back.

    >>> old, new = b"id,zip,n\na,008,1\n", b"id,zip,n\na,8,2\n"
    >>> take(b"t.csv", ["/*/zip"], source=old, into=new, rules=FileRules())[0]
    b'id,zip,n\na,008,2\n'
    """
    versions = compare(path, source, into, rules, selected=pointers)
    changes = select(path, versions, map(Selector.parse, pointers))
    check_not_linked(path, versions, changes)
    return without(path, versions, changes) if changes else into, changes


def check_not_linked(path: bytes, versions: Comparison, changes: Collection[Change]) -> None:
    """Raise Refused if a rule, such as `together`, ties another change to these."""
    if tied := versions.linked(changes):
        raise Refused(
            f"in {in_quotes(path)}, a rule ties {printable(tied[0].pointer)} to your selection",
            hint="select it, too",
        )


def without(path: bytes, versions: Comparison, changes: Collection[Change]) -> bytes:
    """Return the later version without some changes. Raises Refused if they aren't separate."""
    if wider := [change for change in changes if change.is_wider]:
        names = ", ".join(printable(change.pointer) for change in wider[:4])
        is_doubt = len({change.after is ABSENT for change in wider}) > 1
        raise Refused(
            f"in {in_quotes(path)}, it is unclear which of these are the same record: {names}"
            if is_doubt
            else f"in {in_quotes(path)}, only one version has {names}, so a part can't be reverted alone",
            hint="correct those by hand, or declare a key" if is_doubt else "select all of it",
        )
    try:
        return versions.without(changes)
    except CannotWrite as error:
        raise Refused(
            f"the selected changes of {in_quotes(path)} can't be reverted alone: {error}",
            hint="select the value around them, or the whole file",
            python="revert the change of the value around it, or pass the file in `paths`",
        ) from None


def nothing_at(path: bytes, selector: Selector) -> PathUnknown:
    """Return the error for a selector that leads nowhere."""
    return PathUnknown(
        f"{in_quotes(path)} has nothing at {printable(selector.pointer)}",
        hint=f"`pyvcs blame {path_argument(path)} --pointer ''` lists all pointers",
        python="`blame` lists all pointers",
    )
