"""Recognize the conflict files that a person has edited, so that no command drops their text."""

from collections.abc import Iterable, Mapping
from itertools import islice

from pyvcs.errors import Refused
from pyvcs.merge.conflicts.names import HEADERS, subject_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.paths.path_text import in_quotes, path_argument
from pyvcs.refs.operation_log import LoggedOperation
from pyvcs.refs.ref_codec import decode_position
from pyvcs.worktree.held_files import base_file
from pyvcs.worktree.stat_cache import StatCache

MAX_OPERATIONS = 200


def originals(
    store: ObjectStore, files: Mapping[bytes, Oid], cache: StatCache, log: Iterable[LoggedOperation]
) -> dict[bytes, Oid]:
    """Return the earlier version of the `files` that no recent commit or operation has written."""
    # What `undo` writes back may be the person's text.
    recent = [each for each in islice(log, MAX_OPERATIONS) if each.restores is None]
    written = [pair for each in reversed(recent) for pair in each.files_after().items()]
    written += [(path, row.file) for path in files if (row := cache.get(path))]
    latest = {path: file.oid for path, file in written if file}
    edited = set(files.items()) - {(path, file.oid) for path, file in written if file}
    for head in (each.before["head"] for each in recent if "head" in each.before):
        commit = decode_position(head).commit  # After a reset, the files are still those of it.
        edited -= {(at, old.oid) for at, _ in edited if (old := base_file(store, commit, {}, at))}
    earlier = {path: latest[path] for path, _ in edited if path in latest}
    return {path: oid for path, oid in earlier.items() if store.blob(oid).startswith(HEADERS)}


def edit_in_the_way(path: bytes) -> Refused:
    """Build the error for a command that would drop the edits of a conflict file."""
    return Refused(
        f"you have edited {in_quotes(path)}, and this would drop your text",
        hint=f"`pyvcs resolve {path_argument(subject_of(path))}` tries to use your text,"
        f" and `pyvcs restore {path_argument(path)}` discards it",
    )
