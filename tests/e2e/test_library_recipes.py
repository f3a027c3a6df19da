"""The migration in examples/, and what the guides to the library recommend."""

from __future__ import annotations

import ast
import runpy

import pyvcs
from pyvcs.merge import merge_json
from support.project_files import ROOT

ADA = pyvcs.Identity("Ada", "ada@example.org")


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


def test_the_rules_for_money_keep_an_approval_from_another_payee() -> None:
    guide = (ROOT / "docs/guides/library.md").read_text(encoding="utf-8")
    recipe = guide.partition("## Protect money and permissions")[2]
    source = recipe.partition(">>> rules = ")[2].partition(">>>")[0]
    rules = ast.literal_eval(source.replace("\n...", "\n"))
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
