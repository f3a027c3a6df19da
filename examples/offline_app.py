"""An offline app: inspectors edit records on tablets, and sync when they have a connection.

    python examples/offline_app.py FOLDER

It needs the extra `server`, FastAPI and pydantic. The server and two tablets run in this one
process, and talk over HTTP. Each has a repository in FOLDER, which must be new or empty.
migrate_schema.py shows how to migrate such records, and docs/guides/repair.md how to restore the
server from a backup.
"""

import socket
import sys
import time
from collections.abc import Generator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from threading import Event, Thread

import uvicorn
from fastapi import FastAPI
from pydantic import BaseModel, Field, ValidationError

from pyvcs import Identity, Repository
from pyvcs.errors import ConnectionLost, Refused, RemoteMismatch
from pyvcs.ext.server import Update, add_token, create_app, revoke_token

OFFICE = Identity("Office", "office@example.org")
MILL = "inspections/mill.json"
MAX_PAUSE_SECONDS = 60


class Inspection(BaseModel, strict=True, extra="forbid"):
    """One record. Each has a file of its own."""

    id: str  # Without it, a deleted record and a similar new one could count as a renamed file.
    address: str
    severity: int = Field(ge=0, le=3)
    findings: list[str]


def check(update: Update) -> None:
    """Refuse all but valid inspections. The tablet gets the text of the ValueError."""
    if update.after is None:
        raise ValueError("you may not delete the branch")
    for path in (*update.changed, *update.removed):
        if not path.startswith("inspections/"):  # such as .pyvcs.toml, which has the merge rules
            raise ValueError(f"you may not change {path}")
    for path in update.changed:
        if path.endswith(".conflict"):  # We check a side once someone has chosen it.
            continue
        try:
            Inspection.model_validate(update.repository.read_json(path, at=update.after))
        except ValidationError as error:
            problem = error.errors()[0]
            field = ".".join(map(str, problem["loc"]))
            raise ValueError(f"{path}, {field}: {problem['msg']}") from None


@contextmanager
def serving(store: Repository, listener: socket.socket) -> Generator[None]:
    """Serve the store below /store/. The routes of your own app would go beside it."""
    app = FastAPI()
    app.mount("/store", create_app(store, check=check))
    server = uvicorn.Server(uvicorn.Config(app, log_level="error", timeout_graceful_shutdown=5))
    thread = Thread(target=server.run, args=([listener],))
    thread.start()
    try:
        yield
    finally:
        server.should_exit = True
        thread.join()


class Tablet:
    """A device with a full copy of the store. Only `sync` needs a connection."""

    def __init__(self, name: str, repository: Repository, url: str, token: str) -> None:
        self.author = Identity(name, f"{name.lower()}@example.org")
        self.repository = repository
        self.is_offline = Event()
        self._url = url
        self._token = token

    def report(self, path: str, finding: str, *, severity: int) -> None:
        """Add a finding. With `onto`, this overwrites nothing that a sync brings meanwhile."""
        seen = self.repository.lookup()
        record = self.repository.read_json(path, at=seen)
        edited = record | {"severity": severity, "findings": [*record["findings"], finding]}
        self.repository.save({path: edited}, "add a finding", onto=seen, author=self.author)

    def correct(self, path: str, *, severity: int) -> None:
        """Save another severity. The server checks only the result, so it then takes all edits."""
        seen = self.repository.lookup()
        corrected = self.repository.read_json(path, at=seen) | {"severity": severity}
        self.repository.save({path: corrected}, "correct", onto=seen, author=self.author)

    def sync(self) -> None:
        """Sync, and retry while the connection fails. A refusal needs a person instead."""
        pause = 0.1
        while True:
            try:
                self.repository.sync(self._url, token=self._token)
            except ConnectionLost:
                self.is_offline.set()
                time.sleep(pause)
                pause = min(2 * pause, MAX_PAUSE_SECONDS)
                continue
            except RemoteMismatch as error:
                print(f"{self.author.name} has to log in again: {error}")
            except Refused as error:  # We have still received the work of the others.
                print(f"{self.author.name} has to correct something: {error}")
            self.is_offline.clear()
            return

    def take_the_worst(self) -> None:
        """Resolve conflicts about a severity. A real app would let the inspector choose."""
        for conflict in self.repository.conflicts():
            if conflict.pointer == "/severity":
                sides = sorted(f"{side.value} by {side.author}" for side in conflict.sides)
                print(f"Conflict about the severity in {conflict.path}: {' or '.join(sides)}")
                worst = max(conflict.sides, key=lambda side: side.value)
                self.repository.resolve(conflict, side=worst, author=self.author)


def main(folder: Path, listener: socket.socket) -> None:
    """Play one day of two inspectors."""
    store = Repository.init(folder / "store", bare=True)
    mill = Inspection(id="mill", address="Old Mill", severity=0, findings=[])
    store.save({MILL: mill.model_dump()}, "plan the day", author=OFFICE)
    store.set_rules("inspections/*.json", {"/findings": "appended"}, author=OFFICE)

    def hand_out(name: str) -> Tablet:
        copy = Repository.clone(folder / "store", folder / name, bare=True)
        url = f"http://127.0.0.1:{listener.getsockname()[1]}/store/"
        return Tablet(name, copy, url, add_token(store, name, write=["main"]))

    ann, ben = hand_out("Ann"), hand_out("Ben")
    ann.report(MILL, "loose tiles", severity=1)
    ben.report(MILL, "gas leak", severity=3)
    with ThreadPoolExecutor() as background:
        anns_sync = background.submit(ann.sync)
        ann.is_offline.wait()
        print("Ann is offline, and keeps trying")
        with serving(store, listener):
            anns_sync.result()
            ben.sync()
            ben.take_the_worst()
            ben.sync()

            ann.sync()
            ann.report(MILL, "rotten beam", severity=30)
            ann.sync()
            ann.correct(MILL, severity=3)
            ann.sync()

            revoke_token(store, "Ben")  # He has lost his tablet.
            ben.report(MILL, "all is fine", severity=0)
            ben.sync()
    print("The office has", store.read_json(MILL))


if __name__ == "__main__":
    with socket.socket() as port:
        port.bind(("127.0.0.1", 0))  # It refuses connections until the server starts.
        main(Path(sys.argv[1]), port)
