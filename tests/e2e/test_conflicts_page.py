"""docs/guides/conflicts.md: its first example, and each way that it offers to resolve one."""

import json
import re
from pathlib import Path

import pytest

from support.project_files import ROOT
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check

pytestmark = pytest.mark.slow

PAGE = (ROOT / "docs/guides/conflicts.md").read_text(encoding="utf-8")


def prices(soup, tea):
    return {"prices.json": json.dumps({"soup": soup, "tea": tea}, indent=2) + "\n"}


@pytest.fixture
def ada(tmp_path: Path):
    """Ada and Ben have each changed the price of soup, and Ben also that of tea."""
    ben, ada = Terminal.init(tmp_path / "ben"), Terminal(tmp_path / "ada")
    ben.environ.update(PYVCS_AUTHOR_NAME="Ben", PYVCS_AUTHOR_EMAIL="ben@example.org")
    ben.commit("Open the café", prices(4, 2))
    ada.run("clone", "../ben", ".")
    ben.commit("Raise the prices", prices(6, 3))
    ada.commit("Soup costs 5", prices(5, 2))
    return ada


def test_the_first_example_runs_as_it_is_shown(ada):
    check(PAGE, ada)
    assert ada.run("cat", "main:prices.json").out == prices(5.5, 3)["prices.json"]


@pytest.mark.parametrize("setting", ["resolve", "continue"])
@pytest.mark.parametrize(("option", "soup"), [("--ours", 5), ("--theirs", 6), ("--side NAME", 6)])
def test_a_side_changes_only_the_part_in_conflict(ada, setting, option, soup):
    assert f"`pyvcs resolve FILE {option}`" in PAGE
    ada.run("config", "sync.conflicts", setting)
    assert ada.run("sync", check=False).code == 1
    ada.run("resolve", "prices.json", *option.replace("NAME", "Ben").split())
    ada.run("commit", "-m", "Agree on a price")
    ada.run("sync")
    assert json.loads(ada.run("cat", "origin/main:prices.json").out) == {"soup": soup, "tea": 3}


def test_a_sync_that_stops_leaves_the_files_until_you_merge(ada):
    [command] = re.findall(r"```sh\n(.*)\n```", PAGE)
    assert ada.type_line(command).code == 0
    assert ada.run("sync", check=False).code == 1
    assert ada.read("prices.json") == prices(5, 2)["prices.json"]
    ada.run("merge", check=False)
    assert "<<<<<<<" in ada.read("prices.json")
    ada.write("prices.json", prices(7, 3)["prices.json"])
    ada.run("commit", "-m", "Agree on a price")
    ada.run("sync")
    assert json.loads(ada.run("cat", "origin/main:prices.json").out) == {"soup": 7, "tea": 3}
