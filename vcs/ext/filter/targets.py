"""Plan and apply a filter in a repository, or in a storage (a folder or bucket remote).

`plan` does the whole rewrite, but writes the new objects to a pack that is not published yet. So
the preview is exact, and nothing has changed if you decline it. `apply` then publishes the pack,
and replaces the old history.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from contextlib import ExitStack, suppress
from dataclasses import replace
from functools import cached_property

from pyvcs.errors import Corrupt, ObjectMissing, Refused
from pyvcs.ext.filter.local_files import DroppedFile, WorktreePlan, apply_to_worktree, plan_worktree
from pyvcs.ext.filter.rewrite import (
    Filters,
    FiltersByHistory,
    Rewrite,
    commits_of,
    is_at_paths,
    notices_below,
    stored_content,
    versions_in,
)
from pyvcs.ext.filter.storage_copy import StorageCopy
from pyvcs.history.notices import Notice
from pyvcs.objects.backends.base import overwrite
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.repack import merge_packs
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import Difference, commit_differences
from pyvcs.operations.gc import reached_from
from pyvcs.operations.steps.heads import reachable_heads
from pyvcs.paths.tree_paths import base_name
from pyvcs.queries.commit_files import find_entry
from pyvcs.queries.remotes import remote_branches
from pyvcs.queries.renames import renames_among
from pyvcs.refs.operation_log import LoggedCommand
from pyvcs.replica import Replica
from pyvcs.state.git_hosts import GIT_HOSTS, SeenHost, delete_mirrors
from pyvcs.state.location import mark_as_filtered
from pyvcs.state.remote_state import (
    RemoteState,
    recorded_heads,
    recorded_states,
    update_states,
)
from pyvcs.transaction import Transaction
from pyvcs.worktree.conflict_notes import CONFLICT_NOTES
from pyvcs.worktree.removed_texts import Texts

OUTDATED = (
    "message.txt", "partial", "damaged", "virtual-bases", "checked-merges",
    "conflict-listing", "stat-cache", "stat-cache-recent", "storages", "git-ids", "git-hashes",
    "git-mirrors", "private-paths", "closed-paths", "changed-paths", "requests", "unread",
    "unread-links",
)  # fmt: skip
"""The files and folders of a repository that a filter deletes: they have old ids or content."""

FILTERING_KEY = "filtering"
"""An empty file that exists while the store has both the old and the filtered history."""

_END_OF_TIME_MS = 2**62


class Target:
    """All that some `heads` reach in a replica. The `current` commits are its tips and tags.

    `plan` sets `rewrite` and `is_needed`, which says whether any id changes.
    """

    rewrite: Rewrite
    is_needed: bool
    _writer: StoreWriter

    def __init__(self, replica: Replica, *, heads: list[Oid], current: list[Oid]) -> None:
        self.replica = replica
        self.heads = heads
        self.current = current
        self.notices = notices_below(replica, heads)

    def plan(self, wanted: FiltersByHistory, texts: Texts, stack: ExitStack) -> None:
        """Filter all objects. The `stack` discards their pack, unless `apply` comes first."""
        self._writer = stack.enter_context(StoreWriter(self.replica.store))
        self.rewrite = Rewrite(self.replica, self._writer, wanted, texts)
        self.is_needed = _differ(self.notices, wanted)

    def leftovers(self, texts: Texts) -> set[bytes]:
        """Return the paths that keep the content of a dropped file, or a removed text.

        A filter must be the same on every replica, so it can't be widened to take these, too. The
        preview names them, and you decide whether to filter again before you sync.
        """
        others = _in_other_histories(self.replica, self.rewrite, self.notices, texts)
        changes = self.rewrite.changes
        dropped = set[Oid]().union(*changes.dropped.values())
        copies = {path for oid, path in changes.kept.items() if oid in dropped}
        return copies.union(self.forgotten_paths, changes.names_with_text, changes.in_utf16, others)

    @cached_property
    def forgotten_paths(self) -> set[bytes]:
        """The other names and the copies of the dropped files, which have to go, too.

        A copy may stay if it still exists, and is a template, or a namesake such as LICENSE.
        """
        changes, typed = self.rewrite.changes, self.rewrite.all_filters().paths
        nontrivial = {oid for oid in changes.kept if changes.sizes.get(oid, 0) > len("{}\n")}
        forgotten = _other_names(self.replica.store, self.rewrite.commits, typed)
        frees_bytes = changes.freed_bytes > 0  # Otherwise, the whole folder has a copy.
        for path, versions in changes.dropped.items():
            for oid in versions & nontrivial:
                copy = changes.kept[oid]
                exists = any(find_entry(self.replica, commit, copy) for commit in self.current)
                is_template = len(versions) > 1 and oid == changes.first[path]
                is_namesake = path not in typed and base_name(copy) == base_name(path)
                if not (exists and (is_template or (is_namesake and frees_bytes))):
                    forgotten.add(copy)
        return forgotten

    def originals(self) -> list[DroppedFile]:
        """Return the current files that may break when a text in them is replaced."""
        store, replaced = self.replica.store, self.rewrite.changes.replaced
        if not replaced:
            return []
        current = versions_in(store, self.current)
        filters = self.rewrite.all_filters()
        return [
            DroppedFile(store, path, oid, filters=None)
            for path, versions in replaced.items()
            for oid in versions
            if oid in current and filters.may_break(path, stored_content(store, oid))
        ]

    def current_but_dropped(self, commits: Iterable[Oid]) -> list[DroppedFile]:
        """Return the files of these commits that another machine has taken for old versions."""
        store = self.replica.store
        by_filters: dict[Filters, list[Oid]] = defaultdict(list)
        for commit in commits:
            by_filters[self.rewrite.filters_for(commit)].append(commit)
        return [
            DroppedFile(store, path, oid, filters)
            for filters, alike in by_filters.items()
            if filters.versions
            for oid, path in versions_in(store, alike).items()
            if oid in filters.versions
        ]


def _differ(notices: Iterable[Notice], wanted: FiltersByHistory) -> bool:
    return any(wanted.get(notice.history, notice.filters) != notice.filters for notice in notices)


class StorageTarget(Target):
    """The history in a folder or bucket."""

    def __init__(self, copy: StorageCopy) -> None:
        super().__init__(copy.replica, heads=copy.heads, current=copy.current_commits)
        self.name = copy.name
        self._copy = copy

    def plan(self, wanted: FiltersByHistory, texts: Texts, stack: ExitStack) -> None:
        """Filter the commits and the refs of all segments."""
        super().plan(wanted, texts, stack)
        if self.is_needed:
            rewrite = self.rewrite
            rewrite.add(self.heads)
            self._new_refs = [rewrite.refs(refs) for refs in self._copy.refs]
            self._new_heads = rewrite.new_ids(self.heads)

    def apply(self) -> None:
        """Replace all files of the storage, or else clean up after an interrupted run."""
        if self.is_needed:
            self._writer.publish()
            self._copy.replace(self._new_refs, self._new_heads)
        else:
            self._copy.clean_up()


class RepositoryTarget(Target):
    """The history of a repository, and its working tree.

    `plan` also sets `worktree`, and `only_here`: the dropped files that may exist nowhere else.

    The swap of the refs is the point of no return: before it you have the old history, and after it
    the new one. The file `filtering` tells the next run that old objects are left to destroy.
    """

    worktree: WorktreePlan
    only_here: list[DroppedFile]

    def __init__(self, replica: Replica, tx: Transaction) -> None:
        heads = _kept_heads(replica)
        current = replica.store.commits_of(reachable_heads(replace(tx.refs, branches={})))
        fetched = remote_branches(replica).values()
        super().__init__(replica, heads=heads, current=[*current, *fetched])
        self._tx = tx

    def plan(self, wanted: FiltersByHistory, texts: Texts, stack: ExitStack) -> None:
        """Filter the commits and the refs, and find the files that must be kept."""
        super().plan(wanted, texts, stack)
        replica, refs = self.replica, self._tx.refs
        self.worktree, self.only_here = WorktreePlan(), []
        # An old form that no ref reaches makes others refuse us, too.
        self.is_needed |= _differ(replica.notice_guard.stored().values(), wanted)
        if not self.is_needed:
            return
        dropped = [*self._rewrite_and_find_ours(), *self.current_but_dropped(self.current)]
        self._new_refs = self.rewrite.refs(refs)
        if replica.has_worktree and refs.position.commit is not None:
            filters = self.rewrite.filters_for(refs.position.commit)
            self.worktree = plan_worktree(replica, refs.position.commit, filters)
        self.only_here = [file for file in dropped if file.oid not in self.worktree.dropped_on_disk]

    def _rewrite_and_find_ours(self) -> list[DroppedFile]:
        """Filter all commits. Return the files at dropped paths that may exist nowhere else.

        These are the unsent ones, and your own that are still current. You may have sent such a
        file after the filter was made, to a hub that now drops it because it takes it for yours.
        """
        replica, rewrite, changes = self.replica, self.rewrite, self.rewrite.changes
        commits = commits_of(replica, self.heads)
        sent = _sent(replica).intersection(commits)
        rewrite.add(sent)
        dropped_and_sent = set[Oid]().union(*changes.dropped.values())
        rewrite.add(self.heads)
        filters = rewrite.all_filters()
        if not filters.paths:
            return []
        elsewhere = dropped_and_sent - _written_here_and_current(replica, commits, self.current)
        return [
            DroppedFile(replica.store, path, oid, filters)
            for path, versions in changes.dropped.items()
            for oid in versions - elsewhere - filters.versions
            if oid not in changes.kept
        ]

    def apply(self) -> None:
        """Change the working tree and the refs, and destroy all that they no longer reach."""
        if self.is_needed:
            apply_to_worktree(self.replica, self.worktree)
            self._publish()
            self._tx.record(self._new_refs, LoggedCommand("filter"))
        if self.replica.backend.size(FILTERING_KEY) is not None:
            _destroy_the_rest(self.replica)
            self.replica.backend.delete(FILTERING_KEY)

    def _publish(self) -> None:
        replica = self.replica
        overwrite(replica.backend, FILTERING_KEY, b"")
        mark_as_filtered(replica.backend)
        with replica.shared.replacing(self.rewrite.commits.get):
            self._writer.publish()
        update_states(replica.backend, self._with_new_ids)
        GIT_HOSTS.update(replica.backend, self._hosts_with_new_ids)

    def _hosts_with_new_ids(self, hosts: Mapping[str, SeenHost]) -> Mapping[str, SeenHost]:
        """Return what git hosts have dropped. The old ids stay, in case this filter is killed."""
        return {
            key: SeenHost(host.tips, host.dropped.union(self.rewrite.new_ids(host.dropped)))
            for key, host in hosts.items()
        }

    def _with_new_ids(self, state: RemoteState) -> RemoteState:
        """Return what a remote has once it follows. The next filter must know what was sent."""
        rewrite = self.rewrite

        def new_ids(refs: Mapping[str, tuple[Oid, ...]]) -> dict[str, tuple[Oid, ...]]:
            known = {name: heads for name, heads in refs.items() if all(map(rewrite.has, heads))}
            return {name: rewrite.new_ids(heads) for name, heads in known.items()}

        tips = new_ids({name: (tip,) for name, tip in state.tips.items()})
        return replace(
            state,
            branches=new_ids(state.branches),
            tags=new_ids(state.tags),
            tips={name: tip for name, ids in tips.items() for tip in ids},
            dropped={name: rewrite.new_ids(oids) for name, oids in state.dropped.items()},
            negotiation=None,
        )


def _kept_heads(replica: Replica) -> list[Oid]:
    """Return the commits and tags that survive a filter, with all that they reach.

    Deleted ones stay, too. Without them, the next filter couldn't give their deletions new ids.
    """
    refs, store = replica.refs, replica.store
    deleted = (oid for name in refs.names() for oid in refs.shared(name).deleted)
    removed = (oid for heads in refs.removed.values() for oid in heads)
    return [
        *reachable_heads(refs),
        *remote_branches(replica).values(),
        *(oid for oid in (*deleted, *removed) if store.commits_of([oid])),
    ]


def _sent(replica: Replica) -> set[Oid]:
    """Return commits that another replica has for sure, as far as we can tell.

    A commit counts as shared from the moment that we try to send it. But a replica that has
    filtered refuses it, and that is how you learn of the filter. So our own commits need a
    confirmation.
    """
    shared = commits_of(replica, replica.shared.heads())
    confirmed = commits_of(replica, recorded_heads(replica.backend))
    if not recorded_states(replica.backend):  # It is a hub, whose clients confirm nothing.
        return set(shared)
    ours = (replica.id, None)  # An automatic merge has no replica, and may be above our commits.
    return {*confirmed, *(oid for oid in shared if replica.store.commit(oid).replica not in ours)}


def _written_here_and_current(
    replica: Replica, commits: Iterable[Oid], current: Iterable[Oid]
) -> set[Oid]:
    """Return the versions that the `current` commits have, and that one of our own has added."""
    store = replica.store
    added: set[Oid] = set()
    for oid in commits:
        commit = store.commit(oid)
        if commit.replica == replica.id and len(commit.parents) < 2:
            parent = commit.parents[0] if commit.parents else None
            added.update(new.oid for _, _, new in commit_differences(store, parent, oid) if new)
    return added.intersection(versions_in(store, current))


def _destroy_the_rest(replica: Replica) -> None:
    """Remove the operation log, the caches, and all objects that the refs don't reach."""
    store, backend = replica.store, replica.backend
    replica.ref_store.expire(_END_OF_TIME_MS)
    backend.sweep()
    delete_mirrors(replica.directory)
    for key in list(backend.keys()):
        if key.partition("/")[0] in OUTDATED:
            backend.delete(key)
    # Without these notes, pyvcs reads the markers themselves.
    CONFLICT_NOTES.update(backend, lambda notes: replace(notes, marked_files=()))
    used = reached_from(store, _kept_heads(replica))
    heads = replica.refs.shared_heads()
    merge_packs(
        store, [*store.packs], heads=heads, keep=used.__contains__, progress=replica.progress
    )
    replica.history.graph.rebuild([oid for oid in used if store.kind(oid) is Kind.COMMIT])
    if store.damaged or any(oid not in used for oid, _ in store.oids()):
        raise Refused(
            "the history is filtered, but a pack that is damaged or in use still has old content",
            hint="close programs that use it, or run `pyvcs fsck --repair`; then filter again",
        )


def _in_other_histories(
    replica: Replica, rewrite: Rewrite, notices: Iterable[Notice], texts: Texts
) -> set[bytes]:
    """Return the paths that the filters of a rewrite would change in the histories that it skips.

    For example, you have committed a copy of the files before you joined the others.
    """
    filters = rewrite.added_filters()
    skipped = [old for old, new in rewrite.commits.items() if old == new]
    with StoreWriter(replica.store) as discarded:
        trial = Rewrite(replica, discarded, {each.history: filters for each in notices}, texts)
        trial.add(skipped)
    return {*trial.changes.dropped, *trial.changes.replaced}


def _other_names(
    store: ObjectStore, commits: Iterable[Oid], paths: Collection[bytes]
) -> set[bytes]:
    """Return the earlier and later names of the files at `paths`. Parents must come first."""
    if not paths:
        return set()
    forwards = []
    for oid in commits:
        parents = store.commit(oid).parents
        if len(parents) == 1:
            differences = commit_differences(store, parents[0], oid)
            forwards.append([each for each in differences if not (each.before and each.after)])
    backwards = (
        [Difference(path, after, before) for path, before, after in step]
        for step in reversed(forwards)
    )
    names = _follow_renames(store, forwards, paths) | _follow_renames(store, backwards, paths)
    return {name for name in names if not is_at_paths(name, paths)}


def _follow_renames(
    store: ObjectStore, steps: Iterable[list[Difference]], paths: Collection[bytes]
) -> set[bytes]:
    """Return the names that the files at `paths` get in a series of changes."""
    names: set[bytes] = set()
    for step in steps:
        moves = [
            each
            for each in step
            if each.after or each.path in names or is_at_paths(each.path, paths)
        ]
        with suppress(Corrupt, ObjectMissing):  # A dropped file may be damaged.
            names.update(renames_among(store, moves))
    return names
