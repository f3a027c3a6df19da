"""If people only append to a string, nobody's line is lost through what the others write."""

from __future__ import annotations

from random import Random

import pytest

from support.generators.stories import Story
from support.seeds import seed_range


@pytest.mark.slow
def test_the_only_line_of_a_guest_stays_while_two_regulars_keep_appending() -> None:
    for seed in seed_range(100):
        random, story = Random(seed), Story("d.json")
        commits = [story.root]
        guests = ["rice", "soup", "tea", "wine"]  # Each appends their own name.
        turns = [[guest] for guest in guests] + [["Ann", "Bob"]] * 4 + [["Ann"], ["Bob"]]
        random.shuffle(turns)
        for turn, names in enumerate(turns):
            seen = random.choices(commits[-3:], k=2)
            heads = [story.append_as(name, f"{name} {turn}", *seen) for name in names]
            commits.append(story.meet(*heads))
        assert story.words(*commits) >= set(guests), f"seed {seed}"
