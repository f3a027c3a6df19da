"""A file with the rule `strict` is renamed only with equal content."""

from pathlib import Path
from typing import Any

import pytest

from pyvcs import Identity, Repository
from support.heads import add_head

ADA = Identity("Ada", "ada@example.org")
ORDER = {"number": 7, "customer": "The Old Mill", "street": "Harbour Road 12", "paid": False}
SIMILAR = ORDER | {"number": 8}


@pytest.mark.parametrize(
    ("strict_path", "commits", "is_rename"),
    [
        ("old.json", [{"old.json": None, "new.json": SIMILAR}], False),
        ("new.json", [{"old.json": None, "new.json": SIMILAR}], True),
        ("*", [{"old.json": None, "new.json": ORDER}], True),
        ("*", [{"old.json": None, "new.json": ORDER}, {"new.json": SIMILAR}], True),
        ("*", [{"old.json": SIMILAR}, {"old.json": None, "new.json": SIMILAR}], True),
        ("*", [{"old.json": None}, {"new.json": ORDER}, {"new.json": SIMILAR}], True),
        ("*", [{"other.json": []}, {"old.json": None, "new.json": SIMILAR}], False),
        (
            "*",
            [
                {"old.json": None, "next.json": ORDER},
                {"next.json": SIMILAR},
                {"next.json": None, "new.json": SIMILAR},
            ],
            True,
        ),
        (
            "*",
            [{"old.json": SIMILAR}, {"old.json": ORDER}, {"old.json": None, "new.json": SIMILAR}],
            False,
        ),
    ],
)
def test_an_edit_follows_a_strict_file_only_if_it_moved_unchanged(
    tmp_path: Path, strict_path: str, commits: list[dict[str, Any]], is_rename: bool
) -> None:
    rules = f'version = 1\n[[file]]\npath = "{strict_path}"\n'
    rules += 'place = [{pointer = "/**", strict = true}]\n'
    with Repository.init(tmp_path, bare=True) as store:
        base = store.save(
            {".pyvcs.toml": rules.encode(), "old.json": ORDER}, "order", author=ADA
        ).merged
        for changes in commits:
            store.save(changes, "change", onto="main", author=ADA)
        add_head(store, {"old.json": ORDER | {"paid": True}}, "pay", onto=base, author=ADA)
        assert store.read_json("new.json")["paid"] == is_rename
        kinds = [conflict.kind for conflict in store.conflicts()]
        assert kinds == ([] if is_rename else ["modify/delete"])
