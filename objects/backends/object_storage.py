"""Bytes by key in object storage: S3 and compatible services, Google Cloud Storage, or Azure.

`get` and `put` are for keys that never change. `read` and `swap` are for the others: these are
created or replaced on the condition that they still have the version that was read. If the reply to
such a write is lost, `swap` reads the key again: each write carries a random token, so it
recognizes its own.
"""

from __future__ import annotations

import os
from collections.abc import Collection
from typing import TYPE_CHECKING, TypeAlias

from pyvcs.errors import ObjectMissing, Refused

try:
    import obstore
except ModuleNotFoundError:
    raise Refused(
        "object storage needs the library obstore", hint="run: pip install 'pyvcs-store[s3]'"
    ) from None

from obstore.exceptions import AlreadyExistsError, GenericError, NotModifiedError, PreconditionError

from pyvcs.objects.backends.object_storage_errors import clear_errors, is_final, is_missing_key

if TYPE_CHECKING:
    from obstore import GetOptions, ObjectMeta, PutMode, UpdateVersion
    from obstore.store import ObjectStore as Storage

    Found: TypeAlias = tuple[str, bytes, ObjectMeta, str | None]
    """A key, its content, what the service says about it, and the token of the last write."""

MAX_TRIES = 8
"""At most this many replies to one conditional write may be lost."""

_WRITER = "writer"
_LOST_RACE = (AlreadyExistsError, PreconditionError, FileNotFoundError)


class ObjectStorage:
    """Bytes by key in a bucket, below the prefix of `storage`.

    Some services only accept the version of an object without quotes: then `quoted` is False.
    Methods raise a PyvcsError if the service can't be reached or refuses a request.
    """

    def __init__(self, storage: Storage, *, name: str = "the bucket", quoted: bool = True) -> None:
        self.storage = storage
        self.name = name
        self.quoted = quoted
        self._last: Found | None = None  # a tuple, so threads may share it

    def read(self, key: str) -> bytes | None:
        """Return all bytes under `key`, or None. If they haven't changed, they are not sent."""
        found = self._find(key)
        return None if found is None else found[1]

    def _find(self, key: str) -> Found | None:
        last = self._last
        known = last if last is not None and last[0] == key else None
        with clear_errors(self.name):
            try:
                unless: GetOptions = {}
                if known is not None:
                    unless = {"if_none_match": known[2]["e_tag"]}
                result = obstore.get(self.storage, key, options=unless)
                content = bytes(result.bytes())
            except NotModifiedError:
                return known
            except FileNotFoundError as error:
                if is_missing_key(error):
                    return None
                raise
        self._last = found = key, content, result.meta, result.attributes.get(_WRITER)
        return found

    def get(self, key: str) -> bytes:
        """Return all bytes under a key that never changes. Raises ObjectMissing."""
        with clear_errors(self.name):
            try:
                return bytes(obstore.get(self.storage, key).bytes())
            except FileNotFoundError as error:
                if is_missing_key(error):
                    raise ObjectMissing(f"{self.name} has no {key}") from None
                raise

    def put(self, key: str, content: bytes) -> None:
        """Write a key that never changes, with one request."""
        with clear_errors(self.name):
            obstore.put(self.storage, key, content, use_multipart=False)

    def sizes(self, folder: str) -> dict[str, int]:
        """Return the keys in a folder, and how many bytes each has."""
        with clear_errors(self.name):
            found = obstore.list(self.storage, folder).collect()
        return {each["path"]: each["size"] for each in found}

    def delete(self, keys: Collection[str]) -> None:
        """Remove some keys, if they exist, with few requests."""
        with clear_errors(self.name):
            try:
                obstore.delete(self.storage, list(keys))
            except FileNotFoundError as error:  # Azure and Google name a missing key, S3 doesn't
                if not is_missing_key(error):
                    raise

    def swap(self, key: str, *, expected: bytes | None, new: bytes) -> bool:
        """Replace `expected` by `new`, and return whether `key` had that value."""
        token = os.urandom(16).hex()
        found = self._last if expected is not None else None
        if found is None or found[:2] != (key, expected):
            found = self._find(key)
        last: Exception | None = None
        for _ in range(MAX_TRIES):
            if (None if found is None else found[1]) != expected:
                return False
            if last is not None and is_final(last):
                break
            try:
                self._replace(key, found, new, token)
                return True
            except (*_LOST_RACE, GenericError) as error:  # also if only the reply was lost
                last = error
            self._last = None  # a value that came back may have another version
            found = self._find(key)
            if found is not None and found[3] == token:
                return True
        assert last is not None
        with clear_errors(self.name):
            raise last

    def _replace(self, key: str, old: Found | None, new: bytes, token: str) -> None:
        mode: PutMode = "create" if old is None else condition(old[2], quoted=self.quoted)
        with clear_errors(self.name, unless=(*_LOST_RACE, GenericError)):
            obstore.put(self.storage, key, bytes(new), mode=mode, attributes={_WRITER: token})


def condition(meta: ObjectMeta, *, quoted: bool) -> UpdateVersion:
    """Return the condition that an object still has this version."""
    etag = meta["e_tag"] or ""
    version: UpdateVersion = {"e_tag": etag if quoted else etag.strip('"')}
    if meta["version"] is not None:  # Google Cloud Storage compares this number
        version["version"] = meta["version"]
    return version
