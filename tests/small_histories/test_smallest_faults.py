"""The smallest history for each grave fault, and the proof that the model would notice it.

An earlier engine failed the stories with five commits. The stories for `lost` and `undone` only
show what those mean; `bystanders.py` has the histories in which an engine undid a resolution.
"""

import json

import pytest

from small_histories.actions import Action, Kind
from small_histories.model import faults_in
from small_histories.shapes import SHAPES
from small_histories.steps import Step, heads_of
from small_histories.view import View
from small_histories.world import ResolveIn, Turn, World


class Story:
    """A history in which each commit has another writer."""

    def __init__(self, shape: str, variant: int, resolve_in: ResolveIn = ResolveIn.COMMITS) -> None:
        self.world = World(SHAPES[shape], variant, resolve_in=resolve_in)
        self.steps = [self.world.root]

    def commit(self, verb: str, *seen: Step) -> Step:
        """Take the first action whose name begins with `verb`, on the merge of what was seen."""
        turn = self._turn(seen)
        actions = (each for each in self.world.actions(turn) if each.name.startswith(verb))
        self.steps.append(self.world.take(turn, next(actions)))
        return self.steps[-1]

    def choose(self, winner: Step, *, among: tuple[Step, ...]) -> Step:
        """Resolve the conflict of some steps with what the winner wrote."""
        [token] = winner.written
        is_shown = token in self.world.tip(among).view.shown
        return self.commit("keep" if is_shown else f"take {token}", *among)

    def merged(self) -> View:
        return self.world.tip(heads_of(self.steps)).view

    def holds(self, *steps: Step) -> bool:
        """Return whether what these steps wrote is in the merged file, or in an open conflict."""
        return all(step.written <= self.merged().contents for step in steps)

    def faults_if_merged_to(self, step: Step) -> set[str]:
        """Return what the model would say if the merge gave the files of one step."""
        return set(faults_in(step.after, self.steps))

    def _turn(self, seen: tuple[Step, ...]) -> Turn:
        return Turn(seen or (self.world.root,), writer=len(self.steps), number=len(self.steps))


@pytest.fixture(params=["value", "line", "binary"])
def shape(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(params=range(6))
def story(request: pytest.FixtureRequest, shape: str) -> Story:
    """Tell each story in several variants, since the ids of the heads decide their order.

    Each place for resolutions gets two variants.
    """
    return Story(shape, variant=request.param, resolve_in=list(ResolveIn)[request.param // 2])


def test_no_edit_is_lost(story: Story) -> None:
    ann = story.commit("write")
    bob = story.commit("write")
    assert story.holds(ann, bob)
    assert "lost" in story.faults_if_merged_to(ann)


def test_a_side_is_not_closed_by_an_edit_on_top_of_it() -> None:
    story = Story("line", variant=2)
    ann = story.commit("write")
    bob = story.commit("write")
    story.commit("elsewhere", ann)
    after_bob = story.commit("write", bob)
    on_top = story.commit("write", ann, bob)
    assert on_top.before.shown == ann.written
    assert story.holds(ann, after_bob, on_top)
    assert "closed" in story.faults_if_merged_to(after_bob)


def test_a_resolution_is_not_undone_by_an_edit_elsewhere(story: Story) -> None:
    ann = story.commit("write")
    bob = story.commit("write")
    story.commit("elsewhere", ann, bob)
    story.choose(bob, among=(ann, bob))
    assert story.merged().contents == bob.written
    assert "undone" in story.faults_if_merged_to(ann)


def test_opposed_choices_both_stay_beside_a_third_edit(story: Story) -> None:
    cid = story.commit("write")
    ann = story.commit("write")
    bob = story.commit("write")
    story.choose(ann, among=(ann, bob))
    story.choose(bob, among=(ann, bob))
    assert story.holds(ann, bob, cid)
    assert story.faults_if_merged_to(cid) == {"opposed"}


def test_keeping_an_edit_is_opposed_to_taking_a_side(story: Story) -> None:
    ann = story.commit("write")
    bob = story.commit("write")
    on_top = story.commit("write", ann, bob)
    kept = story.commit("keep", on_top)
    taken = story.commit("take", on_top)
    assert story.merged().contents == kept.after.shown | taken.after.shown
    assert story.faults_if_merged_to(taken) == {"opposed"}


def test_a_rejected_side_does_not_come_back_beside_a_third_edit(story: Story) -> None:
    ann = story.commit("write")
    bob = story.commit("write")
    cid = story.commit("write")
    story.commit("elsewhere", bob)
    story.choose(ann, among=(ann, bob))
    assert story.merged().contents == ann.written | cid.written
    assert "back" in story.faults_if_merged_to(bob)


@pytest.mark.parametrize("shape", ["jsonfile", "textfile"])
def test_a_file_that_was_kept_against_a_deletion_stays_among_further_edits(story: Story) -> None:
    ann = story.commit("write")
    bob = story.commit("delete")
    cid = story.commit("write")
    dan = story.commit("write")
    story.commit("elsewhere", story.commit("keep", ann, bob), cid)
    story.commit("elsewhere", story.commit("take gone", ann, bob), dan)
    assert story.holds(ann, cid, dan)


@pytest.mark.parametrize("variant", range(4))
def test_resolving_an_inner_conflict_keeps_your_own_side_of_the_outer_one(variant: int) -> None:
    world = World(SHAPES["nested"], variant)

    def write(writer: int, value: object, *seen: Step) -> Step:
        files = world.tip(seen).view.files
        content = json.dumps(json.loads(files[b"d.json"]) | {"v": value}).encode()
        action = Action("write", Kind.EDIT, {**files, b"d.json": content})
        return world.take(Turn(seen, writer, number=writer), action)

    base = write(1, {"a": "T100", "b": "T200"}, world.root)
    ann = write(2, {"a": "T101", "b": "T200"}, base)
    bob = write(3, {"a": "T102", "b": "T200"}, base)
    inner = write(4, {"a": "T102", "b": "T200"}, ann, bob)
    cid = write(5, "T300", base)
    dan = write(6, "T400", inner, cid)
    cids_turn = Turn((inner, cid), writer=5, number=7)
    [take] = (each for each in world.actions(cids_turn) if each.name == "take T101")
    resolved = world.take(cids_turn, take)
    assert "T300" in resolved.after.contents & dan.after.contents
    assert "T300" in world.tip([resolved, dan]).view.contents
