"""`ssh://[user@]host[:port]/path`: pyvcs on another machine, through the ssh of the system.

PYVCS_SSH sets another program, optionally with options, like GIT_SSH_COMMAND.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Self

from pyvcs.errors import Usage
from pyvcs.sync.transports.pipe import PipeTransport

SCHEME = "ssh://"
SSH_VARIABLE = "PYVCS_SSH"

# No part may begin with `-`, because ssh would read it as an option, such as `-oProxyCommand=…`.
_URL = re.compile(
    r"""ssh://
    (?:(?P<user>[A-Za-z0-9_.][A-Za-z0-9_.+-]*)@)?
    (?P<host>[A-Za-z0-9][A-Za-z0-9._-]*|\[[0-9A-Fa-f:.]+(?:%[A-Za-z0-9]+)?\])
    (?::(?P<port>[0-9]{1,5}))?
    (?P<path>/[^\0\n\r]+)""",
    re.VERBOSE,
)


@dataclass(frozen=True, slots=True)
class SshUrl:
    """The address of a repository behind ssh. `/~/notes` is `notes` in the user's home there."""

    user: str | None
    host: str
    port: int | None
    path: str

    @classmethod
    def parse(cls, url: str) -> Self:
        """Parse a URL. Raises Usage if it isn't safe to pass to ssh.

        >>> SshUrl.parse("ssh://ada@example.org:2222/srv/notes").port
        2222
        """
        match = _URL.fullmatch(url)
        port = None if match is None or match["port"] is None else int(match["port"])
        if match is None or (port is not None and not 0 < port < 65536):
            raise Usage(
                f"{url!r} is not a valid ssh address", hint="write ssh://[USER@]HOST[:PORT]/PATH"
            )
        return cls(match["user"], match["host"].strip("[]"), port, match["path"])

    def command(self, environ: Mapping[str, str]) -> list[str]:
        """Return the command that runs `pyvcs serve --stdio` there."""
        program = shlex.split(environ.get(SSH_VARIABLE, "")) or ["ssh"]
        port = [] if self.port is None else ["-p", str(self.port)]
        target = self.host if self.user is None else f"{self.user}@{self.host}"
        path = self.path.removeprefix("/~/")
        return [*program, *port, target, f"pyvcs serve --stdio -- {shlex.quote(path)}"]


def ssh_transport(url: str, environ: Mapping[str, str], *, seconds: float) -> PipeTransport:
    """Return the transport to the repository at an `ssh://` URL."""
    return PipeTransport(SshUrl.parse(url).command(environ), url, environ=environ, seconds=seconds)
