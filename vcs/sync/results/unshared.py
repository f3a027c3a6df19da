"""Messages that tell the user that the current branch doesn't sync, because it isn't shared."""

from shlex import quote

from pyvcs.queries.remotes import follows_shared, gone_from, is_private
from pyvcs.replica import Replica


def not_sent_note(replica: Replica) -> str | None:
    """Return a message that the sync didn't send the current branch, and how to send it.

    Returns None if the branch is shared, and so takes part in syncs, or if HEAD is detached.
    """
    branch = replica.refs.position.branch
    if branch is None or branch not in replica.refs.unshared:
        return None
    if remote := gone_from(replica, branch):
        return f"{branch} is gone from {remote}, so it was not sent"
    share = f"`pyvcs sync -b {quote(branch)}`"
    if is_private(replica, branch):
        return f"{branch} is private, so it was not sent; {share} shares it"
    return (
        f"{branch} was not sent, because you haven't shared it: use `pyvcs pull` and `pyvcs push`,"
        f" or share it permanently with {share}"
    )


def no_updates_note(replica: Replica) -> str | None:
    """Return a warning that syncs won't update the current branch, because it isn't shared.

    This is meant for machines that only pull. Returns None if the branch does get updates, or if
    HEAD is detached.
    """
    branch = replica.refs.position.branch
    if branch is None or branch not in replica.refs.unshared or follows_shared(replica, branch):
        return None
    if is_private(replica, branch):
        state = "gone from its remote" if gone_from(replica, branch) else "private"
        return f"{branch} is {state}, so no updates come; `pyvcs switch BRANCH` goes back"
    return (
        f"{branch} is not shared, so no updates come; use `pyvcs pull` here,"
        f" or run `pyvcs sync -b {quote(branch)}` where you work on it"
    )
