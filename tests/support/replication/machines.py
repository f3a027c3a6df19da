"""Machines that share a repository in a bucket."""

import os
import shutil
from pathlib import Path

import pytest

from pyvcs.ext.server.tokens import find_client
from pyvcs.find_replica import find_replica, open_replica
from pyvcs.replica import Replica
from pyvcs.sync.storage.bucket import BucketStorage
from pyvcs.sync.sync import sync
from support.replication.replicas import Team


class Machines:
    """Machines with a cache each, for programs that run in this process, and their bucket."""

    def __init__(self, folder: Path, monkeypatch: pytest.MonkeyPatch, address: str) -> None:
        self._folder = folder
        self._monkeypatch = monkeypatch
        self.address = address
        self.storage = BucketStorage(address)

    def use(self, name: str) -> None:
        """From now on, run on this machine."""
        self._monkeypatch.setenv("XDG_CACHE_HOME", os.fspath(self._folder / name))

    def open(self, name: str) -> Replica:
        self.use(name)
        return find_replica(self.address)

    def wipe(self, name: str) -> None:
        shutil.rmtree(self._folder / name)

    def push_history(self, path: str) -> None:
        """Push a new history with one file."""
        team = Team(1)
        team.commit(0, {path: b"1"})
        sync(team.replicas[0], self.address)

    def stored(self) -> dict[str, bytes]:
        """Return all files in the bucket."""
        folders = ("", "segments", "packs", "requests", "tokens")
        names = [name for folder in folders for name in self.storage.list(folder)]
        return {name: self.storage.get(name, limit=10**6) or b"" for name in names}

    def client(self, name: str, secret: str) -> str | None:
        """Return who has a secret, as a server on this machine finds out."""
        self.use(name)
        token = find_client(open_replica(self.address), secret)
        return None if token is None else token.name
