"""The page of conflicts in a real browser: what it says and offers, and what you can type."""

import json
import subprocess
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import pytest

from pyvcs.replica import Replica
from pyvcs.sync.peer.push_rules import ALL_RIGHTS, READ_ONLY, Rights
from support.browsers import Person, expect
from support.conflict_pages import diverged, owners_page, submit, type_into
from support.people import files_in
from support.processes import STOPPABLE_PYVCS, ask_to_stop
from support.replication.servers import new_token, serving
from support.terminals.terminal import Terminal
from support.waiting import wait_until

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
    shop('"8080"', "", "Friday", "5;7;"),
)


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
        expect(row.locator("> .table thead th")).to_have_text(["name", "price", "stock", "note"])
        expect(row.locator("td mark")).to_have_text(["3", "5"])
        expect(row.get_by_text("5", exact=True)).to_have_count(1)
        expect(row.locator("tbody td").first).to_have_text("<b>Tea")

        type_into(port, value="80,5")
        expect(port.get_by_role("button", name="as it is now")).to_have_count(0)
        submit(port)
        expect(port.get_by_role("alert")).to_contain_text("not a valid value")
        assert files_in(ada.folder) == before

        type_into(port, value=LARGE)
        type_into(title, text='The "Pier"')
        type_into(plan, lines="Open on Sunday\nat noon")
        type_into(row)
        expect(row.locator("label mark").first).to_have_text("price")
        expect(row.get_by_label("price")).to_be_focused()
        type_into(row, stock="7", note='hot; "new"')
        for card in (port, title, plan, row):
            submit(card)
            expect(card).to_have_count(0)
        expect(page.locator(".said")).to_contain_text("Your choice is committed")
        expect(page.locator(".said")).to_contain_text("not sent yet: pyvcs push sends it")
        expect(page.locator("#waiting")).to_be_empty()
        page.get_by_role("link", name="plan.txt", exact=True).click()
        expect(page.get_by_role("link", name="Edit")).to_be_visible()
    expected = shop(LARGE, r"The \"Pier\"", "Sunday\nat noon", '3;7;"hot; ""new"""')
    assert expected.items() <= files_in(ada.folder).items()
    assert ada.run("status", "--short").out == ""
    ada.run("push")


def test_a_side_names_the_cells_that_it_drops_and_your_own_row_keeps_them(
    browser: Any, tmp_path: Path
) -> None:
    def table(row: bytes, capital: bytes = b"Vella") -> dict[str, bytes]:
        return {"a.csv": b"code,area,capital,people\nAD,468,%s,77\nBO,%s\n" % (capital, row)}

    doubtful = table(b"2,Vella,11", b"Encamp")  # A capital has passed to another row.
    ada = diverged(tmp_path, [table(b"1,Sucre,11"), doubtful, table(b"1,Oruro,12")])
    ada.run("pull", check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        card = page.locator(".conflict")
        advice = ". To keep it, first click “Merge again”"
        expect(card.locator(".drops")).to_contain_text(["people" + advice, "area" + advice])
        expect(page.get_by_role("button", name="Merge again")).to_be_visible()
        type_into(card)
        expect(card.get_by_label("capital")).to_be_focused()
        type_into(card, capital="Tarija")
        submit(card)
        expect(card).to_have_count(0)
    assert table(b"2,Tarija,12", b"Encamp").items() <= files_in(ada.folder).items()


def test_a_column_and_a_row_have_their_own_cards_with_whole_rows(
    browser: Any, tmp_path: Path
) -> None:
    tables = (
        b"item,amount,unit,bin\nflour,400,g,A\nsalt,5,g,B\n",
        b"item,amount,unit\nflour,500,g\nsalt,5,g\n",
        b"item,amount,unit,bin\nflour,0.6,kg,A\nsalt,5,g,B\nrye,2,kg,C\n",
    )
    ada = diverged(tmp_path, [{"a.csv": table} for table in tables])
    ada.run("watch", "--once", check=False)
    ada.commit("Later", {"a.csv": ada.read("a.csv").replace(",A", ",Z")})
    with owners_page(browser, ada) as page:
        page.goto(page.url.partition("#")[0] + "#/conflicts")
        cards = page.locator(".conflict")
        expect(cards.filter(has_text="removed 'bin'")).to_have_count(1)
        row = cards.filter(has_text="the same row").get_by_role("row").filter(has_text="500")
        expect(row.first.get_by_role("cell")).to_have_text(["flour", "500", "kg", "Z"])


@pytest.mark.parametrize(
    "setting",
    ["", "remote remove origin", "config sync.push false"],
    ids=lambda each: each or "served",
)
def test_nobody_is_told_to_push_who_cannot(browser: Any, tmp_path: Path, setting: str) -> None:
    ada = diverged(tmp_path, SHOPS)
    ada.run("watch", "--once", check=False)
    if setting:
        ada.run(*setting.split())
    with (owners_page if setting else visitors_page)(browser, ada) as page:
        page.evaluate("location.hash = '#/conflicts'")
        page.get_by_text("Keep this").first.click()
        expect(page.locator(".said")).to_contain_text("Your choice is committed")
        expect(page.locator(".said")).not_to_contain_text("not sent")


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


def wide_table(fee: int, stock: int, *, has_shelf: bool = False) -> bytes:
    """Return 25 columns. The fee and the stock are those of the rows 1.2 and 1.7.

    The fees come first and look like ids, so only a declared key identifies a row with a new fee.
    """
    fillers = [f"property{n}" for n in range(21)]
    rows = [["fee", "name", "sku", *fillers, "stock", "shelf"]]
    for n in range(10):
        first, last = (fee, stock) if n in (2, 7) else (20 + n, 70)
        shelf = "top" if n < 5 else ""  # A column that is filled in most rows would be one note.
        rows.append([str(first), f"Item {n % 9}", f"1.{n}", *fillers, str(last), shelf])
    return "".join(",".join(row if has_shelf else row[:-1]) + "\n" for row in rows).encode()


def records(fee: int, stock: int) -> bytes:
    """Return records without a string, so that only a declared key identifies them."""
    others = [{"sku": 100 + n, "fee": n, "stock": n} for n in (3, 4)]
    return json.dumps([{"sku": 102, "fee": fee, "stock": stock}, *others], indent=1).encode()


STOCK_FILES: dict[str, Callable[[int, int], bytes]] = {"a.csv": wide_table, "a.json": records}


def fee_against_stock(folder: Path, path: str, command: str) -> Terminal:
    """Return a clone in which a command has met our new fee and their new stock."""
    numbers = (12, 40), (14, 40), (12, 35)
    ada = diverged(folder, [{path: STOCK_FILES[path](*each)} for each in numbers])
    ada.run(*command.split(), check=False)
    return ada


@contextmanager
def visitors_page(browser: Any, terminal: Terminal, rights: Rights = ALL_RIGHTS) -> Iterator[Any]:
    with Replica.open(terminal.folder) as replica, serving(replica) as url:
        visitor = Person(browser, url, new_token(replica, "guest", rights))
        with closing(visitor.context):
            yield visitor.page
        assert visitor.errors == []


def keep_both(page: Any, path: str, *, key: str | None) -> None:
    if path == "a.csv":
        page.locator(".identity", has_text=f"rows by {key}").get_by_text("Merge again").click()
        return
    suggestion = page.locator(".suggestion").first
    if key:
        suggestion.get_by_label(f"Always match records by {key}").check()
    suggestion.get_by_role("button", name="Keep both changes").click()


@pytest.mark.parametrize(("path", "key"), [("a.csv", "sku"), ("a.json", "sku"), ("a.json", None)])
@pytest.mark.parametrize(
    ("command", "opened"),
    [("pull", owners_page), ("watch --once", owners_page), ("watch --once", visitors_page)],
)
def test_you_keep_both_changes_and_are_asked_again_unless_you_declare_the_key(
    browser: Any, tmp_path: Path, command: str, opened: Any, path: str, key: str | None
) -> None:
    content = STOCK_FILES[path]
    ada = fee_against_stock(tmp_path, path, command)
    with opened(browser, ada) as page:
        page.locator("#waiting a").click()
        keep_both(page, path, key=key)
        expect(page.locator(".said")).to_contain_text("Your choice is committed")
        expect(page.locator(".conflict")).to_have_count(0)
    if opened is visitors_page:  # A server leaves the working tree alone.
        ada.run("watch", "--once")
    assert files_in(ada.folder)[path] == content(14, 35)
    assert ada.run("status", "--short").out == ""

    cleo = Terminal(tmp_path / "cleo")
    cleo.run("clone", "../ada", ".")
    ada.commit("Raise the fee", {path: content(16, 35)})
    cleo.commit("Sell some", {path: content(14, 30)})
    assert cleo.run("pull", check=False).code == (0 if key else 1)
    if key:
        assert 'identity = "sku"' in cleo.read(".pyvcs.toml")
        assert files_in(cleo.folder)[path] == content(16, 30)


@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_a_key_that_would_be_refused_is_not_offered(
    browser: Any, tmp_path: Path, command: str
) -> None:
    tables = wide_table(12, 40), wide_table(14, 40), wide_table(12, 35)
    # The last key is repeated.
    more = b"".join(b"%d,Item,2.%d\n" % (50 + row, n) for row, n in enumerate((*range(20), 0)))
    ada = diverged(tmp_path, [{"a.csv": table + more} for table in tables])
    ada.run(*command.split(), check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        expect(page.locator(".conflict")).to_have_count(2)
        expect(page.get_by_text("Always match")).to_have_count(0)


@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_a_key_merges_the_rows_beside_a_true_conflict(
    browser: Any, tmp_path: Path, command: str
) -> None:
    theirs = wide_table(12, 35).replace(b"\n12,", b"\n13,", 1)
    versions = wide_table(12, 40), wide_table(14, 40), theirs
    ada = diverged(tmp_path, [{"a.csv": content} for content in versions])
    ada.run(*command.split(), check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        expect(page.locator(".conflict")).to_have_count(2)
        page.get_by_role("button", name="Merge again").click()
        expect(page.locator(".conflict")).to_have_count(1)
        expect(page.get_by_text("Always match")).to_have_count(0)
        page.locator(".side", has_text="Yours").get_by_role("button", name="Keep this").click()
        expect(page.locator(".conflict")).to_have_count(0)
        expect(page.locator(".said")).to_contain_text("Your choice is committed")
    assert files_in(ada.folder)["a.csv"] == wide_table(14, 35)
    assert ada.run("status", "--short").out == ""


@pytest.mark.parametrize("rights", [READ_ONLY, Rights(move=("topic",))])
def test_without_the_right_you_can_neither_keep_both_changes_nor_declare_a_key(
    browser: Any, tmp_path: Path, rights: Rights
) -> None:
    ada = fee_against_stock(tmp_path, "a.json", "watch --once")
    before = ada.run("rev-parse", "main").out
    send = """async take => {
      const {ask} = await import('./common.js');
      const {branch, conflicts: [{fingerprint}]} = await ask('conflicts');
      return ask('conflicts', {branch, fingerprint, take}).catch(error => error.status);
    }"""
    with visitors_page(browser, ada, rights) as page:
        page.locator('[data-section="conflicts"]').click()
        expect(page.locator(".suggestion")).to_have_count(1)
        expect(page.locator(".conflict :is(button:not(.fold), input, select)")).to_have_count(0)
        for take in ("suggestion", {"identity": ["sku"]}):
            assert page.evaluate(send, take) == 403
    assert ada.run("rev-parse", "main").out == before


@pytest.mark.parametrize("width", [1280, 375])
def test_the_key_and_the_changed_cells_of_a_wide_table_are_on_the_screen(
    browser: Any, tmp_path: Path, width: int
) -> None:
    def shows(table: Any, *columns: str) -> None:
        expect(table.get_by_role("columnheader")).to_have_text(columns)
        assert table.evaluate("box => box.scrollWidth <= box.clientWidth")

    ada = fee_against_stock(tmp_path, "a.csv", "pull")
    with owners_page(browser, ada) as page:
        page.set_viewport_size({"width": width, "height": 800})
        page.locator("#waiting a").click()
        shows(page.locator(".conflict").first.locator(".table"), "fee", "sku", "stock")
        keep_both(page, "a.csv", key="sku")
        expect(page.locator(".said")).to_contain_text("committed")

        ada.commit("Add shelves", {"a.csv": wide_table(15, 35, has_shelf=True)})
        page.evaluate("location.hash = '#/commit/main'")
        shows(page.locator(".table"), "fee", "sku", "+ shelf")
        expect(page.locator("td.added")).to_have_text(["top", ""] + ["top"] * 4)
        page.get_by_role("button", name="Show 23 more columns").click()
        expect(page.get_by_role("columnheader")).to_have_count(26)


@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_after_you_resolve_one_row_the_other_can_still_be_merged(
    browser: Any, tmp_path: Path, command: str
) -> None:
    ada = fee_against_stock(tmp_path, "a.csv", command)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        page.locator(".side", has_text="Yours").get_by_text("Keep this").first.click()
        expect(page.locator(".said")).to_contain_text("would drop the other side's unrelated edits")
        page.locator(".sides > div", has_text="Before").get_by_role("button").first.click()
        expect(page.locator(".conflict")).to_have_count(1)
        page.get_by_role("button", name="Merge again").click()
        expect(page.locator(".conflict")).to_have_count(0)
    expected = wide_table(14, 35).replace(b",35\n", b",40\n", 1).replace(b"\n14,", b"\n12,", 1)
    assert files_in(ada.folder)["a.csv"] == expected


def test_a_running_watcher_shares_the_key_that_you_declare(browser: Any, tmp_path: Path) -> None:
    ada = fee_against_stock(tmp_path, "a.csv", "watch --once")
    ben = Terminal(tmp_path / "ben")

    def has_reached_ben(path: str) -> bool:
        return ben.run("show", f"main:{path}", check=False).code == 0

    command = [*STOPPABLE_PYVCS, "watch", "--every", "0.2"]
    with subprocess.Popen(
        command, cwd=ada.folder, env=ada.environ, stdin=subprocess.PIPE
    ) as watcher:
        try:
            ada.write("note.txt", "watching")
            wait_until(lambda: has_reached_ben("note.txt"), "the watcher syncs")
            with owners_page(browser, ada) as page:
                page.locator("#waiting a").click()
                keep_both(page, "a.csv", key="sku")
                expect(page.locator(".said")).to_contain_text("Your choice is committed")
                expect(page.locator(".said")).not_to_contain_text("not sent")
            wait_until(lambda: has_reached_ben(".pyvcs.toml"), "the rule arrives")
        finally:
            ask_to_stop(watcher)
    assert ben.run("show", "main:a.csv").out == ada.read("a.csv") == wide_table(14, 35).decode()


CLUBS = [{"name": f"Club {number}", "site": f"{number}.example"} for number in range(30)]
IN_AYR, IN_HULL = (
    {"name": town + " Rowers", "site": "rowers.example", "town": town} for town in ("Ayr", "Hull")
)


@pytest.mark.parametrize(
    ("command", "choice", "kept"),
    [
        ("pull", "Both", [IN_AYR, IN_HULL]),
        ("watch --once", "Both", [IN_AYR, IN_HULL]),
        ("watch --once", "His change", [IN_HULL]),
        ("pull", "Neither", []),
    ],
)
def test_lookalikes_are_shown_without_their_list_and_a_choice_keeps_that_list(
    browser: Any, tmp_path: Path, command: str, choice: str, kept: list[Any]
) -> None:
    lists = CLUBS, [*CLUBS, IN_AYR], [*CLUBS[1:], IN_HULL]
    ada = diverged(tmp_path, [{"a.json": json.dumps(each, indent=2).encode()} for each in lists])
    ada.run(*command.split(), check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        card = page.locator(".conflict")
        expect(card.locator(".sides > div", has_text="Her change")).to_contain_text("Ayr Rowers")
        expect(card.locator(".sides > div", has_text="Both")).to_contain_text("Hull Rowers")
        expect(card).not_to_contain_text("Club")
        card.locator(".sides > div", has_text=choice).get_by_role("button").click()
        expect(card).to_have_count(0)
    assert json.loads(ada.read("a.json")) == CLUBS[1:] + kept


def test_a_new_entry_in_an_old_form_is_shown_once_and_can_be_completed(
    browser: Any, tmp_path: Path
) -> None:
    old, new = {"price": 1}, {"price": 1, "tax": 2}
    plans = [{"a": old, "b": old}, {"a": new, "b": new}, {"a": old, "b": old, "c": old}]
    ada = diverged(tmp_path, [{"plans.json": json.dumps(each).encode()} for each in plans])
    ada.run("pull", "--no-rebase", check=False)
    with owners_page(browser, ada) as page:
        page.get_by_role("link", name="Conflicts").first.click()
        card = page.get_by_role("region", name="Conflict")
        expect(card).to_contain_text("added /c in plans.json without 'tax'")
        expect(card.locator("pre.disputed")).to_have_count(1)
        expect(card.get_by_role("button", name="Keep this")).to_have_count(0)
        expect(card.get_by_role("button", name="Resolve as it is now")).to_be_visible()
        card.locator("summary").click()
        card.get_by_role("textbox").fill(json.dumps(new))
        submit(card)
        expect(page.get_by_role("status").filter(has_text="Your choice")).to_be_visible()
    assert json.loads(ada.read("plans.json")) == {"a": new, "b": new, "c": new}
