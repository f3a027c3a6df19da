"""Choose the access token for a pyvcs server or a git host.

A token is sent only to the server that it is for, so each source of a token also names its server.
peer/transports/http.py and git/host.py see to it that no redirect takes it to another one.
"""

from pyvcs.errors import InvalidConfig
from pyvcs.queries.remotes import remote_setting
from pyvcs.replica import Replica
from pyvcs.state.address_secrets import server_of
from pyvcs.state.remote import Http, Remote
from pyvcs.sync.peer.allowed_peers import AddressPattern, peer_addresses

GROUP_SECRET_KEY = "gossip.token"


def token_for(replica: Replica, remote: Remote, given: str | None) -> str | None:
    """Return the first of these tokens that is meant for a remote, or None.

    1. The setting remote.NAME.token, if that remote has exactly this URL.
    2. `given`, which a program has passed together with this remote.
    3. PYVCS_TOKEN, if PYVCS_HOST names the remote's server.
    4. The setting gossip.token, if the remote is one of your peers.
    """
    return (
        remote_setting(replica, remote.address, "token")
        or given
        or _token_in_environment(replica, remote)
        or _group_secret(replica, remote)
    )


def _token_in_environment(replica: Replica, remote: Remote) -> str | None:
    token, server = replica.environ.get("PYVCS_TOKEN"), server_of(remote.address)
    if not token or server is None:
        return None
    host = replica.environ.get("PYVCS_HOST", "").strip()
    pattern = server_of(host if "://" in host else f"https://{host}")
    if pattern is None:
        # We don't suggest this remote's URL, because it may be a stranger's.
        replica.warn("PYVCS_TOKEN is not sent until you set PYVCS_HOST to the URL of its server")
        return None
    return token if _matches(server, pattern) else None


def _matches(server: str, pattern: str) -> bool:
    try:
        return AddressPattern.parse(pattern).matches(server)
    except InvalidConfig:  # Patterns don't support IPv6 addresses.
        return server == pattern


def _group_secret(replica: Replica, remote: Remote) -> str | None:
    secret = replica.config.get(GROUP_SECRET_KEY)
    if secret is None or not isinstance(remote, Http):
        return None
    return str(secret) if remote.address in peer_addresses(replica) else None
