"""The wire protocol, without any socket. Start with session.py and docs/formats/wire.md.

    session.py       `SyncSession` knows which message may follow which
    messages.py      `Hello`, `FetchRequest`, `Haves`, `Objects` and the others, and their bytes
    frames.py        splits bytes into messages and fields, and checks each length
    blocks.py        objects that are compressed together
    ref_digest.py    finds the refs that differ, with a `RefDigest`
    negotiate.py     finds the commits that both sides have
    peer_list.py     `Peers`, the addresses that replicas pass on

Why not just send what has changed since the last sync? The other side may have been restored from
a backup since then. Digests compare what both sides have now. Each request is also complete in
itself, so the server keeps no state, and the same messages work over a pipe and over HTTP.
Tests: tests/vcs/sync/protocol/.
"""
