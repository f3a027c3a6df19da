"""`pyvcs help`."""

from __future__ import annotations

from importlib.resources import files

from pyvcs.cli.command_list import COMMANDS, TOPICS, overview
from pyvcs.cli.parser import git_hints
from pyvcs.cli.parser.command import argument, command
from pyvcs.cli.parser.usage_errors import unknown_command
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import write
from pyvcs.storage.config import KNOWN_KEYS


@command("help")
@argument("words", nargs=-1, metavar="[COMMAND|TOPIC]", completes="help")
def help(_session: Session, words: tuple[str, ...]) -> object:  # noqa: A001 - as it is typed
    """Explain a command, a topic, or a git command.

    \b
    Example:
      pyvcs help revisions
    """
    text = topic_text(" ".join(words)) if words else overview()
    if text is not None:
        write(text)
        return None
    from pyvcs.cli.parser.click_commands import run_with_click

    if words[0] not in COMMANDS:
        raise unknown_command(words[0], [*COMMANDS, *TOPICS])
    return run_with_click([*words, "--help"])


def topic_text(name: str) -> str | None:
    """Return the text of a topic, or the hint for a git command, or None if neither exists.

    `sync` and `config` are also commands, so their topics end with how to list the options.
    """
    if name in TOPICS:
        text = (files("pyvcs.cli") / "topics" / f"{name}.txt").read_text(encoding="utf-8")
        return text.replace("{settings}", _settings()).rstrip("\n") + _options(name)
    hints = git_hints.COMMANDS
    return f"git {name}: {hints[name]}." if name in hints else None


def _options(name: str) -> str:
    return f"\n\nThe options of the command: pyvcs {name} --help" if name in COMMANDS else ""


def _settings() -> str:
    return "\n".join(f"  {key:<20} {meaning}" for key, meaning in KNOWN_KEYS.items())
