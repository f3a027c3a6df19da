"""Add rules to the text of `.pyvcs.toml`, and keep its comments and its other rules."""

from collections.abc import MutableMapping, Sequence
from typing import Any

lazy import tomlkit

from pyvcs.errors import InvalidRules
from pyvcs.merge.rules.rules_file import VERSION, read_rules

type RuleTable = MutableMapping[str, Any]
"""One `[[file.place]]` table of `.pyvcs.toml`: a JSON pointer and its merge rule."""


def with_rules(
    content: bytes | None,
    pattern: str,
    tables: Sequence[RuleTable],
    *,
    keep_other_keys: bool = False,
) -> bytes:
    """Return the `.pyvcs.toml` text `content`, with the rules in `tables` set for `pattern`.

    Existing rules are updated in place, to preserve their comments. New rules are appended in a new
    `[[file]]` section. None stands for a missing file. Raises InvalidRules for an invalid one.
    """
    if content is None:
        content = f"version = {VERSION}\n".encode()
    try:
        read_rules(content)
    except InvalidRules as error:
        raise InvalidRules(
            f"cannot add rules to .pyvcs.toml: {error.message}", hint="save a corrected file first"
        ) from None
    text = content.decode("utf-8-sig").replace("\r\n", "\n").rstrip("\n")
    document: Any = tomlkit.parse(text + "\n\n")  # tomlkit adds no line break before a new table.
    before = document.unwrap()
    files = [file for file in document.get("file", []) if file["path"] == pattern]
    existing = [table for file in files for table in file.get("place", [])]
    by_pointer = {table["pointer"]: table for table in tables}
    for table in existing:
        if table["pointer"] in by_pointer:
            kept = table.unwrap() if keep_other_keys else {}
            _replace_keys(table, {**kept, **by_pointer[table["pointer"]]})
    if missing := _tables_to_append(existing, tables):
        if "file" not in document:
            document["file"] = tomlkit.aot()
        document["file"].append({"path": pattern, "place": list(missing)})
    if document.unwrap() == before:
        return content
    newline = "\r\n" if b"\r\n" in content else "\n"
    text = tomlkit.dumps(document).rstrip("\n") + "\n"
    return text.replace("\n", newline).encode()


def _replace_keys(table: Any, wanted: RuleTable) -> None:
    """Update a TOML table in place to equal `wanted`. Comments on removed keys go to its header."""
    for key in sorted(set(table).difference(wanted)):
        if comment := table.value.item(key).trivia.comment:
            table.comment(f"{table.trivia.comment} {comment}".strip(" \t"))
        del table[key]
    for key, value in wanted.items():
        if table.get(key) != value:
            table[key] = value


def _tables_to_append(
    existing: Sequence[RuleTable], wanted: Sequence[RuleTable]
) -> Sequence[RuleTable]:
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
