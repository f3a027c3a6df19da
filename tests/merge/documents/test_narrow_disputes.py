"""If only lines can show a dispute, either side still has all values that nobody disputes."""

import tomllib

import pytest
import yaml

from pyvcs.merge import merge_file


def sides(path: str, base: str, ours: str, theirs: str) -> list[str]:
    old, one, other = base.encode(), ours.encode(), theirs.encode()
    merged = merge_file(path, base=old, ours=one, theirs=other)
    swapped = merge_file(path, base=old, ours=other, theirs=one)
    assert not merged.is_clean
    taken = [merged.take("ours"), merged.take("theirs")]
    assert taken == [swapped.take("theirs"), swapped.take("ours")]
    return [side.decode() for side in taken]


@pytest.mark.parametrize(("path", "sign"), [("a.toml", " = "), ("a.yaml", ": "), ("a.ini", "=")])
@pytest.mark.parametrize(
    "lines",
    [
        ("# server\nb=1", "# web server\nb=1", "# public server\nb=1"),
        ("b=1\n# old", "b=1\n# mine", "b=1\n# yours"),
    ],
)
def test_two_wordings_of_a_comment(path: str, sign: str, lines: tuple[str, ...]) -> None:
    def text(line: str, a: int, c: int) -> str:
        return f"a={a}\n{line}\nc={c}\n".replace("=", sign)

    old, mine, yours = lines
    taken = sides(path, text(old, 1, 1), text(mine, 2, 1), text(yours, 1, 3))
    assert taken == [text(mine, 2, 3), text(yours, 2, 3)]


@pytest.mark.parametrize(
    ("path", "sign", "spellings"),
    [
        ("a.yaml", ": ", ("3.1", "3.10", "3.9")),
        ("a.toml", " = ", ("3.1", "3.10", "3.9")),
        ("a.yaml", ": ", ("NO", '"NO"', "SE")),
        ("a.yaml", ": ", ("2023-09-25", "2027-01-08", "'2027-01-07'")),
        ("a.yaml", ": ", ("1 # old", "2 # old", "1 # new")),
    ],
)
def test_a_spelling_against_an_edit(path: str, sign: str, spellings: tuple[str, ...]) -> None:
    def text(value: str, a: int, c: int) -> str:
        return f"a={a}\nb={value}\nc={c}\n".replace("=", sign)

    old, mine, yours = spellings
    ours, theirs = sides(path, text(old, 1, 1), text(mine, 2, 1), text(yours, 1, 3))
    if "#" in old:  # The value is undisputed, and only its comment may not fit.
        assert yaml.safe_load(ours) == yaml.safe_load(theirs) == {"a": 2, "b": 2, "c": 3}
        assert "# new" in theirs
    else:
        assert [ours, theirs] == [text(mine, 2, 3), text(yours, 2, 3)]


def test_new_zeros_in_toml_merge_with_an_edit_of_another_value() -> None:
    base, ours, theirs = b"a = 3.1\nb = 1\n", b"a = 3.10\nb = 1\n", b"a = 3.1\nb = 2\n"
    assert merge_file("a.toml", base=base, ours=ours, theirs=theirs).value == b"a = 3.10\nb = 2\n"


def test_new_zeros_in_toml_conflict_with_a_deletion() -> None:
    assert sides("a.toml", "a = 3.1\nb = 1\n", "a = 3.10\nb = 1\n", "b = 2\n") == [
        "a = 3.10\nb = 2\n",
        "b = 2\n",
    ]


def test_a_value_against_dotted_keys_that_replace_it() -> None:
    base = '[needs]\nfmt = "1"\nlog = "1"\nzip = "1"\n'
    ours = '[needs]\nfmt = "2"\nlog = "2"\nzip = "1"\n'
    theirs = '[needs]\nfmt = "1"\nlog.workspace = true\nzip.workspace = true\n'
    shared = {"workspace": True}
    assert [tomllib.loads(side)["needs"] for side in sides("a.toml", base, ours, theirs)] == [
        {"fmt": "2", "log": "2", "zip": shared},
        {"fmt": "2", "log": shared, "zip": shared},
    ]


def test_a_comment_that_a_conflict_shows_twice_is_no_reason_to_merge_by_lines() -> None:
    base = "a: 1\nold:\n  # why\n  n: 1\n"
    ours, theirs = "a: 1\nnew:\n  # why\n  n: 1\n  m: 1\n", "a: 2\nold:\n  # why\n  n: 2\n"
    merged = merge_file("a.yaml", base=base.encode(), ours=ours.encode(), theirs=theirs.encode())
    assert [each.pointer for each in merged.conflicts] == ["/old"]
    assert merged.take("ours").decode() == ours.replace("a: 1", "a: 2")
