"""Find the commit that set each value of a document."""

from __future__ import annotations

from pyvcs.merge.json.json_diff import leaf_pointers
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.objects.oid import Oid
from pyvcs.queries.blame_search import Blamed, BlameSearch, FileVersions
from pyvcs.queries.document_values import DocumentValues
from pyvcs.queries.value_history import changes_of
from pyvcs.replica import Replica


def blame_document(
    replica: Replica, commit: Oid, path: bytes, pointer: str
) -> list[tuple[str, Json, Blamed[str]]]:
    """Return the value at a pointer, and the scalars in it, as `blame_values` does."""
    versions = FileVersions(replica)
    values = DocumentValues(versions, commit, path, rules_from=commit)
    whole = values.value(values.newest, values.position(pointer))
    if whole is ABSENT:
        raise values.nothing_at(pointer)
    wanted = {pointer: whole}
    for leaf in leaf_pointers(whole, pointer):
        part = values.value(values.newest, leaf)
        assert part is not ABSENT
        wanted[leaf] = part
    blamed = BlameSearch(versions, values).run(commit, path, wanted)
    # An object differs from both parents of a merge, even if the merge wrote none of its members.
    is_merge = len(replica.history.graph.parents(blamed[pointer].commit)) > 1
    if is_merge and (last := next(changes_of(versions, values, blamed[pointer]), None)):
        blamed[pointer] = Blamed(last.commit, last.path, last.pointer)
    return [(position, part, blamed[position]) for position, part in wanted.items()]
