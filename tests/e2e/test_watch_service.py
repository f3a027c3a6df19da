"""`pyvcs watch --install` and `--uninstall`, under a real systemd."""

import os
import re
import shutil
import signal
import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from pyvcs.cli.exit_codes import NEEDS_ATTENTION, REFUSED
from pyvcs.replica import Replica
from pyvcs.sync.peer.peers import PeerStore
from support.project_files import ROOT
from support.terminals.terminal import Done, Terminal
from support.user_systemd import Login, logged_in
from support.waiting import wait_until

pytestmark = [pytest.mark.root, pytest.mark.needs("systemctl", "unshare", "nsenter")]

ODD_NAME = '100% of %h $HOME ${x} "Ann\'s" \\ Notizbücher\n'


@pytest.fixture
def runtime() -> Iterator[Path]:
    with TemporaryDirectory() as folder:
        yield Path(folder)


@pytest.fixture
def home(tmp_path: Path) -> Path:
    """A home folder whose services restart at once."""
    home = Terminal(tmp_path / "home")
    home.write(".config/systemd/user/pyvcs-.service.d/quick.conf", "[Service]\nRestartSec=0.2\n")
    return home.folder


@pytest.fixture
def login(home: Path, runtime: Path) -> Iterator[Login]:
    with logged_in(home, runtime) as login:
        yield login


@pytest.fixture
def desktop(tmp_path: Path) -> Terminal:
    """A folder with a `notify-send` that appends its messages to the file `shown`."""
    desktop = Terminal(tmp_path / "desktop")
    desktop.write("shown", "")
    desktop.write("notify-send", f'#!/bin/sh\necho "$2: $3" >> {desktop.folder}/shown\n')
    (desktop.folder / "notify-send").chmod(0o755)
    return desktop


def notes_in(folder: Path) -> Path:
    Terminal(folder).write("todo.md", "milk\n")
    return folder


def install(login: Login, folder: Path, *arguments: str, **variables: str) -> str:
    """Install a service, which must work, and return its name."""
    done = login.pyvcs(folder, "watch", "--install", "--every=0.1", *arguments, **variables)
    assert done.code == 0, done
    return service_in(done)


def service_in(done: Done) -> str:
    return str(re.findall("journalctl --user-unit (.*)`", done.err)[0])


def units(login: Login) -> list[str]:
    """Return the names of the units of pyvcs, and of the links that enable them."""
    return sorted(path.name for path in login.home.rglob("pyvcs-*.service"))


def pid_of(login: Login, service: str) -> int:
    return int(login.systemctl("show", "--value", "--property=MainPID", service))


def arguments_of(login: Login, service: str) -> list[str]:
    words = os.fsdecode(Path(f"/proc/{pid_of(login, service)}/cmdline").read_bytes()).split("\0")
    return words[words.index("watch") + 1 : -1]


def check_syncs(folder: Path, stick: Path, text: str) -> None:
    """Edit a note, and wait until another machine receives it."""
    (folder / "todo.md").write_text(text)
    other = Terminal(stick.with_name(f"{stick.name}-reader"))

    def has_arrived() -> bool:
        other.run("watch", "--once", "--pull", str(stick))
        return other.read("todo.md") == text

    wait_until(has_arrived, "the edit")


def test_a_folder_syncs_after_a_kill_and_a_reboot_until_you_uninstall(
    home: Path, runtime: Path, tmp_path: Path
) -> None:
    """Guard: Every word of the unit is quoted, and no shell parses it. Python runs with `-P`, and a
    hook must be yours. The unit gets no token or key, but it does get `GIT_SSH_COMMAND` and
    `PYVCS_SSH`.
    """
    notes, stick = notes_in(home / ODD_NAME), tmp_path / "stick"
    with logged_in(home, runtime) as login:
        service = install(login, notes, str(stick))
        for number in (signal.SIGKILL, signal.SIGTERM):
            killed = pid_of(login, service)
            assert killed
            os.kill(killed, number)
            wait_until(lambda: pid_of(login, service) not in (0, killed), "a restart")  # noqa: B023
            check_syncs(notes, stick, f"after {number}\n")
    with logged_in(home, runtime) as login:
        check_syncs(notes, stick, "after a reboot\n")
        for _ in range(2):
            assert login.pyvcs(notes, "watch", "--uninstall").code == 0
        assert (pid_of(login, service), units(login)) == (0, [])
        assert "todo.md" in login.pyvcs(notes, "ls-files").out
    assert (notes / "todo.md").read_text() == "after a reboot\n"


def test_each_folder_has_its_own_service_and_options(login: Login, tmp_path: Path) -> None:
    notes, host = notes_in(login.home / "notes"), Terminal(login.home / "www/notes").folder
    stick = str(tmp_path / "stick")
    first = install(login, notes, "--no-verify", "--allow-unrelated-histories", stick)
    # Only this shell knows the other folder for settings.
    second = install(login, host, "--pull", stick, XDG_CONFIG_HOME=str(tmp_path / "settings"))
    assert arguments_of(login, first) == ["--every=0.1", "--no-verify"]
    assert arguments_of(login, second) == ["--every=0.1", "--pull"]
    login.pyvcs(notes, "init", "--folder", "../backup")
    assert install(login, notes, "--no-commit", "../backup") == first
    assert arguments_of(login, first) == ["--every=0.1", "--no-commit", f"{login.home}/backup"]
    login.pyvcs(host, "watch", "--uninstall", XDG_CONFIG_HOME=str(tmp_path / "settings"))
    assert pid_of(login, first)
    assert (pid_of(login, second), units(login)) == (0, [first, first])


def test_installing_again_keeps_a_backup_that_you_have_added(login: Login, tmp_path: Path) -> None:
    notes, stick, backup = notes_in(login.home / "notes"), tmp_path / "stick", tmp_path / "backup"
    install(login, notes, str(stick))
    login.pyvcs(notes, "init", "--folder", str(backup))
    login.pyvcs(notes, "watch", "--once", "--every=0.1", str(backup))
    assert arguments_of(login, install(login, notes, str(stick))) == ["--every=0.1"]
    check_syncs(notes, backup, "tea\n")
    # Origin may be a public template, so naming another remote must still exclude it.
    assert arguments_of(login, install(login, notes, str(backup))) == ["--every=0.1", "remote2"]


@pytest.mark.parametrize("option", ["--no-verify", "--pull"])
def test_a_service_for_a_backup_names_the_command_that_syncs_with_both(
    login: Login, tmp_path: Path, option: str
) -> None:
    notes, stick, backup = notes_in(login.home / "notes"), tmp_path / "stick", tmp_path / "backup"
    install(login, notes, str(stick))
    login.pyvcs(notes, "init", "--folder", str(backup))
    command = "watch", "--install", "--every=0.1", option, str(backup)
    first, again = (login.pyvcs(notes, *command) for _ in range(2))
    assert "leaves out origin" in first.err
    assert "leaves out" not in again.err
    [hint] = re.findall("all of origin, remote2, run `(.*)`", first.err)
    followed = login.run("sh", "-c", hint, folder=notes, PATH=Terminal(notes).environ["PATH"])
    assert (followed.code, "leaves out" in followed.err) == (0, False)
    assert arguments_of(login, service_in(followed)) == ["--every=0.1", option]
    for remote in (stick, backup):
        other = Terminal(tmp_path / f"other-{remote.name}")
        other.run("clone", str(stick), ".")
        other.commit("new", {f"{remote.name}.md": "tea\n"})
        other.run("sync", str(remote))
        wait_until((notes / f"{remote.name}.md").exists, f"the note from {remote}")


def test_a_moved_folder_loses_its_old_service_but_a_copied_one_keeps_it(
    login: Login, tmp_path: Path
) -> None:
    notes, stick = notes_in(login.home / "notes"), tmp_path / "stick"
    old = install(login, notes, str(stick))
    login.systemctl("stop", old)  # Its temporary files would disturb the copy.
    copy = install(login, shutil.copytree(notes, login.home / "copy"))
    assert set(units(login)) == {old, copy}
    login.systemctl("start", old)
    wait_until(lambda: "watcher is running" in login.pyvcs(notes, "status").out, "a round")
    moved = notes.rename(login.home / "moved")
    hint = "`pyvcs watch --install` again, with the same options"
    wait_until(lambda: hint in login.pyvcs(moved, "status").out, "the hint")
    new = install(login, moved)
    assert (pid_of(login, old), set(units(login))) == (0, {new, copy})
    check_syncs(moved, stick, "tea\n")


def test_a_missing_folder_is_reported_once_and_syncs_when_it_is_back(
    login: Login, desktop: Terminal, tmp_path: Path
) -> None:
    notes, stick = notes_in(login.home / "notes"), tmp_path / "stick"
    service = install(login, notes, str(stick), PATH=f"{desktop.folder}:/usr/bin")
    login.systemctl("stop", service)
    assert desktop.read("shown") == ""
    away = notes.rename(tmp_path / "other disk")
    login.systemctl("start", service)
    restarts = ("show", "--value", "--property=NRestarts", service)
    wait_until(lambda: int(login.systemctl(*restarts)) > 3, "further attempts")
    assert desktop.read("shown").count(f"{notes}: exit problem begins: This folder is missing") == 1
    away.rename(notes)
    check_syncs(notes, stick, "tea\n")


def test_a_folder_is_reported_each_time_that_it_goes_missing(
    login: Login, desktop: Terminal, tmp_path: Path
) -> None:
    notes, stick = notes_in(login.home / "notes"), tmp_path / "stick"
    service = install(login, notes, str(stick), PATH=f"{desktop.folder}:/usr/bin")
    for times in (1, 2):
        away = notes.rename(tmp_path / "other disk")
        login.systemctl("kill", "--signal=KILL", service)
        wait_until(lambda n=times: desktop.read("shown").count("is missing") == n, "the notice")
        away.rename(notes)
        check_syncs(notes, stick, f"{times} cups of tea\n")


def test_a_link_at_the_former_path_hides_no_service(login: Login, tmp_path: Path) -> None:
    notes = notes_in(login.home / "notes")
    service = install(login, notes, str(tmp_path / "stick"))
    notes.symlink_to(notes.rename(tmp_path / "large disk"))
    assert login.pyvcs(notes, "watch", "--uninstall").code == 0
    assert (pid_of(login, service), units(login)) == (0, [])


def test_the_service_of_dotfiles_reports_a_missing_drive_and_catches_up(
    login: Login, desktop: Terminal, tmp_path: Path
) -> None:
    home, stick = Terminal(notes_in(login.home)), tmp_path / "stick"
    assert login.pyvcs(home.folder, "watch", "--install", str(stick)).code == REFUSED
    home.write(".pyvcsignore", "/*\n!/todo.md\n")
    home.write("click.py", "raise SystemExit('a synced module was imported')")
    service = install(login, home.folder, str(stick), PATH=f"{desktop.folder}:/usr/bin")
    assert home.read(".pyvcs/hooks/notify") in (ROOT / "docs/reference/hooks.md").read_text()
    away = stick.rename(tmp_path / "away")
    wait_until(lambda: f"{home.folder}: sync problem begins" in desktop.read("shown"), "a problem")
    away.rename(stick)
    wait_until(lambda: "sync problem ends" in desktop.read("shown"), "its end")
    check_syncs(home.folder, stick, "tea\n")
    assert login.pyvcs(notes_in(home.folder / "notes"), "watch", "--uninstall").code == REFUSED
    assert pid_of(login, service)


def test_a_broken_pyvcs_is_reported_once_and_installing_again_repairs_it(
    login: Login, desktop: Terminal, tmp_path: Path
) -> None:
    notes, stick = notes_in(login.home / "notes"), tmp_path / "stick"
    old_place = tmp_path / "old place"
    old_place.symlink_to(sys.prefix)
    command = [f"{old_place}/bin/python", "-m", "pyvcs", "watch", "--install", str(stick)]
    service = service_in(login.run(*command, folder=notes, PATH=f"{desktop.folder}:/usr/bin"))
    old_place.unlink()
    login.systemctl("restart", service)
    assert login.systemctl("show", "--value", "--property=SubState", service) == "dead"
    assert desktop.read("shown").count(f"{notes}: exit problem begins: pyvcs does not start") == 1
    assert "with the same options" in desktop.read("shown")
    assert install(login, notes) == service
    check_syncs(notes, stick, "tea\n")


def test_your_own_hook_and_your_edit_of_the_unit_stay(
    login: Login, desktop: Terminal, tmp_path: Path
) -> None:
    notes = Terminal.init(login.home / "notes")
    notes.write(".pyvcs/hooks/notify", "mine")
    service = install(login, notes.folder, f"{tmp_path}/stick", PATH=f"{desktop.folder}:/usr/bin")
    unit = login.home / ".config/systemd/user" / service
    edited = unit.read_text().replace("RestartSec=30", "RestartSec=9")
    unit.write_text(edited)
    refusal = login.pyvcs(notes.folder, "watch", "--install")
    assert (refusal.code, "was edited" in refusal.err) == (REFUSED, True)
    for _ in range(2):
        assert login.pyvcs(notes.folder, "watch", "--uninstall").code == 0
    assert (pid_of(login, service), units(login)) == (0, [service])
    assert (unit.read_text(), notes.read(".pyvcs/hooks/notify")) == (edited, "mine")


def test_a_failed_first_sync_installs_nothing_but_a_skipped_file_is_no_obstacle(
    login: Login, tmp_path: Path
) -> None:
    notes, stick = notes_in(login.home / "notes"), tmp_path / "stick"
    login.pyvcs(notes, "watch", "--once", "--every=0.1", str(stick))
    away = stick.rename(tmp_path / "away")
    refusal = login.pyvcs(notes, "watch", "--install")
    assert (refusal.code, str(stick) in refusal.err, units(login)) == (REFUSED, True, [])
    away.rename(stick)
    (notes / ".env").write_text("PASSWORD=hunter2\n")
    done = login.pyvcs(notes, "watch", "--install")
    assert (done.code, ".env" in done.err, "enable-linger" in done.err) == (0, True, True)
    login.run("install", "-D", "/dev/null", "/var/lib/systemd/linger/root")
    assert "enable-linger" not in login.pyvcs(notes, "watch", "--install").err


def test_you_hear_of_a_sync_that_only_works_in_your_shell(login: Login, tmp_path: Path) -> None:
    notes = Terminal.init(login.home / "notes")
    notes.write(".pyvcs/hooks/pre-sync", '#!/bin/sh\ntest -n "$SECRET"\n')
    (notes.folder / ".pyvcs/hooks/pre-sync").chmod(0o755)
    notes.write(".env", "")  # Its warning is the same in your shell, and so it gets no hint.
    done = login.pyvcs(notes.folder, "watch", "--install", f"{tmp_path}/stick", SECRET="hunter2")
    assert (done.code, "in the service" in done.err) == (NEEDS_ATTENTION, True)
    assert "can set variables" in done.err
    assert "hunter2" not in login.systemctl("cat", service_in(done))
    override = f".config/systemd/user/{service_in(done)}.d/override.conf"
    Terminal(login.home).write(override, "[Service]\nEnvironment=SECRET=hunter2\n")
    install(login, notes.folder, SECRET="hunter2")


def test_the_first_of_several_machines_gets_a_service_while_the_others_are_off(
    login: Login, home: Path, desktop: Terminal
) -> None:
    notes = notes_in(home / "notes")
    variables = {"PYVCS_SSH": "false", "PATH": f"{desktop.folder}:{login.environ['PATH']}"}
    done = login.pyvcs(
        notes, "watch", "--install", "--every=0.1", "aa:notes", "bb:notes", **variables
    )
    assert done.code == 0, done
    assert "bb:notes\tnever seen" in done.err
    wait_until(lambda: "no other machine answers" in desktop.read("shown"), "a notification")


def test_only_a_lost_login_is_blamed_on_the_service_of_a_machine(login: Login) -> None:
    home = Terminal(login.home)
    home.write("notes/.env", "PASSWORD=hunter2\n")
    home.write("ssh", '#!/bin/sh\necho "Permission denied (publickey)." >&2\nexit 255\n')
    (home.folder / "ssh").chmod(0o755)
    notes, ssh = notes_in(home.folder / "notes"), str(home.folder / "ssh")
    command = ("watch", "--install", "--every=0.1", "aa:notes", "bb:notes")
    assert "Permission denied" in login.pyvcs(notes, *command, PYVCS_SSH=ssh).err
    assert not (notes / ".pyvcs").exists()
    done = login.pyvcs(notes, *command, "--allow-unrelated-histories", PYVCS_SSH=ssh)
    assert "in the service, not committed: .env" in done.err
    assert "can set variables" not in done.err

    login.pyvcs(notes, "watch", "--uninstall")
    PeerStore(Replica.open(notes).backend).note("aa:notes", lambda old: replace(old, seen_ms=1))
    assert "can set variables" in login.pyvcs(notes, *command, PYVCS_SSH=ssh).err


def test_the_service_has_the_umask_and_the_certificates_of_your_shell(
    login: Login, tmp_path: Path
) -> None:
    certificates = "SSL_CERT_FILE=ours.pem SSL_CERT_DIR=/a:/b"
    script = f'umask 027; {certificates} exec "$0" -P -m pyvcs watch --install "$1"'
    notes, stick = notes_in(login.home / "notes"), str(tmp_path / "stick")
    service = service_in(login.run("sh", "-c", script, sys.executable, stick, folder=notes))
    shown = login.systemctl("show", "--property=UMask,Environment", service)
    assert "UMask=0027" in shown
    assert f"SSL_CERT_FILE={notes}/ours.pem SSL_CERT_DIR=/a:/b" in shown
