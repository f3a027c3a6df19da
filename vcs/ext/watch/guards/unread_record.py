"""Store what a watcher knows about unread files, so that the next one can go on from there.

The file `unread` is a cache. If it is lost, a watcher learns what it can from the operation log.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any, NamedTuple

from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File
from pyvcs.state.state_file import StateFile


class UnseenVersion(NamedTuple):
    """A `version` of a file that no program has read, and the last one that a program may know."""

    base: File | None
    version: File


class UnreadRecord(NamedTuple):
    """The unread files after an `operation`, and those of them that a save has `overwritten`."""

    operation: int
    unseen: Mapping[bytes, UnseenVersion]
    overwritten: frozenset[bytes]
    running_ms: int | None
    """When a running watcher wrote this. None once it has stopped properly."""


def _to_json(record: UnreadRecord) -> dict[str, Any]:
    files = [
        [os.fsdecode(path), _file_text(base), _file_text(version), path in record.overwritten]
        for path, (base, version) in record.unseen.items()
    ]
    return {"operation": record.operation, "files": files, "running": record.running_ms}


def _from_json(document: dict[str, Any]) -> UnreadRecord:
    unseen, overwritten = {}, set()
    for name, base, version, is_overwritten in document["files"]:
        path = os.fsencode(name)
        unseen[path] = UnseenVersion(_parse_file(base) if base else None, _parse_file(version))
        if is_overwritten:
            overwritten.add(path)
    running_ms = None if document["running"] is None else int(document["running"])
    return UnreadRecord(int(document["operation"]), unseen, frozenset(overwritten), running_ms)


def _file_text(file: File | None) -> str:
    return "" if file is None else f"{file.mode.name} {file.oid}"


def _parse_file(text: object) -> File:
    mode, oid = str(text).split()
    return File(Mode[mode], Oid.from_hex(oid))


UNREAD = StateFile("unread", _to_json, _from_json, lambda: UnreadRecord(-1, {}, frozenset(), None))
