"""Sync with a storage: pull, join the refs, push, and say what was left out."""

from __future__ import annotations

from dataclasses import replace

from pyvcs.objects.oid import Oid
from pyvcs.operations.remote_tracking import tag_targets
from pyvcs.path_text import some_of
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.sync.report import ExchangeResult, FetchResult, SyncOptions, moved_branches
from pyvcs.sync.storage.contents import count_commits, lacking
from pyvcs.sync.storage.files import nothing_there
from pyvcs.sync.storage.remote import StorageRemote
from pyvcs.sync.transfer.defer import deferred_branches, sendable_refs
from pyvcs.sync.transfer.merge_refs import (
    are_related,
    disputed_tips,
    heads_of,
    lost_refs,
    merge_known,
    offered_refs,
    offers_better_tip,
    unrelated,
    would_update_refs,
)
from pyvcs.sync.transfer.reachable_objects import leaving_out_lost
from pyvcs.sync.transfer.receive import object_receiver, publish
from pyvcs.sync.transfer.send import largest_file_advice
from pyvcs.worktree.disk import is_out_of_space

_REPACK = "run `pyvcs sync --repack` in a repository that has all commits"


def exchange_with_storage(
    replica: Replica, remote: StorageRemote, options: SyncOptions, notes: list[str]
) -> ExchangeResult:
    """Pull and push; return both results, and the refs in the storage afterwards.

    Objects are received even without `options.pull`, because a push builds on them; but then only
    as far as they fit on our disk. Adds messages about skipped files to `notes`. Raises
    NotARepository if there is nothing to pull, and Refused for a wrong key or unrelated histories.
    If the push fails, what was pulled stays.
    """
    before = replica.refs
    theirs = remote.pull(skip_if_full=not options.pull)
    if not (remote.exists or options.push or theirs.branches):
        raise nothing_there(remote.files.name)
    pulled = join_pulled(replica, theirs, options, before=before)
    if options.pull:
        pulled = replace(pulled, skipped=tuple(remote.inventory.skipped()))
    notes += pull_notes(remote)
    if not options.push:
        return ExchangeResult(pulled, FetchResult(), theirs)
    pushed, offered = _push(replica, remote, options)
    theirs_after = merge_known(replica, theirs, offered)
    pushed = pushed.with_tag_changes(before=tag_targets(theirs), after=tag_targets(theirs_after))
    return ExchangeResult(pulled, pushed, theirs_after)


def join_pulled(
    replica: Replica, theirs: Refs, options: SyncOptions, *, before: Refs
) -> FetchResult:
    """Join refs whose objects are here. `before` are our refs before these objects came."""
    ours = replica.refs
    has_updates = would_update_refs(replica, theirs, to=ours)
    if not (has_updates or options.to_integrate) and not offers_better_tip(
        replica, theirs, to=ours
    ):
        return FetchResult(disputed=disputed_tips(replica, theirs))
    if not options.allow_unrelated and not are_related(replica, heads_of(theirs)):
        raise unrelated()
    if not options.pull:
        return FetchResult()
    # The pull has already stored the objects, so only the refs are left to publish.
    with object_receiver(replica) as empty_receiver:
        result = publish(replica, empty_receiver, theirs, options)
    accepted_heads = (heads_of(theirs) & heads_of(replica.refs)).union(result.unmerged.values())
    new = lacking(replica, accepted_heads, replica.store.commits_of(heads_of(before)))
    return replace(result, commits=count_commits(replica, new))


def pull_notes(remote: StorageRemote) -> list[str]:
    """Return messages about the segments that the last pull skipped or missed."""
    name = remote.files.name
    notes = segment_notes(remote, remote.inventory.skipped())
    if remote.is_rolled_back:
        notes.append(
            f"{name} was rolled back: it lacks changes that it had at the last sync. A sync from"
            " each repository writes them again"
        )
    return notes


def segment_notes(remote: StorageRemote, segments: list[str]) -> list[str]:
    """Return messages that say why these segments could not be read, and what to do."""
    files = remote.inventory.files
    notes = []
    late = []
    for name in segments:
        damage = files[name].damage
        if damage is None:
            late.append(name)
        else:
            notes.append(f"{damage}; it was skipped. If this stays, {_REPACK}, then delete it")
    is_our_disk_full = any(file.is_too_large for file in files.values())
    if late and not is_our_disk_full:
        notes.append(
            f"files for {some_of(late)} have not arrived in {remote.files.name} yet: the next sync"
            f" tries again. If they are lost, {_REPACK}"
        )
    return notes


def _push(
    replica: Replica, remote: StorageRemote, options: SyncOptions
) -> tuple[FetchResult, Refs]:
    """Push what we offer, and return the result and these refs."""
    stored = remote.stored_refs()
    if options.to_send is None:
        ours = offered_refs(replica)
        deferred = deferred_branches(replica, ours=ours, theirs=stored, options=options)
        sendable = sendable_refs(replica, ours=ours, theirs=stored, deferred=deferred)
    else:
        deferred, sendable = {}, options.to_send(stored)
    try:
        count, refs = leaving_out_lost(
            replica.store, sendable, lambda refs: remote.push(refs, repack=options.repack)
        )
    except OSError as error:
        why = _explain_write_error(replica, error, stored=stored)
        raise OSError(error.errno, why, remote.files.name) from error
    moved = () if count is None else moved_branches(replica, stored, refs)
    return FetchResult(count or 0, moved, lost_refs(refs), deferred=deferred), refs


def _explain_write_error(replica: Replica, error: OSError, *, stored: Refs) -> str:
    """Return why a push failed, and what to do. The name of the storage goes before this text."""
    reason = f"cannot be written: {error.strerror}"
    if is_out_of_space(error):
        unsent = _new_commits(replica, offered_refs(replica), stored=stored)
        advice = largest_file_advice(replica.store, unsent)
        if advice:
            return f"{reason}. {advice}"
    return f"{reason}; what it had was received; `--pull` only reads"


def _new_commits(replica: Replica, refs: Refs, *, stored: Refs) -> list[Oid]:
    wants = replica.store.commits_of(heads_of(refs))
    haves = replica.store.commits_of(heads_of(stored))
    return replica.history.missing(wants=wants, haves=haves)
