"""Connect to object storage by its URL: s3://BUCKET/PREFIX, gs://BUCKET/PREFIX, az://CONTAINER/PREFIX.

Credentials come from where the tools of each service look for them: environment variables, files
such as `~/.aws/credentials`, or the machine. They never are a part of the URL.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from configparser import ConfigParser
from configparser import Error as InvalidFile
from datetime import timedelta
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import parse_qs

from obstore.exceptions import BaseError
from obstore.store import from_url

from pyvcs.errors import InvalidConfig, Usage
from pyvcs.objects.backends.bucket_errors import credentials_hint, without_prefix

if TYPE_CHECKING:
    from obstore.store import ClientConfig, ObjectStore, RetryConfig

MAX_RETRIES = 10
"""For each request. The pauses between them grow, to some 15 seconds together."""

MAX_SECONDS = 600
"""For each request. This is enough for 16 MiB over a slow line."""

_USE = "use s3://BUCKET/PREFIX; set credentials in the environment, not in the address"
_PLACE = re.compile(r"(s3|gs|az)://[^/@:#\s]+(/[^/#]+)*/?")
_ENDPOINT = re.compile(r"(https?://[^/?#@\s]+(/[^?#@\s]*)?)?")

_FROM_PROFILE = {
    "aws_access_key_id": ("AWS_ACCESS_KEY_ID",),
    "aws_secret_access_key": ("AWS_ACCESS_KEY_ID",),
    "aws_session_token": ("AWS_ACCESS_KEY_ID",),
    "region": ("AWS_REGION", "AWS_DEFAULT_REGION"),
    "endpoint_url": ("AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3"),
}
"""Settings in the files of the AWS tools, and the variables that come first."""


@cache  # a server opens its repository for each request
def connect(
    url: str, *, retries: int = MAX_RETRIES, seconds: int = MAX_SECONDS
) -> tuple[ObjectStore, ...]:
    """Return a connection through each endpoint of a URL.

    `?endpoint=https://HOST` names the service, and may be repeated if it has several addresses.
    Raises Usage for an invalid URL.
    """
    place, _, query = url.partition("?")
    options = parse_qs(query)
    endpoints: list[str] = options.pop("endpoint", [])
    if not _PLACE.fullmatch(place) or options:
        shown = place.rpartition("@")[2]  # without a password
        raise Usage(f"{shown} is not an address of object storage", hint=_USE)
    return tuple(_through(place, endpoint, retries, seconds) for endpoint in endpoints or [""])


def _through(place: str, endpoint: str, retries: int, seconds: int) -> ObjectStore:
    config: dict[str, Any] = _aws_profile(os.environ) if place.startswith("s3:") else {}
    endpoint = endpoint or config.pop("endpoint_url", "")
    if endpoint:
        config["base_url" if place.startswith("gs:") else "endpoint"] = endpoint
    endpoint = endpoint or os.environ.get("AWS_ENDPOINT_URL", "")
    if not _ENDPOINT.fullmatch(endpoint):
        raise Usage(
            f"the endpoint of {place} is not the address of a service",
            hint="use https://HOST; set credentials in the environment, not in the address",
        )
    client: ClientConfig = {
        "allow_http": endpoint.startswith("http://"),
        "read_timeout": timedelta(seconds=30),
        "timeout": timedelta(seconds=seconds),
    }
    retry: RetryConfig = {
        "max_retries": retries,
        "retry_timeout": timedelta(minutes=2),
        "backoff": {"max_backoff": timedelta(seconds=5), "base": 3},
    }
    try:
        return from_url(place, client_options=client, retry_config=retry, **config)
    except (BaseError, ValueError) as error:
        why = without_prefix(str(error).partition("\n")[0])
        raise InvalidConfig(f"can't open {place}: {why}", hint=credentials_hint(place)) from None


def _aws_profile(environ: Mapping[str, str]) -> dict[str, str]:
    """Return what the files of the AWS tools say, unless a variable says it.

    `AWS_PROFILE` chooses a profile.
    """
    home = Path(environ.get("HOME", "~")).expanduser() / ".aws"
    profile = environ.get("AWS_PROFILE", "default")
    found: dict[str, str] = {}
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
            found.update(parser.items(section))
    return {
        key: found[key]
        for key, variables in _FROM_PROFILE.items()
        if key in found and not any(variable in environ for variable in variables)
    }
