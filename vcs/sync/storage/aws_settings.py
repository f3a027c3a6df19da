"""Find the keys, the region and the endpoint for S3, as the AWS tools do.

The environment comes first, and then a profile in `~/.aws/config` and `~/.aws/credentials`. obstore
reads only the environment. We refuse a profile that we can't follow, because obstore would go on to
Amazon's endpoint and to the role of the machine, which is somebody else.
"""

import re
from collections.abc import Mapping
from configparser import ConfigParser
from configparser import Error as InvalidFile
from dataclasses import dataclass, field, replace
from functools import lru_cache
from pathlib import Path

from pyvcs.errors import InvalidConfig

_OTHER_LOGINS = (
    "credential_process",
    "login_session",
    "role_arn",
    "sso_session",
    "sso_start_url",
)
"""The settings with which the AWS tools get keys that are in no file."""

_ENDPOINT_OF_SERVICE = re.compile(r"^endpoint_url *= *(\S+)", re.MULTILINE)


@dataclass(frozen=True, slots=True, repr=False)  # A traceback must not show them.
class AwsKeys:
    """The credentials for S3. Only temporary ones have a `session_token`."""

    access_key_id: str
    secret_access_key: str
    session_token: str


@dataclass(frozen=True, slots=True)
class Profile:
    """The name of a profile, and the files that may have it."""

    name: str
    config: Path
    credentials: Path

    def read(self) -> dict[str, str] | None:
        """Return the settings, or None if no file has this profile. Raises InvalidConfig."""
        config, credentials = _read_ini(self.config), _read_ini(self.credentials)
        names = [self.name] if self.name == "default" else []
        sections = [config[name] for name in (*names, f"profile {self.name}") if name in config]
        sections += [credentials[self.name]] if self.name in credentials else []
        if not sections:
            return None
        settings = {key: value for section in sections for key, value in section.items()}
        if "services" in settings:
            services = f"services {settings['services']}"
            if services not in config:
                raise InvalidConfig(
                    f"{self.config} has no section [{services}]",
                    hint=f"add it, or correct `services` in the profile {self.name!r}",
                )
            if endpoint := _ENDPOINT_OF_SERVICE.search(config[services].get("s3", "")):
                settings["endpoint_url"] = endpoint[1]
        return settings


@dataclass(frozen=True, slots=True)
class AwsSettings:
    """What a client for S3 needs. obstore uses its own default for whatever is empty."""

    endpoint: str = ""
    region: str = ""
    keys: AwsKeys | None = None
    source_of_keys: Profile | None = field(default=None, compare=False)
    """Where renewed keys would appear. None if the keys come from the environment."""

    def with_renewed_keys(self) -> AwsSettings:
        """Return these settings with the keys that their profile has now.

        The profile and the service stay, even if the program has changed its environment to open
        another bucket. So do the old keys while a tool is in the middle of rewriting the file.
        """
        if self.source_of_keys is None:
            return self
        try:
            keys = _keys_of_profile(self.source_of_keys.name, self.source_of_keys.read() or {})
        except InvalidConfig:
            return self
        return replace(self, keys=keys or self.keys)


def read_aws_settings(environ: Mapping[str, str], endpoint: str = "") -> AwsSettings:
    """Return the settings for a bucket. An `endpoint` from its address comes before all others.

    Raises InvalidConfig if the profile is needed, and is missing or has a login that we lack.
    """
    home = Path(environ.get("HOME", "~")) / ".aws"
    profile = Profile(
        name=environ.get("AWS_PROFILE") or environ.get("AWS_DEFAULT_PROFILE") or "default",
        config=Path(environ.get("AWS_CONFIG_FILE") or home / "config").expanduser(),
        credentials=Path(
            environ.get("AWS_SHARED_CREDENTIALS_FILE") or home / "credentials"
        ).expanduser(),
    )
    endpoint = endpoint or environ.get("AWS_ENDPOINT_URL_S3") or environ.get("AWS_ENDPOINT_URL", "")
    region = environ.get("AWS_REGION") or environ.get("AWS_DEFAULT_REGION")
    keys = _keys({name.lower(): value for name, value in environ.items()})
    settings = profile.read()
    if settings is None and profile.name != "default" and not (keys and endpoint):
        raise InvalidConfig(f"there is no AWS profile {profile.name!r}", hint="check AWS_PROFILE")
    settings = settings or {}
    return AwsSettings(
        endpoint=endpoint or settings.get("endpoint_url", ""),
        region=region or settings.get("region", ""),
        keys=keys or _keys_of_profile(profile.name, settings),
        source_of_keys=None if keys else profile,
    )


def _keys(settings: Mapping[str, str]) -> AwsKeys | None:
    key_id, secret = settings.get("aws_access_key_id"), settings.get("aws_secret_access_key")
    if not (key_id and secret):
        return None
    return AwsKeys(key_id, secret, settings.get("aws_session_token", ""))


def _keys_of_profile(name: str, settings: Mapping[str, str]) -> AwsKeys | None:
    """Return the keys of a profile. Some tools log in for it, and write the result there."""
    keys = _keys(settings)
    if keys and "role_arn" in settings and not keys.session_token:
        keys = None  # Those of a role are always temporary, so these only serve to assume it.
    login = next((login for login in _OTHER_LOGINS if login in settings), None)
    if login and not keys:
        raise InvalidConfig(
            f"the AWS profile {name!r} uses {login}, which pyvcs doesn't support",
            hint='run `eval "$(aws configure export-credentials --format env)"` first',
        )
    return keys


def _read_ini(path: Path) -> Mapping[str, Mapping[str, str]]:
    try:
        return _parse_ini(path.read_text(encoding="utf-8"))
    except OSError:
        return {}
    except InvalidFile, UnicodeDecodeError:
        raise InvalidConfig(f"{path} can't be read", hint="`aws configure` writes it") from None


@lru_cache(maxsize=2)  # Each request reads both files, which may have hundreds of profiles.
def _parse_ini(text: str) -> Mapping[str, Mapping[str, str]]:
    parser = ConfigParser(interpolation=None)
    parser.read_string(text)
    return {name: dict(parser[name]) for name in parser.sections()}
