"""Reading JSON strictly, comparing values, writing them back."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.errors import InvalidDocument
from pyvcs.merge.documents.json_text import JSON
from pyvcs.merge.json.equality import ValueKeys, canonical_text, equal_values, identical_values
from pyvcs.merge.json.parse_json import parse_value
from pyvcs.merge.json.value import ABSENT, MAX_BYTES, MAX_DEPTH, Json, Number, decimal
from pyvcs.merge.json.write_json import dump_json


@pytest.mark.parametrize(
    ("content", "why"),
    [
        (b"", "Expecting value"),
        (b"[1] 2", "Extra data"),
        (b'"\x01"', "control character"),
        (b"[NaN]", "NaN is not a JSON value"),
        (b"[-Infinity]", "-Infinity is not a JSON value"),
        (b'{"a": 1, "b": 2, "a": 1}', "the key 'a' twice"),
        (b'["\\ud800"]', "lone surrogate"),
        (b'"\xff"', "not UTF-8 at byte 1"),
        ('"x"'.encode("utf-16"), "not UTF-8"),
        (b"[" * (MAX_DEPTH + 1) + b"]" * (MAX_DEPTH + 1), "nested deeper"),
        (b"[" + b"9" * 1_001 + b"]", "at most 1,000 characters"),
        (b" " * (MAX_BYTES + 1), "more than"),
    ],
)
def test_the_reason_is_told_why_it_is_not_json(content: bytes, why: str) -> None:
    with pytest.raises(InvalidDocument, match=why):
        parse_value(content)


@pytest.mark.parametrize(
    "content",
    [
        b'{\n  "a": 1,\n  "b": [\n    1.50,\n    {}\n  ]\n}\n',
        b'{\n\t"a": {\n\t\t"b": []\n\t}\n}',
        b'{"a":1,"b":[1,2]}',
        b'{"a": 1, "b": [1, 2]}\n',
        b'{"a" : 1,"b" : 2}\r\n',
        b'[\r\n  1,\r\n  "x"\r\n]\r\n',
        b'\xef\xbb\xbf{\n "a": -0\n}\n',
        b'["\\u00e9", "\\u4e2d"]',
        '["é", "中"]'.encode(),
        b'{"url": "http:\\/\\/a\\/b"}',
        b"[1E5, 1.0, 10000000000000000000000, -0.0, 0.0, 1e-7]\n\n",
        b'["", "a, b", "{\\"x\\" : 1}"]',
    ],
)
def test_a_regular_document_is_written_back_as_it_was(content: bytes) -> None:
    document = JSON.read(content)
    assert dump_json(document.value, document.style) == content


@pytest.mark.parametrize(
    ("one", "other"),
    [
        (1, 1.0),
        (Number("1e0"), 1),
        (Number("1.50"), 1.5),
        (Number("100"), Number("1E+2")),
        (Number("-0"), 0),
        (Number("1" + "0" * 30), Number("1e30")),
        ({"a": 1, "b": [2]}, {"b": [2.0], "a": 1}),
        ([{"x": True}], [{"x": True}]),
    ],
)
def test_spellings_of_one_value_are_the_same(one: Json, other: Json) -> None:
    assert equal_values(one, other)
    keys = ValueKeys()
    assert keys.of(one) == keys.of(other)
    assert hash(keys.of(one)) == hash(keys.of(other))
    assert canonical_text(one) == canonical_text(other)


@pytest.mark.parametrize(
    ("one", "other"),
    [
        (True, 1),
        (False, 0),
        ([True], [1.0]),
        ({"a": {"b": False}}, {"a": {"b": 0}}),
        (Number("1.0"), True),
        (Number("1e400"), Number("1e401")),
        (Number("9007199254740993"), Number("9007199254740992")),
        ("1", 1),
        (None, False),
        ([], {}),
        ([1, 2], [2, 1]),
        (ABSENT, None),
    ],
)
def test_different_values_are_not_the_same(one: Json, other: Json) -> None:
    assert not equal_values(one, other)
    keys = ValueKeys()
    assert keys.of(one) != keys.of(other)
    assert canonical_text(one) != canonical_text(other)


_SCALARS = st.sampled_from([None, True, False, 0, 1, 1.0, -0.0, 2, "1", "", Number("1.0")])
_VALUES = st.recursive(
    _SCALARS,
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.sampled_from("ab"), inner),
    max_leaves=6,
)


@pytest.mark.slow
@given(st.lists(_VALUES, max_size=8))
def test_keys_of_one_instance_are_equal_just_for_values_that_are_the_same(
    values: list[Json],
) -> None:
    keys = ValueKeys()
    found = [keys.of(value) for value in values]
    for one, key in zip(values, found, strict=True):
        assert keys.of(one) == key
        assert [equal_values(one, other) for other in values] == [key == other for other in found]


def test_identical_values_have_their_keys_in_order_and_their_numbers_spelled_alike() -> None:
    assert identical_values({"a": [1, Number("1.0")]}, {"a": [1, Number("1.0")]})
    assert not identical_values({"a": 1, "b": 2}, {"b": 2, "a": 1})
    assert not identical_values([1], [1.0])
    assert not identical_values([Number("1.0")], [Number("1.00")])
    assert not identical_values([0.0], [-0.0])


def test_a_number_is_checked_and_never_computed() -> None:
    assert decimal(Number("1e9999999999999999999")) == (False, "1", 9999999999999999999)
    assert hash(Number("1e9999999999999999999")) == hash(Number("10e9999999999999999998"))
    for spelling in ("", "+1", "1.", "0x1", "1e", "NaN", "1 ", "٣"):
        with pytest.raises(ValueError, match="not a JSON number"):
            Number(spelling)


@pytest.mark.parametrize(
    ("text", "inline"),
    [
        ('{\n "a": [1, 2]\n}', ", "),
        ('{\n "a": [1,2]\n}', ","),
        ('{\n "a": ["[", 2]\n}', ", "),
        ('{\n "a": [\n  1\n ]\n}', None),
        ('{\n "[1, 2]": "[3,4]",\n "b": [5,6]\n}', ","),
        ('{\n "\\"[1, 2]": [{"x": [true,null]}]\n}', ","),
        ('{\n "a": [[], {}, [7]],\n "b": "[8,9]"\n}', ", "),
        ('{\n "a": [],\n "b": [{}]\n}', None),
        ('{\n "a": "[1, 2]"\n}', None),
    ],
)
def test_lists_are_laid_out_as_the_first_one_of_scalars_is(text: str, inline: str | None) -> None:
    assert JSON.read(text.encode()).style.inline_lists == inline
