"""No remote can keep a command waiting: every kind of network remote, with every kind of silence.

A link stays silent until its test ends. So a command that lacks a timeout hangs, and fails the test
at the limit in `sync_process`, which is below the default timeouts.
"""

import getpass
import math
import os
import shlex
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from pyvcs.replica import Replica
from support.replication.git_servers import git_daemon, git_http_server
from support.replication.moto_service import moto_bucket
from support.replication.ports import reserved_ports
from support.replication.servers import serving
from support.replication.sshd import Sshd, running_sshd
from support.replication.stalling_link import StallingLink
from support.terminals.terminal import Terminal
from support.waiting import wait_until

pytestmark = [pytest.mark.posix, pytest.mark.git, pytest.mark.needs("ssh", "ssh-keygen")]

PHOTO_BYTES = 600_000
MAX_SECONDS = 60

ADDRESSES = {
    "ssh": "ssh://{user}@127.0.0.1:{port}{folder}/hub",
    "http": "http://127.0.0.1:{port}/",
    "https": "https://127.0.0.1:{port}/",
    "git+ssh": "git+ssh://{user}@127.0.0.1:{port}{folder}/hub.git",
    "git+http": "git+http://127.0.0.1:{port}/hub.git",
    "git+https": "git+https://127.0.0.1:{port}/hub.git",
    "git": "git://127.0.0.1:{port}/hub.git",
    "s3": "s3://notes/{folder.name}?endpoint=http://127.0.0.1:{port}",
    "gs": "gs://notes/{folder.name}?endpoint=http://127.0.0.1:{port}",
    "az": "az://notes/{folder.name}?endpoint=http://127.0.0.1:{port}",
}
WITH_TRANSFERS = ["ssh", "http", "git+ssh", "git+http", "git", "s3"]
"""After the handshake, the other kinds use the same code as one of these."""


@pytest.fixture(scope="module")
def sshd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sshd]:
    with reserved_ports(1) as [port], running_sshd(tmp_path_factory.mktemp("sshd"), port) as server:
        yield server


@dataclass
class Scene:
    """Ann, whose origin is behind a link."""

    ann: Terminal
    link: StallingLink


@pytest.fixture
def scene(kind: str, tmp_path: Path, sshd: Sshd) -> Iterator[Scene]:
    with ExitStack() as stack:
        ann = Terminal.init(tmp_path / "ann")
        ann.commit("first", {"list": "milk\n"})
        ann.run("init", "../hub")
        subprocess.run(["git", "init", "-q", "--bare", tmp_path / "hub.git"], check=True)
        token = ""
        if kind in ("ssh", "git+ssh"):
            port = sshd.port
        elif kind in ("http", "https"):
            hub = stack.enter_context(Replica.open(tmp_path / "hub"))
            token = ann.run("-C", "../hub", "token", "add", "ann", "--write", "*").out.strip()
            port = urlsplit(stack.enter_context(serving(hub))).port or 0
        elif kind in ("git+http", "git+https"):
            port = stack.enter_context(git_http_server(tmp_path))
        elif kind == "git":
            port = stack.enter_context(git_daemon(tmp_path))
        else:
            port = urlsplit(moto_bucket().endpoint).port or 0
        link = stack.enter_context(StallingLink(port))
        address = ADDRESSES[kind].format(user=getpass.getuser(), port=link.port, folder=tmp_path)
        ssh = f"{sshd.command()} -o HostKeyAlias=[127.0.0.1]:{sshd.port}"
        azure = {"AZURE_STORAGE_ACCOUNT_NAME": "ann", "AZURE_STORAGE_ACCOUNT_KEY": "a2V5"}
        ann.environ = os.environ | ann.environ | azure | {"PYVCS_SSH": ssh, "GIT_SSH_COMMAND": ssh}
        ann.run("remote", "add", "origin", address)
        if token:
            ann.run("config", "remote.origin.token", token)
        yield Scene(ann, link)


def sync_process(person: Terminal, *, timeout: float) -> subprocess.CompletedProcess[str]:
    person.run("config", "sync.timeout", str(timeout))
    return subprocess.run(
        [sys.executable, "-m", "pyvcs", "sync"],
        cwd=person.folder,
        env=person.environ,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=MAX_SECONDS,
        check=False,
    )


def assert_gives_up(person: Terminal, link: StallingLink, *, after_bytes: int) -> None:
    for timeout in (1, 3, 9):  # On a busy machine, it may give up before the link stalls.
        link.bytes_left = after_bytes
        done = sync_process(person, timeout=timeout)
        assert done.returncode, done
        assert "Traceback" not in done.stderr, done
        if link.has_stalled:
            break
    assert link.has_stalled, done


def with_photo_to_download(scene: Scene) -> Terminal:
    """Return Ben, whose next sync gets one large file. Git shows no progress for so few objects."""
    ann = scene.ann
    ann.run("sync")
    ben = ann.at(ann.folder.parent / "ben")
    shutil.copytree(ann.folder, ben.folder, dirs_exist_ok=True)
    ann.commit("photo", {"photo": os.urandom(PHOTO_BYTES)})
    ann.run("sync")
    return ben


@pytest.mark.parametrize("kind", ADDRESSES)
def test_a_remote_accepts_and_never_responds(scene: Scene) -> None:
    """Law: A silent remote keeps a command waiting for about `sync.timeout`. `vcs/sync/timeout.py`
    lists the exceptions.
    """
    assert_gives_up(scene.ann, scene.link, after_bytes=0)


@pytest.mark.parametrize(
    ("kind", "is_new"), [*((kind, False) for kind in WITH_TRANSFERS), ("ssh", True)]
)
def test_a_watcher_commits_and_syncs_with_others_meanwhile(scene: Scene, is_new: bool) -> None:
    """Law: A slow or dead remote on the network delays a watcher's commits, and its syncs with
    other remotes, by about one round at most. Syncs only have to take turns with `--once`, with a
    `deploy` hook, and while a new folder joins.

    The other remote is a git repository, because two of those have the most in common.
    """
    ann, backup = scene.ann, scene.ann.folder.parent / "backup.git"
    subprocess.run(["git", "init", "-q", "--bare", backup], check=True)
    ann.run("sync", f"file://{backup}")
    if is_new:  # Its first syncs take turns, so that it joins only one history.
        origin = ann.run("config", "remote.origin.url").out.strip()
        ann = ann.at(ann.folder.parent / "new")
        ann.run("init")
        ann.run("remote", "add", "origin", origin)
    ann.run("remote", "add", "spare", f"file://{backup}")
    ann.run("config", "remote.spare.watch", "true")
    scene.link.bytes_left = 0
    command = [sys.executable, "-m", "pyvcs", "watch", "--every", "0.1"]
    command += ["--no-commit"] if is_new else []
    with subprocess.Popen(
        command, cwd=ann.folder, env=ann.environ, start_new_session=True
    ) as watcher:
        try:
            wait_until(lambda: scene.link.has_stalled, "a call that hangs")
            if is_new:
                wait_until((ann.folder / "list").exists, "the other remote's file")
            else:
                ann.write("new", "tea\n")
                show = ["git", "-C", str(backup), "cat-file", "-e", "main:new"]
                wait_until(lambda: not subprocess.call(show, stderr=subprocess.DEVNULL), "the edit")
            assert "waiting" not in ann.run("status").out  # So that call hasn't failed yet.
        finally:
            os.killpg(watcher.pid, signal.SIGKILL)


@pytest.mark.parametrize("kind", WITH_TRANSFERS)
def test_a_remote_falls_silent_during_a_download(scene: Scene) -> None:
    ben = with_photo_to_download(scene)
    assert_gives_up(ben, scene.link, after_bytes=PHOTO_BYTES // 2)
    scene.link.bytes_left = math.inf
    ben.run("config", "sync.timeout", str(MAX_SECONDS))
    ben.run("sync")
    assert (ben.folder / "photo").exists()


# A bucket has a fixed timeout for large uploads, because obstore doesn't show their progress.
@pytest.mark.parametrize("kind", [kind for kind in WITH_TRANSFERS if kind != "s3"])
def test_a_remote_falls_silent_during_an_upload(scene: Scene) -> None:
    scene.ann.commit("photo", {"photo": os.urandom(PHOTO_BYTES)})
    assert_gives_up(scene.ann, scene.link, after_bytes=PHOTO_BYTES // 2)


@pytest.mark.parametrize("kind", ["git+ssh"])
def test_git_hangs_on_a_server_whose_ssh_still_responds(scene: Scene) -> None:
    hub = scene.ann.folder.parent / "hub.git"
    os.mkfifo(hub / "packed-refs")  # The server's git blocks when it opens this.
    try:
        assert "said nothing for 1 s" in sync_process(scene.ann, timeout=1).stderr
    finally:
        os.close(os.open(hub / "packed-refs", os.O_RDWR))
        (hub / "packed-refs").unlink()


@pytest.mark.parametrize("kind", ["git+ssh"])
@pytest.mark.parametrize("rule", ["insteadOf", "pushInsteadOf"])
def test_git_replaces_an_http_address_with_one_that_falls_silent(scene: Scene, rule: str) -> None:
    ann, top = scene.ann, scene.ann.folder.parent
    url = ann.run("config", "remote.origin.url").out.strip().removeprefix("git+")
    with git_http_server(top) as port:
        http_url = f"http://127.0.0.1:{port}/hub.git"
        ann.environ["GIT_CONFIG_GLOBAL"] = str(top / "config")
        (top / "config").write_text(f'[url "{url}"]\n{rule} = {http_url}\n')
        ann.run("config", "remote.origin.url", f"git+{http_url}")
        ann.commit("photo", {"photo": os.urandom(PHOTO_BYTES)})
        assert_gives_up(ann, scene.link, after_bytes=PHOTO_BYTES // 2)


@pytest.mark.parametrize("kind", ["git+ssh", "git+http", "git"])
def test_a_slow_download_may_take_longer_than_the_timeout(scene: Scene) -> None:
    ben = with_photo_to_download(scene)
    scene.link.bytes_per_second = PHOTO_BYTES / 4
    done = sync_process(ben, timeout=3)
    assert (ben.folder / "photo").exists(), done


@pytest.mark.parametrize("kind", ["ssh", "git+ssh"])
def test_typing_a_passphrase_may_take_longer_than_the_timeout(scene: Scene, sshd: Sshd) -> None:
    ann = scene.ann
    key = shutil.copy(sshd.folder / "user", ann.folder.parent / "key")
    subprocess.run(["ssh-keygen", "-qp", "-a", "1", "-N", "sesame", "-f", key], check=True)
    ssh = ann.environ["PYVCS_SSH"].replace(f"{sshd.folder}/user", str(key))
    ssh = ssh.replace("BatchMode=yes", "BatchMode=no")
    ann.environ |= {"PYVCS_SSH": ssh, "GIT_SSH_COMMAND": ssh}
    ann.run("config", "sync.timeout", "3")
    keyboard, terminal = os.openpty()
    start = "import os, sys; os.login_tty(0); os.execv(sys.executable, sys.argv[1:])"
    command = [sys.executable, "-c", start, sys.executable, "-m", "pyvcs", "sync"]
    with subprocess.Popen(command, cwd=ann.folder, env=ann.environ, stdin=terminal) as process:
        os.close(terminal)
        prompts = 0
        with suppress(OSError):  # Linux says so when the command has ended.
            while shown := os.read(keyboard, 4096):
                if b"passphrase" in shown:
                    time.sleep(0 if prompts else 4)  # Ann is slow only the first time.
                    os.write(keyboard, b"sesame\n")
                    prompts += 1
    os.close(keyboard)
    assert prompts
    assert process.returncode == 0


@pytest.mark.parametrize("kind", ["git+ssh"])
@pytest.mark.parametrize("after_bytes", [0, PHOTO_BYTES // 2])
def test_a_timeout_in_your_ssh_config_wins(scene: Scene, after_bytes: int) -> None:
    ann = scene.ann
    config = ann.folder.parent / "ssh_config"
    config.write_text("Host 127.0.0.1\nConnectTimeout 3\nServerAliveInterval 1\n")
    ann.environ["GIT_SSH_COMMAND"] = ann.environ["PYVCS_SSH"].replace("-F none", f"-F {config}")
    ann.commit("photo", {"photo": os.urandom(PHOTO_BYTES)})
    scene.link.bytes_left = after_bytes
    assert sync_process(ann, timeout=10 * MAX_SECONDS).returncode


@pytest.mark.parametrize("name", ["ssh", "tunnel"])
@pytest.mark.parametrize("setting", ["GIT_SSH_COMMAND", "core.sshCommand", "GIT_SSH"])
def test_git_keeps_your_ssh_command_and_only_ssh_gets_timeouts(
    tmp_path: Path, setting: str, name: str
) -> None:
    ann = Terminal.init(tmp_path / "ann")
    program = tmp_path / "my programs" / name
    program.parent.mkdir()
    program.write_text(f'#!/bin/sh\necho "$@" > {tmp_path}/arguments\nexit 1\n')
    program.chmod(0o755)
    command = f"{shlex.quote(str(program))} -i key"
    if setting == "core.sshCommand":
        ann.environ["GIT_CONFIG_GLOBAL"] = str(tmp_path / "config")
        (tmp_path / "config").write_text(f"[core]\nsshCommand = {command}\n")
    else:
        ann.environ[setting] = str(program) if setting == "GIT_SSH" else command
    ann.run("config", "sync.timeout", "60")
    ann.run("sync", "git@example.org:notes.git", check=False)
    arguments = (tmp_path / "arguments").read_text()
    assert arguments.startswith("-i key") == (setting != "GIT_SSH")
    assert ("-o ConnectTimeout=60 -o ServerAliveInterval=20" in arguments) == (name == "ssh")
