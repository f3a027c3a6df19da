"""Plan a change of the working tree. No file changes until updater.py applies the plan."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import TYPE_CHECKING

from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import File
from pyvcs.objects.tree import folded
from pyvcs.paths.tree_paths import in_the_way_of, path_prefixes
from pyvcs.refs.operation_log import NO_FILES, FileChanges, LoggedOperation
from pyvcs.refs.ref import Held
from pyvcs.worktree.changes import changes, store_file, version_of
from pyvcs.worktree.disk import Limit
from pyvcs.worktree.edited_conflict_files import edit_in_the_way, originals
from pyvcs.worktree.held_files import WorktreeBase, base_file, still_held
from pyvcs.worktree.ignore_rules import worktree_ignore
from pyvcs.worktree.obstacles import local_only_test
from pyvcs.worktree.stat_cache import StatCache
from pyvcs.worktree.update.move_paths import Moves, carried_paths
from pyvcs.worktree.update.plan_checkout import CheckoutPlan, OnEdit, plan_checkout
from pyvcs.worktree.update.replace_files import Replacement, same_name
from pyvcs.worktree.worktree import Worktree
lazy from pyvcs.history.commit_history import CommitHistory
lazy from pyvcs.merge.conflicts.conflict import Origin
lazy from pyvcs.worktree.update.conflicting_edits import with_conflicting_edits

if TYPE_CHECKING:
    from pyvcs.merge.assumptions import Assumption

MAX_FOLLOWED_COMMITS = 1000
"""`switch` looks for a `rm --cached` in only so many of the newest commits; a sync, in all."""


@dataclass(frozen=True, slots=True)
class EditMerge:
    """The merge of an edited file, `ours`, with the one of the new commit, `theirs`."""

    path: bytes
    base: File | None
    ours: File
    theirs: File
    merged: File


@dataclass(frozen=True, slots=True)
class UpdatePlan:
    """A planned change of the working tree. Pass it to `Transaction.commit`."""

    replacements: Sequence[Replacement]
    """The files to write or remove."""
    logged: FileChanges
    """The uncommitted versions that the operation log must record for `undo`."""
    moves: Sequence[tuple[bytes, bytes]] = ()
    """Old and new paths. If there are any, they carry out the `replacements` not in `removed`."""
    checkout: CheckoutPlan | None = None
    """The details of a move to another commit; None if the working tree stays on its commit."""
    displaced: Sequence[Replacement] = ()
    """The edits that were in the way. They are in the store, and the update says where."""
    merges: Sequence[EditMerge] = ()
    """The edits that were merged without a conflict. The update warns if one fails a check."""
    assumed: Sequence[Assumption] = ()
    """What the merges of edits have assumed."""
    carried: Moves = ()
    """The ignored files that move with their folder. No replacement has them."""
    removed: Sequence[Replacement] = ()
    """The `replacements` that delete a file after the `moves`."""

    @classmethod
    def of_edits(
        cls, replacements: Sequence[Replacement], moves: Sequence[tuple[bytes, bytes]] = ()
    ) -> UpdatePlan:
        """Return a plan that stays on the commit. All files are logged, as no commit has them."""
        logged = {file.path: (file.before, file.after) for file in replacements}
        return cls(replacements, logged, moves)

    @classmethod
    def of_checkout(cls, checkout: CheckoutPlan, known: FileChanges = NO_FILES) -> UpdatePlan:
        """Return a plan that moves to another commit. The `known` edits count as no merges."""
        return cls(
            replacements=[step.replacement for step in checkout.steps],
            logged={**checkout.redundant_edits, **checkout.merged_edits},
            checkout=checkout,
            merges=list(_clean_merges(checkout, known)),
            assumed=checkout.assumed,
        )

    def also_removing(self, removed: Sequence[Replacement]) -> UpdatePlan:
        """Return a plan of `moves` that also deletes some files."""
        return replace(self.of_edits([*self.replacements, *removed], self.moves), removed=removed)

    def carrying(self, worktree: Worktree, moves: Moves) -> UpdatePlan:
        """Return a plan that also moves whatever else is in the folders among `moves`."""
        files = {file.path for file in self.replacements}
        return replace(self, carried=carried_paths(worktree, moves, files))

    @property
    def blocking_paths(self) -> tuple[bytes, ...]:
        """The uncommitted files because of which a checkout can't be applied."""
        return () if self.checkout is None else self.checkout.blocking_paths

    @property
    def merged_paths(self) -> tuple[bytes, ...]:
        """The edited files that a checkout merges with the new commit."""
        return () if self.checkout is None else tuple(self.checkout.merged_edits)

    @property
    def edited_paths(self) -> tuple[bytes, ...]:
        """The `merged_paths`, except those whose only uncommitted change was their markers."""
        if self.checkout is None:
            return ()
        unmarked = set(self.checkout.unmarked_paths)
        only_marked = {
            file.path
            for file, committed in self.checkout.steps
            if file.path in unmarked and file.after == committed
        }
        return tuple(path for path in self.merged_paths if path not in only_marked)

    @property
    def edit_conflict_files(self) -> tuple[bytes, ...]:
        """The conflict files that a checkout writes for edited files. They may contain edits."""
        edited = {subject_of(path) for path in self.edited_paths}
        written = [file.path for file in self.replacements if file.after not in (None, file.before)]
        conflict_files = filter(parse_conflict_name, written)
        return tuple(path for path in conflict_files if subject_of(path) in edited)

    @property
    def old_files(self) -> dict[bytes, File | None]:
        """The files that are replaced, by path. They are in the store."""
        return {replacement.path: replacement.before for replacement in self.replacements}


class UpdatePlanner:
    """Turns what a command wants to do with the files into an `UpdatePlan`.

    A *checkout* moves the working tree from the commit `before` to `after`. It has one of five
    policies, which say what happens to an edited file that the new commit changes, too:

        plan_checkout       it blocks the checkout                  merge TOPIC, switch, cherry-pick
        plan_carry          it is merged; a conflict blocks         switch --merge, rebase, stash
        plan_update_to_tip  it is merged, even with a conflict      sync, watch, a bare merge
        plan_undo           it is merged; a conflict displaces it   undo, redo, --abort, --skip
        plan_reset          it is displaced                         reset --hard, op restore

    To *displace* an edit is to save it to the store, replace it, and tell you where it is. Held
    files (../held_files.py) stay as they are, unless you pass the paths that are `held` afterwards.

    `plan_overwrite` and `plan_displace` stay on the commit, and replace the files that you name.

    `stat_cache` returns the stat cache for a commit.
    """

    def __init__(
        self,
        store: ObjectStore,
        worktree: Worktree,
        stat_cache: Callable[[Oid | None], StatCache],
        history: Callable[[], CommitHistory],
        log: Callable[[], Iterable[LoggedOperation]],
    ) -> None:
        self._log = log
        self._history = history
        self._store = store
        self._worktree = worktree
        self._stat_cache = stat_cache

    def plan_checkout(self, before: Oid | None, after: Oid | None) -> UpdatePlan:
        """Plan a checkout that changes no edited file."""
        return UpdatePlan.of_checkout(self._plan(before, after, OnEdit.BLOCK))

    def plan_carry(self, before: Oid | None, after: Oid | None) -> UpdatePlan:
        """Plan a checkout that carries your edits along, if they merge without a conflict."""
        return UpdatePlan.of_checkout(self._plan(before, after, OnEdit.MERGE))

    def plan_update_to_tip(
        self, before: Oid | None, after: Oid, *, origin: Origin, held: Held | None = None
    ) -> UpdatePlan:
        """Plan a checkout of incoming commits. An edit that conflicts gets a conflict file.

        In that file, `origin` names the side of the edit.
        """
        checkout = self._plan(before, after, OnEdit.MERGE_INCOMING, held=held)
        if checkout.blocking_paths or checkout.resolved_by_both:
            merged = with_conflicting_edits(self._worktree, checkout, origin)
            if not self.edited_conflict_files(before, merged.merged_edits):
                checkout = merged
        return UpdatePlan.of_checkout(checkout)

    def plan_undo(
        self, before: Oid | None, after: Oid | None, *, known: FileChanges, held: Held | None = None
    ) -> UpdatePlan:
        """Plan to go back to an earlier state, and keep the later edits that merge cleanly.

        `known` has what to do with uncommitted files, such as those in the operation log: a file
        that is the first version becomes the second.
        """
        return self._plan_displacing(before, after, OnEdit.MERGE, known=known, held=held)

    def plan_reset(
        self, before: Oid | None, after: Oid | None, *, known: FileChanges = NO_FILES, held: Held
    ) -> UpdatePlan:
        """Plan a checkout that displaces the edits in its way. For `known`, see `plan_undo`."""
        return self._plan_displacing(before, after, OnEdit.BLOCK, known=known, held=held)

    def edited_conflict_files(self, commit: Oid | None, paths: Iterable[bytes]) -> dict[bytes, Oid]:
        """Return the conflict files among `paths` that were edited, each with its original."""
        entries = (self._worktree.look(path) for path in paths if path.endswith(b".conflict"))
        files = {entry.path: version_of(self._worktree, entry).oid for entry in entries if entry}
        return originals(self._store, files, self._stat_cache(commit), self._log()) if files else {}

    def plan_overwrite(
        self, commit: Oid | None, files: Mapping[bytes, File | None], discards: Iterable[bytes] = ()
    ) -> UpdatePlan:
        """Plan to overwrite files (None removes one), and save the current ones to the store.

        `commit` is the one that is checked out. Raises WouldOverwrite if the disk can't tell a new
        path from another one, and Refused for an edited conflict file that is not in `discards`.
        """
        if edited := self.edited_conflict_files(commit, files.keys() - discards):
            raise edit_in_the_way(min(edited))
        cache = self._stat_cache(commit)
        self._worktree.listings.forget()
        replacements = []
        with StoreWriter(self._store) as writer:
            for path, after in files.items():
                cached = cache.get(path)
                entry = self._worktree.look(path, None if cached is None else cached.mode)
                if entry is None:
                    before = None
                elif cached is not None and cached.stat == entry.stat:
                    before = cached.file
                else:
                    before = File(entry.mode, store_file(self._worktree, writer, entry))
                replacements.append(Replacement(path, entry, before, after))
            writer.publish()
        check_spellings(self._worktree, replacements)
        return UpdatePlan.of_edits(replacements)

    def plan_displace(self, commit: Oid | None, files: Mapping[bytes, File | None]) -> UpdatePlan:
        """Plan as `plan_overwrite` does, for files whose edits you haven't asked to drop.

        A new file also goes if one of the `files` needs its path for a folder, or its folder's path
        for a file. The update says where each edit is saved.
        """
        cache = self._stat_cache(commit)
        is_local_only = local_only_test(self._worktree, cache)
        written = {path for path, file in files.items() if file is not None}
        added = (change.path for change in changes(self._worktree, cache) if change.before is None)
        in_the_way = sorted(
            path for path in in_the_way_of(written, added) if not is_local_only(path)
        )
        plan = self.plan_overwrite(commit, {**dict.fromkeys(in_the_way), **files}, discards=files)

        def is_edit(file: Replacement) -> bool:
            committed = base_file(self._store, commit, cache.held, file.path)
            return file.before not in (None, committed, file.after)

        return replace(plan, displaced=list(filter(is_edit, plan.replacements)))

    def _plan(
        self,
        before: Oid | None,
        after: Oid | None,
        on_edit: OnEdit,
        *,
        known: FileChanges = NO_FILES,
        held: Held | None = None,
    ) -> CheckoutPlan:
        cache = self._stat_cache(before)
        self._worktree.listings.forget()
        overlay = OverlayStore(self._store)
        if held is None:
            held = still_held(overlay, cache.base, after)
        target = WorktreeBase(after, held)
        arriving = partial(self._commits_between, before, after, on_edit)
        return plan_checkout(overlay, self._worktree, cache, target, on_edit, known, arriving)

    def _commits_between(self, before: Oid | None, after: Oid | None, on_edit: OnEdit) -> list[Oid]:
        if before is None or after is None:
            return []
        commits = self._history().missing(wants=[after], haves=[before])
        return commits if on_edit is OnEdit.MERGE_INCOMING else commits[-MAX_FOLLOWED_COMMITS:]

    def _plan_displacing(
        self,
        before: Oid | None,
        after: Oid | None,
        on_edit: OnEdit,
        *,
        known: FileChanges,
        held: Held | None,
    ) -> UpdatePlan:
        """Plan a checkout, and displace the edits that block it.

        A file that commits leave out, such as an ignored one, still blocks it.
        """
        checkout = self._plan(before, after, on_edit, known=known, held=held)
        if not checkout.blocking_paths:
            return UpdatePlan.of_checkout(checkout, known)

        def wanted(path: bytes) -> File | None:
            if path in known:
                _, result = known[path]
                return result
            return base_file(self._store, after, checkout.held, path)

        is_local_only = local_only_test(self._worktree, checkout.cache)
        in_the_way = [path for path in checkout.blocking_paths if not is_local_only(path)]
        edits = self.plan_displace(before, {path: wanted(path) for path in in_the_way})
        # A displaced file may make room for other paths, so all are planned again.
        all_known = {**known, **edits.logged}
        unblocked = self._plan(before, after, on_edit, known=all_known, held=held)
        return replace(UpdatePlan.of_checkout(unblocked, all_known), displaced=edits.displaced)


def _clean_merges(checkout: CheckoutPlan, known: FileChanges) -> Iterator[EditMerge]:
    """Yield the edits that a checkout combines with a change. `known` ones are only replayed."""
    edited = checkout.merged_edits.keys() - known.keys()
    in_conflict = {subject_of(path) for path in edited if parse_conflict_name(path)}
    for (path, _, ours, merged), theirs in checkout.steps:
        if path not in edited or path in in_conflict or not (ours and theirs and merged):
            continue
        cached = checkout.cache.get(path)
        base = None if cached is None else cached.file
        if theirs not in (base, merged):  # Otherwise, the file only loses its markers.
            yield EditMerge(path, base=base, ours=ours, theirs=theirs, merged=merged)


def replacement_at(
    worktree: Worktree, path: bytes, *, expected: File | None, wanted: File | None
) -> Replacement:
    """Return the replacement of whatever is at a path by the `wanted` version.

    The result's `before` is the version on disk. The caller decides what to do if that is not the
    `expected` one, because then it may not be in the store.
    """
    entry = worktree.look(path)
    current = None if entry is None else version_of(worktree, entry, expected, wanted)
    return Replacement(path, entry, current, wanted)


def check_spellings(worktree: Worktree, replacements: Sequence[Replacement]) -> None:
    """Raise WouldOverwrite if the disk confuses a new path with another new one, or one that stays.

    Ignored files in a folder don't count.
    """
    new_paths = [file.path for file in replacements if file.is_creation]
    if Limit.SPELLING in worktree.limits:
        _check_spelled_alike(new_paths)
    removed_paths = {file.path for file in replacements if file.after is None}
    ignore = worktree_ignore(worktree)
    clashes = {clash for path in new_paths if (clash := worktree.clash(path))}
    for wanted, existing in sorted(clashes):
        if worktree.is_folder(existing):
            files = worktree.all_files(existing)
            occupants = [path for path in files if not ignore.is_ignored(path, is_dir=False)]
        else:
            occupants = [existing]
        if not removed_paths.issuperset(occupants):
            raise same_name(wanted, existing)


def _check_spelled_alike(paths: Iterable[bytes]) -> None:
    """Raise WouldOverwrite if the paths spell one file or folder in two ways."""
    spellings: dict[str, bytes] = {}
    for path in paths:
        for part in path_prefixes(path):
            first_spelling = spellings.setdefault(folded(part), part)
            if part != first_spelling:
                raise same_name(part, first_spelling)
