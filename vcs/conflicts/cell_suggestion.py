"""Suggest resolving all stored conflicts of a table by merging its cells.

Idea.        A conflict file stores the conflicting rows, but not what else each side changed. So
             we read the file from the two commits that wrote the sides, and from their merge base.
             We merge these versions twice: as usual, and as suggested. The difference between the
             two results is an ordinary edit, which we merge into the working file, because that may
             have changed in the meantime.
Invariant.   There is only a suggestion if the usual merge gives exactly the conflicts that are open
             now.
Not handled. Conflicts that come from an uncommitted edit, a stash, or a merge of more than two
             heads, and conflicts in a file that was renamed.
"""

from __future__ import annotations

from pyvcs.conflicts.file_rules import rules_of_file
from pyvcs.conflicts.side_commits import SideCommits
from pyvcs.merge.conflicts.conflict import ConflictForm
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.driver import merge_versions
from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.suggestions.suggest_cells import MergedCells, merge_cells
from pyvcs.merge.versions import Versions
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at
from pyvcs.replica import Replica


def merged_cells(
    replica: Replica, commit: Oid | None, path: bytes, file: ConflictFile, content: bytes | None
) -> MergedCells | None:
    """Return `content` with all conflicts of a table merged by a guessed key, or else None."""
    rules = rules_of_file(replica, commit, path)
    is_table = file.form is ConflictForm.LINES and merge_format(path, rules) == "table"
    versions = _versions_of_writers(replica, commit, path, file) if is_table else None
    if not (content and versions and (cells := merge_cells(path, rules, versions))):
        return None
    base, ours, theirs = versions
    repeated = merge_versions(path, base=base or None, ours=ours, theirs=theirs, rules=rules).text
    found = [set(part.contents) for part in repeated if not isinstance(part, bytes)]
    if found != [set(hunk.contents) for hunk in file.hunks]:
        return None
    hunks = iter(file.hunks)
    shown = b"".join(part if isinstance(part, bytes) else next(hunks).shown for part in repeated)
    if shown == content:
        return cells
    return merge_cells(path, rules, Versions(shown, content, cells.content))


def _versions_of_writers(
    replica: Replica, commit: Oid | None, path: bytes, file: ConflictFile
) -> Versions[bytes] | None:
    """Recover the base, ours and theirs versions of a conflicted file from history, or None.

    They are read from the two latest commits that wrote a conflicting side, and their merge base.
    """
    sides = {side for hunk in file.hunks for side in hunk.sides}
    commits = SideCommits(replica, commit, path)
    writers = {writer for side in sides for writer in commits.writers(side)}
    heads = replica.history.heads(writers)
    if len(heads) != 2:
        return None
    bases = replica.history.merge_bases(heads[:1], heads[1:])
    if len(bases) != 1:
        return None
    trees = (replica.store.commit(oid).tree for oid in (*bases, *heads))
    base, ours, theirs = (content_at(replica.store, tree, path) for tree in trees)
    if ours is None or theirs is None:
        return None
    return Versions(base=base or b"", ours=ours, theirs=theirs)
