"""A line of a note stays under its headings and items. In the examples, a slash ends a line."""

from collections.abc import Iterator
from itertools import combinations, count
from typing import NamedTuple

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from pyvcs.merge.json.value_rules import Driver, FileRules
from support.file_merges import merge_file, merge_note, text_with_side

both_drivers = pytest.mark.parametrize("driver", ["sentences", "words"])


@both_drivers
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("- eggs/", "/## Work/- report/"),
        ("- eggs/", "# Work/"),
        ("### Fruit/- figs/", "## Work/"),
        ("\t- low fat/", "- eggs/"),
        ("- eggs/## Zoo/", "## Work/"),
        ("and eggs/", "/A new paragraph/"),
    ],
)
def test_what_continues_a_part_comes_before_a_new_part(
    driver: Driver, newline: str, first: str, second: str
) -> None:
    base = "## Shop/- milk/"
    merged = merge_note(base, base + first, base + second, driver=driver, newline=newline)
    assert merged == base + first + second


@both_drivers
@pytest.mark.parametrize(
    "notes",
    [
        pytest.param(("- a/- b/", "- a/", "- a/- b/  - c/"), id="deleted item"),
        pytest.param(("- a/- b/- c/", "- a/- c/", "- a/- b/  - c/"), id="indented"),
        pytest.param(("# A/a/# B/b/", "# A/a/", "# A/a/# B/b/c/"), id="deleted section"),
        pytest.param(("# A/# B/b/", "# A/b/", "# A/# B/b/c/"), id="deleted heading"),
        pytest.param(("# A/a/b/", "# A/a/# B/b/", "# A/a/b/c/"), id="new heading"),
        pytest.param(("# A/a/# B/b/", "# B/b/# A/a/", "# A/a/x/# B/b/y/"), id="moved section"),
        pytest.param(("a/", "# A/a/b/", "# B/a/"), id="two titles"),
        pytest.param(("  a/b/", "- x/  a/b/", "  a/  c/b/"), id="an item is no title"),
        pytest.param(("# A/", "# A/b/# B/", "# A/c/# C/"), id="neither order"),
        pytest.param(("\ufeff# A/a/b/", "\ufeff# A/a/# B/b/", "\ufeff# A/a/b/c/"), id="BOM"),
        pytest.param(
            ("# Next/## Fixed/- a/", "# Next/# 1.0/## Fixed/- a/", "# Next/## Fixed/- a/- b/"),
            id="outer heading",
        ),
        pytest.param(
            ("# Mon/gym/# Tue/tea/", "# Mon/gym/tea/", "# Mon/gym/# Tue/tea/gym/"),
            id="repeated line",
        ),
        pytest.param(
            ("# Home/a/# Work/b/", "# House/a/b/", "# Home/a/# Work/b/c/"),
            id="deleted heading below a renamed one",
        ),
        pytest.param(
            ("- trip/  a/- work/  b/", "- trip (May)/  a/  b/", "- trip/  a/- work/  b/  c/"),
            id="deleted item below a reworded one",
        ),
        pytest.param(
            ("# Shop/tea/", "# Shop/tea/eggs/", "# Shopping/# Work/tea/"),
            id="new heading below a renamed one",
        ),
        pytest.param(
            ("# Shop//tea/", "# Shop//tea/eggs/", "# Shopping//# Work//tea/"),
            id="the same with blank lines",
        ),
        pytest.param(
            (
                "# Mon/gym/# Tue/gym/# Wed/",
                "# Mon/gym/# Wed/",
                "# Mon/gym/# Tue/gym/  towel/# Wed/",
            ),
            id="repeated item",
        ),
        pytest.param(
            ("- [x] gym/- [ ] gym/", "- [x] gym/", "- [x] gym/- [ ] gym/  - towel/"),
            id="repeated task",
        ),
        pytest.param(
            ("# A/a/b/# B/c/d/", "# B/a/b/# A/c/d/", "# A/a/x/b/# B/c/d/"), id="swapped headings"
        ),
        pytest.param(("## A/a/b/", "### A/a/b/", "## A/a/b/### B/"), id="lowered heading"),
        pytest.param(
            ("# A/# B/", "# A/# C/# B/## b/", "# A now/## a/# B now/# D/"),
            id="a new heading where the reworded one was",
        ),
        pytest.param(
            ("# A/- [ ] b/", "# A/  - c/- [ ] b now/- [ ] d/", "# A/  - e/- [ ] b now/"),
            id="a new line that would pass an item",
        ),
    ],
)
def test_a_note_merges_by_lines_if_a_line_would_get_another_parent(
    driver: Driver, notes: tuple[str, str, str]
) -> None:
    assert merge_note(*notes, driver=driver) == merge_note(*notes, driver="text")
    # These ends conflict by lines, so only the check of parents can stop the merge.
    ends = "# End/y/z/", "# End/Y/z/", "# End/y/Z/"
    assert merge_note(*ends, driver=driver) == "# End/Y/Z/"
    longer = (note + end for note, end in zip(notes, ends, strict=True))
    assert merge_note(*longer, driver=driver) is None


@both_drivers
@pytest.mark.parametrize(
    "notes",
    [
        pytest.param(("# A/a/", "# B/a/", "# A/a/b/", "# B/a/b/"), id="renamed heading"),
        pytest.param(("# A/a/", "# B/a/", "# A/b/a/", "# B/b/a/"), id="new first line"),
        pytest.param(("# A/a/", "## A/a/", "# A/a/b/", "## A/a/b/"), id="other level"),
        pytest.param(("a/", "# A/a/", "a/b/", "# A/a/b/"), id="new title"),
        pytest.param(("[ ] a/", "[x] a/", "[ ] a/  b/", "[x] a/  b/"), id="ticked task"),
        pytest.param(("- a/  b/", "- x/  b/", "- a/  y/", "- x/  y/"), id="both edited"),
        pytest.param(
            ("# A/a/b/c/", "# A/a/# B/b/c/", "# A/a/b/x/", "# A/a/# B/b/x/"), id="edited line"
        ),
        pytest.param(
            ("A. B./  a/", "X. B./  a/", "A. Y./  a/  b/", "X. Y./  a/  b/"), id="blended item"
        ),
        pytest.param(
            ("# A/a/", "# A/```/# sh/```/a/", "# A/a/b/", "# A/```/# sh/```/a/b/"), id="code"
        ),
        pytest.param(
            ("# A/a/b/", "# A/a/# B/b/", "# A/a/b/  c/", "# A/a/# B/b/  c/"), id="item moved"
        ),
        pytest.param(("# A/a/", "# A/#tag/a/", "# A/a/b/", "# A/#tag/a/b/"), id="tag"),
        pytest.param(
            ("# A/a/## C/c/", "# A/a/# B/## C/c/", "# A/a/## C/c/d/", "# A/a/# B/## C/c/d/"),
            id="section moved",
        ),
        pytest.param(
            ("# A/## B/b/", "# X/## Y/b/", "# A/## B/b/c/", "# X/## Y/b/c/"), id="two renamed"
        ),
    ],
)
def test_edits_that_leave_each_line_under_its_parent_merge(
    driver: Driver, notes: tuple[str, str, str, str]
) -> None:
    *versions, expected = notes
    assert merge_note(*versions, driver=driver) == expected


@both_drivers
def test_one_side_may_put_unchanged_lines_into_a_block_of_code(driver: Driver) -> None:
    merged = merge_note("# A/a/b/c/d/", "# A/```/a/b/```/c/d/", "# A/a/b/c/d/e/", driver=driver)
    assert merged == "# A/```/a/b/```/c/d/e/"


any_note = st.lists(st.sampled_from(["# A", "## B", "- a", "  - b", "c", "", "```"]), max_size=8)


@pytest.mark.slow
@both_drivers
@given(notes=st.lists(any_note, min_size=3, max_size=3))
def test_any_notes_merge_alike_whichever_side_is_ours(
    driver: Driver, notes: list[list[str]]
) -> None:
    merge_note(*("/".join(note) for note in notes), driver=driver)  # It compares both ways.


@both_drivers
@given(base=any_note, ours=any_note, theirs=any_note)
def test_a_clean_merge_by_lines_stands(
    driver: Driver, base: list[str], ours: list[str], theirs: list[str]
) -> None:
    """Law: If a text without open conflicts merges cleanly by lines, the drivers `sentences` and
    `words` give the same result.
    """
    versions = [*base, "middle", *base], [*ours, "middle", *base], [*base, "middle", *theirs]
    notes = ["/".join(lines) + "/" for lines in versions]
    by_lines = merge_note(*notes, driver="text")
    assume(by_lines is not None)
    assert merge_note(*notes, driver=driver) == by_lines


def test_only_words_take_a_changed_item_without_sub_items_for_the_same_one() -> None:
    notes = "- buy milk/", "- book flight/", "- buy milk/  - low fat/"
    assert merge_note(*notes) is None
    assert merge_note(*notes, driver="words") == "- book flight/  - low fat/"


def test_a_conflict_about_a_heading_is_no_larger_than_by_lines() -> None:
    base, ours, theirs = (
        note.replace("/", "\n").encode()
        for note in ("a/b/# B/c/# C/d/", "x/b/c/# C/d/", "a/b/# B/new/c/# C/y/")
    )
    rules = FileRules(driver="sentences")
    merged = merge_file("a.md", base=base, ours=ours, theirs=theirs, rules=rules)
    assert text_with_side(merged, "ours") == b"x\nb\nc\n# C\ny\n"
    assert text_with_side(merged, "theirs") == b"x\nb\n# B\nnew\nc\n# C\ny\n"


PREFIXES = ("# ", "## ", "- [ ] ", "  - ", "    - ")
"""The beginnings of lines, from the outermost to the innermost."""


class Line(NamedTuple):
    """A line of a drawn note. The merge doesn't see the `number`, which tells equal lines apart."""

    number: int
    prefix: str
    name: str
    is_reworded: bool = False

    @property
    def text(self) -> str:
        return self.prefix and self.prefix + self.name + " reworded" * self.is_reworded


def parents_of(index: int, texts: list[str]) -> list[int]:
    """Return the items that a line is under, or else its headings, by searching upwards."""

    def level(at: int) -> int:
        return max(n for n, prefix in enumerate(PREFIXES) if texts[at].startswith(prefix))

    chain = [index]
    for above in reversed(range(index)):
        if texts[above] and level(above) < level(chain[-1]):
            chain.append(above)
    return [parent for parent in chain[1:] if "#" not in texts[parent]] or chain[1:]


def new_lines(data: st.DataObject, numbers: Iterator[int], max_size: int) -> list[Line]:
    prefixes = data.draw(st.lists(st.sampled_from([*PREFIXES, ""]), max_size=max_size))
    return [Line(n, prefix, str(n)) for prefix, n in zip(prefixes, numbers, strict=False)]


def edited(data: st.DataObject, base: list[Line], numbers: Iterator[int]) -> list[Line]:
    """Reword lines, and add or delete some. To do both could look like another rewording."""
    reworded = data.draw(st.sets(st.sampled_from(base), max_size=2))
    side = [line._replace(is_reworded=line in reworded) for line in base]
    deletes = data.draw(st.booleans())
    for _ in range(2):
        at = data.draw(st.integers(1, len(side)))
        if deletes:
            del side[at : at + data.draw(st.integers(0, 3))]
        else:
            side[at:at] = new_lines(data, numbers, max_size=3)
    return side


def is_ambiguous(base: list[Line], side: list[Line]) -> bool:
    """Return whether the texts leave open which of several equal lines a side has kept."""
    kept = [line.text for line in side if line in base and line.text]
    readings = combinations([line.text for line in base if line.text], len(kept))
    return sum(list(reading) == kept for reading in readings) > 1


@pytest.mark.slow
@both_drivers
@given(data=st.data())
def test_a_new_line_is_under_the_parents_that_its_writer_gave_it(
    driver: Driver, data: st.DataObject
) -> None:
    """Law: When the drivers `sentences` and `words` resolve a conflict between lines, each new line
    stays under its heading.
    """
    numbers = count(100)
    base = [Line(0, "# ", "title")] + [
        line._replace(name=data.draw(st.sampled_from(["gym", line.name])))
        for line in new_lines(data, numbers, max_size=8)
    ]
    ours, theirs = edited(data, base, numbers), edited(data, base, numbers)
    notes = ["".join(f"{line.text}/" for line in lines) for lines in (base, ours, theirs)]
    if merge_note(*notes, driver="text") is not None:
        return
    merged = merge_note(*notes, driver=driver)
    if merged is None or is_ambiguous(base, ours) or is_ambiguous(base, theirs):
        return
    result = merged.replace(" reworded", "").split("/")
    old = {line.number for line in base}
    for side, other in ((ours, theirs), (theirs, ours)):
        texts = [line.text.removesuffix(" reworded") for line in side]
        deleted = old - {line.number for line in other}
        for index, line in enumerate(side):
            if line.text and line.number not in old:
                written = parents_of(index, texts)
                found = parents_of(result.index(line.text), result)
                assert [result[at] for at in found[:1]] == [texts[at] for at in written[:1]]
                assert deleted.isdisjoint(side[at].number for at in written)


def test_words_follow_an_item_that_was_reworded_beside_a_new_one() -> None:
    notes = "- buy milk/", "- buy milk today/", "- jam/- get milk/  - low fat/"
    assert merge_note(*notes, driver="words") == "- jam/- get milk today/  - low fat/"


def test_words_keep_a_new_heading_apart_from_the_one_that_both_sides_extended() -> None:
    notes = "# A/## b/", "# A now/# C/## b now/## d/", "# A now/# E/## f/## b now/"
    assert merge_note(*notes, driver="words") is None


@pytest.mark.parametrize(
    ("notes", "result"),
    [
        (("# Shop/tea", "# Shop/tea/eggs", "# Shop/tea/# Work"), "# Shop/tea/eggs/# Work"),
        (("# Shop/tea", "# Shop/tea/eggs", "# Market/tea"), "# Market/tea/eggs"),
        (("# Shop/tea", "# Shop/eggs/tea", "tea"), None),
        (("- tea/- milk", "- tea/- milk/  - low fat", "- tea"), None),
    ],
)
def test_a_new_line_keeps_its_heading_or_item_or_conflicts(
    notes: tuple[str, str, str], result: str | None
) -> None:
    assert merge_note(*notes) == result
