"""Types of values, options and forms of arguments that several commands share."""

import sys
from collections.abc import Callable
from itertools import pairwise
from typing import Any

import click

from pyvcs.cli.output import silence

_DAY = 24 * 60 * 60


class CommandWithCount(click.Command):
    """A command that reads `-5` as `-n 5`, as git does, if it has this option."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the words of the command line."""
        takes_value: set[str] = set()
        for parameter in self.params:
            if isinstance(parameter, click.Option) and not parameter.is_flag:
                takes_value.update(parameter.opts)
        words: list[str] = []
        for previous, word in pairwise(["", *args]):
            is_value_of_option = previous in takes_value  # as in `--grep -5`
            if "-n" in takes_value and _is_count(word) and not is_value_of_option:
                words += ["-n", word.removeprefix("-")]
            else:
                words.append(word)
        return super().parse_args(ctx, words)


class CommandWithPaths(CommandWithCount):
    """A command whose function also gets the words after `--` as `after` (None without `--`)."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the words of the command line."""
        if "--" not in args:
            ctx.params["after"] = None
            return super().parse_args(ctx, args)
        separator = args.index("--")
        ctx.params["after"] = args[separator + 1 :]
        return super().parse_args(ctx, args[:separator])


quiet_option = click.option(
    "-q",
    "--quiet",
    is_flag=True,
    expose_value=False,
    callback=lambda _context, _option, is_quiet: silence(is_quiet),
    help="Print only warnings and errors.",
)


def git_defaults[F: Callable[..., Any]](*names: str) -> Callable[[F], F]:
    """Accept options of git for what the command does anyway. They are not in the help.

    That must hold beside every other option of the command, unless only the layout of its output
    differs. So `reset --mixed` is not one of them: `--hard` would discard what it asks to keep.
    """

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
            # Huge numbers are capped, because `int` refuses thousands of digits.
            parsed = int(word) if len(word) < len(str(sys.maxsize)) else sys.maxsize
            if minimum <= parsed <= maximum:
                return parsed
        limits = f"from {minimum}" + (f" to {maximum}" if maximum < sys.maxsize else "")
        raise click.BadParameter(f"{word!r} is not a whole number {limits}")

    parse.__name__ = "n"  # the help says `--days N`
    return parse


def seconds(word: str | float) -> float:
    """Parse a duration of up to a day, in seconds."""
    try:
        duration = float(word)
    except ValueError:
        duration = 0
    if 0 < duration <= _DAY:
        return duration
    raise click.BadParameter(f"{word!r} is not a number of seconds up to a day")


def _is_count(word: str) -> bool:
    return word[:1] == "-" and word[1:].isdecimal() and word.isascii()


def unrelated_option[F: Callable[..., Any]](verb: str) -> Callable[[F], F]:
    """Return the option `allow_unrelated`, whose help begins with a verb."""
    return click.option(
        "--allow-unrelated-histories",
        "allow_unrelated",
        is_flag=True,
        help=f"{verb} even if there is no common commit.",
    )


remote_argument = click.argument("remote_name", required=False, metavar="[REMOTE]")
"""The name of a remote, or its address."""


spelling_option = click.option(
    "--spelling", is_flag=True, help="Only undo what a spreadsheet has respelled in tables."
)
pointers_option = click.option(
    "--pointer",
    "pointers",
    metavar="P",
    multiple=True,
    help="Only the values at P, like /version or '/*/price'; repeatable.",
)
