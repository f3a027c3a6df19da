"""Reach a remote or a machine for the first time, and take its history if we have none."""

from collections.abc import Callable, Sequence
from functools import partial
from itertools import count

from pyvcs.ext.filter.local_files import ignore_filtered_files
from pyvcs.ext.watch.machines import add_machines, check_listed, find_history, was_reached
from pyvcs.ext.watch.prepare.advice import open_remote_notes, typo_advice
from pyvcs.ext.watch.prepare.blank_history import is_blank
from pyvcs.ext.watch.prepare.check_same_folder import (
    check_join,
    check_join_machine,
    check_related_or_new,
)
from pyvcs.ext.watch.prepare.dotfiles import check_dotfiles
from pyvcs.ext.watch.prepare.new_storage import prepare_storage
from pyvcs.operations.remotes.settings import add_remote, remote_called
from pyvcs.paths.path_text import some_paths
from pyvcs.queries.remotes import DEFAULT_REMOTE, remotes
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.state.address_secrets import check_no_secret
from pyvcs.state.location import is_same_location
from pyvcs.state.remote import Git, LocalPath, Remote, Ssh
from pyvcs.state.watcher import is_watched
from pyvcs.sync.clone import choose_branch
from pyvcs.sync.connect import connect, probe
from pyvcs.sync.connection import ConnectOptions
from pyvcs.sync.guards.receivers import watched_remotes
from pyvcs.sync.results.wording import remark_notes
from pyvcs.sync.steps.integrate import integrate, store_objects


def connect_remote(
    replica: Replica,
    remote: Remote,
    options: ConnectOptions,
    confirm: Callable[[str], bool],
    notes: list[str],
) -> str:
    """Return the name of the remote at an address. Add it, once it is known to work."""
    remote = identify_remote(replica, remote)
    if not remote.name:
        prepare_storage(replica, remote, notes)
    is_routine = remote in watched_remotes(replica) and was_reached(replica, remote.address)
    if not (is_routine and is_watched(replica.backend)):  # cron would mail it after each run
        notes += open_remote_notes(replica, remote)
    if not replica.refs.tips:
        _join(replica, remote, options, notes, partial(check_join, replica, remote, confirm))
    elif not remote.name and isinstance(remote, Git) and not options.allow_unrelated:
        check = partial(check_related_or_new, replica, remote)
        receive_all(replica, remote, options._replace(allow_unrelated=True), notes, check)
    elif not remote.name:  # The first round integrates, because a sync reports what that does.
        may_join = options.allow_unrelated or is_blank(replica)
        probe(replica, remote, options._replace(allow_unrelated=may_join))
        if may_join and (advice := typo_advice(replica, remote, is_added=True)):
            notes.append(f"You now have two remotes; {advice}")
    return remote.name or add_new_remote(replica, remote, notes)


def connect_machines(
    replica: Replica,
    machines: Sequence[Ssh],
    options: ConnectOptions,
    confirm: Callable[[str], bool],
    notes: list[str],
) -> None:
    """Make the other `machines` peers. A repository without commits first joins one, if it can."""
    check_listed(replica, machines)
    if not replica.refs.tips and (
        found := find_history(replica, machines, allow_unrelated=options.allow_unrelated)
    ):
        check = partial(check_join_machine, replica, found, machines, confirm)
        _join(replica, found, options, notes, check)
        notes.append(f"Joined {found}")
    elif replica.refs.position.commit is None:
        # The others may know an earlier folder at this address, and have pushed already.
        choose_branch(replica, "")
    add_machines(replica, machines, notes)


def _join(
    replica: Replica,
    remote: Remote,
    options: ConnectOptions,
    notes: list[str],
    check: Callable[[Refs], None],
) -> None:
    """Give a repository without commits the history of `remote`, but not yet its files."""

    def check_all(theirs: Refs) -> None:
        check_dotfiles(replica, remote, theirs)
        if not options.allow_unrelated:
            check(theirs)

    branch = receive_all(replica, remote, options, notes, check_all)
    choose_branch(replica, branch)
    if filtered := ignore_filtered_files(replica):
        notes.append(f"Ignored, because they were filtered out: {some_paths(filtered)}")


def add_new_remote(replica: Replica, remote: Remote, notes: list[str]) -> str:
    """Add a remote under the first free name, and return that name."""
    names = (DEFAULT_REMOTE if number == 1 else f"remote{number}" for number in count(1))
    name = next(candidate for candidate in names if remote_called(replica, candidate) is None)
    add_remote(replica, name, remote.address)
    notes.append(f"Added the remote {name}: {remote}")
    return name


def identify_remote(replica: Replica, remote: Remote) -> Remote:
    """Return the remote of the settings that is at the same place, or else an absolute one."""
    check_no_secret(remote.address)
    if remote.name:
        return remote
    for known in remotes(replica):
        are_paths = isinstance(known, LocalPath) and isinstance(remote, LocalPath)
        is_same_folder = are_paths and is_same_location(known.address, remote.address)
        if is_same_folder or known.address == remote.address:
            return known
    return remote.absolute()


def receive_all(
    replica: Replica,
    remote: Remote,
    options: ConnectOptions,
    notes: list[str],
    check: Callable[[Refs], None] | None = None,
) -> str:
    """Receive everything, unless `check` refuses it. Return the remote's current branch, or "".

    The next `update_worktree` with `hold` updates a file that equals a version in the history. Any
    other is an edit, and is merged with the received file, so that neither version is lost.
    """
    with connect(replica, remote, options) as connection:
        incoming = connection.receive()
        if check is not None:
            incoming = store_objects(replica, incoming)
            check(incoming.refs)
        notes += remark_notes(integrate(replica, incoming).remarks)
    return connection.theirs.position.branch or ""
