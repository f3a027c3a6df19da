"""No answer doubles or loses a row whose key somebody has corrected. A space ends a row."""

from itertools import product

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import Refused
from support.terminals.terminal import Terminal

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
            Refused, match=r"(duplicate|lose) the row '011', whose key was changed to '101'"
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


@pytest.mark.parametrize("first_answer", [0, 1])
@pytest.mark.parametrize("names", [("Ann", "Bob"), ("Bob", "Ann")], ids="-".join)
def test_a_refused_answer_leaves_the_other_side_open(tmp_path, names, first_answer):
    repository, first = started(tmp_path)
    edit(repository, first, "Ann", "011", "101")
    edit(repository, first, "Bob", "box,2", "box,5\n101,oak,7")
    conflict = repository.conflicts()[first_answer]
    repository.resolve(conflict, side=next(s for s in conflict.sides if s.author.name == names[0]))
    with pytest.raises(Refused, match=r"(duplicate|lose) the row '011'"):
        answer(repository, names[1])
    rows = ["101,box,2"] if names[0] == "Ann" else ["011,box,5", "101,oak,7"]
    assert answer(repository, names[0]) == sorted(["010,ash,1", "012,elm,3", *rows])


def test_a_row_is_followed_through_several_commits(tmp_path):
    repository, first = started(tmp_path)
    edit(repository, edit(repository, first, "Ann", "011", "101"), "Ann", ",2", ",8")
    edit(repository, first, "Bob", "elm,3", "elm,3\n101,oak,7")
    with pytest.raises(Refused, match="lose the row '011'"):
        answer(repository, "Bob")


def test_a_side_cannot_repeat_a_key_that_was_taken_since(tmp_path):
    repository, first = started(tmp_path)
    edit(repository, first, "Ann", "011", "001")
    merged = edit(repository, first, "Bob", ",2", ",5")
    edit(repository, merged, "Cid", "id,name,qty", "id,name,qty\n001,oak,7")
    with pytest.raises(Refused, match="two rows the key '001'"):
        answer(repository, "Ann")
    assert answer(repository, "Bob") == ["001,oak,7", "010,ash,1", "011,box,5", "012,elm,3"]


@pytest.mark.parametrize("command", ["merge", "stash"])
@pytest.mark.parametrize("side", ["--ours", "--theirs"])
def test_a_new_row_cannot_replace_the_one_that_got_its_key(tmp_path, command, side):
    """After `stash pop`, our side is in no commit."""
    base = BASE.replace(" ", "\n")
    corrected, added = base.replace("011", "101"), base + "101,oak,7\n"
    ours, theirs = (added, corrected) if side == "--ours" else (corrected, added)
    ann = Terminal.init(tmp_path)
    ann.commit("base", {"t.csv": base, ".pyvcs.toml": RULES})
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", {"t.csv": theirs})
    ann.run("switch", "main")
    if command == "merge":
        ann.commit("ours", {"t.csv": ours})
        ann.run("merge", "topic", check=False)
    else:
        ann.write("t.csv", ours)
        ann.run("stash")
        ann.run("switch", "topic")
        ann.run("stash", "pop", check=False)
    for choice in (side, "--base"):
        assert "lose the row '011'" in ann.run("resolve", "t.csv", choice, check=False).err
    ann.run("resolve", "t.csv", side, "--force")
    assert "box" not in ann.read("t.csv")
