"""Groups of commands, and usage errors: what is wrong, and what to type instead."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from difflib import get_close_matches
from importlib import import_module
from typing import Any

import click

from pyvcs.cli.parser import git_hints
from pyvcs.errors import Usage

_TYPED = "pyvcs.typed"
"""The key in `Context.meta` for the command that was typed, such as `pyvcs remote add`."""

_MIN_SIMILAR = 0.7
"""How similar an option must be for "did you mean". click also offers `--since` for `--skip`."""


class Group(click.Group):
    """A group whose error for an unknown command has a hint."""

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        """Return a command by its name, or None. Lists show the whole first line of its help."""
        command = super().get_command(ctx, cmd_name)
        if command is not None:
            command.short_help = (command.help or "").partition("\n")[0].rstrip(".")
        return command

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Return the typed command. Raises Usage if there is none of this name."""
        known = self.list_commands(ctx)
        if args[0] not in known and not ctx.resilient_parsing:
            raise unknown_command(args[0], known, group=ctx.info_name if ctx.parent else None)
        ctx.meta[_TYPED] = f"{ctx.command_path} {args[0]}"
        return super().resolve_command(ctx, args)


class LazyGroup(Group):
    """A group that imports a command when it is needed.

    `modules` maps the name of a command to the module in `commands/` that defines it.
    """

    def __init__(self, *args: Any, modules: Mapping[str, str], **settings: Any) -> None:
        super().__init__(*args, **settings)
        self.modules = modules

    def list_commands(self, _ctx: click.Context) -> list[str]:
        """Return the sorted names."""
        return sorted({*self.commands, *self.modules})

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        """Return a command by its name, or None."""
        if cmd_name in self.modules and cmd_name not in self.commands:
            module = import_module(f"pyvcs.cli.commands.{self.modules[cmd_name]}")
            for value in vars(module).values():
                if isinstance(value, click.Command) and value.name == cmd_name:
                    self.add_command(value)
        return super().get_command(ctx, cmd_name)


def typed_command(context: click.Context | None) -> str:
    """Return the command that was typed, as far as it is parsed: `pyvcs remote add`."""
    return "pyvcs" if context is None else str(context.meta.get(_TYPED, "pyvcs"))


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
    return git_hints.OPTIONS.get((command.rpartition(" ")[2], error.option_name), hint)
