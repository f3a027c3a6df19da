"""The migration in examples/, and what the guides to the library recommend."""

from __future__ import annotations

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
        device.save({"mill.json": {"level": level}}, "offline", author=ADA)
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


def test_a_client_can_tell_a_removed_value_from_null() -> None:
    [removed] = merge_json(base={"price": 4}, ours={}, theirs={"price": None}).conflicts
    assert [side.get("value", "gone") for side in removed.as_json()["sides"]] == ["gone", None]
