"""`pyvcs config`."""

import os
from fnmatch import fnmatchcase
from typing import Literal

import click

from pyvcs.cli.exit_codes import ANSWER_IS_NO, DONE
from pyvcs.cli.output import info, write_data, write_json
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.state.address_secrets import without_secret
from pyvcs.state.config import (
    FORMAT_KEY,
    KNOWN_KEYS,
    SECRETS,
    Config,
    Setting,
    is_address_key,
    load_config,
    present_name,
    repository_config,
    url_in_header_key,
)

_MAX_DIGITS = 18
"""TOML integers have 64 bits. Longer numbers are stored as strings."""


@click.command("config")
@click.argument("key", required=False)
@click.argument("value", required=False)
@click.option(
    "--global", "is_global", is_flag=True, help="Use your own settings, for all repositories."
)
@click.option("--get", "only_get", is_flag=True, help="Print KEY, and never set it.")
@click.option("--unset", is_flag=True, help="Remove KEY.")
@click.option("-l", "--list", "show_all", is_flag=True, help="List all settings.")
@click.option("--json", "as_json", is_flag=True, help="Print settings as JSON.")
@click.option("--local", "is_local", is_flag=True, hidden=True)
@click.pass_obj
def config_command(
    session: Session,
    key: str | None,
    value: str | None,
    is_global: bool,
    only_get: bool,
    unset: bool,
    show_all: bool,
    as_json: bool,
    is_local: bool,
) -> int:
    """Read and change settings.

    With KEY, print that setting; with KEY and VALUE, set it; without arguments, list all
    settings, except for their secrets. Settings of the repository override your own (--global).
    VALUE is text, a number, true or false. Exits with 1 if KEY is not set.

    \b
    Example:
      pyvcs config --global user.name "Ada Lovelace"
    """
    if only_get and (value is not None or unset):
        raise Usage("--get takes only a KEY")
    if is_global and is_local:
        raise Usage("use either --global or --local")
    if is_global:
        config = load_config(None, os.environ, warn=session.warn)
    elif is_local and value is None and not unset:  # A change also has to see your own settings.
        config = repository_config(session.replica.directory)
    else:
        config = session.replica.config
    if key is None or show_all:
        if key is not None or unset:
            raise Usage("give either a KEY or --list")
        _list(config, as_json)
        return DONE
    scope: Literal["user", "repository"] = "user" if is_global else "repository"
    if unset:
        config.unset(key, scope)
    elif value is None:
        return _get(config, key, as_json)
    else:
        config.set(key, _parsed(value), scope)
    if not (unset or _is_known(key)):
        _note_unused(key)
    return DONE


def _get(config: Config, key: str, as_json: bool) -> int:
    """Print one setting, and return the exit code."""
    stored = config.get(key)
    value = None if stored is None else _shown(key, stored)
    if as_json:
        write_json({"key": key, "value": value})
    elif value is not None:
        write_data(_text(value))
    return ANSWER_IS_NO if value is None else DONE


def _is_known(key: str) -> bool:
    patterns = (known.replace("NAME", "*") for known in KNOWN_KEYS)
    name = present_name(key)
    if name == FORMAT_KEY or url_in_header_key(name):
        return True
    return any(fnmatchcase(name, pattern) for pattern in patterns)


def _note_unused(key: str) -> None:
    info(f"note: pyvcs doesn't use {key}; {_instead_of(key)}")


def _instead_of(key: str) -> str:
    """Return what to do about an unknown key. git ignores the case of keys, but pyvcs doesn't."""
    if key.lower().endswith(".extraheader"):
        return "name the server that may get it, as in http.https://example.org.extraHeader"
    for known in KNOWN_KEYS:
        if known.lower() == key.lower():
            return f"write {known}, because case matters"
    return "`pyvcs help config` lists its settings"


def _list(config: Config, as_json: bool) -> None:
    secrets = tuple(f".{word}" for word in SECRETS)
    settings = [
        (key, "***" if key.lower().endswith(secrets) else _shown(key, value))
        for key, value in config.items()
    ]
    if as_json:
        write_json(dict(settings))
        return
    for key, value in settings:
        write_data(f"{key}={_text(value)}")


def _shown(key: str, value: Setting) -> Setting:
    """Return a value to print. An address that was written in an editor may have a secret."""
    return without_secret(value) if is_address_key(key) and isinstance(value, str) else value


def _parsed(text: str) -> Setting:
    if text in ("true", "false"):
        return text == "true"
    is_number = text.removeprefix("-").isdecimal() and text.isascii() and len(text) <= _MAX_DIGITS
    return int(text) if is_number else text


def _text(value: Setting) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)
