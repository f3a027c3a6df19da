"""Find out which parent a merge takes a file from, without computing the merge.

Idea.        If one parent still has the file as it was in the merge base, the merge normally takes
             the version of the other parent. There are four exceptions: the file is new (so it may
             have been renamed), it has conflict files, a rule such as `max` applies even to a
             change by one side, or both histories have resolved a conflict in it. We name a parent
             only if we can rule out all four.
Invariant.   If `only_editor` returns a parent, `merge_commits` gives exactly that parent's file.
             When in doubt, it returns None.
Cost.        A search for the merge base, and one comparison of trees for each commit of the shorter
             history. No files are merged, and no renames are detected.
Not handled. Folders, new files, more than two parents, and more than one merge base.
"""

from collections.abc import Sequence

from pyvcs.merge.conflicts.find_files import conflict_files_about
from pyvcs.merge.heads.virtual_bases import History, side_of
from pyvcs.merge.tree.directory_cache import is_folder
from pyvcs.merge.tree.side import MergeStore, rules_of
from pyvcs.merge.tree.unresolved.resolutions import resolved_paths
from pyvcs.merge.versions import Versions
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import entry_at, file_at


def only_editor(
    objects: MergeStore, history: History, parents: Sequence[Oid], path: bytes
) -> Oid | None:
    """Return the parent whose file at `path` the merge of `parents` has, if that is certain.

    If that parent has deleted or renamed the file, the merge has nothing at `path` either.
    """
    if len(parents) != 2:
        return None
    bases = history.merge_bases(parents[:1], parents[1:])
    if len(bases) != 1:
        return None
    commits = Versions(base=bases[0], ours=parents[0], theirs=parents[1])
    trees = commits.map(lambda oid: objects.commit(oid).tree)
    files = trees.map(lambda tree: entry_at(objects, tree, path))
    if files.base is None or files.base not in files.heads or any(map(is_folder, files)):
        return None
    if any(conflict_files_about(objects, tree, [path]) for tree in trees):
        return None
    base, ours, theirs = commits.map(lambda oid: side_of(objects, oid))
    if rules_of(objects, base=base, ours=ours, theirs=theirs).is_never_trivial:
        return None
    if _may_be_contested(objects, history, commits, path):
        return None
    return commits.theirs if files.ours == files.base else commits.ours


def _may_be_contested(
    objects: MergeStore, history: History, commits: Versions[Oid], path: bytes
) -> bool:
    """Return whether both parents may have resolved a conflict of the file since their base.

    It is enough that one of them hasn't. A path that the base lacks may be a name of this file.
    """
    own_commits = (history.missing(wants=[head], haves=[commits.base]) for head in commits.heads)
    base_tree = objects.commit(commits.base).tree
    return any(
        resolved == path or file_at(objects, base_tree, resolved) is None
        for oid in min(own_commits, key=len)
        for resolved in resolved_paths(objects, objects.commit(oid))
    )
