"""Make and check ssh signatures with `ssh-keygen -Y`, under git's settings.

Idea.        ssh-keygen does all the cryptography, so agents and hardware keys work.
Invariant.   We write only the *normal form* of a signature. ssh-keygen accepts many spellings, and
             each gives the commit another id, so a sync that verifies could take only that one.
Source.      PROTOCOL.sshsig and PROTOCOL.u2f of OpenSSH; BIP 62 for the lower of the two `s`.
Not handled. Certificates, and ECDSA on other curves than P-256.
"""

from __future__ import annotations

import os
import subprocess
from base64 import b64decode, b64encode
from pathlib import Path
from tempfile import TemporaryDirectory

from pyvcs.errors import CannotSign, InvalidConfig
from pyvcs.state.config import SIGNERS_KEY, SIGNING_KEY, Config
from pyvcs.state.programs import command_line

BEGIN, _END = b"-----BEGIN SSH SIGNATURE-----", b"-----END SSH SIGNATURE-----"
_START = b"SSHSIG\0\0\0\1"
_NAMESPACE = "git"
"""We sign what git would: see `signed_bytes` in vcs/git/git_commits.py."""
_MAX_EMAIL = 254
_ED25519_ORDER = 2**252 + 27742317777372353535851937790883648493
_P256_ORDER = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551


def sign(config: Config, content: bytes) -> bytes:
    """Return the signature of `content` with user.signingKey. Raises CannotSign."""
    key = str(config.get(SIGNING_KEY) or "").removeprefix("key::")
    with TemporaryDirectory() as folder:
        path = Path(folder, "commit")
        path.write_bytes(content)
        if key.startswith(("ssh-", "ecdsa-", "sk-")):  # The agent has the private key.
            Path(folder, "key").write_text(key)
            key = os.path.join(folder, "key")
        elif not os.path.isabs(key := os.path.expanduser(key)):
            raise CannotSign(f"cannot sign: {SIGNING_KEY} is not the full path of an ssh key")
        done = _ssh_keygen("sign", "-f", key, str(path))
        if done.returncode:
            said = done.stderr.decode(errors="replace").strip().rpartition("\n")[2]
            raise CannotSign(f"cannot sign with {config.get(SIGNING_KEY)}: {said}")
        try:
            return _normal_form(Path(f"{path}.sig").read_bytes())[0]
        except ValueError:
            raise CannotSign("cannot sign: use a plain Ed25519, RSA or P-256 key") from None


class AllowedSigners:
    """The file gpg.ssh.allowedSignersFile. Raises InvalidConfig if it can't be read.

    A relative path starts at `top`.
    """

    def __init__(self, config: Config, top: str | None) -> None:
        name = os.path.expanduser(str(config.get(SIGNERS_KEY) or ""))
        self.path = os.path.join(top or os.devnull, name)
        try:
            self._words = Path(self.path).read_bytes().split()
        except OSError as error:
            why = f"can't be read: {self.path}: {error.strerror}" if name else "is not set"
            hint = "name a file with one line for each key: E-MAIL ssh-ed25519 AAAA..."
            raise InvalidConfig(f"{SIGNERS_KEY} {why}", hint=hint) from None

    def lists_key_of(self, signature: bytes) -> bool:
        """Return whether the key is in the file. Raises ValueError if we can't read it."""
        return b64encode(_normal_form(signature)[1]) in self._words

    def verify(self, content: bytes, signature: bytes, email: str) -> bool:
        """Return whether a key that `email` may use today has signed `content`."""
        if len(email) > _MAX_EMAIL:  # A command line that is too long would be an error.
            return False
        with TemporaryDirectory() as folder:
            path = Path(folder, "signature")
            path.write_bytes(signature)
            options = "-f", self.path, "-I", email, "-s", str(path)
            return _ssh_keygen("verify", *options, content=content).returncode == 0


def _ssh_keygen(*words: str, content: bytes | None = None) -> subprocess.CompletedProcess[bytes]:
    try:
        command = command_line(["ssh-keygen", "-n", _NAMESPACE, "-Y", *words])
        return subprocess.run(command, input=content, capture_output=True, check=False)
    except FileNotFoundError:
        raise InvalidConfig("signatures need ssh-keygen", hint="install OpenSSH") from None


def _normal_form(armored: bytes) -> tuple[bytes, bytes]:
    """Return the normal form of a signature, and its key. Raises ValueError."""
    blob = b64decode(armored.strip().removeprefix(BEGIN).removesuffix(_END))
    key, _namespace, _reserved, _hash, inner, _ = _split(blob.removeprefix(_START), 5)
    kind, value, flags_and_counter = _split(inner, 2)
    if kind in (b"ssh-ed25519", b"sk-ssh-ed25519@openssh.com"):
        s = int.from_bytes(value[32:], "little") % _ED25519_ORDER
        value = value[:32] + s.to_bytes(32, "little")
    elif kind in (b"ecdsa-sha2-nistp256", b"sk-ecdsa-sha2-nistp256@openssh.com"):
        r, s = (int.from_bytes(number) % _P256_ORDER for number in _split(value, 2)[:2])
        value = _join(*(n.to_bytes(n.bit_length() // 8 + 1) for n in (r, min(s, _P256_ORDER - s))))
    elif kind == b"rsa-sha2-512":
        value = value.lstrip(b"\0").rjust(len(_split(key, 3)[2].lstrip(b"\0")), b"\0")
    else:
        raise ValueError("an unknown kind of signature")
    if b"-cert-" in _split(key, 1)[0]:
        raise ValueError("a certificate")
    inner = _join(kind, value) + flags_and_counter
    text = b64encode(_START + _join(key, _NAMESPACE.encode(), b"", b"sha512", inner))
    lines = (text[start : start + 70] for start in range(0, len(text), 70))
    return b"\n".join([BEGIN, *lines, _END]), key


def _split(blob: bytes, count: int) -> list[bytes]:
    """Return `count` strings that each follow their length, and then the rest."""
    strings = []
    for _ in range(count):
        end = 4 + int.from_bytes(blob[:4])
        if end > len(blob):
            raise ValueError("cut off")
        strings.append(blob[4:end])
        blob = blob[end:]
    return [*strings, blob]


def _join(*strings: bytes) -> bytes:
    return b"".join(len(each).to_bytes(4) + each for each in strings)
