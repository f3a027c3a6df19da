"""A replicated reducer on real sockets. tests/e2e/test_examples.py has a ring of processes."""

import asyncio
import socket
from typing import Any

import pytest

from pyvcs.errors import InvalidValue, RemoteProtocolError
from pyvcs.ext.live.reducer import Reducer

State = dict[str, Any]


def add_new(state: State, update: State) -> tuple[State, State]:
    news = {key: update[key] for key in update.keys() - state.keys()}
    return state | news, news


def new_reducer(initial: State, heard: asyncio.Queue[State]) -> Reducer[State, State]:
    return Reducer(map=dict, reduce=add_new, initial=initial, on_change=heard.put_nowait)


def test_a_state_larger_than_the_buffer_of_a_stream_arrives_and_then_news() -> None:
    large = {"long": "line\n" * 100_000}

    async def run() -> None:
        heard: asyncio.Queue[State] = asyncio.Queue()
        ada, bob = new_reducer(large, asyncio.Queue()), new_reducer({}, heard)
        streams = [await asyncio.open_connection(sock=each) for each in socket.socketpair()]
        tasks = [asyncio.create_task(it.replicate(*streams[n])) for n, it in enumerate((ada, bob))]
        assert await heard.get() == large
        with pytest.raises(InvalidValue, match="must be JSON"):
            ada.update({"tags": {"sea"}})
        ada.update({"pair": (1, 2)})
        assert await heard.get() == {"pair": [1, 2]}
        assert ada.state == bob.state
        streams[0][1].close()
        await asyncio.gather(*tasks)

    asyncio.run(asyncio.wait_for(run(), 60))


@pytest.mark.parametrize("last", [b'{"b": 2}', b"GET / HTTP/1.1\r\n"])
def test_a_broken_update_ends_the_connection_and_changes_nothing(last: bytes) -> None:
    ours, theirs = socket.socketpair()
    reducer = new_reducer({}, asyncio.Queue())

    async def run() -> None:
        await reducer.replicate(*await asyncio.open_connection(sock=ours))

    with theirs:
        theirs.sendall(b'{"a": 1}\n' + last)
        theirs.shutdown(socket.SHUT_WR)
        if last.endswith(b"\n"):
            with pytest.raises(RemoteProtocolError, match="not JSON"):
                asyncio.run(run())
        else:
            asyncio.run(run())
    assert reducer.state == {"a": 1}


def test_only_none_and_empty_deltas_are_dropped() -> None:
    heard: list[Any] = []
    latest: Reducer[Any, Any] = Reducer(
        map=lambda event: event, reduce=lambda _, new: (new, new), initial=3, on_change=heard.append
    )
    events: list[Any] = [0, None, "", [], {}, False]
    for event in events:
        latest.update(event)
    assert heard == [0, False]
