"""docs/guides/tables.md, typed as it stands."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from support.project_files import ROOT
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("perl"), reason="the page edits its table with perl")
def test_the_page_runs_as_it_is_shown(tmp_path: Path) -> None:
    check((ROOT / "docs/guides/tables.md").read_text(encoding="utf-8"), Terminal(tmp_path))
