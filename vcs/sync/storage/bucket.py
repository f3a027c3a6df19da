"""Implement `Storage` for S3 and compatible services, Google Cloud Storage, and Azure.

Credentials come from the usual places for each service: environment variables, files such as
`~/.aws/credentials`, or a cloud machine's metadata service. They are never part of the URL. The
services' XML and JSON error responses are translated into one-sentence error messages.
"""

import os
import random
import re
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass, replace
from datetime import timedelta
from functools import cache, lru_cache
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
from pyvcs.sync.storage.aws_settings import AwsSettings, read_aws_settings
from pyvcs.sync.storage.base import FileInfo, check_size


class _NoObstore(Refused, ImportError):
    """Tools such as freezegun read every name of every module, and expect only an ImportError."""


try:
    import obstore
    from obstore import exceptions
    from obstore.store import S3Store, from_url
except ModuleNotFoundError:
    hint = INSTALL.format("s3")
    raise _NoObstore("object storage needs the library obstore", hint=hint) from None

if TYPE_CHECKING:
    from obstore.store import ClientConfig, ObjectStore, RetryConfig


@dataclass(frozen=True, slots=True)
class RetryPolicy:
    """How long to wait for a service, and how often to repeat a request that fails."""

    retries: int = 10
    retry_seconds: float = 120
    """A request is only repeated if it fails within this time of its first attempt."""
    backoff_seconds: float = 5
    """The longest pause between two attempts."""
    idle_seconds: float = 30
    """The read timeout. Large uploads always use the default value."""
    request_seconds: float = 600
    """The timeout for one attempt. The default is enough for 16 MiB over a slow connection."""
    pause_seconds: float = 0
    """After a request has used up its retries, further requests fail immediately for this long."""

    def within(self, seconds: float) -> RetryPolicy:
        """Return this policy with no wait above `seconds`.

        A silent service then takes at most three times as long: the retries, a pause, and the last
        attempt. The exception is a large upload, whose progress obstore doesn't show.
        """
        return replace(
            self,
            retry_seconds=min(self.retry_seconds, seconds),
            backoff_seconds=min(self.backoff_seconds, seconds),
            idle_seconds=min(self.idle_seconds, seconds),
        )


PATIENT = RetryPolicy()
"""The retry policy for a sync, which should survive a short outage."""

FAIL_FAST = RetryPolicy(retry_seconds=2, backoff_seconds=0.5, idle_seconds=4, pause_seconds=2)
"""The retry policy for servers and applications, which shouldn't keep their own clients waiting."""

MAX_SMALL_UPLOAD = 64 * 1024
"""The largest upload that even a slow connection finishes well within `idle_seconds`."""

MAX_CREATE_ATTEMPTS = 5
"""How often a conditional write is sent if its connection keeps breaking, or others collide."""

_ADDRESS_HINT = "use s3://BUCKET/PREFIX; set credentials in the environment, not in the address"
_ADDRESS = re.compile(r"(s3|gs|az)://[^/@:#\s]+(/[^/#]+)*/?")
_PLAIN_LAST_FOLDER = re.compile(r"(\w+://.+)/([\w-]+)", re.ASCII)
_ENDPOINT = re.compile(r"(https?://[^/?#@\s]+(/[^?#@\s]*)?)?")

_BUCKET_MISSING = re.compile(r"NoSuchBucket|ContainerNotFound|bucket does not exist")
# Without credentials, obstore asks the metadata service of a cloud machine.
_NO_CREDENTIALS = re.compile(r"/latest/api/token|//169\.254\.169\.254/|//metadata\.google")
_BUSY = re.compile(r"status code: (429|503)|SlowDown")
_EXPIRED = re.compile(r"ExpiredToken|TokenRefreshRequired")
_CLOCK = re.compile(r"RequestTimeTooSkewed")
_NOT_IMPLEMENTED = re.compile(r"status code: 501|NotImplemented")
_SLOW = re.compile(r"TimedOut")
_FULL = re.compile(r"QuotaExceeded|status code: 507|InsufficientStorage|TooManyRecords")
_DENIED = (exceptions.PermissionDeniedError, exceptions.UnauthenticatedError)
_FORBIDDEN = re.compile(r"status code: (401|403)|\(code: AccessDenied\)")
_OTHER_REGION = re.compile(r"redirect without LOCATION")
_PREFIX = re.compile(r"^Generic \w+ error: |^HTTP error: ")
_STATUS = re.compile(r"status code: (\d+ [A-Za-z ]+)")

_CREDENTIALS = {
    "s3": "set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION",
    "gs": "set GOOGLE_SERVICE_ACCOUNT to the file with the key of a service account",
    "az": "set AZURE_STORAGE_ACCOUNT_NAME and AZURE_STORAGE_ACCOUNT_KEY",
}


@dataclass(frozen=True, slots=True)
class _Service:
    """A bucket with a prefix, and how to reach it. Equal ones share their clients."""

    address: str
    endpoint: str
    """Empty for the default one of the cloud."""
    aws: AwsSettings | None
    policy: RetryPolicy


@dataclass(frozen=True, slots=True)
class _Clients:
    """The clients of a service. obstore counts the time of an upload against the read timeout."""

    usual: ObjectStore
    for_large_uploads: ObjectStore


class BucketStorage:
    """A `Storage` that keeps its files under a prefix in a cloud bucket.

    `url` is `s3://BUCKET/PREFIX`, `gs://BUCKET/PREFIX` or `az://CONTAINER/PREFIX`; an invalid one
    raises Usage. To choose an endpoint, append `?endpoint=https://HOST`, and repeat that if the
    service has several addresses. Reading or writing a file takes one request. Listing or deleting
    takes one for every 1,000 files. Threads may share one instance.
    """

    def __init__(self, url: str, policy: RetryPolicy = PATIENT) -> None:
        self.name = url.partition("?")[0]
        self.delete_delay = 0.0
        service = _service_of(url, policy)
        self._breaker = _breaker_for(self.name, service.endpoint, policy)
        self._folder = ""
        """The end of the prefix, which the clients don't add by themselves."""
        if match := _PLAIN_LAST_FOLDER.fullmatch(self.name):
            # Neighbours share their clients, which are costly.
            service, self._folder = replace(service, address=match[1]), f"{match[2]}/"
        self._service = service
        self._has_conditional_writes = True
        """False once the service has said so, because obstore repeats such a write for seconds."""
        # obstore reads the environment, which a program may change to open another bucket.
        self._clients = _clients_for(service)

    def get(self, name: str, *, limit: int) -> bytes | None:
        """Download a file, or return None if it is missing. Raises Corrupt above `limit` bytes."""
        with self._request() as store:
            try:
                response = obstore.get(store, self._key(name))
            except FileNotFoundError as error:
                if _is_missing_key(error):
                    return None
                raise
            check_size(self, name, size=response.meta["size"], limit=limit)
            return bytes(response.bytes())

    def put(self, name: str, content: bytes) -> None:
        """Upload a file atomically: the service discards an incomplete upload."""
        with self._request(is_large_upload=len(content) > MAX_SMALL_UPLOAD) as store:
            obstore.put(store, self._key(name), content, use_multipart=False)

    def put_if_absent(self, name: str, content: bytes) -> bool:
        """Upload a small file unless it exists, and return whether this call created it.

        Of several simultaneous calls, only one returns True. That needs a service with conditional
        writes; on any other, this is the same as `put`. If a response is lost, none may get True.
        """
        if not self._has_conditional_writes:
            self.put(name, content)
            return True
        with self._request() as store:
            try:
                self._create(store, name, content)
            except exceptions.AlreadyExistsError:
                return False
            except (exceptions.BaseError, NotImplementedError) as error:
                is_disabled = isinstance(error, NotImplementedError)  # by AWS_CONDITIONAL_PUT
                if not (is_disabled or _NOT_IMPLEMENTED.search(str(error))):
                    raise
                self._has_conditional_writes = False
                self.put(name, content)
        return True

    def _create(self, store: ObjectStore, name: str, content: bytes) -> None:
        """Make a conditional write, and repeat it if it gets no response. obstore doesn't do that.

        MinIO closes a connection after it has refused such a write, so the next one may fail.
        S3 asks for a retry if two writes collide, which obstore reports as an existing file.
        """
        for attempt in range(1, MAX_CREATE_ATTEMPTS + 1):
            try:
                obstore.put(store, self._key(name), content, mode="create")
            except exceptions.AlreadyExistsError as error:
                if "ConditionalRequestConflict" not in str(error):
                    raise
            except exceptions.GenericError as error:
                if attempt == MAX_CREATE_ATTEMPTS or _STATUS.search(str(error)):
                    raise
            else:
                return
        raise ConnectionLost(
            f"other writes to {self.name} keep colliding with ours",
            hint="try again; nothing was lost",
        )

    def overwrite(self, name: str, content: bytes) -> None:
        """Upload a file, replacing any existing one. In a bucket, this is the same as `put`."""
        self.put(name, content)

    def list(self, folder: str) -> dict[str, FileInfo]:
        """Return the files in a folder."""
        prefix, start = self._folder + folder, len(self._folder)
        with self._request() as store:
            files = obstore.list_with_delimiter(store, prefix or None)["objects"]
        return {
            file["path"][start:]: FileInfo(file["size"], file["last_modified"].timestamp())
            for file in files
            # A web console makes a folder as an empty object, which its own listing includes.
            if file["path"] != prefix.removesuffix("/")
        }

    def folders(self) -> Sequence[str]:
        """Return the names of the folders directly below the prefix."""
        with self._request() as store:
            listing = obstore.list_with_delimiter(store, self._folder or None)
        return [path.rpartition("/")[2] for path in listing["common_prefixes"]]

    def sweep(self, folder: str) -> None:
        """Do nothing: failed uploads leave no temporary files to clean up in a bucket."""

    def delete(self, names: Collection[str]) -> None:
        """Delete the named files, ignoring those that don't exist."""
        with self._request() as store:
            try:
                obstore.delete(store, [self._key(name) for name in names])
            except FileNotFoundError as error:  # Azure and Google stop at a missing file
                if not _is_missing_key(error):
                    raise
                if len(names) > 1:
                    for name in names:
                        self.delete([name])

    def _key(self, name: str) -> str:
        return self._folder + check_key(name)

    @contextmanager
    def _request(self, *, is_large_upload: bool = False) -> Iterator[ObjectStore]:
        """Yield the client for a request, guard it with the breaker, and explain its errors."""
        if _first_process() != os.getpid():  # The request would hang, and then the parent's, too.
            raise Refused(
                f"can't use {self.name}: this process was forked from one that had used a bucket",
                hint="open the repository only after the fork, or start workers with `spawn`",
            )
        service = self._service
        if service.aws:  # Temporary keys are replaced while a program runs.
            renewed = replace(service, aws=service.aws.with_renewed_keys())
            if renewed != service:
                self._clients, self._service = _clients_for(renewed), renewed
        store = self._clients.for_large_uploads if is_large_upload else self._clients.usual
        with self._breaker.attempt():
            try:
                yield store
            except (exceptions.BaseError, FileNotFoundError) as error:
                raise _explained(self.name, error) from None


@cache
def _first_process() -> int:
    """Return the process of the first request. It has obstore's threads, and a fork copies none."""
    return os.getpid()


def _service_of(url: str, policy: RetryPolicy) -> _Service:
    """Parse the URL of a bucket, and choose one of its endpoints. Raises Usage if it is invalid."""
    address, _, query = url.partition("?")
    options = parse_qs(query)
    endpoints: list[str] = options.pop("endpoint", [""])
    if not _ADDRESS.fullmatch(address) or options:
        shown = address.rpartition("@")[2]  # without a password
        raise Usage(f"{shown} is not an address of object storage", hint=_ADDRESS_HINT)
    endpoint = random.choice(endpoints)  # to spread the load
    aws = None
    if address.startswith("s3:"):
        aws = read_aws_settings(os.environ, endpoint)
        endpoint = aws.endpoint
    if not all(map(_ENDPOINT.fullmatch, [*endpoints, endpoint])):
        raise Usage(
            f"the endpoint of {address} is not the address of a service",
            hint="use https://HOST; set credentials in the environment, not in the address",
        )
    return _Service(address, endpoint, aws, policy)


@lru_cache(maxsize=1_000)  # A server opens its repository for each request.
def _breaker_for(address: str, endpoint: str, policy: RetryPolicy) -> CircuitBreaker:  # noqa: ARG001
    return CircuitBreaker(policy.pause_seconds)


def _clients_for(service: _Service) -> _Clients:
    return _Clients(
        usual=_client(service, service.policy.idle_seconds),
        for_large_uploads=_client(service, PATIENT.idle_seconds),
    )


@lru_cache(maxsize=256)  # Each takes 200 KB, and renewed keys need a new one.
def _client(service: _Service, idle_seconds: float) -> ObjectStore:
    """Return a client for a bucket. All threads of a process share it, with its connections."""
    address, endpoint, aws, policy = service.address, service.endpoint, service.aws, service.policy
    config: dict[str, Any] = {"base_url" if address.startswith("gs:") else "endpoint": endpoint}
    if aws:
        config["region"] = aws.region
        config |= asdict(aws.keys) if aws.keys else {}
    config = {name: value for name, value in config.items() if value}
    client: ClientConfig = {
        "allow_http": endpoint.startswith("http://"),
        "read_timeout": timedelta(seconds=idle_seconds),
        "timeout": timedelta(seconds=policy.request_seconds),
    }
    retry: RetryConfig = {
        "max_retries": policy.retries,
        "retry_timeout": timedelta(seconds=policy.retry_seconds),
        "backoff": {"max_backoff": timedelta(seconds=policy.backoff_seconds), "base": 3},
    }
    try:
        store = from_url(address, client_options=client, retry_config=retry, **config)
        if (
            isinstance(store, S3Store)
            and os.environ.get("AWS_ENDPOINT_URL_S3", endpoint) != endpoint
        ):
            # obstore prefers that variable to `endpoint`. Only this constructor can override it.
            config = {**store.config, "aws_endpoint_url_s3": endpoint}
            return S3Store(prefix=store.prefix, client_options=client, retry_config=retry, **config)
        return store
    except (exceptions.BaseError, ValueError) as error:
        why = _without_prefix(str(error).partition("\n")[0])
        raise InvalidConfig(
            f"can't open {address}: {why}", hint=_credentials_hint(address)
        ) from None


def _credentials_hint(address: str) -> str:
    return _CREDENTIALS.get(address.partition("://")[0], _CREDENTIALS["s3"])


def _is_missing_key(error: FileNotFoundError) -> bool:
    """Return whether a "not found" error is about one file, rather than the whole bucket."""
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
    if _EXPIRED.search(text):
        return Refused(f"the credentials for {name} have expired", hint="renew them")
    if _NO_CREDENTIALS.search(text):
        return Refused(f"there are no credentials for {name}", hint=_credentials_hint(name))
    if isinstance(error, _DENIED) or _FORBIDDEN.search(text):
        return Refused(f"{name} denies access with these credentials", hint=_credentials_hint(name))
    if _OTHER_REGION.search(text):
        return Refused(f"{name} is in another region", hint="set AWS_REGION to that of the bucket")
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
    """Extract the root cause from the end of the first line of an obstore error message."""
    return _without_prefix(text.partition("\n")[0].rpartition(" - ")[2].strip())[:200]


def _without_prefix(text: str) -> str:
    """Strip boilerplate such as "Generic S3 error: " from the start of an error message."""
    return _PREFIX.sub("", text)


class CircuitBreaker:
    """Fails fast while a service is down, so that queued requests don't time out one by one.

    After a request raises ConnectionLost, all attempts in the next `pause_seconds` raise it again
    without contacting the service. Threads may share one instance. `now` returns the time in
    seconds; tests pass their own clock. The idea is from Michael Nygard's "Release It!".
    """

    def __init__(self, pause_seconds: float, now: Callable[[], float] = time.monotonic) -> None:
        self._pause_seconds = pause_seconds
        self._now = now
        self._paused_until = now()
        self._message = ""

    @contextmanager
    def attempt(self) -> Iterator[None]:
        """Run one request in a `with` block, and remember if it fails with ConnectionLost.

        Raises ConnectionLost immediately if a request failed that way in the last `pause_seconds`.
        """
        if self._now() < self._paused_until:
            raise ConnectionLost(self._message, hint="try again in a few seconds")
        try:
            yield
        except ConnectionLost as error:
            self._message = error.message
            self._paused_until = self._now() + self._pause_seconds
            raise
