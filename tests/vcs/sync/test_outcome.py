"""The results of the steps of one sync add up."""

from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import BranchUpdate
from pyvcs.sync.results.outcome import StepResult, Unmerged, branch_outcomes

ONE, TWO, THREE = (Oid(digit * 32) for digit in (b"1", b"2", b"3"))


def move(before: Oid, after: Oid) -> StepResult:
    return StepResult(outcomes=branch_outcomes([BranchUpdate("main", before, after, (after,))]))


def test_two_moves_of_a_branch_are_reported_as_one() -> None:
    assert move(ONE, TWO) + move(TWO, THREE) == move(ONE, THREE)


def test_a_conflict_with_the_reply_hides_no_earlier_move() -> None:
    both = move(ONE, TWO) + StepResult(outcomes={"main": Unmerged(THREE)})
    assert both.moved == move(ONE, TWO).moved
    assert both.has_changes
    assert both.of(Unmerged)["main"].tip == THREE
