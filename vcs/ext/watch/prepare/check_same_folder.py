"""Refuse to combine two folders that aren't copies of each other, unless a person agrees."""

import re
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress

from pyvcs.errors import ConnectionLost, NotARepository, Refused
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.objects.store.tree_files import files_of
from pyvcs.operations.status import status
from pyvcs.paths.path_text import some_paths
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.state.remote import Git, Remote, Ssh
from pyvcs.sync.connect import connect
from pyvcs.sync.connection import ConnectOptions
from pyvcs.sync.guards.receivers import watched_remotes
from pyvcs.sync.peer.peers import PeerStore
from pyvcs.sync.steps.integrate import store_objects
from pyvcs.sync.transfer.merge_refs import are_related, heads_of, unrelated
from pyvcs.worktree.ignore_rules import IGNORE_FILES

RULE_FILES = {RULES_PATH, *IGNORE_FILES}
"""A folder with only these files counts as empty."""

_MIN_COMMON_SHARE = 1 / 3
"""Two folders count as copies if they have more than this part of the smaller one in common."""

_STARTER_FILES = rb"(?i)(readme|(un)?licen[cs]e|copying)(\.\w+)?"
"""What a git host offers to put into a new repository, besides a `.gitignore`."""


def check_may_join(
    replica: Replica, remote: Remote | None, *, confirm: Callable[[str], bool]
) -> None:
    """Raise Refused where `prepare_watch` would refuse to combine two folders, but create nothing.

    A watcher that doesn't commit needs this, too: after its first sync, no later one would ask.
    """
    if replica.refs.tips or not replica.has_worktree or status(replica).is_clean:
        return
    for each in watched_remotes(replica) if remote is None else [remote]:
        with (
            suppress(NotARepository, ConnectionLost),  # You can begin offline.
            connect(replica, each, ConnectOptions()) as connection,
        ):
            check_join(replica, each, confirm, store_objects(replica, connection.receive()).refs)


def _is_new(replica: Replica, remote: Remote, theirs: Refs) -> bool:
    """Return whether a remote has no files but those that it was created with."""
    store = replica.store
    return all(
        path in RULE_FILES or (isinstance(remote, Git) and re.fullmatch(_STARTER_FILES, path))
        for oid in store.commits_of(heads_of(theirs))
        for path, _ in files_of(store, store.commit(oid).tree)
    )


def check_related_or_new(replica: Replica, remote: Remote, theirs: Refs) -> None:
    """Refuse an unrelated history, unless it has only the files that it began with."""
    if not (are_related(replica, heads_of(theirs)) or _is_new(replica, remote, theirs)):
        raise unrelated()


def _distinctive(paths: Iterable[bytes]) -> set[bytes]:
    """Leave out the paths that unrelated folders often share, like README or .obsidian/app.json."""
    visible = (path for path in paths if not path.startswith(b"."))
    return {path for path in visible if not re.fullmatch(_STARTER_FILES, path)}


def check_join_machine(
    replica: Replica,
    found: Ssh,
    machines: Sequence[Ssh],
    confirm: Callable[[str], bool],
    theirs: Refs,
) -> None:
    """Like `check_join`, but also ask if it lists none of `machines`: it may be mistyped."""
    problem = f"{found} has a history, but syncs with none of these machines"
    others = {each.address for each in machines if each != found}  # Its peers list it, too.
    if others & PeerStore(replica.backend).addresses():
        check_join(replica, found, confirm, theirs)
    elif not confirm(f"{problem}.\nCombine both folders on all machines?"):
        raise Refused(
            problem, hint="check the address; if it is right, run this command there first"
        )


def check_join(
    replica: Replica, remote: Remote, confirm: Callable[[str], bool], theirs: Refs
) -> None:
    """Raise Refused if both sides have files and few in common, unless a person confirms it.

    Equal content at other paths doesn't count: the folder around a copy has that, too.
    """
    store = replica.store
    trees = [store.commit(oid).tree for oid in store.commits_of(heads_of(theirs))]
    if _is_new(replica, remote, theirs):
        return
    ours = [change.path for change in status(replica).changes if change.path not in RULE_FILES]
    there = {path for tree in trees for path, _ in files_of(store, tree)}
    our_files, their_files = _distinctive(ours) or set(ours), _distinctive(there)
    common = our_files & there
    if not ours or len(common) > _MIN_COMMON_SHARE * min(len(our_files), len(their_files)):
        return
    how_many = "no" if there.isdisjoint(ours) else "almost no"
    names = some_paths(sorted(ours, key=lambda path: path.startswith(b".")))
    problem = f"{remote} has {how_many} file in common with this folder, and would receive {names}"
    if not confirm(f"{problem}.\nCombine both folders on all machines?"):
        raise Refused(
            problem,
            hint="check the address; to combine both folders on all machines,"
            " add --allow-unrelated-histories",
        )
