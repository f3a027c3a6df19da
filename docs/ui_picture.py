"""Take the picture of a history in `pyvcs ui`."""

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


def take_history(folder: Path, browser: Browser) -> None:
    """Make a history with live edits, a tag and a merge, and take its picture."""
    ada, bob = (pyvcs.Identity(name, "") for name in ("Ada", "Bob"))
    with pyvcs.Repository.init(folder) as notes:
        files = {"README.md": b"# Harbour\n", "docs/plan.md": b"", "board.json": b'{"boats": 0}'}
        notes.save(files, "Start the notes of the club", author=ada)
        fees = notes.save({"fees.csv": b""}, "List the fees", author=bob)
        notes.create_tag("v1.0", at=fees.merged)
        for number in range(12):
            notes.save(
                {"board.json": {"boats": number + 1}}, "Count", author=(ada, bob)[number % 2]
            )
        laptop = pyvcs.Repository.in_memory()
        laptop.sync(notes)
        for store, author, plan in (
            (notes, ada, "Paint the hull first"),
            (laptop, bob, "Book the crane"),
        ):
            last = store.save({"docs/plan.md": plan.encode()}, plan, author=author)
        laptop.sync(notes)
        notes.create_branch("regatta", at=last.merged)
        notes.merge()
    command = [*PYVCS, "-C", str(folder), "ui", "--no-browser"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        assert server.stdout is not None
        page = browser.new_page(viewport={"width": 1000, "height": 480})
        page.goto(server.stdout.readline().strip())
        page.locator(".markdown").wait_for()
        page.get_by_role("navigation").get_by_role("link", name="History").click()
        page.get_by_text("12 edits").wait_for()
        page.screenshot(path=HERE / "ui.png")
        server.terminate()


def main() -> None:
    """Take the picture in a temporary repository."""
    options = ["--no-sandbox"] if os.getuid() == 0 else []
    with tempfile.TemporaryDirectory() as folder, sync_playwright() as driver:
        browser = driver.chromium.launch(executable_path="/usr/bin/chromium", args=options)
        take_history(Path(folder, "harbour"), browser)
        browser.close()


if __name__ == "__main__":
    main()
