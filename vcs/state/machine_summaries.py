"""`Summary`: whether the watcher of a machine holds files back or has stopped.

Idea.        A replica whose watcher commits, or has trouble, writes a summary of itself, with a
             version that it increases at each change, and once an hour as a sign of life. All
             replicas pass on the newest summaries that they have, so a hub or a third machine
             connects two that never meet. Trouble is ignored after a week, by the listener's clock.
Invariant.   Only a higher version replaces a summary, so an exchange without news writes nothing.
             A summary without a name stands for a machine that nobody should expect to hear from.

operations/remotes/other_machines.py has the functions that send and receive summaries, and says
when to call them.
"""

import json
import re
from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from pyvcs.errors import DECODE_ERRORS
from pyvcs.objects.clock import ReplicaId
from pyvcs.state.state_file import StateFile
from pyvcs.state.watcher import MAX_AGE_MS

MAX_SUMMARY_BYTES = 64 * 1024
"""The longest result of `encode_summaries`. It follows from the next three limits."""
MAX_MACHINES = 200
MAX_NAME = 40
MAX_NUMBER = 2**53

REPEAT_MS = 60 * 60 * 1000
_MIN_CORRECTION_MS = 60 * 1000


@dataclass(frozen=True, slots=True)
class Summary:
    """How the watcher of a replica is. `held` counts the files and folders that it leaves out."""

    name: str = ""
    held: int = 0
    has_stopped: bool = False
    version: int = 0
    heard_ms: int = 0
    """When this version arrived here. It is never sent."""
    is_paused: bool = False
    """Whether it runs, but counts as stopped because it sends nothing."""

    @property
    def is_alarm(self) -> bool:
        """Whether edits on that machine may be missing on the others."""
        return self.has_stopped or self.held > 0

    @property
    def shown_name(self) -> str:
        """What a warning calls the machine."""
        return self.name or "another machine"

    @property
    def trouble(self) -> str:
        """What is wrong, if it `is_alarm`.

        >>> Summary("nas", held=2, has_stopped=True).trouble
        'the watcher on nas has stopped and holds back 2 files'
        """
        stop = "is paused or can't send" if self.is_paused else "has stopped"
        facts = [stop] if self.has_stopped else []
        if self.held:
            facts.append("holds back 1 file" if self.held == 1 else f"holds back {self.held} files")
        return f"the watcher on {self.shown_name} {' and '.join(facts)}"

    @property
    def sentence(self) -> str:
        """The `trouble`, and what to do about it."""
        return f"{self.trouble}; run `pyvcs status` there to see why, and what to do"

    def is_within(self, duration_ms: int, now_ms: int) -> bool:
        """Return whether it has arrived recently. The clock may have been set back since."""
        return abs(now_ms - self.heard_ms) < duration_ms


type Summaries = Mapping[ReplicaId, Summary]


def plain_name(name: str) -> str:
    """Return a name that means nothing to a terminal, a shell, or the markup of a notification."""
    return re.sub(r"[^\w .-]", "_", name[:MAX_NAME])


def recent(known: Summaries, now_ms: int) -> Summaries:
    """Return the summaries that have not expired."""
    return {key: each for key, each in known.items() if each.is_within(MAX_AGE_MS, now_ms)}


def with_own(known: Summaries, own_id: ReplicaId, own: Summary, now_ms: int) -> Summaries:
    """Return `known` with a new version of our `own` summary, if one is due."""
    old = known.get(own_id, Summary())
    is_same = replace(old, version=0, heard_ms=0) == own
    if is_same and (old.is_within(REPEAT_MS, now_ms) or own == Summary()):
        return known
    version = min(max(old.version + 1, now_ms), MAX_NUMBER)  # The time helps if `old` was lost.
    return {**known, own_id: replace(own, version=version, heard_ms=now_ms)}


def with_heard(known: Summaries, own_id: ReplicaId, heard: Summaries, now_ms: int) -> Summaries:
    """Return `known` with what is newer in `heard`. `with_own` corrects what it says about us."""
    # An expired one is a machine's last contact, and would count as new if it came again.
    kept = dict(known if len(known) < MAX_MACHINES - 1 else recent(known, now_ms))
    for key, new in heard.items():
        old = kept.get(key, Summary())
        # Two copies of a disk have the same id, and would correct each other without a break.
        is_too_soon = key == own_id and old.is_within(_MIN_CORRECTION_MS, now_ms)
        has_room = key in kept or len(kept) < MAX_MACHINES - 1  # One place is for our own.
        if new.version > old.version and has_room and not is_too_soon:
            kept[key] = replace(new, heard_ms=now_ms)
    return kept


def without_alarms(known: Summaries, names: Collection[str], now_ms: int) -> Summaries:
    """Return `known` with a next version that forgets the machines of these lower-case names."""
    return {**known} | {
        key: Summary(version=min(each.version + 1, MAX_NUMBER), heard_ms=now_ms)
        for key, each in known.items()
        if (each.name or each.is_alarm) and each.shown_name.casefold() in names
    }


def encode_summaries(summaries: Summaries) -> bytes:
    """Return the bytes for another replica, which are b"" if there are no summaries."""
    entries = {key: _fields(each) for key, each in summaries.items()}
    return json.dumps(entries, sort_keys=True, ensure_ascii=False).encode() if entries else b""


def decode_summaries(received: bytes) -> Summaries:
    """Parse those bytes. Invalid ones have no summaries: they must not stop the news of commits."""
    if len(received) <= MAX_SUMMARY_BYTES:
        with suppress(*DECODE_ERRORS):
            return {ReplicaId(key): _summary(each) for key, each in json.loads(received).items()}
    return {}


def _fields(each: Summary) -> dict[str, Any]:
    state = {"held": each.held, "stopped": each.has_stopped}
    state |= {"paused": True} if each.is_paused else {}
    return {"name": each.name, "version": each.version, **state}


def _summary(fields: dict[str, Any], heard_ms: int = 0) -> Summary:
    held, version = fields["held"], fields["version"]
    if not all(type(number) is int and 0 <= number <= MAX_NUMBER for number in (held, version)):
        raise ValueError("a number of a summary is out of range")
    has_stopped, is_paused = fields["stopped"] is True, fields.get("paused") is True
    return Summary(plain_name(fields["name"]), held, has_stopped, version, heard_ms, is_paused)


def _to_json(known: Summaries) -> dict[str, Any]:
    entries = {key: _fields(each) | {"heard": each.heard_ms} for key, each in known.items()}
    return {"machines": entries}


def _from_json(document: dict[str, Any]) -> Summaries:
    entries = document["machines"].items()
    return {ReplicaId(key): _summary(fields, int(fields["heard"])) for key, fields in entries}


SUMMARIES = StateFile[Summaries]("summaries", _to_json, _from_json, dict)
