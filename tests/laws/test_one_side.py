"""Law: A file shows the same person's side at all of its conflicts."""

import json
import re
from collections.abc import Sequence
from itertools import product
from random import Random
from typing import Any

import pytest

from pyvcs.merge import merge_file, merge_json
from pyvcs.objects.oid import Oid
from support.generators.pasts import Past
from support.seeds import SEED, seed_range

SECTIONS = {
    "f.txt": "top {n}\nvalue {value}\nend {n}\n\n",
    "f.yaml": "k{n}:\n  value: {value}\n",
    "f.toml": '[k{n}]\nvalue = "{value}"\n',
    "f.ini": "[k{n}]\nvalue = {value}\n",
    "f.jsonl": '{{"id": {n}, "value": "{value}"}}\n',
    "commands.yaml": "k{n}: [run, {value}, now]\n",
    "list.yaml": "- top{n}\n- {value}\n- end{n}\n",
    "quotes.yaml": 'k{n}:\n  value: {value}\n  bare: no\n  quoted: "no"\n',
    "Cargo.lock": '[[package]]\nname = "p{n}"\nversion = "1"\nchecksum = "{value}"\n\n',
}
"""By file name, a part of the file that has one value."""

each_file = pytest.mark.parametrize("path", SECTIONS)
SEEDS = seed_range(4)


class Story:
    """A file with three values, of which each writer changes all, and a note."""

    def __init__(self, path: str, seed: int, writers: int) -> None:
        self.path = path
        self.past = Past()
        self.unused = [f"T{number}" for number in Random(seed).sample(range(100, 1000), 20)]
        base, *self.wrote = ([self.unused.pop() for _ in range(3)] for _ in range(writers + 1))
        root = self.commit(base)
        self.heads = [self.commit(values, root) for values in self.wrote]

    def commit(self, values: Sequence[str], *parents: Oid, note: str = "m") -> Oid:
        section = SECTIONS[self.path]
        parts = [section.format(n=n, value=value) for n, value in enumerate([note, *values])]
        return self.past.commit({self.path: "".join(parts)}, *parents)

    def on_top_of_a_merge(self) -> Oid:
        """Return a commit in which the conflicts of the first two writers are open."""
        return self.past.go_on(self.past.merge(*self.heads[:2]), {"other": "x"})

    def shown(self, *heads: Oid) -> list[str]:
        merged = self.past.merge(*heads)
        assert self.past.conflicts(merged)
        return re.findall(r"T\d+", self.past.files(merged)[self.path])


@pytest.mark.slow
@each_file
@pytest.mark.parametrize("writers", [2, 3])
def test_a_file_shows_the_values_of_one_writer(path: str, writers: int) -> None:
    for seed in SEEDS:
        story = Story(path, seed, writers)
        assert story.shown(*story.heads) in story.wrote


@pytest.mark.slow
@each_file
def test_a_writer_who_arrives_late_is_shown_everywhere_or_nowhere(path: str) -> None:
    for seed in SEEDS:
        story = Story(path, seed, writers=3)
        assert story.shown(story.on_top_of_a_merge(), story.heads[2]) in story.wrote


@pytest.mark.slow
@each_file
def test_a_writer_who_changes_one_value_again_causes_no_mix(path: str) -> None:
    for seed, writer in product(SEEDS, range(2)):
        story = Story(path, seed, writers=2)
        story.wrote[writer][seed % 3] = story.unused.pop()
        again = story.commit(story.wrote[writer], story.heads[writer])
        assert story.shown(story.on_top_of_a_merge(), again) in story.wrote


@each_file
def test_an_edit_elsewhere_does_not_change_the_side(path: str) -> None:
    story = Story(path, seed=SEED, writers=2)
    ann, bob = story.heads
    for note in "az":
        edited = story.commit(story.wrote[0], ann, note=note)
        assert story.shown(edited, bob) == story.shown(ann, bob)


@pytest.mark.parametrize("swap", [False, True])
def test_the_library_shows_one_side_whichever_is_ours(swap: bool) -> None:
    base = {"host": "db1", "port": 5432, "run": ["a", "old", "z"]}
    ann = {"host": "pool", "port": 6432, "run": ["a", "b", "c", "z"]}
    bob = {"host": "db2", "port": 7000, "run": ["a", "x", "z"]}
    values = {"base": base, "ours": bob if swap else ann, "theirs": ann if swap else bob}
    texts: dict[str, Any] = {name: json.dumps(value).encode() for name, value in values.items()}

    assert merge_json(**values, strict=False).shown == ann
    assert json.loads(merge_file("f.json", rules=None, **texts).shown) == ann


def test_the_side_with_fewer_deletions_is_shown() -> None:
    merged = merge_json(base={"a": 0, "b": 0}, ours={"a": 9}, theirs={"a": 1, "b": 1})
    assert merged.shown == {"a": 1, "b": 1}


def test_an_edit_beats_a_deletion_even_if_that_mixes_the_sides() -> None:
    merged = merge_json(base={"a": 0, "b": 0}, ours={"a": 1}, theirs={"b": 2})
    assert merged.shown == {"a": 1, "b": 2}
