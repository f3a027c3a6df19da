"""Renames of files and folders: the scenarios in `rename_scenarios/`, here and in git.

git is asked in the same run. Where it merges otherwise, the scenario says why.
"""

from pathlib import Path

import pytest

from support.generators.drawn_trees import Drawing
from support.generators.git_merges import GitMerge
from support.generators.tree_scenarios import Scenario, look_at, results_of_git, scenarios, tree

TEXTS = sorted(Path(__file__).with_name("rename_scenarios").glob("*.txt"))
ALL = [scenario for text in TEXTS for scenario in scenarios(text.read_text(encoding="utf-8"))]


@pytest.fixture(scope="module")
def results(tmp_path_factory: pytest.TempPathFactory) -> dict[str, GitMerge]:
    """git's results for all scenarios, asked at once."""
    return results_of_git(ALL, tmp_path_factory.mktemp("git"))


@pytest.mark.slow
@pytest.mark.git
@pytest.mark.parametrize("scenario", ALL, ids=lambda scenario: scenario.story)
def test_a_scenario_ends_as_it_says(scenario: Scenario, results: dict[str, GitMerge]) -> None:
    assert look_at(scenario, results[scenario.story]) == ""


def test_a_new_draft_is_not_published_with_the_last_one() -> None:
    drawing = Drawing()
    merged = drawing.merge(tree("drafts/a:A"), tree("public/a:A"), tree("drafts/a:A+e drafts/b:B"))
    assert drawing.is_clean(merged)
    assert drawing.files(merged.tree) == tree("public/a:A+e drafts/b:B")
