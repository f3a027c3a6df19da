"""Write data to stdout and messages to stderr. Only this file prints.

`write` and `write_json` print to stdout, and `info` to stderr.

If origin is a git host, people know a commit by git's id. So `write`, `info` and `prompt` look for
each `oid.short()` in their text, and replace it. This is the one exception to our rule that text
for people is never parsed: otherwise, every message would need a replica to name a commit. No other
function replaces ids, so print the user's own data with `write_data` or `info_data`. Where a
report repeats a name or an excerpt, a word that is exactly a short id is replaced, too.

Why not call `print`? Paths and commit messages come from other people, and an escape sequence
could control your terminal. So `write` and `info` escape control characters, and our own colours
use `OWN_ESCAPE` until they are written. Both functions also clear the progress bar first.
"""

import codecs
import errno
import json
import os
import sys
from collections.abc import Callable, Iterable
from contextlib import suppress
from io import TextIOWrapper
from typing import Any

lazy from pyvcs.merge.json.write_json import JsonStyle, dump_json

OWN_ESCAPE = "\ud800"
"""The escape character in our own colour codes, until they are written.

Text from others can't contain it, because UTF-8 has no bytes for it.
"""

_CONTROLS = {
    ord(OWN_ESCAPE): "\x1b",
    **{code: f"\\x{code:02x}" for code in (*range(9), *range(11, 32))},
    **{code: f"\\x{code:02x}" for code in range(127, 160)},
    **{code: f"\\u{code:04x}" for code in (*range(0x202A, 0x202F), *range(0x2066, 0x206A))},
    # Python decodes a byte that isn't UTF-8 as U+DC00 plus its value, and prints it as that byte.
    **{0xDC00 + code: f"\\x{code:02x}" for code in range(128, 160)},
}
"""Control characters, except tab and newline, and characters that reverse the text."""

_before_text: list[Callable[[], None]] = []


def before_text(callback: Callable[[], None]) -> None:
    """Call a function once, before the next output, for example to clear a progress bar."""
    _before_text.append(callback)


def clean(text: str) -> str:
    r"""Escape control characters, because names and messages could change the terminal.

    >>> clean("harbour \x1b]0;title\a")
    'harbour \\x1b]0;title\\x07'
    """
    return text if text.isprintable() else text.translate(_CONTROLS)


_is_quiet = False


def silence(is_quiet: bool) -> None:
    """Stop printing data, or start again. Messages to stderr are always printed."""
    global _is_quiet  # one for the process, like the streams
    _is_quiet = is_quiet


def is_silenced() -> bool:
    """Return whether the command was given `--quiet`."""
    return _is_quiet


_translate_ids: Callable[[str], str] | None = None


def set_id_translator(translate: Callable[[str], str] | None) -> None:
    """Set the function that replaces the ids in text for people. With None, they stay."""
    global _translate_ids  # one for the process, like the streams
    _translate_ids = translate


def with_shown_ids(text: str) -> str:
    """Return a text with the ids that `log` shows. Use it for our own part of a line of data."""
    return text if _translate_ids is None else _translate_ids(text)


def write(text: str = "") -> None:
    """Print a line for people; control characters are escaped."""
    if not _is_quiet:
        write_data(with_shown_ids(text))


def write_data(text: str) -> None:
    """Print like `write`, but replace no ids: for contents, values, names, and for scripts."""
    if _is_quiet:
        return
    _run_before_text()
    sys.stdout.write(clean(text) + "\n")


def write_warning(text: str) -> None:
    """Print a line of data that `--quiet` sends to stderr instead of hiding it."""
    (info if _is_quiet else write)(text)


def write_bytes(pieces: Iterable[bytes]) -> None:
    """Print content without adding a newline. Only on a terminal are control characters escaped."""
    _run_before_text()
    if sys.stdout.isatty():
        for text in codecs.iterdecode(pieces, "utf-8", "surrogateescape"):
            sys.stdout.write(clean(text.replace("\r\n", "\n")))
        return
    sys.stdout.flush()  # so that earlier text comes first
    sys.stdout.buffer.writelines(pieces)


def prepare() -> None:
    """Let stdout and stderr print every path, also if it is not UTF-8."""
    if None in (sys.stdin, sys.stdout, sys.stderr):
        _open_what_is_closed()
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, TextIOWrapper):
            # Only the byte buffer keeps its data if a flush fails, so all text goes there at once.
            stream.reconfigure(
                encoding="utf-8", errors="surrogateescape", newline="\n", write_through=True
            )


def _open_what_is_closed() -> None:
    """Redirect streams that the caller closed (`>&-`) to the null device.

    Otherwise the next opened file gets the number of the stream, and programs that we run use it.
    """
    for name, mode in (("stdin", "r"), ("stdout", "w"), ("stderr", "w")):
        if getattr(sys, name) is None:
            descriptor = os.open(os.devnull, os.O_RDWR)  # gets the lowest free number
            os.set_inheritable(descriptor, True)
            setattr(sys, name, open(descriptor, mode))  # noqa: SIM115 - as long as we run


def flush() -> None:
    """Write out all buffers. Raises BrokenPipeError if the reader is gone."""
    sys.stdout.flush()
    sys.stdout.buffer.flush()


def is_broken_pipe(error: OSError) -> bool:
    """Return whether an error means that the reader of our output is gone."""
    is_so_on_windows = error.errno == errno.EINVAL and error.filename in (None, "/dev/stdout")
    return isinstance(error, BrokenPipeError) or (os.name == "nt" and is_so_on_windows)


def discard_unwritten() -> None:
    """Drop output that can't be written. Python would try again at exit, and then exit with 120."""
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except OSError:
            os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())


def write_pieces(pieces: Iterable[str | bytes]) -> None:
    """Print text and bytes unchanged, except for our own colour codes in text."""
    for piece in pieces:
        text = piece if isinstance(piece, str) else piece.decode("utf-8", "surrogateescape")
        _run_before_text()
        sys.stdout.write(text.replace(OWN_ESCAPE, "\x1b"))


def write_json(value: Any, *, line: bool = False) -> None:
    """Print a value as JSON: indented, or on one line."""
    write_data(json.dumps(value, indent=None if line else 2, ensure_ascii=True))


def write_exact_json(value: Any, *, line: bool = False) -> None:
    """Print a value that contains parts of documents. Their numbers keep their spelling."""
    indented = JsonStyle(indent="  ", item_separator=",", ascii_only=True)
    style = JsonStyle(ascii_only=True) if line else indented
    write_data(dump_json(value, style).decode())


def info(text: str) -> None:
    """Print a line for people, to stderr. A stderr that can't be written changes no result."""
    info_data(with_shown_ids(text))


def info_data(text: str) -> None:
    """Print like `info`, but replace no ids."""
    _before_stderr()
    with suppress(OSError):
        sys.stderr.write(clean(text) + "\n")
        sys.stderr.flush()


def write_notes(texts: Iterable[str]) -> None:
    """Print what a command skipped, or what else people should know, to stderr."""
    for text in texts:
        info(f"note: {text}")


def prompt(question: str) -> str:
    """Ask a question on the terminal. Returns the answer, or "" at the end of input."""
    question = with_shown_ids(question)
    _before_stderr()
    sys.stderr.write(clean(question))
    sys.stderr.flush()
    return sys.stdin.readline().strip()


def _before_stderr() -> None:
    """Write out earlier data, so that it comes first if both streams go to one pipe."""
    _run_before_text()
    with suppress(OSError):  # The flush at the end of the command reports it.
        sys.stdout.flush()


def _run_before_text() -> None:
    while _before_text:
        _before_text.pop()()
