"""Sign bytes and check signatures with `ssh-keygen -Y`.

Source. OpenSSH's PROTOCOL.sshsig; RFC 4251, section 5, for its strings; RFC 8032, section 5.1.7.
"""

from __future__ import annotations

import base64
import hashlib
import os
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager

from pyvcs.errors import Refused
from pyvcs.state.programs import command_line

NAMESPACE = "pyvcs"
"""The purpose of our signatures. One for another purpose, such as `git`, is not valid here."""

_BEGIN, _END = b"-----BEGIN SSH SIGNATURE-----", b"-----END SSH SIGNATURE-----"
_LINE = 70
_MAGIC = b"SSHSIG\0\0\0\1"
_FIXED_FIELDS = [NAMESPACE.encode(), b"", b"sha512"]
_CERTIFICATE = b"-cert-v01@openssh.com"
_ED25519_ORDER = 2**252 + 27742317777372353535851937790883648493


def sign(payload: bytes, key_file: str) -> bytes:
    """Return a signature, without a final line break. Raises Refused if ssh-keygen fails.

    `key_file` has a private key, or a public key whose private half is in the ssh agent.
    """
    with _file_with(payload) as path:  # not on stdin, where it may ask for a passphrase
        done = _run("sign", "-q", "-f", key_file, path)
        if done.returncode:
            raise Refused(
                f"ssh-keygen can't sign with {key_file}: {_message(done)}",
                hint="set user.signingKey to the file of an ssh key, or to false not to sign",
            )
        with open(path + ".sig", "rb") as file:
            return file.read().replace(b"\r\n", b"\n").removesuffix(b"\n")


def signing_key(payload: bytes, signature: bytes) -> str | None:
    """Return the fingerprint of the key that signed `payload`, or None if the signature is bad.

    Only the exact form that `sign` returns is good. ssh-keygen accepts many others, with which
    anyone could make a signed copy of a commit that has another oid.
    """
    try:
        key = _exact_key(signature)
    except ValueError:
        return None
    with _file_with(signature + b"\n") as path:
        done = _run("check-novalidate", "-s", path, stdin=payload)
    if done.returncode:
        return None
    found = done.stdout.split()[-1].decode()  # of the key as ssh-keygen would write it
    exact = "SHA256:" + base64.b64encode(hashlib.sha256(key).digest()).decode().rstrip("=")
    return found if found == exact or next(_strings(key)).endswith(_CERTIFICATE) else None


def is_allowed(payload: bytes, signature: bytes, *, email: str, signers_file: str) -> bool:
    """Return whether a file of allowed signers lets the key of a signature sign for `email` now."""
    with _file_with(signature + b"\n") as path:
        done = _run("verify", "-s", path, "-f", signers_file, "-I", email, stdin=payload)
    return not done.returncode


def _exact_key(signature: bytes) -> bytes:
    """Return the public key in a signature. Raises ValueError if its form is not exact."""
    blob = base64.b64decode(b"".join(signature.split(b"\n")[1:-1]), validate=True)
    text = base64.b64encode(blob)
    lines = [_BEGIN, *(text[at : at + _LINE] for at in range(0, len(text), _LINE)), _END]
    key, *fixed, proof = _strings(blob[len(_MAGIC) :])
    is_framed = signature == b"\n".join(lines) and blob.startswith(_MAGIC)
    if not (is_framed and fixed == _FIXED_FIELDS and _has_exact_numbers(key, proof)):
        raise ValueError("not the form that ssh-keygen writes")
    return key


def _has_exact_numbers(key: bytes, proof: bytes) -> bool:
    """Return whether the innermost part of a signature has its usual name, range and padding."""
    parts = _strings(proof)  # a hardware key adds a counter after them
    algorithm, value = next(parts, b""), next(parts, b"")
    kind = next(_strings(key), b"")
    if algorithm == b"rsa-sha2-512":
        modulus = [*_strings(key)][-1] if kind == b"ssh-rsa" else b""
        return not modulus or len(value) == len(modulus.lstrip(b"\0"))
    if algorithm.removesuffix(b"@openssh.com") != kind.split(b"-cert-")[0].partition(b"@")[0]:
        return False
    if b"ed25519" in algorithm:
        return int.from_bytes(value[32:], "little") < _ED25519_ORDER
    return not any(each[:1] == b"\0" and each[1:2] < b"\x80" for each in _strings(value))


def _strings(data: bytes) -> Iterator[bytes]:
    """Yield strings that each follow their length. Raises ValueError if one is cut off."""
    at = 0
    while at < len(data):
        start, at = at + 4, at + 4 + int.from_bytes(data[at : at + 4], "big")
        if at > len(data):
            raise ValueError("a string is cut off")
        yield data[start:at]


@contextmanager
def _file_with(content: bytes) -> Iterator[str]:
    with tempfile.TemporaryDirectory(prefix="pyvcs-") as folder:
        path = os.path.join(folder, "data")
        with open(path, "wb") as file:
            file.write(content)
        yield path


def _run(action: str, *options: str, stdin: bytes = b"") -> subprocess.CompletedProcess[bytes]:
    command = ["ssh-keygen", "-Y", action, "-n", NAMESPACE, *options]
    given = None if not stdin and os.isatty(0) else stdin
    try:
        return subprocess.run(command_line(command), input=given, capture_output=True, check=False)
    except OSError as error:
        raise Refused(
            f"ssh-keygen can't be run: {error.strerror}",
            hint="signatures need OpenSSH 8.2 or later; on Debian, install openssh-client",
        ) from None


def _message(done: subprocess.CompletedProcess[bytes]) -> str:
    return "; ".join(done.stderr.decode("utf-8", "replace").splitlines())
