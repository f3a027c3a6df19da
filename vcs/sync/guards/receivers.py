"""Decide who receives your commits if you name no remote.

Idea.        A second remote may be your backup, or a public template that you only pull from. We
             can't tell which, so watchers skip it with a warning until you set remote.NAME.watch.
Invariant.   While you push a shared branch elsewhere, origin gets nothing unless you ask for it.
             Syncs don't go to that branch's upstream instead, because after `remote rename origin
             upstream`, that is the public repository.
             If the first `watch` in a clone names other addresses, origin gets nothing unasked.
             Watchers skip a remote whose address was removed as a peer, whatever its settings say.
"""

import os
from collections.abc import Collection
from dataclasses import replace
from shlex import quote

from pyvcs.errors import NoRemote
from pyvcs.operations.remotes.settings import find_remote, remote_called
from pyvcs.queries.remotes import DEFAULT_REMOTE, remotes, upstream
from pyvcs.replica import Replica
from pyvcs.state.location import is_same_location
from pyvcs.state.remote import LocalPath, Remote, remote_urls
from pyvcs.state.watcher import WATCHER, is_watched
lazy from pyvcs.sync.peer.allowed_peers import peer_addresses
lazy from pyvcs.sync.peer.peers import PeerStore


def default_remote(
    replica: Replica, command: str, *, sends: bool, branches: Collection[str] = ()
) -> str:
    """Return "origin" for a `command` that names no remote, or raise NoRemote if that is a guess.

    `branches` are those that the command sends besides the shared ones.
    """
    hint = naming_hint(replica, command)
    origin = remote_called(replica, DEFAULT_REMOTE)
    if origin is None:
        message = f"there is no remote {DEFAULT_REMOTE!r} to sync with"
    elif sends and replica.may_send and has_left_origin(replica):
        message = (
            f"nothing was sent to {DEFAULT_REMOTE} ({origin}), because you have only cloned from"
            " there, and watch this folder with another address"
        )
        hint = _watched_hint(replica, command)
    elif sends and (reason := _reason_to_skip(replica, origin, branches)):
        message = f"nothing was sent to {DEFAULT_REMOTE}, because {reason}"
    else:
        return DEFAULT_REMOTE
    raise NoRemote(message, hint=hint, python="pass the name or address of a remote")


def naming_hint(replica: Replica, command: str) -> str:
    """Return a hint on how to run `command` with the name of a remote."""
    if names := remote_urls(replica.config):
        return "run " + " or ".join(f"`pyvcs {command} {quote(name)}`" for name in names)
    return f"name one, or run `pyvcs remote add {DEFAULT_REMOTE} PATH`"


def _watched_hint(replica: Replica, command: str) -> str:
    """Return a hint on how to run `command` with an address that watchers sync with."""
    choices = [
        f"`pyvcs {command} {quote(remote.name)}` ({remote})" for remote in watched_remotes(replica)
    ] or [f"`pyvcs {command} {quote(address)}`" for address in sorted(peer_addresses(replica))]
    return f"run {' or '.join(choices)}" if choices else "name the address that you watch"


def watched_remotes(replica: Replica) -> list[Remote]:
    """Return the remotes that watchers and servers sync with, if you name none."""
    return [remote for remote in remotes(replica) if _is_watched_remote(replica, remote)]


def unwatched_warnings(replica: Replica) -> list[str]:
    """Return a warning for each remote that watchers skip, unless you have excluded it yourself."""
    warnings = []
    for remote in remotes(replica):
        if _is_watched_remote(replica, remote) or replica.config.get(_key(remote)) is False:
            continue
        if _is_removed_peer(replica, remote):
            warnings.append(
                f"the watcher skips {remote.name}, because it was removed as a peer; `pyvcs peers"
                f" add {quote(remote.address)}` brings it back, and `pyvcs remote remove"
                f" {quote(remote.name or '')}` ends this warning"
            )
        else:
            reason = _reason_to_skip(replica, remote) or "its setting is neither true nor false"
            warnings.append(
                f"the watcher skips {remote.name}, because {reason}; `pyvcs config"
                f" {quote(_key(remote))} true` includes it, and `false` ends this warning"
            )
    return warnings


def keep_watching(replica: Replica, name: str) -> None:
    """Make later watchers use the remote `name`, too. Do nothing for a path or URL."""
    remote = remote_called(replica, name)
    if remote is None or replica.config.get(_key(remote)) is True:
        return
    # On origin, a needless setting would override a later `push -u`, and survive a rename.
    if name != DEFAULT_REMOTE or not _is_watched_remote(replica, remote):
        replica.config.set(_key(remote), True)


def leave_clone_source(replica: Replica, chosen: Collection[Remote], *, commits: bool) -> list[str]:
    """Stop watching the source of a clone, if its first watcher is for other, `chosen` addresses.

    That source may be a public template. Returns a note for a person if anything has changed.
    The first watcher that `commits` also counts, because earlier ones may have only pulled.
    """
    backend = replica.backend
    is_first = not (is_watched(backend) if commits else WATCHER.read(backend).has_run)
    if not is_first or all(map(_seems_mistyped, chosen)):
        return []
    unchosen = [
        remote
        for remote in watched_remotes(replica)
        if replica.config.get(_key(remote)) is None
        and not any(is_same_location(remote.address, each.address) for each in chosen)
    ]
    if not unchosen or _history_began_here(replica):
        return []
    for remote in unchosen:
        replica.config.set(_key(remote), False)
        if remote.name == DEFAULT_REMOTE:
            WATCHER.update(replica.backend, lambda state: replace(state, has_left_origin=True))
    return [
        f"Not syncing with {remote.name} ({remote}), because you have named another address;"
        f" `pyvcs config {quote(_key(remote))} true` includes it"
        for remote in unchosen
    ]


def has_left_origin(replica: Replica) -> bool:
    """Return whether `leave_clone_source` has turned origin off, and you have left it so."""
    is_off = replica.config.get(f"remote.{DEFAULT_REMOTE}.watch") is False
    return is_off and WATCHER.read(replica.backend).has_left_origin


def _seems_mistyped(remote: Remote) -> bool:
    return isinstance(remote, LocalPath) and not (remote.name or os.path.exists(remote.address))


def _history_began_here(replica: Replica) -> bool:
    """Return whether this replica has made every first commit, so that it is no clone."""
    roots = replica.notice_guard.stored()
    return {replica.store.commit(root).replica for root in roots} == {replica.id}


def _key(remote: Remote) -> str:
    return f"remote.{remote.name}.watch"


def _is_watched_remote(replica: Replica, remote: Remote) -> bool:
    if _is_removed_peer(replica, remote):
        return False
    setting = replica.config.get(_key(remote))
    if setting is None:
        return _reason_to_skip(replica, remote) is None
    return setting is True


def _is_removed_peer(replica: Replica, remote: Remote) -> bool:
    return PeerStore(replica.backend).is_removed(remote.address)


def _reason_to_skip(replica: Replica, remote: Remote, branches: Collection[str] = ()) -> str | None:
    """Return why `remote` must not get the shared branches and `branches` unasked, or None."""
    if remote.name != DEFAULT_REMOTE and len(remote_urls(replica.config)) > 1:
        return None if remote.address in peer_addresses(replica) else "you haven't chosen it"
    if not replica.may_send:
        return None
    refs = replica.refs
    for branch in sorted((refs.tips.keys() - refs.unshared).union(branches)):
        other = upstream(replica, branch)
        if other and not is_same_location(find_remote(replica, other).address, remote.address):
            way_back = f"pyvcs push -u {quote(remote.name)} {quote(branch)}"
            return f"you push {branch} to {other} (`{way_back}` changes that)"
    return None
