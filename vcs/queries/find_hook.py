"""Find a hook, and decide whether it may run. Only hooks.py runs one."""

import os

from pyvcs.replica import Replica
from pyvcs.state.links import links_on_the_way

HOOKS = (
    "pre-commit",
    "commit-msg",
    "post-commit",
    "post-checkout",
    "post-merge",
    "pre-rebase",
    "post-rewrite",
    "pre-sync",
    "pre-push",
    "post-sync",
    "deploy",
    "notify",
)
"""All hooks. Those that run before something can stop it."""

RUNNING_HOOK = "PYVCS_HOOK"
"""Environment variable with the name of the running hook. Its own commands run no hooks."""


def find_hook(replica: Replica, name: str) -> str | None:
    """Return the path of a hook, or None if there is none or it must not run."""
    path = hook_file(replica, name)
    if path is None:
        return None
    assert replica.directory is not None
    if reason := _reason_to_skip(path, replica.directory, replica.root):
        replica.warn(f"the hook {path} was skipped: {reason}")
        return None
    return path


def may_run_hooks(replica: Replica) -> bool:
    """Return False in the repository of another user, and in a command that a hook started."""
    return replica.is_trusted and RUNNING_HOOK not in os.environ


def hook_file(replica: Replica, name: str) -> str | None:
    """Return the path of a hook, even if it has to be skipped. None if no hooks run here."""
    assert name in HOOKS
    pyvcs_dir = replica.directory
    if pyvcs_dir is None or not may_run_hooks(replica):
        return None
    folder = str(replica.config.get("core.hooksPath") or os.path.join(pyvcs_dir, "hooks"))
    path = os.path.join(replica.root or pyvcs_dir, os.path.expanduser(folder), name)
    return path if os.path.isfile(path) else None


def _reason_to_skip(path: str, pyvcs_dir: str, root: str | None) -> str:
    """Return why a hook must not run, or ""."""
    if _is_in_worktree(os.path.realpath(path), pyvcs_dir, root):
        return "it is in the working tree, so it could come from a sync"
    for link in links_on_the_way(path, start=pyvcs_dir):
        # A link to /usr/bin/make would run the Makefile of a peer.
        if _is_in_worktree(link, pyvcs_dir, root):
            return f"it leads through the symlink {link}, which could come from a sync"
    if not os.access(path, os.X_OK):
        return "it is not executable"
    owners = {os.stat(path).st_uid, os.lstat(path).st_uid}
    if hasattr(os, "geteuid"):  # Windows has no user ids.
        superuser = 0
        trusted = {superuser, os.geteuid(), os.stat(pyvcs_dir).st_uid}
        if not owners <= trusted:
            return "it belongs to another user"
    return ""


def _is_in_worktree(path: str, pyvcs_dir: str, root: str | None) -> bool:
    if root is None:
        return False
    return _is_in(path, os.path.realpath(root)) and not _is_in(path, os.path.realpath(pyvcs_dir))


def _is_in(path: str, folder: str) -> bool:
    return os.path.normcase(os.path.join(path, "")).startswith(
        os.path.normcase(os.path.join(folder, ""))
    )
