"""Every conflict has a card, and each button does what the card shows, or says what it drops."""

import os
from collections import Counter
from pathlib import Path
from random import Random

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.replica import Replica
from simulation import test_simulation as runs
from small_histories.dense import dense_history
from small_histories.shapes import SHAPES
from small_histories.steps import heads_of
from small_histories.world import ResolveIn, World
from support.boards import BOARDS, as_files
from support.buttons import press_every_button
from support.generators import table_operations as tables
from support.generators.drawn_trees import Files
from support.generators.pasts import Past
from support.sample_sizes import sample_sizes, sweep
from support.seeds import SEED, seed_range

STOCK = "sku,name,qty A1,tea,3 A2,jam,4 A3,oil,5 A4,salt,6 A5,rice,7"
EDITS_OF_STOCK = {
    "deleted row": (STOCK.replace("A2,jam,4", ""), STOCK.replace("jam,4", "jam,41")),
    "two cells": (STOCK.replace("jam,4", "ham,40"), STOCK.replace("jam,4", "yam,41")),
    "deleted column": ("sku,qty A1,3 A2,4 A3,5 A4,6 A5,7", STOCK.replace("jam", "ham")),
    "moved row, and a cell": (
        "sku,name,qty A4,salt,6 A1,tea,3 A2,jam,40 A3,oil,5 A5,rice,7",
        "sku,name,qty A1,tea,3 A2,jam,41 A3,oil,5 A5,rice,7",
    ),
}
KEY = {".pyvcs.toml": 'version = 1\n[[file]]\npath = "s.csv"\nidentity = "sku"\n'}


def buttons_of_merge(base: Files, ours: Files, theirs: Files) -> Counter[str]:
    past = Past()
    root = past.commit(base)
    merge = past.merge(past.commit(ours, root), past.commit(theirs, root))
    return press_every_button(past.objects, merge) if past.conflicts(merge) else Counter()


@pytest.mark.slow
@pytest.mark.parametrize("rules", [{}, KEY], ids=["no key", "key"])
@pytest.mark.parametrize("name", EDITS_OF_STOCK)
def test_conflicts_of_a_table(name: str, rules: dict[str, str]) -> None:
    texts = ("\n".join(rows.split()) + "\n" for rows in (STOCK, *EDITS_OF_STOCK[name]))
    counts = buttons_of_merge(*({"s.csv": text} | rules for text in texts))
    assert counts["side"] >= 2
    assert not counts["refused"]


@pytest.mark.slow
@pytest.mark.parametrize("name", BOARDS)
def test_disputed_moves(name: str) -> None:
    assert buttons_of_merge(*as_files(BOARDS[name]))["side"] >= 2


@sample_sizes("count", slow=10, fuzz=100)
@pytest.mark.parametrize("shape", tables.SHAPES)
def test_everyday_operations_on_tables(shape: str, count: int) -> None:
    names = [name for name in tables.OPERATIONS if "pandas" not in name]
    counts: Counter[str] = Counter()
    for seed in seed_range(count):
        random = Random(f"{shape}{seed}")
        shop = tables.Workshop(shape, random)
        sides = [[shop.edit_the_same_row(), getattr(shop, random.choice(names))()] for _ in "12"]
        texts = [edits[-1].save(tables.after(shop.base, edits)) for edits in sides]
        counts += buttons_of_merge(*({"t.csv": t} for t in (tables.as_csv(shop.base), *texts)))
    assert counts["side"]


@pytest.mark.parametrize("seed", sweep(seed_range(30), fuzz_from=2))
def test_small_histories(seed: int) -> None:
    counts: Counter[str] = Counter()
    for name, shape in SHAPES.items():
        world = World(shape, seed + 2, resolve_in=ResolveIn.BOTH)
        for verdict in dense_history(world, Random(f"{name}{seed}"), commits=6):
            counts += press_every_button(world.objects, world.tip(heads_of(verdict.steps)).oid)
    assert counts["side"]


PROFILES = [runs.DISPUTES, runs.COLUMNS, runs.TABLES, runs.LISTS, *runs.SEEDS]


@pytest.mark.skipif(not hasattr(os, "fork"), reason="the simulation needs os.fork")
@pytest.mark.parametrize("profile", sweep(dict.fromkeys(PROFILES), fuzz_from=2))
def test_the_simulation(tmp_path: Path, profile: int) -> None:
    seed = str(SEED * runs.PROFILES + profile)
    runs.simulate(seed, "--steps", "60", "--keep", str(tmp_path))
    counts: Counter[str] = Counter()
    with Replica.open(tmp_path / seed / "a") as replica:
        seen = set()
        for commit in replica.history.latest_first(replica.refs.tips.values()):
            listed = {each.fingerprint for each in conflicts_in_commit(replica, commit)}
            if listed - seen:
                seen |= listed
                counts += press_every_button(replica.store, commit)
    assert counts["current"] >= len(seen)
