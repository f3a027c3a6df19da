"""Type commands in a real terminal, and save the picture docs/terminal.svg."""

import io
import os
import pty
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from rich.console import Console
from rich.terminal_theme import MONOKAI
from rich.text import Text

PICTURE = Path(__file__).with_name("terminal.svg")

BEFORE = """
pyvcs init ada; cd ada
printf '{\\n  "title": "Soup",\\n  "serves": 4\\n}\\n' > soup.json; pyvcs commit -Am "a soup"
pyvcs clone . ../ben
sed -i 's/"Soup"/"Leek soup"/' soup.json; pyvcs commit -am "it is leek"
sed -i 's/4/6/' ../ben/soup.json
"""
"""Ada and Ben changed neighbouring lines. The picture starts in Ben's folder."""

SHOWN = (
    "pyvcs diff",
    'pyvcs commit -am "more guests"',
    "pyvcs sync",
    "cat soup.json",
    "pyvcs log --graph --oneline",
)

FONT_OF_ANOTHER_SERVER = re.compile(r"@font-face \{.*?\}", re.DOTALL)


def type_in_terminal(command: str, folder: Path) -> str:
    """Run a command in a pseudo-terminal, and return everything that it shows."""
    ours, theirs = pty.openpty()
    with subprocess.Popen(
        command, shell=True, cwd=folder, stdin=theirs, stdout=theirs, stderr=theirs
    ):
        os.close(theirs)
        shown = b"".join(iter(lambda: read(ours), b""))
    os.close(ours)
    return shown.decode().replace("\r\n", "\n").rstrip("\n")


def read(terminal: int) -> bytes:
    """Return the next output of a terminal, or b"" after all commands have ended."""
    try:
        return os.read(terminal, 4096)
    except OSError:  # on Linux, this means that the other end is closed
        return b""


def main() -> None:
    """Write the picture."""
    os.environ |= {
        "PATH": f"{os.path.dirname(sys.executable)}:{os.environ['PATH']}",
        "PYVCS_AUTHOR_NAME": "Ben",
        "PYVCS_AUTHOR_EMAIL": "ben@example.org",
        "PAGER": "cat",
        "TERM": "xterm-256color",
    }
    console = Console(record=True, width=80, file=io.StringIO(), force_terminal=True)
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["sh", "-ec", BEFORE], cwd=folder, check=True, capture_output=True)
        for command in SHOWN:
            console.print(f"[bold green]$[/] [bold]{command}[/]", highlight=False)
            console.print(Text.from_ansi(type_in_terminal(command, Path(folder) / "ben")))
    picture = console.export_svg(title="pyvcs", theme=MONOKAI, unique_id="terminal")
    PICTURE.write_text(FONT_OF_ANOTHER_SERVER.sub("", picture), encoding="utf-8")


if __name__ == "__main__":
    main()
