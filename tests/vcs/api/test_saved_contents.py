"""Which contents `save` takes for which files."""

from types import MappingProxyType

import pytest

from pyvcs import Repository
from pyvcs.errors import InvalidDocument
from support.people import ADA


@pytest.mark.parametrize("name", ["prices.csv", "shop/prices.tsv"])
@pytest.mark.parametrize("value", [[["sku", "price"], ["A", 4]], [{"sku": "A"}], {"A": 4}, []])
def test_json_is_not_written_into_a_table(name, value):
    store = Repository.in_memory()
    store.save({name: b"sku\n"}, "start", author=ADA)
    with pytest.raises(InvalidDocument, match="is a table, not a JSON file"):
        store.save({name: value, "other.json": {}}, "rows", author=ADA)
    assert (store.files(), store.read_bytes(name)) == ([name], b"sku\n")


def test_json_that_is_stored_under_the_name_of_a_table_can_still_be_read():
    store = Repository.in_memory()
    store.save({"prices.csv": b'[["A", 4]]\n'}, "start", author=ADA)
    assert store.read_json("prices.csv") == [["A", 4]]


@pytest.mark.parametrize("name", ["soup", "soup.excalidraw", "prices.csv.json"])
def test_any_mapping_is_written_as_json_under_other_names(name):
    store = Repository.in_memory()
    store.save({name: MappingProxyType({"price": 4})}, "start", author=ADA)
    assert store.read_json(name) == {"price": 4}
