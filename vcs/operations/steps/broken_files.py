"""Warn if a commit makes a data file invalid. Otherwise, a colleague finds out in their merge."""

import json
from collections.abc import Iterable
from contextlib import suppress

from pyvcs.errors import Corrupt, InvalidDocument, ObjectMissing
from pyvcs.merge.file_format import BY_VALUE, MAX_MERGE_BYTES, format_of, is_binary
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import file_at
from pyvcs.paths.path_text import path_text, printable
from pyvcs.replica import Replica
lazy from pyvcs.merge.json.value_rules import NO_RULES
lazy from pyvcs.merge.values.checked_data import CheckedData

MAX_PARSED_BYTES = 1024 * 1024
"""YAML and TOML are slow to parse, and larger files mostly come from a program."""


def warn_of_broken_files(replica: Replica, oid: Oid, changed: Iterable[bytes]) -> None:
    """Name the `changed` files that can be parsed in the parents of a commit, but not in it."""
    store = replica.store

    def content_in(commit: Oid, path: bytes) -> bytes | None:
        file = file_at(store, store.commit(commit).tree, path)
        limit = MAX_PARSED_BYTES if format_of(path) in ("yaml", "toml") else MAX_MERGE_BYTES
        return store.blob_up_to(file.oid, limit) if file and file.mode.is_file else None

    with suppress(Corrupt, ObjectMissing):  # The commit is made, so the command must not fail.
        parents = store.commit(oid).parents
        for path in (path for path in changed if format_of(path) in (*BY_VALUE, "table")):
            old = [text for parent in parents if (text := content_in(parent, path))]
            new = content_in(oid, path) if old else None
            problem = "" if new is None else _problem(path, new)
            if problem and not any(_problem(path, text) for text in old):
                replica.warn(f"{path_text(path)} can no longer be parsed: {printable(problem)}")


def _problem(path: bytes, content: bytes) -> str:
    """Return why a file can't be parsed, or "". Our parsers are slow to load, so they come last."""
    if format_of(path) == "table" and not is_binary(content):
        return ""  # Every text is a valid table.
    with suppress(ValueError, RecursionError):
        json.loads(content.decode("utf-8-sig"), object_pairs_hook=_check_keys, parse_constant=int)
        return ""
    try:
        CheckedData(path, content, NO_RULES)
    except InvalidDocument as error:
        return error.message
    return ""


def _check_keys(members: list[tuple[str, object]]) -> None:
    if len(dict(members)) < len(members):
        raise ValueError("a key is repeated")
