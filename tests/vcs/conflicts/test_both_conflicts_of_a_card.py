"""Different sides in the two conflicts of a moved card without an id are refused."""

import json
from datetime import date
from itertools import permutations, product

import pytest

from pyvcs import Repository
from pyvcs.errors import Refused, WouldConflict
from pyvcs.merge import ABSENT, Side, merge_file, merge_json
from support.terminals.terminal import Terminal

TEA, JAM = {"text": "tea", "size": "big", "cups": 1}, {"text": "jam", "size": "jar", "cups": 2}
MORE_TEA = TEA | {"cups": 3}


def board(**lists):
    return {"todo": [], "doing": [], "done": []} | lists


def moved_apart(card, other):
    return (
        board(todo=[card, other]),
        board(todo=[other], doing=[card]),
        board(todo=[other], done=[card]),
    )


MOVED = {
    "moved and edited": (
        board(todo=[TEA, JAM]),
        board(todo=[JAM], done=[TEA]),
        board(todo=[MORE_TEA, JAM]),
    ),
    "moved apart": moved_apart(TEA, JAM),
    "with one field": moved_apart({"text": "tea"}, {"text": "jam"}),
    "in place of an edited card": (
        board(todo=[{"text": "buy b", "n": "0"}], done=[{"text": "buy d", "n": "0"}]),
        board(doing=[{"text": "buy b", "n": "0"}], done=[{"text": "buy d", "n": "A4"}]),
        board(done=[{"text": "buy b", "n": "0"}]),
    ),
    "to other keys": ({"a": TEA}, {"b": TEA}, {"c": TEA}),
}
RED = {"tags": ["red"]}
UNRELATED = {
    "two cards with one tag": (
        board(todo=[TEA | RED], done=[JAM]),
        board(todo=[MORE_TEA | RED]),
        board(done=[JAM | RED]),
    ),
    "a card that was in both lists": (
        board(todo=[TEA], done=[TEA]),
        board(todo=[MORE_TEA]),
        board(done=[MORE_TEA]),
    ),
    "equal new values": ({"a": 1, "b": 2}, {"a": 5}, {"b": 5}),
    "new records with one id": (
        board(todo=[JAM | {"id": 1}]),
        board(todo=[JAM | {"id": 1}, TEA | {"id": 2}]),
        board(todo=[JAM | {"id": 1}], done=[{"id": 2, "text": "oil", "cups": 9}]),
    ),
}
SIDES = list(product(("ours", "theirs"), repeat=2))
SAME_SIDES = [sides for sides in SIDES if len(set(sides)) == 1]


def in_one_call(merge, versions, sides):
    waiting = iter(sides)
    merged = merge(versions)
    assert len(merged.conflicts) == 2
    return merged.take(lambda conflict: getattr(conflict, next(waiting)))


def as_values(versions):
    base, ours, theirs = versions
    return merge_json(base=base, ours=ours, theirs=theirs)


def as_files(versions):
    base, ours, theirs = (json.dumps(each, indent=1).encode() for each in versions)
    return merge_file("a.json", base=base, ours=ours, theirs=theirs)


def saving(folder, versions):
    """Return a repository with their version, and a function that saves ours beside it."""
    base, ours, theirs = ({"a.json": version} for version in versions)
    repository = Repository.init(folder)
    repository.config.set("user.name", "Ada")
    repository.config.set("user.email", "ada@example.org")
    first = repository.save(base, "base").merged
    repository.save(theirs, "theirs", onto=first)
    return repository, lambda **options: repository.save(ours, "ours", onto=first, **options)


def one_by_one(folder, versions, sides, *, order=(0, 1), force=False):
    repository, save = saving(folder, versions)
    ours = save(on_conflict="store").ours
    conflicts = repository.conflicts()
    assert len(conflicts) == 2
    for index, name in zip(order, sides, strict=True):
        conflict = conflicts[index]
        [side] = (each for each in conflict.sides if (each.commit == ours.id) == (name == "ours"))
        repository.resolve(conflict, side=side, force=force)
    return repository.read_json("a.json")


@pytest.mark.parametrize("merge", [as_values, as_files])
@pytest.mark.parametrize("name", MOVED)
def test_a_function_must_return_one_side_for_both(name, merge):
    """Law: A moved card without an id has two conflicts. Different sides in them are refused,
    unless you insist.
    """
    for sides in SIDES:
        if sides in SAME_SIDES:
            assert in_one_call(merge, MOVED[name], sides) == merge(MOVED[name]).take(sides[0])
        else:
            with pytest.raises(Refused, match=r"has moved.*(lose|duplicate) it"):
                in_one_call(merge, MOVED[name], sides)


@pytest.mark.slow
@pytest.mark.parametrize("name", MOVED)
def test_the_second_answer_must_agree_with_the_first(tmp_path, name):
    for number, (sides, order) in enumerate(product(SIDES, permutations(range(2)))):
        folder = tmp_path / str(number)
        if sides in SAME_SIDES:
            result = one_by_one(folder, MOVED[name], sides, order=order)
            assert result == as_values(MOVED[name]).take(sides[0])
        else:
            with pytest.raises(Refused, match="has moved"):
                one_by_one(folder, MOVED[name], sides, order=order)
            assert len(Repository.open(folder).conflicts()) == 1


@pytest.mark.slow
@pytest.mark.parametrize("name", UNRELATED)
def test_unrelated_conflicts_take_any_sides(tmp_path, name):
    results = [in_one_call(as_values, UNRELATED[name], sides) for sides in SIDES]
    for number, sides in enumerate(SIDES):
        assert one_by_one(tmp_path / str(number), UNRELATED[name], sides) in results


@pytest.mark.slow
def test_two_conflicts_in_one_list_do_not_count_its_card_twice(tmp_path):
    a, b, c, d = ({"text": f"buy {name}", "n": "0"} for name in "abcd")
    base = board(todo=[a, b], doing=[c], done=[d])
    ours = board(todo=[b], doing=[c], done=[a, d])
    theirs = board(todo=[b], doing=[c, d], done=[a])
    repository, save = saving(tmp_path, (base, ours, theirs))
    commit = save(on_conflict="store").ours.id
    for conflict in repository.conflicts():
        [side] = (each for each in conflict.sides if each.commit == commit)
        repository.resolve(conflict, side=side)
    assert repository.read_json("a.json")["done"].count(a) == 1


@pytest.mark.slow
def test_you_can_insist(tmp_path):
    versions = MOVED["moved apart"]
    both, neither = board(todo=[JAM], doing=[TEA], done=[TEA]), board(todo=[JAM])
    assert as_values(versions).take(lambda conflict: Side(conflict.shown)) == both
    assert as_values(versions).take(lambda conflict: Side(ABSENT)) == neither
    assert one_by_one(tmp_path, versions, ("ours", "theirs"), force=True) in (both, neither)


@pytest.mark.slow
def test_the_choices_of_a_save_must_agree(tmp_path):
    repository, save = saving(tmp_path, MOVED["moved and edited"])
    with pytest.raises(WouldConflict) as refusal:
        save(on_conflict="raise")
    first, second = (conflict.fingerprint for conflict in refusal.value.conflicts)
    with pytest.raises(Refused, match="has moved"):
        save(choices={first: "ours", second: "theirs"})
    save(choices={first: "ours", second: "ours"})
    assert repository.read_json("a.json") == board(todo=[JAM], done=[TEA])


@pytest.mark.slow
@pytest.mark.parametrize(("first", "second"), [("--ours", "--theirs"), ("--theirs", "--ours")])
@pytest.mark.parametrize(
    "commands",
    [
        ["pull"],
        pytest.param(["sync --no-stop-on-conflict"], marks=pytest.mark.slow),
        pytest.param(["fetch", "cherry-pick origin/main"], marks=pytest.mark.slow),
        pytest.param(["fetch", "merge --squash origin/main"], marks=pytest.mark.slow),
        pytest.param(["reset HEAD~1", "stash", "pull", "stash pop"], marks=pytest.mark.slow),
        pytest.param(["reset HEAD~1", "sync --no-stop-on-conflict"], marks=pytest.mark.slow),
    ],
    ids=" ".join,
)
def test_two_commands_must_agree(tmp_path, commands, first, second):
    """Law: Different sides in the two conflicts of a card are also refused if you choose them in
    two commands.
    """
    base, ours, theirs = MOVED["moved and edited"]
    ben, ada = Terminal.init(tmp_path / "ben"), Terminal(tmp_path / "ada")
    ben.environ["PYVCS_AUTHOR_NAME"] = "Ben"
    for terminal, version in ((ben, base), (ben, theirs), (ada, ours)):
        terminal.write("a.json", json.dumps(version, indent=1))
        terminal.run("commit", "-A", "-m", "edit")
        if version is base:
            ada.run("clone", "../ben", ".")
    for command in commands:
        ada.run(*command.split(), check=False)
    ada.run("resolve", "a.json", "--pointer", "/done/0", first)
    before = ada.read("a.json")
    refusal = ada.run("resolve", "a.json", second, check=False)
    assert '"cups": 1} has moved' in refusal.err
    assert ada.read("a.json") == before
    ada.run("resolve", "a.json", first)
    assert json.loads(ada.read("a.json")) in (ours, theirs)


@pytest.mark.slow
def test_you_can_delete_both_copies_of_a_card_that_is_in_a_third_list(tmp_path):
    repository, save = saving(tmp_path, MOVED["moved apart"])
    save(on_conflict="store")
    postponed = repository.read_json("a.json") | {"later": [TEA]}
    repository.save({"a.json": postponed}, "postpone", onto="main")
    for conflict in repository.conflicts():
        [deletion] = (side for side in conflict.sides if side.value is ABSENT)
        repository.resolve(conflict, side=deletion)
    assert repository.read_json("a.json") == board(todo=[JAM], later=[TEA])


@pytest.mark.slow
@pytest.mark.parametrize("sides", SIDES, ids="-".join)
def test_a_row_in_a_table_that_merges_by_lines_stays_single(tmp_path, sides):
    def table(names):
        return "".join(["item,n\n", *(f"{name},1\n" for name in names)]).encode()

    base, ours = table("abcdefg"), table("bcdaefg")
    theirs = base.replace(b"1", b"2", 1)
    merged = merge_file("a.csv", base=base, ours=ours, theirs=theirs, strict=True)
    repository, _ = saving(tmp_path, MOVED["moved apart"])
    rules = b'version = 1\n[[file]]\npath = "*.csv"\n[[file.place]]\npointer = ""\nstrict = true\n'
    first = repository.save({"a.csv": base, ".pyvcs.toml": rules}, "base").merged
    repository.save({"a.csv": theirs}, "theirs", onto=first)
    own = repository.save({"a.csv": ours}, "ours", onto=first, on_conflict="store").ours

    def in_one_call():
        waiting = iter(sides)
        return merged.take(lambda conflict: getattr(conflict, next(waiting)))

    def one_by_one():
        for conflict, name in zip(repository.conflicts(), sides, strict=True):
            [side] = (s for s in conflict.sides if (s.commit == own.id) == (name == "ours"))
            repository.resolve(conflict, side=side)
        return repository.read_bytes("a.csv")

    for way in (in_one_call, one_by_one):
        if sides in SAME_SIDES:
            assert way() == (ours if "ours" in sides else theirs)
        else:
            with pytest.raises(Refused, match="has moved"):
                way()


def test_a_card_may_have_values_that_json_lacks():
    versions = moved_apart({"day": date(2027, 1, 8), "tags": {"red"}, 7: (1, 2)}, JAM)
    with pytest.raises(Refused, match="has moved"):
        in_one_call(as_values, versions, ("ours", "theirs"))


@pytest.mark.slow
def test_the_advice_about_a_card_that_is_in_no_list_is_to_put_it_back(tmp_path):
    ann, save = saving(tmp_path / "ann", MOVED["moved and edited"])
    save(on_conflict="store")
    ann.save({"a.json": board(todo=[JAM])}, "remove both", onto="main")
    Repository.clone(str(tmp_path / "ann"), tmp_path / "bob")
    listed = Terminal(tmp_path / "bob").run("conflicts", check=False).out
    assert listed.count("if the file lacks the value that you want, put it back") == 2
    assert '"text":"tea","size":"big","cups":1' in listed
    assert '"text":"tea","size":"big","cups":3' in listed
