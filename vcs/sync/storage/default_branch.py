"""Record the default branch of a bucket, so that all machines that open it save to the same one.

Idea.        A cache stays on its branch when others are added, so a new cache can't tell from the
             names alone where the old ones are. A writer therefore records the default branch
             before it adds another. A deletion needs no record, because all caches then choose
             from the same names.
Cost.        One read for a push that adds a branch, and a write if the record is out of date.
"""

from collections.abc import Sequence

from pyvcs.errors import Corrupt, Usage
from pyvcs.refs.ref import Refs, check_ref_name
from pyvcs.replica import DEFAULT_BRANCH
from pyvcs.sync.storage.file_codec import StorageFiles

BRANCH_FILE = "branch"


def default_among(names: Sequence[str], recorded: str | None) -> str | None:
    """Return the `recorded` branch if it exists, or else `main`, `master` or the only branch.

    Among other names we choose none, because two servers could guess differently, and then each
    would miss the saves of the other.

    >>> default_among(["main", "trunk"], "trunk"), default_among(["dev", "next"], "trunk")
    ('trunk', None)
    """
    if len(names) == 1:
        return names[0]
    return next((name for name in (recorded, DEFAULT_BRANCH, "master") if name in names), None)


def recorded_branch(files: StorageFiles) -> str | None:
    """Return the name in the record. A damaged record counts as missing, so it gets replaced."""
    try:
        content = files.read(BRANCH_FILE)
        return None if content is None else check_ref_name(content.decode())
    except Corrupt, UnicodeDecodeError, Usage:
        return None


def record_branch(files: StorageFiles, name: str) -> None:
    """Record `name` as the default branch."""
    files.storage.overwrite(BRANCH_FILE, files.encode(BRANCH_FILE, name.encode()))


def keep_default_branch(
    files: StorageFiles, *, stored: Refs, changed: Refs, current: str | None
) -> None:
    """Record the default branch, if a push of the `changed` refs is about to add a branch.

    `current` is the branch of the writer. It only counts if the names of the first push don't tell.
    """
    names = stored.live_branches()
    added = [name for name in changed.live_branches() if name not in names]
    if not added:
        return
    recorded = recorded_branch(files)
    if names:
        default = default_among(names, recorded)
    else:
        default = recorded or default_among(added, None) or default_among(added, current)
    if default is not None and default != recorded:
        record_branch(files, default)
