"""Find the commit that set each value of a document."""

from pyvcs.merge.json.json_diff import leaf_pointers
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.merge.values.selector import Selector
from pyvcs.objects.oid import Oid
from pyvcs.queries.blame_search import Blamed, BlameSearch, FileVersions
from pyvcs.queries.document_values import DocumentValues
from pyvcs.queries.value_history import changes_of
from pyvcs.replica import Replica


def blame_document(
    replica: Replica, commit: Oid, path: bytes, selector: Selector
) -> list[tuple[str, Json, Blamed[str]]]:
    """Return the selected values, and the scalars in them, as `blame_values` does."""
    versions = FileVersions(replica)
    values = DocumentValues(versions, commit, path, rules_from=commit)
    wanted: dict[str, Json] = {}
    plain = values.plain_pointer(selector)
    pointers = values.selected(selector) if plain is None else [plain]
    for pointer in pointers:
        if (whole := values.value(values.newest, pointer)) is not ABSENT:
            for each in (pointer, *leaf_pointers(whole, pointer)):
                part = values.value(values.newest, each)
                assert part is not ABSENT
                wanted[each] = part
    if not wanted:
        raise values.nothing_at(selector.pointer)
    blamed = BlameSearch(versions, values).run(commit, path, wanted)
    for pointer in pointers:
        # An object differs from both parents of a merge, even if the merge wrote none of it.
        origin = blamed[pointer]
        if len(replica.history.graph.parents(origin.commit)) > 1:
            file = versions.at(origin.commit, origin.path)
            assert file is not None
            if last := next(
                changes_of(versions, values, origin.commit, file, origin.position), None
            ):
                blamed[pointer] = Blamed(last.commit, last.path, last.pointer)
    return [(position, part, blamed[position]) for position, part in wanted.items()]
