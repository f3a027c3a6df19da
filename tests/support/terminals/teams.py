"""Two people and their origin, which they reach by path, ssh or HTTP, or in a folder or bucket."""

import json
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import pytest

from support.replication.moto_service import moto_bucket
from support.replication.ports import reserved_ports
from support.replication.servers import Server
from support.replication.sshd import running_sshd
from support.terminals.terminal import Terminal

WAYS = [
    "path",
    "folder",
    pytest.param("http", marks=pytest.mark.slow),
    pytest.param("bucket", marks=pytest.mark.slow),
    pytest.param("ssh", marks=pytest.mark.slow),
]
every_way = pytest.mark.parametrize("way", WAYS)


@dataclass
class Team:
    """Two people, whose origin at `url` has one commit."""

    ann: Terminal
    ben: Terminal
    url: str

    def at_hub(self, *command: str) -> str:
        """Return what a command prints in a new clone."""
        folder = self.ann.folder.parent
        clone = folder / f"clone{len(list(folder.iterdir()))}"
        self.ann.run("clone", self.url, str(clone))
        return self.ann.at(clone).run(*command).out

    def diverge(self) -> None:
        self.ann.commit("theirs", {"a": "1\n"})
        self.ann.run("push")
        self.ben.commit("ours", {"b": "2\n"})

    def stranger(self) -> Terminal:
        """Return an empty repository with the same origin."""
        folder = self.ann.folder.parent / "stranger"
        self.ann.run("init", str(folder))
        stranger = self.ann.at(folder)
        stranger.run("remote", "add", "origin", self.url)
        return stranger


def new_team(tmp_path: Path, way: str, stack: ExitStack) -> Team:
    hub = tmp_path / "hub"
    url = moto_bucket().address() if way == "bucket" else str(hub)  # It sets the credentials.
    ann = Terminal.init(tmp_path / "ann")
    ann.run("init", "--folder" if way == "folder" else "--bare", str(hub))
    if way == "http":
        ann.environ["PYVCS_TOKEN"] = ann.run("-C", url, "token", "add", "ann").out.strip()
        url = stack.enter_context(Server(hub)).url
    elif way == "ssh":
        [port] = stack.enter_context(reserved_ports(1))
        sshd = stack.enter_context(running_sshd(tmp_path, port, is_warm=True))
        ann.environ["PYVCS_SSH"] = sshd.command()
        url = sshd.url(hub)
    ann.run("remote", "add", "origin", url)
    ann.commit("base", {"menu": "soup\n"})
    ann.run("push")
    ann.run("clone", url, "../ben")
    return Team(ann, ann.at(tmp_path / "ben"), url)


def oid(terminal: Terminal, revision: str = "HEAD") -> str:
    return terminal.run("rev-parse", revision).out.strip()


def fails(terminal: Terminal, *command: str, code: int = 5) -> str:
    done = terminal.run(*command, check=False)
    assert done.code == code, done
    return done.err


def is_private(terminal: Terminal, branch: str) -> bool:
    listed = json.loads(terminal.run("branch", "--json").out)
    return any(each["private"] for each in listed if each["name"] == branch)


def add_pre_push(terminal: Terminal, script: str) -> None:
    terminal.write(".pyvcs/hooks/pre-push", f"#!/bin/sh\n{script}\n")
    (terminal.folder / ".pyvcs/hooks/pre-push").chmod(0o755)
