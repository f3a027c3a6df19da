"""`pyvcs config`, `fsck` and `gc`: maintain a repository."""

from __future__ import annotations

from fnmatch import fnmatchcase

import click

from pyvcs import KNOWN_KEYS, Config, Repository, Setting, user_config
from pyvcs.cli.exit_codes import CONFLICTS, CORRUPT, DONE
from pyvcs.cli.format.json import oid_shape
from pyvcs.cli.format.text import counted
from pyvcs.cli.parser.completion import complete
from pyvcs.cli.parser.dates import parse_time
from pyvcs.cli.parser.parameters import (
    git_defaults,
    quiet_option,
)
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_json
from pyvcs.errors import Usage

_MAX_DIGITS = 18
"""TOML integers have 64 bits. Longer numbers are stored as strings."""


@click.command("config")
@click.argument("key", required=False, shell_complete=complete("settings"))
@click.argument("value", required=False)
@click.option(
    "--global", "is_global", is_flag=True, help="Use your own settings, for all repositories."
)
@click.option("--get", "only_get", is_flag=True, help="Print KEY, and never set it.")
@click.option("--unset", is_flag=True, help="Remove KEY.")
@click.option("-l", "--list", "show_all", is_flag=True, help="List all settings.")
@click.option("--json", "as_json", is_flag=True, help="Print settings as JSON.")
@git_defaults("--local")
@click.pass_obj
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
    settings, except tokens and keys. Settings of the repository override your own (--global).
    VALUE is text, a number, true or false. Exits with 1 if KEY is not set.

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
        config.set(key, _parsed(value), "user" if is_global else "repository")
        if not _is_known(key):
            info(f"note: pyvcs doesn't use {key}; {_instead_of(key)}")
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


def _instead_of(key: str) -> str:
    """Return what to do about an unknown key. git ignores the case of keys, but pyvcs doesn't."""
    for known in KNOWN_KEYS:
        if known.lower() == key.lower():
            return f"write {known}, because case matters"
    return "`pyvcs help config` lists its settings"


def _config(session: Session, is_global: bool) -> Config:
    if not is_global:
        return session.repository.config
    return user_config()


def _list(config: Config, as_json: bool) -> None:
    secrets = (".token", ".key")
    found = [(key, "***" if key.endswith(secrets) else value) for key, value in config.items()]
    if as_json:
        write_json(dict(found))
        return
    for key, value in found:
        write(f"{key}={_text(value)}")


def _parsed(text: str) -> Setting:
    if text in ("true", "false"):
        return text == "true"
    is_number = text.removeprefix("-").isdecimal() and text.isascii() and len(text) <= _MAX_DIGITS
    return int(text) if is_number else text


def _text(value: Setting) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


@click.command("fsck")
@click.option("--repair", is_flag=True, help="Restore what is damaged, as far as possible.")
@click.option("--from", "source", metavar="REMOTE", help="Copy missing objects from REMOTE.")
@click.option("--json", "as_json", is_flag=True, help="Print the problems as JSON.")
@git_defaults("--full", "--strict")
@click.pass_obj
def fsck(session: Session, repair: bool, source: str | None, as_json: bool) -> int:
    """Check the repository for damage.

    Verifies the hash of every object and every reference, and recomputes all canonical merges.
    Lists lost files and commits. Exits with 7 if anything is damaged.

    With --repair, restores damaged branches from the operation log, every readable object of a
    damaged pack, and lost files from your working tree. With --from, copies missing objects from a
    remote, path or URL. A branch whose newest commits are lost goes back to those that are left;
    your files stay as they are.

    \b
    Example:
      pyvcs fsck
      pyvcs fsck --repair --from origin
    """
    if source is not None and not repair:
        raise Usage("--from needs --repair", hint="run `pyvcs fsck --repair --from REMOTE`")
    if repair:
        _repair(session, source)
    report = session.repository.fsck()
    if as_json:
        problems, notes = (
            [{"kind": p.kind, "message": p.message, "oid": oid_shape(p.oid)} for p in found]
            for found in (report.problems, report.notes)
        )
        write_json({"objects": report.objects, "problems": problems, "notes": notes})
    else:
        for problem in report.problems:
            write(f"{problem.kind}: {problem.message}")
        for note in report.notes:
            write(f"note: {note.message}")
        found = counted(len(report.problems), "problem") if report.problems else "no problems"
        write(f"{counted(report.objects, 'object')} checked, {found}")
    return DONE if report.is_clean else CORRUPT


def _repair(session: Session, source: str | None) -> None:

    Repository.open(session.folder, repair_format=True)
    place = None if source is None else session.remote(source)
    for done in session.repository.repair(source=place, token=session.token):
        info(done)


@click.command("gc")
@click.option(
    "--prune",
    is_flag=False,
    flag_value="",
    metavar="[TIME]",
    help="Remove what no branch has had since TIME (default: 30 days ago), such as `now`.",
)
@quiet_option
@git_defaults("--aggressive", "--auto", "--force")
@click.pass_obj
def gc(session: Session, prune: str | None) -> None:
    """Pack objects into less space, and remove unused ones.

    The versions of each file are stored together. A large pack stays as it is until there is
    enough new to merge.

    Only --prune removes anything: first the operations before TIME, which you can't undo after
    that; then the commits and saved files that only they needed. To remove content from the
    history of a branch, use `pyvcs erase`.

    \b
    Example:
      pyvcs gc
      pyvcs gc --prune=now
    """
    repository = session.repository
    expire = parse_time(prune, now=repository.now(), option="--prune") if prune else None
    done = repository.gc(prune=prune is not None, expire=expire)
    write(
        f"{counted(done.packs_before, 'pack')} ({done.bytes_before:,} bytes) became "
        f"{counted(done.packs_after, 'pack')} ({done.bytes_after:,} bytes)"
    )
    if done.expired:
        write(f"{counted(done.expired, 'operation')} expired")
    if prune is not None:
        write(f"{counted(done.pruned, 'object')} removed")
