"""A chat without a server: it replicates its state with `pyvcs.ext.live.Reducer`, over TCP.

    python examples/chat.py ada 7001
    python examples/chat.py bob 7002 7001           # bob connects to ada
    python examples/chat.py cleo 7003 7001 7002     # rings are fine

Each line that you type appears in all windows. If you restart one, or disconnect it for a while, it
receives what it missed. The state is a dict that only grows, so updates may arrive in any order,
and more than once.

This is for state without history. For documents with history and conflicts, see
docs/guides/live.md.
"""

import asyncio
import sys
import uuid
from contextlib import suppress

from pyvcs.ext.live import Reducer

Messages = dict[str, str]
"""Lines of the chat, by a unique id."""


def add_new(state: Messages, update: Messages) -> tuple[Messages, Messages]:
    """Add new messages. They are never removed."""
    news = {key: text for key, text in update.items() if key not in state}
    return state | news, news


async def stay_connected(chat: Reducer[str, Messages], port: int) -> None:
    """Replicate with a peer. If it is offline, try again until it is back."""
    while True:
        with suppress(OSError):
            await chat.replicate(*await asyncio.open_connection("127.0.0.1", port))
        await asyncio.sleep(0.2)


async def main(name: str, port: str, *others: str) -> None:
    """Chat until the end of the input."""

    def message(text: str) -> Messages:
        return {uuid.uuid4().hex: f"{name}: {text}"}

    def show(news: Messages) -> None:
        print(*news.values(), sep="\n", flush=True)

    chat: Reducer[str, Messages] = Reducer(map=message, reduce=add_new, initial={}, on_change=show)
    calls = [asyncio.create_task(stay_connected(chat, int(other))) for other in others]

    def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        # Some versions of Python log an error if a task of the server itself is cancelled.
        calls.append(asyncio.create_task(chat.replicate(reader, writer)))

    server = await asyncio.start_server(answer, "127.0.0.1", int(port))
    while line := await asyncio.to_thread(sys.stdin.readline):
        chat.update(line.rstrip("\n"))
    for call in calls:
        call.cancel()
    server.close()


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
