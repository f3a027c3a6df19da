"""Finding a record of a conflict again doesn't read all of every other record."""

from pyvcs.merge.json.address import IndexedList
from pyvcs.merge.json.value import Json
from support.counted_work import counted_calls


def test_only_a_record_with_the_rare_member_is_compared() -> None:
    items: list[Json] = [{"kind": "tree", "code": number, "more": [number]} for number in range(50)]
    indexed = IndexedList(items)
    with counted_calls() as calls:
        assert indexed.fitting({"has": {"kind": "tree", "code": 1, "more": [1]}}) == {1}
        assert not indexed.fitting({"has": {"code": 1, "more": [True]}})
        assert not indexed.fitting({"has": {"code": 1, "missing": None}})
    assert calls["_container_key"] < 10
