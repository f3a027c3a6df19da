"""Check the uncommitted edits that an update has merged, like the result of any other merge."""

from collections.abc import Iterable, Iterator, Sequence

from pyvcs.merge.file.merged_file import FileConflict
from pyvcs.merge.file_format import REFRESH, is_lock_file
from pyvcs.merge.suggestions.checks import failed_checks
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import File
from pyvcs.paths.path_text import path_text, printable, some_of
from pyvcs.paths.tree_paths import base_name
from pyvcs.worktree.update.plan_update import EditMerge


def failed_check_warnings(objects: ObjectReader, merges: Iterable[EditMerge]) -> Iterator[str]:
    """Yield a warning for each merge that fails checks."""

    def content(file: File | None) -> bytes | None:
        return None if file is None else objects.blob(file.oid)

    for merge in merges:
        if not is_lock_file(merge.path):
            continue
        ours = content(merge.ours)
        theirs = content(merge.theirs)
        merged = content(merge.merged)
        if ours is None or theirs is None or merged is None:
            continue
        if failed := failed_checks(merge.path, merged, sides=[ours, theirs]):
            yield f"failed check: {describe_failed(merge.path, failed)}"


def describe_failed(path: bytes, failed: Sequence[FileConflict]) -> str:
    """Return why a file fails these checks, and what to do."""
    reasons = [printable(check.reason) for check in failed if check.reason]
    return f"{path_text(path)}: {some_of(reasons)}. {_advice(path)}"


def _advice(path: bytes) -> str:
    if command := REFRESH.get(base_name(path)):
        return f"Take either side of the file, run `{command}`, and then `pyvcs commit -a`"
    return (
        "The file has the changes of both sides, without markers:"
        " correct it, and run `pyvcs commit -a`"
    )
