"""docs/guides/tables.md, typed as it stands."""

from __future__ import annotations

from pathlib import Path

import pytest

from support.project_files import ROOT
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check


@pytest.mark.slow
@pytest.mark.posix
def test_the_page_runs_as_it_is_shown(tmp_path: Path) -> None:
    check((ROOT / "docs/guides/tables.md").read_text(encoding="utf-8"), Terminal(tmp_path))


@pytest.mark.slow
@pytest.mark.posix
def test_the_history_of_a_value_in_the_page_for_scripts(tmp_path: Path) -> None:
    check((ROOT / "docs/reference/scripting.md").read_text(encoding="utf-8"), Terminal(tmp_path))
