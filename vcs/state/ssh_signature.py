"""Make and check ssh signatures with `ssh-keygen -Y`, under git's settings and by its rules.

ssh-keygen does all the cryptography, so every key that works with git works here, also in an agent.
"""

import os
import re
import subprocess
from dataclasses import dataclass
from datetime import UTC, datetime
from enum import Enum
from pathlib import Path
from tempfile import TemporaryDirectory

from pyvcs.errors import CannotSign, InvalidConfig
from pyvcs.state.config import SIGNERS_KEY, SIGNING_KEY, Config, check_gpg_settings
from pyvcs.state.programs import command_line

BEGIN = b"-----BEGIN SSH SIGNATURE-----"

_PUBLIC_KEY_TYPES = ("ssh-", "ecdsa-", "sk-")
_OPENPGP_ID = re.compile(r"(0x)?[0-9a-fA-F]{8,}!?|[^/]*@[^/]*")
_SET_KEY = f"name your ssh key, as in `pyvcs config {SIGNING_KEY} ~/.ssh/id_ed25519.pub`"
_MIN_SECONDS, _MAX_SECONDS = 2 * 86_400, 253_402_000_000
"""The years 1970 to 9999 in every time zone. ssh-keygen reads no other dates."""


class Status(Enum):
    """Whether a signature is good. The values are those of git's `%G?`."""

    GOOD = "G"
    BAD = "B"
    UNKNOWN_KEY = "U"
    UNCHECKED = "E"
    UNSIGNED = "N"


@dataclass(frozen=True, slots=True)
class Verdict:
    """The result of a check. If it is good, `signer` is the key's name in the allowed signers."""

    status: Status
    signer: str = ""


def sign(config: Config, content: bytes) -> bytes:
    """Return the signature of `content` with user.signingKey, without a final line break.

    This may ask for the key's passphrase. Raises CannotSign.
    """
    try:
        check_gpg_settings(config)
    except InvalidConfig as error:
        raise CannotSign(f"cannot sign: {error.message}", hint=error.hint) from None
    setting = str(config.get(SIGNING_KEY) or "")
    with TemporaryDirectory(prefix="pyvcs-") as folder:
        path = Path(folder, "commit")  # With content on stdin, it wouldn't ask for a passphrase.
        path.write_bytes(content)
        try:
            done = _ssh_keygen("sign", "-f", _key_file(setting, folder), str(path))
        except FileNotFoundError:
            raise CannotSign("cannot sign without ssh-keygen", hint="install OpenSSH") from None
        if done.returncode:
            said = done.stderr.decode(errors="replace").strip().rpartition("\n")[2]
            # A watcher reports each new text, so leave out the random name of the folder.
            said = said.removeprefix("Enter passphrase: ").replace(folder + os.sep, "")
            raise CannotSign(f"cannot sign with {setting}: {said}", hint=_agent_hint())
        return b"\n".join(Path(f"{path}.sig").read_bytes().splitlines())


def _key_file(setting: str, folder: str) -> str:
    """Return the path of the key in user.signingKey. A public key is first written to `folder`."""
    if not setting:
        raise CannotSign(f"cannot sign, because {SIGNING_KEY} is not set", hint=_SET_KEY)
    if setting.startswith(("key::", *_PUBLIC_KEY_TYPES)):  # The agent has the private key.
        Path(folder, "key").write_bytes(setting.removeprefix("key::").encode())
        return os.path.join(folder, "key")
    path = os.path.expanduser(setting)
    if os.path.isabs(path) and os.path.isfile(path):
        return path
    if os.path.isabs(path):
        why = "there is no such file"
    elif _OPENPGP_ID.fullmatch(setting):
        why = "this looks like an OpenPGP key, but pyvcs signs only with ssh keys"
    else:
        why = f"{SIGNING_KEY} must be a full path"
    raise CannotSign(f"cannot sign with {setting}: {why}", hint=_SET_KEY)


def _agent_hint() -> str:
    if os.environ.get("SSH_AUTH_SOCK"):
        return "add the key to your ssh agent with `ssh-add`"
    return (
        "there is no ssh agent, because SSH_AUTH_SOCK is not set;"
        f" set it, or name a private key without a passphrase in {SIGNING_KEY}"
    )


class AllowedSigners:
    """The file gpg.ssh.allowedSignersFile. Raises InvalidConfig if it can't be read.

    A relative path starts at the folder `top`.
    """

    def __init__(self, config: Config, top: str | None) -> None:
        check_gpg_settings(config)
        name = os.path.expanduser(str(config.get(SIGNERS_KEY) or ""))
        self._path = os.path.join(top or os.devnull, name)
        try:
            Path(self._path).read_bytes()
        except OSError as error:
            # Visitors of a server's pages see the message, so only the hint has the path.
            why = f"can't be read: {error.strerror}" if name else "is not set"
            file = self._path if name else "the file that you name there"
            hint = f"{file} needs one line for each key: E-MAIL ssh-ed25519 AAAA..."
            raise InvalidConfig(f"{SIGNERS_KEY} {why}", hint=hint) from None

    def check(self, content: bytes, signature: bytes, *, seconds: int) -> Verdict:
        """Check a signature of `content` that claims to be from this Unix time.

        Raises InvalidConfig if ssh-keygen is not installed.
        """
        moment = datetime.fromtimestamp(min(max(seconds, _MIN_SECONDS), _MAX_SECONDS), UTC)
        with TemporaryDirectory(prefix="pyvcs-") as folder:
            path = Path(folder, "signature")
            path.write_bytes(signature + b"\n")
            options = ["-s", str(path), f"-Overify-time={moment.astimezone():%Y%m%d%H%M%S}"]
            try:
                return self._verdict(content, options)
            except FileNotFoundError:
                message = "cannot check signatures without ssh-keygen"
                raise InvalidConfig(message, hint="install OpenSSH") from None

    def _verdict(self, content: bytes, options: list[str]) -> Verdict:
        found = _ssh_keygen("find-principals", "-f", self._path, *options)
        if found.returncode and b"usage:" in found.stderr:
            raise InvalidConfig(
                "this ssh-keygen can't check signatures", hint="install OpenSSH 8.2 or later"
            )
        signers = os.fsdecode(found.stdout).splitlines()
        for signer in signers:
            done = _ssh_keygen("verify", "-f", self._path, "-I", signer, *options, content=content)
            if done.returncode == 0:
                return Verdict(Status.GOOD, signer)
        if signers or _ssh_keygen("check-novalidate", *options, content=content).returncode:
            return Verdict(Status.BAD)
        return Verdict(Status.UNKNOWN_KEY)


def _ssh_keygen(*words: str, content: bytes | None = None) -> subprocess.CompletedProcess[bytes]:
    """Run `ssh-keygen -Y` in git's namespace. Raises FileNotFoundError if it is not installed."""
    if content is None and not os.isatty(0):
        content = b""  # It must not read a passphrase from a pipe that is meant for us.
    command = command_line(["ssh-keygen", "-n", "git", "-Y", *words])
    return subprocess.run(command, input=content, capture_output=True, check=False)
