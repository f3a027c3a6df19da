"""`pyvcs sync --watch`: keep syncing with peers until a signal arrives, and commit edits."""

from __future__ import annotations

import logging
import signal
import threading
from functools import partial

from pyvcs import Change
from pyvcs.cli.exit_codes import DONE
from pyvcs.cli.format.text import some_paths
from pyvcs.cli.hooks import around_sync, ask_hook, checked_message, tell_hook
from pyvcs.cli.review_changes import warnings_of
from pyvcs.cli.service.log import PeerLog, start_log
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info
from pyvcs.errors import NothingToCommit, PyvcsError, Refused


def watch_peers(
    session: Session, remote: str | None, *, every: float, commits: bool, verify: bool
) -> int:
    """Keep syncing with `remote`, or with all known peers, until SIGINT or SIGTERM.

    With `commits`, also commit edits once files stop changing. Without `verify`, skip hooks that
    can stop a commit or a sync.
    """
    repository = session.repository
    folder = repository.root or repository.directory
    assert folder is not None
    committer = AutoCommitter(folder, verify=verify) if commits else None

    def before_round() -> None:
        if committer is not None:
            committer.poll()
        session.sync_with_git()

    is_over = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: is_over.set())
    watching = repository.peers.watch(
        remote,
        every=every,
        token=session.token,
        before_round=before_round,
        around_sync=partial(around_sync, session, verify=verify),
        after_round=PeerLog(folder).write,
    )
    info("watching; press Ctrl-C to stop")
    start_log()
    with watching:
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
            found = list(session.repository.status().changes)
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
        oid = session.repository.commit(
            checked_message(session, message) if self._verify else message,
        )
        _log.info(f"committed {oid.short()} {message}")
        tell_hook(session, "post-commit", str(oid))
