"""Take the pictures of a commit and of conflicts in `pyvcs ui`."""

import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from playwright.sync_api import Browser, Page, sync_playwright

import pyvcs

HERE = Path(__file__).parent
PYVCS = (sys.executable, "-m", "pyvcs")
FEES = b"""berth,length,summer,winter
Dinghy park,4,120,60
Inner pontoon,8,%d,310
Outer pontoon,12,890,450
"""


@contextmanager
def opened(folder: Path, browser: Browser) -> Iterator[Page]:
    """Run `pyvcs ui` in a folder, and yield its page."""
    command = [*PYVCS, "-C", str(folder), "ui", "--no-browser"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        assert server.stdout is not None
        try:
            page = browser.new_page(viewport={"width": 1000, "height": 530})
            page.goto(server.stdout.readline().strip())
            yield page
        finally:
            server.terminate()


def take_commit(folder: Path, browser: Browser) -> None:
    """Make a commit that changes a setting and a table, and take its picture."""
    ada = pyvcs.Identity("Ada", "")
    with pyvcs.Repository.init(folder) as club:
        old = {"club.yaml": b"season:\n  opens: April\n", "fees.csv": FEES % 580}
        new = {"club.yaml": b"season:\n  opens: March\n", "fees.csv": FEES % 640}
        club.save({"README.md": b"# Harbour\n", "docs/plan.md": b"", **old}, "Start", author=ada)
        club.save(new, "Open a month earlier", onto="main", author=ada)
        club.merge()
    with opened(folder, browser) as page:
        page.get_by_role("link", name="Open a month earlier").click()
        page.get_by_role("table").wait_for()
        page.screenshot(path=HERE / "ui.png")


def take_conflicts(folder: Path, browser: Browser) -> None:
    """Let a `pull` stop at a value and a row of a table, and take the picture of its conflicts."""
    ada, bob = folder / "harbour", folder / "bob"

    def commit(clone: Path, name: str, message: str, *, opens: str, berth: str) -> None:
        (clone / "club.json").write_text(f'{{"opens": "{opens}"}}\n', encoding="utf-8")
        (clone / "fees.csv").write_text(f"berth,pier,fee,free\n{berth}\n", encoding="utf-8")
        for key, value in (("user.name", name), ("user.email", f"{name}@example.com")):
            subprocess.run([*PYVCS, "config", key, value], cwd=clone, check=True)
        subprocess.run([*PYVCS, "commit", "-qAm", message], cwd=clone, check=True)

    subprocess.run([*PYVCS, "init", "-q", bob], check=True)
    commit(bob, "Bob", "List the fees", opens="April", berth="Dinghy,North,40,12")
    subprocess.run([*PYVCS, "clone", "-q", bob, ada], check=True)
    commit(bob, "Bob", "Allow for the repairs", opens="May", berth="Dinghy,North,50,12")
    commit(ada, "Ada", "Plan a longer season", opens="March", berth="Dinghy,North,45,12")
    subprocess.run([*PYVCS, "pull"], cwd=ada, check=False, capture_output=True)
    with opened(ada, browser) as page:
        page.locator("#waiting a").click()
        page.get_by_text("Edit the row").wait_for()
        page.set_viewport_size({"width": 1100, "height": 1050})
        page.screenshot(path=HERE / "conflicts.png")


def main() -> None:
    """Take the pictures in temporary repositories."""
    options = ["--no-sandbox"] if os.getuid() == 0 else []
    with tempfile.TemporaryDirectory() as folder, sync_playwright() as driver:
        browser = driver.chromium.launch(executable_path="/usr/bin/chromium", args=options)
        take_commit(Path(folder, "harbour"), browser)
        take_conflicts(Path(folder, "clones"), browser)
        browser.close()


if __name__ == "__main__":
    main()
