"""Order events in a set of replicas, with a hybrid logical clock.

Idea.        A clock is a pair (milliseconds, counter). Normally it follows the wall clock. If the
             wall clock stops, jumps back or is behind that of a peer, the counter increases
             instead. So a clock looks like a time, but never goes back.
Invariant.   `tick` returns a larger clock than its argument, up to LAST. So if one event may have
             known of another, it has the larger clock.
Fast clocks. Clocks are accepted however far ahead they are: they only order events, and later
             events always get larger clocks. At worst, after a commit from the year 9999, `log`
             no longer orders concurrent commits by time, but by the events before them.
Cost.        Constant.
Result.      Clocks are ordered by (milliseconds, counter). A `Stamp` adds the replica, so that
             stamps of different replicas are never equal. The larger stamp is the later write.
Source.      Kulkarni, Demirbas, Madappa, Avva, Leone: "Logical Physical Clocks" (OPODIS 2014),
             the algorithm of figure 5. Its receive rule is a tick from the larger of two clocks.
Not handled. Clocks don't show whether events are concurrent. The commit graph does.

The functions are pure: they get the current time and random bytes as arguments.
"""

from dataclasses import dataclass
from typing import Self

from pyvcs.errors import InvalidObject

MAX_MILLISECONDS = 2**48 - 1
"""The largest time, in milliseconds since 1970 UTC: the year 10889."""

MAX_COUNTER = 2**32 - 1
"""The largest counter. The next tick increases the milliseconds."""

REPLICA_BYTES = 16
"""Length of a replica id in bytes; as text, it has 32 hex digits."""

_DIGITS = frozenset("0123456789abcdef")
_MAX_DIGITS = 15


@dataclass(frozen=True, slots=True, order=True)
class Clock:
    """A value of a hybrid logical clock. Raises InvalidObject if it is out of range.

    >>> Clock(1716470000000, 3) < Clock(1716470000001, 0)
    True
    >>> str(Clock.parse("1716470000000.3"))
    '1716470000000.3'
    """

    milliseconds: int
    """Milliseconds since 1970 UTC, from 0 to MAX_MILLISECONDS."""
    counter: int = 0
    """Events in the same millisecond, from 0 to MAX_COUNTER."""

    def __post_init__(self) -> None:
        if not 0 <= self.milliseconds <= MAX_MILLISECONDS:
            raise InvalidObject(f"a clock must be from 1970 to 10889, not {self.milliseconds} ms")
        if not 0 <= self.counter <= MAX_COUNTER:
            raise InvalidObject(f"a clock's counter must be 0 to {MAX_COUNTER}, not {self.counter}")

    @classmethod
    def parse(cls, text: str) -> Clock:
        """Parse a clock as `str` writes it. Raises InvalidObject for anything else."""
        milliseconds, _, counter = text.partition(".")
        if not _is_number(milliseconds) or not _is_number(counter):
            raise InvalidObject(f"{text!r} is not a clock: use MILLISECONDS.COUNTER")
        return cls(int(milliseconds), int(counter))

    def __str__(self) -> str:
        return f"{self.milliseconds}.{self.counter}"


ZERO = Clock(0, 0)
"""The clock of a replica without events."""

LAST = Clock(MAX_MILLISECONDS, MAX_COUNTER)
"""The largest clock. Only a forged commit has it, and events after it get the same clock."""


class ReplicaId(str):
    """The id of a replica: 32 lower-case hex digits. It is ordered and hashable like text."""

    __slots__ = ()

    def __new__(cls, text: str) -> Self:
        """Return a replica id from its digits. Raises InvalidObject for anything else."""
        if len(text) != 2 * REPLICA_BYTES or not _DIGITS.issuperset(text):
            raise InvalidObject(f"{text!r} is not a replica id, which is 32 lower-case hex digits")
        return str.__new__(cls, text)


@dataclass(frozen=True, slots=True, order=True)
class Stamp:
    """Clock and replica of a write. Stamps are totally ordered: the larger one is the later write.

    The replica only matters if clocks are equal, so that all replicas choose the same write.

    >>> stamp = Stamp.parse("1716470000000.3@" + "0f" * 16)
    >>> stamp.clock.counter, stamp.replica == "0f" * 16
    (3, True)
    """

    clock: Clock
    replica: ReplicaId

    def __post_init__(self) -> None:
        if not isinstance(self.replica, ReplicaId):
            raise TypeError(f"a stamp needs a ReplicaId, not {self.replica!r}")

    @classmethod
    def parse(cls, text: str) -> Stamp:
        """Parse a stamp as `str` writes it. Raises InvalidObject for anything else."""
        clock, _, replica = text.partition("@")
        return cls(Clock.parse(clock), ReplicaId(replica))

    def __str__(self) -> str:
        return f"{self.clock}@{self.replica}"


def _is_number(text: str) -> bool:
    """Return whether the text is a number as `str` writes it, not longer than those in clocks."""
    is_plain = text.isdecimal() and text.isascii() and len(text) <= _MAX_DIGITS
    return is_plain and (text == "0" or text[0] != "0")


def tick(last: Clock, *, now_ms: int) -> Clock:
    """Return the clock of an event now. `last` is the largest clock of the events before it.

    `now_ms` is the wall clock. Times before 1970 are ignored.
    """
    now_ms = min(now_ms, MAX_MILLISECONDS)
    if now_ms > last.milliseconds:
        return Clock(now_ms, 0)
    if last.counter < MAX_COUNTER:
        return Clock(last.milliseconds, last.counter + 1)
    return LAST if last == LAST else Clock(last.milliseconds + 1, 0)


def new_replica_id(random_bytes: bytes) -> ReplicaId:
    """Return the id of a new replica from 16 random bytes. Raises ValueError for other lengths."""
    if len(random_bytes) != REPLICA_BYTES:
        raise ValueError(f"a replica id needs {REPLICA_BYTES} bytes, not {len(random_bytes)}")
    return ReplicaId(random_bytes.hex())
