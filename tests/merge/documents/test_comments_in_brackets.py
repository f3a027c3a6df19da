"""A comment belongs to the item beside it, also between brackets."""

import pytest

from pyvcs.merge import merge_file

FORMATS = pytest.mark.parametrize(("name", "start"), [("a.toml", "x = [\n"), ("a.yaml", "x: [\n")])


def merged(name: str, start: str, *versions: str, end: str = "]\n") -> str:
    base, ours, theirs = (f"{start}{items}{end}".encode() for items in versions)
    result = merge_file(name, base=base, ours=ours, theirs=theirs, rules={"/x": "appended"})
    return result.value.decode().removeprefix(start).removesuffix(end)


@FORMATS
def test_a_new_item_keeps_its_comment(name: str, start: str) -> None:
    result = merged(name, start, "  1,\n", "  1,\n  2,  # two\n", "  1,\n  3,\n")
    assert result == "  1,\n  2,  # two\n  3,\n"


@FORMATS
def test_an_old_comment_is_no_conflict(name: str, start: str) -> None:
    result = merged(name, start, "  1  # one\n", "  1,  # one\n  2\n", "  1,  # one\n  3\n")
    assert result == "  1,  # one\n  2,\n  3\n"


@FORMATS
def test_a_space_before_the_comma_stays(name: str, start: str) -> None:
    result = merged(name, start, "  1 ,\n", "  1 ,\n  2 , # two\n", "  1 ,\n  3 ,\n")
    assert result == "  1 ,\n  2 , # two\n  3 ,\n"


@FORMATS
def test_a_comment_never_swallows_the_next_item(name: str, start: str) -> None:
    result = merged(name, start, "  0, 1", "  0, 1, 2 # two\n", "  0, 1, 3")
    assert result == "  0, 1, 2, # two\n  3\n"


@pytest.mark.parametrize("item", ["2 /* two */", "/* two */ 2"])
def test_a_comment_within_a_line_stays_on_its_side_of_the_comma(item: str) -> None:
    result = merged("a.jsonc", '{"x": [', "9", f"{item}, 9", "1, 3, 9", end="]}")
    assert result == f"1, 3, {item}, 9"


@pytest.mark.parametrize("sign", "#;!")
def test_a_comment_of_ini_stays_above_its_key(sign: str) -> None:
    ours = f"{sign} about z\nz=1\na=1\n"
    assert merged("a.ini", "[s]\n", "a=1\n", ours, "b=1\na=1\n", end="") == "b=1\n" + ours
