"""Find merge bases in a plain dict of parents."""

from collections.abc import Hashable, Iterable, Mapping
from graphlib import TopologicalSorter

from pyvcs.arguments import check_several
from pyvcs.merge import concestors


def merge_bases[Node: Hashable](
    parents: Mapping[Node, Iterable[Node]], ours: Node, theirs: Node
) -> set[Node]:
    """Return the latest common ancestors (concestors) of the nodes `ours` and `theirs`.

    `parents` maps each node to a list of its parents. Nodes are any hashable values, and a root
    need not be a key. A node counts as its own ancestor. There is usually one merge base, several
    after a criss-cross merge, and none for unrelated nodes. Each call sorts the whole graph.

    Raises KeyError for a node that is not in the graph, and ValueError if the graph has a cycle.

    >>> parents = {"b": ["a"], "c": ["a"], "d": ["b", "c"], "e": ["c", "b"]}
    >>> merge_bases(parents, "b", "c"), sorted(merge_bases(parents, "d", "e"))
    ({'a'}, ['b', 'c'])
    """
    graph = {node: check_several(f"the parents of {node!r}", parents[node]) for node in parents}
    # The search wants nodes as numbers, with each parent lower than its children.
    nodes = list(TopologicalSorter(graph).static_order())
    positions = {node: position for position, node in enumerate(nodes)}

    def parents_at(position: int) -> list[int]:
        return [positions[parent] for parent in graph.get(nodes[position], ())]

    found = concestors.merge_bases(parents_at, [positions[ours]], [positions[theirs]])
    return {nodes[position] for position in found}
