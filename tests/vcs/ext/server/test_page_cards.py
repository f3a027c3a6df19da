"""A card on the page of conflicts says what is at stake, and each button does what it says."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import expect

from support.conflict_pages import diverged, owners_page, submit, type_into
from support.people import files_in
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.needs("chromium")


def choose(card: Any, side: str, label: str = "Keep this") -> None:
    choice = card.locator(".sides > div", has_text=side)
    choice.get_by_role("button", name=label, exact=True).click()


def test_undo_reopens_only_the_last_choice_of_a_merge(browser: Any, tmp_path: Path) -> None:
    base, ours, theirs = (
        {"a.json": b'{"n": %d}\n' % n, "b.txt": b"%d\n" % n, "c.txt": b"%d\n" % n}
        for n in (4, 5, 6)
    )
    ada = diverged(tmp_path, [base, ours, theirs | {"new.txt": b"his\n"}])
    ben = Terminal(tmp_path / "ben")
    ben.run("rm", "b.txt")
    ben.run("commit", "-m", "Delete")
    ada.run("pull", check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        cards = page.locator(".conflict")
        type_into(cards.first, value="7")
        submit(cards.first)
        expect(cards).to_have_count(2)
        cards.get_by_role("button", name="Delete").click()
        expect(cards).to_have_count(1)
        before = files_in(ada.folder)
        choose(cards, "Yours")
        expect(page.locator(".said")).to_contain_text("committed. pyvcs undo undoes that")
        after = files_in(ada.folder)
        ada.run("undo")
        assert files_in(ada.folder) == before
        ada.run("redo")
        assert (files_in(ada.folder), ada.run("status", "--short").out) == (after, "")
        ada.run("undo")
        page.reload()
        choose(cards, "Incoming")
        expect(page.locator(".said")).to_contain_text("committed")
    assert files_in(ada.folder) == {"a.json": b'{"n": 7}\n', "c.txt": b"6\n", "new.txt": b"his\n"}
    assert ada.run("status", "--short").out == ""
