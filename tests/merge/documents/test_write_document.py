"""A document with another value: everything else keeps its bytes, in every format."""

import pytest

from pyvcs.merge.documents.document import replace_value
from pyvcs.merge.documents.read_document import document_with, parse_document
from pyvcs.merge.json.value import Json


@pytest.mark.parametrize(
    ("name", "text", "value", "expected"),
    [
        (
            "yaml",
            "# top\na: 1\nb:\n  # about c\n  c: 'x'  # yes\n  d: [1, 2]\nl:\n- x\n",
            {"a": 2, "new": 3, "b": {"c": "z", "d": [1, 2, 5]}, "l": ["x", "q"]},
            "# top\na: 2\nnew: 3\nb:\n  # about c\n  c: 'z'  # yes\n  d: [1, 2, 5]\nl:\n- x\n- q\n",
        ),
        (
            "toml",
            "# top\na = 1\n\n[tool.x]\nb = 'y'  # yes\nl = [1, 2]\n",
            {"a": 2, "tool.x": {"b": "w", "l": [2, 7]}},
            "# top\na = 2\n\n[tool.x]\nb = 'w'  # yes\nl = [2, 7]\n",
        ),
        (
            "ini",
            "a = 1\n[s]\nb = 2\n",
            {"a": "1", "[s]": {"b": "3", "c": "4"}},
            "a = 1\n[s]\nb = 3\nc = 4\n",
        ),
    ],
)
def test_another_value_is_written_like_its_neighbours(
    name: str, text: str, value: Json, expected: str
) -> None:
    assert (
        replace_value(parse_document(f"a.{name}".encode(), text.encode()), value).content.decode()
        == expected
    )


def test_a_new_item_of_a_toml_array_of_tables_has_a_line_for_each_key() -> None:
    old = b'[[items]]\nid = "a"\n\n[[items]]\nid = "b"\n'
    value: Json = {"items": [{"id": "a"}, {"id": "b"}, {"id": "c", "size": {"n": 1}}]}
    new = b'\n[[items]]\nid = "c"\nsize = {n = 1}\n'
    assert document_with(b"a.toml", old, value) == old + new
