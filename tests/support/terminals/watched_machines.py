"""Machines that sync through a hub. Each round of a watcher is a call, so nothing waits."""

from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from pathlib import Path

from pyvcs.ext.watch.auto_commit import AutoCommitter
from pyvcs.replica import Replica
from support.terminals.terminal import Done, Terminal


class Machine(Terminal):
    """A folder whose watcher runs either `once`, or keeps running from one `round` to the next."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.committer = AutoCommitter()
        self.warnings: list[str] = []

    def once(self) -> Done:
        """Run `pyvcs watch --once`, which remembers nothing of earlier rounds."""
        return self.run("watch", "--once", "--every=0.01", "../hub", check=False)

    def poll(self) -> None:
        """Let the running watcher look at the files."""
        with self.inside(), closing(Replica.open(self.folder)) as replica:
            replica.warn = self.warnings.append
            self.committer.unread.update(replica)
            self.committer.poll(replica)

    def round(self) -> None:
        """Let the running watcher commit the edits, and sync."""
        self.poll()
        self.poll()
        self.run("sync", check=False)
        self.poll()

    def committed(self, path: str) -> str:
        """Return the content of a file on the branch."""
        return self.run("cat", f"main:{path}").out


@contextmanager
def two_machines(top: Path, files: Mapping[str, str | bytes]) -> Iterator[tuple[Machine, Machine]]:
    """Yield a laptop that has made some files, and a desktop that has received and read them."""
    laptop, desktop = Machine(top / "laptop"), Machine(top / "desktop")
    for name, content in files.items():
        laptop.write(name, content)
    for machine in (laptop, desktop):
        assert machine.once().code == 0
        machine.run("config", "user.machine", machine.folder.name)
    for name in files:
        (desktop.folder / name).read_bytes()
    yield laptop, desktop
