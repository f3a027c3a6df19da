"""Tell other machines how our watcher is, and note how theirs are; see state/machine_summaries.py.

The request `News` carries the bytes of `summaries_to_send` in both directions, and nothing else
does. Each side passes what it gets to `note_summaries`, a server before it begins to wait.

- A server responds, and a client asks anew, as soon as `summaries_to_send` differs from what it
  last sent. That is no reason to sync. It can change when one of `SUMMARY_KEYS` is replaced, and
  without any event, as after a kill. So call it also at the start and the end of each wait.
- As with the list of peers, a server calls neither function for a client that may only read.
- After `note_summaries` has returned True, a watcher runs a round, which may notify its user.
"""

from collections.abc import Callable, Collection
from contextlib import suppress

from blake3 import blake3

from pyvcs.errors import PyvcsError
from pyvcs.replica import Replica
from pyvcs.state.machine import name_for_peers
from pyvcs.state.machine_summaries import (
    SUMMARIES,
    Summaries,
    Summary,
    decode_summaries,
    encode_summaries,
    plain_name,
    recent,
    with_heard,
    with_own,
    without_alarms,
)
from pyvcs.state.watcher import WATCHER, read_watcher

SUMMARY_KEYS = (SUMMARIES.key, WATCHER.key)

MIN_STOP_MS = 2 * 60 * 1000
"""How long a machine must outlast the orderly stop of its watcher. One that shuts down doesn't."""


def own_summary(replica: Replica) -> Summary:
    """Return how the watcher of this replica is now, without a version."""
    watcher = read_watcher(replica.backend, replica.directory)
    if not watcher.has_run:
        return Summary()
    has_died = watcher.was_killed or watcher.failure is not None
    stopped_ms = watcher.stopped_ms
    stays_stopped = stopped_ms is not None and replica.now_ms() - stopped_ms >= MIN_STOP_MS
    replica.reload_config()  # A line or a server may have opened it long before a new name.
    name = plain_name(name_for_peers(replica.config))
    is_blocked = watcher.is_blocked and replica.may_send
    has_stopped = has_died or stays_stopped or is_blocked
    is_paused = is_blocked and watcher.is_running
    own = Summary(name, len(watcher.skipped), has_stopped, is_paused=is_paused)
    if own.is_alarm and (watcher.is_running or watcher.is_continuous or has_died):
        return own
    return Summary(name if watcher.commits else "")  # A host that only pulls has no edits to miss.


def summaries_to_send(replica: Replica) -> bytes:
    """Bring our own summary up to date, and return all recent ones, in MAX_SUMMARY_BYTES."""
    now_ms = replica.now_ms()
    _update(replica, lambda known: with_own(known, replica.id, own_summary(replica), now_ms))
    return encode_summaries(recent(SUMMARIES.read(replica.backend), now_ms))


def summaries_hash(replica: Replica) -> str:
    """Return a hash of `summaries_to_send`, or "" if there are none."""
    summaries = summaries_to_send(replica)
    return blake3(summaries).hexdigest(16) if summaries else ""


def note_summaries(replica: Replica, received: bytes) -> bool:
    """Store what is new in the summaries of another replica, and return whether anything was."""
    heard = decode_summaries(received)
    return _update(replica, lambda known: with_heard(known, replica.id, heard, replica.now_ms()))


def alarms(replica: Replica) -> list[Summary]:
    """Return the summaries of the other machines that hold files or have stopped, by name."""
    known = recent(SUMMARIES.read(replica.backend), replica.now_ms())
    others = (each for key, each in known.items() if each.is_alarm and key != replica.id)
    return sorted(others, key=lambda each: each.name)


def withdraw_alarms(replica: Replica, names: Collection[str]) -> bool:
    """Forget the named machines and their alarms everywhere, and return whether there were any.

    A machine that still takes part comes back.
    """
    return _update(replica, lambda known: without_alarms(known, names, replica.now_ms()))


def _update(replica: Replica, change: Callable[[Summaries], Summaries]) -> bool:
    with suppress(PyvcsError, OSError):  # The disk may be full, or not ours to write to.
        return SUMMARIES.read(replica.backend) != SUMMARIES.update(replica.backend, change)
    return False
