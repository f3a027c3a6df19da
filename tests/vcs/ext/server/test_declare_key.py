"""A page declares a key only where it may, and commits nothing else with it."""

import json
from pathlib import Path
from typing import Any

import pytest

from pyvcs.errors import Refused, Usage
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.access import Access, AdmittedClient
from pyvcs.ext.server.browse.conflicts import conflicts, resolve
from pyvcs.ext.server.check import Check, Update
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.limits import Limits
from pyvcs.sync.peer.push_rules import ALL_RIGHTS, Rights
from support.terminals.terminal import Terminal

OWNER = Rights(is_owner=True)
BY_SKU = {"identity": ["sku"]}


def stock(fee: int, count: int) -> str:
    """Return records without a string, so that only a declared key identifies them."""
    records = [{"sku": 301, "fee": fee, "count": count}, {"sku": 502, "fee": 7, "count": 8}]
    return json.dumps(records, indent=1)


def in_conflict(folder: Path, command: str, *, their_fee: int = 1) -> Terminal:
    ben, ada = Terminal.init(folder / "ben"), Terminal(folder / "ada")
    ben.commit("Start", {"a.json": stock(1, 5)})
    ada.run("clone", "../ben", ".")
    ben.commit("Sell", {"a.json": stock(their_fee, 4)})
    ada.commit("Charge", {"a.json": stock(2, 5)})
    ada.run(*command.split(), check=False)
    return ada


def send(ada: Terminal, take: Any, rights: Rights = OWNER, check: Check | None = None) -> Any:
    """Resolve the only conflict that the page lists, and return the commit, if any."""
    access = Access(str(ada.folder), limits=Limits(), check=check)
    with access.open_for(AdmittedClient("cleo", rights)) as replica:
        documents = Documents(DocumentReader(replica), rights, "cleo")
        listed: Any = conflicts(documents, "", 0)
        [conflict] = listed["conflicts"]
        request = {"branch": "main", "fingerprint": conflict["fingerprint"], "take": take}
        response: Any = resolve(documents, request)
    return response["rev"]


@pytest.mark.slow
def test_a_check_that_protects_the_rules_refuses_only_the_key(tmp_path: Path) -> None:
    def protect_rules(update: Update) -> None:
        if ".pyvcs.toml" in update.changed:
            raise ValueError("only Ada writes the rules")

    ada = in_conflict(tmp_path, "watch --once")
    with pytest.raises(Refused, match="only Ada"):
        send(ada, BY_SKU, ALL_RIGHTS, protect_rules)
    assert send(ada, "suggestion", ALL_RIGHTS, protect_rules)


@pytest.mark.slow
def test_a_key_is_a_list_of_names(tmp_path: Path) -> None:
    ada = in_conflict(tmp_path, "watch --once")
    for key in ("sku", [1], [], None):
        with pytest.raises(Usage, match="one or more fields"):
            send(ada, {"identity": key})


@pytest.mark.slow
def test_uncommitted_rules_have_to_be_committed_first(tmp_path: Path) -> None:
    ada = in_conflict(tmp_path, "watch --once")
    ada.write(".pyvcs.toml", "version = 1\n# unfinished\n")
    with pytest.raises(Refused, match="uncommitted"):
        send(ada, BY_SKU)


@pytest.mark.slow
def test_a_merge_is_not_committed_with_your_own_edit_of_the_rules(tmp_path: Path) -> None:
    ada = in_conflict(tmp_path, "pull")
    ada.write(".pyvcs.toml", "version = 1\n# unfinished\n")
    assert send(ada, BY_SKU) is None
    assert "# unfinished" in ada.read(".pyvcs.toml")
    assert ada.read("a.json") == stock(2, 4)


@pytest.mark.slow
def test_a_merge_waits_for_the_conflict_that_a_key_leaves(tmp_path: Path) -> None:
    ada = in_conflict(tmp_path, "pull", their_fee=3)
    assert send(ada, BY_SKU) is None
    assert send(ada, {"text": "9"})
    assert ada.read("a.json") == stock(9, 4)
    assert ada.run("status", "--short").out == ""
