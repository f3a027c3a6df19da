"""To count the copies of a moved value, a merge names only the containers that may equal it."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge import merge_json
from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.lists.doubled_items import _count_names
from pyvcs.merge.json.value import Json, all_values
from support.counted_work import counted_calls

VALUES = st.recursive(
    st.sampled_from([1, 1.0, True, "a"]),
    lambda inner: (
        st.lists(inner, max_size=3) | st.dictionaries(st.sampled_from("abc"), inner, max_size=3)
    ),
)


@pytest.mark.slow
@given(st.lists(VALUES, min_size=1, max_size=4))
def test_each_copy_of_a_wanted_container_is_counted(values: list[Json]) -> None:
    document: Json = {"list": values, "object": dict(zip("abc", values, strict=False))}
    containers = [part for part in all_values(document) if part and isinstance(part, (dict, list))]
    for wanted in containers:
        keys = ValueKeys()
        copies = [other for other in containers if equal_values(other, wanted)]
        assert _count_names(document, [wanted], keys)[keys.of(wanted)] == len(copies)


def test_a_move_does_not_name_all_other_containers() -> None:
    others = {f"p{n}": {"size": {"width": n}} for n in range(100)}
    moved = {"x": 1, "y": 2}
    with counted_calls() as calls:
        merged = merge_json(
            base={**others, "a": moved}, ours={**others, "b": moved}, theirs={**others, "c": moved}
        )
    assert merged.conflicts
    assert calls["_name_of"] < len(others)
