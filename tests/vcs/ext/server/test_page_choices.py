"""A choice on the page of conflicts does what its card shows, although others work meanwhile."""

from collections.abc import Mapping
from typing import Any

import pytest

from pyvcs import Identity
from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.queries.commit_files import list_files, read_file
from pyvcs.replica import Replica
from support.browsers import ALSO_BEHIND_NGINX, BEHIND_NGINX_IN_FUZZ, Person, expect
from support.heads import commit_changes
from support.people import ADA
from support.served_pages import Visit, replica, visit

__all__ = ["replica", "visit"]

pytestmark = pytest.mark.needs("chromium")

BOB = Identity("Bob", "bob@example.org")


def disagree(
    replica: Replica,
    base: Mapping[str, Any],
    ours: Mapping[str, Any],
    theirs: Mapping[str, Any],
    other: Identity = BOB,
) -> None:
    start = commit_changes(replica, "start", base, author=ADA)
    commit_changes(replica, "hers", ours, onto=start, author=ADA)
    commit_changes(replica, "his", theirs, onto=start, author=other)


def disagree_about(replica: Replica, path: str, template: bytes) -> None:
    """Ada changes a 4 to 5, and Bob to 6."""
    base, ours, theirs = ({path: template % number} for number in (4, 5, 6))
    disagree(replica, base, ours, theirs)


def disagree_about_many(replica: Replica, count: int) -> None:
    base, ours, theirs = (
        {f"{n:02}.json": {"n": value} for n in range(count)} for value in (4, 5, 6)
    )
    disagree(replica, base, ours, theirs)


def at_conflicts(person: Person, query: str = "") -> Any:
    person.go(f"#/conflicts{query}")
    expect(person.page.locator(".conflict").first).to_be_visible()
    return person.page


def come_back(page: Any) -> None:
    page.evaluate("dispatchEvent(new Event('focus'))")


def keep(page: Any, author: str) -> None:
    page.locator(".side", has_text=author).first.get_by_role("button").click()


def submit(page: Any) -> None:
    page.get_by_role("button", name="Resolve with this").click()


@ALSO_BEHIND_NGINX
def test_a_double_click_resolves_one_conflict(replica: Replica, visit: Visit) -> None:
    disagree_about_many(replica, 3)
    page = at_conflicts(visit())
    keep(page, "Ada")
    expect(page.locator(".conflict")).to_have_count(2)
    expect(page.locator("[inert]")).to_have_count(0)
    # The server was faster than the second click, which finds the next button under the pointer.
    page.locator(".side button").first.hover()
    page.mouse.down(click_count=2)
    page.mouse.up(click_count=2)
    expect(page.locator("[inert]")).to_have_count(0)
    assert len(conflicts_in_commit(replica)) == 2
    keep(page, "Ada")
    expect(page.locator(".conflict")).to_have_count(1)


PLACES = {
    "a.json": b'{"fee": %d, "name": "tea"}\n',
    "a.txt": b"Menu\n\nfee %d\n\nEnd\n",
    "a.csv": b"name,fee\ntea,%d\nsoup,1\n",
}


@pytest.mark.parametrize("path", PLACES)
@BEHIND_NGINX_IN_FUZZ
def test_a_card_shows_a_later_edit_and_only_choices_that_work(
    replica: Replica, visit: Visit, path: str
) -> None:
    disagree_about(replica, path, PLACES[path])
    commit_changes(replica, "later", {path: PLACES[path] % 9})
    page = at_conflicts(visit())
    expect(page.locator(".current, tr", has_text="Now")).to_contain_text("9")
    expect(page.get_by_role("button", name="Keep this")).to_have_count(0)
    page.get_by_role("button", name="as it is now").click()
    expect(page.locator(".said")).to_contain_text("committed")
    assert read_file(replica, "main", path) == PLACES[path] % 9


@ALSO_BEHIND_NGINX
def test_a_side_is_still_offered_if_it_keeps_a_later_edit(replica: Replica, visit: Visit) -> None:
    template = b"name,fee,stock\ntea,%d,10\nsoup,1,20\n"
    disagree_about(replica, "a.csv", template)
    later = read_file(replica, "main", "a.csv").replace(b",10", b",11")
    commit_changes(replica, "later", {"a.csv": later})
    page = at_conflicts(visit())
    keep(page, "Ada")
    expect(page.locator(".said")).to_contain_text("committed")
    assert read_file(replica, "main", "a.csv") == (template % 5).replace(b",10", b",11")


@ALSO_BEHIND_NGINX
def test_a_typed_value_replaces_only_what_the_card_has_shown(
    replica: Replica, visit: Visit
) -> None:
    template = PLACES["a.json"]
    disagree_about(replica, "a.json", template)
    page = at_conflicts(visit())
    page.get_by_text("Type another value").click()
    page.get_by_label("New value").fill("7")
    commit_changes(replica, "later", {"a.json": template % 9})
    submit(page)
    expect(page.locator(".said")).to_contain_text("/fee in a.json has changed")
    expect(page.locator(".current")).to_contain_text("9")
    assert read_file(replica, "main", "a.json") == template % 9
    submit(page)
    expect(page.locator(".said")).to_contain_text("committed")
    assert read_file(replica, "main", "a.json") == template % 7


@pytest.mark.parametrize("path", PLACES)
@BEHIND_NGINX_IN_FUZZ
def test_an_edit_elsewhere_in_the_file_refuses_no_choice(
    replica: Replica, visit: Visit, path: str
) -> None:
    def edited(content: bytes) -> bytes:
        return content.replace(b'"tea"', b'"pie"').replace(b"End", b"Fin").replace(b"soup", b"pie")

    disagree_about(replica, path, PLACES[path])
    page = at_conflicts(visit())
    commit_changes(replica, "later", {path: edited(read_file(replica, "main", path))})
    keep(page, "Ada")
    expect(page.locator(".said")).to_contain_text("committed")
    assert read_file(replica, "main", path) == edited(PLACES[path] % 5)


@ALSO_BEHIND_NGINX
def test_typed_lines_outlast_the_commits_of_others(replica: Replica, visit: Visit) -> None:
    disagree_about(replica, "a.txt", PLACES["a.txt"])
    ada = visit()
    page = at_conflicts(ada)
    page.get_by_text("Edit the lines").click()
    lines = page.get_by_label("The lines")
    lines.fill("fee 5 or 6")
    lines.blur()
    page.locator(".conflict").evaluate("card => card.classList.add('old')")
    commit_changes(replica, "other", {"b.txt": b"new\n"})
    come_back(page)
    expect(page.locator(".conflict:not(.old)")).to_have_count(1)
    expect(lines).to_have_value("fee 5 or 6")

    keep(at_conflicts(visit("cleo")), "Bob")
    expect(visit("dora").page.locator("#open")).to_be_empty()
    submit(page)
    expect(page.locator(".leftover pre")).to_have_text("fee 5 or 6")
    page.get_by_role("button", name="Discard").click()
    page.reload()
    assert ada.questions == []


@pytest.mark.parametrize(
    ("path", "how"), [("a.json", "cleo chose 6"), ("a.txt", "cleo chose “fee 6”")]
)
@BEHIND_NGINX_IN_FUZZ
def test_whoever_answers_second_learns_of_the_first_answer(
    replica: Replica, visit: Visit, path: str, how: str
) -> None:
    disagree_about(replica, path, PLACES[path])
    first, second = at_conflicts(visit("cleo")), at_conflicts(visit("dora"))
    keep(first, "Bob")
    expect(first.locator(".said")).to_contain_text("committed")
    keep(second, "Ada")
    expect(second.locator(".said")).to_contain_text(f"{path} is no longer open: {how}")


@BEHIND_NGINX_IN_FUZZ
def test_after_the_last_page_you_get_the_first_one(replica: Replica, visit: Visit) -> None:
    disagree_about_many(replica, 22)
    page = at_conflicts(visit(), "?skip=20")
    for left in (1, 20):
        keep(page, "Ada")
        expect(page.locator(".conflict")).to_have_count(left)


@ALSO_BEHIND_NGINX
def test_a_conflict_with_a_deletion_shows_the_edit(replica: Replica, visit: Visit) -> None:
    text = b"".join(b"line %d\n" % n for n in range(50))
    disagree(
        replica, {"a.txt": text}, {"a.txt": text.replace(b"line 30", b"thirty")}, {"a.txt": None}
    )
    page = at_conflicts(visit())
    expect(page.locator(".conflict ins .text")).to_have_text("thirty")
    expect(page.locator(".conflict del .text")).to_have_text("line 30")
    page.get_by_role("button", name="Delete").click()
    expect(page.locator(".said")).to_contain_text("committed")
    assert list_files(replica) == []


@ALSO_BEHIND_NGINX
def test_an_edited_row_keeps_the_bytes_of_its_other_cells(replica: Replica, visit: Visit) -> None:
    def table(fee: bytes, code: bytes, town: bytes) -> dict[str, bytes]:
        row = b'tea,%s,%s,%s,"hot\nor cold"\r\n' % (fee, code, town)
        return {"a.csv": b"name,fee,code,town,note\r\n" + row + b"soup,1,2,Ayr,\r\n"}

    disagree(
        replica,
        table(b"4", b"1", b"Hull"),
        table(b"5", b'"007"', b"Hull"),
        table(b"6", b"1", b'"York"'),
    )
    page = at_conflicts(visit())
    page.get_by_text("Edit the row").click()
    page.get_by_label("fee").fill("7")
    submit(page)
    expect(page.locator(".said")).to_contain_text("committed")
    assert {"a.csv": read_file(replica, "main", "a.csv")} == table(b"7", b'"007"', b'"York"')


@pytest.mark.parametrize(("encoding", "end"), [("utf-8", "\r\n"), ("cp1252", "")])
def test_two_new_rows_with_one_id_both_stay_if_you_renumber_one(
    replica: Replica, visit: Visit, encoding: str, end: str
) -> None:
    rules = b'version = 1\n[[file]]\npath = "a.csv"\nplace = [{pointer = "", unique = "id"}]\n'

    def table(*rows: str) -> dict[str, bytes]:
        text = "\r\n".join(["id,name,fee", "A1,Zoë,1", "B2,Bert,2", "C3,Cleo,3", *rows]) + end
        return {"a.csv": text.encode(encoding)}

    disagree(replica, table() | {".pyvcs.toml": rules}, table("D4,Dora,5"), table('D4,"Dirk",6'))
    page = at_conflicts(visit())
    page.get_by_text("Keep each row, and change an id").click()
    submit(page)
    expect(page.locator(".said")).to_contain_text("breaks a rule")
    page.get_by_role("group", name="Bob", exact=True).get_by_label("id").fill("E5")
    submit(page)
    expect(page.locator(".said")).to_contain_text("committed")
    rows = "D4,Dora,5", 'E5,"Dirk",6'
    assert {"a.csv": read_file(replica, "main", "a.csv")} in (table(*rows), table(*rows[::-1]))


@BEHIND_NGINX_IN_FUZZ
def test_edited_lines_keep_their_mixed_ends(replica: Replica, visit: Visit) -> None:
    template = b"top\r\nred %d\nblue %d\r\nend\r\n"
    base, ours, theirs = ({"a.txt": template % (n, n)} for n in (4, 5, 6))
    disagree(replica, base, ours, theirs)
    page = at_conflicts(visit())
    page.get_by_text("Edit the lines").click()
    page.get_by_label("The lines").fill("red 7\nblue 8\n")
    submit(page)
    expect(page.locator(".said")).to_contain_text("committed")
    assert read_file(replica, "main", "a.txt") == template % (7, 8)


@BEHIND_NGINX_IN_FUZZ
def test_a_long_name_covers_no_cell_on_a_small_screen(replica: Replica, visit: Visit) -> None:
    base, ours, theirs = ({"a.csv": PLACES["a.csv"] % n} for n in (4, 5, 6))
    disagree(
        replica, base, ours, theirs, Identity("Maximiliane Featherstonehaugh-Cholmondeley", "")
    )
    ada = visit()
    ada.page.set_viewport_size({"width": 360, "height": 800})
    page = at_conflicts(ada)
    overlap = """row => {
      const name = document.createRange();
      name.selectNodeContents(row.cells[0]);
      return name.getBoundingClientRect().right - row.cells[1].getBoundingClientRect().left;
    }"""
    row = page.locator(".conflict tr", has_text="Maximiliane")
    assert row.evaluate(overlap) <= 0
    assert row.locator("mark").bounding_box()["x"] < 340
