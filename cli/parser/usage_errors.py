"""Usage errors: what is wrong, and what to type instead."""

from __future__ import annotations

from collections.abc import Iterable
from difflib import get_close_matches

import click

from pyvcs.cli.command_list import COMMANDS
from pyvcs.cli.parser import git_hints
from pyvcs.objects.errors import Usage

_MIN_SIMILAR = 0.7
"""How similar an option must be for "did you mean". click also offers `--since` for `--skip`."""


def explain(error: click.ClickException) -> Usage:
    """Convert an error of click to Usage, and add a hint."""
    context = error.ctx if isinstance(error, click.UsageError) else None
    if isinstance(error, click.NoSuchOption):
        return Usage(f"there is no option {error.option_name}", hint=_option_hint(error, context))
    message = " ".join(error.format_message().rstrip(".").split())
    if message[1:2].islower():  # keeps START and A..B
        message = message[0].lower() + message[1:]
    path = "pyvcs" if context is None else context.command_path
    return Usage(message, hint=f"`{path} --help` explains the command")


def unknown_command(name: str, known: Iterable[str] = COMMANDS, *, group: str = "") -> Usage:
    """Return the error for a word that is not a command, or not one of a group like `remote`.

    The hint has similar words of `known`.
    """
    close = " or ".join(get_close_matches(name, list(known), n=3))
    whole, page = f"{group} {name}".lstrip(), f"pyvcs help {group}".rstrip()
    hint = f"did you mean {close}?" if close else f"`{page}` lists all commands"
    return Usage(f"there is no command {whole!r}", hint=git_hints.COMMANDS.get(whole, hint))


def _option_hint(error: click.NoSuchOption, context: click.Context | None) -> str:
    path = "pyvcs" if context is None else context.command_path
    similar = get_close_matches(error.option_name, error.possibilities or (), cutoff=_MIN_SIMILAR)
    close = " or ".join(similar)
    hint = f"did you mean {close}?" if close else f"`{path} --help` lists the options"
    return git_hints.OPTIONS.get((path.rpartition(" ")[2], error.option_name), hint)
