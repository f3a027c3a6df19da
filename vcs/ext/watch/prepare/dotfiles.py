"""Refuse to join with a home folder whose files would compete with those of the other machines.

A new account has the `.bashrc` of its distribution. In a conflict with yours, it may be the side
that all machines show, and their shells would run it until somebody resolves the conflict.
"""

from contextlib import suppress

from pyvcs.errors import NotARepository, Refused
from pyvcs.ext.watch.prepare.check_same_folder import RULE_FILES
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import file_at, files_of
from pyvcs.paths.path_text import some_paths
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.state.remote import Remote
from pyvcs.sync.connect import preview
from pyvcs.sync.connection import ConnectOptions
from pyvcs.sync.transfer.merge_refs import are_related, heads_of
from pyvcs.worktree.changes import oid_if_readable
from pyvcs.worktree.ignore_rules import worktree_ignore
from pyvcs.worktree.unusable_ignore_files import contains_home

_MAX_NAMES = 50


def check_home_may_join(replica: Replica, remote: Remote, options: ConnectOptions) -> None:
    """Call `check_dotfiles` before a sync that may join another history."""
    if not _is_home(replica):
        return
    with suppress(NotARepository):  # The sync may create it, and otherwise reports that.
        theirs = preview(
            replica, remote, options._replace(allow_unrelated=True, shares_peers=False)
        )
        if not (replica.refs.tips and are_related(replica, heads_of(theirs))):
            check_dotfiles(replica, remote, theirs)


def check_dotfiles(replica: Replica, remote: Remote, theirs: Refs) -> None:
    """Raise Refused if this is a home folder with other versions of their files."""
    if not _is_home(replica):
        return
    store = replica.store
    branch = theirs.position.branch or replica.refs.position.branch or ""
    heads = store.commits_of(theirs.shared(branch).oids or heads_of(theirs))
    differing = _differing_files(replica, heads)
    # The first checkout updates an outdated copy, as from a backup, unless we have committed it.
    for commit in () if replica.refs.tips else replica.history.latest_first(heads):
        if not differing:
            break
        for path, oid in list(differing.items()):
            old = file_at(store, store.commit(commit).tree, path)
            if old is not None and old.oid == oid:
                del differing[path]
    if differing:
        raise Refused(
            f"your home folder has other versions of {some_paths(sorted(differing), _MAX_NAMES)}"
            f" than {remote}, and they could replace those on all machines",
            hint="move these files elsewhere, and try again; once theirs have arrived, add what"
            " you want to keep",
        )


def _is_home(replica: Replica) -> bool:
    return replica.root is not None and contains_home(replica.root)


def _differing_files(replica: Replica, commits: list[Oid]) -> dict[bytes, Oid]:
    """Return the content of each of our files that would sync, and differs from a commit's."""
    store, worktree = replica.store, replica.worktree
    ignore = worktree_ignore(worktree)
    differing = {}
    for commit in commits:
        for path, file in files_of(store, store.commit(commit).tree):
            found = None if path in RULE_FILES else worktree.look(path)
            if found is None or ignore.is_ignored(path, is_dir=False):
                continue
            oid = oid_if_readable(worktree, found)
            if oid is not None and oid != file.oid:
                differing[path] = oid
    return differing
