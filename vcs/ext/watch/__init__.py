"""Keep a repository in sync with its remotes and peers, in the background."""

from pyvcs.ext.watch.background import note_waiting, watch
from pyvcs.ext.watch.gossip import Meeting
from pyvcs.ext.watch.peers import PeerStatus, add_peer, list_peers, remove_peer
from pyvcs.ext.watch.watched_folder import WatchedFolder, prepare_watch
from pyvcs.sync.peers import PeerRecord

__all__ = [
    "Meeting",
    "PeerRecord",
    "PeerStatus",
    "WatchedFolder",
    "add_peer",
    "list_peers",
    "note_waiting",
    "prepare_watch",
    "remove_peer",
    "watch",
]
