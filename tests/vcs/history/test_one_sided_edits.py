"""`log` and `blame` skip the merge of a file that one side has edited, and give the same answers.

The histories come from three replicas that edit, rename, sync and resolve at random. Any two of
their commits may be the parents of an automatic merge, also of a forged one.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import combinations
from random import Random

import pytest

from pyvcs import PyvcsError, Repository
from pyvcs.api.conflicts import Choice
from pyvcs.api.repository import replica_of
from pyvcs.errors import WouldConflict
from pyvcs.history.remerge import Remerger
from pyvcs.merge.heads.canonical_merge import canonical_merge
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.operations.steps.heads import publish_object
from pyvcs.queries.blame import blame_lines
from pyvcs.queries.log import log
from pyvcs.replica import Replica
from support.counted_work import counted_calls
from support.heads import add_head
from support.people import ADA
from support.sample_sizes import sweep
from support.seeds import seed_range

PATHS = ["a.json", "b", "B", "b/c", "d/e"]


def content(path: str, rng: Random) -> bytes:
    """Return a version of a file that is similar to its others, and JSON whatever its name."""
    padding = "".join(f'"{path} has line {number}": 0,\n' for number in range(5))
    return f'{{"n": {rng.randrange(3)},\n{padding}"m": {rng.randrange(2)}}}\n'.encode()


def take_a_step(store: Repository, others: Sequence[Repository], rng: Random) -> None:
    path, other_path = rng.sample(PATHS, 2)
    match rng.choices(["edit", "rename", "delete", "sync", "resolve"], [5, 2, 1, 4, 4])[0]:
        case "edit":
            store.save({path: content(path, rng)}, "edit", onto="main", author=ADA)
        case "rename":
            store.save(
                {path: None, other_path: store.read_bytes(path)}, "rename", onto="main", author=ADA
            )
        case "delete":
            store.save({path: None}, "delete", onto="main", author=ADA)
        case "sync":
            store.sync(rng.choice(others), push=False)
        case "resolve":
            for conflict in store.conflicts()[:1]:
                store.resolve(conflict, side=rng.choice(conflict.sides), author=ADA)


def random_history(rng: Random) -> Replica:
    stores = [Repository.in_memory() for _ in range(3)]
    first = stores[0]
    first.save({path: content(path, rng) for path in PATHS[:2]}, "start", author=ADA)
    if rng.random() < 0.2:
        first.set_rules("a.json", {"/n": "max"}, author=ADA)
    for store in stores[1:]:
        store.sync(first)
    for _ in range(30):
        store, *others = rng.sample(stores, 3)
        with suppress(PyvcsError):  # such as a rename of a file that isn't there
            take_a_step(store, others, rng)
    for store in stores[1:]:
        first.sync(store, push=False)
    return replica_of(first)


def forged_merges(replica: Replica, parents: Sequence[Oid]) -> Iterator[Oid]:
    """Yield commits that claim to be the automatic merge of two commits, but just take one."""
    objects = OverlayStore(replica.store)
    honest = objects.commit(canonical_merge(objects, replica.history, parents))
    for parent in parents:
        yield publish_object(replica, replace(honest, tree=objects.commit(parent).tree))


def check_against_merging(replica: Replica, parents: Sequence[Oid]) -> None:
    """Check what we expect at each path of a merge against the whole merge of its parents."""
    for merge in forged_merges(replica, parents):
        remerger = Remerger(replica.store, replica.history, None)
        objects = remerger.objects
        merged = objects.commit(remerger.expected(merge)).tree
        for path in map(str.encode, PATHS):
            expected = remerger.expected_tree(merge, path)
            assert entry_at(objects, expected, path) == entry_at(objects, merged, path)


@pytest.mark.slow
@pytest.mark.parametrize("seed", sweep(seed_range(150), quick=4))
def test_the_file_that_we_expect_is_that_of_the_merge(seed: int) -> None:
    replica = random_history(Random(seed))
    commits = [entry.oid for entry in log(replica) if not entry.commit.is_automatic]
    for parents in combinations(commits, 2):
        if len(replica.history.heads(parents)) == 2:
            check_against_merging(replica, parents)


def test_a_forged_merge_that_drops_the_edit_of_a_renamed_file_is_in_its_log() -> None:
    store, rng = Repository.in_memory(), Random(0)
    old = content("old", rng)
    start = store.save({"old": old}, "start", author=ADA).merged
    renamed = add_head(store, {"old": None, "new": old}, "rename", onto=start, author=ADA)
    edited = add_head(store, {"old": old + b"\n"}, "edit", onto=start, author=ADA)
    replica = replica_of(store)
    forged, _ = forged_merges(replica, [Oid.from_hex(renamed.id), Oid.from_hex(edited.id)])
    assert next(log(replica, forged, paths=["new"])).oid == forged


def test_a_folder_in_place_of_a_file_can_get_an_edit_of_the_other_side() -> None:
    store, old = Repository.in_memory(), content("d/e", Random(0))
    start = store.save({"b": b"", "d/e": old}, "start", author=ADA).merged
    sides = {"b": None, "d/e": None, "b/c": old}, {"d/e": old + b"\n"}
    heads = [add_head(store, files, "edit", onto=start, author=ADA) for files in sides]
    check_against_merging(replica_of(store), [Oid.from_hex(head.id) for head in heads])


@pytest.mark.slow
def test_opposed_resolutions_inside_merges_are_no_one_sided_edit() -> None:
    """Ann keeps the edit that is their merge base, and Cid deletes the file."""
    store, rng = Repository.in_memory(), Random(0)
    start = store.save({"b": content("b", rng), "keep": b""}, "start", author=ADA).merged
    store.save({"b": b"edited\n"}, "edit", onto="main", author=ADA)
    merges = []
    for branch, keeps_the_file in (("ann", True), ("cid", False)):
        store.create_branch(branch, at="main")
        deletion = {"b": None, branch: b""}
        with pytest.raises(WouldConflict) as refused:
            store.save(
                deletion, "delete", onto=start, branch=branch, on_conflict="raise", author=ADA
            )
        choice: Choice = "theirs" if keeps_the_file else "ours"
        choices = {conflict.fingerprint: choice for conflict in refused.value.conflicts}
        saved = store.save(
            deletion, "delete", onto=start, branch=branch, choices=choices, author=ADA
        )
        merges.append(Oid.from_hex(saved.merged.id))
    check_against_merging(replica_of(store), merges)


@pytest.mark.slow
def test_a_new_clone_merges_nothing_for_a_file_that_one_side_has_edited() -> None:
    team, clone = Repository.in_memory(), Repository.in_memory()
    tip = team.save({"a": b"", "b": b""}, "start", author=ADA).merged
    for number in range(5):
        for path in "ab":
            add_head(team, {path: b"%d\n" % number}, "edit", onto=tip, author=ADA)
        tip = team.save({"c": b"%d\n" % number}, "go on", onto="main", author=ADA).merged
    clone.sync(team)
    with counted_calls() as calls:
        assert len(list(log(replica_of(clone), paths=["a"]))) == 6
        blame_lines(replica_of(clone), "a")
    assert not calls["merge_commits"]
