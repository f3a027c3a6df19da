"""Find when we have last heard of each machine: by our call, by its call, or by its summary."""

from contextlib import suppress
from typing import NamedTuple
from urllib.parse import urlsplit

from pyvcs.objects.oid import Oid
from pyvcs.paths.tree_paths import shell_word
from pyvcs.replica import Replica
from pyvcs.state.machine import name_for_peers
from pyvcs.state.machine_summaries import REPEAT_MS, SUMMARIES, plain_name
from pyvcs.state.remote import Ssh, parse_remote
from pyvcs.state.remote_state import RemoteState
from pyvcs.state.watcher import WATCHER
from pyvcs.sync.peer.peers import PeerStore

_MAX_SILENCE_MS = 3 * 24 * 60 * 60 * 1000


class LastContact(NamedTuple):
    """The `heads` of a machine are only known after a sync. Only a peer has an `address`."""

    name: str
    time_ms: int
    heads: tuple[Oid, ...] = ()
    address: str = ""


def last_contacts(replica: Replica) -> list[LastContact]:
    """Return the last contact with each machine. They go by name, which outlasts a reinstall."""
    summaries, calls = SUMMARIES.read(replica.backend), WATCHER.read(replica.backend).calls
    own_name = plain_name(name_for_peers(replica.config))
    found = [
        LastContact("another machine", call.time_ms, call.heads)  # It has sent us no name.
        for key, call in calls.items()
        if key not in summaries and replica.now_ms() - call.time_ms < _MAX_SILENCE_MS
    ]
    for key, each in summaries.items():
        if key != replica.id and each.name not in ("", own_name):
            # Its version is the time of writing. It may have waited on a hub for days since.
            found.append(LastContact(each.name, min(each.heard_ms, each.version)))
            if call := calls.get(key):
                found.append(LastContact(each.name, call.time_ms, call.heads))
    addresses = {}
    for address, record in PeerStore(replica.backend).records().items():
        if record.is_named and not record.is_own:
            names = machine_names(replica, address)
            name = next((each.name for each in found if each.name.casefold() in names), address)
            addresses[name] = address
            if record.seen_ms is not None:
                state = RemoteState.load(replica.backend, address)
                heads = state.negotiation.heads if state and state.negotiation else ()
                found.append(LastContact(name, record.seen_ms, heads))
    # A sync also tells what the machine lacks, so it wins over a summary of the same hour.
    found.sort(key=lambda each: each.time_ms + (REPEAT_MS if each.heads else 0))
    latest = {each.name: each._replace(address=addresses.get(each.name, "")) for each in found}
    return sorted(latest.values())


def machine_names(replica: Replica, word: str) -> set[str]:
    """Return what the machine with this name or address may call itself, in lower case."""
    state, summaries = RemoteState.load(replica.backend, word), SUMMARIES.read(replica.backend)
    key = state.negotiation.replica if state and state.negotiation else None
    if key is not None and key in summaries:
        return {summaries[key].name.casefold()}  # The host in its address may be an alias.
    remote = parse_remote(word)
    with suppress(ValueError):
        if host := urlsplit(remote.url if isinstance(remote, Ssh) else word).hostname:
            return {host, host.partition(".")[0]}
    return {word.casefold()}


def silence_warnings(replica: Replica) -> list[str]:
    """Return a warning for each machine that has been off for longer than a weekend."""
    return [
        f"no contact with {each.name} for over three days; if you no longer use it,"
        f" run `pyvcs peers remove {shell_word(each.address or each.name)}`"
        for each in last_contacts(replica)
        if replica.now_ms() - each.time_ms > _MAX_SILENCE_MS
    ]


def was_called(replica: Replica) -> bool:
    """Return whether another machine keeps syncing with us. Without news, it does so hourly."""
    calls = WATCHER.read(replica.backend).calls.values()
    return any(abs(replica.now_ms() - call.time_ms) < 2 * REPEAT_MS for call in calls)
