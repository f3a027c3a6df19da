"""Sync machines directly over ssh: `pyvcs watch laptop:notes desktop:notes`, run on each of them.

Idea.        The other addresses become peers. A new folder joins the history of one that answers,
             as it would join a remote. If none has a history, it starts one. Two folders that
             have started apart refuse each other, until a person joins them, unless
             one is still empty: see prepare/blank_history.py.
Invariant.   An address gets files only if it has a commit in common with us, or once had one.
"""

import time
from collections.abc import Sequence
from contextlib import closing

from pyvcs.errors import ConnectionLost, NotARepository, PyvcsError, Refused
from pyvcs.objects.oid import Oid
from pyvcs.operations.remotes.settings import find_remote
from pyvcs.operations.remotes.tracking import has_unsent_commits
from pyvcs.paths.tree_paths import shell_word
from pyvcs.replica import Replica
from pyvcs.state.remote import Remote, Ssh, parse_remote
from pyvcs.state.remote_state import RemoteState
from pyvcs.state.watcher import WATCHER
from pyvcs.sync.connect import preview, probe
from pyvcs.sync.connection import ConnectOptions
from pyvcs.sync.peer.allowed_peers import peer_addresses
from pyvcs.sync.peer.failures import is_refusal, join_command
from pyvcs.sync.peer.own_address import is_this_folder, is_this_host, is_this_path
from pyvcs.sync.peer.peers import PeerStore, add_peer, commits_since
from pyvcs.sync.peer.transports.pipe import KeptPipes
from pyvcs.sync.protocol.peer_list import check_address
from pyvcs.sync.transfer.merge_refs import heads_of, unrelated

ALONE = "no other machine answers; `pyvcs peers` says why"
SAME_COMMAND = "if the address is right, run the same `pyvcs watch` command there"

_FIRST_CALL_SECONDS = 10.0
"""How long a new folder waits for each machine, before it starts with its own files alone."""

_START_SECONDS = 5.0
"""How long a machine may need from its decision to start a history to its first commit."""


class _OwnAddressError(ConnectionLost):
    """A call has reached this folder, or a copy of it that has no commit of its own yet."""


def check_listed(replica: Replica, machines: Sequence[Ssh]) -> None:
    """Raise Refused if this folder is none of `machines`, or looks like two of them."""
    for each in machines:
        check_address(each.address)
    here = [each for each in machines if is_this_host(replica, each)]
    if not any(is_this_path(replica, each) for each in here or machines):
        raise Refused(
            f"{replica.root} is not in the list",
            hint="run this in one of the listed folders, or add this one to the list",
        )
    if len(own := sorted({each.address for each in here if is_this_path(replica, each)})) > 1:
        raise Refused(
            f"both {own[0]} and {own[1]} look like this folder",
            hint="list it only once; if one is another folder, give this machine a name that"
            " neither starts with: `pyvcs config --global user.machine NAME`",
        )


def find_history(replica: Replica, machines: Sequence[Ssh], *, allow_unrelated: bool) -> Ssh | None:
    """Return a machine that a new folder can join. Raises Refused if two have other histories.

    If there is none, but a machine has refused us, that one may have the history. So this raises
    Refused, too, unless you `allow_unrelated` histories.
    """
    refusals: list[str] = []
    own = [each for each in machines if is_this_folder(replica, each)]
    heads: dict[Ssh, frozenset[Oid]] = {}
    with closing(KeptPipes()) as pipes:
        options = ConnectOptions(pipes=pipes, seconds=_FIRST_CALL_SECONDS, shares_peers=False)

        def ask(each: Ssh) -> None:
            try:
                answer = probe(replica, each, options)
            except PyvcsError as error:  # The watcher says why.
                if is_refusal(error.message):
                    refusals.append(error.message)
            else:
                if answer.is_ourselves:
                    own.append(each)
                else:
                    heads[each] = frozenset(heads_of(answer.theirs))

        for each in machines:
            if each not in own:
                ask(each)
        # An empty repository may be set up at this moment. The first in the alphabet goes ahead.
        earlier = sum(all(each.url < ours.url for ours in own) for each in heads)
        deadline = time.monotonic() + _START_SECONDS * (1 + 2 * earlier)
        while heads and not any(heads.values()) and time.monotonic() < deadline:
            time.sleep(_START_SECONDS / 10)
            for each in list(heads):
                ask(each)
        found = list({commits: each for each, commits in heads.items() if commits}.values())
        _check_one_history(replica, found, options._replace(allow_unrelated=True))
    if refusals and not (found or allow_unrelated):
        raise Refused(
            f"nothing was set up, because a machine has refused the connection: {refusals[0]}",
            hint="it may have your history, so check that you can log in there and run pyvcs, and"
            " try again; if this is the first of your machines, add --allow-unrelated-histories",
        )
    return found[0] if found else None


def _check_one_history(replica: Replica, found: list[Ssh], options: ConnectOptions) -> None:
    def commits(machine: Ssh) -> list[Oid]:
        return replica.store.commits_of(heads_of(preview(replica, machine, options)))

    first = commits(found[0]) if found[1:] else []
    for other in found[1:]:
        if not replica.history.merge_bases(first, commits(other)):
            raise Refused(
                f"{found[0]} and {other} have no commit in common",
                hint=f"check the addresses; if both are right, run `{join_command(other)}`"
                f" in {found[0]}, and try again",
            )


def add_machines(replica: Replica, machines: Sequence[Ssh], notes: list[str]) -> None:
    """Make the other `machines` peers, and point out those that a mistyped list may have left."""
    peers, known = PeerStore(replica.backend), peer_addresses(replica)
    for each in machines:
        if is_this_folder(replica, each) or each.address in known:
            continue
        if peers.is_removed(each.address):  # An old start script must not bring it back.
            notes.append(f"Left out {each}, which was removed; `pyvcs peers add` brings it back")
        else:
            add_peer(replica, each.address)
            notes.append(f"Added the peer {each}")
    listed = {each.address for each in machines}
    notes += (
        f"{address} is still a peer, but was never reached; if it is mistyped,"
        f" run `pyvcs peers remove {shell_word(address)}`"
        for address, record in peers.records().items()
        if address in known and address not in listed and record.seen_ms is None
    )


def was_reached(replica: Replica, address: str) -> bool:
    """Return whether a sync that we have started with an address has ever worked."""
    return RemoteState.load(replica.backend, find_remote(replica, address).state_key) is not None


def check_first_call(replica: Replica, peer: Remote, options: ConnectOptions) -> None:
    """Raise an error if a peer over ssh that we have never reached must not get our files."""
    if was_reached(replica, peer.address):
        return
    answer = probe(replica, peer, options._replace(shares_peers=False))  # It refuses a stranger.
    if answer.is_ourselves:  # under a name that isn't that of our host
        raise _OwnAddressError(f"{peer} is this folder", hint="")
    if not heads_of(answer.theirs):  # It may be a new project, at a mistyped address.
        raise NotARepository(f"{peer} is an empty repository")
    if not replica.refs.tips:  # Without a commit, we can't tell our machines from a stranger.
        raise unrelated()


def lists_one_of_ours(replica: Replica, peer: Remote) -> bool:
    """Return whether the peers of a machine include this folder, or another of our machines.

    It may be another project, at a mistyped address. So an empty stand-in asks it, and neither
    list of peers changes.
    """
    stand_in = Replica.in_memory()
    stand_in.config = replica.config
    probe(stand_in, peer, ConnectOptions())
    ours = set(peer_addresses(replica)) - {peer.address}
    return any(
        isinstance(each, Ssh) and (each.address in ours or is_this_folder(replica, each))
        for each in map(parse_remote, PeerStore(stand_in.backend).addresses())
    )


def is_own_address(error: Exception) -> bool:
    """Return whether `check_first_call` has raised `error` because we have called ourselves."""
    return isinstance(error, _OwnAddressError)


def is_machine(replica: Replica, remote: Remote) -> bool:
    """Return whether this is a peer over ssh. Unlike a hub or a backup, it may well be off."""
    return isinstance(remote, Ssh) and remote.address in peer_addresses(replica)


def has_machines(replica: Replica) -> bool:
    """Return whether any peer is such a machine."""
    return any(is_machine(replica, parse_remote(each)) for each in peer_addresses(replica))


def is_ahead_of_all_peers(replica: Replica) -> bool:
    """Return whether we have peers, and have neither sent our commits, nor had them fetched."""
    calls, peers = WATCHER.read(replica.backend).calls.values(), peer_addresses(replica)
    if not (peers and all(commits_since(replica, call.heads) for call in calls)):
        return False
    return all(has_unsent_commits(replica, address) for address in peers)
