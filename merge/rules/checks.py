"""Read the rules that data has to keep: `unique` and `refers-to`. They never change a merge."""

import json
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from pyvcs.errors import InvalidRules
from pyvcs.merge.json.value_rules import PointerPattern
from pyvcs.merge.rules.read_value_rule import text_value, text_values

CHECK_KEYS = {"unique", "refers-to"}


class Check(NamedTuple):
    """A rule of some `kind` for the values at `pointer`, and the `text` that declares it.

    With a `target`, each value must be among those there in `file`, which is b"" for its own.
    Otherwise, no two records of a list may have the same `fields`.
    """

    kind: str
    text: str
    pointer: PointerPattern
    fields: tuple[str, ...] = ()
    file: bytes = b""
    target: PointerPattern | None = None


def read_checks(table: Mapping[str, Any], where: str) -> Iterator[Check]:
    """Yield the checks of a `[[file.place]]`. Raises InvalidRules, which begins with `where`."""
    pointer = _pattern(text_value(table, "pointer", where) or "", where)
    unique, identity = (text_values(table, key, where) for key in ("unique", "identity"))
    if "unique" in table:
        if not unique or any("#/" in field or "*" in field for field in unique):
            raise InvalidRules(f'{where}: unique takes fields of one list, as in unique = "email"')
        yield Check("unique", _typed(table, "unique"), pointer, unique)
    if identity and identity != unique:
        yield Check("identity", _typed(table, "identity"), pointer, identity)
    if (reference := text_value(table, "refers-to", where)) is not None:
        file, separator, target = reference.removeprefix("/").partition("#")
        if not separator:
            raise InvalidRules(f'{where}: write refers-to as FILE#POINTER: "teams.csv#/*/id"')
        if {"*", "?"} & set(file) or {".", ".."} & set(file.split("/")):
            raise InvalidRules(f"{where}: refers-to needs the path of one file, from the root")
        text = _typed(table, "refers-to")
        yield Check("refers-to", text, pointer, (), file.encode(), _pattern(target, where))


def _typed(table: Mapping[str, Any], key: str) -> str:
    return f"{key} = {json.dumps(table[key], ensure_ascii=False)}"


def _pattern(pointer: str, where: str) -> PointerPattern:
    try:
        return PointerPattern.parse(pointer)
    except ValueError as error:
        raise InvalidRules(f"{where}: {error}") from None
