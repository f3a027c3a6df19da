"""The HTTP server, for syncs and for pages that edit documents."""

from pyvcs.ext.server.limits import Limits
from pyvcs.ext.server.serve import HttpServer
from pyvcs.ext.server.tokens import Token, add_token, list_tokens, revoke_token

__all__ = ["HttpServer", "Limits", "Token", "add_token", "list_tokens", "revoke_token"]
