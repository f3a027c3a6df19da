"""A comment after an item in brackets belongs to that item."""

import pytest

from pyvcs.merge import merge_file

FORMATS = pytest.mark.parametrize(("name", "start"), [("a.toml", "x = [\n"), ("a.yaml", "x: [\n")])


def merged(name: str, start: str, *versions: str) -> str:
    base, ours, theirs = (f"{start}{items}]\n".encode() for items in versions)
    result = merge_file(name, base=base, ours=ours, theirs=theirs, rules={"/x": "appended"})
    return result.value.decode().removeprefix(start).removesuffix("]\n")


@FORMATS
def test_a_new_item_keeps_its_comment(name: str, start: str) -> None:
    result = merged(name, start, "  1,\n", "  1,\n  2,  # two\n", "  1,\n  3,\n")
    assert result == "  1,\n  2,  # two\n  3,\n"


@FORMATS
def test_an_old_comment_is_no_conflict(name: str, start: str) -> None:
    result = merged(name, start, "  1  # one\n", "  1,  # one\n  2\n", "  1,  # one\n  3\n")
    assert result == "  1,  # one\n  2,\n  3\n"
