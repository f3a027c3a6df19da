"""Two people may declare identities at once, unless their rules can contradict each other."""

import pytest

from pyvcs.merge import merge_file

HEADER = b"version = 1\n"
SECOND_RULE = b'\n[[file.place]]\npointer = "/saved"\nmerge = "max"\n'


def section(path: str, pointer: str = "/rows", field: str = "sku") -> bytes:
    place = f'[[file.place]]\npointer = "{pointer}"\nidentity = "{field}"\n'
    return f'\n[[file]]\npath = "{path}"\n\n{place}'.encode()


@pytest.mark.parametrize("base", [None, HEADER, HEADER + section("old.csv", "")])
@pytest.mark.parametrize(
    ("added", "is_clean"),
    [
        pytest.param(section("/b.json"), True, id="another file"),
        pytest.param(section("stock.csv", ""), True, id="a name without a folder"),
        pytest.param(section(r"/b \\[1].json"), True, id="an escaped bracket"),
        pytest.param(section("/a.json", "/towns", "code"), True, id="another list"),
        pytest.param(section("/a.json", field="code"), False, id="another field"),
        pytest.param(section("a.json", field="code"), False, id="another spelling"),
        pytest.param(section("/*.json", field="code"), False, id="a wildcard"),
        pytest.param(section("/b.json") + SECOND_RULE, False, id="a second rule"),
    ],
)
def test_two_new_identities_merge_if_they_are_for_different_lists(
    base: bytes | None, added: bytes, is_clean: bool
) -> None:
    ours, theirs = ((base or HEADER) + new for new in (section("/a.json"), added))
    merged = merge_file(".pyvcs.toml", base=base, ours=ours, theirs=theirs)
    assert merged.is_clean == is_clean
    assert merged.shown == merge_file(".pyvcs.toml", base=base, ours=theirs, theirs=ours).shown
    if is_clean:
        orders = (ours + added, theirs + section("/a.json"))
        assert merged.value.split() in [text.split() for text in orders]


def test_a_section_with_a_second_rule_is_not_a_new_section() -> None:
    base = HEADER + section("/a")
    ours, theirs = base + SECOND_RULE, base + section("/b")
    merged = merge_file(".pyvcs.toml", base=base, ours=ours, theirs=theirs)
    assert merged.value == ours + section("/b")


def test_two_new_paths_of_one_section_are_one_conflict() -> None:
    base, ours, theirs = (HEADER + section(path) for path in ("/a", "/b", "/c"))
    merged = merge_file(".pyvcs.toml", base=base, ours=ours, theirs=theirs)
    assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)
