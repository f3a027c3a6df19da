"""Build and store commits that have an author, as opposed to automatic merges."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass

from pyvcs.arguments import check_message
from pyvcs.errors import InvalidRules, NothingToCommit
from pyvcs.identity import Identity
from pyvcs.merge.conflicts.resolved_paths import with_resolved_paths
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.objects.clock import Clock, tick
from pyvcs.objects.commit import MACHINE, Commit, Timestamp
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import Changes, File, apply_changes, entry_at, file_at
from pyvcs.operations.steps.git_attributes import ATTRIBUTES, warn_of_new_rules
from pyvcs.paths.path_text import in_quotes
from pyvcs.replica import Replica
from pyvcs.state.config import SIGN_KEY, is_on
from pyvcs.state.machine import recorded_machine
from pyvcs.worktree.changes import store_file
from pyvcs.worktree.worktree import Worktree, WorktreeEntry
lazy from pyvcs.merge.rules.rules_file import MAX_RULES_BYTES, read_rules, rules_in_effect
lazy from pyvcs.operations.steps import signing
lazy from pyvcs.operations.steps.unfit_rules import unfit_rules_warnings

NewFiles = Mapping[bytes, WorktreeEntry | File | bytes | None]


@dataclass(frozen=True, slots=True)
class CommitInfo:
    """The metadata of a new commit.

    The changed files are applied to the tree of the commit `onto`, or to an empty tree if it is
    None. `time` is the author date, by default now. `committer` defaults to the author. `extra` are
    additional header fields. A server that commits for a client sets `request_ms` to the time of
    the request. `may_change_nothing` allows an empty commit. One that `is_stash` holds uncommitted
    edits; as in git, it is never signed.

    Raises InvalidValue for a message that is too long, unless `has_old_message` says that it comes
    from stored commits. Those of git, or of older releases, may have any length.
    """

    parents: tuple[Oid, ...]
    message: str
    author: Identity
    onto: Oid | None = None
    time: Timestamp | None = None
    committer: Identity | None = None
    extra: tuple[tuple[str, bytes], ...] = ()
    request_ms: int | None = None
    may_change_nothing: bool = False
    is_stash: bool = False
    has_old_message: bool = False

    def __post_init__(self) -> None:
        if not self.has_old_message:
            check_message(self.message)


def new_commit(
    replica: Replica,
    info: CommitInfo,
    tree: Oid,
    finish: Callable[[Commit], Commit] = lambda commit: commit,
    unstored: StoreWriter | OverlayStore | None = None,
) -> Commit:
    """Build a commit object for `tree` from `info`, without storing it. Raises CannotSign.

    It may be signed, so make any changes in `finish`, and not afterwards. `unstored` has the tree,
    if the store lacks it.
    """
    commit = finish(unsigned_commit(replica, info, tree))
    if info.is_stash or not (replica.may_sign and is_on(replica.config, SIGN_KEY)):
        return commit
    return signing.signed(replica, signing.with_signed_parents(replica, commit), unstored)


def unsigned_commit(replica: Replica, info: CommitInfo, tree: Oid) -> Commit:
    """Like `new_commit`, but without a signature, even if the user signs their commits."""
    if info.request_ms is not None:
        return _commit_of_request(replica, info, tree, info.request_ms)
    now = replica.timestamp()
    machine = recorded_machine(replica.config).encode(errors="replace")
    return Commit(
        tree=tree,
        parents=info.parents,
        message=info.message.rstrip("\n") + "\n",
        authored=info.time or now,
        committed=now,
        clock=replica.clock_after(info.parents),
        author=info.author,
        committer=info.committer or info.author,
        replica=replica.id,
        extra=(*info.extra, (MACHINE, machine)) if machine else info.extra,
    )


def _commit_of_request(replica: Replica, info: CommitInfo, tree: Oid, time_ms: int) -> Commit:
    """Build the commit for a client's request, without using this machine's clock or id.

    If the client retries at another server, that server builds the identical commit, so the edit is
    applied only once.
    """
    last = max((replica.store.commit(oid).clock for oid in info.parents), default=Clock(0, 0))
    return Commit(
        tree=tree,
        parents=info.parents,
        message=info.message.rstrip("\n") + "\n",
        authored=Timestamp(time_ms // 1000),
        committed=Timestamp(time_ms // 1000),
        clock=tick(last, now_ms=time_ms),
        author=info.author,
        committer=info.author,
        extra=info.extra,
    )


def write_commit(
    replica: Replica,
    info: CommitInfo,
    contents: NewFiles,
    worktree: Worktree | None,
) -> tuple[Oid, Changes]:
    """Store a new commit with its blobs and trees. Return its id and the changed tree entries.

    Each value of `contents` is a file to read from `worktree`, an already stored `File`, bytes, or
    None for a deletion. No branch moves. Raises NothingToCommit if the commit would be empty.
    """
    with StoreWriter(replica.store) as writer:
        commit, files = put_commit(replica, writer, info, contents, worktree)
        oid = writer.put(commit)
        writer.publish()
    replica.history.graph.extend([oid], {oid: commit.facts})
    if worktree is not None and any(path.endswith(ATTRIBUTES) for path in files):
        warn_of_new_rules(replica, before=info.onto, after=oid)
    return oid, files


def put_commit(
    replica: Replica,
    writer: StoreWriter,
    info: CommitInfo,
    contents: NewFiles,
    worktree: Worktree | None,
) -> tuple[Commit, Changes]:
    """Write the blobs and trees of a new commit to `writer`.

    Returns the commit object, which the caller must store, and the changed tree entries.
    """
    store = replica.store
    before = None if info.onto is None else store.commit(info.onto)
    tree = None if before is None else before.tree
    files = put_files(replica, writer, tree, contents, worktree)

    amends = before is not None and info.onto not in info.parents
    is_signed_again = amends and is_on(replica.config, SIGN_KEY)

    def finish(commit: Commit) -> Commit:
        is_empty = _records_nothing(before, commit, files, amends=amends)
        if is_empty and not (info.may_change_nothing or is_signed_again):
            raise nothing_to_commit()
        if amends and before is not None and len(before.parents) > 1:
            return _in_place_of_merge(replica, commit, before, files)
        return commit

    new_tree = apply_changes(store, writer, tree, files)
    return new_commit(replica, info, new_tree, finish, writer), files


def store_files(
    replica: Replica, onto: Oid | None, contents: NewFiles, worktree: Worktree
) -> Changes:
    """Like `put_files`, but publish the blobs. Modes come from the commit `onto`."""
    with StoreWriter(replica.store) as writer:
        tree = onto and replica.store.commit(onto).tree
        files = put_files(replica, writer, tree, contents, worktree)
        writer.publish()
    return files


def put_files(
    replica: Replica,
    writer: StoreWriter,
    tree: Oid | None,
    contents: NewFiles,
    worktree: Worktree | None,
) -> Changes:
    """Write `contents` as blobs, and return the mode and id of each file (None for a deletion).

    Content given as bytes keeps the mode that its file has in `tree`. Raises InvalidRules if
    `.pyvcs.toml` is changed and invalid.
    """
    files: dict[bytes, File | None] = {}
    for number, (path, content) in enumerate(contents.items()):
        replica.progress("recording files", number, len(contents))
        if isinstance(content, bytes):
            files[path] = File(_mode_at(replica, tree, path), writer.put(content))
        elif isinstance(content, WorktreeEntry):
            assert worktree is not None
            files[path] = File(content.mode, store_file(worktree, writer, content))
        else:
            files[path] = content
        if path == RULES_PATH and isinstance(content, bytes | WorktreeEntry):
            # A program may save an unchanged rules file along with its edits. That must work even
            # if a merge or a newer pyvcs has left it invalid.
            is_changed = tree is None or files[path] != file_at(replica.store, tree, path)
            if is_changed:
                _check_new_rules(replica, content)
    return files


def _in_place_of_merge(replica: Replica, commit: Commit, merge: Commit, files: Changes) -> Commit:
    """Return `commit`, which finishes or amends `merge`, with its list of resolved files added.

    The list includes the files whose conflicts `merge` had already resolved.
    """
    trees = OverlayStore(replica.store)  # The pack with the new trees can't be read yet.
    apply_changes(trees, trees, merge.tree, files)
    return with_resolved_paths(trees, commit, conflicted=merge.tree, earlier=merge.resolved_paths)


def _check_new_rules(replica: Replica, content: WorktreeEntry | bytes) -> None:
    """Raise InvalidRules if a new `.pyvcs.toml` is invalid."""
    try:
        if isinstance(content, WorktreeEntry):
            if not content.mode.is_file or content.stat.size > MAX_RULES_BYTES:
                raise InvalidRules(f"it is not a file, or has more than {MAX_RULES_BYTES:,} bytes")
            content = replica.worktree.content(content)
        read_rules(content)
    except InvalidRules as error:
        raise InvalidRules(
            f"cannot commit {in_quotes(RULES_PATH)}: {error.message}",
            hint="correct the file; `pyvcs help rules` shows an example",
        ) from None


def warn_of_unfit_rules(replica: Replica, oid: Oid, changed: Iterable[bytes] | None = None) -> None:
    """Warn about merge rules that don't fit the files of commit `oid`, as after a typo.

    A rule is checked when a commit changes the rules, or adds the first document that it covers.
    Pass the `changed` paths if you know them, because comparing large folders is slow.
    """
    store = replica.store
    commit = store.commit(oid)
    if file_at(store, commit.tree, RULES_PATH) is None:
        return
    for warning in unfit_rules_warnings(store, commit, changed):
        replica.warn(f".pyvcs.toml: {warning}")


def invalid_rules_warnings(replica: Replica) -> list[str]:
    """Return a warning if the merge rules in the working tree's `.pyvcs.toml` are invalid.

    Unknown keys get one, too. Raises Refused if there is no working tree.
    """
    worktree = replica.worktree
    entry = worktree.look(RULES_PATH)
    if entry is None:
        return []
    if not entry.mode.is_file:
        return [".pyvcs.toml is ignored: it is not a file"]
    if entry.stat.size > MAX_RULES_BYTES:
        return [f".pyvcs.toml is invalid: it has more than {MAX_RULES_BYTES:,} bytes"]
    return rules_in_effect(worktree.read(RULES_PATH) or b"").warnings()


def nothing_to_commit() -> NothingToCommit:
    """Build the error for an attempt to commit when nothing has changed."""
    return NothingToCommit(
        "nothing to commit: no changes since the last commit",
        hint="`pyvcs status` shows what changed",
    )


def _records_nothing(
    before: Commit | None, commit: Commit, files: Changes, *, amends: bool
) -> bool:
    if before is None:
        return not any(files.values())
    if before.tree != commit.tree:
        return False
    if amends:  # a new message is enough
        return (before.message, before.author) == (commit.message, commit.author)
    return len(commit.parents) < 2


def _mode_at(replica: Replica, tree: Oid | None, path: bytes) -> Mode:
    """Return the mode for new content at a path, so that an executable file stays executable."""
    entry = None if tree is None else entry_at(replica.store, tree, path)
    return entry.mode if entry is not None and entry.mode.is_file else Mode.FILE
