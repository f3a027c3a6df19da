"""Write `cli.md`, the page with all commands, from their definitions: `make docs`.

It doesn't use wrapped help texts, so that the page doesn't depend on the width of the terminal or
the version of click.
"""

import inspect
import re
import sys
import textwrap
from collections.abc import Iterator
from pathlib import Path

import click

from pyvcs.cli.command_list import COMMANDS, SECTIONS
from pyvcs.cli.commands.help import topic_text
from pyvcs.cli.root import root

PAGE = Path(__file__).parent / "reference/cli.md"

HEAD = """\
# All commands

<!-- Written by `make docs` from the help of the commands. Change that, not this page. -->

This is the output of `pyvcs COMMAND --help` on one page. `pyvcs -C DIR COMMAND` runs a command as
if started in DIR. [Output for scripts](scripting.md) lists the exit codes and the fields of
`--json`. The page ends with a list of [all settings](#all-settings).
"""

TEXT_OR_CODE = re.compile(r"(`[^`]*`)")


def every_command() -> dict[str, click.Command]:
    """Return all visible commands by the name that people type: `commit`, `stash pop`."""
    context = click.Context(root, info_name="pyvcs")
    found: dict[str, click.Command] = {}
    for name in COMMANDS:
        command = root.get_command(context, name)
        assert command is not None
        found[name] = command
        if isinstance(command, click.Group):
            names = [*getattr(command, "modules", ()), *command.commands]
            below = {f"{name} {sub}": command.get_command(context, sub) for sub in names}
            found |= {path: part for path, part in below.items() if part and not part.hidden}
    return found


def page() -> str:
    """Return the complete page as Markdown."""
    return "\n".join([HEAD, *_contents(), *_blocks(), *_settings()])


def examples(command: click.Command) -> list[str]:
    """Return the lines of the example in the help of a command."""
    _, _, example = _help(command).partition("Example:\n")
    return [line.strip() for line in example.splitlines() if line.strip()]


def _contents() -> Iterator[str]:
    for title, names in SECTIONS.items():
        links = ", ".join(f"[{name}](#pyvcs-{name})" for name in names)
        yield f"- [{title}](#{title.lower().replace(' ', '-')}): {links}"
    yield ""


def _blocks() -> Iterator[str]:
    commands = every_command()
    for title, names in SECTIONS.items():
        yield f"## {title}\n"
        for name in names:
            for path, command in commands.items():
                if path.split()[0] == name:
                    yield from _command(path, command)


def _settings() -> Iterator[str]:
    yield "## All settings\n"
    yield "This is the output of `pyvcs help config`.\n"
    yield f"```text\n{topic_text('config')}\n```\n"


def _command(path: str, command: click.Command) -> Iterator[str]:
    """Yield the blocks that describe one command. Each ends with an empty line."""
    yield f"{'####' if ' ' in path else '###'} pyvcs {path}\n"
    yield f"```text\n{_usage(path, command)}\n```\n"
    for paragraph in _help(command).partition("Example:\n")[0].split("\n\n"):
        sentence, _, settings = paragraph.partition(":\n  ")
        if settings:
            yield f"{_prose(sentence)}:\n\n```text\n{textwrap.dedent('  ' + settings)}\n```\n"
        elif paragraph.strip():
            yield _prose(paragraph) + "\n"
    options = [
        part for part in command.params if isinstance(part, click.Option) and not part.hidden
    ]
    if options:
        yield "\n".join(map(_option, options)) + "\n"
    if examples(command):
        yield "```sh\n" + "\n".join(examples(command)) + "\n```\n"


def _usage(path: str, command: click.Command) -> str:
    arguments = [part for part in command.params if isinstance(part, click.Argument)]
    words = ["pyvcs", *path.split(), "[OPTIONS]", *map(_argument, arguments)]
    if isinstance(command, click.Group):
        words[-1:] = ["[COMMAND]" if command.invoke_without_command else "COMMAND", "..."]
    return " ".join(words)


def _argument(argument: click.Argument) -> str:
    """Return `NAME`, `[NAME]` or `NAME...`, because click's own format differs between versions."""
    if argument.metavar is not None:
        return argument.metavar
    kind = argument.type
    choices = "|".join(map(str, kind.choices)) if isinstance(kind, click.Choice) else ""
    word = choices or (argument.name or "").upper()
    left, right = ("{}" if choices else ("", "")) if argument.required else "[]"
    word = f"{left}{word}{right}"
    return word if argument.nargs == 1 else f"{word}..."


def _option(option: click.Option) -> str:
    """Return a list item for an option: its spellings, its value, and its help."""
    names = [*option.opts, *option.secondary_opts]
    value = "" if option.is_flag or option.count else f" {_value(option)}"
    spellings = ", ".join(f"`{name}`" for name in names[:-1])
    last = f"`{names[-1]}{value}`"
    facts = ["required"] if option.required else []
    if option.show_default and option.default is not None:
        facts.append(f"default: {option.default}")
    extra = f" ({', '.join(facts)})" if facts else ""
    return f"- {spellings}{', ' if spellings else ''}{last}: {_prose(option.help or '')}{extra}"


def _value(option: click.Option) -> str:
    if option.metavar:
        return option.metavar
    if isinstance(option.type, click.Choice):
        return f"[{'|'.join(map(str, option.type.choices))}]"
    word = option.name or "" if option.type is click.STRING else option.type.name
    return word.upper().replace("_", "-")


def _help(command: click.Command) -> str:
    return inspect.cleandoc(command.help or "").replace("\b\n", "")


def _prose(text: str) -> str:
    """Return a paragraph of help as Markdown. Only code spans are formatted."""
    parts = TEXT_OR_CODE.split(" ".join(text.split()))
    parts[::2] = [re.sub(r"([*<\[])", r"\\\1", part) for part in parts[::2]]
    return "".join(parts)


if __name__ == "__main__":
    PAGE.write_text(page(), encoding="utf-8")
    sys.stdout.write(f"wrote {PAGE.name}\n")
