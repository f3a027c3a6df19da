"""Each limit of the search for renames, with a merge at the limit and one beyond it."""

from collections.abc import Iterable
from itertools import islice, product
from string import ascii_lowercase

import pytest

from pyvcs.merge.tree.renames import of_side, similarity
from support.counted_work import counted_calls
from support.followed_edits import follow_edit


def lines(name: str, numbers: Iterable[int]) -> str:
    """Return lines of equal length."""
    return "".join(f"{name:8} {number:04}\n" for number in numbers)


def names(count: int) -> list[str]:
    """Return sorted names without digits, which nobody could have renumbered."""
    return ["".join(letters) for letters in islice(product(ascii_lowercase, repeat=2), count)]


PAGE = lines("page", range(100))


def page_with(*, percent_kept: int, rest: str = "new") -> str:
    changed = 100 - percent_kept
    return lines(rest, range(changed)) + lines("page", range(changed, 100))


@pytest.mark.parametrize(("percent", "expected"), [(50, "new"), (49, "conflict")])
def test_a_renamed_file_keeps_half_of_its_content(percent: int, expected: str) -> None:
    assert follow_edit({"old": PAGE}, {"new": page_with(percent_kept=percent)}, "old") == expected


@pytest.mark.parametrize(("percent", "expected"), [(75, "new/page"), (74, "other")])
def test_a_file_of_the_same_name_wins_over_a_more_similar_one(percent: int, expected: str) -> None:
    ours = {"new/page": page_with(percent_kept=percent), "other": page_with(percent_kept=90)}
    assert follow_edit({"old/page": PAGE}, ours, "old/page") == expected


@pytest.mark.slow
@pytest.mark.parametrize(("beyond", "expected"), [(0, "new"), (1, "conflict")])
def test_the_size_of_a_file_that_is_renamed_and_edited(beyond: int, expected: str) -> None:
    old, new = (f"{first}\n".ljust(similarity.MAX_BYTES + beyond - 5) + "\nend\n" for first in "ab")
    assert follow_edit({"old": old}, {"new": new}, "old") == expected


@pytest.mark.parametrize(("beyond", "expected"), [(0, "new"), (1, "conflict")])
def test_the_number_of_added_and_deleted_files(
    beyond: int, expected: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(of_side, "MAX_CHANGED", 10)
    ours = {"new": PAGE} | {name: name for name in names(8 + beyond)}
    assert follow_edit({"old": PAGE}, ours, "old") == expected


@pytest.mark.parametrize(("beyond", "expected"), [(0, "new"), (1, "conflict")])
def test_the_number_of_deleted_files_that_share_a_line(beyond: int, expected: str) -> None:
    others = {name: lines(name, range(9)) + PAGE for name in names(similarity.COMMON - 1 + beyond)}
    assert follow_edit({"old": PAGE, **others}, {"new": "title\n" + PAGE}, "old") == expected


@pytest.mark.parametrize(("beyond", "expected"), [(0, "new"), (1, "conflict")])
def test_the_number_of_deleted_files_to_compare(beyond: int, expected: str) -> None:
    """The other files share more lines with the new one, but are too long to be similar."""
    others = {
        name: lines("page", ((2 * n + line) % 100 for line in range(56))) + lines(name, range(99))
        for n, name in enumerate(names(similarity.MAX_COMPARED - 1 + beyond))
    }
    base = {"old": page_with(percent_kept=55), **others}
    assert follow_edit(base, {"new": PAGE}, "old") == expected


@pytest.mark.parametrize(("beyond", "expected"), [(0, "new"), (1, "conflict")])
def test_the_number_of_better_candidates_that_are_taken(beyond: int, expected: str) -> None:
    base, ours = {"old": page_with(percent_kept=60)}, {"new": PAGE}
    for name in names(similarity.CANDIDATES - 1 + beyond):
        base[f"here/{name}.old"] = page_with(percent_kept=90, rest=name)
        ours[f"there/{name}.new"] = "title\n" + page_with(percent_kept=90, rest=name)
    assert follow_edit(base, ours, "old") == expected


@pytest.mark.slow
@pytest.mark.parametrize("beyond", [0, 1])
def test_the_number_of_path_components_that_tell_files_apart(beyond: int) -> None:
    below = "d/" * (similarity.MAX_NAMES - 2 + beyond) + "env"
    base, ours = (
        {f"{top}/{name}/{below}": f"{top} {name}\n{PAGE}" for name in names(40)}
        for top in ("old", "new")
    )
    expected = "conflict" if beyond else f"new/ah/{below}"
    assert follow_edit(base, ours, f"old/ah/{below}") == expected


def follow_edit_beside_a_copy(*, files_before_the_original: int) -> str:
    """Delete a file that the other side edits, and add an edited copy of another file."""
    kept = {f"hosts/{n}": lines(str(n), range(9)) for n in range(files_before_the_original)}
    kept["hosts/original"] = "name = original\nrack = 7\n" + PAGE
    base = kept | {"hosts/retired": "name = retired\nrack = 2\n" + PAGE}
    ours = kept | {"hosts/copy": "name = copy\nrack = 7\n" + PAGE}
    return follow_edit(base, ours, "hosts/retired")


@pytest.mark.slow
@pytest.mark.parametrize(("beyond", "expected"), [(0, "conflict"), (1, "hosts/copy")])
def test_the_number_of_files_among_which_a_copy_is_recognized(beyond: int, expected: str) -> None:
    others = of_side.MAX_COMPARISONS - 1 + beyond
    assert follow_edit_beside_a_copy(files_before_the_original=others) == expected


def test_a_copy_is_recognized_among_more_files() -> None:
    others = of_side.MAX_COMPARED
    assert follow_edit_beside_a_copy(files_before_the_original=others) == "conflict"


def test_a_file_that_is_too_short_to_be_the_original_is_not_split() -> None:
    short = {name: lines(name, range(9)) for name in names(20)}
    ours = short | {"new": page_with(percent_kept=90)}
    with counted_calls() as calls:
        assert follow_edit(short | {"old": PAGE}, ours, "old") == "new"
    assert 0 < calls["spans_of"] < len(short)


@pytest.mark.parametrize(("rival_lines", "expected"), [(90, "conflict"), (89, "new")])
def test_a_shorter_file_may_be_the_original(rival_lines: int, expected: str) -> None:
    copy = page_with(percent_kept=90)
    rival = {"rival": "".join(copy.splitlines(keepends=True)[:rival_lines])}
    assert follow_edit(rival | {"old": PAGE}, rival | {"new": copy}, "old") == expected
