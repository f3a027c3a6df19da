"""A storage in a bucket: on S3 or a compatible service, Google Cloud Storage, or Azure.

Credentials come from where the tools of each service look for them: environment variables, files
such as `~/.aws/credentials`, or the machine. They are never a part of the URL. The services report
errors with codes in XML or JSON; each becomes one sentence here.
"""

from __future__ import annotations

import os
import random
import re
import time
from collections.abc import Callable, Collection, Iterator, Mapping
from configparser import ConfigParser
from configparser import Error as InvalidFile
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import timedelta
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import parse_qs

from pyvcs.errors import (
    INSTALL,
    ConnectionLost,
    InvalidConfig,
    NotFound,
    PyvcsError,
    Refused,
    Usage,
)
from pyvcs.objects.backends.base import check_key
from pyvcs.sync.storage.base import FileInfo, check_size

try:
    import obstore
    from obstore import exceptions
    from obstore.store import from_url
except ModuleNotFoundError:
    raise Refused("object storage needs the library obstore", hint=INSTALL.format("s3")) from None

if TYPE_CHECKING:
    from obstore.store import ClientConfig, ObjectStore, RetryConfig


@dataclass(frozen=True, slots=True)
class RetryPolicy:
    """How long to wait for a service, and how often to repeat a request that fails."""

    retries: int = 10
    retry_seconds: float = 120
    """A request is only repeated if it fails within this time of its first attempt."""
    backoff_seconds: float = 5
    """The pauses between attempts grow up to this."""
    idle_seconds: float = 30
    """How long the service may be silent, except during a large upload."""
    request_seconds: float = 600
    """The time for one attempt. The default is enough for 16 MiB over a slow line."""
    pause_seconds: float = 0
    """After a request has failed for good, others fail at once for this time."""


PATIENT = RetryPolicy()
"""For a sync, which should outlast a short outage."""

FAIL_FAST = RetryPolicy(retry_seconds=2, backoff_seconds=0.5, idle_seconds=4, pause_seconds=2)
"""For servers and programs, whose own clients are waiting."""

MAX_SMALL_UPLOAD = 64 * 1024
"""Even a slow line sends this many bytes well within `idle_seconds`."""

_ADDRESS_HINT = "use s3://BUCKET/PREFIX; set credentials in the environment, not in the address"
_ADDRESS = re.compile(r"(s3|gs|az)://[^/@:#\s]+(/[^/#]+)*/?")
_ENDPOINT = re.compile(r"(https?://[^/?#@\s]+(/[^?#@\s]*)?)?")

_FROM_PROFILE = {
    "aws_access_key_id": ("AWS_ACCESS_KEY_ID",),
    "aws_secret_access_key": ("AWS_ACCESS_KEY_ID",),
    "aws_session_token": ("AWS_ACCESS_KEY_ID",),
    "region": ("AWS_REGION", "AWS_DEFAULT_REGION"),
    "endpoint_url": ("AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3"),
}
"""Settings in the files of the AWS tools, and the variables that come first."""

_BUCKET_MISSING = re.compile(r"NoSuchBucket|ContainerNotFound|bucket does not exist")
# Without credentials, obstore asks the metadata service of a cloud machine.
_NO_CREDENTIALS = re.compile(r"//169\.254\.169\.254/|//metadata\.google")
_BUSY = re.compile(r"status code: (429|503)|SlowDown")
_CLOCK = re.compile(r"RequestTimeTooSkewed")
_SLOW = re.compile(r"TimedOut")
_FULL = re.compile(r"QuotaExceeded|status code: 507|InsufficientStorage|TooManyRecords")
_DENIED = (exceptions.PermissionDeniedError, exceptions.UnauthenticatedError)
_FORBIDDEN = re.compile(r"status code: (401|403)")
_PREFIX = re.compile(r"^Generic \w+ error: |^HTTP error: ")
_STATUS = re.compile(r"status code: (\d+ [A-Za-z ]+)")

_CREDENTIALS = {
    "s3": "set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION",
    "gs": "set GOOGLE_SERVICE_ACCOUNT to the file with the key of a service account",
    "az": "set AZURE_STORAGE_ACCOUNT_NAME and AZURE_STORAGE_ACCOUNT_KEY",
}


@dataclass(frozen=True, slots=True)
class Connection:
    """The clients for one endpoint of a bucket, which all threads of a process share."""

    store: ObjectStore
    upload_store: ObjectStore
    """For large uploads: obstore counts the time of sending as silence of the service."""
    breaker: CircuitBreaker


class BucketStorage:
    """The files below a prefix: `s3://BUCKET/PREFIX`, `gs://BUCKET/PREFIX` or `az://CONTAINER/PREFIX`.

    Each call is one request, or one for every 1,000 files. Raises Usage for an invalid URL.
    """

    def __init__(self, url: str, policy: RetryPolicy = PATIENT) -> None:
        self.name = url.partition("?")[0]
        self.delete_delay = 0.0
        self._connection = random.choice(connect(url, policy))  # to spread the load

    def get(self, name: str, *, limit: int) -> bytes | None:
        """Return the content of a file, or None."""
        with self._request():
            try:
                response = obstore.get(self._connection.store, check_key(name))
            except FileNotFoundError as error:
                if _is_missing_key(error):
                    return None
                raise
            check_size(self, name, size=response.meta["size"], limit=limit)
            return bytes(response.bytes())

    def put(self, name: str, content: bytes) -> None:
        """Write a file. The service keeps it only if all of it arrives."""
        is_large = len(content) > MAX_SMALL_UPLOAD
        store = self._connection.upload_store if is_large else self._connection.store
        with self._request():
            obstore.put(store, check_key(name), content, use_multipart=False)

    def overwrite(self, name: str, content: bytes) -> None:
        """Write a file in place of an existing one, which is what the service always does."""
        self.put(name, content)

    def list(self, folder: str) -> dict[str, FileInfo]:
        """Return the files in a folder."""
        with self._request():
            files = obstore.list_with_delimiter(self._connection.store, folder or None)["objects"]
        return {
            file["path"]: FileInfo(file["size"], file["last_modified"].timestamp())
            for file in files
        }

    def sweep(self, folder: str) -> None:
        """Do nothing, because the service keeps no part of a failed upload."""

    def delete(self, names: Collection[str]) -> None:
        """Remove the files that exist."""
        with self._request():
            try:
                obstore.delete(self._connection.store, [check_key(name) for name in names])
            except FileNotFoundError as error:  # Azure and Google stop at a missing file
                if not _is_missing_key(error):
                    raise
                if len(names) > 1:
                    for name in names:
                        self.delete([name])

    @contextmanager
    def _request(self) -> Iterator[None]:
        """Surround a request, and replace the errors of obstore by a PyvcsError."""
        with self._connection.breaker.attempt():
            try:
                yield
            except (exceptions.BaseError, FileNotFoundError) as error:
                raise _explained(self.name, error) from None


@cache  # a server opens its repository for each request
def connect(url: str, policy: RetryPolicy = PATIENT) -> tuple[Connection, ...]:
    """Return a connection through each endpoint of a URL.

    `?endpoint=https://HOST` names the service, and may be repeated if it has several addresses.
    Raises Usage for an invalid URL.
    """
    address, _, query = url.partition("?")
    options = parse_qs(query)
    endpoints: list[str] = options.pop("endpoint", [])
    if not _ADDRESS.fullmatch(address) or options:
        shown = address.rpartition("@")[2]  # without a password
        raise Usage(f"{shown} is not an address of object storage", hint=_ADDRESS_HINT)
    return tuple(
        Connection(
            store=_connect_through(address, endpoint, policy, policy.idle_seconds),
            upload_store=_connect_through(address, endpoint, policy, PATIENT.idle_seconds),
            breaker=CircuitBreaker(policy.pause_seconds),
        )
        for endpoint in endpoints or [""]
    )


@cache  # equal clients share their connections
def _connect_through(
    address: str, endpoint: str, policy: RetryPolicy, idle_seconds: float
) -> ObjectStore:
    """Connect to a bucket. If `endpoint` is "", use the configured one, or the default."""
    config: dict[str, Any] = _aws_profile(os.environ) if address.startswith("s3:") else {}
    endpoint = endpoint or config.pop("endpoint_url", "")
    if endpoint:
        option = "base_url" if address.startswith("gs:") else "endpoint"
        config[option] = endpoint
    # obstore reads this variable itself. We only need it to check it, and to allow plain HTTP.
    service_url = endpoint or os.environ.get("AWS_ENDPOINT_URL", "")
    if not _ENDPOINT.fullmatch(service_url):
        raise Usage(
            f"the endpoint of {address} is not the address of a service",
            hint="use https://HOST; set credentials in the environment, not in the address",
        )
    client: ClientConfig = {
        "allow_http": service_url.startswith("http://"),
        "read_timeout": timedelta(seconds=idle_seconds),
        "timeout": timedelta(seconds=policy.request_seconds),
    }
    retry: RetryConfig = {
        "max_retries": policy.retries,
        "retry_timeout": timedelta(seconds=policy.retry_seconds),
        "backoff": {"max_backoff": timedelta(seconds=policy.backoff_seconds), "base": 3},
    }
    try:
        return from_url(address, client_options=client, retry_config=retry, **config)
    except (exceptions.BaseError, ValueError) as error:
        why = _without_prefix(str(error).partition("\n")[0])
        raise InvalidConfig(
            f"can't open {address}: {why}", hint=_credentials_hint(address)
        ) from None


def _aws_profile(environ: Mapping[str, str]) -> dict[str, str]:
    """Return the settings in the files of the AWS tools that no environment variable overrides.

    `AWS_PROFILE` chooses a profile.
    """
    home = Path(environ.get("HOME", "~")).expanduser() / ".aws"
    profile = environ.get("AWS_PROFILE", "default")
    settings: dict[str, str] = {}
    for variable, name, section in (
        ("AWS_CONFIG_FILE", "config", profile if profile == "default" else f"profile {profile}"),
        ("AWS_SHARED_CREDENTIALS_FILE", "credentials", profile),
    ):
        path = environ.get(variable) or home / name
        parser = ConfigParser(interpolation=None)
        try:
            parser.read(path, encoding="utf-8")
        except (InvalidFile, UnicodeDecodeError):
            raise InvalidConfig(f"{path} can't be read", hint="`aws configure` writes it") from None
        if parser.has_section(section):
            settings.update(parser.items(section))
    return {
        key: settings[key]
        for key, variables in _FROM_PROFILE.items()
        if key in settings and not any(variable in environ for variable in variables)
    }


def _credentials_hint(address: str) -> str:
    """Return how to set credentials for the service at an address."""
    return _CREDENTIALS.get(address.partition("://")[0], _CREDENTIALS["s3"])


def _is_missing_key(error: FileNotFoundError) -> bool:
    """Return whether only the key is missing, not the whole bucket."""
    return not _BUCKET_MISSING.search(str(error))


def _explained(name: str, error: Exception) -> PyvcsError:
    text = str(error)
    if _BUCKET_MISSING.search(text):
        return NotFound(f"the bucket of {name} does not exist", hint="create it, or check its name")
    if _FULL.search(text):
        return Refused(
            f"{name} is full: nothing was changed", hint="free some space, or raise its quota"
        )
    if _CLOCK.search(text):
        return Refused(
            f"{name} rejects requests from this machine, because its clock is wrong",
            hint="set the clock, and try again",
        )
    if _NO_CREDENTIALS.search(text):
        return Refused(f"there are no credentials for {name}", hint=_credentials_hint(name))
    if isinstance(error, _DENIED) or _FORBIDDEN.search(text):
        return Refused(f"{name} denies access with these credentials", hint=_credentials_hint(name))
    if _BUSY.search(text):
        return ConnectionLost(f"{name} is overloaded", hint="try again later; nothing was lost")
    if _SLOW.search(text):
        return ConnectionLost(f"{name} is too slow", hint="try again; nothing was lost")
    status = _STATUS.search(text)
    if status is None:
        why = f"can't be reached: {_cause(text)}"
    else:
        status_text = status[1].strip()
        why = f"responded with {status_text}"
        # 409 means that two requests collided. After any other 4xx, a retry would fail again.
        if status_text.startswith("4") and not status_text.startswith("409"):
            return Refused(f"{name} {why}", hint="check address and endpoint")
    return ConnectionLost(f"{name} {why}", hint="try again; nothing was lost")


def _cause(text: str) -> str:
    """Return the last part of the first line, which names the cause."""
    return _without_prefix(text.partition("\n")[0].rpartition(" - ")[2].strip())[:200]


def _without_prefix(text: str) -> str:
    """Remove what obstore puts before each message."""
    return _PREFIX.sub("", text)


class CircuitBreaker:
    """Stops asking a service that is down, so that requests in a queue don't time out one by one.

    It repeats a ConnectionLost for `pause_seconds`, without a new request. Threads may share it.
    `now` returns the time in seconds; tests pass their own. The idea is from Michael Nygard's
    "Release It!".
    """

    def __init__(self, pause_seconds: float, now: Callable[[], float] = time.monotonic) -> None:
        self._pause_seconds = pause_seconds
        self._now = now
        self._paused_until = now()
        self._message = ""

    @contextmanager
    def attempt(self) -> Iterator[None]:
        """Surround one request. Raises ConnectionLost at once if another one has just failed."""
        if self._now() < self._paused_until:
            raise ConnectionLost(self._message, hint="try again in a few seconds")
        try:
            yield
        except ConnectionLost as error:
            self._message = error.message
            self._paused_until = self._now() + self._pause_seconds
            raise
