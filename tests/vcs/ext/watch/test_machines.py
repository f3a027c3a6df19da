"""`watch HOST:PATH HOST:PATH`: machines that sync directly. A script stands in for ssh."""

import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from random import Random

import pytest

from pyvcs.ext.watch.gossip import Gossip, SyncAttempt
from pyvcs.ext.watch.notifier import Notifier
from pyvcs.ext.watch.service import Service
from pyvcs.replica import Replica, wall_clock_ms
from pyvcs.state.remote import Remote
from pyvcs.sync.peer.transports.pipe import KeptPipes
from pyvcs.sync.report import SyncReport
from pyvcs.sync.sync import sync
from support.replication.ports import reserved_ports
from support.replication.sshd import running_sshd
from support.terminals.terminal import Terminal
from support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name == "nt", reason="it needs sh")]

LIST = ("desktop:notes", "laptop:notes", "nas:notes")

SSH = """\
#!/bin/sh
cd "$(dirname "$0")/$1" && test ! -e off || exit 255
test -e locked && echo "$1: Permission denied (publickey)." >&2 && exit 255
test -e frozen && exec 3>> called && echo >&3 && exec sleep 600
HOME=$PWD exec sh -c "$2"
"""


def machine(top: Path, name: str, *states: str) -> Terminal:
    """Return the folder `notes` in the home of a new machine, which may be "off" or "frozen"."""
    (top / "ssh").write_text(SSH)
    (top / "ssh").chmod(0o755)
    here = Terminal(top / name / "notes")
    here.write(f"{name}.md", "mine\n")
    here.write("both.txt", "So the folders look like copies.\n")
    for state in states:
        (top / name / state).touch()
    home = {"HOME": str(top / name), "XDG_CONFIG_HOME": str(top / name / ".config")}
    here.environ |= {**home, "PYVCS_SSH": str(top / "ssh")}
    here.run("config", "--global", "user.machine", name)
    return here


def once(here: Terminal, *addresses: str) -> str:
    done = here.run("watch", "--once", "--every", "0.01", *addresses, check=False)
    return done.out + done.err


def notes(here: Terminal) -> set[str]:
    return {path.stem for path in here.folder.glob("*.md")}


@contextmanager
def watching(
    here: Terminal, *addresses: str, log: int | None = None
) -> Iterator[subprocess.Popen[bytes]]:
    command = [sys.executable, "-m", "pyvcs", "watch", "--every", "0.1", *addresses]
    with subprocess.Popen(
        command, cwd=here.folder, env=here.environ, stderr=log, start_new_session=True
    ) as process:
        try:
            yield process
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def test_a_folder_that_is_not_listed_is_refused(tmp_path: Path) -> None:
    laptop = machine(tmp_path, "laptop")
    assert "is not in the list" in once(laptop, "desktop:notes", "laptop:photos")
    assert not (laptop.folder / ".pyvcs").exists()


def test_a_list_of_machines_leaves_out_the_template_that_you_cloned(tmp_path: Path) -> None:
    template = Terminal.init(tmp_path / "template")
    template.commit("start", {"README": "Write here.\n"})
    template.run("clone", ".", "../laptop/notes")
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop")
    once(laptop, *LIST[:2])
    once(desktop, *LIST[:2])
    once(laptop)
    assert notes(laptop) == {"desktop", "laptop"}
    assert ".md" not in template.run("log", "--name-only", "main").out


def test_namesakes_are_refused_until_each_has_its_own_name(tmp_path: Path) -> None:
    hosts = ("pi.home", "pi.cabin")
    listed = [f"{host}:notes" for host in hosts]
    for host in hosts:
        here = machine(tmp_path, host)
        here.run("config", "--global", "user.machine", "pi")
        assert "user.machine NAME" in here.run("watch", "--once", *listed, check=False).err
        assert not (here.folder / ".pyvcs").exists()
        here.run("config", "--global", "user.machine", host.removeprefix("pi."))
        once(here, *listed)
    assert notes(here) == set(hosts)


def test_status_shows_no_error_for_a_laptop_that_calls(tmp_path: Path) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop", "off")
    with watching(desktop, *LIST[:2]):
        wait_until(lambda: "255" in desktop.run("peers", check=False).out, "a call")
        once(laptop, *LIST[:2])
        once(laptop)
        said = desktop.run("status", check=False).out
    assert "Last contact with laptop at" in said
    assert "Never reached" not in said
    assert "never seen" not in desktop.run("peers", check=False).out


def test_status_says_when_a_laptop_has_last_called_and_what_it_lacks(tmp_path: Path) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop", "off")
    with watching(desktop, *LIST[:2]):
        wait_until(lambda: "255" in desktop.run("peers", check=False).out, "a call")
        assert "Never reached laptop:notes" in desktop.run("status").out  # It may be mistyped.
        once(laptop, *LIST[:2])
    last_call = r"(?m)^Last contact with laptop at 2[-\d :]+"
    assert re.search(f"{last_call}$", desktop.run("status").out)
    desktop.write("new.md", "new\n")
    once(desktop)
    said = desktop.run("status").out
    assert re.search(f"{last_call}; 1 commit since$", said)
    assert "Never reached" not in said
    once(laptop)
    assert re.search(f"{last_call}$", desktop.run("status").out)


def test_a_folder_that_was_refused_is_not_shown_as_a_machine(tmp_path: Path) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop")
    once(desktop, "desktop:notes", "attic:notes")
    assert "syncs with none of these machines" in once(laptop, *LIST[:2])
    assert "Last contact" not in desktop.run("status").out


def test_a_corrected_list_says_how_to_remove_the_mistyped_address(tmp_path: Path) -> None:
    laptop = machine(tmp_path, "laptop")
    assert "peers remove" not in once(laptop, "laptop:notes", "nsa:notes")
    assert "`pyvcs peers remove nsa:notes`" in once(laptop, *LIST)
    laptop.run("peers", "remove", "nsa:notes")
    assert "peers remove" not in once(laptop, *LIST)


def test_status_says_how_to_start_the_service_if_there_is_one(tmp_path: Path) -> None:
    laptop = machine(tmp_path, "laptop")
    once(laptop, *LIST)
    assert "`pyvcs watch` starts it" in laptop.run("status").out
    name = Service(os.path.realpath(laptop.folder)).name
    laptop.write(f"../.config/systemd/user/{name}", "")
    assert f"`systemctl --user restart {name}` starts it" in laptop.run("status").out


def uninstall(here: Terminal) -> str:
    """Remove a service of the folder, with a stand-in for systemd, and return the warnings."""
    home = here.folder.parent
    (home / "bin").mkdir(exist_ok=True)
    (home / "bin/systemctl").write_text("#!/bin/sh\n")
    (home / "bin/systemctl").chmod(0o755)
    here.environ["PATH"] = f"{home / 'bin'}:{here.environ['PATH']}"
    unit = home / ".config/systemd/user" / Service(os.path.realpath(here.folder)).name
    unit.parent.mkdir(parents=True, exist_ok=True)
    unit.touch()
    done, _, warnings = here.run("watch", "--uninstall").err.partition("\n")
    assert done.startswith("Stopped")
    return warnings


@pytest.mark.parametrize("retired_name", ["desktop", "laptop"])
def test_a_machine_that_you_retire_warns_of_what_only_it_has(
    tmp_path: Path, retired_name: str
) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop", "off")
    retired = desktop if retired_name == "desktop" else laptop
    with watching(desktop, *LIST[:2]):
        wait_until(lambda: "255" in desktop.run("peers", check=False).out, "a call")
        once(laptop, *LIST[:2])
    once(desktop)
    assert uninstall(retired) == ""

    (tmp_path / "desktop/off").touch()
    retired.write("last.md", "last words\n")
    once(retired)
    assert "not sent to any other machine" in uninstall(retired)

    (tmp_path / "desktop/off").unlink()
    once(laptop)
    assert uninstall(retired) == ""

    retired.write("passwords.kdbx", "secret\n")
    once(retired)
    assert "passwords.kdbx" in uninstall(retired)


def test_a_machine_may_have_pyvcs_only_in_local_bin(tmp_path: Path) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop")
    once(desktop, *LIST)
    (tmp_path / "ssh").write_text(SSH.replace("exec sh", "PATH=/usr/bin:/bin exec sh"))
    program = desktop.folder.parent / ".local/bin/pyvcs"
    program.parent.mkdir(parents=True)
    program.write_text(f'#!/bin/sh\nexec {sys.executable} -m pyvcs "$@"\n')
    program.chmod(0o755)
    assert "Joined desktop:notes" in once(laptop, *LIST)
    assert notes(laptop) == {"desktop", "laptop"}


def test_our_own_address_under_another_name_is_no_other_machine(tmp_path: Path) -> None:
    laptop = machine(tmp_path, "laptop")
    (tmp_path / "alias").symlink_to("laptop")
    assert "no other machine answers" in once(laptop, "alias:notes", "nas:notes")
    assert "alias:notes\tthis folder" in laptop.run("peers").out
    assert "alias" not in laptop.run("status").out


@pytest.mark.parametrize("retired", ["nas:notes", "nas:notes/"])
def test_an_old_copy_is_updated_and_a_retired_machine_stays_removed(
    tmp_path: Path, retired: str
) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop")
    once(desktop, *LIST)
    desktop.commit("edit", {"desktop.md": "newer\n"})
    desktop.run("peers", "remove", "nas:notes")
    laptop.write("desktop.md", "mine\n")
    assert f"Left out {retired}" in once(laptop, "desktop:notes", "laptop:notes", retired)
    assert laptop.read("desktop.md") == "newer\n"


def test_a_frozen_machine_delays_no_commit_and_no_other_machine(tmp_path: Path) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop", "off")
    once(desktop, *LIST)
    once(laptop, *LIST)
    machine(tmp_path, "nas", "frozen")
    with watching(desktop), watching(laptop):
        wait_until((tmp_path / "nas/called").exists, "a call that hangs")
        laptop.write("one.md", "1\n")
        desktop.write("two.md", "2\n")
        wait_until(lambda: {"one", "two"} <= notes(desktop) & notes(laptop), "both edits")


@pytest.mark.parametrize("is_repeated", [False, True])
def test_ctrl_c_leaves_no_ssh_behind(tmp_path: Path, is_repeated: bool) -> None:
    laptop = machine(tmp_path, "laptop")
    once(laptop, "laptop:notes", "nas:notes")
    machine(tmp_path, "nas", "frozen")
    os.mkfifo(tmp_path / "nas/called")  # Its ssh keeps this open for as long as it runs.
    called = os.open(tmp_path / "nas/called", os.O_RDONLY | os.O_NONBLOCK)
    with open(called, "rb", buffering=0) as pipe, watching(laptop) as watcher:
        wait_until(lambda: bool(pipe.read(1)), "a call that hangs")
        watcher.send_signal(signal.SIGINT)  # Unlike a terminal, this doesn't reach ssh.

        def has_ended() -> bool:
            if is_repeated:
                watcher.send_signal(signal.SIGINT)
            return watcher.poll() is not None

        wait_until(has_ended, "the end of the watcher")
        assert watcher.returncode == (-signal.SIGINT if is_repeated else 0)
        wait_until(lambda: pipe.read(1) == b"", "the end of ssh")
    laptop.run("fsck")


def test_a_machine_that_is_only_called_does_not_warn_of_unsent_commits(tmp_path: Path) -> None:
    desktop = machine(tmp_path, "desktop")
    once(desktop, *LIST[:2])
    once(machine(tmp_path, "laptop", "off"), *LIST[:2])
    with watching(desktop, log=subprocess.PIPE) as watcher:
        wait_until(lambda: "is running" in desktop.run("status").out, "the watcher")
        watcher.send_signal(signal.SIGINT)
        assert b"not sent" not in watcher.communicate()[1]


def test_a_conflict_from_joining_names_both_machines(tmp_path: Path) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop")
    desktop.write(".bashrc", "set -o vi\nalias l=ls\n")
    laptop.write(".bashrc", "set -o vi\n")
    for each in (desktop, laptop):
        each.environ = {key: text for key, text in each.environ.items() if "AUTHOR" not in key}
        once(each, *LIST)
    shown = laptop.run("conflicts", check=False).out
    assert re.match(r"(\S+) on desktop and \1 on laptop both added \.bashrc", shown), shown
    assert "deleted" not in shown


def test_a_machine_that_is_called_is_not_alone(tmp_path: Path) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop", "off")
    once(desktop, *LIST)
    with watching(desktop):
        wait_until(lambda: "no other machine" in desktop.run("status").out, "the problem")
        once(laptop, *LIST)
        wait_until(lambda: "waiting" not in desktop.run("status").out, "its end")


def test_a_machine_that_is_off_is_reported_only_after_three_days(tmp_path: Path) -> None:
    """Law: A machine that is off causes a notification only after three days."""
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop")
    (tmp_path / "alias").symlink_to("desktop")
    once(desktop, "alias:notes", "laptop:notes")
    desktop.run("config", "user.machine", "desktop")  # Our ssh passes on the caller's settings.
    once(laptop, "alias:notes", "laptop:notes")
    assert re.findall(r"Last contact with (\S+)", laptop.run("status").out) == ["desktop"]
    (tmp_path / "desktop/off").touch()
    laptop.write(".pyvcs/hooks/notify", "#!/bin/sh\necho $@ $(cat) >> ../told\n")
    (laptop.folder / ".pyvcs/hooks/notify").chmod(0o755)
    laptop.write("../told", "")
    with watching(laptop):
        wait_until(lambda: "no other machine" in laptop.run("status").out, "a failed call")
        laptop.write(".env", "")  # This later problem shows that the usual delay has passed.
        wait_until(lambda: "commit begin" in laptop.read("../told"), "a notification")
    replica = Replica.open(laptop.folder)
    for days, topics in (2.9, ["commit"]), (3.1, ["commit", "machine"]):
        replica.now_ms = lambda days=days: wall_clock_ms() + int(days * 24 * 60 * 60 * 1000)
        notifier = Notifier(replica, every=0)
        notifier.poll(replica, {"sync": []})
        notifier.wait()
        assert re.findall(r"(?m)^\w+", laptop.read("../told")) == topics
    laptop.run(*laptop.read("../told").split("`")[-2].split()[1:])
    assert "desktop" not in laptop.run("status").out


def test_a_backup_over_ssh_may_be_empty_but_not_off(tmp_path: Path) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop")
    once(desktop, *LIST)
    once(laptop, *LIST)
    machine(tmp_path, "attic").run("init", "--bare", "../backup")
    laptop.run("remote", "add", "origin", "attic:backup")
    assert once(laptop) == ""
    assert "mine" in laptop.run("-C", str(tmp_path / "attic/backup"), "cat", "main:laptop.md").out
    (tmp_path / "attic/off").touch()
    assert "attic:backup sent no response" in once(laptop)


def test_machines_that_start_apart_are_joined_by_the_command_that_they_name(tmp_path: Path) -> None:
    laptop, desktop = machine(tmp_path, "laptop", "off"), machine(tmp_path, "desktop", "off")
    assert "no other machine answers" in once(laptop, *LIST)
    once(desktop, *reversed(LIST))
    (tmp_path / "desktop/off").unlink()
    command = "sync --allow-unrelated-histories desktop:notes"
    for said in (once(laptop), laptop.run("status").out, laptop.run("peers").out):
        assert f"`pyvcs {command}`" in said
    laptop.run(*command.split())
    assert once(laptop) == ""
    once(desktop)
    assert notes(laptop) == notes(desktop) == {"laptop", "desktop"}
    assert "laptop:notes\tthis folder" in laptop.run("peers").out


def test_machines_that_are_set_up_at_the_same_moment_get_one_history(tmp_path: Path) -> None:
    machines = [machine(tmp_path, name) for name in ("desktop", "laptop", "nas")]
    command = [sys.executable, "-m", "pyvcs", "watch", "--once", "--every", "0.01", *LIST]
    runs = [
        subprocess.Popen(
            command, cwd=one.folder, env=one.environ, stderr=subprocess.PIPE, text=True
        )
        for one in machines
    ]
    said = [run.communicate()[1] for run in runs]
    assert ["Joined" in each for each in said].count(False) == 1, said


@pytest.mark.parametrize("is_late", [False, True])
@pytest.mark.parametrize("has_commits", [False, True])
def test_a_mistyped_address_gets_no_files_and_no_peers(
    tmp_path: Path, has_commits: bool, is_late: bool
) -> None:
    """Law: A machine that you list for `watch` gets your files only if it shares your history, or
    once did.
    """
    laptop, nas = machine(tmp_path, "laptop"), machine(tmp_path, "nas")
    nas.run("init")
    if has_commits:
        nas.commit("another project", {"laptop.md": "mine\n"})
    before = nas.run("log", "--all", check=False).out
    if is_late:
        (tmp_path / "nas/off").touch()
        with watching(laptop, *LIST):
            wait_until(lambda: "failed" in laptop.run("peers", check=False).out, "a call")
            (tmp_path / "nas/off").unlink()
            why = "in common" if has_commits else "empty"
            wait_until(lambda: why in laptop.run("peers").out, "the refusal")
    else:
        once(laptop, *LIST)
    assert nas.run("log", "--all", check=False).out == before
    assert not nas.run("peers").out
    assert notes(laptop) == {"laptop"}


def test_a_mistyped_address_gets_no_files_if_it_has_machines_of_its_own(tmp_path: Path) -> None:
    nas, attic = machine(tmp_path, "nas"), machine(tmp_path, "attic")
    for each in (nas, attic):  # another project, whose list of peers has nas:notes itself
        once(each, "nas:notes", "attic:notes")
    said = once(machine(tmp_path, "laptop"), *LIST)
    assert "laptop.md" not in nas.run("log", "--stat", "main").out
    assert "syncs with none of these machines" in said


def test_one_of_two_machines_is_replaced_once_the_other_lists_the_new_one(tmp_path: Path) -> None:
    desktop, laptop, nas = (machine(tmp_path, name) for name in ("desktop", "laptop", "nas"))
    for each in (desktop, laptop):
        once(each, "desktop:notes", "laptop:notes")
    new_list = ("desktop:notes", "nas:notes")
    assert "run this command there first" in once(nas, *new_list)  # It looks like a typo.
    for each in (desktop, nas):
        once(each, *new_list)
    assert notes(nas) == {"desktop", "laptop", "nas"}


def test_a_folder_without_commits_joins_no_machine_that_answers_later(tmp_path: Path) -> None:
    laptop, nas = machine(tmp_path, "laptop"), machine(tmp_path, "nas", "off")
    once(nas, "nas:notes", "attic:notes")  # another project
    laptop.write(".pyvcsignore", "/*\n!/later.md\n")  # So far, there is nothing to commit.
    once(laptop, *LIST)
    (tmp_path / "nas/off").unlink()
    said = once(laptop)
    laptop.write("later.md", "private\n")
    once(laptop)
    assert "later.md" not in nas.run("log", "--stat").out
    assert notes(laptop) == {"laptop", "later"}
    assert "pyvcs sync --allow-unrelated-histories nas:notes" in said


def empty_machine(top: Path, name: str, *states: str) -> Terminal:
    here = machine(top, name, *states)
    for file in list(here.folder.iterdir()):
        file.unlink()
    return here


def test_an_empty_folder_joins_once_you_correct_the_address(tmp_path: Path) -> None:
    desktop, nas = machine(tmp_path, "desktop"), empty_machine(tmp_path, "nas")
    once(desktop, "desktop:notes", "nas:notes")
    once(nas, "destkop:notes", "nas:notes")
    assert "in common" not in once(nas, "desktop:notes", "nas:notes")
    nas.write("nas.md", "new\n")
    once(nas)
    assert "in common" not in once(desktop)
    assert notes(nas) == notes(desktop) == {"desktop", "nas"}


def test_an_empty_folder_joins_a_machine_that_is_turned_on_later(tmp_path: Path) -> None:
    desktop, nas = machine(tmp_path, "desktop", "off"), empty_machine(tmp_path, "nas")
    once(desktop, *LIST)
    with watching(nas, *LIST):
        wait_until(lambda: ".pyvcs.toml" in nas.run("log", check=False).out, "a commit")
        (tmp_path / "desktop/off").unlink()
        wait_until(lambda: notes(nas) == {"desktop"}, "the join")


def test_an_empty_folder_joins_no_other_project_that_answers_later(tmp_path: Path) -> None:
    laptop, nas = empty_machine(tmp_path, "laptop"), machine(tmp_path, "nas", "off")
    once(nas, "nas:notes", "attic:notes")
    once(laptop, *LIST)
    (tmp_path / "nas/off").unlink()
    assert "in common" in once(laptop)
    assert not notes(laptop)
    assert "attic" not in laptop.run("peers").out
    assert "desktop" not in nas.run("peers").out


def test_the_first_machine_joins_no_other_project_that_you_add_as_a_remote(tmp_path: Path) -> None:
    desktop, work = machine(tmp_path, "desktop"), machine(tmp_path, "work")
    once(work, str(tmp_path / "team"))
    with watching(desktop, *LIST):  # None of its own syncs works, as if it were only called.
        wait_until(lambda: "desktop.md" in desktop.run("log", check=False).out, "a commit")
        desktop.run("remote", "add", "origin", str(tmp_path / "team"))
        wait_until(
            lambda: "work" in notes(desktop) or "in common" in desktop.run("status").out, "a sync"
        )
    once(work)
    assert notes(work) == {"work"}


def test_a_new_folder_does_not_choose_between_two_histories(tmp_path: Path) -> None:
    desktop, nas = machine(tmp_path, "desktop"), machine(tmp_path, "nas")
    once(desktop, *LIST)
    once(nas, str(tmp_path / "stick"))
    laptop = machine(tmp_path, "laptop")
    said = once(laptop, "--allow-unrelated-histories", *LIST)
    assert "desktop:notes and nas:notes have no commit in common" in said
    assert not (laptop.folder / ".pyvcs").exists()


def test_a_new_folder_joins_machines_that_have_different_commits(tmp_path: Path) -> None:
    desktop, nas = machine(tmp_path, "desktop"), machine(tmp_path, "nas")
    once(desktop, *LIST)
    once(nas, *LIST)
    desktop.commit("one", {"one.md": "1\n"})
    nas.commit("two", {"two.md": "2\n"})
    laptop = machine(tmp_path, "laptop")
    assert "Joined" in once(laptop, *LIST)
    assert notes(laptop) == {"desktop", "laptop", "nas", "one", "two"}


def test_a_folder_with_other_files_asks_before_it_joins(tmp_path: Path) -> None:
    desktop, nas = machine(tmp_path, "desktop"), machine(tmp_path, "nas")
    once(desktop, *LIST[:2])
    (nas.folder / "both.txt").unlink()
    assert "no file in common" in once(nas, *LIST)
    assert "Joined desktop:notes" in once(nas, "--allow-unrelated-histories", *LIST)
    assert notes(nas) == {"desktop", "nas"}


def test_a_refused_key_starts_no_second_history(tmp_path: Path) -> None:
    desktop = machine(tmp_path, "desktop", "locked")
    once(desktop, *LIST)
    laptop = machine(tmp_path, "laptop")
    assert "desktop: Permission denied" in once(laptop, *LIST)
    assert not (laptop.folder / ".pyvcs").exists()
    (tmp_path / "desktop/locked").unlink()
    assert "Joined desktop:notes" in once(laptop, *LIST)


def test_a_refused_key_is_a_problem_if_it_has_worked_before(tmp_path: Path) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop")
    machine(tmp_path, "nas", "locked")
    assert "add --allow-unrelated-histories" in once(desktop, *LIST)
    once(desktop, "--allow-unrelated-histories", *LIST)
    once(laptop, *LIST)
    with watching(laptop):
        wait_until(lambda: "nas: Permission denied" in laptop.run("status").out, "the reason")
        assert "waiting" not in laptop.run("status").out
    (tmp_path / "desktop/locked").touch()
    with watching(laptop):
        wait_until(lambda: "desktop: Permission denied" in laptop.run("status").out, "the problem")
        assert "waiting" in laptop.run("status").out
        assert "up to 10 minutes" in laptop.run("status").out  # So your repair may have worked.


@pytest.mark.needs("ssh", "ssh-keygen")
@pytest.mark.parametrize("fault", ["refused key", "too many keys", "changed host key", "off"])
def test_real_ssh_tells_a_broken_login_from_a_machine_that_is_off(
    tmp_path: Path, fault: str
) -> None:
    here = Terminal.init(tmp_path / "here")
    here.commit("first", {"a": "1\n"})
    here.run("clone", ".", "../there")
    with ExitStack() as stack:
        [port] = stack.enter_context(reserved_ports(1))
        sshd = stack.enter_context(running_sshd(tmp_path, port))
        here.run("peers", "add", sshd.url(tmp_path / "there"))
        ssh = sshd.command()

        def attempt() -> SyncAttempt:  # as after a restart
            def meet(replica: Replica, remote: Remote, *_: object) -> SyncReport:
                replica.environ = {**os.environ, "PYVCS_SSH": ssh}
                with closing(KeptPipes()) as pipes:
                    return sync(replica, remote, pipes=pipes)

            return Gossip(lambda: Replica.open(here.folder), Random(0), sync=meet).step()[0]

        assert attempt().report
        if fault == "off":
            stack.close()
        elif fault == "changed host key":
            (tmp_path / "known").write_text(f"* {(tmp_path / 'user.pub').read_text()}")
        else:
            (tmp_path / "user.pub").write_text("")
        for number in range(6 if fault == "too many keys" else 0):
            key = tmp_path / f"key{number}"
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
            ssh += f" -i {key}"
        failure = attempt()
    assert failure.error
    assert failure.is_absent == (fault == "off"), failure


def test_an_old_copy_is_updated_if_the_others_have_pushed_first(tmp_path: Path) -> None:
    desktop, laptop = machine(tmp_path, "desktop"), machine(tmp_path, "laptop")
    once(desktop, *LIST)
    desktop.commit("edit", {"desktop.md": "newer\n"})
    laptop.write("desktop.md", "mine\n")
    laptop.run("init")
    desktop.run("sync", "laptop:notes")  # as its watcher does, if it knew an earlier folder there
    once(laptop, *LIST)
    assert laptop.read("desktop.md") == "newer\n"
    assert not list(laptop.folder.glob("*.conflict"))
