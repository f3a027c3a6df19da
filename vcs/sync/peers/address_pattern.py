"""Patterns for peer addresses: which ones to accept from other peers.

Without them, anyone who can write to the shared list could make a server connect to any address,
even on its own machine and network.
"""

from __future__ import annotations

from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Self
from urllib.parse import urlsplit

from pyvcs.errors import InvalidConfig

_PORTS = {"http": 80, "https": 443}


@dataclass(frozen=True, slots=True)
class AddressPattern:
    """A scheme, a host where `*` matches any letters, and a port, or None for any port.

    >>> boats = AddressPattern.parse("https://*.boats.example")
    >>> boats.matches("https://ada.boats.example/notes")
    True
    >>> boats.matches("https://evil.example/ada.boats.example")
    False
    """

    scheme: str
    host: str
    port: int | None

    @classmethod
    def parse(cls, text: str) -> Self:
        """Parse SCHEME://HOST[:PORT]; the port may be `*`. Raises InvalidConfig for other text."""
        scheme, _, rest = text.partition("://")
        host, _, port = rest.rstrip("/").partition(":")
        number = None if port == "*" else _number(port or str(_PORTS.get(scheme, "")))
        if scheme not in _PORTS or not host or set(host) & set("/@?#[]") or number == 0:
            raise InvalidConfig(
                f"{text!r} is not a valid pattern for peer addresses",
                hint="for example: pyvcs config gossip.learn 'https://*.example.org'",
            )
        return cls(scheme, host.lower(), number)

    def matches(self, address: str) -> bool:
        """Return whether an address matches. An invalid address never does."""
        try:
            found = urlsplit(address)
            port = found.port or _PORTS.get(found.scheme)
        except ValueError:
            return False
        return (
            found.scheme == self.scheme
            and "@" not in found.netloc
            and fnmatchcase(found.hostname or "", self.host)
            and self.port in (None, port)
        )


def _number(text: str) -> int:
    """Return a port number, or 0 if the text is not a number."""
    return int(text) if text.isascii() and text.isdigit() and len(text) < 6 else 0
