"""`serve`, where the parts of the server are not installed."""

from __future__ import annotations

import subprocess
import sys

WITHOUT_UVICORN = """
import sys
sys.modules["uvicorn"] = None  # from now on, importing it fails
from pyvcs.cli.main import main
main(["serve", "--http", "127.0.0.1:0", "notes"])
"""


def test_a_missing_server_says_how_to_install_it() -> None:
    command = [sys.executable, "-c", WITHOUT_UVICORN]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode != 0
    assert "pip install 'pyvcs-store[server]'" in done.stderr
    assert "Traceback" not in done.stderr
