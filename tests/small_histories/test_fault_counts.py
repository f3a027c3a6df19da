"""Limits for the faults in small histories.

To see the histories of a command, run `python -m small_histories COMMAND --show` in `tests/`.
"""

from collections import Counter

import pytest

from small_histories.faults import KINDS
from small_histories.shapes import SHAPES
from small_histories.survey import Row, parse_options, survey
from support.seeds import IS_EXHAUSTIVE, SEED

NEVER = {"crash", "lost", "closed", "undone", "swap"}
NEVER_IN_FOUR_COMMITS = KINDS.keys() - {"stale"}

VARIANT = SEED + 2
"""The first two variants have their tokens in order."""

MAX_BACK = 330
"""This limit is for the histories of five commits, of which there are about 69,000."""

exhaustive = pytest.mark.skipif(not IS_EXHAUSTIVE, reason="takes minutes; `make fuzz` runs it")


def checked_rows(command: str, *, forbidden: set[str]) -> list[Row]:
    """Run a command of the checker. Fail with the smallest history that has a forbidden fault."""
    rows = list(survey(parse_options(command.split())))
    for row in rows:
        assert row.histories
        for kind, verdict in row.smallest.items():
            assert kind not in forbidden, f"{row.shape}: {KINDS[kind]}\n{verdict}"
    return rows


@pytest.mark.slow
@pytest.mark.parametrize(
    "shape",
    [
        *("line", "value", "binary", "textfile", "lines --core", "records --core"),
        *("sentences --core", "diary", "outline --core"),
    ],
)
def test_four_commits_lose_nothing_and_bring_nothing_back(shape: str) -> None:
    checked_rows(
        f"all 4 --variants 1 --seed {VARIANT} --shapes {shape}", forbidden=NEVER_IN_FOUR_COMMITS
    )


@pytest.mark.slow
@pytest.mark.parametrize("shape", ["line", "value", "binary", "textfile"])
def test_four_commits_with_resolving_merges_lose_nothing_either(shape: str) -> None:
    checked_rows(
        f"all 4 --variants 1 --seed {VARIANT} --shapes {shape} --resolve-in merges",
        forbidden=NEVER_IN_FOUR_COMMITS,
    )


@pytest.mark.slow
def test_a_few_runs_of_machines_lose_nothing() -> None:
    checked_rows(f"machines 1 --seed {SEED} --shapes line,prose,nested", forbidden=NEVER)


@pytest.mark.slow
def test_a_few_dense_histories_lose_nothing() -> None:
    shapes = "line,records,jsonfile,outline"
    checked_rows(f"dense 3 --seed {SEED} --shapes {shapes} --resolve-in both", forbidden=NEVER)


@pytest.mark.slow
@pytest.mark.parametrize("shape", ["prose", "essay", "nested"])
def test_a_bystander_undoes_no_resolution(shape: str) -> None:
    checked_rows(f"bystanders 150 --seed {SEED} --shapes {shape}", forbidden=NEVER)


@pytest.mark.slow
@pytest.mark.parametrize("shape", ["tags", "string", "nested", "sentences", "jsonfile", "textfile"])
def test_opposed_choices_survive_the_edits_that_arrive_later(shape: str) -> None:
    checked_rows(
        f"opponents 300 --seed {SEED} --shapes {shape} --resolve-in both",
        forbidden=NEVER | {"opposed"},
    )


@exhaustive
@pytest.mark.slow
@pytest.mark.parametrize("resolve_in", ["commits", "merges"])
def test_five_commits_lose_nothing_and_rarely_overrule_a_resolution(resolve_in: str) -> None:
    faults: Counter[str] = Counter()
    for command in (
        "all 5 --variants 1 --seed 2 --shapes value,line,binary,textfile",
        "all 5 --core --variants 1 --seed 2 --shapes lines,records",
    ):
        for row in checked_rows(f"{command} --resolve-in {resolve_in}", forbidden=NEVER):
            faults += row.faults
    assert faults["opposed"] == 0
    assert faults["back"] <= MAX_BACK


@exhaustive
@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        f"all 5 --core --variants 1 --seed {VARIANT} --shapes sentences,diary,outline",
        f"all 6 --core --variants 1 --seed {VARIANT} --shapes line",
        (
            f"machines 150 --seed {SEED} --commits 20 --ways 2hub,2folder,3hub,3folder"
            " --shapes value,line,binary"
        ),
        f"machines 200 --seed {SEED} --commits 30 --ways 4folder --shapes prose,records,nested",
        f"dense 200 --seed {SEED} --shapes {','.join(SHAPES)}",
        f"dense 200 --seed {SEED} --shapes {','.join(SHAPES)} --resolve-in both",
    ],
)
def test_longer_histories_lose_nothing(command: str) -> None:
    checked_rows(command, forbidden=NEVER)
