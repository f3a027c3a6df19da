"""A card on the page of conflicts says what is at stake, and each button does what it says."""

from pathlib import Path
from typing import Any

import pytest

from support.browsers import expect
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


@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_after_you_delete_a_column_a_row_has_its_choices_in_the_new_columns(
    browser: Any, tmp_path: Path, command: str
) -> None:
    base = b"sku,name,shelf,qty\nA1,tea,,3\nA2,jam,B2,4\nA3,oil,C1,5\nA4,salt,,6\n"
    ours = b"sku,name,qty\nA1,tea,3\nA2,jam,4\nA3,oil,5\nA4,salt,60\n"
    theirs = base.replace(b"tea,", b"tea,Z9").replace(b",6", b",61")
    ada = diverged(tmp_path, [{"a.csv": each, "b.csv": each} for each in (base, ours, theirs)])
    ada.run(*command.split(), check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        cards = page.locator(".conflict")
        for left in (3, 2):
            column = cards.filter(has_text="removed 'shelf'").first
            buttons = column.locator(".side .actions button")
            expect(buttons).to_have_text(["Delete the column", "Keep the column"])
            expect(column.locator(".reverts")).to_contain_text("discards what was newly written")
            buttons.first.click()
            expect(cards).to_have_count(left)
        expect(cards.first.get_by_role("columnheader")).to_have_text(["sku", "name", "qty"])
        expect(cards.first.locator("tbody th")).to_have_text(["Yours", "Incoming", "Before"])
        expect(cards.first.locator("tbody td:last-child")).to_have_text(["60", "61", "6"])
        choose(cards.first, "Yours")
        expect(cards).to_have_count(1)
        type_into(cards, qty="62")
        submit(cards)
        expect(cards).to_have_count(0)
    assert files_in(ada.folder) == {"a.csv": ours, "b.csv": ours.replace(b"60", b"62")}


@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_you_see_and_choose_each_disputed_cell_on_a_phone(
    browser: Any, tmp_path: Path, command: str
) -> None:
    def table(cells: bytes) -> dict[str, bytes]:
        return {"a.csv": b"sku,about,maker,fee,a/b*\nA1,%s\nA2,jam,Ayr,1,2\n" % cells}

    about, maker = b"Darjeeling_first_flush_in_a_tin", b"Featherstonehaugh_and_daughters"
    rows = b"tea,Hull,4,10", about + b",Hull,5,11", b"tea," + maker + b",6,12"
    place = b'[[file.place]]\npointer = ""\nidentity = "sku"\n'
    rules = {".pyvcs.toml": b'version = 1\n[[file]]\npath = "a.csv"\n' + place}
    ada = diverged(tmp_path, [table(row) | rules for row in rows])
    ada.run(*command.split(), check=False)
    with owners_page(browser, ada) as page:
        page.set_viewport_size({"width": 360, "height": 800})
        page.locator("#waiting a").click()
        card = page.locator(".conflict")
        expect(card.locator("td mark")).to_have_text(["5", "11", "6", "12"])
        expect(card.get_by_role("columnheader")).to_have_text(["sku", "fee", "a/b*"])
        assert card.locator(".table").evaluate("box => box.scrollWidth <= box.clientWidth")
        expect(card.locator(".reverts")).to_contain_text("undisputed edits of about, maker.")
        card.locator(".cells .actions", has_text="a/b*").get_by_text("Incoming: 12").click()
        expect(card.locator("td mark")).to_have_text(["5", "6"])
        choose(card, "Yours")
        expect(card).to_have_count(0)
    assert files_in(ada.folder) == table(b",".join([about, maker, b"5,12"])) | rules
    assert ada.run("status", "--short").out == ""


def test_a_last_choice_that_breaks_a_rule_is_resolved_but_not_committed(
    browser: Any, tmp_path: Path
) -> None:
    rules = 'version = 1\n[[file]]\npath = "a.csv"\nplace = [{pointer = "", unique = "mail"}]\n'
    tables = [{"a.csv": f"id,mail\n1,{mail}\n2,b@x\n"} for mail in ("a@x", "c@x", "d@x")]
    ada = diverged(tmp_path, [each | {".pyvcs.toml": rules} for each in tables])
    ada.run("pull", check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        type_into(page.locator(".conflict"), mail="b@x")
        submit(page.locator(".conflict"))
        said = page.locator(".said")
        expect(said).to_contain_text("is in your files, but the merge is not committed: ")
        expect(said).to_contain_text("b@x")
        expect(said).to_contain_text("correct the data")
        ada.write("a.csv", "id,mail\n1,e@x\n2,b@x\n")
        assert ada.type_line(page.locator(".progress code").inner_text()).code == 0
    assert ada.run("cat", "main:a.csv").out == "id,mail\n1,e@x\n2,b@x\n"


def test_a_rename_against_a_deletion_names_both_choices(browser: Any, tmp_path: Path) -> None:
    ada = diverged(tmp_path, [{"old.txt": "text\n"}, {"ours": ""}, {"theirs": ""}])
    ben = Terminal(tmp_path / "ben")
    ben.run("rm", "old.txt")
    ada.run("mv", "old.txt", "new.txt")
    for each in ada, ben:
        each.run("commit", "-m", "Tidy")
    ada.run("pull", check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        buttons = page.locator(".side button")
        expect(buttons).to_have_text(["Keep the file", "Delete the file"])
        buttons.last.click()
        expect(page.locator(".said")).to_contain_text("committed")
    assert files_in(ada.folder).keys() == {"ours", "theirs"}


def test_an_open_form_follows_the_cells_that_you_choose(browser: Any, tmp_path: Path) -> None:
    def table(row: str) -> dict[str, bytes]:
        return {"a.csv": f"sku,name,town,qty\nA1,{row}\nA2,Al,Ayr,1\n".encode("cp1252")}

    rows = "Zoë,Rye,4", "Zoé,Genève,40", "Zoa,Genève ,41"
    ada = diverged(tmp_path, list(map(table, rows)))
    ada.run("pull", check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        card = page.locator(".conflict")
        type_into(card, name="Zoë B", town="Ely")
        card.get_by_role("button", name="Incoming: 41").click()
        expect(card.get_by_label("qty")).to_have_value("41")
        expect(card.get_by_label("town")).to_have_value("Ely")
        card.get_by_role("button", name="Incoming: Genève␣").click()
        expect(card.get_by_label("town")).to_have_value("Genève ")
        submit(card)
        expect(card).to_have_count(0)
    assert files_in(ada.folder) == table("Zoë B,Genève ,41")


def test_you_edit_a_row_that_has_crlf_in_its_cells(browser: Any, tmp_path: Path) -> None:
    def table(fee: int, note: bytes = b"hot") -> dict[str, bytes]:
        row = b'tea;"in\r\na pot";"%s\r\nor cold";%d\r\n' % (note, fee)
        return {"a.csv": b"name;how;note;fee\r\n" + row + b"soup;;;1\r\n"}

    ada = diverged(tmp_path, [table(4), table(5), table(6)])
    ada.run("pull", check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        card = page.locator(".conflict")
        type_into(card, fee="7", note='"warm"\nor cold')
        submit(card)
        expect(card).to_have_count(0)
    assert files_in(ada.folder) == table(7, b'""warm""')


@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_a_reopened_conflict_names_who_chose_and_each_button_works(
    browser: Any, tmp_path: Path, command: str
) -> None:
    def files(rota: bytes, fee: int) -> dict[str, bytes]:
        rotas = dict.fromkeys(("a.yaml", "b.yaml"), b"rota: [%s]\n" % rota)
        return rotas | {"c.json": b'{"fee": %d}\n' % fee}

    moved, deleted = files(b"ann, cy, dee, bob", 5), files(b"ann, cy, bob", 6)
    ada = diverged(tmp_path, [files(b"dee, ann, cy, bob", 4), moved, deleted], other="Ben")
    ada.run("watch", "--once", check=False)
    cara, dan = Terminal(tmp_path / "cara"), Terminal(tmp_path / "dan")
    for person, author in ((cara, "Ben"), (dan, "Ada")):
        person.environ["PYVCS_AUTHOR_NAME"] = person.folder.name.title()
        person.run("clone", "../ada", ".", check=False)
        person.run("resolve", "--side", author, ".")
        person.run("commit", "-am", f"Agree with {author}")
    dan.run("push")
    cara.run(*command.split(), check=False)
    with owners_page(browser, cara) as page:
        page.locator("#waiting a").click()
        cards = page.locator(".conflict")
        expect(cards).to_contain_text(["Cara and Dan both resolved"] * 3)
        expect(cards.last.locator(".side", has_text="Agree with Ada")).to_contain_text("5")
        choose(cards.first, "Agree with Ada")
        expect(cards).to_have_count(2)
        choose(cards.first, "Agree with Ben", "Delete")
        expect(cards).to_have_count(1)
        choose(cards, "Agree with Ben")
        expect(cards).to_have_count(0)
    assert files_in(cara.folder) == deleted | {"a.yaml": moved["a.yaml"]}


def test_a_card_shows_the_old_name_of_a_key(browser: Any, tmp_path: Path) -> None:
    lines = b"timeout: 30", b"timeout_s: 30", b"timeout: 45"
    ada = diverged(tmp_path, [{"a.yaml": b"a: 1\n%s\nz: 2\n" % line} for line in lines], "Ben")
    ada.run("pull", check=False)
    with owners_page(browser, ada) as page:
        page.locator("#waiting a").click()
        card = page.locator(".conflict")
        expect(card).to_contain_text("Ada renamed “timeout” to “timeout_s”")
        choose(card, "Incoming")
        expect(card).to_have_count(0)
    assert ada.read("a.yaml") == "a: 1\ntimeout_s: 45\nz: 2\n"
