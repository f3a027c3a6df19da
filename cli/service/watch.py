"""`pyvcs sync --watch`: keep syncing with peers until a signal arrives, and commit edits."""

from __future__ import annotations

import logging
import os
import random
import signal
import threading
from functools import partial

from pyvcs.cli.exit_codes import DONE
from pyvcs.cli.format.text import some_paths
from pyvcs.cli.hooks import around_sync, ask_hook, checked_message, tell_hook
from pyvcs.cli.review_changes import warnings_of
from pyvcs.cli.service.background import PeerLog, in_background, start_log
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info
from pyvcs.errors import NothingToCommit, PyvcsError, Refused
from pyvcs.operations.commit import commit_worktree
from pyvcs.queries.snapshot import WorktreeSnapshot
from pyvcs.replica import Replica
from pyvcs.sync.gossip import Gossip, patterns_of
from pyvcs.sync.report import SyncReport
from pyvcs.sync.sync import sync
from pyvcs.worktree.changes import Change


def watch_peers(
    session: Session, remote: str | None, *, every: float, commits: bool, verify: bool
) -> int:
    """Keep syncing with `remote`, or with all known peers, until SIGINT or SIGTERM.

    With `commits`, also commit edits once files stop changing. Without `verify`, skip hooks that
    can stop a commit or a sync.
    """
    location = session.repository._replica.location
    assert location is not None
    folder = os.fsdecode(location.root or location.name)
    committer = AutoCommitter(folder, verify=verify) if commits else None

    def open_replica() -> Replica:
        if committer is not None:
            committer.poll()
        session.sync_with_git()
        return Replica.open(folder, search=False)

    def with_hooks(replica: Replica, address: str, token: str | None) -> SyncReport:
        with around_sync(session, address, verify=verify):
            return sync(replica, address, token=token)

    is_over = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: is_over.set())
    gossip = Gossip(
        open_replica,
        random.Random(),
        every=every,
        only=() if remote is None else (remote,),
        token=session.token,
        sync=with_hooks,
    )
    patterns_of(session.repository._replica)  # raises an error now if they are invalid
    info("watching; press Ctrl-C to stop")
    start_log()
    with in_background(partial(gossip.run, tell=PeerLog(folder).write), folder):
        is_over.wait()
    return DONE


_log = logging.getLogger(__name__)


class AutoCommitter:
    """Commits changes that were stable for one polling interval (debounce).

    No one confirms the commit. So it refuses files that people often add by mistake.
    """

    def __init__(self, folder: str, *, verify: bool) -> None:
        self._folder = folder
        self._verify = verify
        self._seen: list[Change] = []
        self._problem = ""

    def poll(self) -> None:
        """Commit the edits if they have not changed since the last call."""
        session = Session(self._folder)
        problem = ""
        try:
            repository = session.repository
            commit = repository._replica.refs.position.commit
            found = list(WorktreeSnapshot(repository._replica, commit).changes.values())
            if found and found == self._seen:
                self._commit(session, found)
            self._seen = found
        except NothingToCommit:
            pass  # someone else has just committed them
        except (PyvcsError, OSError) as error:
            problem = f"your edits are not committed: {error}"
        if problem and problem != self._problem:
            _log.warning(problem)
        self._problem = problem

    def _commit(self, session: Session, found: list[Change]) -> None:
        if warnings := warnings_of(found):
            raise Refused(f"{warnings[0]}; list it in .gitignore, or commit it yourself")
        if self._verify:
            ask_hook(session, "pre-commit")
        message = f"Edit {some_paths([change.path for change in found], limit=3)}"
        oid = commit_worktree(
            session.repository._replica,
            checked_message(session, message) if self._verify else message,
        )
        _log.info(f"committed {oid.short()} {message}")
        tell_hook(session, "post-commit", str(oid))
