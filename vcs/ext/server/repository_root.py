"""The folder or bucket prefix of `serve --all`: which repositories it has, and their addresses."""

import os
import re
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from pyvcs.errors import NotARepository, PyvcsError, Refused, Usage
from pyvcs.find_replica import open_replica
from pyvcs.state.location import FORMAT_KEY, RepositoryLocation, is_plain_folder
from pyvcs.state.remote import Bucket, parse_remote
from pyvcs.sync.keys import key_for
from pyvcs.sync.storage.file_codec import MAX_FILE_BYTES
from pyvcs.sync.storage.open_storage import open_files
lazy from pyvcs.sync.storage.bucket import BucketStorage

NAME_RULE = (
    "a name has up to 64 of the characters a-z, 0-9, - and _, starts with a letter or digit,"
    " and is not healthz"
)

_NAME = re.compile(r"[a-z0-9][a-z0-9_-]{0,63}")
_SURVEY_THREADS = 16


def is_valid_name(name: str) -> bool:
    """Return whether a repository can be served under a name.

    Such a name has only one spelling, for a proxy and for every file system.

    >>> [is_valid_name(name) for name in ("ada-2", "Ada", "%61da", "..", "healthz")]
    [True, False, False, False, False]
    """
    return _NAME.fullmatch(name) is not None and name != "healthz"


@dataclass(frozen=True, slots=True)
class Survey:
    """How many repositories can be served, and the reason for each name that can't."""

    count: int
    unservable: dict[str, str]


class RepositoryRoot:
    """A folder or bucket prefix with repositories directly below it.

    Raises Usage if `address` is itself a repository, and the errors of `check_readable`.
    """

    def __init__(self, address: str) -> None:
        self._remote = parse_remote(address)
        self.check_readable()
        if self._is_repository():
            raise Usage(
                f"{self._remote} is itself a repository, but --all serves those below a folder",
                hint="leave out --all, or name the folder that contains your repositories",
            )

    def address_of(self, name: str) -> str:
        """Return the address of a repository, which may not exist."""
        if not isinstance(self._remote, Bucket):
            return os.path.join(self._remote.address, name)
        prefix, mark, options = self._remote.address.partition("?")
        return f"{prefix.rstrip('/')}/{name}{mark}{options}"

    def check_readable(self) -> None:
        """Raise PyvcsError or OSError if the storage is down. No repository can cause that."""
        if isinstance(self._remote, Bucket):
            self._read_format()
        else:
            os.scandir(self._remote.address).close()

    def survey(self) -> Survey:
        """Look at every repository. In a bucket, that takes one request for each."""
        names = sorted(self._folders())
        with ThreadPoolExecutor(_SURVEY_THREADS) as threads:
            checks = {name: threads.submit(self._check_servable, name) for name in names}
        count = 0
        unservable = {}
        for name, check in checks.items():
            try:
                check.result()
            except NotARepository:
                continue
            except (PyvcsError, OSError) as error:
                unservable[name] = error.message if isinstance(error, PyvcsError) else str(error)
            else:
                count += 1
        return Survey(count, unservable)

    def _read_format(self) -> bytes | None:
        storage = open_files(self._remote, None, fail_fast=True).storage
        return storage.get(FORMAT_KEY, limit=MAX_FILE_BYTES)

    def _is_repository(self) -> bool:
        if isinstance(self._remote, Bucket):
            return self._read_format() is not None
        try:
            RepositoryLocation.at(self._remote.address)
        except NotARepository:
            return is_plain_folder(self._remote.address)
        return True

    def _folders(self) -> Sequence[str]:
        if isinstance(self._remote, Bucket):
            return BucketStorage(self._remote.address).folders()
        with os.scandir(self._remote.address) as entries:
            return [entry.name for entry in entries if entry.is_dir()]

    def _check_servable(self, name: str) -> None:
        """Raise NotARepository for an unrelated folder, or else why `name` can't be served."""
        address = self.address_of(name)
        if not isinstance(self._remote, Bucket):
            if is_plain_folder(address):
                raise Refused("it is a folder to sync through, not a repository")
            open_replica(address).check_may_send()
        elif is_valid_name(name):  # Other names may not even make an address.
            bucket = Bucket(address)
            if not open_files(bucket, key_for(None, bucket), fail_fast=True).check_format():
                raise NotARepository(f"there is no repository at {bucket}")
        if not is_valid_name(name):
            raise Refused(NAME_RULE)
