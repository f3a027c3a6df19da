"""Implement the safety check of `push --force-with-lease`.

A sync or a watcher can move `origin/NAME` while you aren't looking. So a lease always includes the
check of git's `--force-if-includes`: what you replace must once have been on your branch.
"""

from collections.abc import Mapping
from shlex import quote

from pyvcs.errors import Refused
from pyvcs.objects.oid import Oid
from pyvcs.operations.remotes.pushed_branches import never_on_branch
from pyvcs.refs.ref import Ref
from pyvcs.replica import Replica

type Leases = Mapping[str, Oid | None]
"""The branches to force, each with the tip that you expect there. None means `origin/NAME`."""


def check_lease(
    replica: Replica, name: str, theirs: Ref, *, named: Oid | None, fetched: Oid | None
) -> None:
    """Raise Refused if `push --force-with-lease` could overwrite commits that you haven't seen.

    The remote branch `theirs` must still be at the expected commit. That is `named` if the user
    gave one, and otherwise `fetched`, the value of `origin/NAME`. In the second case, its commits
    must also have been on the local branch at some point, as with git's `--force-if-includes`.
    """
    if not _is_at(replica, theirs, named or fetched):
        raise Refused(
            f"nothing was sent: {name} has changed at the remote since you looked",
            hint="fetch from that remote to see the change",
        )
    if fetched and not named and (unseen := never_on_branch(replica, name, theirs.oids)):
        first = unseen[0]
        raise Refused(
            f"nothing was sent: {name} would lose a commit that you never had on it:"
            f" {first.short()} {replica.store.commit(first).byline}",
            hint="pull or cherry-pick what you want to keep; then"
            f" `--force-with-lease={quote(name)}:{fetched.short()}` replaces their version",
        )


def _is_at(replica: Replica, branch: Ref, tip: Oid | None) -> bool:
    """Return whether `branch` and `tip` have the same history, ignoring automatic merges."""
    if not all(map(replica.store.has, branch.heads)):
        return False
    only_in = replica.shared.compare.only_in
    expected = [tip] if tip else []
    return not only_in(branch.oids, expected) and not only_in(expected, branch.oids)
