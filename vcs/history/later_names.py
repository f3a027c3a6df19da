"""Find what a file of one commit is called in another, such as an old version today.

Idea.        Go back to a merge base, and from there forward, one commit at a time. Comparing only
             the two commits would miss a rename that was followed by many edits.
Cost.        A lookup for each commit on the way, and a comparison of trees where the file changed.
"""

from __future__ import annotations

from itertools import pairwise

from pyvcs.history.commit_history import CommitHistory
from pyvcs.merge.tree.renames.detect import detect_renames
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import differences, file_at


def name_in(
    objects: ObjectReader, history: CommitHistory, path: bytes, *, source: Oid, target: Oid
) -> bytes | None:
    """Return the path in `target` of the file at `path` in `source`, or else its last path.

    Returns None if the file is gone, and another one was renamed to that path.
    """
    bases = history.merge_bases([source], [target])
    if not bases:
        return path
    way = [*_way_back(history, source, bases[0]), *_way_back(history, target, bases[0])[-2::-1]]
    is_taken = False
    for old, new in pairwise(map(history.graph.tree, way)):
        before, after = file_at(objects, old, path), file_at(objects, new, path)
        if before == after:
            continue
        sources = _renames(objects, path, old=old, new=new)
        new_names = {before: after for after, before in sources.items()}
        if is_taken:  # It is the other file that has changed, and it may have left.
            is_taken = after is not None
        elif new_names.get(path, path) != path:
            path = new_names[path]
        else:
            is_taken = sources.get(path, path) != path
    return None if is_taken else path


def _way_back(history: CommitHistory, commit: Oid, base: Oid) -> list[Oid]:
    """Return a line of parents from a commit to its ancestor. At a merge, take the latest."""
    graph, way = history.graph, [commit]
    while way[-1] != base:
        parents = graph.parents(way[-1])
        if len(parents) > 1:
            parents = tuple(each for each in parents if history.is_ancestor(base, each))
        way.append(min(parents, key=lambda parent: graph.rank_at(graph.ensure(parent))))
    return way


def _renames(objects: ObjectReader, path: bytes, *, old: Oid, new: Oid) -> dict[bytes, bytes]:
    """Return the old paths by new path. The file at `path` may have left, and another come."""
    changes = list(differences(objects, old, new))
    gone = {name: one for name, one, other in changes if one and (name == path or not other)}
    come = {name: other for name, one, other in changes if other and (name == path or not one)}
    if path in gone and path in come:
        # A copy of the old version is no rename. Only a file that takes over the name shows one.
        others = {name: file for name, file in gone.items() if name != path}
        if not others or len(come) < 2:
            return {}
        arrival = detect_renames(objects, others, {path: come.pop(path)})
        return arrival and arrival | detect_renames(objects, {path: gone[path]}, come)
    return detect_renames(objects, gone, come)
