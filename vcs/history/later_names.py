"""Find what a file of one commit is called in another, such as an old version today.

Idea.        Go back to a merge base, and from there forward, one commit at a time. Comparing only
             the two commits would miss a rename that was followed by many edits. At a merge, go
             on from the parent in which most has happened to the file's name. Compared with another
             parent, the merge has all of that in one step.
Cost.        A lookup for each commit in between, and a comparison of trees where the file changed.
"""

from itertools import pairwise
from typing import NamedTuple

from pyvcs.history.commit_history import CommitHistory
from pyvcs.merge.tree.renames.detect import detect_renames
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import differences, file_at


class _Trace(NamedTuple):
    """The last path of a file, and whether another file was renamed to that path since."""

    path: bytes
    is_taken: bool = False
    events: int = 0
    """How often the file, or one in its place, has come, gone or moved."""


def name_in(
    objects: ObjectReader, history: CommitHistory, path: bytes, *, source: Oid, target: Oid
) -> bytes | None:
    """Return the path in `target` of the file at `path` in `source`, or else its last path.

    Returns None if the file is gone, and another one was renamed to that path.
    """
    bases = history.merge_bases([source], [target])
    if not bases:
        return path
    graph, trace = history.graph, _Trace(path)
    for old, new in pairwise(map(graph.tree, _way_back(history, source, bases[0]))):
        trace = _followed(objects, trace, old=old, new=new)
    traces = {bases[0]: trace}
    for commit in history.missing(wants=[target], haves=[bases[0]]):
        if parents := [each for each in graph.parents(commit) if each in traces]:
            parent = max(parents, key=lambda each: traces[each].events)
            old, new = graph.tree(parent), graph.tree(commit)
            traces[commit] = _followed(objects, traces[parent], old=old, new=new)
    return None if traces[target].is_taken else traces[target].path


def _followed(objects: ObjectReader, trace: _Trace, *, old: Oid, new: Oid) -> _Trace:
    """Return where a file is in the tree `new`, given where it is in `old`."""
    path = trace.path
    before, after = file_at(objects, old, path), file_at(objects, new, path)
    if before == after:
        return trace
    if trace.is_taken:  # It is the other file that has changed, and it may have left.
        return trace if after else _Trace(path, events=trace.events + 1)
    sources = _renames(objects, path, old=old, new=new)
    new_path = next((name for name, source in sources.items() if source == path), path)
    is_taken = new_path == path and sources.get(path, path) != path
    is_only_edited = before and after and new_path == path and not is_taken
    return trace if is_only_edited else _Trace(new_path, is_taken, trace.events + 1)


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
