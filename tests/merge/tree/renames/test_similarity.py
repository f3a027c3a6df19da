"""How alike two contents are, and which of many are most alike, beside a slow oracle and git."""

import random
import re
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge.tree.renames.similarity import (
    MAX_SCORE,
    MIN_SCORE,
    Scored,
    Spans,
    most_similar,
    names_in_common,
    similarity,
    spans_of,
)
from pyvcs.paths.tree_paths import base_name
from support.counted_work import at_most_steps
from support.generators.git_histories import GitHistory

CONTENTS = st.lists(st.sampled_from([b"a\n", b"b\n", b"cc\r\n", b"d" * 80]), max_size=9).map(
    b"".join
)


@pytest.mark.slow
@given(CONTENTS, CONTENTS)
def test_a_likeness_has_no_direction_and_is_whole_for_equals(one: bytes, other: bytes) -> None:
    assert similarity(spans_of(one), spans_of(other)) == similarity(spans_of(other), spans_of(one))
    if one and b"\r" not in one:
        assert similarity(spans_of(one), spans_of(one)) == MAX_SCORE


def test_a_long_line_is_cut_so_that_an_edit_in_it_does_not_change_all() -> None:
    old = bytes(range(65, 91)) * 20
    assert MIN_SCORE < similarity(spans_of(old), spans_of(old[:300] + b"!" + old[301:])) < MAX_SCORE


def test_binaries_keep_their_carriage_returns() -> None:
    text, binary = spans_of(b"a\r\nb\r\n"), spans_of(b"a\r\nb\0\r\n")
    assert set(text.counts) == {b"a\n", b"b\n"}
    assert set(binary.counts) == {b"a\r\n", b"b\0\r\n"}


@pytest.mark.git
def test_the_points_are_those_of_git(tmp_path: Path) -> None:
    """git prints whole percents. No two files share a line, but those that belong together."""
    rng = random.Random(5)
    old: dict[str, bytes] = {}
    new: dict[str, bytes] = {}
    for number in range(20):
        words = [b"%d %d\n" % (number, rng.randrange(10**9)) for _ in range(rng.randrange(5, 40))]
        old[str(number)] = b"".join(words)
        for _ in range(rng.randrange(len(words) // 3)):
            words[rng.randrange(len(words))] = b"%d new %d\n" % (number, rng.randrange(10**9))
        new[str(number)] = b"".join(words)
    git = GitHistory(tmp_path / "git")
    git.commit({f"old/{name}": content for name, content in old.items()})
    gone = {f"old/{name}": None for name in old}
    git.commit({**gone, **{f"new/{name}": content for name, content in new.items()}})
    shown = git.git("diff", "-M1%", "--raw", "HEAD^", "HEAD")
    pairs = re.findall(r" R(\d+)\told/(\d+)\tnew/\2", shown)
    found = {name: int(percent) for percent, name in pairs}
    points = {
        name: similarity(spans_of(old[name]), spans_of(new[name]), min_score=0) for name in old
    }
    assert found == {name: each * 100 // MAX_SCORE for name, each in points.items()}


def all_pairs(old: dict[bytes, Spans], new: dict[bytes, Spans]) -> list[Scored]:
    """The oracle: every pair compared, the four best of each new file kept."""
    found = []
    for path, spans in new.items():
        scored = [
            Scored(
                similarity(other, spans),
                base_name(at) == base_name(path),
                names_in_common(at, path),
                at,
                path,
            )
            for at, other in old.items()
        ]
        good = [each for each in scored if each[0] >= MIN_SCORE]
        found += sorted(good, key=rank)[:4]
    return found


def rank(pair: Scored) -> tuple[int, bool, int]:
    return -pair[0], not pair[1], -pair[2]


@pytest.mark.slow
@given(st.integers(0, 2**64))
def test_the_index_finds_what_comparing_all_pairs_finds(seed: int) -> None:
    rng = random.Random(seed)
    pool = [b"line %d\n" % number for number in range(25)]

    def files(name: bytes) -> dict[bytes, Spans]:
        return {
            b"%s/%d" % (name, number): spans_of(b"".join(rng.choices(pool, k=rng.randrange(1, 12))))
            for number in range(rng.randrange(1, 30))
        }

    old, new = files(b"old"), files(b"new")
    assert most_similar(old, new) == sorted(all_pairs(old, new), key=rank)


def test_files_of_one_template_are_told_apart_by_their_own_lines() -> None:
    """Each new file is compared with one old file, not with all 200."""
    template = b"".join(b"line %d\n" % n for n in range(40))
    old = {b"%d" % n: spans_of(template + b"own %d\n" % n) for n in range(200)}
    with at_most_steps(200 * 600):
        found = most_similar(old, old)
    assert [pair[3:] for pair in found] == [(path, path) for path in old]
