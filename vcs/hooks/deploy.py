"""Run the hook `deploy` until it has succeeded for the commit that is checked out."""

from __future__ import annotations

from dataclasses import replace

from pyvcs.conflicts.open_conflicts import count_conflicts
from pyvcs.errors import Refused
from pyvcs.hooks.run import Hooks, deploy_lock, hook_file, may_run_hooks
from pyvcs.objects.oid import Oid
from pyvcs.queries.branches import head
from pyvcs.replica import Replica
from pyvcs.state.deployed import DEPLOYED, Deployed


def deploy(replica: Replica) -> str:
    """Run the hook deploy, unless it has succeeded for this commit, and no edit was dropped since.

    Returns why the files are not deployed, or "" if they are, or if there is no such hook.
    Raises Locked if another process runs the hook for too long.
    """
    if not replica.has_worktree or not may_run_hooks(replica):
        return ""
    if hook_file(replica, "deploy") is None:
        _record(replica, Deployed())  # Otherwise the failure of a removed hook would stay forever.
        return ""
    with deploy_lock(replica, "the deploy hook"):
        commit = head(replica).commit
        if commit is None:
            return ""
        last = DEPLOYED.read(replica.backend)
        if _has_succeeded(commit, last):
            edited = _edited_files(replica, commit)
            if not _dropped_edits(replica, commit, last, edited):
                _record(replica, replace(last, edited=edited))
                return ""
        if obstacle := _deploy_obstacle(replica, commit):
            return f"the deploy hook waits, because {obstacle}"
        subject = f"the deploy hook for {commit.short()}"
        # If we are killed, this record stays, and the next sync tries again.
        _record(replica, Deployed(last.commit, f"{subject} has not finished"))
        if outcome := _run_deploy(replica, old=last.commit, new=commit):
            failure = f"{subject} {outcome}; it runs again after a sync"
            _record(replica, Deployed(last.commit, failure))
            return failure
        # The times are read after the run, or a hook that touches a file would start itself again.
        written_ns = max(_write_times(replica, commit).values(), default=0)
        edited = _edited_files(replica, commit)
        _record(replica, Deployed(str(commit), written_ns=written_ns, edited=edited))
        return ""


def _has_succeeded(commit: Oid, last: Deployed) -> bool:
    """Return whether the last run succeeded for `commit`."""
    return not last.failure and last.commit == str(commit)


def _dropped_edits(
    replica: Replica, commit: Oid, last: Deployed, edited: frozenset[bytes]
) -> set[bytes]:
    """Return the files that were edited since the last run, and equal the commit again.

    You may edit a file, and reload the service by hand. If you drop the edit before any sync has
    seen it, only the time of the file shows that. A file that is still `edited` doesn't count,
    since its edit may be unfinished.
    """
    times = _write_times(replica, commit)
    written = {path for path, time_ns in times.items() if time_ns > last.written_ns}
    return (written | last.edited) - edited


def _edited_files(replica: Replica, commit: Oid) -> frozenset[bytes]:
    """Return the tracked files that differ from the commit."""
    from pyvcs.queries.worktree_scan import WorktreeScan  # Most syncs never need it.

    changes = WorktreeScan(replica, commit).changes.values()
    return frozenset(change.path for change in changes if change.before is not None)


def _write_times(replica: Replica, commit: Oid) -> dict[bytes, int]:
    """Return when the content of each tracked file was last written, in nanoseconds."""
    worktree = replica.worktree
    entries = filter(None, (worktree.look(path) for path, _ in replica.stat_cache(commit).items()))
    return {entry.path: entry.stat.modified for entry in entries}


def _deploy_obstacle(replica: Replica, commit: Oid) -> str:
    """Return why no service should load the files now, or ""."""
    # Most syncs never need these.
    from pyvcs.operations.status import status
    from pyvcs.queries.vanished_content import vanished_content

    current = status(replica)
    if current.conflicts:
        return "there are conflicts; `pyvcs conflicts` lists them"
    if count_conflicts(replica, commit):
        return "the resolution of a conflict is not committed"
    if current.merging is not None:
        return f"a {current.merging.command} is in progress"
    if current.stop is not None:
        return "the sync has stopped at a conflict; `pyvcs status` says who can resolve it"
    if current.held:
        return "some files still have an old version; `pyvcs status` lists them"
    vanished = vanished_content(replica, current.changes)
    if vanished.is_most_files:
        return f"{vanished.sentence}; `pyvcs restore .` brings them back"
    return ""


def _run_deploy(replica: Replica, *, old: str, new: Oid) -> str:
    """Run the hook deploy. Returns "", or how it failed, such as "exited with 1"."""
    hooks = Hooks(replica)
    if hooks.find("deploy") is None:
        return "was skipped"
    try:
        code = hooks.run("deploy", old, str(new))
    except Refused as error:
        return f"did not start: {error.message}; {error.hint}"
    if code:
        return f"exited with {code}"
    if head(replica).commit != new:
        return "was still running when another commit was checked out"
    return ""


def _record(replica: Replica, deployed: Deployed) -> None:
    DEPLOYED.update(replica.backend, lambda _old: deployed)
