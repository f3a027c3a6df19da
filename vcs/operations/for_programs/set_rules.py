"""Commit the merge rules of a program to `.pyvcs.toml`, and keep the rest of that file."""

from __future__ import annotations

from collections.abc import Mapping, MutableMapping, Sequence
from contextlib import suppress
from typing import Any, TypeAlias

from pyvcs.errors import InvalidRules, PathUnknown
from pyvcs.identity import Identity
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.rules.read_value_rule import rule_table, rules_of_mapping
from pyvcs.merge.rules.rules_file import VERSION, path_matcher, read_rules
from pyvcs.objects.oid import Oid
from pyvcs.operations.common.commit_contents import NewEdit, commit_one
from pyvcs.operations.common.new_commit import warn_of_unfit_rules
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica

_Table: TypeAlias = MutableMapping[str, Any]
"""One `[[file.place]]` table of `.pyvcs.toml`: a JSON pointer and its merge rule."""


def set_rules(
    replica: Replica, pattern: str, rules: Mapping[str, Any], *, author: Identity | None
) -> Oid:
    """Commit merge rules for the files that match `pattern` to `.pyvcs.toml`. Return the tip.

    Nothing is committed if the rules are already set. Raises InvalidRules if the pattern, a rule or
    the existing file is invalid.
    """
    # Check the arguments first, so that an error names them, and not the file.
    path_matcher(pattern)
    rules_of_mapping(rules)
    tables = [_table_to_store(pointer, rule) for pointer, rule in rules.items()]
    # Read under the lock, or we could overwrite the rules that another process is setting.
    with replica.transaction("commit") as tx:
        tip = tx.refs.current_tip
        old = _rules_file(replica, tip)
        new = _with_tables(old, pattern, tables)
        if tip is not None and new == old:
            return tip
        edit = NewEdit(f"Set merge rules for {pattern}", {RULES_PATH: new}, author=author)
        commit = commit_one(replica, tx, edit)
    warn_of_unfit_rules(replica, commit)
    return commit


def _table_to_store(pointer: str, rule: Any) -> _Table:
    if callable(rule):
        raise InvalidRules(
            f"rules[{pointer!r}]: a repository can't use a function as a rule,"
            " because every replica must compute the same merge",
            hint="use a rule such as 'counter', or apply your function to `Repository.conflicts()`",
        )
    table = {"pointer": pointer, **rule_table(pointer, rule)}  # People read the pointer first.
    return {key: value for key, value in table.items() if value is not None}  # TOML has no null.


def _rules_file(replica: Replica, tip: Oid | None) -> bytes:
    """Read and validate `.pyvcs.toml` in `tip`. If it is missing, return a file without rules."""
    content = f"version = {VERSION}\n".encode()
    if tip is not None:
        with suppress(PathUnknown):
            content = read_file(replica, tip, RULES_PATH.decode())
    try:
        read_rules(content)
    except InvalidRules as error:
        raise InvalidRules(
            f"cannot add rules to .pyvcs.toml: {error.message}", hint="save a corrected file first"
        ) from None
    return content


def _with_tables(content: bytes, pattern: str, tables: Sequence[_Table]) -> bytes:
    """Return the `.pyvcs.toml` text `content`, with the rules in `tables` set for `pattern`.

    Existing rules are updated in place, to preserve their comments. New rules are appended in a new
    `[[file]]` section.
    """
    import tomlkit  # It is slow to import, and most programs set no rules.

    text = content.decode().replace("\r\n", "\n").rstrip("\n")
    document: Any = tomlkit.parse(text + "\n\n")  # tomlkit adds no line break before a new table.
    before = document.unwrap()
    files = [file for file in document.get("file", []) if file["path"] == pattern]
    existing = [table for file in files for table in file.get("place", [])]
    by_pointer = {table["pointer"]: table for table in tables}
    for table in existing:
        if table["pointer"] in by_pointer:
            _replace_keys(table, by_pointer[table["pointer"]])
    if missing := _tables_to_append(existing, tables):
        if "file" not in document:
            document["file"] = tomlkit.aot()
        document["file"].append({"path": pattern, "place": list(missing)})
    if document.unwrap() == before:
        return content
    newline = "\r\n" if b"\r\n" in content else "\n"
    text = tomlkit.dumps(document).rstrip("\n") + "\n"
    return text.replace("\n", newline).encode()


def _replace_keys(table: Any, wanted: _Table) -> None:
    """Update a TOML table in place to equal `wanted`. Comments on removed keys go to its header."""
    for key in sorted(set(table).difference(wanted)):
        if comment := table.value.item(key).trivia.comment:
            table.comment(f"{table.trivia.comment} {comment}".strip())
        del table[key]
    for key, value in wanted.items():
        if table.get(key) != value:
            table[key] = value


def _tables_to_append(existing: Sequence[_Table], wanted: Sequence[_Table]) -> Sequence[_Table]:
    """Return the rules to append to `.pyvcs.toml` so that all `wanted` ones apply, in order.

    Later rules win. So if a program puts a new "/*" before its old "/price", the rule for "/price"
    has to be repeated after it. The order of two pointers without a `*` doesn't matter.
    """
    pointers = [table["pointer"] for table in existing]
    last_position = {pointer: position for position, pointer in enumerate(pointers)}
    for index, table in enumerate(wanted):
        pointer = table["pointer"]
        if pointer not in last_position:
            return wanted[index:]
        earlier = (other["pointer"] for other in wanted[:index])
        may_overlap = (other for other in earlier if "*" in other or "*" in pointer)
        if any(last_position[other] > last_position[pointer] for other in may_overlap):
            return wanted[index:]
    return []
