"""Two browsers and vim on one JSON file.

    python examples/live_board.py [FOLDER FOR PICTURES]

Bob's browser goes offline, and all three people edit. Two of them change the title. When Bob is
online again, all other edits merge, and one click resolves the conflict for everyone. If there is a
display, you see the windows, and can continue to use them afterwards.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Generator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from playwright.sync_api import Browser, Locator, Page, expect, sync_playwright

PYVCS = (sys.executable, "-m", "pyvcs")
BOARD = {
    "title": "Harbour",
    "open": True,
    "cards": [{"id": 1, "text": "Paint the hull"}, {"id": 2, "text": "Mend the sails"}],
}
IS_VISIBLE = "DISPLAY" in os.environ or "WAYLAND_DISPLAY" in os.environ


def tell(text: str) -> None:
    """Print what happens next."""
    print(f"\n== {text}", flush=True)


def run(*words: str, at: Path) -> str:
    """Run a command as Cleo, show it, and return what it printed."""
    print(f"cleo$ {' '.join(words)}", flush=True)
    person = {"PYVCS_AUTHOR_NAME": "Cleo", "PYVCS_AUTHOR_EMAIL": "cleo@example.org"}
    command = [*PYVCS, *words[1:]] if words[0] == "pyvcs" else words
    done = subprocess.run(
        command, cwd=at, env={**os.environ, **person}, capture_output=True, text=True, check=True
    )
    print(done.stdout, end="", flush=True)
    return done.stdout


def count_conflicts(clone: Path) -> int:
    """Return how many conflicts a clone has."""
    command = [*PYVCS, "conflicts", "--json"]
    listed = subprocess.run(command, cwd=clone, stdout=subprocess.PIPE, check=False)
    return len(json.loads(listed.stdout))


def wait_until(has_arrived: Callable[[], bool]) -> None:
    """Wait until the watcher has brought a change to Cleo's clone."""
    deadline = time.monotonic() + 60
    while not has_arrived():
        if time.monotonic() > deadline:
            raise TimeoutError("the change did not reach Cleo's clone within a minute")
        time.sleep(0.1)


@contextmanager
def running(*words: str, at: Path) -> Generator[subprocess.Popen[str]]:
    """Run a pyvcs command in the background."""
    with (at.parent / f"{at.name}.log").open("w") as log:
        process = subprocess.Popen(
            [*PYVCS, *words], cwd=at, stdout=subprocess.PIPE, stderr=log, text=True
        )
        try:
            yield process
        finally:
            process.terminate()
            process.communicate()


class Window:
    """A browser window of one person, with the board open."""

    def __init__(self, browser: Browser, url: str, token: str, colours: Any) -> None:
        size: Any = {"width": 1000, "height": 620}
        self.context = browser.new_context(color_scheme=colours, viewport=size)
        self.page: Page = self.context.new_page()
        self.page.goto(f"{url}#token={token}")
        self.page.get_by_role("navigation").get_by_text("board.json").click()
        self.sees("/title", "Harbour")

    def field(self, pointer: str) -> Locator:
        """Return the field of a value."""
        return self.page.locator(f'.member [data-kind][data-pointer="{pointer}"]')

    def sees(self, pointer: str, value: str) -> None:
        """Wait until a field has this value."""
        expect(self.field(pointer)).to_have_value(value, timeout=60_000)


def play(folder: Path, browser: Browser, pictures: Path | None) -> None:
    """Run the whole demonstration."""
    server, clone = folder / "server", folder / "cleo"
    server.mkdir()
    run("pyvcs", "init", at=server)
    (server / "board.json").write_text(json.dumps(BOARD, indent=2) + "\n")
    (server / ".pyvcs.toml").write_text('version = 1\nlive = ["board.json"]\n')
    run("pyvcs", "commit", "-Am", "a board", at=server)
    tokens = [run("pyvcs", "token", "add", name, at=server).strip() for name in ("Ada", "Bob")]
    run("pyvcs", "clone", "server", "cleo", at=folder)
    with (
        running("serve", "--http", "127.0.0.1:0", at=server) as serving,
        running("watch", "--every", "0.5", at=clone),
    ):
        assert serving.stdout is not None
        url = serving.stdout.readline().strip()
        ada = Window(browser, url, tokens[0], "light")
        bob = Window(browser, url, tokens[1], "dark")
        edit(ada, bob, clone)
        for name, window in {"light": ada, "dark": bob}.items():
            expect(window.page.locator(".conflict")).to_contain_text("Regatta", timeout=60_000)
            if pictures is not None:
                window.page.screenshot(path=pictures / f"live-{name}.png")
        settle(ada, bob, clone)
        if IS_VISIBLE and sys.stdin.isatty():
            input("\nYou can continue in both windows, or edit the file. Press Enter to stop. ")


def edit(ada: Window, bob: Window, clone: Path) -> None:
    """Let all three edit, one of them offline."""
    tell("Bob's browser goes offline. He and Ada both change the title. Bob also changes a card.")
    bob.context.set_offline(True)
    bob.field("/title").fill("Regatta")
    bob.field("/cards/0/text").fill("Paint the hull red")
    ada.field("/title").fill("Old harbour")
    # If the file changed while vim has it open, vim would ask before it writes.
    wait_until(lambda: "Old harbour" in (clone / "board.json").read_text())
    tell("Cleo edits another card, in vim. Her clone commits and syncs by itself.")
    run("vim", "-es", "-c", "%s/Mend the sails/Buy new sails/", "-c", "wq", "board.json", at=clone)
    ada.sees("/cards/1/text", "Buy new sails")
    tell("Bob is back online. Everything merges except the title: both windows show the conflict.")
    bob.context.set_offline(False)
    for window in (ada, bob):
        window.sees("/cards/0/text", "Paint the hull red")
        window.sees("/cards/1/text", "Buy new sails")


def settle(ada: Window, bob: Window, clone: Path) -> None:
    """Resolve the conflict with one click, and check that it is resolved everywhere."""
    wait_until(lambda: count_conflicts(clone) == 1)
    tell("Ada resolves it with one click, for everyone.")
    ada.page.click('.sides > div:has-text("Regatta") button')
    for window in (ada, bob):
        expect(window.page.locator(".conflict")).to_have_count(0, timeout=60_000)
        window.sees("/title", "Regatta")
    # The file can't tell: it shows "Regatta" while the conflict is still open, too.
    wait_until(lambda: count_conflicts(clone) == 0)
    run("pyvcs", "conflicts", at=clone)
    run("pyvcs", "blame", "board.json", "--pointer", "/title", at=clone)


def main() -> None:
    """Run the demonstration in a temporary folder."""
    chromium = shutil.which("chromium") or shutil.which("google-chrome")
    if chromium is None or shutil.which("vim") is None:
        sys.exit("this needs chromium and vim: apt install chromium vim")
    options = ["--no-sandbox"] if hasattr(os, "getuid") and os.getuid() == 0 else []
    with tempfile.TemporaryDirectory(prefix="pyvcs-demo-") as folder, sync_playwright() as driver:
        browser = driver.chromium.launch(
            executable_path=chromium,
            args=options,
            headless=not IS_VISIBLE,
            slow_mo=500 if IS_VISIBLE else 0,
        )
        play(Path(folder), browser, Path(sys.argv[1]) if sys.argv[1:] else None)
        browser.close()


if __name__ == "__main__":
    main()
