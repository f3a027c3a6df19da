"""Keep git and pyvcs in sync when they share a working tree. See docs/formats/git.md.

Idea.        Both have their own objects and refs. A record has the refs on which they last agreed.
             What git has changed since then is imported, and what pyvcs has changed is exported.
             Neither changes a file.
Crashes.     The record is written last. If it is missing, the same step runs again.
"""

from __future__ import annotations

from collections.abc import Sequence

from pyvcs.git.colocated.agreed_refs import AgreedRefs, read_agreed, save_agreed
from pyvcs.git.colocated.export_refs import export_refs
from pyvcs.git.colocated.import_refs import import_refs
from pyvcs.git.run_git import GitRepository
from pyvcs.replica import Replica


def keep_in_step(replica: Replica) -> Sequence[str]:
    """Import changes from git, and export changes to it. Return notes for the user.

    Nothing is exported while git is in the middle of a merge.
    """
    with replica.locked("git import"):
        agreed, notes = exchange_refs(replica, read_agreed(replica))
        save_agreed(replica, agreed)
    return notes


def exchange_refs(replica: Replica, agreed: AgreedRefs) -> tuple[AgreedRefs, Sequence[str]]:
    """Import and export what changed since git and pyvcs agreed; return the new refs, and notes.

    The caller holds the lock, and saves the refs as the last step.
    """
    folder = replica.git
    assert folder is not None
    assert replica.location is not None
    git = GitRepository(replica.location.name)
    notes: Sequence[str] = ()
    there = folder.refs()
    if there != agreed.git:
        oids = import_refs(replica, git, agreed, there, action=folder.last_action())
        agreed = AgreedRefs(agreed.operation, there, oids)
    if replica.refs.operation != agreed.operation and folder.unfinished() is None:
        agreed, notes = export_refs(replica, git, agreed, folder.branches_elsewhere())
    return agreed, notes
