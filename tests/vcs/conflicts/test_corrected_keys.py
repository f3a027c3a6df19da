"""No answer doubles or loses a row whose key somebody has corrected. A space ends a row."""

from itertools import product

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import Refused

pytestmark = pytest.mark.slow

RULES = b'version = 1\n[[file]]\npath = "t.csv"\n[[file.place]]\npointer = ""\nidentity = "id"\n'
BASE = "id,name,qty 010,ash,1 011,box,2 012,elm,3 "


def started(folder):
    repository = Repository.init(folder)
    repository.config.set("user.name", "Ada")
    repository.config.set("user.email", "ada@example.org")
    files = {"t.csv": BASE.replace(" ", "\n").encode(), ".pyvcs.toml": RULES}
    return repository, repository.save(files, "base").merged


def edit(repository, onto, name, old, new):
    text = repository.read_bytes("t.csv", at=onto).replace(old.encode(), new.encode())
    author = Identity(name, f"{name}@example.org")
    saved = repository.save({"t.csv": text}, name, onto=onto, author=author, on_conflict="store")
    return saved.merged


def answer(repository, *names):
    for conflict, name in zip(repository.conflicts(), names, strict=True):
        [side] = (side for side in conflict.sides if side.author.name == name)
        repository.resolve(conflict, side=side)
    return sorted(repository.read_bytes("t.csv").decode().split()[1:])


@pytest.mark.parametrize("names", [*product(("Ann", "Bob"), repeat=2)], ids="-".join)
def test_both_halves_of_a_split_conflict_need_the_same_side(tmp_path, names):
    repository, first = started(tmp_path)
    for change in ("Ann", "011", "101"), ("Bob", ",2", ",5"), ("Cid", ",3", ",9"):
        edit(repository, first, *change)
    if len(set(names)) == 1:
        row = "101,box,2" if "Ann" in names else "011,box,5"
        assert answer(repository, *names) == sorted(["010,ash,1", row, "012,elm,9"])
    else:
        with pytest.raises(
            Refused, match=r"(duplicate|lose) the row '011', whose key is now '101'"
        ):
            answer(repository, *names)


@pytest.mark.parametrize("has_seen_the_conflict", [False, True])
def test_a_side_cannot_double_a_row_that_was_in_conflict(tmp_path, has_seen_the_conflict):
    repository, first = started(tmp_path)
    edit(repository, first, "Ann", "box", "tea")
    merged = edit(repository, first, "Bob", "box", "jam")
    onto = merged if has_seen_the_conflict else first
    edit(repository, onto, "Cid", "011", "101")
    edit(repository, onto, "Dan", ",3", ",9")
    with pytest.raises(Refused, match="duplicate the row '011'"):
        answer(repository, "Bob")
    assert [row[:3] for row in answer(repository, "Cid")] == ["010", "012", "101"]


def test_you_can_keep_a_row_that_another_one_has_replaced(tmp_path):
    repository, first = started(tmp_path)
    edit(repository, first, "Ann", "011,box", "101,oak")
    edit(repository, first, "Bob", ",2", ",5")
    assert answer(repository, "Bob") == ["010,ash,1", "011,box,5", "012,elm,3", "101,oak,2"]
