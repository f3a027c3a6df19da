"""What `watch --install` writes. tests/e2e/test_watch_service.py runs it under a real systemd."""

import os
import subprocess
from pathlib import Path

import pytest

from pyvcs.ext.watch.service import Service, add_notify_hook
from pyvcs.replica import Replica

pytestmark = [pytest.mark.posix, pytest.mark.slow]


@pytest.fixture(autouse=True)
def desktop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Stand in for systemctl and notify-send, which only print their arguments."""
    for name in ("systemctl", "notify-send"):
        (tmp_path / name).write_text('#!/bin/sh\necho "$@"\n')
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))


@pytest.mark.parametrize(("socket", "is_kept"), [("run/agent", True), ("ssh-Xk/agent.47", False)])
def test_a_unit_keeps_only_an_agent_that_outlasts_the_login(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, socket: str, *, is_kept: bool
) -> None:
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path / "run"))
    monkeypatch.setenv("SSH_AUTH_SOCK", str(tmp_path / socket))
    service = Service(str(tmp_path / "notes"))
    service.install([], None)
    assert (socket in service.path.read_text()) == is_kept


def test_the_hook_does_not_show_the_end_of_what_you_solve_yourself(tmp_path: Path) -> None:
    def shows(*words: str) -> bool:
        return bool(subprocess.check_output([hook, *words], stdin=subprocess.DEVNULL))

    hook = add_notify_hook(Replica.init(tmp_path / "notes"))
    assert shows("commit", "begin")
    assert shows("sync", "end")
    assert not shows("commit", "end")
