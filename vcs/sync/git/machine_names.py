"""Keep the names of machines from a git host.

The name is a part of a commit's id, so an export can't leave it out: the commit would come back as
another one. So few commits record it (state/machine.py), and those go only with your consent.
"""

from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica
from pyvcs.state.config import MACHINE_NAMES_KEY, is_on
from pyvcs.state.machine import machine_name
from pyvcs.sync.git.mirror import Mirror
from pyvcs.worktree.removed_texts import REPLACEMENT

MACHINE_NAMES_HINT = (
    f"`pyvcs config {MACHINE_NAMES_KEY} true` lets git hosts have such names;"
    " to keep them private, commit your files in a new clone of the host, and push from there"
)


def unwanted_names(replica: Replica, mirror: Mirror, target: Oid) -> list[str]:
    """Return the names that a push of `target` would tell the host, although you haven't agreed.

    Your own user.machine may go, and so may a name that the host has already.
    """
    if is_on(replica.config, MACHINE_NAMES_KEY):
        return []
    store = replica.store
    names = {store.commit(oid).machine for oid in mirror.new_commits([target])}
    names -= {"", REPLACEMENT.decode()}
    if replica.config.get("user.machine"):
        names.discard(machine_name(replica.config))
    tips = store.commits_of(mirror.tips.values())
    known = replica.history.missing(wants=tips, haves=()) if names else ()
    for oid in reversed(known):
        names.discard(store.commit(oid).machine)
        if not names:
            break
    return sorted(names)
