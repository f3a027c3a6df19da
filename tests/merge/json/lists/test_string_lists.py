"""In a list of distinct strings, an item is the same wherever it stands.

Why not diff3? There, removing one name conflicts with adding the next, and people who resolve that
sometimes put the removed account back. Numbers still follow diff3, because `[1, 2]` and `[1, 3]`
may be two values of one coordinate.
"""

import pytest

from support.mirrored import merged_both_ways


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "expected"),
    [
        pytest.param("ida olu", "ida", "ida olu ben", "ida ben", id="one leaves, one joins"),
        pytest.param("ida olu ben", "olu ben", "ida ben", "ben", id="neighbours leave"),
        pytest.param("a=1 b=1", "a=2 b=1", "a=1 b=2", "a=2 b=2", id="neighbours are replaced"),
        pytest.param("a b", "a x b", "A B", "A x B", id="an addition between replacements"),
        pytest.param("a b c", "b a c", "a x c", "x a c", id="a replacement follows a move"),
        pytest.param("c a b", "a b c", "a b", "a b", id="a deletion merges with a sort"),
        pytest.param("a b c d e f", "b c a d e f", "a b c f d e", "b c a f d e", id="two moves"),
        pytest.param("a b", "x b", "a b x", "x b", id="both add one string"),
        pytest.param("a b", "x b", "x", "x", id="both make one replacement"),
    ],
)
def test_changes_of_different_strings_merge(
    base: str, ours: str, theirs: str, expected: str
) -> None:
    merged = merged_both_ways(base.split(), ours.split(), theirs.split())
    assert (merged.is_clean, merged.value) == (True, expected.split())


@pytest.mark.parametrize(
    ("base", "ours", "theirs"),
    [
        pytest.param("a b", "x b", "y b", id="two replacements"),
        pytest.param("a b", "x b", "b", id="a replacement against a deletion"),
        pytest.param("a b c", "c a b", "a b", id="a move against a deletion"),
        pytest.param("tea==1 b c", "b c tea==2", "b c", id="a replacement elsewhere"),
        pytest.param("a", "a tea==1", "a tea==2", id="look-alikes"),
        pytest.param("a", "a s x", "a s y", id="partly equal additions"),
        pytest.param("run -v", "run", "run -v /data", id="an option"),
        pytest.param("a a b", "a a", "a a b c", id="a repeated string"),
    ],
)
def test_you_are_still_asked(base: str, ours: str, theirs: str) -> None:
    assert not merged_both_ways(base.split(), ours.split(), theirs.split()).is_clean
