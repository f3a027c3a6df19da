"""The page of conflicts in a real browser: what it says and offers, and what you can type."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import expect

from pyvcs.replica import Replica
from pyvcs.sync.peer.push_rules import READ_ONLY
from support.browsers import Person
from support.people import files_in
from support.replication.servers import new_token, serving
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.needs("chromium")

LARGE = "12345678901234567890.10"


def shop(port: str, title: str, day: str, tea: str) -> dict[str, bytes]:
    """Return files as Windows writes them, with a byte order mark and CRLF."""
    texts = {
        "app.json": f'{{\n  "port": {port},\n  "id": {LARGE},\n  "title": "{title}"\n}}\n',
        "plan.txt": f"Open on {day}\nBring keys\n",
        "prices.csv": f'name;price;stock;note\n"<b>Tea";{tea}\n"Soup";4;1;\n',
    }
    return {path: text.replace("\n", "\r\n").encode("utf-8-sig") for path, text in texts.items()}


SHOPS = (
    shop("null", "Shop", "Monday", "2;10;"),
    shop("8080", "Kiosk", "Tuesday", "3;10;"),
    shop('"8080"', "", "Friday", "2;7;"),
)


def diverged(folder: Path, versions: Sequence[Mapping[str, bytes]]) -> Terminal:
    """Given base, ours and theirs, return a clone with ours, whose origin has theirs."""
    base, ours, theirs = versions
    ben, ada = Terminal.init(folder / "ben"), Terminal(folder / "ada")
    ben.commit("Start", base)
    ada.run("clone", "../ben", ".")
    ben.commit("His change", theirs)
    ada.commit("Her change", ours)
    return ada


@contextmanager
def owners_page(browser: Any, terminal: Terminal) -> Iterator[Any]:
    with Replica.open(terminal.folder) as replica, serving(replica, owner_token="secret") as url:
        owner = Person(browser, url, "secret")
        with closing(owner.context):
            yield owner.page
        assert owner.errors == []


def type_into(card: Any, **fields: str) -> None:
    if not card.locator("form").is_visible():
        card.locator("summary").click()
    for label, text in fields.items():
        card.get_by_label(label).fill(text)


def submit(card: Any) -> None:
    card.get_by_role("button", name="Resolve with this").click()


@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_you_resolve_values_lines_and_a_row_with_your_own(
    browser: Any, tmp_path: Path, command: str
) -> None:
    ada = diverged(tmp_path, SHOPS)
    ada.run(*command.split(), check=False)
    before = files_in(ada.folder)
    with owners_page(browser, ada) as page:
        expect(page.locator("#waiting")).to_contain_text("4")
        page.locator("#waiting a").click()
        port, title, plan, row = (
            page.locator(".conflict", has_text=name) for name in ("/port", "/title", ".txt", ".csv")
        )
        expect(port.locator(".whose")).to_contain_text(["Yours", "Incoming", "Before"])
        expect(port.locator(".disputed")).to_have_text(["8080", '"8080"', "null"])
        expect(port.locator(".origin a")).to_have_text(["Her change", "His change"])
        expect(title.locator(".side .disputed")).to_have_text(['"Kiosk"', '""'])
        expect(row.locator("thead th")).to_have_text(["name", "price", "stock", "note"])
        expect(row.locator("td mark")).to_have_text(["3", "7"])
        expect(row.locator("tbody td").first).to_have_text("<b>Tea")

        type_into(port, value="80,5")
        expect(port.get_by_role("button", name="as it is now")).to_have_count(0)
        submit(port)
        expect(port.get_by_role("alert")).to_contain_text("not a valid value")
        assert files_in(ada.folder) == before

        type_into(port, value=LARGE)
        type_into(title, text='The "Pier"')
        type_into(plan, lines="Open on Sunday\nat noon")
        type_into(row, stock="7", note='hot; "new"')
        for card in (port, title, plan, row):
            submit(card)
            expect(card).to_have_count(0)
        expect(page.locator(".said")).to_contain_text("Your choice is committed")
        expect(page.locator("#waiting")).to_be_empty()
        page.get_by_role("link", name="plan.txt", exact=True).click()
        expect(page.get_by_role("link", name="Edit")).to_be_visible()
    expected = shop(LARGE, r"The \"Pier\"", "Sunday\nat noon", '3;7;"hot; ""new"""')
    assert expected.items() <= files_in(ada.folder).items()
    assert ada.run("status", "--short").out == ""


def test_a_reader_sees_the_sides_but_cannot_resolve(browser: Any, tmp_path: Path) -> None:
    ada = diverged(tmp_path, SHOPS)
    ada.run("watch", "--once", check=False)
    with Replica.open(ada.folder) as replica, serving(replica) as url:
        reader = Person(browser, url, new_token(replica, "guest", READ_ONLY))
        reader.go("#/conflicts")
        main = reader.page.locator("main")
        expect(main.locator(".conflict")).to_have_count(4)
        expect(main.locator("button, summary, input, textarea")).to_have_count(0)
        expect(main).not_to_contain_text("Yours")
        reader.context.close()


@pytest.mark.parametrize("command", ["merge", "rebase", "cherry-pick"])
def test_a_stopped_command_offers_only_what_works(
    browser: Any, tmp_path: Path, command: str
) -> None:
    def files(word: bytes) -> dict[str, bytes]:
        return dict.fromkeys(("a.txt", "b.txt"), word + b"\n")

    ada = Terminal.init(tmp_path)
    ada.commit("base", {**files(b"dock"), "other.txt": "old\n"})
    ada.run("switch", "-c", "topic")
    ada.commit("theirs", files(b"quay"))
    ada.run("switch", "main")
    ada.commit("ours", files(b"pier"))
    ada.run(command, "topic", check=False)
    ada.write("other.txt", "With this edit, even a merge needs --continue.\n")
    ada.write("b.txt", ada.read("b.txt").replace("pier", "half done"))
    with owners_page(browser, ada) as page:
        for view in ("#/edit/a.txt", "#/tree/a.txt?rev=topic"):
            page.goto(page.url.partition("#")[0] + view)
            expect(page.locator(".source")).to_have_text("quay" if "topic" in view else "pier")
            expect(page.locator(".tabs a")).to_have_text(["View", "Blame", "History"])
            expect(page.get_by_role("button", name="Restore")).to_have_count(0)
        page.get_by_role("link", name="Conflicts").click()
        cards, progress = page.locator(".conflict"), page.locator(".progress")
        expect(progress).to_contain_text("2 conflicts left. After your last choice, run")
        expect(cards.first.get_by_role("button", name="as it is now")).to_have_count(0)
        expect(cards.last.locator("button")).to_have_count(0)
        cards.first.locator(".side", has_text="Yours").get_by_role("button").click()
        expect(progress).to_contain_text("1 conflict left")

        ada.write("b.txt", "by hand\n")
        page.evaluate("dispatchEvent(new Event('focus'))")
        expect(cards.locator("button")).to_have_text(["Resolve as it is now"])
        cards.get_by_role("button").click()
        expect(progress).to_contain_text("no conflicts left")
        expect(page.locator("body")).not_to_contain_text("committed")
        assert ada.type_line(progress.locator("code").inner_text()).code == 0
    assert [ada.run("cat", f"main:{path}").out for path in files(b"")] == ["pier\n", "by hand\n"]


@pytest.mark.parametrize("is_edited", [False, True])
def test_choosing_a_file_over_a_folder_finishes_the_merge_unless_you_have_edited_it(
    browser: Any, tmp_path: Path, is_edited: bool
) -> None:
    folder = {"plan/monday": b"soup\n", "plan/friday": b"soup\n", "plan/empty": b""}
    ada = diverged(tmp_path, [{"a": b""}, {"plan": b"rest\n"}, folder])
    ada.run("pull", check=False)
    if is_edited:
        ada.write("plan/monday", "stew\n")
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        page.locator(".side", has_text="Yours").get_by_role("button").click()
        expect(page.locator(".said")).to_contain_text("in your files" if is_edited else "committed")
    assert bool(ada.run("status", "--short").out) == is_edited
