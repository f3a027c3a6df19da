"""A text that you type into a YAML value stays a text for every YAML loader."""

import json
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from pyvcs.replica import Replica
from support.browsers import ALSO_BEHIND_NGINX, Person, Proxy, expect
from support.replication.servers import serving
from support.terminals.terminal import Terminal


def settings(value: str) -> bytes:
    return f"debug: no\r\nshop:\r\n  value: {value} # why\r\n".encode()


def in_conflict(folder: Path, base: str, ours: str, theirs: str) -> Terminal:
    ada = Terminal.init(folder)
    ada.commit("Start", {"a.yaml": settings(base)})
    ada.run("switch", "-c", "topic")
    ada.commit("Theirs", {"a.yaml": settings(theirs)})
    ada.run("switch", "main")
    ada.commit("Ours", {"a.yaml": settings(ours)})
    ada.run("merge", "topic", check=False)
    return ada


@ALSO_BEHIND_NGINX
@pytest.mark.needs("chromium")
def test_the_page_writes_no_with_quotes(browser: Any, proxy: Proxy, tmp_path: Path) -> None:
    in_conflict(tmp_path, "DE", "SE", "DK")
    with (
        Replica.open(tmp_path) as replica,
        serving(replica, owner_token="secret") as server,
        proxy(server) as url,
    ):
        owner = Person(browser, url, "secret")
        with closing(owner.context):
            owner.go("#/conflicts")
            owner.page.get_by_text("Type another value").click()
            owner.page.get_by_label("New text").fill("NO")
            owner.page.get_by_role("button", name="Resolve with this").click()
            expect(owner.page.locator(".conflict")).to_have_count(0)
    assert (tmp_path / "a.yaml").read_bytes() == settings('"NO"')


@pytest.mark.slow
@pytest.mark.parametrize(
    ("versions", "typed", "written"),
    [
        ("DE SE DK", "NO", '"NO"'),
        ("DE SE DK", "22:22", '"22:22"'),
        ("DE SE DK", "FI", "FI"),
        ("'DE' 'SE' 'DK'", "NO", "'NO'"),
        ("auto on manual", "off", "off"),
        ("auto manual on", "on", "on"),
        ("2027-01-01 2027-01-02 2027-01-03", "2027-01-04", "2027-01-04"),
        ("2027-01-01 2027-01-02 2027-01-03", "no", '"no"'),
    ],
)
def test_a_value_of_your_own_gets_quotes_unless_it_replaces_a_bare_one_of_its_kind(
    tmp_path: Path, versions: str, typed: str, written: str
) -> None:
    ada = in_conflict(tmp_path, *versions.split())
    ada.run("resolve", "a.yaml", "--pointer", "/shop/value", "--value", json.dumps(typed))
    assert (tmp_path / "a.yaml").read_bytes() == settings(written)
