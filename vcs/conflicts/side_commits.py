"""Decide which of the commits that a conflict file names may be read for it.

Resolutions copy text from the commits that wrote the sides. But any peer can write a conflict file,
and name a commit of your private branch in it. So a commit counts only if those who have the
conflict can read it anyway, or if your own command has just merged it.
"""

from functools import cache, cached_property

from pyvcs.merge.conflicts.conflict import ConflictSide
from pyvcs.merge.conflicts.find_files import conflict_files_about
from pyvcs.merge.conflicts.origins import stored_commit
from pyvcs.objects.oid import Oid
from pyvcs.queries.revision import commits_of_side
from pyvcs.replica import Replica
from pyvcs.worktree.conflict_notes import CONFLICT_NOTES


class SideCommits:
    """Finds the commits behind the conflicts of the file at `path`.

    `commit` has these conflicts. For those of the working tree, it is the checked out commit.
    """

    def __init__(self, replica: Replica, commit: Oid | None, path: bytes) -> None:
        self._replica = replica
        self._commit = commit
        self._path = path
        self._may_read = cache(self._is_readable)  # Thousands of sides can name the same commit.

    def writers(self, side: ConflictSide) -> list[Oid]:
        """Return the commits that wrote a side, without those that are missing or private."""
        return list(filter(self._may_read, commits_of_side(self._replica, side)))

    def holders(self, side: ConflictSide) -> list[Oid]:
        """Return the `writers`, and the commit that has the side's value, which may be a merge."""
        holder = stored_commit(self._replica.store, side.commit)
        return self.writers(side) + ([holder] if holder and self._may_read(holder) else [])

    def _is_readable(self, named: Oid) -> bool:
        return not self._replica.history.missing(wants=[named], haves=self._tips)

    @cached_property
    def _tips(self) -> list[Oid]:
        """The commits whose histories may be read."""
        store, refs = self._replica.store, self._replica.refs
        commit = self._commit
        if commit is None:
            return []
        tips = [commit, *refs.shared_heads()]
        if refs.merging and refs.merging.draft == commit:
            tips += refs.merging.commits()  # A picked commit is no parent of its draft.
        if not conflict_files_about(store, store.commit(commit).tree, [self._path]):
            # Only the working tree has the conflict, as after `merge --squash` or `stash pop`.
            last = CONFLICT_NOTES.read(self._replica.backend).last_merge
            if last and last.checked_out == commit:
                tips += filter(store.has, last.sources)  # `gc` may have removed one.
        return tips
