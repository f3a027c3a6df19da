"""The model of a watched folder in which accidents happen; see steps/accidents.py."""

from collections import Counter
from dataclasses import dataclass, field

from simulation.threads import RunningWatcher

DESK = "desk"


@dataclass(frozen=True)
class Accident:
    """A change that must wait, and be listed as `entry`, until a person decides."""

    entry: str
    undo: str
    """A command for bash that takes it back."""
    token: str = ""
    """No commit may have this text until then."""
    missing: str = ""
    """A deleted file that the branch must keep until then."""
    can_be_added: bool = True
    cleanup: str = ":"
    """A command that follows `add`, and ends the cause of the accident."""


@dataclass
class Desk:
    """What waits in the folder DESK, and what has happened there."""

    watcher: RunningWatcher | None = None
    accidents: list[Accident] = field(default_factory=list)
    withdrawn: set[str] = field(default_factory=set)
    """The tokens that no commit may ever have."""
    reasons: Counter[str] = field(default_factory=Counter)
    """How many entries `status` has begun to list for each reason."""
    listed: dict[str, str] = field(default_factory=dict)
    late_edits: int = 0
    """How often a file was edited between a poll and its commit."""
