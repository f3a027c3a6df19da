"""Record the sessions in fixtures/wire: run it when a new version of the format is released.

Usage: python tests/support/replication/record_sessions.py FOLDER
"""

from __future__ import annotations

import json
import sys
from pathlib import Path

from replicas import Team
from wires import Wire, run_session

from pyvcs.replica import Replica
from pyvcs.repository import Repository
from pyvcs.sync.protocol.frames import FrameReader
from pyvcs.sync.protocol.messages import decode_message
from pyvcs.sync.report import SyncOptions


def record(folder: Path) -> None:
    """Record a clone, a session with a known peer, and one with a stranger when both have news."""
    team = Team(2)
    here, there = team.replicas
    team.commit(1, {"notes.txt": b"one\ntwo\n", "d/data.json": b"{}\n"})
    there.tag("v1")
    write(
        folder / "clone.json", run_session(here._replica, there._replica, SyncOptions(push=False))
    )
    run_session(here._replica, there._replica)
    team.commit(0, {"notes.txt": b"one\nTWO\n"})
    write(folder / "known_peer.json", run_session(here._replica, there._replica))
    team.commit(0, {"notes.txt": b"ONE\nTWO\n"})
    team.commit(1, {"d/data.json": b'{"a": 1}\n'})
    stranger = Repository(Replica(here._replica.backend, None, now_ms=here._replica.now_ms))
    for key in list(here._replica.backend.keys("peer-cache/")):
        here._replica.backend.delete(key)
    write(folder / "strangers.json", run_session(stranger._replica, there._replica))


def write(path: Path, wire: Wire) -> None:
    """Write one session as JSON: names of messages, and requests and responses in hex."""
    names = [
        type(decode_message(code, body)).__name__
        for turn in wire.round_trips
        for stream in turn
        for code, body in FrameReader().feed(stream)
    ]
    turns = [{"up": up.hex(), "down": down.hex()} for up, down in wire.round_trips]
    document = {"messages": names, "turns": turns}
    path.write_text(json.dumps(document, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    record(Path(sys.argv[1]))
