"""Commands collect garbage rarely. Services must not, or they would run out of open files."""

import subprocess
import sys
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

# A service sets up its log just before it starts to work.
RUN_UNTIL_THE_LOG_STARTS = """
import gc, sys
from pyvcs.cli.main import main

def stop_at_log(frame, event, argument):
    if frame.f_code.co_name == "start_log":
        sys.exit()

usual = gc.get_threshold()
gc.disable()  # support/tracing.py says why
sys.settrace(stop_at_log)
try:
    main()
finally:
    print("usual" if gc.get_threshold() == usual else "rare")
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "expected"),
    [("status", "rare"), ("watch", "usual"), ("serve --http 127.0.0.1:0", "usual")],
)
def test_only_services_keep_the_usual_collector(tmp_path: Path, line: str, expected: str) -> None:
    terminal = Terminal.init(tmp_path / "here")
    command = [sys.executable, "-c", RUN_UNTIL_THE_LOG_STARTS, *line.split()]
    out = subprocess.check_output(
        command, cwd=terminal.folder, env=terminal.environ, text=True, timeout=60
    )
    assert out.splitlines()[-1] == expected
