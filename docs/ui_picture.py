"""Take the picture of a commit in `pyvcs ui`."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path

from playwright.sync_api import Browser, sync_playwright

import pyvcs

HERE = Path(__file__).parent
PYVCS = (sys.executable, "-m", "pyvcs")
FEES = b"""berth,length,summer,winter
Dinghy park,4,120,60
Inner pontoon,8,%d,310
Outer pontoon,12,890,450
"""


def take_picture(folder: Path, browser: Browser) -> None:
    """Make a commit that changes a setting and a table, and take its picture."""
    ada = pyvcs.Identity("Ada", "")
    with pyvcs.Repository.init(folder) as club:
        old = {"club.yaml": b"season:\n  opens: April\n", "fees.csv": FEES % 580}
        new = {"club.yaml": b"season:\n  opens: March\n", "fees.csv": FEES % 640}
        club.save({"README.md": b"# Harbour\n", "docs/plan.md": b"", **old}, "Start", author=ada)
        club.save(new, "Open a month earlier", author=ada)
        club.merge()
    command = [*PYVCS, "-C", str(folder), "ui", "--no-browser"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        assert server.stdout is not None
        try:
            page = browser.new_page(viewport={"width": 1000, "height": 530})
            page.goto(server.stdout.readline().strip())
            page.get_by_role("link", name="Open a month earlier").click()
            page.get_by_role("table").wait_for()
            page.screenshot(path=HERE / "ui.png")
        finally:
            server.terminate()


def main() -> None:
    """Take the picture in a temporary repository."""
    options = ["--no-sandbox"] if os.getuid() == 0 else []
    with tempfile.TemporaryDirectory() as folder, sync_playwright() as driver:
        browser = driver.chromium.launch(executable_path="/usr/bin/chromium", args=options)
        take_picture(Path(folder, "harbour"), browser)
        browser.close()


if __name__ == "__main__":
    main()
