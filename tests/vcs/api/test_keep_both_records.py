"""Two records that were added under the same id can both stay, if one gets a new id."""

import json
from itertools import count

import pytest

from pyvcs import Identity, Repository, SeveralItems, Side
from pyvcs.errors import InvalidValue, WouldConflict
from pyvcs.merge import merge_file, merge_json
from pyvcs.merge.documents.read_document import read_document
from support.people import ADA

BOB = Identity("Bob", "bob@example.org")
RULES = [{}, {"/panels": {"identity": "id"}}, {"/**": {"strict": True}}]


def board(*titles):
    return {"panels": [{"id": number, "text": text} for number, text in enumerate(titles, 1)]}


BASE, OURS, THEIRS = board("Level"), board("Level", "Rain", "Fog"), board("Level", "Wind", "Sun")


def keep_both():
    ids = count(4)
    return lambda conflict: SeveralItems([conflict.theirs, conflict.ours | {"id": next(ids)}])


def panels(document):
    return [(panel["id"], panel["text"]) for panel in document["panels"]]


ALL = [(1, "Level"), (2, "Wind"), (4, "Rain"), (3, "Sun"), (5, "Fog")]


def store_with_their_panels(rules):
    store = Repository.in_memory()
    store.set_rules("*.json", rules or {"/other": "max"}, author=ADA)
    seen = store.save({"a.json": BASE}, "start", author=ADA).merged
    store.save({"a.json": THEIRS}, "theirs", onto=seen, author=BOB)
    return store, seen


def test_the_provisional_result_tells_which_ids_are_free():
    level, rain, wind = board("Level")["panels"][0], {"text": "Rain"}, {"text": "Wind"}
    merged = merge_json(
        base=[level], ours=[level, rain | {"id": 2}], theirs=[level, wind | {"id": 2}]
    )
    free = max(record["id"] for record in merged.shown) + 1
    taken = merged.take(lambda clash: SeveralItems([clash.theirs, clash.ours | {"id": free}]))
    assert taken == [level, wind | {"id": 2}, rain | {"id": 3}]


@pytest.mark.parametrize("rules", RULES)
def test_take_keeps_both(rules):
    merged = merge_json(base=BASE, ours=OURS, theirs=THEIRS, rules=rules)
    taken = merged.take(keep_both())
    assert (panels(taken), type(taken["panels"])) == (ALL, list)


def test_both_stay_in_a_file_with_its_comments():
    base = b"# tides\npanels:\n  - id: 1\n    text: Level\n"
    ours, theirs = (base + b"  - id: 2\n    text: %s\n" % text for text in (b"Rain", b"Wind"))
    merged = merge_file("a.yaml", base=base, ours=ours, theirs=theirs)
    taken = merged.take(keep_both())
    assert taken.startswith(theirs)
    assert panels(read_document(b"a.yaml", taken)) == ALL[:3]


@pytest.mark.slow
@pytest.mark.parametrize("rules", RULES)
def test_the_choices_of_a_save_keep_both_and_count_once(rules):
    store, seen = store_with_their_panels(rules)
    edit = {"onto": seen, "author": ADA, "on_conflict": "raise", "request": "r1"}
    with pytest.raises(WouldConflict) as refused:
        store.save({"a.json": OURS}, "ours", **edit)
    both = keep_both()
    choices = {each.fingerprint: Side(both(each)) for each in refused.value.conflicts}
    for is_retry in (False, True):
        assert store.save({"a.json": OURS}, "ours", choices=choices, **edit).is_retry is is_retry
    assert (panels(store.read_json("a.json")), store.conflicts()) == (ALL, [])


@pytest.mark.parametrize("name", ["a.json", "a.yaml"])
def test_a_stored_conflict_keeps_both(name):
    store = Repository.in_memory()
    seen = store.save({name: json.dumps(BASE).encode()}, "start", author=ADA).merged
    for version, author in ((THEIRS, BOB), (OURS, ADA)):
        store.save({name: json.dumps(version).encode()}, "add", onto=seen, author=author)
    for conflict, new_id in zip(store.conflicts(), (4, 5), strict=True):
        by_author = {side.author: side.value for side in conflict.sides}
        both = SeveralItems([by_author[BOB], by_author[ADA] | {"id": new_id}])
        store.resolve(conflict, value=both, author=ADA)
    value = read_document(name.encode(), store.read_bytes(name))
    assert (panels(value), store.conflicts()) == (ALL, [])


def test_a_plain_list_is_still_one_value():
    merged = merge_json(base=[], ours=[{"id": 1, "a": 1}], theirs=[{"id": 1, "a": 2}])
    assert merged.take(lambda each: [each.ours["a"], each.theirs["a"]]) == [[1, 2]]


@pytest.mark.parametrize("versions", [[{"1": n} for n in range(3)], [[n] for n in range(3)]])
def test_several_items_need_a_conflict_about_an_item(versions):
    base, ours, theirs = versions
    rules = {"": {"whole": True}} if isinstance(base, list) else {}
    with pytest.raises(InvalidValue, match="not about an item of a list"):
        merge_json(base=base, ours=ours, theirs=theirs, rules=rules).take(
            lambda _: SeveralItems([1, 2])
        )
    store = Repository.in_memory()
    store.set_rules("*.json", rules or {"/other": "max"}, author=ADA)
    seen = store.save({"a.json": base}, "start", author=ADA).merged
    for version in (ours, theirs):
        store.save({"a.json": version}, "edit", onto=seen, author=ADA)
    with pytest.raises(InvalidValue, match="not about an item of a list"):
        store.resolve(store.conflicts()[0], value=SeveralItems([1, 2]), author=ADA)
