"""The hook `deploy` after `sync`."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from support.terminals.hosts import LOAD, loaded, new_admin, new_host, set_deploy

pytestmark = pytest.mark.posix


def test_it_runs_until_it_has_succeeded_for_the_commit(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    host.write("../busy", "")
    for _ in range(2):
        assert host.run("sync", check=False).code == 1
    assert "Not deployed: the hook deploy" in host.run("status").out
    assert "exited with 1" in json.loads(host.run("status", "--json").out)["deploy_failure"]
    (tmp_path / "busy").unlink()
    for _ in range(2):
        host.run("sync")
    assert loaded(host) == ["1"]
    assert json.loads(host.run("status", "--json").out)["deploy_failure"] is None


def test_it_runs_again_after_a_kill(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    set_deploy(host, "kill -9 $PPID")
    assert host.run_process("sync", check=False).code == -9
    assert "has not finished" in host.run("status").out
    set_deploy(host, LOAD)
    host.run("sync")
    assert loaded(host) == ["1"]


def test_it_loads_the_resolution_and_never_the_conflict(tmp_path: Path) -> None:
    admin = new_admin(tmp_path)
    host = new_host(admin)
    admin.commit("second", {"shop": "2\n"})
    host.commit("hotfix", {"shop": "3\n"})
    assert "because there are conflicts" in host.run("sync", check=False).err
    host.run("resolve", "shop", "--theirs")
    host.run("commit", "-m", "resolve")
    host.run("sync")
    assert loaded(host) == ["2"]


def test_it_waits_while_most_files_are_gone(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    host.type_line("rm blog wiki")
    assert host.run("sync", check=False).code == 1
    assert loaded(host) == []


def test_a_hook_that_cannot_run_is_a_failure_until_you_remove_it(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    hook = host.folder / ".pyvcs/hooks/deploy"
    hook.write_text("#!/no/such/shell\n")
    assert "did not start" in host.run("sync", check=False).err
    hook.chmod(0o644)
    assert host.run("sync", check=False).code == 1
    hook.unlink()
    host.run("sync")
    assert "Not deployed" not in host.run("status").out


def test_it_can_sync_without_waiting_for_itself(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    set_deploy(host, f"pyvcs sync -q && {LOAD}")
    host.run("sync")
    assert loaded(host) == ["1"]


def test_it_waits_while_a_sync_is_stopped_at_a_conflict(tmp_path: Path) -> None:
    admin = new_admin(tmp_path)
    host = new_host(admin)
    admin.commit("second", {"shop": "2\n"})
    host.write("shop", "3\n")
    assert host.run("sync", "--stop-on-conflict", check=False).code == 1
    host.run("restore", ".")
    host.run("sync")
    assert loaded(host) == ["2"]


@pytest.mark.parametrize("accident", ["rm wiki", "cp /dev/null wiki"])
def test_it_waits_for_a_single_vanished_file(tmp_path: Path, accident: str) -> None:
    host = new_host(new_admin(tmp_path))
    host.type_line(accident)
    assert "wiki" in host.run("sync", check=False).err
    assert loaded(host) == []
    host.run("restore", ".")
    host.run("sync")
    assert loaded(host) == ["1"]


def test_dropping_a_hotfix_says_that_the_service_needs_a_reload(tmp_path: Path) -> None:
    admin = new_admin(tmp_path)
    host = new_host(admin)
    host.run("sync")
    assert host.run("restore", ".").err == ""
    for machine in (admin, host):
        machine.write("shop", "3\n")
    assert admin.run("restore", ".").err == ""
    assert "reload your service yourself" in host.run("restore", ".").err
    host.run("sync")
    assert loaded(host) == ["1"]
