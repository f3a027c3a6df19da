"""In a note, an underlined heading keeps its new lines as one with `#` does."""

import pytest

from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.file.merged_file import MergedFile
from pyvcs.merge.json.value_rules import FileRules

each_heading = pytest.mark.parametrize("heading", ["## {}\n", "{}\n----\n", "{}\n====\n"])
each_driver = pytest.mark.parametrize("driver", ["sentences", "words"])


def merge(driver, *notes: str) -> MergedFile:
    base, ours, theirs = (note.encode() for note in notes)
    rules = FileRules(driver=driver)
    return merge_versions(b"n.md", base=base, ours=ours, theirs=theirs, rules=rules)


@each_driver
@each_heading
def test_a_new_line_in_a_deleted_section_is_a_conflict(driver: str, heading: str) -> None:
    shop, work = heading.format("Shop") + "- milk\n", heading.format("Work") + "- mail\n"
    assert not merge(driver, f"{shop}\n{work}", shop, f"{shop}\n{work}- call\n").is_clean


@each_driver
@each_heading
def test_a_new_line_comes_before_a_new_section(driver: str, heading: str) -> None:
    shop, art = heading.format("Shop") + "- milk\n", heading.format("Art") + "- draw\n"
    merged = merge(driver, shop, shop + art, shop + "eggs, too\n")
    assert (merged.is_clean, merged.content.decode()) == (True, f"{shop}eggs, too\n{art}")


@pytest.mark.parametrize("note", ["---\ntitle: a\n{}---\n{}", "- milk\n{}---\n{}"])
def test_front_matter_and_a_rule_below_an_item_make_no_heading(note: str) -> None:
    last = "tags: b\n" if "title" in note else "- tea\n"
    base, ours = note.format(last, "Text\n"), note.format("", "Text!\n")
    merged = merge("sentences", base, ours, note.format(last, "Text\nMore\n"))
    assert (merged.is_clean, merged.content.decode()) == (True, note.format("", "Text!\nMore\n"))
