"""A save without `onto` only creates a file, or repeats its content.

In a backend, all users share one identity and one `Repository`. So neither comparing authors nor
remembering reads would keep them from overwriting each other.
"""

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import Refused
from support.people import ADA

SCRIPT = Identity("Script", "script@example.org")


@pytest.fixture
def store() -> Repository:
    store = Repository.in_memory()
    store.save({"a.json": {"x": 0, "y": 0}, "b.txt": b""}, "start", onto="main", author=SCRIPT)
    return store


@pytest.mark.parametrize("author", [SCRIPT, ADA])
@pytest.mark.parametrize("path", ["a.json", "b.txt"])
@pytest.mark.parametrize("new", [b"{}", None])
def test_no_file_is_replaced_or_deleted_whoever_wrote_it(
    store: Repository, author: Identity, path: str, new: bytes | None
) -> None:
    """Law: A save without `onto` never replaces or deletes a file."""
    before = store.lookup()
    with pytest.raises(Refused, match=f"'{path}' exists"):
        store.save({"new.txt": b"new\n", path: new}, "blind", author=author)
    assert store.lookup() == before


def test_your_own_revert_lets_you_overwrite_nobody(store: Repository) -> None:
    edit = store.save({"a.json": {"x": 1, "y": 0}}, "x", onto="main", author=SCRIPT).merged
    store.save({"a.json": {"x": 1, "y": 1}}, "y", onto=edit, author=ADA)
    store.revert(edit, author=SCRIPT)
    with pytest.raises(Refused):
        store.save({"a.json": {"x": 2, "y": 0}}, "blind", author=SCRIPT)


def test_a_file_can_be_repeated_unless_conflicts_raise(store: Repository) -> None:
    files = {"a.json": {"x": 0, "y": 0}, "new.txt": b"new\n"}
    with pytest.raises(Refused, match="exists"):
        store.save(files, "claim both names", on_conflict="raise", author=ADA)
    first = store.save(files, "create one", author=ADA).merged
    assert store.save(files, "again", author=ADA).merged == first


def test_the_error_says_what_the_only_writer_of_a_branch_passes(store: Repository) -> None:
    store.create_branch("draft")
    with pytest.raises(Refused, match='only writer passes onto="draft"'):
        store.save({"a.json": {"x": 1}}, "blind", branch="draft", author=SCRIPT)
    store.save({"a.json": {"x": 1}}, "on purpose", onto="draft", branch="draft", author=SCRIPT)
    assert store.read_json("a.json", at="draft") == {"x": 1}


def test_the_name_of_a_branch_overwrites_only_on_that_branch(store: Repository) -> None:
    store.create_branch("draft")
    store.save({"a.json": {"x": 1, "y": 0}}, "x", onto="draft", branch="draft", author=ADA)
    store.save({"a.json": {"x": 0, "y": 1}}, "y", onto="main", branch="draft", author=SCRIPT)
    assert store.read_json("a.json", at="draft") == {"x": 1, "y": 1}
