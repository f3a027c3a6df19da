"""Find the local work that makes a machine differ from the others, if it only pulls."""

from __future__ import annotations

from shlex import quote

from pyvcs.errors import Refused
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.operations.heads import publish_merge
from pyvcs.operations.remotes import find_remote
from pyvcs.operations.status import status
from pyvcs.queries.vanished_content import vanished_content
from pyvcs.replica import Replica
from pyvcs.state.remote_state import RemoteState
from pyvcs.worktree.ignore import committed_ignore
from pyvcs.worktree.path_text import path_text, some_of


def check_local_work(replica: Replica) -> list[str]:
    """Return warnings for edits of tracked files, their conflicts, and commits that no remote has.

    New files get none, because a host may have its own, such as a key. Raises Refused if you are
    not on a shared branch, or if most files have vanished: don't sync then.
    """
    if not replica.has_worktree:
        return []
    current = status(replica)
    if current.branch is None or current.is_private:
        raise Refused(
            "you are not on a shared branch, so your files get no updates",
            hint="`pyvcs switch BRANCH` goes back",
        )
    vanished = vanished_content(replica, current.changes)
    if vanished.is_most_files:
        raise Refused(
            f"stopped, because {vanished.sentence}",
            hint="to get them back, connect their drive, or run `pyvcs restore .`",
        )
    warnings = []
    edited = [path_text(change.path) for change in current.changes if change.before is not None]
    added = [change.path for change in current.changes if change.before is None]
    if any(map(parse_conflict_name, added)):  # `restore` would leave these conflicts open.
        warnings.append(
            "a local edit has a conflict; `pyvcs resolve . --theirs` takes the shared version"
        )
    elif edited:  # A plain `diff` would also print new files, such as the host's settings.
        warnings.append(
            f"edited here, and not sent: {some_of(edited)};"
            " `pyvcs diff FILE` shows the edits, and `pyvcs restore .` drops them"
        )
    if current.remotes and all(remote.ahead for remote in current.remotes):
        hint = _drop_hint(replica, current.remotes[0].remote, current.branch)
        warnings.append(f"{current.branch} has commits that were not sent; {hint}")
    return warnings


def _drop_hint(replica: Replica, remote: str, branch: str) -> str:
    """Say how to move a branch back to what a remote had, without deleting our own files."""
    state = RemoteState.load(replica.backend, find_remote(replica, remote).state_key)
    heads = () if state is None else state.branches.get(branch, ())
    if not heads or not all(map(replica.store.has, heads)):
        return f"you can drop them once {remote} has a new commit on that branch"
    # The command works only if their tip is stored, and ours also merges the unsent commits.
    # One of their heads won't do: `switch -C` refuses to drop the others, which are shared.
    tip = heads[0] if len(heads) == 1 else publish_merge(replica, heads)
    if own := [path_text(path) for path in _own_files_at_risk(replica, tip)]:
        return (
            f"dropping them would delete {some_of(own)}. List what this machine needs in"
            " .pyvcsignore upstream, and delete the rest here; the next round then says how to"
            " drop the commits"
        )
    return f"`pyvcs switch -C {quote(branch)} {tip.short()}` drops them"


def _own_files_at_risk(replica: Replica, tip: Oid) -> list[bytes]:
    """Return the files that unsent commits added, and that a checkout of `tip` would delete.

    A plain commit of a hotfix also takes the host's own files, such as its settings.
    """
    store = replica.store
    current = replica.refs.position.commit
    if current is None:
        return []
    added: set[bytes] = set()
    for oid in replica.history.missing(wants=[current], haves=[tip]):
        parents = store.commit(oid).parents
        if len(parents) <= 1:
            changes = commit_differences(store, next(iter(parents), None), oid)
            added.update(path for path, before, _ in changes if before is None)
    removed = {path for path, _, after in commit_differences(store, current, tip) if after is None}
    ignore = committed_ignore(store, tip)
    return [
        path
        for path in sorted(added & removed)
        if replica.worktree.look(path) and not ignore.is_ignored(path, is_dir=False)
    ]
