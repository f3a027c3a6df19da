"""The commands as click commands, for help, completion, errors and unusual command lines."""

from __future__ import annotations

import inspect
import os
import shlex
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import TYPE_CHECKING, Any

import click
from click.shell_completion import CompletionItem

import pyvcs
from pyvcs.cli import exit_codes
from pyvcs.cli.command_list import COMMANDS, OPTIONS, load, overview
from pyvcs.cli.parser import git_hints, usage_errors
from pyvcs.cli.parser.command import Command
from pyvcs.cli.parser.completion import complete
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import write
from pyvcs.objects.errors import Usage

if TYPE_CHECKING:
    from pyvcs.cli.parser.command import Parameter


class ClickCommand(click.Command):
    """A click command for a `Command`. It removes the paths after `--` before click parses."""

    declared: Command

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the words of the command line."""
        before, after = self.declared.split(args)
        if self.declared.with_paths:
            ctx.params["after"] = after
        try:
            return super().parse_args(ctx, before)
        except click.UsageError as error:
            error.ctx = error.ctx or ctx  # for the hint
            raise


class ValueType(click.ParamType):  # type: ignore[type-arg] # generic since click 8.4
    """A click type for values that one of our functions parses."""

    def __init__(self, parse: Callable[[str], Any]) -> None:
        self.name = parse.__name__
        self.parse = parse

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Return the parsed value, or raise a usage error."""
        try:
            return self.parse(str(value))
        except ValueError as error:
            self.fail(str(error), param, ctx)


class Subcommands(click.Group):
    """A click group whose error for an unknown subcommand has our hint."""

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Return the typed subcommand."""
        if args[0] not in self.commands and not ctx.resilient_parsing:
            raise usage_errors.unknown_command(args[0], self.commands, group=self.name or "")
        return super().resolve_command(ctx, args)


def for_click(command: Command) -> click.Command:
    """Return a click command for a `Command` and its subcommands."""
    name = command.name.rpartition(" ")[2]
    settings: dict[str, Any] = {
        "callback": partial(_run, command),
        "params": [*map(_parameter, command.parameters), *_defaults_of_git(command.name)],
        "help": inspect.getdoc(command.function),
        "short_help": command.summary,
        "hidden": command.is_hidden,
    }
    if command.subcommands:
        parts = {each: for_click(part) for each, part in command.subcommands.items()}
        return Subcommands(name, parts, invoke_without_command=command.is_runnable, **settings)
    made = ClickCommand(name, **settings)
    made.declared = command
    made.ignore_unknown_options = command.forwards_options
    made.allow_interspersed_args = not command.forwards_options
    return made


def _run(command: Command, **typed: Any) -> object:
    context = click.get_current_context()
    if context.invoked_subcommand is not None:
        return None
    return command.run(typed, context.find_root().params["folder"])


def _defaults_of_git(name: str) -> Iterator[click.Option]:
    for option in git_hints.DEFAULTS.get(name, "").split():
        yield click.Option([option], is_flag=True, hidden=True, expose_value=False)


def _parameter(parameter: Parameter) -> click.Parameter:
    settings: dict[str, Any] = dict(parameter.settings)
    if parameter.is_option and settings.get("default"):
        settings["show_default"] = True
    if choices := settings.pop("choices", None):
        settings["type"] = click.Choice(choices)
    elif parse := settings.pop("type", None):
        settings["type"] = ValueType(parse)
    if completes := settings.pop("completes", None):
        settings["shell_complete"] = partial(complete, completes)
    build = click.Option if parameter.is_option else click.Argument
    return build(parameter.names, **settings)


class AllCommands(click.Group):
    """The command `pyvcs` itself. Imports its commands only when needed."""

    def list_commands(self, _ctx: click.Context) -> list[str]:
        """Return the sorted names."""
        return sorted(COMMANDS)

    def get_command(self, _ctx: click.Context, cmd_name: str) -> click.Command | None:
        """Return a command by its name, or None."""
        return for_click(load(cmd_name)) if cmd_name in COMMANDS else None

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Return the typed command, found by its name or by an alias from the settings."""
        if args[0] not in COMMANDS and not ctx.resilient_parsing:
            words = _alias(ctx.params["folder"], args[0])
            if not words or words[0] not in COMMANDS:
                raise usage_errors.unknown_command((words or args)[0])
            args = [*words, *args[1:]]
        return super().resolve_command(ctx, args)

    def get_help(self, _ctx: click.Context) -> str:
        """Return the list of all commands."""
        return overview()

    def shell_complete(self, ctx: click.Context, incomplete: str) -> list[CompletionItem[str]]:
        """Return the commands and options that start with the typed letters."""
        found = [(name, line) for name, line in COMMANDS.items() if name.startswith(incomplete)]
        options = click.Command.shell_complete(self, ctx, incomplete)
        return [*(CompletionItem(name, help=line) for name, line in sorted(found)), *options]


def _alias(folder: str, name: str) -> list[str]:
    """Return the words of an alias in the settings, or []."""
    try:
        return shlex.split(str(Session(folder).setting(f"alias.{name}") or ""))
    except (Usage, ValueError):
        return []


def _check_folder(_ctx: click.Context, _param: click.Parameter, folder: str) -> str:
    from pyvcs.storage.location import is_bucket

    if not os.path.isdir(folder) and not is_bucket(folder):
        raise click.BadParameter(f"{folder!r} is not a folder", param_hint="-C")
    return folder


PYVCS = AllCommands(
    "pyvcs",
    params=[
        click.Option(
            ["-C", "folder"],
            metavar="DIR",
            default=".",
            callback=_check_folder,
            help=OPTIONS["-C DIR"],
        )
    ],
    context_settings={"help_option_names": ["-h", "--help"]},
)
click.version_option(pyvcs.__version__, message="pyvcs %(version)s")(PYVCS)


def run_with_click(words: Sequence[str]) -> object:
    """Run a command line; return the command's result. Converts errors of click to Usage."""
    try:
        with PYVCS.make_context("pyvcs", list(words)) as context:
            return PYVCS.invoke(context)
    except click.exceptions.Exit as error:
        return error.exit_code
    except click.ClickException as error:
        if isinstance(error, getattr(click.exceptions, "NoArgsIsHelpError", ())):  # of click 8.2
            write(error.format_message())
            return exit_codes.USAGE
        raise usage_errors.explain(error) from None
