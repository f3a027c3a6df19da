"""Merges of documents, judged beside git's on merges with a known result.

Symmetry holds for each merge. But no merge can be always right: a replaced record may look like an
edited one. `make oracle` reports the rates. The limits here are far from them, so that they catch
a merge that got much worse, and not an unlucky seed.
"""

from collections import Counter

import pytest

from support.generators.bulk_edits import BULK_FAMILIES
from support.generators.edited_documents import FAMILIES
from support.generators.merge_oracle import judge
from support.generators.true_merges import Contradiction, Node, fits, true_merge
from support.generators.true_sides import is_good_side
from support.seeds import SEED


def judged(*, merges_per_family: int) -> tuple[Counter[str], str]:
    """Return the counts of all families together, and a report of the faults."""
    total: Counter[str] = Counter()
    faults: list[str] = []
    # These are made to mislead a merge, so they have tests of their own.
    misleading = {"lookalikes", "schedules", "dashboards", "csv_tables", "kubernetes"}
    for name in sorted(FAMILIES.keys() - misleading):
        counts, found = judge(name, merges=merges_per_family, seed=str(SEED))
        total += counts
        faults += found
    return total, "\n".join(faults)


@pytest.mark.slow
@pytest.mark.git
def test_a_small_sample_is_symmetric_and_more_often_right_than_git() -> None:
    """Of 120 merges, pyvcs gets about 80 right and git 45. Often neither gets one wrong."""
    total, report = judged(merges_per_family=8)
    assert total["asymmetric"] == 0, report
    assert total["right"] > total["git right"], report
    assert total["wrong"] <= 0.05 * total["merges"], report
    assert total["bad side"] <= 0.3 * total["conflict"], report


@pytest.mark.git
@pytest.mark.slow
def test_clean_merges_are_rarely_wrong_and_conflicts_are_no_way_out() -> None:
    """About 80 % of the mergeable cases are right. Of git's right merges, we miss about 0.2 %.

    Most of those would be wrong for other edits with the same three versions: both sides freed one
    seat and each booked another, or made two different jobs equal. We prefer the conflict.
    We miss another 4.5 % in JSON, where lines never overrule a conflict of the values.
    """
    total, report = judged(merges_per_family=360)
    assert total["asymmetric"] == 0, report
    assert total["wrong"] <= 0.007 * total["merges"], report  # about 0.3 %, and 0.9 % for git
    assert total["only git right outside JSON"] <= 0.01 * total["git right"], report
    assert total["only git right"] <= 0.06 * total["git right"], report
    assert total["bad side"] <= 0.1 * total["conflict"], report  # about 5 %, and 15 % for git
    assert total["right"] >= 0.7 * total["mergeable"], report


@pytest.mark.slow
@pytest.mark.git
def test_lookalikes_mislead_git_more_often_than_a_strict_merge() -> None:
    """Git gets about 12 % of these merges wrong, pyvcs 6 %, and with `strict` hardly any."""
    counts, faults = judge("lookalikes", merges=160, seed=str(SEED), strict=True)
    assert counts["asymmetric"] == 0, faults
    assert counts["wrong"] < counts["git wrong"], faults


@pytest.mark.slow
@pytest.mark.git
@pytest.mark.parametrize("family", ["schedules", "dashboards"])
def test_equal_or_renumbered_records_rarely_mislead_a_merge(family: str) -> None:
    """Only these families need the second opinions by position, and about renumbering."""
    counts, faults = judge(family, merges=300, seed=str(SEED))
    assert counts["asymmetric"] == 0, faults
    assert counts["wrong"] <= 0.03 * counts["merges"], faults  # under 1 %
    assert counts["right"] >= 0.2 * counts["mergeable"], faults


@pytest.mark.slow
@pytest.mark.git
@pytest.mark.parametrize("family", ["csv_tables", "kubernetes"])
def test_rows_and_objects_merge_more_often_than_in_git(family: str) -> None:
    """We get about 1.5 times as many right as git does, and up to 2 % wrong."""
    counts, faults = judge(family, merges=200, seed=str(SEED))
    assert counts["asymmetric"] == 0, faults
    assert counts["wrong"] <= 0.05 * counts["merges"], faults
    assert counts["right"] >= 1.2 * counts["git right"], faults


@pytest.mark.slow
@pytest.mark.git
@pytest.mark.parametrize("family", BULK_FAMILIES)
def test_a_bulk_edit_is_never_merged_wrongly_and_rarely_has_a_bad_side(family: str) -> None:
    """The seed is fixed, since the limits are tight. `make oracle` tries other seeds."""
    counts, faults = judge(family, merges=32, seed="1")
    assert counts["asymmetric"] == 0, faults
    assert counts["wrong"] == 0, faults
    assert counts["bad side"] <= 1, faults
    assert counts["right"] > counts["git right"], faults


def test_the_true_merge_follows_identities_and_leaves_open_what_no_side_decided() -> None:
    base = Node(["a", "a"])
    ours, theirs = base.copy(), base.copy()
    ours.value = [ours[1], Node("x")]
    theirs.value.append(Node("y"))
    theirs[1].value = "b"
    true = true_merge(base=base, ours=ours, theirs=theirs)
    results = "bxy", "byx", "xby", "axy", "abxy"
    assert [each for each in results if fits(true, [*each])] == ["bxy", "byx"]
    theirs[0].value = "c"
    with pytest.raises(Contradiction):
        true_merge(base=base, ours=ours, theirs=theirs)


@pytest.mark.parametrize(
    ("todo", "done", "is_good"),
    [
        pytest.param([["A", 1], ["b", 2]], [], True, id="ours"),
        pytest.param([["A", 1], ["new", 4]], [["b", 2]], True, id="with their other changes"),
        pytest.param([["A", 1], ["b", 2]], [["b", 2]], False, id="twice"),
        pytest.param([["A", 1], ["other", 1], ["b", 2]], [], False, id="two versions"),
        pytest.param([["A", 1]], [], False, id="lost"),
        pytest.param([["A", 1], ["b", 2], ["new"]], [], False, id="cut"),
        pytest.param([["other", 1], ["b", 2]], [], False, id="without our edit"),
        pytest.param([["A", 1], ["b", 2], ["c", 3]], [], False, id="without our deletion"),
    ],
)
def test_a_good_side_has_its_own_changes_and_each_shared_record_once(
    todo: list[object], done: list[object], is_good: bool
) -> None:
    base = Node({"todo": [["a", 1], ["b", 2], ["c", 3]], "done": []})
    ours, theirs = base.copy(), base.copy()
    ours["todo"][0][0].value = "A"
    ours["todo"].value.pop()
    theirs["todo"][0][0].value = "other"
    theirs["done"].value.append(theirs["todo"].value.pop(1))
    theirs["todo"].value.append(Node(["new", 4]))
    result = {"todo": todo, "done": done}
    assert is_good_side(result, base=base, taken=ours, other=theirs) == is_good
