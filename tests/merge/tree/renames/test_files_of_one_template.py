"""Files that differ only in one line, which changes as they move."""

from collections.abc import Iterable
from itertools import islice, product

import pytest

from pyvcs.merge.tree.renames.similarity import COMMON
from support.followed_edits import follow_edit

TEMPLATE = "".join(f"setting{n} = default\n" for n in range(12))
OLD, NEW = "old/{}/env.txt", "new/{}/env.txt"
SIZES = [10, COMMON, COMMON + 1, 120, pytest.param(2_000, marks=pytest.mark.slow)]


def numbered(numbers: Iterable[int]) -> list[str]:
    return [f"s{number}" for number in numbers]


def named(count: int) -> list[str]:
    """Return names without digits, and of different lengths."""
    words = product(("a", "bo", "cid", "dora", "e", "fu", "gil"), repeat=4)
    return ["-".join(word) for word in islice(words, count)]


def services(layout: str, names: Iterable[str]) -> dict[str, str]:
    return {path: f"# {path}\n{TEMPLATE}" for path in map(layout.format, names)}


@pytest.mark.slow
@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("new", [NEW, "{}/env.txt", "old/{}/etc/env.txt"])
def test_an_edit_follows_its_moved_file(new: str, size: int) -> None:
    for names in (numbered(range(size)), named(size)):
        base, ours = services(OLD, names), services(new, names)
        assert follow_edit(base, ours, OLD.format(names[7])) == new.format(names[7])


@pytest.mark.parametrize("size", SIZES)
def test_a_new_file_does_not_inherit_the_edit_of_a_deleted_one(size: int) -> None:
    names = named(size + 1)
    base, ours = services(OLD, names[:-1]), services(NEW, names[1:])
    assert follow_edit(base, ours, OLD.format(names[0])) == "conflict"
    assert follow_edit(base, ours, OLD.format(names[7])) == NEW.format(names[7])


@pytest.mark.parametrize("size", SIZES)
def test_an_edit_conflicts_if_two_folders_may_have_moved_either_way(size: int) -> None:
    names = named(size)
    base = services("aaa/{}/env.txt", names) | services("bbb/{}/env.txt", names)
    ours = services("yyy/{}/env.txt", names) | services("zzz/{}/env.txt", names)
    assert follow_edit(base, ours, f"aaa/{names[7]}/env.txt") == "conflict"


@pytest.mark.parametrize("size", [COMMON + 2, 120])
@pytest.mark.parametrize(
    ("first", "more"), [(1, 1), (0, 1), (0, -1)], ids=["shifted", "inserted", "removed"]
)
def test_an_edit_conflicts_if_many_files_may_have_been_renumbered(
    first: int, more: int, size: int
) -> None:
    """Fewer files are paired by their similarity, as in git. See limits.md."""
    base = services(OLD, numbered(range(size)))
    ours = services(NEW, numbered(range(first, size + more)))
    assert follow_edit(base, ours, OLD.format("s7")) == "conflict"


def test_one_folder_does_not_make_two_of_many_files_the_same() -> None:
    base = services("guests/{}.conf", named(40)) | services("staff/{}.conf", ["zoe"])
    assert follow_edit(base, services("staff/{}.conf", ["max"]), "staff/zoe.conf") == "conflict"


def test_an_edit_follows_a_few_numbered_files_that_get_a_new_sibling() -> None:
    base, ours = services(OLD, numbered(range(3))), services(NEW, numbered(range(4)))
    assert follow_edit(base, ours, OLD.format("s1")) == NEW.format("s1")


@pytest.mark.parametrize("size", SIZES)
def test_an_edit_follows_a_renumbered_file_that_keeps_a_line_of_its_own(size: int) -> None:
    def with_owners(layout: str, first: int) -> dict[str, str]:
        files = services(layout, numbered(range(first, first + size)))
        return {path: f"owner = {n}\n{text}" for n, (path, text) in enumerate(files.items())}

    base, ours = with_owners(OLD, first=0), with_owners(NEW, first=1)
    assert follow_edit(base, ours, OLD.format("s7")) == NEW.format("s8")


def test_a_number_in_the_name_of_the_moved_folder_is_no_renumbering() -> None:
    names = numbered(range(40))
    base, ours = services("v1/{}/env.txt", names), services("v2/{}/env.txt", names)
    assert follow_edit(base, ours, "v1/s7/env.txt") == "v2/s7/env.txt"
