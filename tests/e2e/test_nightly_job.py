"""The nightly job of docs/reference/scripting.md, run by a real shell."""

import re
from pathlib import Path

import pytest

from support.project_files import ROOT
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

PAGE = (ROOT / "docs/reference/scripting.md").read_text(encoding="utf-8")


def prices(soup: int, stew: int) -> str:
    return f"name,price\nsoup,{soup}\nstew,{stew}\n"


class Shop:
    """A hub, a colleague, and the clone of the job."""

    def __init__(self, folder: Path) -> None:
        self.ann = Terminal.init(folder / "ann")
        self.ann.commit("start", {"prices.csv": prices(4, 6)})
        self.ann.run("clone", "--bare", ".", "../hub")
        self.ann.run("remote", "add", "origin", str(folder / "hub"))
        self.ann.run("clone", "../hub", "../job")
        self.job = Terminal(folder / "job")

    def night(self, table: str, *, exit_code: int = 0) -> int:
        """Run the job with a generator that prints `table`, and return the job's exit code."""
        self.job.write("fetch-prices", f"#!/bin/sh\nprintf '{table}'\nexit {exit_code}\n")
        (self.job.folder / "fetch-prices").chmod(0o755)
        (script,) = re.findall(r"^```sh\n(#!.*?)^```", PAGE, re.DOTALL | re.MULTILINE)
        self.job.write("../nightly", script)
        return self.job.type_line("sh ../nightly").code

    def published(self) -> str:
        return self.ann.run("-C", "../hub", "cat", "main:prices.csv").out


def test_it_commits_only_a_complete_table_that_has_changed(tmp_path: Path) -> None:
    shop = Shop(tmp_path)
    assert shop.night(prices(4, 6)) == 0
    assert shop.night("name,pri", exit_code=7) == 7
    assert shop.night(prices(5, 6)) == 0
    assert shop.published() == prices(5, 6)
    assert len(shop.job.run("log", "--oneline").out.splitlines()) == 2


def test_it_wins_only_the_row_in_conflict(tmp_path: Path) -> None:
    shop = Shop(tmp_path)
    shop.ann.commit("by hand", {"prices.csv": prices(9, 7)})
    shop.ann.run("push", "origin", "main")
    assert shop.night(prices(5, 6)) == 0
    assert shop.published() == prices(5, 7)


def test_it_catches_up_after_a_night_without_the_hub(tmp_path: Path) -> None:
    shop = Shop(tmp_path)
    away = (tmp_path / "hub").rename(tmp_path / "away")
    assert shop.night(prices(5, 6)) != 0
    away.rename(tmp_path / "hub")
    assert shop.night(prices(5, 6)) == 0
    assert shop.published() == prices(5, 6)
