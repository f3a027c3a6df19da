"""Add integrity checks and optional encryption to the files of a folder or bucket remote.

Each data file contains a random salt, which makes it unique, and is named after its hash, which
lets readers detect damage. docs/formats/storage.md specifies the format.
"""

import os
import re
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
lazy from concurrent.futures import Future, ThreadPoolExecutor

from blake3 import blake3
lazy from cryptography.exceptions import InvalidTag
lazy from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

from pyvcs.errors import (
    INSTALL,
    Corrupt,
    NotARepository,
    Refused,
    RemoteMismatch,
    UnsupportedFormat,
    Usage,
)
from pyvcs.history.notices import Notice, by_history, decode_notices, encode_notices
from pyvcs.state.location import FORMAT_KEY, STORAGE_FORMAT
from pyvcs.sync.keys import KnownEncryption
from pyvcs.sync.storage.base import Storage

MAX_FILE_BYTES = 16 * 1024 * 1024
"""The size limit for a file on the remote. Readers skip larger ones without reading them."""

HASH = "[0-9a-f]{32}"
KEY_HINT = "set PYVCS_KEY; in a repository, `pyvcs config remote.NAME.key KEY` stores the key"
_WRONG_KEY_HINT = (
    "if a key is stored, `pyvcs config remote.NAME.key KEY` replaces it; else correct PYVCS_KEY"
)

_ID_BYTES = 16
_KEY_CONTEXT = "pyvcs 2026-12 key of a storage"
_SALT_BYTES = 32
_NONCE = bytes(12)  # every file has a key of its own
_KEY = re.compile(r"pyvcs-key-([0-9a-f]{64})")
_FORMAT_LINE = re.compile(
    re.escape(STORAGE_FORMAT)
    + f"(2, plain|3, encrypted (?P<id>{HASH}) {HASH})(, filtered)?(, pushed)?\n".encode()
)
_MAX_FORMAT_BYTES = 1024
_FILTERED = b", filtered"
"""Appended to `format` once the remote has a filtered history, so that older versions refuse it."""
_PUSHED = b", pushed"
"""Versions 0.9.0 and 0.10.0 appended this to `format`. It means nothing now."""

NOTICES = "notices"
_NOTICE_NAME = re.compile(f"{NOTICES}/{HASH}")


def new_key() -> str:
    """Generate a random key for encrypting a folder or bucket remote.

    Store it safely: without the key, the remote's data can't be recovered.
    """
    return f"pyvcs-key-{os.urandom(32).hex()}"


@dataclass(frozen=True, slots=True)
class _Format:
    """The parsed `format` file of a remote. `storage_id` is None unless the remote is encrypted."""

    line: bytes
    storage_id: str | None


class StorageFiles:
    """Reads and writes the files of a folder or bucket remote, verifying and encrypting them.

    `key` is an encryption key from `new_key`, or None for no encryption. An encrypted remote also
    has a random id. The constructor reads it from the remote, unless `known` supplies it from an
    earlier sync. Up to `threads` files are transferred in parallel.

    Raises Usage if the key is malformed. Raises Refused if there is a key but the `cryptography`
    package isn't installed, or if there is no key for a remote that is `known` to be encrypted.
    """

    def __init__(
        self,
        storage: Storage,
        key: str | None = None,
        *,
        known: KnownEncryption | None = None,
        threads: int = 1,
    ) -> None:
        self.storage = storage
        self.name = storage.name
        self.unreadable: set[str] = set()
        """The files that `get` failed to read with an OSError, such as "permission denied"."""
        self.storage_id: str | None = None
        """The random id of an encrypted remote, or None if it isn't encrypted."""
        self.has_new_id = False
        """Whether we have just generated that id, so that nobody else can have written it."""
        self.format_line = STORAGE_FORMAT + b"2, plain\n"
        """The content of the file `format`. It identifies the key, but doesn't reveal it."""
        self._is_filtered = False
        """Whether `, filtered` follows `format_line` in the remote's `format`."""
        self._magic = b"pyvcs 2 plain\n"
        self._key: bytes | None = None
        self._known = known
        self._threads = threads
        if key is not None:
            self._use_key(parse_key(key, storage.name), self._find_id())
        elif known is not None:
            self.check_format()  # if the storage was replaced, that is the better message
            raise self._wrong_key(is_encrypted=True)

    def _find_id(self) -> str:
        """Return the id of the encrypted remote, which is needed to derive its key.

        Prefer the id remembered from an earlier sync, then the one in the remote's `format` file.
        If there is neither, generate a random one.
        """
        if self._known is not None and self._known.storage_id is not None:
            return self._known.storage_id
        stored = self._read_format()
        if stored is None or stored.storage_id is None:
            self.has_new_id = True
            return os.urandom(_ID_BYTES).hex()
        return stored.storage_id

    def _use_key(self, key: bytes, storage_id: str) -> None:
        """Turn on encryption, with a key derived from the user's `key` and the remote's id."""
        kind = f"encrypted {storage_id}"
        key = blake3(key + bytes.fromhex(storage_id), derive_key_context=_KEY_CONTEXT).digest()
        check = blake3(b"key check", key=key).hexdigest(16)
        self.storage_id = storage_id
        self.format_line = STORAGE_FORMAT + f"3, {kind} {check}\n".encode()
        self._magic = f"pyvcs 3 {kind}\n".encode()
        self._key = key

    def write_format(self) -> None:
        """Write the `format` file, which marks an empty folder or bucket as a pyvcs remote."""
        self.storage.put(FORMAT_KEY, self.format_line)

    def check_format(self) -> bool:
        """Validate the remote's `format` file, and return whether that file exists.

        Raises UnsupportedFormat if this version of pyvcs can't read the remote. Raises Refused if
        our encryption key is wrong, missing or not needed, or if the encrypted remote that we knew
        at this address was replaced by a different one.
        """
        stored = self._read_format()
        if stored is None:
            return False
        is_encrypted = stored.storage_id is not None
        if self._known is not None:
            has_other_id = self._known.storage_id not in (None, stored.storage_id)
            if has_other_id or not is_encrypted:
                raise self._known.mismatch_error(self.name)
        if stored.line == self.format_line:
            return True
        # If the location was empty when we opened it, we generated an id. Another machine may have
        # initialized it with a different id since then.
        chose_other_id = self.storage_id not in (None, stored.storage_id)
        if is_encrypted and chose_other_id:
            raise Refused(f"another machine has just created {self.name}", hint="try again")
        raise self._wrong_key(is_encrypted=is_encrypted)

    def _read_format(self) -> _Format | None:
        line = self.storage.get(FORMAT_KEY, limit=_MAX_FORMAT_BYTES)
        if line is None:
            return None
        match = _FORMAT_LINE.fullmatch(line)
        if match is None:
            raise UnsupportedFormat(
                f"{self.name} has a format that this pyvcs can't read: {repr(line[:60])[1:]}",
                hint="use a newer pyvcs; if the file `format` is damaged, sync to a new address",
            )
        self._is_filtered = _FILTERED in line
        line = line.replace(_FILTERED, b"").replace(_PUSHED, b"")
        if b"encrypted" not in line:
            return _Format(line, storage_id=None)
        return _Format(line, match["id"].decode())

    def notices(self) -> list[Notice]:
        """Return the remote's records of history rewrites by `pyvcs filter`.

        The first commit of a rewritten history holds the same information, but the file containing
        it may not have arrived yet. Without these separate records, a replica that still has the
        old history would think that the remote is empty, and upload the removed content again.

        Call `check_format` first. Raises Corrupt or InvalidObject if the records can't be read.
        """
        if not self._is_filtered:
            return []
        notices = []
        for name in filter(_NOTICE_NAME.fullmatch, self.storage.list(NOTICES)):
            with suppress(Corrupt):  # The first commits in the segments are checked, too.
                notices += decode_notices(self.get_required(name), source=self.name)
        if not notices:
            raise Corrupt(
                f"{self.name} was filtered, but its folder `{NOTICES}` has no readable file",
                hint="wait until that has arrived; if it is lost, run `pyvcs filter --replace` with"
                " this remote in a repository that has followed the filter",
            )
        return [Notice(history, applied) for history, applied in by_history(notices).items()]

    def add_notices(self, notices: Iterable[Notice]) -> None:
        """Record on the remote that a history was rewritten by `pyvcs filter`.

        Call this before uploading the rewritten commits.
        """
        self.put(f"{NOTICES}/", encode_notices(notices))
        self._is_filtered = True
        self.storage.overwrite(FORMAT_KEY, self.format_line.removesuffix(b"\n") + _FILTERED + b"\n")

    def _wrong_key(self, *, is_encrypted: bool) -> RemoteMismatch:
        if self._key is None:
            return RemoteMismatch(f"{self.name} is encrypted, and you gave no key", hint=KEY_HINT)
        if is_encrypted:
            return RemoteMismatch(f"the key for {self.name} is wrong", hint=_WRONG_KEY_HINT)
        return RemoteMismatch(
            f"{self.name} is not encrypted, but you gave a key",
            hint="if it should be, check the address; else unset PYVCS_KEY or remote.NAME.key",
        )

    def put(self, prefix: str, content: bytes) -> tuple[str, int]:
        """Write a new file, named `prefix` followed by its hash, and return its name and size.

        A random salt gives each file a new name, even for identical content. Otherwise, a repack
        could write a file with the same name as an obsolete one that it is about to delete.
        """
        return self._store(prefix, self.encode(prefix, content))

    def put_all(self, prefix: str, contents: Iterable[bytes]) -> dict[str, int]:
        """Write several files as `put` does, and return `{name: size}` in the order of `contents`.

        After an OSError, such as a full disk, the files written so far are deleted to free space.
        """
        # Encode in this thread, or each of the others would hold its file in memory twice.
        encoded = map(partial(self.encode, prefix), contents)
        sizes: dict[str, int] = {}
        try:
            for name, size in self.map(partial(self._store, prefix), encoded):
                sizes[name] = size  # noqa: PERF403 - an error needs the names so far
        except OSError:
            with suppress(OSError):
                self.storage.delete(sizes)
            raise
        return sizes

    def _store(self, prefix: str, stored: bytes) -> tuple[str, int]:
        name = prefix + _hash(stored)
        self.storage.put(name, stored)
        return name, len(stored)

    def get(self, name: str) -> bytes | None:
        """Read, verify and decrypt a file that was written with `put`.

        Returns None if it doesn't exist. Raises Corrupt if it is damaged or unreadable.
        """
        try:
            stored = self.storage.get(name, limit=MAX_FILE_BYTES)
        except OSError as error:  # a bad sector, or the file of another account
            self.unreadable.add(name)
            why = error.strerror or error
            raise Corrupt(f"{name} in {self.name} can't be read: {why}", hint="") from None
        if stored is None:
            return None
        digest = _hash(stored)
        if not name.endswith(digest):
            raise Corrupt(f"{name} in {self.name} is damaged, or not fully copied yet", hint="")
        return self._decode(name, name.removesuffix(digest), stored)

    def get_required(self, name: str) -> bytes:
        """Read a file like `get`, but raise Corrupt instead of returning None if it is missing."""
        content = self.get(name)
        if content is None:
            raise Corrupt(f"{name} in {self.name} is missing", hint="")
        return content

    def write(self, name: str, content: bytes) -> None:
        """Write a file called exactly `name`, unlike `put`, which appends a hash to the name."""
        self.storage.put(name, self.encode(name, content))

    def read(self, name: str) -> bytes | None:
        """Read and decrypt a file that was written with `write`.

        Returns None if it doesn't exist. Raises Corrupt if it can't be decoded.
        """
        stored = self.storage.get(name, limit=MAX_FILE_BYTES)
        return None if stored is None else self._decode(name, name, stored)

    def hashed_name(self, subject: bytes) -> str:
        """Return the hash by which a file about `subject` is named. With a key, it hides that."""
        hasher = blake3(subject) if self._key is None else blake3(subject, key=self._key)
        return hasher.hexdigest(16)

    def encode(self, label: str, content: bytes) -> bytes:
        """Encrypt `content` if there is a key, and prepend a format line and a random salt.

        `label` is the file's name without its hash. Decryption requires the same label, so an
        attacker can't pass the file off as another one by renaming it.
        """
        salt = os.urandom(_SALT_BYTES)
        if self._key is not None:
            content = _cipher(self._key, salt).encrypt(_NONCE, content, label.encode())
        stored = b"".join([self._magic, salt, content])
        if len(stored) > MAX_FILE_BYTES:
            raise Refused(
                f"there are too many branches and tags for {self.name}",
                hint="sync with a repository or a server instead",
            )
        return stored

    def _decode(self, name: str, label: str, stored: bytes) -> bytes:
        start = len(self._magic) + _SALT_BYTES
        salt = stored[len(self._magic) : start]
        content = stored[start:]
        foreign = Corrupt(f"{name} in {self.name} is forged, or from another remote", hint="")
        if not stored.startswith(self._magic):
            raise foreign
        if self._key is None:
            return content
        try:
            return _cipher(self._key, salt).decrypt(_NONCE, content, label.encode())
        except InvalidTag:
            raise foreign from None

    def map[Item, Result](
        self, transfer: Callable[[Item], Result], items: Iterable[Item]
    ) -> Iterator[Result]:
        """Call `transfer` on each item, in parallel if configured, and yield the results in order.

        To limit memory use, at most one call per thread is started ahead of the consumer.
        """
        if self._threads == 1:
            yield from map(transfer, items)
            return
        with ThreadPoolExecutor(self._threads) as threads:
            started: list[Future[Result]] = []
            for item in items:
                if len(started) == self._threads:
                    yield started.pop(0).result()
                started.append(threads.submit(transfer, item))
            while started:
                yield started.pop(0).result()


def nothing_there(name: str) -> NotARepository:
    """Build the error for a folder or bucket that doesn't contain a pyvcs remote."""
    return NotARepository(
        f"there is no repository at {name}",
        hint="check the address; `pyvcs init --folder PATH` prepares a new one",
    )


def _hash(stored: bytes) -> str:
    return blake3(stored).hexdigest(16)


def parse_key(key: str, name: str) -> bytes:
    """Convert an encryption key of the form `pyvcs-key-HEX` to its 32 bytes.

    `name` identifies the remote in error messages. Raises Usage if the key is malformed, and
    Refused if the `cryptography` package isn't installed.
    """
    match = _KEY.fullmatch(key.strip())
    if match is None:
        raise Usage(
            f"the key for {name} is not valid: a key is `pyvcs-key-` and 64 hex digits",
            hint=_WRONG_KEY_HINT,
        )
    secret = bytes.fromhex(match[1])
    _cipher(secret, b"")  # fail before anything is written
    return secret


def _cipher(key: bytes, salt: bytes) -> ChaCha20Poly1305:
    try:
        from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
    except ModuleNotFoundError:
        raise Refused(
            "encryption needs the library cryptography", hint=INSTALL.format("encrypt")
        ) from None
    return ChaCha20Poly1305(blake3(salt, key=key).digest())
