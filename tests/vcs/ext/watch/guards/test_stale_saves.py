"""Which saves look as if the editor had not loaded what arrived."""

from __future__ import annotations

import pytest

from pyvcs.ext.watch.guards.stale_saves import Edit, count_lines, is_stale

PARAGRAPH = "We leave on Monday, and take the night train to Rome."


def is_stale_after(old: str, arrived: str, saved: str) -> bool:
    before, between, after = map(count_lines, (old, arrived, saved))
    return is_stale(arrival=Edit(before, between), save=Edit(between, after))


@pytest.mark.parametrize(
    ("old", "arrived", "saved"),
    [
        ("milk", "milk\neggs", "milk\nbread"),
        ("- [ ] bike\ntea", "- [x] bike\ntea", "- [ ] bike\ncoffee"),
        ("[ ] bike\n[ ] tea", "[x] bike\n[ ] tea", "[ ] bike\n[x] tea"),
        ("Come", "Come!", "Come\nsoon"),
        (PARAGRAPH, f"{PARAGRAPH} Ben pays.", PARAGRAPH.replace("Monday", "Friday")),
        ("tea", "tea\nbuy eggs", "tea\nbuy bread"),
        ("tea", "tea\n- [ ] pay the gas bill", "tea\n- [ ] pay the phone bill"),
        ("", "Written on the train", "A quiet day at the desk"),
    ],
)
def test_a_save_of_the_old_version_is_stale(old: str, arrived: str, saved: str) -> None:
    assert is_stale_after(old, arrived, saved)


@pytest.mark.parametrize(
    ("old", "arrived", "saved"),
    [
        ("milk", "milk\neggs", "milk\neggs\nbread"),
        ("milk", "milk\neggs", "eggs\nmilk"),
        ("milk", "milk\neggs", "milk\nEggs, a dozen brown ones"),
        ("milk", "milk\neggs\ntea", "milk\ntea"),
        ("milk", "milk\nmeet at 5", "milk\nmeet at 6:30"),
        ("milk", f"milk\n{PARAGRAPH}", "milk\n" + PARAGRAPH.replace("Monday", "Friday")),
        ("milk", "milk\n\n---", "milk"),
        (PARAGRAPH, f"{PARAGRAPH} Ben pays.", f"{PARAGRAPH} Ada pays."),
        ("", "Buy milk. Call Ann.", "Buy milk. Call Ben."),
        ("Buy milk. Call Ann.", "Buy bread. Call Ann.", "Buy bread. Call Ben."),
    ],
)
def test_a_save_that_keeps_or_edits_what_arrived_is_not(old: str, arrived: str, saved: str) -> None:
    assert not is_stale_after(old, arrived, saved)
