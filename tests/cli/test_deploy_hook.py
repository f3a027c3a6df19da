"""The hook `deploy` after `sync`."""

import json
import os
from pathlib import Path

import pytest

from support.terminals.hosts import LOAD, loaded, new_admin, new_host, set_deploy

pytestmark = pytest.mark.posix


@pytest.mark.slow
def test_it_runs_until_it_has_succeeded_for_the_commit(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    host.write("../busy", "")
    for _ in range(2):
        assert host.run("sync", check=False).code == 1
    assert "Not deployed: the deploy hook" in host.run("status").out
    assert "last deployed" not in host.run("status").out
    assert "exited with 1" in json.loads(host.run("status", "--json").out)["deploy_failure"]
    (tmp_path / "busy").unlink()
    for _ in range(2):
        host.run("sync")
    assert loaded(host) == ["1"]
    assert json.loads(host.run("status", "--json").out)["deploy_failure"] is None


@pytest.mark.slow
def test_a_failure_leads_back_to_the_last_deployed_commit(tmp_path: Path) -> None:
    admin = new_admin(tmp_path)
    host = new_host(admin)
    set_deploy(host, f"! grep -q broken shop && {LOAD}")
    host.run("sync")
    for text in ("broken", "still broken"):
        admin.commit(text, {"shop": text})
        command = host.run("sync", check=False).err.split("`")[-2]
        assert command in host.run("status").out
    host.type_line(command)
    host.run("sync")
    assert loaded(host) == ["1", "1"]


@pytest.mark.slow
def test_it_runs_again_after_a_kill(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    set_deploy(host, "kill -9 $PPID")
    assert host.run_process("sync", check=False).code == -9
    assert "has not finished" in host.run("status").out
    set_deploy(host, LOAD)
    host.run("sync")
    assert loaded(host) == ["1"]


@pytest.mark.slow
def test_it_waits_for_the_hook_of_a_killed_sync(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("pyvcs.hooks.MAX_OVERLAP_SECONDS", 0)
    host = new_host(new_admin(tmp_path))
    set_deploy(host, "exec < ../pipe > /dev/null 2>&1; kill -9 $PPID; exec cat")
    os.mkfifo(tmp_path / "pipe")
    with (tmp_path / "pipe").open("r+b", buffering=0):  # The hook runs until we close the pipe.
        assert host.run_process("sync", check=False).code == -9
        set_deploy(host, LOAD)
        assert "in use" in host.run("sync", check=False).err
    assert loaded(host) == []
    monkeypatch.setattr("pyvcs.hooks.MAX_OVERLAP_SECONDS", 60)
    host.run("sync")
    assert loaded(host) == ["1"]


@pytest.mark.slow
def test_it_does_not_wait_for_a_server_that_the_hook_has_started(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("pyvcs.hooks.MAX_OVERLAP_SECONDS", 0)
    admin = new_admin(tmp_path)
    host = new_host(admin)
    set_deploy(host, "exec 8< ../pipe; cat <&8 > /dev/null 2>&1 &")
    os.mkfifo(tmp_path / "pipe")
    with (tmp_path / "pipe").open("r+b", buffering=0):  # The server runs until we close the pipe.
        host.run("sync")
        admin.commit("second", {"shop": "2\n"})
        set_deploy(host, LOAD)
        host.run("sync")
    assert loaded(host) == ["2"]


@pytest.mark.slow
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


@pytest.mark.slow
def test_it_waits_while_most_files_are_gone(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    host.type_line("rm blog wiki")
    assert host.run("sync", check=False).code == 1
    assert loaded(host) == []


@pytest.mark.slow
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


@pytest.mark.slow
def test_it_can_sync_without_waiting_for_itself(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    set_deploy(host, f"pyvcs sync -q && {LOAD}")
    host.run("sync")
    assert loaded(host) == ["1"]


@pytest.mark.slow
def test_it_waits_while_a_sync_is_stopped_at_a_conflict(tmp_path: Path) -> None:
    admin = new_admin(tmp_path)
    host = new_host(admin)
    admin.commit("second", {"shop": "2\n"})
    host.write("shop", "3\n")
    assert host.run("sync", "--stop-on-conflict", check=False).code == 1
    host.run("restore", ".")
    host.run("sync")
    assert loaded(host) == ["2"]


@pytest.mark.slow
@pytest.mark.parametrize("accident", ["rm wiki", "cp /dev/null wiki"])
def test_it_runs_despite_a_single_vanished_file(tmp_path: Path, accident: str) -> None:
    host = new_host(new_admin(tmp_path))
    host.type_line(accident)
    host.run("sync")
    assert loaded(host) == ["1"]


@pytest.mark.slow
@pytest.mark.parametrize("drop", ["pyvcs restore shop", "cp -p ../admin/shop shop"])
def test_it_runs_when_a_hotfix_is_dropped_but_not_for_an_edit(tmp_path: Path, drop: str) -> None:
    host = new_host(new_admin(tmp_path))
    host.run("sync")
    host.write("shop", "3\n")
    host.write("blog", "another hotfix\n")
    host.run("sync")
    assert loaded(host) == ["1"]
    assert host.type_line(drop).err == ""
    for _ in range(2):
        host.run("sync")
    assert loaded(host) == ["1", "1"]


@pytest.mark.slow
def test_it_runs_even_if_no_sync_saw_the_hotfix(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    host.run("sync")
    host.type_line("echo 3 > shop && pyvcs restore shop")
    host.run("sync")
    assert loaded(host) == ["1", "1"]


@pytest.mark.slow
def test_a_backup_with_hard_links_does_not_start_it(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    host.run("sync")
    host.write("blog", "half typed\n")
    host.type_line("ln shop ../backup && chmod 640 shop")
    host.run("sync")
    assert loaded(host) == ["1"]


@pytest.mark.slow
def test_a_hook_that_touches_a_file_does_not_start_itself(tmp_path: Path) -> None:
    host = new_host(new_admin(tmp_path))
    set_deploy(host, f"touch shop && {LOAD}")
    for _ in range(2):
        host.run("sync")
    assert loaded(host) == ["1"]
