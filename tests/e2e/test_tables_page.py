"""docs/guides/tables.md, typed as it stands."""

import re
from datetime import datetime
from pathlib import Path

import pytest

from support.people import commit, new_repository
from support.project_files import ROOT
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check

PAGE = (ROOT / "docs/guides/tables.md").read_text(encoding="utf-8")


@pytest.mark.slow
@pytest.mark.posix
def test_the_page_runs_as_it_is_shown(tmp_path: Path) -> None:
    check(PAGE, Terminal(tmp_path))


@pytest.mark.slow
@pytest.mark.posix
def test_the_history_of_a_value_in_the_page_for_scripts(tmp_path: Path) -> None:
    page = (ROOT / "docs/reference/scripting.md").read_text(encoding="utf-8")
    one_line_for_each_value = """
```console
$ pyvcs log --json -n 1 --pointer '/*/price' menu.json
{"id": ..., "pointer": "/1/price", "before": 2, "after": 3, "records": [{"id": "tea"}]}
{"id": ..., "pointer": "/0/price", "after": 4, "records": [{"id": "jam"}]}
```
"""
    check(page + one_line_for_each_value, Terminal(tmp_path))


@pytest.mark.slow
@pytest.mark.posix
def test_a_table_is_saved_as_it_was_on_a_date(tmp_path: Path) -> None:
    section = PAGE.partition("## Get a table as it was on a date")[2].partition("\n## ")[0]
    section = section.replace("2026-", "2020-")  # The commits have to be older than the clone.
    [command] = re.findall(r"```sh\n(.*)\n```", section)
    [afternoon] = re.findall("`('main@.*?')`", section)
    shop = new_repository(tmp_path / "shop")
    for day, stock in ((22, 40), (23, 38), (24, 35)):
        noon = datetime(2020, 11, day, 12).astimezone()
        shop.now_ms = lambda noon=noon: int(noon.timestamp()) * 1000
        commit(shop, {"stock.csv": f"sku,stock\nK-17,{stock}\n"})
    bob = Terminal(tmp_path / "bob")
    bob.run("clone", "../shop", ".")
    assert bob.type_line(command).code == 0
    assert bob.read("../stock-november.csv") == "sku,stock\nK-17,40\n"
    assert bob.type_line(f"pyvcs show {afternoon}").out == "sku,stock\nK-17,38\n"
    assert bob.read("stock.csv") == "sku,stock\nK-17,35\n"
