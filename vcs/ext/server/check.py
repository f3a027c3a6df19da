"""Let an application refuse what a client would make of a branch: `create_app(check=...)`.

`Access` gives `check_branches` to the replica of each request. The transaction calls it just before
it swaps the refs, so no route can move a branch without it. By then, the pushed objects are in the
store, so a check keeps nothing secret.

The check judges a tip, but a push changes heads and deletions, which may hold more than it shows.
So `with_ref` keeps no deletion for later, and here we refuse more heads than a tip merges. If the
tip is a merge that a client has offered, the check also judges our own merge of the heads.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from inspect import isawaitable
from typing import TypeAlias

from pyvcs.api.repository import Repository
from pyvcs.api.results import Commit, public_commit
from pyvcs.errors import BranchesRefused, Refused
from pyvcs.history.remerge import Remerger
from pyvcs.merge.canonical import MAX_HEADS
from pyvcs.objects.arguments import path_str
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.operations.heads import publish_merge
from pyvcs.refs.ref import ERASED_BRANCH, BranchUpdate, Refs
from pyvcs.replica import Replica

CANT_BE_ASYNC = "check runs in a thread, so it can't be async"

_NO_REASON = "the check of the server gave no reason"
_TOO_MANY_HEADS = f"it would have more than {MAX_HEADS} concurrent commits, too many to check"
_log = logging.getLogger(__name__)


@dataclass(frozen=True, slots=True)
class Update:
    """What a client would make of a `branch`: its tip `before`, and its tip `after` the merge.

    `client` is the name of the token. `before` is None for a new branch, and `after` for a deleted
    one. `changed` has the paths of all new and changed files, including conflict files, and
    `removed` has those that are gone.

    Read them from `repository`, **with `at=update.after`**, because the branch has not moved yet.
    Don't write to it, and don't keep it.
    """

    client: str
    branch: str
    before: Commit | None
    after: Commit | None
    changed: tuple[str, ...]
    removed: tuple[str, ...]
    repository: Repository


Check: TypeAlias = Callable[[Update], object]


def check_branches(check: Check, client: str, replica: Replica, old: Refs, new: Refs) -> None:
    """Raise BranchesRefused unless `check` accepts each shared branch that would move."""
    reasons = {}
    for move in _moves(old, new):
        if len(move.heads) > MAX_HEADS:
            reasons[move.branch] = _TOO_MANY_HEADS
            continue
        for tip in _tips_to_check(replica, move, old):
            update = _public_update(replica, client, replace(move, after=tip))
            reason = _reason_to_refuse(check, update)
            if reason is not None:
                reasons[move.branch] = reason
                break
    if reasons:
        sentences = [f"the change of {name} was refused: {why}" for name, why in reasons.items()]
        refusal = BranchesRefused("; ".join(sentences))
        refusal.branches = frozenset(reasons)
        raise refusal


def _moves(old: Refs, new: Refs) -> Iterator[BranchUpdate]:
    """Yield the shared branches that get other heads or another tip, except that of erasures."""
    for name in sorted({*old.branches, *new.branches} - {ERASED_BRANCH}):
        before, after = _shared_tip(old, name), _shared_tip(new, name)
        heads = new.shared(name).oids
        if before != after or heads != old.shared(name).oids:
            yield BranchUpdate(name, before, after, heads)


def _tips_to_check(replica: Replica, move: BranchUpdate, old: Refs) -> Iterator[Oid | None]:
    """Yield the new tip, after our own merge of new heads if that has other files.

    A forged merge could leave out a file that one of the heads adds. That file would then appear
    on every device that merges the heads with a commit of its own.
    """
    has_new_merge = len(move.heads) > 1 and move.heads != old.shared(move.branch).oids
    if has_new_merge and move.after is not None:
        remerger = Remerger(replica.store, replica.history, replica.backend)
        if remerger.expected(move.after) != move.after:
            yield publish_merge(replica, move.heads)
    yield move.after


def _shared_tip(refs: Refs, branch: str) -> Oid | None:
    return None if branch in refs.private else refs.tips.get(branch)


def _public_update(replica: Replica, client: str, move: BranchUpdate) -> Update:
    files = list(commit_differences(replica.store, move.before, move.after))
    return Update(
        client=client,
        branch=move.branch,
        before=None if move.before is None else public_commit(replica, move.before),
        after=None if move.after is None else public_commit(replica, move.after),
        changed=tuple(path_str(path) for path, _, file in files if file is not None),
        removed=tuple(path_str(path) for path, _, file in files if file is None),
        repository=Repository(replica),
    )


def _reason_to_refuse(check: Check, update: Update) -> str | None:
    """Return what to tell the client, or None if `check` accepts the update."""
    try:
        answer = check(update)
        if isawaitable(answer):  # Nothing would have been checked.
            raise TypeError(CANT_BE_ASYNC)
    except (ValueError, Refused) as error:
        return str(error) or _NO_REASON
    except Exception:  # noqa: BLE001 - a bug must not end the client's pull
        # Its text may have secrets, so the client doesn't get it.
        _log.exception("the check failed for %s, from %s", update.branch, update.client)
        return "the check of the server failed; see its log"
    return _NO_REASON if answer is False else None
