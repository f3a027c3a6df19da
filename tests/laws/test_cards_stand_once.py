"""No answers lose or double a card with an id, on a board or in an outline of cards in cards."""

import json
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from copy import deepcopy
from itertools import islice, permutations, product
from random import Random
from typing import Any

import pytest
import yaml

from pyvcs import Identity, Repository
from pyvcs.errors import InvalidValue, Refused
from pyvcs.merge import ABSENT, merge_file, merge_json
from pyvcs.merge.json.address import IndexedList
from pyvcs.objects.oid import Oid
from support.generators.pasts import Past
from support.seeds import seed_range

RULES = {"/**": {"identity": "id", "moves": True}}


def card(name: str, *children: Any, **more: Any) -> Any:
    return {"id": name, "title": f"Task {name}", "owner": "Ann", "children": [*children], **more}


def lists_in(record: Any) -> Iterator[list[Any]]:
    for items in record.values():
        if isinstance(items, list):
            yield items
            for item in items:
                yield from lists_in(item)


def names_in(record: Any) -> Counter[str]:
    return Counter(item["id"] for items in lists_in(record) for item in items)


class People:
    """Change a document at random, and remember which cards must still be there."""

    def __init__(self, shape: str, seed: int) -> None:
        self.random, self._is_outline = Random(seed), shape == "outline"
        self.added: list[str] = []
        self.deleted: set[str] = set()
        self.base = {"todo": [self._new_card() for _ in range(4)]}
        if not self._is_outline:
            self.base |= {"doing": [], "done": []}

    def _new_card(self) -> Any:
        self.added.append(f"k{len(self.added)}")
        return card(self.added[-1]) | ({} if self._is_outline else {"children": None})

    def changed(self, document: Any, person: str) -> Any:
        document = deepcopy(document)
        for action in self.random.choices(("move", "edit", "add", "delete"), (12, 4, 2, 1), k=2):
            lists = list(lists_in(document))
            if action == "add" or not any(lists):
                self.random.choice(lists).append(self._new_card())
                continue
            found = [(own, each) for own in lists for each in own]
            found.sort(key=lambda pair: pair[1]["id"])  # Most changes meet at the first cards.
            [(items, item)] = self.random.choices(found, [2**-n for n in range(len(found))])
            if action == "edit":
                item[person] = item.get(person, 0) + 1
                continue
            items.remove(item)
            if action == "delete":
                self.deleted |= {item["id"], *names_in(item)}
            else:
                self.random.choice(list(lists_in(document))).append(item)
        return document

    def check(self, document: Any) -> None:
        names = names_in(document)
        assert set(names.values()) <= {1}
        assert set(self.added) - self.deleted <= names.keys()


@pytest.mark.slow
@pytest.mark.parametrize("rules", [{}, RULES], ids=["guessed", "declared"])
@pytest.mark.parametrize("shape", ["board", "outline"])
def test_all_answers_to_one_merge_keep_each_old_card_once(shape: str, rules: Any) -> None:
    with_moves = 0
    for seed in seed_range(40):
        people = People(shape, seed)
        ours, theirs = (people.changed(people.base, person) for person in ("Ann", "Bob"))
        people.added = list(names_in(people.base))
        merged = merge_json(base=people.base, ours=ours, theirs=theirs, rules=rules)
        mirrored = merge_json(base=people.base, ours=theirs, theirs=ours, rules=rules)
        assert merged.shown == mirrored.shown
        with_moves += any(conflict.kind == "move" for conflict in merged.conflicts)
        for sides in islice(product((0, 1), repeat=len(merged.conflicts)), 8):
            answers = iter(sides)
            try:
                people.check(merged.take(lambda each, answers=answers: each.sides[next(answers)]))
            except Refused:
                assert len(set(sides)) == 2
    assert with_moves


@pytest.mark.slow
@pytest.mark.parametrize("shape", ["board", "outline"])
def test_all_answers_keep_each_old_card_once_if_only_lines_can_merge(shape: str) -> None:
    """Law: A file that has to merge by lines keeps a card with an id once. Its conflict may cover
    all changed lines, and a side may be refused.
    """
    for seed in seed_range(12):
        people = People(shape, seed)
        values = people.base, *(people.changed(people.base, person) for person in ("Ann", "Bob"))
        people.added = list(names_in(people.base))
        base, ours, theirs = (
            f"# {n}\n{yaml.safe_dump(value, sort_keys=False)}".encode()
            for n, value in enumerate(values)
        )
        merged = merge_file("a.yaml", base=base, ours=ours, theirs=theirs)
        assert "merged as text" in merged.warnings[0]
        for sides in islice(product((0, 1), repeat=len(merged.conflicts)), 8):
            answers = iter(sides)
            with suppress(Refused, InvalidValue):
                text = merged.take(lambda each, answers=answers: each.sides[next(answers)])
                old = names_in(values[0]) & names_in(values[1]) & names_in(values[2])
                assert {names_in(yaml.safe_load(text))[name] for name in old} <= {1}


@pytest.mark.parametrize("top", [b"", b"size: {{ size }}: 1\n", b"town: F\xf6hr\n"])
def test_lines_never_merge_cleanly_into_a_doubled_card(top: bytes) -> None:
    """Law: A clean merge by lines never doubles a card with an id."""
    board = top + b"todo:\n%b- id: x\ndoing:\n- id: y\n%bdone:\n- id: z\n%b"
    a = b"- id: a\n"
    ours, theirs = board % (b"", a, b""), board % (b"", b"", b"- id: 'a'\n")
    merged = merge_file("a.yaml", base=board % (a, b"", b""), ours=ours, theirs=theirs)
    assert len(merged.conflicts) == 1
    assert [merged.take(side).count(b"- id:") for side in ("ours", "theirs")] == [4, 4]


def answer(people: People, repository: Repository, author: Identity) -> bool:
    """Take a side that isn't refused, in any conflict. Return whether there was one."""
    conflicts = repository.conflicts()
    for conflict in people.random.sample(conflicts, len(conflicts)):
        sides = sorted(conflict.sides, key=lambda side: repr(side.value))
        for side in people.random.sample(sides, len(sides)):
            with suppress(Refused):
                repository.resolve(conflict, side=side, author=author)
                return True
    return False


@pytest.mark.slow
@pytest.mark.parametrize("seed", seed_range(3))
@pytest.mark.parametrize("shape", ["board", "outline"])
def test_answers_on_three_replicas_keep_each_card_once(shape: str, seed: int) -> None:
    people = People(shape, seed)
    authors = [Identity(name, f"{name}@example.org") for name in ("Ann", "Bob", "Cy")]
    first, *others = replicas = [Repository.in_memory() for _ in authors]
    first.save({"a.json": people.base}, "start", author=authors[0])
    for other in others:
        other.sync(first)
    for _ in range(2):
        for replica, author in zip(replicas, authors, strict=True):
            document = people.changed(replica.read_json("a.json"), author.name)
            replica.save({"a.json": document}, "change", onto="main", author=author)
        for replica, author in zip(replicas, authors, strict=True):
            replica.sync(people.random.choice([each for each in replicas if each is not replica]))
            answer(people, replica, author)
    for other in others * 2:
        first.sync(other)
    assert len({replica.read_bytes("a.json") for replica in replicas}) == 1
    while answer(people, first, authors[0]):
        assert set(names_in(first.read_json("a.json")).values()) <= {1}
    if not first.conflicts():  # If all sides are refused, a hidden one may still have a new card.
        people.check(first.read_json("a.json"))


@pytest.mark.slow
@pytest.mark.parametrize("seed", [0, 10])
def test_open_conflicts_of_lines_double_no_card_that_moves_again(seed: int) -> None:
    """Law: An open conflict of lines doesn't double a card with an id that moves again."""

    def file(value: Any, comment: str) -> dict[str, bytes]:
        return {"a.yaml": f"# {comment}\n{yaml.safe_dump(value, sort_keys=False)}".encode()}

    def board(replica: Repository) -> Any:
        value = yaml.safe_load(replica.read_bytes("a.yaml"))
        assert set(names_in(value).values()) <= {1}
        return value

    people = People("board", seed)
    authors = [Identity(name, f"{name}@e.org") for name in ("Ann", "Bob", "Cy")]
    first, *others = replicas = [Repository.in_memory() for _ in authors]
    first.save(file(people.base, "0"), "start", author=authors[0])
    for other in others:
        other.sync(first)
    for turn in "01":
        for replica, author in zip(replicas, authors, strict=True):
            changed = file(people.changed(board(replica), author.name), author.name + turn)
            replica.save(changed, "change", onto="main", author=author)
        for replica, author in zip(replicas, authors, strict=True):
            replica.sync(people.random.choice([each for each in replicas if each is not replica]))
            board(replica)
            answer(people, replica, author)
            board(replica)


def conflicted(base: Any, ours: Any, theirs: Any) -> Repository:
    repository, ann = Repository.in_memory(), Identity("Ann", "ann@example.org")
    first = repository.save({"a.json": base}, "base", author=ann).merged
    repository.save({"a.json": theirs}, "theirs", onto=first, author=ann)
    repository.save({"a.json": ours}, "ours", onto=first, author=ann, on_conflict="store")
    return repository


@pytest.mark.slow
@pytest.mark.parametrize("way", ["saves", "at once", "in turn", "in pairs"])
@pytest.mark.parametrize("names", list(permutations(["Ada", "Bob", "Cy"])), ids="-".join)
def test_each_of_three_people_has_their_own_record_as_a_side(
    names: tuple[str, ...], way: str
) -> None:
    old = {"id": 7, "title": "Old", "role": "user"}
    records = {"Ada": old | {"role": "root"}, "Bob": old | {"title": "New"}, "Cy": old}
    columns = {"Ada": "doing", "Bob": "todo", "Cy": "done"}

    def board(column: str, record: Any) -> Any:
        return {"b.json": {"todo": [], "doing": [], "done": []} | {column: [record]}}

    ann = Identity("Ann", "ann@example.org")
    first, second, third = replicas = [Repository.in_memory() for _ in names]
    base = first.save(board("todo", old), "start", author=ann).merged
    for other in (second, third):
        other.sync(first)
    for name, replica in zip(names, [first] * 3 if way == "saves" else replicas, strict=True):
        author = Identity(name, f"{name}@example.org")
        replica.save(board(columns[name], records[name]), "change", onto=base, author=author)
    if way == "in pairs":
        third.sync(first, push=False)
        third.save({"other.json": []}, "go on", onto="main", author=ann)
    first.sync(second)
    if way in ("in turn", "in pairs"):
        first.save({"more.json": []}, "go on", onto="main", author=ann)
    for other in (third, second):
        first.sync(other)
    assert len({each.read_bytes("b.json.conflict") for each in replicas}) == 1
    cards = [each for items in first.read_json("b.json").values() for each in items]
    assert cards == [old | {"role": "root", "title": "New"}]
    move, review = sorted(first.conflicts(), key=lambda conflict: conflict.kind)
    assert {(side.author.name, side.value) for side in move.sides} >= {
        ("Ada", "/doing"),
        ("Cy", "/done"),
    }
    sides = sorted(review.sides, key=lambda side: side.author.name)
    if way == "in pairs":
        # The last merge doesn't dispute Bob's title, so other sides may have it, too.
        assert [side.author.name for side in sides] in (list(records), ["Ada", "Cy"])
        for side in sides:
            own = records[side.author.name]
            assert side.value == own | {"title": "New"} or (len(sides), side.value) == (3, own)
    else:
        assert [(side.author.name, side.value) for side in sides] == list(records.items())


@pytest.mark.slow
def test_a_side_follows_a_parent_that_has_moved_since() -> None:
    a, b, c, d = map(card, "abcd")
    ann = Identity("Ann", "ann@example.org")
    for parent in "bc":
        ours, theirs = [card("b", a), c, d], [b, card("c", a), d]
        repository = conflicted({"top": [a, b, c, d]}, {"top": ours}, {"top": theirs})
        *parents, _ = repository.read_json("a.json")["top"]
        repository.save({"a.json": {"top": [card("d", *parents)]}}, "nest", onto="main", author=ann)
        [move] = repository.conflicts()
        pointer = f"/top/0/children/{'bc'.index(parent)}/children"
        [side] = (each for each in move.sides if each.value == pointer)
        repository.resolve(move, side=side, author=ann)
        expected = ours if parent == "b" else theirs
        assert repository.read_json("a.json") == {"top": [card("d", *expected[:2])]}


@pytest.mark.parametrize("item", [card("a"), "a"], ids=["record", "plain id"])
def test_a_card_that_two_have_saved_from_one_deletion_stands_once(item: Any) -> None:
    def board(column: str = "") -> dict[str, str]:
        lists = {name: [item] if name == column else [] for name in ("todo", "doing", "done")}
        return {"b.json": json.dumps(lists)}

    rule = '[[file]]\npath = "*"\n[[file.place]]\npointer = "/*"\nidentity = ""\nmoves = true'
    past = Past()
    root = past.commit(board("todo") | {".pyvcs.toml": "version = 1\n" + rule * (item == "a")})
    deleted = past.go_on(root, board())
    heads = [
        past.go_on(past.merge(deleted, past.go_on(root, board(to)))) for to in ("doing", "done")
    ]
    merged = json.loads(past.files(past.merge(*heads))["b.json"])
    assert [each for items in merged.values() for each in items] == [item]


def test_keeping_a_card_that_has_moved_on_does_not_put_it_back() -> None:
    empty: Any = {"todo": [], "doing": [], "done": []}
    ann = Identity("Ann", "ann@example.org")
    repository = conflicted(empty | {"todo": [card("a")]}, empty | {"doing": [card("a")]}, empty)
    later = empty | {"done": [card("a", size=2)]}
    repository.save({"a.json": later}, "finish", onto="main", author=ann)
    [conflict] = repository.conflicts()
    [keep] = (side for side in conflict.sides if side.value is not ABSENT)
    repository.resolve(conflict, side=keep, author=ann)
    assert repository.read_json("a.json") == later


def test_no_answers_put_two_cards_into_each_other() -> None:
    ours, theirs = [card("b", card("a"))], [card("a", card("b"))]
    merged = merge_json(base=[card("a"), card("b")], ours=ours, theirs=theirs)
    assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)
    with pytest.raises(Refused, match="into itself"):
        merged.take(lambda move: max(move.sides, key=lambda side: len(side.value)))


@pytest.mark.parametrize("title", [{}, {"title": "New"}], ids=["bare", "edited"])
@pytest.mark.parametrize("ids", ["abc", (1, 2, 3)], ids=["names", "numbers"])
def test_a_side_can_be_forced_if_cards_with_few_fields_swap(ids: Any, title: Any) -> None:
    def bare(index: int, *children: Any) -> Any:
        return {"id": ids[index], "kids": [*children]}

    ours, theirs = [bare(0, bare(1))], [bare(1, bare(0, bare(2)) | title)]
    merged = merge_json(base=[bare(0), bare(1)], ours=ours, theirs=theirs)
    assert merged.take("theirs") == theirs
    with pytest.raises(Refused, match=f'the new card {{"id":{json.dumps(ids[2])}}}'):
        merged.take("ours")
    assert merged.take(lambda conflict: conflict.ours) == ours


def test_deleting_a_card_of_an_outline_is_refused_if_it_has_a_new_card() -> None:
    repository = conflicted([card("a"), card("b")], [card("a", card("c")), card("b")], [card("b")])
    [conflict] = repository.conflicts()
    [deletion] = (side for side in conflict.sides if side.value is ABSENT)
    with pytest.raises(Refused, match=r'the new card {"id":"c"}'):
        repository.resolve(conflict, side=deletion, author=Identity("Ann", "ann@example.org"))


def test_a_side_of_a_large_conflict_keeps_a_new_card_and_refuses_to_drop_an_edit() -> None:
    old = [card("a"), card("b")]
    added = merge_json(base={"todo": old}, ours={"open": old}, theirs={"next": [*old, card("c")]})
    assert names_in(added.take("ours")) == names_in(added.take("theirs")) == Counter("abc")
    theirs = {"next": [card("a"), card("b", owner="Bob")]}
    edited = merge_json(base={"todo": old}, ours={"open": old}, theirs=theirs)
    assert edited.take("theirs") == theirs
    with pytest.raises(Refused, match=r'the change of /owner in the card {"id":"b"}'):
        edited.take("ours")


def test_the_cards_beside_a_disputed_one_keep_their_comments() -> None:
    a, b, c = (b"- id: %b # about %b\n  title: %b\n" % ((n,) * 3) for n in (b"a", b"b", b"c"))
    board = b"todo:\n%bdoing:\n%bdone:\n%b"
    x, y = b"- id: x\n", b"- id: y\n"
    ours = board % (b.replace(b"title: b", b"title: B") + c, x + a, y)
    theirs = board % (b + c.replace(b"title: c", b"title: C"), x, y + a)
    merged = merge_file("a.yaml", base=board % (a + b + c, x, y), ours=ours, theirs=theirs)
    assert merged.take("ours") == ours.replace(b"title: c", b"title: C")
    assert merged.take("theirs") == theirs.replace(b"title: b", b"title: B")


@pytest.mark.slow
def test_many_moves_index_the_document_no_more_often_than_few(monkeypatch: Any) -> None:
    def indexed_items(moves: int) -> int:
        cards = [card(f"k{n}") for n in range(200)]
        empty, rest = {"doing": [], "done": []}, {"todo": cards[moves:]}
        ours, theirs = (empty | rest | {column: cards[:moves]} for column in empty)
        sizes: list[int] = []
        original = IndexedList.__init__

        def counted(self: IndexedList, items: Any, *rest: Any) -> None:
            sizes.append(len(items))
            original(self, items, *rest)

        with monkeypatch.context() as patch:
            patch.setattr(IndexedList, "__init__", counted)
            merged = merge_json(base=empty | {"todo": cards}, ours=ours, theirs=theirs)
            assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)
        return sum(sizes)

    assert indexed_items(40) < 2 * indexed_items(2)


def _books(past: Past, parent: Oid | None, **lists: list[Any]) -> Oid:
    files = {"b.json": json.dumps(lists)}
    return past.go_on(parent, files) if parent else past.commit(files)


@pytest.mark.parametrize("name", [1, "web"])
def test_answers_about_two_records_with_one_id_are_not_opposed(name: int | str) -> None:
    def lists(state: str) -> dict[str, Any]:
        return {"b.json": {key: [{"id": name, "state": state}] for key in ("orders", "bills")}}

    ann = Identity("Ann", "ann@example.org")
    with Repository.in_memory() as repository:
        root = repository.save(lists("new"), "root", author=ann).merged
        for state in ("paid", "void"):
            repository.save(lists(state), state, onto=root, author=ann)
        repository.create_branch("other")
        for conflict, branch in zip(repository.conflicts(), ("main", "other"), strict=True):
            repository.resolve(conflict, value="paid", branch=branch, author=ann)
        repository.merge("other", author=ann)
        assert not repository.conflicts()


@pytest.mark.parametrize(
    ("key", "name", "is_old"), [(2, "staff", False), (2, "staff", True), ("b", "Bob", True)]
)
def test_a_conflict_does_not_pass_to_another_record_with_its_id(
    key: int | str, name: str, is_old: bool
) -> None:
    past = Past()
    groups = [{"id": key, "name": name}]
    old_groups = groups if is_old else []
    root = _books(past, None, users=[{"id": key, "name": "Bo"}], groups=old_groups)
    names = [[{"id": key, "name": each}] for each in ("Bob", "Bobby")]
    asked = past.merge(*(_books(past, root, users=users, groups=old_groups) for users in names))
    deleted = _books(past, asked, users=[], groups=groups)
    fork = deleted if is_old else asked
    edited = json.loads(past.files(fork)["b.json"]) | {"notes": []}
    heads = _books(past, deleted, users=[], groups=groups, tags=[]), _books(past, fork, **edited)
    assert [conflict.pointer for conflict in past.conflicts(past.merge(*heads))] == [None]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("web", "rule"),
    [
        ({"name": "web"}, 'pointer = "/*", identity = "name"'),
        ({"name": "web"}, 'pointer = "/staging", identity = "name", moves = true'),
        ({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}}, 'pointer = "/x"'),
    ],
    ids=["identity", "moves in one list", "Kubernetes"],
)
@pytest.mark.parametrize("later_merge", [False, True])
def test_no_answer_overwrites_a_namesake(web: Any, rule: str, later_merge: bool) -> None:
    def lists(*ports: int, **more: int) -> dict[str, Any]:
        prod = [web | {"port": port} for port in ports]
        return {"b.json": {"prod": prod, "staging": [web | {"port": 2}], **more}}

    rules = f'version = 1\nfile = [{{path = "b.json", place = [{{{rule}}}]}}]'.encode()
    ann = Identity("Ann", "ann@example.org")
    with Repository.in_memory() as repository:
        root = repository.save(lists(1) | {".pyvcs.toml": rules}, "root", author=ann).merged
        for port in (2, 3):
            repository.save(lists(port), "port", onto=root, author=ann)
        deleted = repository.save(lists(), "delete", onto="main", author=ann).merged
        for key in "ab" * later_merge:
            repository.save(lists(**{key: 1}), key, onto=deleted, author=ann)
        [conflict] = repository.conflicts()
        assert conflict.pointer is None
        with pytest.raises(Refused):
            repository.resolve(conflict, value=3, author=ann)


def test_a_plain_card_in_two_lists_gets_the_same_conflicts_from_both_sides() -> None:
    base = [{"id": 1, "cards": []}, {"id": 2, "cards": []}, {"id": 3, "cards": ["a"]}]
    one = [{"id": 1, "cards": ["a"]}, {"id": 2, "cards": []}, {"id": 3, "cards": []}]
    other = [{"id": 1, "cards": []}, {"id": 2, "later": ["a"]}, {"id": 3, "cards": []}]
    sides = (one, other), (other, one)
    merges = (merge_json(base=base, ours=a, theirs=b, rules=RULES) for a, b in sides)
    forth, back = ([conflict.pointer for conflict in merged.conflicts] for merged in merges)
    assert forth == back
