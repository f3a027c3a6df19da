"""Decide which packs to merge, for every command that repacks.

Idea.        A clone is fast if it can copy whole blocks from a chain of closures, which closures.py
             explains. So we merge the small packs into one whose closure continues the chain in the
             large packs. That also keeps the number of packs low.
Cost.        `auto_repack` copies each object a logarithmic number of times: see `packs_to_merge`.
             Other writers have to wait for it, so it copies large closures without sorting them
             again, and leaves packs with more than MAX_MERGED_OBJECTS out of its merges by size.
             The chain can break, for example when you share a private branch. `auto_repack` only
             repairs that once the affected pack is due to be merged anyway, and then has to sort
             the packs after the break. `repack` repairs it at once, even in the largest packs, but
             may have to copy everything.
Source.      git gc, and git gc --auto.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from itertools import takewhile

from pyvcs.history.closures import closures_within
from pyvcs.history.commit_history import CommitHistory
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import PackReader
from pyvcs.objects.packs.pack_index import PackOrder
from pyvcs.objects.progress import Progress
from pyvcs.objects.store import repack
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import MANY_PACKS

MAX_MERGED_OBJECTS = 100_000
"""A pack with more objects isn't merged because of its size, as with git's gc.bigPackThreshold.
Even a copy takes time for each object, so the wait of other writers would grow with the history."""


@dataclass(frozen=True, slots=True)
class Repacker:
    """Repacks a store for clones of the shared `heads`. The caller must hold the lock."""

    store: ObjectStore
    history: CommitHistory
    heads: Collection[Oid]
    """The heads of the shared branches, without the automatic merges that are their tips."""
    tags: Collection[Oid]
    progress: Progress

    def auto_repack(self) -> None:
        """Merge packs of similar size if there are many, and sort those that a sync inflated."""
        packs = self.store.packs
        sizes = {key: len(pack.index) for key, pack in packs.items()}
        mergeable = {key: size for key, size in sizes.items() if size <= MAX_MERGED_OBJECTS}
        small = repack.packs_to_merge(mergeable, max_packs=MANY_PACKS)
        if small and (chain := self._chain()) != (large := repack.up_to_last_large(chain)):
            # Large packs wait until the chain ends in one. Otherwise one command would pay for both
            # a copy and a sort, and the small closures would be copied before they compress well.
            rest = {key: size for key, size in mergeable.items() if packs[key] not in large}
            small = repack.packs_to_merge(rest, max_packs=0)
        inflated = [key for key, pack in packs.items() if pack.index.order == PackOrder.INFLATED]
        self.merge({*small, *inflated}, may_copy=set(small).difference(inflated))

    def repack(self) -> None:
        """Merge as few packs as needed, so that all are sorted, and closures cover the heads."""
        keys = repack.packs_out_of_order(self.store)
        chain = _start_without(closures_within(self.store, self.history, self.heads), keys)
        if self.heads:
            keys = [key for key, pack in self.store.packs.items() if pack not in chain]
        self.merge(keys)
        if chain and not self._are_heads_covered():
            # The heads reach objects that were private when a pack of the chain was written.
            self.merge(list(self.store.packs))

    def merge(self, keys: Collection[str], *, may_copy: Collection[str] = ()) -> None:
        """Merge some packs into one that continues the chain. For `may_copy`, see `merge_packs`."""
        if not keys:
            return
        chain = self._chain()
        staying = _start_without(chain, keys)
        repack.merge_packs(
            self.store,
            sorted(keys),
            heads=self.heads,
            after=staying,
            may_copy=list(takewhile(lambda pack: pack.key in may_copy, chain[len(staying) :])),
            progress=self.progress,
        )

    def _chain(self) -> list[PackReader]:
        # The closure that a clone has received also has tags among its heads.
        return closures_within(self.store, self.history, {*self.heads, *self.tags})

    def _are_heads_covered(self) -> bool:
        chain = closures_within(self.store, self.history, self.heads)
        return all(repack.in_closures(chain, head) for head in self.heads)


def _start_without(chain: Sequence[PackReader], keys: Collection[str]) -> list[PackReader]:
    """Return the part of a chain that remains if these packs are replaced."""
    return list(takewhile(lambda pack: pack.key not in keys, chain))
