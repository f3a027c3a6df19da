"""`pyvcs config`."""

from __future__ import annotations

import os
from fnmatch import fnmatchcase

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.parser.command import argument, command, option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_json
from pyvcs.merge.suggestions.names import SETTING, accepted_names
from pyvcs.objects.errors import Usage
from pyvcs.storage.config import KNOWN_KEYS, SECRET, Config, Value

_MAX_DIGITS = 18
"""TOML integers have 64 bits. Longer numbers are stored as strings."""


@command("config")
@argument("key", required=False, completes="settings")
@argument("value", required=False)
@option("--global", "is_global", is_flag=True, help="Use your own settings, for all repositories.")
@option("--get", "only_get", is_flag=True, help="Print KEY, and never set it.")
@option("--unset", is_flag=True, help="Remove KEY.")
@option("-l", "--list", "show_all", is_flag=True, help="List all settings.")
@option("--json", "as_json", is_flag=True, help="Print settings as JSON.")
def config(
    session: Session,
    key: str | None,
    value: str | None,
    is_global: bool,
    only_get: bool,
    unset: bool,
    show_all: bool,
    as_json: bool,
) -> int:
    """Read and change settings.

    With KEY, print that setting; with KEY and VALUE, set it; without arguments, list all
    settings, except tokens. Settings of the repository override your own (--global). VALUE is
    text, a number, true or false. Exits with 1 if KEY is not set.

    \b
    Example:
      pyvcs config --global user.name "Ada Lovelace"
    """
    if only_get and (value is not None or unset):
        raise Usage("--get takes only a KEY")
    config = _config(session, is_global)
    if key is None or show_all:
        if key is not None or unset:
            raise Usage("give either a KEY or --list")
        _list(config, as_json)
        return DONE
    if unset:
        config.unset(key, "user" if is_global else "repository")
    elif value is not None:
        if key == SETTING:
            accepted_names(value)
        config.set(key, _parsed(value), "user" if is_global else "repository")
        if not _is_known(key):
            info(f"note: pyvcs doesn't use {key}; `pyvcs help config` lists its settings")
    else:
        found = config.get(key)
        if as_json:
            write_json({"key": key, "value": found})
        elif found is not None:
            write(_text(found))
        return DONE if found is not None else CONFLICTS
    return DONE


def _is_known(key: str) -> bool:
    return any(fnmatchcase(key, known.replace("NAME", "*")) for known in KNOWN_KEYS)


def _config(session: Session, is_global: bool) -> Config:
    if not is_global:
        return session.repository.config
    return Config.load(None, os.environ)


def _list(config: Config, as_json: bool) -> None:
    found = [(key, "***" if key.endswith(f".{SECRET}") else value) for key, value in config.items()]
    if as_json:
        write_json(dict(found))
        return
    for key, value in found:
        write(f"{key}={_text(value)}")


def _parsed(text: str) -> Value:
    if text in ("true", "false"):
        return text == "true"
    is_number = text.removeprefix("-").isdecimal() and text.isascii() and len(text) <= _MAX_DIGITS
    return int(text) if is_number else text


def _text(value: Value) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)
