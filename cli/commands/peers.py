"""`pyvcs peers`."""

from __future__ import annotations

from dataclasses import replace

from pyvcs.cli.format.attention import attention_lines
from pyvcs.cli.format.text import counted, when_text
from pyvcs.cli.parser.command import argument, command, option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import write, write_json
from pyvcs.sync.peers.peer_exchange import add_peer, commits_behind, remove_peer
from pyvcs.sync.peers.peer_store import PeerRecord, PeerStore, record_fields


@command("peers add")
@argument("url")
@option("--name", default="", help="A name for the peer.")
def add(session: Session, url: str, name: str) -> None:
    """Add a peer.

    \b
    Example:
      pyvcs peers add https://harbour.example:8080/ --name harbour
    """
    add_peer(session.repository, url, name)


@command("peers remove")
@argument("url")
def remove(session: Session, url: str) -> None:
    """Remove a peer, here and on every replica that syncs."""
    remove_peer(session.repository, url)


@command("peers", [add, remove])
@option("--json", "as_json", is_flag=True, help="Print the peers as JSON.")
def peers(session: Session, as_json: bool) -> None:
    """List, add or remove the replicas to stay in sync with.

    The list is shared: every sync passes it on. `serve --peer` and `sync --watch` sync with the
    peers that you added here, and with those that the setting gossip.learn allows. For each
    peer, you see the last successful sync, how many commits it was missing then (behind), and how
    many new ones it had for you (ahead). Below, you see what is left to do: open conflicts, and
    files that could not be updated.

    \b
    Example:
      pyvcs peers
    """
    repository = session.repository
    store = PeerStore(repository.backend)
    peers, records = store.read().live(), store.records()
    for address, record in records.items():
        behind = commits_behind(repository, address)
        records[address] = record if behind is None else replace(record, behind=behind)
    if as_json:
        write_json(
            [
                {
                    "address": peer.address,
                    "name": peer.name,
                    **record_fields(records.get(peer.address, PeerRecord())),
                }
                for peer in peers
            ]
        )
        return
    for peer in peers:
        write(_line(peer.name, peer.address, records.get(peer.address)))
    for line in attention_lines(repository):
        write(line)


def _line(name: str, address: str, record: PeerRecord | None) -> str:
    words = [name or "-", address]
    if record is None or record.seen_ms is None:
        words.append("never seen")
    else:
        words.append(f"seen {when_text(record.seen_ms)}")
        words.append(f"behind {record.behind}, ahead {record.ahead}")
    if record is not None and record.error:
        words.append(f"failed {counted(record.failures, 'time')}: {record.error}")
    return "\t".join(words)
