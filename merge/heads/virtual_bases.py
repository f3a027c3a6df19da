"""Merge commits that have several merge bases: these are first merged into a virtual base."""

from collections.abc import Collection, Generator, Iterator, Sequence
from dataclasses import replace
from functools import partial
from graphlib import TopologicalSorter
from typing import NamedTuple, Protocol

from pyvcs.merge.conflicts.origins import Source
from pyvcs.merge.engine_version import is_reproducible
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.rules.rules import Rules
from pyvcs.merge.tree.merge_trees import MergedTree, merge_trees
from pyvcs.merge.tree.side import EMPTY_SIDE, MergeStore, TreeSide, rules_of_heads
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import file_at
from pyvcs.objects.tree import Tree

MAX_MERGE_BASES = 100
"""The most merge bases that a virtual base combines, and the most parents that are merged again.

With more, a merge can have needless conflicts."""


class History(Protocol):
    """Questions that a merge asks about the commit graph. Results are sorted by oid."""

    def heads(self, commits: Collection[Oid]) -> tuple[Oid, ...]:
        """Return those of `commits` that are not an ancestor of another one."""

    def merge_bases(self, ours: Collection[Oid], theirs: Collection[Oid]) -> tuple[Oid, ...]:
        """Return all merge bases of two sets of commits."""

    def missing(self, *, wants: Collection[Oid], haves: Collection[Oid]) -> list[Oid]:
        """Return the commits that `wants` reach and `haves` don't, in any order."""


class VirtualBases:
    """Cache of merged trees, by the commits that were merged, in this order.

    A virtual base depends only on its commits, so it stays valid until the engine version changes.
    Its objects are in the store that it was merged in.
    """

    def __init__(self) -> None:
        self._made: dict[tuple[Oid, ...], MergedTree] = {}

    def get(self, commits: tuple[Oid, ...]) -> MergedTree | None:
        """Return the merge of these commits if it is cached."""
        return self._made.get(commits)

    def note(self, commits: tuple[Oid, ...], merged: MergedTree) -> None:
        """Add a merge to the cache."""
        self._made[commits] = merged

    def longest(self, commits: tuple[Oid, ...]) -> int:
        """Return how many of the first commits are merged in the cache; 1 if none are."""
        for count in range(len(commits), 1, -1):
            if self.get(commits[:count]):
                return count
        return 1


def merge_commits(
    objects: MergeStore,
    history: History,
    commits: Sequence[Oid],
    *,
    virtual_bases: VirtualBases | None = None,
    before: MergedTree | None = None,
) -> MergedTree:
    """Merge the trees of several commits in this order, and return the tree.

    For a canonical merge, the commits are sorted. The rules files of all commits are merged
    first, and the result applies to every step.

    A merge can need merges of older commits: its virtual bases, and the conflicts that a person
    has resolved in a merge commit. Each is computed only once, the oldest first and without
    recursion, so a long chain of them is no problem. `virtual_bases` caches both kinds. A virtual
    base that the history has as a commit is not computed at all.
    `before` is the result for all commits but the last, if that is known.
    """
    if virtual_bases is None:
        virtual_bases = VirtualBases()
    merger = _CommitMerger(objects, history, virtual_bases)
    commits = tuple(commits)
    if before is None or _rules_differ(objects, commits):
        fold = _Fold(commits)
    else:
        fold = _Fold(commits, len(commits) - 1, before)
    return merger.run(fold)


class _Fold(NamedTuple):
    """Commits to merge one after the other. The first `merged_count` of them gave `merged`."""

    commits: tuple[Oid, ...]
    merged_count: int = 1
    merged: MergedTree | None = None


class _MergeBases(NamedTuple):
    """The merge bases of a step, and their merge if the history of that step has it."""

    commits: tuple[Oid, ...]
    stored: MergedTree | None


class _NotCached(Exception):
    """Ends a merge of trees that can't go on before these older commits have been merged."""

    def __init__(self, merges: Sequence[tuple[Oid, ...]]) -> None:
        super().__init__()
        self.merges = merges


type _Task = Generator[tuple[Oid, ...], None, MergedTree]
"""A merge that pauses and yields older commits whenever it needs their merge in the cache."""


class _CommitMerger:
    """Runs the folds of one merge: its own, and those of the older merges that it needs."""

    def __init__(self, objects: MergeStore, history: History, cache: VirtualBases) -> None:
        self._objects = objects
        self._history = history
        self._cache = cache
        self._bases_by_step: dict[tuple[Oid, ...], _MergeBases] = {}

    def run(self, fold: _Fold) -> MergedTree:
        """Finish a fold. A stack of paused tasks takes the place of recursion."""
        tasks = [self._finish(fold, is_virtual=False)]
        while True:
            try:
                needed = next(tasks[-1])
            except StopIteration as finished:
                tasks.pop()
                if not tasks:
                    merged: MergedTree = finished.value
                    return merged
            else:
                if not self._cache.get(needed):
                    tasks.append(self._finish(self._resume_from_cache(needed), is_virtual=True))

    def _finish(self, fold: _Fold, *, is_virtual: bool) -> _Task:
        """Merge the remaining commits of a fold. If it is virtual, cache the result."""
        yield from self._missing_virtual_bases(fold)
        objects = self._objects
        commits = fold.commits
        merged = fold.merged or MergedTree(objects.commit(commits[0]).tree)
        steps = self._remaining_steps(fold)
        rules = None
        rules_differ = _rules_differ(objects, commits)
        if rules_differ:
            heads = [side_of(objects, commit) for commit in commits]
            bases = [self._base_side(self._merge_bases(step)) for step in steps]
            rules = rules_of_heads(objects, heads, bases=bases)
        for step in steps:
            merged = yield from self._merge_step(step, merged, rules)
            depends_on_later_commits = rules_differ and step != commits
            if is_virtual and not depends_on_later_commits:
                self._cache.note(step, merged)
        return merged

    def _merge_step(self, step: tuple[Oid, ...], before: MergedTree, rules: Rules | None) -> _Task:
        """Run `_merge_last`, and again whenever it has needed older merges.

        Which ones it needs depends on renames, so only the merge of the trees can find that out.
        """
        while True:
            try:
                return self._merge_last(step, before, rules)
            except _NotCached as stop:
                needed = stop.merges
            yield from needed

    def _merge_last(
        self, step: tuple[Oid, ...], before: MergedTree, rules: Rules | None
    ) -> MergedTree:
        """Merge the last commit of a step into `before`, the merge of the earlier ones."""
        objects = self._objects
        *earlier, last = step
        bases = self._merge_bases(step)
        base = self._base_side(bases)
        ours = TreeSide(objects.tree(before.tree), Source(tuple(earlier)))
        if len(earlier) > 1:
            heads = partial(_heads, objects, self._history, earlier, bases.commits, base)
            ours = replace(ours, heads=heads)
        ours = self._with_history(ours, bases.commits)
        theirs = self._with_history(side_of(objects, last), bases.commits)
        merged = merge_trees(
            objects,
            base=base,
            ours=ours,
            theirs=theirs,
            rules=rules,
            merge_again=self._merged_parents,
            assumed_in_ours=before.assumed,
        )
        conflict_files = sorted({*before.new_conflict_files, *merged.new_conflict_files})
        return MergedTree(merged.tree, tuple(conflict_files), merged.assumed)

    def _with_history(self, side: TreeSide, bases: tuple[Oid, ...]) -> TreeSide:
        own_commits = partial(self._history.missing, wants=side.source.commits, haves=bases)

        def base_as_met() -> Oid | None:
            met = _shared_parents(self._objects, own_commits())
            if met == bases or not (set(bases) <= set(met) and 1 < len(met) <= MAX_MERGE_BASES):
                return None
            if merged := self._cache.get(met):
                return merged.tree
            raise _NotCached([met])

        return replace(side, own_commits=own_commits, base_as_met=base_as_met)

    def _merged_parents(self, merges: Collection[Oid]) -> dict[Oid, Oid]:
        """Return the merged tree of each commit's parents from the cache, or raise _NotCached."""
        objects = self._objects
        results = {}
        missing = []
        for oid in sorted(merges, key=lambda oid: (objects.commit(oid).clock, oid)):
            parents = tuple(sorted(objects.commit(oid).parents))[:MAX_MERGE_BASES]
            if merged := self._cache.get(parents):
                results[oid] = merged.tree
            else:
                missing.append(parents)
        if missing:
            raise _NotCached(missing)
        return results

    def _resume_from_cache(self, commits: tuple[Oid, ...]) -> _Fold:
        if _rules_differ(self._objects, commits):
            return _Fold(commits)
        merged_count = self._cache.longest(commits)
        return _Fold(commits, merged_count, self._cache.get(commits[:merged_count]))

    def _missing_virtual_bases(self, fold: _Fold) -> list[tuple[Oid, ...]]:
        all_bases = [self._merge_bases(step) for step in self._remaining_steps(fold)]
        return [
            bases.commits
            for bases in all_bases
            if len(bases.commits) > 1 and self._virtual_base(bases) is None
        ]

    def _virtual_base(self, bases: _MergeBases) -> MergedTree | None:
        # A stored merge may be forged. So it must win whether or not the cache is warm, and never
        # enter the cache, where heads with another history would find it.
        return bases.stored or self._cache.get(bases.commits)

    @staticmethod
    def _remaining_steps(fold: _Fold) -> list[tuple[Oid, ...]]:
        """Return the steps to go. Each lists the commits up to its own: (a, b), then (a, b, c)."""
        return [fold.commits[: last + 1] for last in range(fold.merged_count, len(fold.commits))]

    def _merge_bases(self, step: tuple[Oid, ...]) -> _MergeBases:
        """Return the merge bases of the last commit of a step with the earlier ones."""
        if step not in self._bases_by_step:
            bases = self._history.merge_bases(step[:-1], step[-1:])[:MAX_MERGE_BASES]
            stored = _stored_merge(self._objects, self._history, bases, heads=step)
            self._bases_by_step[step] = _MergeBases(bases, stored)
        return self._bases_by_step[step]

    def _base_side(self, bases: _MergeBases) -> TreeSide:
        if not bases.commits:
            return EMPTY_SIDE
        if len(bases.commits) == 1:
            return side_of(self._objects, bases.commits[0])
        virtual_base = self._virtual_base(bases)
        assert virtual_base is not None
        return TreeSide(self._objects.tree(virtual_base.tree), Source(bases.commits))


def _stored_merge(
    objects: ObjectReader, history: History, bases: tuple[Oid, ...], *, heads: Collection[Oid]
) -> MergedTree | None:
    """Return the canonical merge of `bases` if it is in the history of `heads`, or else None.

    Invariant.   The result depends only on the heads. Other commits in the store don't count,
                 because another replica may lack them.
    Cost.        Reads the commits between the bases and the heads.
    Not handled. Merges that may honestly differ from the virtual base: those of other engines,
                 those that missed blobs, and server merges, which use another order. If two merges
                 disagree, one is forged, and neither counts.
    """
    if len(bases) < 2:
        return None
    commits = map(objects.commit, history.missing(wants=heads, haves=bases))
    trees = {merge.tree for merge in commits if merge.parents == bases and is_reproducible(merge)}
    return MergedTree(trees.pop()) if len(trees) == 1 else None


def _shared_parents(objects: ObjectReader, commits: Collection[Oid]) -> tuple[Oid, ...]:
    """Return the other commits that these have merged or continued, from the first to the last."""
    parents = {oid: sorted(objects.commit(oid).parents) for oid in sorted(commits)}
    own = filter(parents.__contains__, TopologicalSorter(parents).static_order())
    return tuple(dict.fromkeys(p for oid in own for p in parents[oid] if p not in parents))


def _rules_differ(objects: MergeStore, commits: Sequence[Oid]) -> bool:
    """Return whether the rules files differ, so that a later commit can change an earlier step."""
    files = {file_at(objects, objects.commit(commit).tree, RULES_PATH) for commit in commits}
    return len(files) > 1


def _heads(
    objects: MergeStore,
    history: History,
    heads: Sequence[Oid],
    bases: tuple[Oid, ...],
    base: TreeSide,
) -> Iterator[tuple[Tree, Tree]]:
    """Yield the tree of each head's merge base with the next commit, and the head's tree.

    `bases` are the merge bases of all heads with that commit, and `base` is their merge. A head
    that forked earlier has an older merge base. If it has several, `base` stands in for them.
    """
    for head in heads:
        own_bases = history.merge_bases([head], bases)
        if not own_bases:
            continue
        base_tree = side_of(objects, own_bases[0]).tree if len(own_bases) == 1 else base.tree
        yield base_tree, side_of(objects, head).tree


def side_of(objects: ObjectReader, oid: Oid) -> TreeSide:
    """Return a commit as one side of a merge."""
    commit = objects.commit(oid)
    return TreeSide(objects.tree(commit.tree), Source((oid,)))
