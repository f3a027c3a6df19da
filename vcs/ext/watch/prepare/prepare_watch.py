"""Prepare a folder for `pyvcs watch`, by creating whatever it still lacks.

That may be the repository, a remote, an author name, a list of temporary files to ignore, and merge
rules for notes. A folder that only pulls needs just the repository and the remote.
"""

import getpass
import os
import platform
import shutil
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from pyvcs.arguments import FilePath
from pyvcs.errors import ConnectionLost, IdentityUnknown, NotARepository, RemoteMismatch, UnsafeFile
from pyvcs.ext.watch.prepare.advice import typo_advice
from pyvcs.ext.watch.prepare.blank_history import RULES
from pyvcs.ext.watch.prepare.first_contact import (
    add_new_remote,
    connect_machines,
    connect_remote,
    identify_remote,
    receive_all,
)
from pyvcs.ext.watch.prepare.new_storage import holds_history
from pyvcs.ext.watch.prepare.scope import check_home_has_ignore_file, check_shares_only
from pyvcs.ext.watch.reporter import Reporter
from pyvcs.identity import Identity
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.objects.progress import Progress, quiet
from pyvcs.objects.store.pack_list import PARTIAL_PREFIX
from pyvcs.operations.update_files.update_worktree import update_worktree
from pyvcs.paths.tree_paths import shell_word
from pyvcs.queries.remotes import remotes
from pyvcs.replica import Replica
from pyvcs.state.atomic_write import replace_file
from pyvcs.state.config import HOST_NAME_KEY, ConflictPolicy
from pyvcs.state.location import FOLDER, RepositoryLocation
from pyvcs.state.machine import recorded_machine
from pyvcs.state.private_folders import close_unless_opened, is_open_to_all, is_own_home
from pyvcs.state.remote import Remote, Ssh
from pyvcs.state.watcher import is_watched
from pyvcs.sync.clone import choose_branch
from pyvcs.sync.connect import probe
from pyvcs.sync.connection import ConnectOptions
from pyvcs.sync.guards.receivers import watched_remotes
from pyvcs.sync.peer.transports.pipe import KeptPipes
from pyvcs.worktree.ignore_rules import EXCLUDE_KEY

LITTER = b"""\
# Files that are ignored on this machine. `pyvcs watch` wrote this list; you can edit it.
# Systems
.DS_Store
._*
.Spotlight-V100/
.fseventsd/
.Trash*/
Thumbs.db
desktop.ini
lost+found/
.nfs*
# Lock files of office programs and editors
~$*
.~lock.*#
.#*
# Swap files, backups and unfinished files
.*.sw?
*.swp
*.kate-swp
\\#*#
*~
*.tmp
.goutputstream-*
*.crdownload
*.part
# The open tabs of Obsidian, which differ on each machine
**/.obsidian/workspace.json
**/.obsidian/workspace-mobile.json
"""


@dataclass(frozen=True, slots=True)
class WatchedFolder:
    """A working tree that is ready to be watched.

    `remote` is the name of the given address. `notes` say what was created.
    """

    root: str
    remote: str | None
    notes: tuple[str, ...]


def prepare_watch(
    path: FilePath,
    remote: Remote | None = None,
    *,
    machines: Sequence[Ssh] = (),
    allow_unrelated: bool = False,
    confirm: Callable[[str], bool] = lambda _question: False,
    pipes: KeptPipes | None = None,
    progress: Progress = quiet,
) -> WatchedFolder:
    """Create what the folder `path` needs to stay in sync with `remote`, as `pyvcs watch` does.

    This is a repository, an author, a list of litter to ignore, and a remote. For the first
    remote, a folder to sync through is created; PYVCS_KEY encrypts it. A remote that is absent is
    never created again, because its drive may not be mounted. A repository without commits receives
    those at the address; if there are none, it gets rules that merge notes by sentences.

    If both sides have files and few in common, the address may be that of another folder. Joining
    it then needs `allow_unrelated`, or a yes from `confirm`, which gets a question for a person.

    `machines` are folders that sync directly, this one among them: see machines.py.
    Without an address, the repository must exist, because `path` may be an empty mount point.
    `pipes` keeps an ssh login to `remote` open for the watcher.

    Raises NotARepository or Refused for an address that can't be used, and the errors of `sync`.
    Also raises Refused if the repository only pulls, and for a home folder without ignore rules.
    """
    notes: list[str] = []
    first = machines[0] if machines else remote
    with _open_or_create(path, notes, may_create=first is not None) as replica:
        root = os.fsdecode(replica.worktree.root)
        check_shares_only(replica, path, first)
        replica.check_may_send()  # before it commits the files of a host, or creates a storage
        replica.progress = progress
        replica.warn = Reporter(root).warn
        is_first_run = not is_watched(replica.backend)
        if is_first_run:
            check_home_has_ignore_file(root)
        _ignore_litter(replica)
        options = _first_options(remote, pipes, allow_unrelated=allow_unrelated)
        name = None
        if remote is not None:
            try:
                name = connect_remote(replica, remote, options, confirm, notes)
            except (NotARepository, RemoteMismatch) as error:
                if isinstance(error, NotARepository) and isinstance(remote, Ssh):
                    error.set_hint(f"{error.hint}; to sync without a hub, list this folder, too")
                if advice := typo_advice(replica, remote):
                    error.set_hint(f"{error.hint}; {advice}")
                raise
        else:
            for known in watched_remotes(replica):
                with suppress(NotARepository, ConnectionLost):  # You can begin offline.
                    connect_remote(replica, known, options, confirm, notes)
        if machines:
            connect_machines(replica, machines, options, confirm, notes)
        _name_author(replica, notes)
        # A remote that couldn't be reached may still bring files, and its own rules.
        awaits_first_sync = remote is None and bool(remotes(replica))
        if is_first_run:
            _keep_others_out(replica, notes, may_receive=awaits_first_sync or bool(machines))
        if replica.refs.position.commit is None:  # only now, because a conflict names the author
            update_worktree(replica, hold=True)
        is_new = not replica.refs.tips and not awaits_first_sync
        if is_new and replica.worktree.is_free(RULES_PATH):
            rules_file = os.fsdecode(replica.worktree.absolute(RULES_PATH))
            replace_file(rules_file, RULES, is_owner_only=replica.worktree.is_private(RULES_PATH))
            notes.append("Created .pyvcs.toml, so that *.md and *.txt merge by sentences")
        return WatchedFolder(root, name, tuple(notes))


def _first_options(
    remote: Remote | None, pipes: KeptPipes | None, *, allow_unrelated: bool
) -> ConnectOptions:
    """Return the options for a first contact. With `pipes`, git would act as for a watcher."""
    kept = pipes if isinstance(remote, Ssh) else None
    return ConnectOptions(allow_unrelated=allow_unrelated, pipes=kept)


def _keep_others_out(replica: Replica, notes: list[str], *, may_receive: bool) -> None:
    """Close a folder that we fill, or that is closed elsewhere. Say so if it stays open to all."""
    worktree = replica.worktree
    root = os.fsdecode(worktree.root)
    is_empty = os.listdir(worktree.root) == [FOLDER]
    will_be_filled = is_empty and (may_receive or bool(replica.refs.tips))
    if not is_own_home(worktree.root) and (will_be_filled or worktree.is_private(b"")):
        close_unless_opened(root)
    if is_open_to_all(worktree.root):
        notes.append(
            "Other accounts may read the files that arrive here, except for private ones;"
            f" `chmod 700 {shell_word(root)}` keeps them out"
        )


def prepare_pull(
    path: FilePath,
    remote: Remote,
    *,
    allow_unrelated: bool = False,
    pipes: KeptPipes | None = None,
    progress: Progress = quiet,
) -> WatchedFolder:
    """Create what the folder `path` needs to pull from `remote`: a repository, and a remote.

    Unlike `prepare_watch`, this creates nothing at the address, and nothing that only commits need.
    It raises the same errors.
    """
    notes: list[str] = []
    with _open_or_create(path, notes, may_create=True) as replica:
        root = os.fsdecode(replica.worktree.root)
        check_shares_only(replica, path, remote)
        replica.progress = progress
        replica.warn = Reporter(root).warn
        remote = identify_remote(replica, remote)
        options = _first_options(remote, pipes, allow_unrelated=allow_unrelated)
        if not replica.refs.tips:
            choose_branch(replica, receive_all(replica, remote, options, notes))
            update_worktree(replica, ConflictPolicy.STOP, hold=True)
        elif not remote.name:  # A mistyped address must not become a remote.
            probe(replica, remote, options)
        name = remote.name or add_new_remote(replica, remote, notes)
        return WatchedFolder(root, name, tuple(notes))


@contextmanager
def _open_or_create(path: FilePath, notes: list[str], *, may_create: bool) -> Iterator[Replica]:
    """Yield the repository around `path`, or a new one, which is removed if the block fails.

    It stays if it has received something, so that the next attempt goes on from there.
    """
    folder = Path(os.fsdecode(path)).resolve()  # Otherwise `a` would be a parent of `a/../b`.
    try:
        location = RepositoryLocation.around(path)
    except NotARepository:
        if (folder / ".git").exists() or any(map(holds_history, (folder, *folder.parents))):
            raise  # it says why this one can't be used
        if not may_create:
            raise NotARepository(
                f"{folder} is not in a repository",
                hint="if its drive is not mounted, mount it;"
                " `pyvcs watch REMOTE` or `pyvcs init` creates a repository",
            ) from None
    else:
        yield Replica.open(location.name, search=False)
        return
    check_home_has_ignore_file(folder)
    repository_folder = RepositoryLocation.of_worktree(path).folder
    existed = os.path.lexists(repository_folder)
    replica = Replica.init(path)
    notes.append(f"Created a repository in {os.fsdecode(repository_folder)}")
    try:
        yield replica
    except BaseException as error:
        can_resume = isinstance(error, ConnectionLost) and any(replica.backend.keys(PARTIAL_PREFIX))
        if not (existed or replica.refs.tips or can_resume):
            shutil.rmtree(repository_folder, ignore_errors=True)
        raise


def _ignore_litter(replica: Replica) -> None:
    with suppress(UnsafeFile):  # Your own rules may be a symlink into your dotfiles.
        if replica.backend.size(EXCLUDE_KEY) is None:
            replica.backend.swap(EXCLUDE_KEY, expected=None, new=LITTER)


def _name_author(replica: Replica, notes: list[str]) -> None:
    """Let commits name this machine. If the author is unknown, make one up from the account.

    It has settings of its own, so that a name that you set later wins, wherever you set it.
    """
    config = replica.config
    if config.get(HOST_NAME_KEY) is None:
        config.set(HOST_NAME_KEY, True)
    if config.get("watch.email") or _has_author(replica):
        return
    account = _account()
    machine = platform.node() if recorded_machine(config) else ""
    made_up = Identity(account, f"{account}@{machine or 'localhost'}")
    config.set("watch.name", made_up.name)
    config.set("watch.email", made_up.email)
    author = replica.identity()
    hint = "; `pyvcs config --global user.name NAME` changes that" if author == made_up else ""
    notes.append(f"Commits here are by {author}{hint}")


def _has_author(replica: Replica) -> bool:
    try:
        replica.identity()
    except IdentityUnknown:
        return False
    return True


def _account() -> str:
    try:
        return getpass.getuser()
    except KeyError, OSError:  # a user id without a name, as in containers
        return "user"
