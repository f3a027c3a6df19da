"""Replicate a state that needs no history, such as a chat or who is online, over any streams.

Idea.        `map` turns an event into an update. `reduce` merges an update into the state, and
             returns the delta: the part that was new. A new peer receives the whole state once,
             then every delta. An empty one is not passed on, so no update circulates forever.
Invariant.   If `reduce` is commutative, associative and idempotent, connected peers reach the same
             state, in any topology, and however often an update arrives.
Cost.        A line of JSON to each peer for each delta.
Source.      Shapiro et al., "Conflict-free Replicated Data Types" (2011): state-based objects, with
             deltas.
Not handled. Authentication and storage: bring your own streams, and your own initial state.
"""

import asyncio
import json
from collections.abc import Callable, Sized
from contextlib import suppress
from typing import Any

from pyvcs.errors import InvalidValue, RemoteProtocolError
from pyvcs.merge.json.value import MAX_BYTES


class Reducer[Event, State]:
    """A replicated `state`, which is JSON of at most 64 MiB. Use it from one event loop.

    `map` turns an event into an update, which has the type of the state. `reduce(state, update)`
    returns the new state, and what was new in the update: something empty, or None, if nothing was.
    `on_change` gets each such delta, including your own. 0 and False are not empty.
    """

    def __init__(
        self,
        *,
        map: Callable[[Event], State],  # noqa: A002 - the usual word
        reduce: Callable[[State, State], tuple[State, State | None]],
        initial: State,
        on_change: Callable[[State], object] = lambda _delta: None,
    ) -> None:
        self.state = initial
        self._map = map
        self._reduce = reduce
        self._on_change = on_change
        self._peers: set[asyncio.StreamWriter] = set()

    def update(self, event: Event) -> None:
        """Apply a local event, and send its delta. Raises InvalidValue if its update is not JSON.

        >>> seen = Reducer(
        ...     map=lambda name: {name: True},
        ...     reduce=lambda old, new: (old | new, {k: new[k] for k in new.keys() - old}),
        ...     initial={},
        ... )
        >>> seen.update("ada")
        >>> seen.state
        {'ada': True}
        """
        self._apply(json.loads(_line(self._map(event))))  # as the peers will see it

    async def replicate(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Exchange updates with a peer until the stream ends, then close it.

        Pass this to `asyncio.start_server`, or call it with what `asyncio.open_connection` returns.
        A peer that stops reading is disconnected; it catches up when it connects again. Raises
        RemoteProtocolError if the peer doesn't send JSON.
        """
        try:
            writer.write(_line(self.state))
            self._peers.add(writer)
            with suppress(OSError, asyncio.IncompleteReadError):
                while True:
                    update = await _read_update(reader)
                    self._apply(update, writer)
        finally:
            self._peers.discard(writer)
            writer.close()

    def _apply(self, update: State, source: asyncio.StreamWriter | None = None) -> None:
        self.state, delta = self._reduce(self.state, update)
        is_empty = isinstance(delta, Sized) and len(delta) == 0  # 0 and False are values
        if delta is None or is_empty:
            return
        line = _line(delta)
        for peer in self._peers - {source}:
            if peer.transport.get_write_buffer_size() > MAX_BYTES:
                peer.transport.abort()
            elif not peer.is_closing():
                peer.write(line)
        self._on_change(delta)


def _line(value: object) -> bytes:
    try:
        return json.dumps(value, allow_nan=False).encode() + b"\n"
    except (TypeError, ValueError) as error:
        raise InvalidValue(f"an update of a reducer must be JSON: {error}") from None


async def _read_update(reader: asyncio.StreamReader) -> Any:
    """Read a line of JSON, also if it is longer than the buffer of the stream."""
    line = bytearray()
    while not line.endswith(b"\n"):
        try:
            line += await reader.readuntil()
        except asyncio.LimitOverrunError as error:
            line += await reader.readexactly(error.consumed)
        if len(line) > MAX_BYTES:
            raise RemoteProtocolError(f"a peer sent an update of more than {MAX_BYTES:,} bytes")
    try:
        return json.loads(line)
    except (ValueError, RecursionError) as error:
        raise RemoteProtocolError(f"a peer sent an update that is not JSON: {error}") from None
