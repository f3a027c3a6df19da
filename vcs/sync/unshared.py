"""Say that a sync leaves out the current branch, in the same words for commands and watchers."""

from __future__ import annotations

from shlex import quote

from pyvcs.queries.remotes import follows_shared, is_private
from pyvcs.replica import Replica


def not_sent_note(replica: Replica) -> str | None:
    """Return that the current branch was not sent, and how to send it; None if it is shared."""
    branch = replica.refs.position.branch
    if branch is None or branch not in replica.refs.unshared:
        return None
    share = f"`pyvcs sync -b {quote(branch)}`"
    if is_private(replica, branch):
        return f"{branch} is private, so it was not sent; {share} shares it"
    return (
        f"{branch} was not sent, because you haven't shared it: use `pyvcs pull` and `pyvcs push`,"
        f" or share it for good with {share}"
    )


def no_updates_note(replica: Replica) -> str | None:
    """Return why syncs bring nothing for the current branch of a host; None if they do."""
    branch = replica.refs.position.branch
    if branch is None or branch not in replica.refs.unshared or follows_shared(replica, branch):
        return None
    if is_private(replica, branch):
        return f"{branch} is private, so no updates come; `pyvcs switch BRANCH` goes back"
    return (
        f"{branch} is not shared, so no updates come; use `pyvcs pull` here,"
        f" or run `pyvcs sync -b {quote(branch)}` where you work on it"
    )
