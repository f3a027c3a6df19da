"""The file `kept-ignored`, with what commits leave out. `SkipTracker` keeps it up to date.

Secrets and databases need no record, because their files show them.
"""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from functools import cached_property, lru_cache
from operator import or_
from typing import Any, NamedTuple

from pyvcs.arguments import path_str
from pyvcs.objects.backends.base import Backend
from pyvcs.paths.tree_paths import base_name
from pyvcs.state.state_file import StateFile
from pyvcs.worktree.skipped import Notes, SkipReason


class KeptOut(NamedTuple):
    """The files and folders that stay out, although no rule may ignore them."""

    paths: frozenset[bytes]
    reasons: Mapping[bytes, SkipReason]
    """Those of them that a guard holds, with its reason. They are forgotten once they are gone."""


@dataclass(frozen=True)
class Locations:
    """Where the paths that are or were ignored have been seen, to recognize them after a move."""

    inodes: Mapping[bytes, int]
    """For each path, the inode of that folder, or of the file's folder."""
    folder_births: Mapping[bytes, int]
    """When these folders were created, by their path, if that is known."""
    births: Mapping[bytes, tuple[int, int]]
    """The own inode and birth of the paths that a watcher of 1.0.0rc6 has followed."""

    @cached_property
    def paths_by_name(self) -> dict[bytes, dict[int, list[bytes]]]:
        """The recorded paths by their last name, and then by their inode."""
        paths: dict[bytes, dict[int, list[bytes]]] = {}
        for path, inode in self.inodes.items():
            paths.setdefault(base_name(path), {}).setdefault(inode, []).append(path)
        return paths


class Record(NamedTuple):
    """The whole file. It has one flat object, with the fields of all subjects."""

    kept: KeptOut
    locations: Locations
    notes: Notes
    is_new: bool
    """True from `init` until the first commit of these files. A pull or a save doesn't end it."""


def _to_json(record: Record) -> dict[str, Any]:
    kept, seen, notes, is_new = record
    values = kept._asdict() | notes._asdict() | {"ties": dict(notes.ties), "new": is_new}
    values |= {"inodes": seen.inodes, "folder_births": seen.folder_births, "births": seen.births}
    return {name: _json_of(value) for name, value in values.items()}


def _json_of(value: object) -> object:
    match value:
        case frozenset() | set():
            return sorted(map(path_str, value))
        case dict():
            return {path_str(path): _json_of(each) for path, each in value.items()}
        case SkipReason():
            return value.name
    return value


def _from_json(document: dict[str, Any]) -> Record:
    """Parse the record. Older versions write only some of its fields."""

    def by_path[Value](name: str, parse: Callable[[Any], Value]) -> dict[bytes, Value]:
        return {_path_of(path): parse(each) for path, each in dict(document.get(name, {})).items()}

    known = SkipReason.__members__
    reasons = {path: known[name] for path, name in by_path("reasons", str).items() if name in known}
    births = by_path("births", lambda pair: (int(pair[0]), int(pair[1])))
    notes = {name: _paths_of(document.get(name, ())) for name in Notes._fields if name != "ties"}
    return Record(
        KeptOut(_paths_of(document["paths"]), reasons),
        Locations(by_path("inodes", int), by_path("folder_births", int), births),
        Notes(**notes, ties=frozenset(by_path("ties", _paths_of).items())),
        is_new=document.get("new") is True,
    )


def _path_of(text: str) -> bytes:
    return bytes(text, "utf-8", "surrogateescape")


def _paths_of(texts: Iterable[str]) -> frozenset[bytes]:
    return frozenset(map(_path_of, texts))


class _RecordFile(StateFile[Record]):
    @lru_cache(maxsize=1)  # noqa: B019 - There is only one instance.
    def decode(self, content: bytes | None) -> Record:
        """Parse equal bytes only once: they list each ignored file, and every scan reads them."""
        return super().decode(content)


RECORD = _RecordFile(
    "kept-ignored",
    _to_json,
    _from_json,
    lambda: _from_json({"paths": ()}),
    repair_hint="stop `pyvcs watch`, delete .pyvcs/kept-ignored, and check `pyvcs status` for"
    " files that must not be committed",
)


def record_forced(backend: Backend, paths: set[bytes]) -> None:
    """Record that `add --force` or `mv` has staged these ignored files."""
    forced = Notes(forced=paths)
    RECORD.update(backend, lambda record: record._replace(notes=record.notes.combined(or_, forced)))


def mark_as_new(backend: Backend) -> None:
    """Record that `init` has created this working tree. A clone starts without files of yours."""
    RECORD.update(backend, lambda record: record._replace(is_new=True))
