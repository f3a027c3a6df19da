"""Sync with another repository, where pyvcs responds. Start with client.py, then server.py.

    client.py         lists, receives and sends, as every `Connection` does
    channel.py        makes one round trip with the messages of ../protocol/
    news_line.py      waits until a remote has changed, so that a watcher knows when to sync
    transports/       carry their bytes: within this process, over ssh, or over HTTP
    server.py         responds on the other side
    push_rules.py     decides what that server lets a client push
    peers.py          keeps the list of other peers, which travels with each sync
    allowed_peers.py  decides which of those we may contact
    own_address.py    tells which of those is our own folder
    contacts.py       says when we have last heard of each machine
    failures.py       explains why a call to one has failed

A repository on this disk gets the same requests as a distant one, so both pass the same checks.
Tests: tests/vcs/sync/, tests/vcs/ext/server/.
"""
