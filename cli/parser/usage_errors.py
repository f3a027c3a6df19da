"""Explain a wrong command line: what is wrong, and what to type instead."""

from collections.abc import Iterable
from difflib import get_close_matches

import click

from pyvcs.cli.parser import git_hints
from pyvcs.errors import Usage

_MIN_SIMILAR = 0.7
"""How similar an option must be for "did you mean". click also offers `--since` for `--skip`."""


def explain(error: click.ClickException, command: str) -> Usage:
    """Convert an error of click to Usage. `command` is the one that was typed."""
    if isinstance(error, click.NoSuchOption):
        return Usage(f"there is no option {error.option_name}", hint=_option_hint(error, command))
    message = " ".join(error.format_message().rstrip(".").split())
    if message[1:2].islower():  # keeps START and A..B
        message = message[0].lower() + message[1:]
    return Usage(message, hint=f"`{command} --help` explains the command")


def unknown_command(name: str, known: Iterable[str], *, group: str | None = None) -> Usage:
    """Return the error for a word that is not a command, or not one of a group like `remote`.

    The hint has similar words of `known`.
    """
    close = " or ".join(get_close_matches(name, list(known), n=3))
    whole, page = (f"{group} {name}", f"pyvcs help {group}") if group else (name, "pyvcs help")
    hint = f"did you mean {close}?" if close else f"`{page}` lists all commands"
    return Usage(f"there is no command {whole!r}", hint=git_hints.COMMANDS.get(whole, hint))


def _option_hint(error: click.NoSuchOption, command: str) -> str:
    similar = get_close_matches(error.option_name, error.possibilities or (), cutoff=_MIN_SIMILAR)
    close = " or ".join(similar)
    hint = f"did you mean {close}?" if close else f"`{command} --help` lists the options"
    return git_hints.OPTIONS.get((command.removeprefix("pyvcs "), error.option_name), hint)
