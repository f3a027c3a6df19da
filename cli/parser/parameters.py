"""Types of values, options and forms of arguments that several commands share."""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import Any, TypeVar

import click

from pyvcs.cli.terminal.output import silence

F = TypeVar("F", bound=Callable[..., Any])

_DAY = 24 * 60 * 60


class CommandWithCount(click.Command):
    """A command that reads `-5` as `-n 5`, as git does, if it has this option."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the words of the command line."""
        options = [each for each in self.params if isinstance(each, click.Option)]
        takes_value = {name for each in options if not each.is_flag for name in each.opts}
        words: list[str] = []
        for last, word in zip(["", *args], args, strict=False):
            is_count = "-n" in takes_value and last not in takes_value and _is_count(word)
            words += ["-n", word[1:]] if is_count else [word]
        return super().parse_args(ctx, words)


class CommandWithPaths(CommandWithCount):
    """A command whose function also gets the words after `--` as `after` (None without `--`)."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the words of the command line."""
        at = args.index("--") if "--" in args else None
        ctx.params["after"] = None if at is None else args[at + 1 :]
        return super().parse_args(ctx, args[:at])


quiet_option = click.option(
    "-q",
    "--quiet",
    is_flag=True,
    expose_value=False,
    callback=lambda _context, _option, is_quiet: silence(is_quiet),
    help="Print only warnings and errors.",
)


def git_defaults(*names: str) -> Callable[[F], F]:
    """Accept options of git for what the command does anyway. They are not in the help."""

    def decorate(function: F) -> F:
        for name in names:
            function = click.option(name, is_flag=True, hidden=True, expose_value=False)(function)
        return function

    return decorate


def number(minimum: int, maximum: int = sys.maxsize) -> Callable[[str | int], int]:
    """Return a type for whole numbers between two limits."""

    def parse(value: str | int) -> int:
        word = str(value)
        if word.isdecimal() and word.isascii():
            found = int(word) if len(word) < len(str(sys.maxsize)) else sys.maxsize
            if minimum <= found <= maximum:
                return found
        limits = f"from {minimum}" + (f" to {maximum}" if maximum < sys.maxsize else "")
        raise click.BadParameter(f"{word!r} is not a whole number {limits}")

    parse.__name__ = "n"  # the help says `--days N`
    return parse


def seconds(word: str | float) -> float:
    """Parse a duration of up to a day, in seconds."""
    try:
        found = float(word)
    except ValueError:
        found = 0
    if 0 < found <= _DAY:
        return found
    raise click.BadParameter(f"{word!r} is not a number of seconds up to a day")


def _is_count(word: str) -> bool:
    return word[:1] == "-" and word[1:].isdecimal() and word.isascii()


def unrelated_option(verb: str) -> Callable[[F], F]:
    """Return the option `allow_unrelated`, whose help begins with a verb."""
    return click.option(
        "--allow-unrelated-histories",
        "allow_unrelated",
        is_flag=True,
        help=f"{verb} even if there is no common commit.",
    )
