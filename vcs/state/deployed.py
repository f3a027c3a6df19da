"""Deployed: the result of the hook `deploy`, which tells whether it has to run again."""

import os
from dataclasses import asdict, dataclass
from typing import Any

from pyvcs.state.state_file import StateFile


@dataclass(frozen=True, slots=True)
class Deployed:
    """The last success of the hook, and the failure since then."""

    commit: str = ""
    """The oid of the last commit for which it succeeded, or ""."""
    failure: str = ""
    """A sentence about its last run, or "" if that run succeeded."""
    written_ns: int = 0
    """When a tracked file was last written, as of that success, by the clock of its disk."""
    edited: frozenset[bytes] = frozenset()
    """The tracked files that differed from the commit at the last sync."""


def _to_json(deployed: Deployed) -> dict[str, Any]:
    return {**asdict(deployed), "edited": sorted(map(os.fsdecode, deployed.edited))}


def _from_json(document: dict[str, Any]) -> Deployed:
    written_ns = int(document["written_ns"])
    edited = frozenset(map(os.fsencode, document["edited"]))
    return Deployed(str(document["commit"]), str(document["failure"]), written_ns, edited)


DEPLOYED: StateFile[Deployed] = StateFile("deployed", _to_json, _from_json, Deployed)
