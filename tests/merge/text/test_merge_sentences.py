"""The driver `sentences`. In the examples, a slash stands for a line break."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge.json.value_rules import Driver
from support.file_merges import merge_note


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("end", ["/", ""])
@pytest.mark.parametrize(
    "notes",
    [
        ("Tea? Pie.", "Milk? Pie.", "Tea? Jam.", "Milk? Jam."),
        ("晴れ。寒い。", "雨。寒い。", "晴れ。暑い。", "雨。暑い。"),
        ("Tea.", "Tea. Pie.", "Tea. Jam.", "Tea. Jam. Pie."),
        ("Tea.", "Pie. Tea.", "Jam. Tea.", "Jam. Pie. Tea."),
        ("Log/a: 1", "Log/a: 2/b: 1", "Log/a: 1/c: 1", "Log/a: 2/b: 1/c: 1"),
        ("Ann: a/Ann: b", "Ann: c/Ann: b", "Ann: a/Ann: d", "Ann: c/Ann: d"),
        ("Log", "Log/9:30 tea", "Log/9:45 pie", "Log/9:30 tea/9:45 pie"),
        ("Log", "Log/# May/tea", "Log/# May/team", "Log/# May/tea/team"),
        ("[ ] a/[ ] b", "[x] a/[x] b", "[x] a/[ ] b/[ ] c", "[x] a/[x] b/[ ] c"),
    ],
)
def test_edits_of_different_sentences_merge(notes: tuple[str, ...], end: str, newline: str) -> None:
    *versions, expected = (note + end for note in notes)
    assert merge_note(*versions, newline=newline) == expected


@pytest.mark.parametrize(
    "notes",
    [
        ("1,000 euro", "2,000 euro", "1,500 euro"),
        ("On 3 May.", "On 10 May.", "On 3 June."),
        ("Am 13. Mai", "Am 14. Mai", "Am 13. Juni"),
        ("At 9 a.m. Friday", "At 11 a.m. Friday", "At 9 a.m. Monday"),
        ("Daily max. $50", "Weekly max. $50", "Daily max. $20"),
        ("On Dec. 3", "On Nov. 3", "On Dec. 9"),
        ("- [ ] buy milk", "- [x] buy milk", "- [ ] book flight"),
        ("1. [ ] Now! Buy milk", "1. [x] Now! Buy milk", "1. [ ] Now! Book flight"),
        ("Buy milk.", "Buy milk. Done.", "Book flight."),
        ("Tea.", "Tea. Pie", "Tea. Jam"),
        ("Buy milk.", "Done. Buy milk.", "Book flight."),
    ],
)
def test_two_changes_of_one_sentence_conflict(notes: tuple[str, ...]) -> None:
    assert merge_note(*notes) is None


@pytest.mark.parametrize("base", ["", "# Monday/"])
@pytest.mark.parametrize(
    ("ours", "theirs"),
    [
        ("due: May", "due: June"),
        ("due=1", "due=2"),
        ("7 hours/## Food", "8 hours/## Food"),
        ("due = 1", "due = 2"),
        ("**Mood:** 3", "**Mood:** 4"),
        ("| run | 5 |", "| run | |"),
        ("- [x] run", "- [ ] run"),
        ("- [x] run 5 km", "- [ ] run"),
        ("## Sleep/7 hours/## Food", "## Sleep/8 hours/## Food"),
    ],
)
def test_two_versions_of_a_new_line_conflict(base: str, ours: str, theirs: str) -> None:
    assert merge_note(base, f"# Monday/{ours}/", f"# Monday/{theirs}/") is None


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("ours", ["- tent/- stove/# Route/", "- tent/# Route/"])
def test_a_new_paragraph_never_loses_its_blank_line(ours: str, newline: str) -> None:
    theirs = "- tent//Pack early.//# Route/"
    assert merge_note("- tent//# Route/", ours, theirs, newline=newline) is None


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("rest", ["", "# Route/"])
@pytest.mark.parametrize("line", ["- stove", "Go by bus."])
def test_no_line_takes_the_blank_line_of_a_paragraph(line: str, rest: str, newline: str) -> None:
    notes = (f"# Trip//{added}{rest}" for added in ("", f"{line}/", "Pack early./"))
    assert merge_note(*notes, newline=newline) is None


@pytest.mark.parametrize("mark", ["-", "*", "1.", "- [x]", "##"])
def test_new_items_and_headings_need_no_blank_line(mark: str) -> None:
    assert merge_note("A//", f"A//{mark} b/", f"A//{mark} c/") == f"A//{mark} b/{mark} c/"


def test_an_edited_paragraph_may_get_a_new_first_line() -> None:
    assert merge_note("A//c/", "A//C/", "A//b/c/") == "A//b/C/"


def test_a_new_paragraph_may_follow_a_deleted_one() -> None:
    assert merge_note("A//B//C/", "A//C/", "A//B//New//C/") == "A//New//C/"


@pytest.mark.parametrize("theirs", ["Soup//leeks/cream/", "Serves 4/Soup//leeks/"])
@pytest.mark.parametrize("ours", ["Letter/Dear all/", "Letter//Dear all/"])
def test_a_new_line_does_not_enter_a_rewritten_note(ours: str, theirs: str) -> None:
    assert merge_note("Soup//leeks/", ours, theirs) is None


@pytest.mark.parametrize("fence", ["---", "+++", "```", "* * *"])
def test_a_note_that_keeps_only_markup_is_rewritten(fence: str) -> None:
    base = f"{fence}/d: 1/{fence}/Old one./"
    assert merge_note(base, f"{fence}/d: 2/{fence}/New thing./", f"{base}More./") is None


def test_a_note_that_keeps_a_sentence_is_not_rewritten() -> None:
    assert merge_note("Tea. Pie./", "Tea. Jam./", "Tea. Pie./Eggs/") == "Tea. Jam./Eggs/"


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("base", ["", "- tea/"])
def test_no_line_goes_above_new_front_matter(base: str, newline: str) -> None:
    assert merge_note(base, f"---/due: May/---/{base}", f"- jam/{base}", newline=newline) is None


def test_new_front_matter_merges_with_an_edit_of_the_first_line() -> None:
    assert merge_note("a/b/", "---/n: 1/---/a/b/", "A/b/") == "---/n: 1/---/A/b/"


def test_entries_that_share_a_line_are_not_mixed() -> None:
    assert merge_note("Log/", "Log/# Mon/- gym/- read/", "Log/# Tue/- gym/- cook/") is None


def test_a_tick_with_a_remark_does_not_reach_another_task() -> None:
    notes = "- [ ] buy milk/", "- [x] buy milk today/", "- [ ] sell milk/"
    assert merge_note(*notes, driver="words") is None


@pytest.mark.parametrize("driver", ["sentences", "words"])
@pytest.mark.parametrize(
    ("ours", "theirs", "expected"),
    [
        ("[ ] A/[ ] B/", "[ ] a/[ ] new/[ ] b/", "[ ] A/[ ] new/[ ] B/"),
        ("", "[ ] a/[ ] new/[ ] b/", "[ ] new/"),
        ("[x] a/[ ] /[ ] b/", "[ ] a/[x] b/[ ] /", "[x] a/[ ] /[x] b/[ ] /"),
    ],
)
def test_a_new_task_fits_between_changed_ones(
    driver: Driver, ours: str, theirs: str, expected: str
) -> None:
    notes = (f"Tasks/{tasks}" for tasks in ("[ ] a/[ ] b/", ours, theirs))
    assert merge_note(*notes, driver=driver) == f"Tasks/{expected}"


EDITS = ("- [ ] task {0}/", "- [x] task {0}/", "", "- [ ] task {0}/- [ ] new {0}/")


@pytest.mark.slow
@pytest.mark.parametrize("driver", ["sentences", "words"])
@given(st.lists(st.tuples(st.sampled_from(EDITS), st.booleans()), max_size=8))
def test_edits_of_different_tasks_merge(driver: Driver, edits: list[tuple[str, bool]]) -> None:
    base = ours = theirs = expected = ""
    for number, (edit, is_ours) in enumerate(edits):
        old, new = EDITS[0].format(number), edit.format(number)
        base += old
        ours += new if is_ours else old
        theirs += old if is_ours else new
        expected += new
    assert merge_note(base, ours, theirs, driver=driver) == expected


@pytest.mark.slow
@given(st.lists(st.sampled_from(["A. ", "B.", "c ", "/", "/- [ ] "]), max_size=10), st.data())
def test_no_insertion_is_lost_or_repeated(pieces: list[str], data: st.DataObject) -> None:
    def edit(word: str) -> str:
        start = data.draw(st.integers(0, len(pieces)))
        end = start + data.draw(st.integers(0, 2))
        ending = data.draw(st.sampled_from(["", ". ", "/"]))
        return "".join([*pieces[:start], word, ending, *pieces[end:]])

    merged = merge_note("".join(pieces), edit("X"), edit("Y"))
    assert merged is None or merged.count("X") == merged.count("Y") == 1
