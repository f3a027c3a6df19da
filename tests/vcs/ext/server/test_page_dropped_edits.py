"""The pages refuse a side that would drop undisputed edits, until you have seen them and insist."""

from pathlib import Path
from typing import Any

import pytest

from support.browsers import expect
from support.conflict_pages import diverged, owners_page
from support.people import files_in
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.needs("chromium")

# She numbers the tasks anew, and he changes one of them.
BASE = b"id,task,minutes\n0,lint,4\n1,test,5\n2,ship,8\n"
HERS = b"id,task,minutes\n0,sign,2\n1,lint,4\n2,test,5\n3,ship,8\n"
HIS = BASE.replace(b"test,5", b"test,60")


def renumbered(folder: Path, command: str) -> Terminal:
    ada = diverged(folder, [{"a.csv": table} for table in (BASE, HERS, HIS)])
    ada.run(*command.split(), check=False)
    return ada


def insist(page: Any, ada: Terminal, button: Any, *, advice: str) -> None:
    before = files_in(ada.folder)
    button.click()
    refusal = page.locator(".said.refused:not(:empty):visible")
    expect(refusal).to_contain_text("would drop the other side's unrelated edits: ")
    expect(refusal).to_contain_text(advice)
    expect(refusal).not_to_contain_text("force")
    assert files_in(ada.folder) == before
    refusal.get_by_role("button", name="Drop these edits").click()
    expect(page.locator(".conflict")).to_have_count(0)


@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_you_can_insist_on_a_side(browser: Any, tmp_path: Path, command: str) -> None:
    ada = renumbered(tmp_path, command)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        yours = page.locator(".side", has_text="Yours").get_by_role("button")
        insist(page, ada, yours, advice="To keep them, choose “Merge again”")
    assert files_in(ada.folder)["a.csv"] == HERS
    assert ada.run("status", "--short").out == ""


def test_you_can_insist_in_the_editor(browser: Any, tmp_path: Path) -> None:
    ada = renumbered(tmp_path, "watch --once")
    with owners_page(browser, ada) as page:
        page.evaluate("location.hash = '#/edit/a.csv'")
        ours = page.locator(".side").first.get_by_role("button")
        insist(page, ada, ours, advice="To keep them, choose “More choices”")
    assert files_in(ada.folder)["a.csv"] == HERS


def test_you_can_insist_on_a_side_of_a_whole_file(browser: Any, tmp_path: Path) -> None:
    def table(first: bytes, last: bytes) -> dict[str, bytes]:
        between = b"".join(b"%d,job %d,1\n" % (n, n) for n in range(10, 20))
        return {"a.csv": first + between + b"20,rest,%b\n" % last}

    ours = table(HERS, b"2")
    ada = diverged(tmp_path, [table(BASE, b"1"), ours, table(HIS, b"3")], other="Ben")
    ada.run("watch", "--once", check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        yours = page.get_by_role("button", name="Keep in the whole file").first
        insist(page, ada, yours, advice="To keep them, ")
    assert ours.items() <= files_in(ada.folder).items()


def test_without_a_key_the_refusal_points_to_the_form(browser: Any, tmp_path: Path) -> None:
    # Two equal keys make the documents merge by lines.
    texts = (b'{"x": 0, "x": 0, "a": %d, "b": %d}\n' % each for each in ((1, 1), (2, 1), (3, 4)))
    base, ours, theirs = ({"a.json": text} for text in texts)
    ada = diverged(tmp_path, [base, ours, theirs])
    ada.run("pull", check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        yours = page.locator(".side", has_text="Yours").get_by_role("button")
        insist(page, ada, yours, advice="To keep them, choose “Edit the lines”")
    assert ours.items() <= files_in(ada.folder).items()
