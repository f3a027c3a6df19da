"""Show paths to people, on one line as git does."""

import os
import posixpath
from collections.abc import Iterable, Sequence

from pyvcs.paths.tree_paths import file_argument, has_wildcards, shell_word

_LETTERS = {7: "a", 8: "b", 9: "t", 10: "n", 11: "v", 12: "f", 13: "r", 34: '"', 92: "\\"}


def quoted_path(path: bytes, *, ascii_only: bool = False) -> str:
    r"""Return a path; if it has special characters, in quotes and with C escapes.

    >>> print(quoted_path("käse/soup".encode()), quoted_path(b"a\tb\xff"))
    käse/soup "a\tb\377"
    """
    text = path.decode("utf-8", "surrogateescape")
    if text.isascii() and text.isprintable() and '"' not in text and "\\" not in text:
        return text
    shown = "".join([_escaped(character, ascii_only=ascii_only) for character in text])
    return text if shown == text else f'"{shown}"'


def _escaped(character: str, *, ascii_only: bool) -> str:
    is_shown = character.isprintable() and (character.isascii() or not ascii_only)
    if is_shown and character not in '"\\':
        return character
    encoded = character.encode("utf-8", "surrogateescape")
    return "".join([f"\\{_LETTERS.get(byte) or f'{byte:03o}'}" for byte in encoded])


_current_folder: bytes | None = None
"""Where the command runs, relative to the top of the working tree; None at the top."""


def show_paths_from(folder: str, root: bytes | None) -> None:
    """Set the folder that a command runs in, and the root of the working tree."""
    global _current_folder  # one for the process, like the current folder
    here = os.path.abspath(os.fsencode(folder))
    is_top = root is None or root == here
    _current_folder = None if is_top else os.path.relpath(here, root).replace(os.sep.encode(), b"/")


def from_here(path: bytes) -> bytes:
    """Return a path of the working tree as people type it: relative to the current folder."""
    if _current_folder is None:
        return path
    return posixpath.relpath(b"/" + path, b"/" + _current_folder)


def path_text(path: bytes) -> str:
    """Return a path for people: relative to the current folder, and quoted if necessary."""
    return quoted_path(from_here(path))


def path_argument(path: bytes) -> str:
    """Return a path as you would type it after a command in the current folder."""
    return file_argument(os.fsdecode(from_here(path)))


def git_argument(path: bytes) -> str:
    """Return a path as you would type it after a command of git, which must match no other file.

    >>> print(git_argument(b"report[1].json"), git_argument(b"report1.json"))
    ':(literal)report[1].json' report1.json
    """
    name = from_here(path)
    if has_wildcards(name) or b"\\" in name:
        return shell_word(f":(literal){os.fsdecode(name)}")
    return path_argument(path)


def in_quotes(path: bytes) -> str:
    """Return a path for a sentence, such as `'menu.json' already exists`."""
    text = path_text(path)
    return text if text.startswith('"') else f"'{text}'"


def some_of(names: Sequence[str], limit: int = 5) -> str:
    """Return the first few names on one line: `a, b and 3 more`."""
    more = f" and {len(names) - limit} more" if len(names) > limit else ""
    return ", ".join(names[:limit]) + more


def some_paths(paths: Iterable[bytes], limit: int = 5) -> str:
    """Return the first few paths on one line."""
    return some_of([path_text(path) for path in paths], limit)


def some_in_quotes(paths: Iterable[bytes], limit: int = 5) -> str:
    """Return the first few paths for a sentence: `'a', 'b' and 3 more`."""
    return some_of([in_quotes(path) for path in paths], limit)


def printable(text: str) -> str:
    """Return a text that somebody else wrote, with its control characters escaped."""
    return "".join(letter if letter.isprintable() else repr(letter)[1:-1] for letter in text)


def key_text(key: Sequence[str]) -> str:
    """Return the fields of an identity for a sentence: `'town' with 'year'`."""
    return " with ".join(map(repr, key))
