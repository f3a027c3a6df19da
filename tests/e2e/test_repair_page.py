"""docs/guides/repair.md, typed as it stands, on a disk that loses a commit."""

from pathlib import Path

import pytest

from support.project_files import ROOT
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check

PAGE = (ROOT / "docs/guides/repair.md").read_text(encoding="utf-8")


@pytest.mark.slow
def test_a_backup_restores_a_lost_commit_and_a_repository_repairs_its_backup(tmp_path: Path):
    ada = Terminal.init(tmp_path / "ada")
    ada.commit("leek", {"menu": "leek\n"})
    [first_commit] = ada.folder.glob(".pyvcs/objects/*.pack")
    for soup in ("onion", "pea"):
        ada.commit(soup, {"menu": f"{soup}\n"})
    back_up, _, repair = PAGE.replace("/media/usb", "..").partition("## Find damage")

    check(back_up, ada)
    assert ada.read("../recovered/menu") == "pea\n"
    first_commit.unlink()
    # The page shows both streams in the order in which a terminal does.
    check(repair.replace("--from ../backup", "--from ../backup 2>&1"), ada)
    assert ada.run("cat", "main~2:menu").out == "leek\n"

    files = [path for path in (tmp_path / "backup").rglob("*") if path.is_file()]
    largest = max(files, key=lambda path: path.stat().st_size)
    largest.chmod(0o600)
    largest.write_bytes(largest.read_bytes()[:-40])
    assert ada.run("fsck", "../backup", check=False).code == 7
    ada.run("sync", "--repack", "../backup")
    ada.run("fsck", "../backup")
