"""Check out the first commit of a new repository: a clone, or an import from git."""

from __future__ import annotations

from dataclasses import replace

from pyvcs.plumbing.move_head import check_out
from pyvcs.plumbing.update_refs import update_refs
from pyvcs.refs.ref import Position
from pyvcs.replica import Replica
from pyvcs.worktree.initial_checkout import write_new_tree
from pyvcs.worktree.open_folders import HAS_DIR_FD


def check_out_clone(replica: Replica) -> None:
    """Write the tip of the branch to the empty working tree of a new repository."""
    refs = replica.refs
    branch = refs.position.branch
    tip = refs.tips.get(branch or "")
    if tip is None:
        return
    new = replace(refs, position=Position(branch, tip))
    if not HAS_DIR_FD:
        check_out(replica, refs, new, f"follow {branch}")
        return
    root, may_fork = replica.worktree.root, replica.may_fork
    cache = write_new_tree(replica.store, root, tip, replica.progress, may_fork=may_fork)
    cache.save(replica.backend)
    update_refs(replica, refs, new, f"follow {branch}")
