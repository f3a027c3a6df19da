"""Find the files that `pyvcs check` reads: those of a revision, or on disk, in pyvcs or in git."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from pyvcs.errors import InvalidRules, RevisionUnknown
from pyvcs.git.run_git import GitRepository
from pyvcs.history.violations import snapshot_of
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.rules.rules_file import read_rules
from pyvcs.merge.values.violations import Snapshot
from pyvcs.queries.revision import resolve_commit
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.transaction import recover_checkout
from pyvcs.worktree.marked_files import unmarked_content


def has_checks(files: Snapshot) -> bool:
    """Return whether there is a rule to check. Raises InvalidRules, so that CI finds a typo."""
    content = files.read(RULES_PATH)
    try:
        return content is not None and any(each.checks for each in read_rules(content).paths)
    except InvalidRules as error:
        raise InvalidRules(
            f".pyvcs.toml is invalid: {error.message}",
            hint="correct the file; `pyvcs help rules` shows an example",
        ) from None


def files_in_pyvcs(replica: Replica, revision: str | None) -> Snapshot:
    """Return the files of a revision, by default those on disk that are not ignored."""
    if revision is not None or not replica.has_worktree:
        return snapshot_of(replica.store, resolve_commit(replica, revision or "HEAD"))
    recover_checkout(replica)
    paths = set(WorktreeScan(replica, replica.refs.position.commit).below(b""))

    def read(path: bytes) -> bytes | None:
        content = replica.worktree.read(path) if path in paths else None
        return content and (
            unmarked_content(replica.store, replica.worktree, path, content) or content
        )

    return Snapshot(lambda: paths, read)


@contextmanager
def files_in_git(top: str, revision: str | None) -> Iterator[Snapshot]:
    """Like `files_in_pyvcs`, for the working tree of git at `top`."""
    git = GitRepository(top)
    if revision is None:
        listed = git.run("ls-files", "-z", "--cached", "--others", "--exclude-standard")
        on_disk = {path: Path(top, os.fsdecode(path)) for path in listed.split(b"\0")[:-1]}
        files = {path: at for path, at in on_disk.items() if at.is_file(follow_symlinks=False)}
        yield Snapshot(files.keys, lambda path: files[path].read_bytes() if path in files else None)
        return
    code, listed, _ = git.attempt("ls-tree", "-rz", "--end-of-options", revision)
    if code:
        raise RevisionUnknown(
            f"git has no revision {revision!r}", hint="a shallow clone may need `git fetch` first"
        )
    entries = (entry.split(b"\t", 1) for entry in listed.split(b"\0")[:-1])
    blobs = {path: about.split()[2].decode() for about, path in entries if about.startswith(b"100")}
    with git.objects() as objects:
        yield Snapshot(
            blobs.keys, lambda path: objects.read(blobs[path], "blob") if path in blobs else None
        )
