"""Declare commands, and parse simple command lines without click.

::

    @command("cat")
    @argument("revision", completes="revisions")
    @option("--json", "as_json", is_flag=True, help="Print it as JSON.")
    def cat(session: Session, revision: str, as_json: bool) -> None:
        \"""Print a file.\"""

`Command.read` parses simple command lines: full option names, with each value in a word of its own.
For help, completion, errors and everything else, `click_commands` gives the same declarations to
click, which is slow to import.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Sequence
from typing import Any, TypedDict, TypeVar, Unpack

from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import silence
from pyvcs.objects.errors import Usage

F = TypeVar("F", bound=Callable[..., Any])


class Settings(TypedDict, total=False):
    """Settings of an option or argument: those of click, and the last three."""

    help: str
    metavar: str
    is_flag: bool
    multiple: bool
    nargs: int
    required: bool
    default: Any
    choices: Sequence[str]
    type: Callable[[str], Any]  # parses a word, or raises ValueError
    completes: str  # kinds of names, see `completion`


_DAY = 24 * 60 * 60


class Parameter:
    """One option or argument: its names, and its settings."""

    def __init__(self, names: tuple[str, ...], settings: Settings) -> None:
        self.names = names
        self.settings = settings
        self.is_option = names[0].startswith("-")
        self.is_flag = settings.get("is_flag", False)
        self.nargs = settings.get("nargs", 1)
        self.is_multiple = settings.get("multiple", False) or self.nargs == -1
        missing = () if self.is_multiple else False if self.is_flag else None
        self.default = settings.get("default", missing)
        is_optional = self.is_option or self.is_multiple or "default" in settings
        self.is_required = settings.get("required", not is_optional)
        plain = [name for name in names if not name.startswith("-")]
        long = [name for name in names if name.startswith("--")]
        self.key = (plain or long or names)[0].partition("/")[0].lstrip("-").replace("-", "_")

    def value(self, words: Sequence[str]) -> Any:
        """Parse these words. Raises ValueError if a value is not allowed."""
        choices = self.settings.get("choices", words)
        if not all(word in choices for word in words):
            raise ValueError(f"{words} must be among {choices}")
        values = tuple(map(self.settings.get("type", str), words))
        return values if self.nargs != 1 else values[0]


class Command:
    """A command: a function, and its parameters by name. The session is its first argument.

    `name` is what people type: `log`, `token add`. With `with_paths`, the function also gets the
    words after `--` as `after` (None without `--`). With `forwards_options`, all words belong to
    another program, also its options. Without one of its `subcommands`, a command with parameters
    runs itself (`pyvcs remote` lists them), and others print their help.
    """

    def __init__(
        self,
        name: str,
        function: Callable[..., Any],
        subcommands: Sequence[Command],
        *,
        with_paths: bool = False,
        forwards_options: bool = False,
        is_hidden: bool = False,
    ) -> None:
        self.name = name
        self.function = function
        self.subcommands = {each.name.rpartition(" ")[2]: each for each in subcommands}
        self.with_paths = with_paths
        self.forwards_options = forwards_options
        self.is_hidden = is_hidden
        self.parameters: list[Parameter] = function.__dict__.pop("parameters", [])[::-1]

    @property
    def is_runnable(self) -> bool:
        """Whether the command does anything without a subcommand."""
        return bool(self.parameters) or not self.subcommands

    @property
    def summary(self) -> str:
        """The first line of the help, without its full stop."""
        return (self.function.__doc__ or "").partition("\n")[0].rstrip(".")

    def split(self, words: Sequence[str]) -> tuple[list[str], list[str] | None]:
        """Return the words before `--`, with `-5` as `-n 5`, and the paths after it."""
        before, after = list(words), None
        if self.with_paths and "--" in before:
            at = before.index("--")
            before, after = before[:at], before[at + 1 :]
        if any("-n" in parameter.names for parameter in self.parameters):
            takes_value = {n for each in self.parameters if not each.is_flag for n in each.names}
            pairs = zip(["", *before], before, strict=False)
            spelt = [
                ["-n", word[1:]] if _is_count(word) and last not in takes_value else [word]
                for last, word in pairs
            ]
            before = [word for words in spelt for word in words]
        return before, after

    def read(self, words: Sequence[str]) -> dict[str, Any] | None:
        """Return the parameters by name, or None if click must parse the words."""
        before, after = self.split(words)
        try:
            typed = self._read(before)
        except (LookupError, ValueError):
            return None
        return {**typed, "after": after} if self.with_paths else typed

    def _read(self, words: list[str]) -> dict[str, Any]:
        """Parse simple options and arguments. Raises LookupError or ValueError for all others."""
        found: dict[str, Any] = {each.key: each.default for each in self.parameters}
        names = {name: each for each in self.parameters for name in each.names}
        options = {name: each for name, each in names.items() if name[0] == "-" and "/" not in name}
        rest: list[str] = []
        waiting = words[::-1]
        while waiting:
            word = waiting.pop()
            if word[:1] != "-" or word == "-":
                rest.append(word)
                continue
            option = options[word]
            value = option.is_flag or option.value([waiting.pop() for _ in range(option.nargs)])
            found[option.key] = (*found[option.key], value) if option.is_multiple else value
        arguments = [each for each in self.parameters if not each.is_option]
        for number, argument in enumerate(arguments, 1):
            others = len(arguments) - number  # each of them needs at least one word
            count = max(len(rest) - others, 0) if argument.is_multiple else 1
            if taken := rest[:count]:
                found[argument.key] = argument.value(taken)
            rest = rest[count:]
        if rest or any(each.is_required and not found[each.key] for each in self.parameters):
            raise LookupError("too many words, or too few")
        return found

    def run(self, typed: dict[str, Any], folder: str) -> object:
        """Run the command in a folder with these parameters, and return what it returns."""
        session = Session(folder)
        silence(typed.pop("quiet", False))
        try:
            return self.function(session, **typed)
        except Usage as error:
            error.hint = error.hint or f"`pyvcs {self.name} --help` explains the command"
            raise
        finally:
            silence(False)
            session.keep_in_step()
            session.close()


def command(
    name: str, subcommands: Sequence[Command] = (), **flags: bool
) -> Callable[[Callable[..., Any]], Command]:
    """Declare a function as a command, with the flags of `Command`.

    The decorators below declare its options and arguments.
    """
    return lambda function: Command(name, function, subcommands, **flags)


def option(*names: str, **settings: Unpack[Settings]) -> Callable[[F], F]:
    """Declare an option: its spellings, optionally the name of the parameter, and its settings."""
    return _parameter(Parameter(names, settings))


def quiet_option(function: F) -> F:
    """Add `--quiet`. `Command.run` handles it, so the function has no parameter for it."""
    return option("-q", "--quiet", is_flag=True, help="Print only warnings and errors.")(function)


def argument(name: str, **settings: Unpack[Settings]) -> Callable[[F], F]:
    """Declare an argument."""
    return _parameter(Parameter((name,), settings))


def _parameter(parameter: Parameter) -> Callable[[F], F]:
    def note(function: F) -> F:
        function.__dict__.setdefault("parameters", []).append(parameter)
        return function

    return note


def number(minimum: int, maximum: int = sys.maxsize) -> Callable[[str], int]:
    """Return a function that parses whole numbers between two limits."""

    def parse(word: str) -> int:
        if word.isdecimal() and word.isascii():
            found = int(word) if len(word) < len(str(sys.maxsize)) else sys.maxsize
            if minimum <= found <= maximum:
                return found
        limits = f"from {minimum}" + (f" to {maximum}" if maximum < sys.maxsize else "")
        raise ValueError(f"{word!r} is not a whole number {limits}")

    parse.__name__ = "n"  # the help says `--days N`
    return parse


def seconds(word: str) -> float:
    """Parse a duration of up to a day, in seconds."""
    try:
        found = float(word)
    except ValueError:
        found = 0
    if 0 < found <= _DAY:
        return found
    raise ValueError(f"{word!r} is not a number of seconds up to a day")


def _is_count(word: str) -> bool:
    return word[:1] == "-" and word[1:].isdecimal() and word.isascii()
