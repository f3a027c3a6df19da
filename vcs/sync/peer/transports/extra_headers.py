"""Choose the headers for a proxy that guards a server, from the settings http.URL.extraHeader.

They are secrets, so the URL in the key says who gets them. It matches as in git (see `http.<url>.*`
in git-config(1)), but a key without a URL matches nothing.
"""

import re

import httpx

from pyvcs.errors import InvalidConfig
from pyvcs.state.config import Config, url_in_header_key

_HEADER = re.compile(r"(?P<name>[A-Za-z0-9_.-]+):[ \t]*(?P<value>[ -~]*)")


def extra_headers(config: Config, url: str) -> dict[str, str]:
    """Return the headers for a URL, with names in lower case.

    A setting with a longer path overrides headers of the same name, and an empty one drops them
    all. Raises InvalidConfig for a line that is not a header.
    """
    scopes = {key: url_in_header_key(key) or "" for key, _ in config.items()}
    keys = [key for key, scope in scopes.items() if _is_within(url, scope)]
    headers: dict[str, str] = {}
    for key in sorted(keys, key=lambda key: _specificity(scopes[key])):
        own = _parse_headers(key, str(config.get(key)))
        headers = headers | own if own else {}
    return headers


def _is_within(url: str, scope: str) -> bool:
    """Return whether a URL has the scheme, host and port of `scope`, and is at or below its path.

    >>> _is_within("https://eu.example.org/notes/", "https://*.Example.org:443/notes")
    True
    >>> _is_within("https://example.org/notes-old", "https://example.org/notes")
    False
    """
    try:  # This parser also makes the request, so they can't disagree about the host.
        target, allowed = httpx.URL(url), httpx.URL(scope)
    except httpx.InvalidURL:
        return False
    host_pattern = r"\.".join(
        "[^.]+" if label == "*" else re.escape(label) for label in allowed.host.split(".")
    )
    return (
        (target.scheme, _port_of(target)) == (allowed.scheme, _port_of(allowed))
        and target.userinfo == allowed.userinfo
        and re.fullmatch(host_pattern, target.host) is not None
        and f"{target.path}/".startswith(f"{allowed.path.rstrip('/')}/")
    )


def _port_of(url: httpx.URL) -> int:
    return url.port or (443 if url.scheme == "https" else 80)


def _specificity(scope: str) -> tuple[int, int]:
    """Return a sort key: an exact host counts more than a pattern, and then a longer path."""
    url = httpx.URL(scope)
    return -url.host.count("*"), len(url.path)


def _parse_headers(key: str, text: str) -> dict[str, str]:
    headers = {}
    for line in filter(None, map(str.strip, text.splitlines())):
        header = _HEADER.fullmatch(line)
        if header is None:  # We don't show the line, because it has a secret.
            raise InvalidConfig(
                f"the setting {key} has a line that is not a header",
                hint="write each line as `NAME: VALUE`, in ASCII",
            )
        headers[header["name"].lower()] = header["value"]
    return headers
