"""The migration in examples/, and what the guides to the library recommend."""

import ast
import asyncio
import runpy
import sqlite3
from contextlib import closing
from typing import TypedDict

import pytest

import pyvcs
from pyvcs.merge import merge_json, patch_json
from support.project_files import ROOT

ADA = pyvcs.Identity("Ada", "ada@example.org")
BOB = pyvcs.Identity("Bob", "bob@example.org")


@pytest.mark.slow
def test_the_migration_keeps_a_late_edit_and_leaves_a_disputed_one_open() -> None:
    migrate = runpy.run_path(str(ROOT / "examples/migrate_schema.py"))["migrate"]
    server, tablet, phone = (pyvcs.Repository.in_memory() for _ in range(3))
    server.save({"mill.json": {"level": 1}}, "plan", author=ADA)
    for device, level in ((tablet, 3), (phone, 0)):
        device.sync(server)
        device.save({"mill.json": {"level": level}}, "offline", onto="main", author=ADA)
    migrate(server, ADA)

    tablet.sync(server, push=False)
    migrate(tablet, ADA)
    assert not tablet.sync(server).conflicts
    assert server.read_json("mill.json") == {"severity": 3}

    phone.sync(server, push=False)
    migrate(phone, ADA)
    [late] = phone.conflicts()
    assert phone.read_json("mill.json") == {"level": 0, "severity": 3}
    phone.resolve(late, value=pyvcs.ABSENT, author=ADA)
    migrate(phone, ADA)
    assert phone.read_json("mill.json") == {"severity": 3}


def test_strict_and_whole_protect_a_payment_and_an_owner() -> None:
    def account(ref: str, user: str, *, approved: bool) -> dict[str, object]:
        payment = {"ref": ref, "name": "Rent", "amount": 1000, "approved": approved}
        return {"payments": [payment], "owner": {"user": user, "admin": approved}}

    bank = pyvcs.Repository.in_memory()
    opened = bank.save(
        {"account.json": account("A7", "Ann", approved=False)}, "open", author=ADA
    ).merged
    bank.set_rules("account.json", {"/**": {"strict": True}, "/owner": {"whole": True}}, author=ADA)
    for edited in (account("B2", "Eve", approved=False), account("A7", "Ann", approved=True)):
        bank.save({"account.json": edited}, "edit", onto=opened, author=ADA)
    assert [conflict.pointer for conflict in bank.conflicts()] == ["/owner", "/payments/0"]


def rules_for_money():
    guide = (ROOT / "docs/guides/library.md").read_text(encoding="utf-8")
    recipe = guide.partition("## Protect money and permissions")[2]
    source = recipe.partition(">>> rules = ")[2].partition(">>>")[0]
    return ast.literal_eval(source.replace("\n...", "\n"))


def test_the_rules_for_money_keep_an_approval_from_another_amount() -> None:
    def account(amount, approved):
        payment = {"id": "p9", "amount": amount, "approved": approved}
        return {"account.json": {"owner": {"name": "Ada"}, "payments": [payment]}}

    store = pyvcs.Repository.in_memory()
    seen = store.save(account(100, False), "request", author=ADA).merged
    store.set_rules("account.json", rules_for_money(), author=ADA)
    store.save(account(100, True), "approve", onto=seen, author=BOB)
    with pytest.raises(pyvcs.errors.WouldConflict) as error:
        store.save(account(900, False), "ask for more", onto=seen, author=ADA, on_conflict="raise")
    assert [conflict.pointer for conflict in error.value.conflicts] == ["/payments/0"]


def test_the_rules_for_money_keep_an_approval_from_another_payee() -> None:
    rules = rules_for_money()
    old = {"id": "p9", "payee": "Ann", "amount": 100, "approved": False}
    base, ours, theirs = (
        {"payments": [old | edit]} for edit in ({}, {"approved": True}, {"payee": "Eve"})
    )
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules=rules)
    assert [conflict.pointer for conflict in merged.conflicts] == ["/payments/0"]
    assert merged.shown in (ours, theirs)


def test_a_client_can_tell_a_removed_value_from_null() -> None:
    [removed] = merge_json(base={"price": 4}, ours={}, theirs={"price": None}).conflicts
    assert [side.get("value", "gone") for side in removed.as_json()["sides"]] == ["gone", None]


def test_a_prosemirror_document_merges_by_paragraphs_and_with_a_rule_by_words() -> None:
    def doc(*texts: str) -> dict[str, object]:
        nodes = [{"type": "paragraph", "content": [{"type": "text", "text": t}]} for t in texts]
        return {"type": "doc", "content": nodes}

    old, new, food = "We sail on Monday at six.", "We row on Monday at six.", "Bring some bread."
    base, ours = doc(old, food), doc(new, food)
    merged = merge_json(base=base, ours=ours, theirs=doc(old, "Bring some cake."))
    assert merged.value == doc(new, "Bring some cake.")
    theirs = doc("We sail on Monday at ten.", food)
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules={"/**/text": "words"})
    assert merged.value == doc("We row on Monday at ten.", food)


class Dish(TypedDict):
    name: str
    price: int


def test_a_typed_document_and_a_patch_of_it_are_saved() -> None:
    store = pyvcs.Repository.in_memory()
    tea: Dish = {"name": "Tea", "price": 2}
    seen = store.save({"tea.json": tea}, "add tea", author=ADA).merged
    patch = [{"op": "replace", "path": "/price", "value": 3}]
    patched = patch_json(store.read_json("tea.json", at=seen), patch)
    store.save({"tea.json": patched}, "raise the price", onto=seen, author=BOB)
    assert store.read_json("tea.json") == {"name": "Tea", "price": 3}


def test_a_choice_keeps_two_records_that_got_the_same_id() -> None:
    store = pyvcs.Repository.in_memory()
    seen = store.save({"bookings.json": []}, "take bookings", author=ADA).merged
    store.save({"bookings.json": [{"id": 1, "guest": "Cy"}]}, "book", onto=seen, author=BOB)
    booking = {"bookings.json": [{"id": 1, "guest": "Di"}]}
    with pytest.raises(pyvcs.errors.WouldConflict) as error:
        store.save(booking, "book", onto=seen, author=ADA, on_conflict="raise")
    [clash] = error.value.conflicts
    both = pyvcs.Side(pyvcs.SeveralItems([clash.theirs, clash.ours | {"id": 2}]))
    store.save(booking, "book", onto=seen, author=ADA, choices={clash.fingerprint: both})
    assert store.read_json("bookings.json") == [{"id": 1, "guest": "Cy"}, {"id": 2, "guest": "Di"}]


def test_a_row_that_is_copied_from_the_latest_version_survives_a_late_retry() -> None:
    store = pyvcs.Repository.in_memory()
    seen = store.save({"tea.json": {"price": 3}}, "add tea", author=ADA).merged

    def set_price(price, onto, request):
        tea = {"tea.json": {"price": price}}
        saved = store.save(tea, "new price", onto=onto, request=request, author=ADA)
        with database:
            database.execute("BEGIN IMMEDIATE")
            latest = store.read_json("tea.json")["price"]
            database.execute("REPLACE INTO dishes VALUES ('tea.json', ?)", (latest,))
        return saved

    with closing(sqlite3.connect(":memory:")) as database:
        database.execute("CREATE TABLE dishes (path TEXT PRIMARY KEY, price INTEGER)")
        four = set_price(4, seen, "a1")
        set_price(5, four.merged, "b2")
        late = set_price(4, seen, "a1")
        assert late.is_retry
        assert store.read_json("tea.json", at=late.merged) == {"price": 4}
        assert database.execute("SELECT * FROM dishes").fetchall() == [("tea.json", 5)]


def test_one_value_and_one_file_of_a_commit_are_traced_and_undone() -> None:
    store = pyvcs.Repository.in_memory()
    drinks = [{"id": "tea", "price": 2}, {"id": "cola", "price": 3}]
    seen = store.save({"drinks.json": drinks}, "add drinks", author=ADA).merged
    drinks = [{"id": "cola", "price": 4}, {"id": "tea", "price": 20}]
    store.save({"drinks.json": drinks, "sign.txt": b"new\n"}, "new prices", onto=seen, author=BOB)

    of_tea = list(store.history("drinks.json", "/1/price"))
    assert [(commit.message, it.records, it.pointer, it.after) for commit, it in of_tea] == [
        ("new prices", ({"id": "tea"},), "/1/price", 20),
        ("add drinks", ({"id": "tea"},), "/0/price", 2),
    ]
    of_all = store.history("drinks.json", "/*/price")
    assert [(it.records, it.before, it.after) for commit, it in of_all if commit.author == BOB] == [
        (({"id": "cola"},), 3, 4),
        (({"id": "tea"},), 2, 20),
    ]

    def has_prices(new):
        return all(drink["price"] > 0 for drink in store.read_json("drinks.json", at=new))

    commit, change = of_tea[0]
    store.revert(commit, change=change, check=has_prices, author=ADA)
    assert store.read_json("drinks.json") == [{"id": "cola", "price": 4}, {"id": "tea", "price": 2}]
    reverted = store.revert(commit, paths=["sign.txt"], on_conflict="store", author=ADA)
    assert store.files(at=reverted) == ["drinks.json"]


def test_an_async_function_saves_in_a_thread() -> None:
    store = pyvcs.Repository.in_memory()
    asyncio.run(asyncio.to_thread(store.save, {"pie.json": {"price": 4}}, "add a pie", author=ADA))
    assert store.read_json("pie.json") == {"price": 4}
