"""Groups of commands, which load a command only when it is typed."""

from collections.abc import Mapping
from importlib import import_module
from typing import Any

import click

lazy from pyvcs.cli.parser.usage_errors import unknown_command

_TYPED = "pyvcs.typed"
"""The key in `Context.meta` for the command that was typed, such as `pyvcs remote add`."""

ALIASES = {"reflog": "op log", "remote rm": "remove"}
"""Commands of git, and the words that replace their last one. The user's aliases come first."""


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
        group = ctx.info_name if ctx.parent else None
        if alias := ALIASES.get(f"{group} {args[0]}" if group else args[0]):
            args = [*alias.split(), *args[1:]]
        if args[0] not in known and not ctx.resilient_parsing:
            raise unknown_command(args[0], known, group=group)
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
