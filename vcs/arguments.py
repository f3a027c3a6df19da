"""Check and convert arguments from other programs. Errors name the argument and what to pass."""

import os
import sys
from collections.abc import Awaitable, Collection, Iterable

from pyvcs.errors import InvalidObject, InvalidValue

type FilePath = str | bytes | os.PathLike[str] | os.PathLike[bytes]
"""A path, as the functions in `os` accept it."""

MAX_MESSAGE_LENGTH = 1_000_000
"""Characters of a new message of a commit or tag. Each log that shows it has to carry all of it."""


def check_type(name: str, value: object, *types: type) -> None:
    """Raise TypeError if a value has none of these types.

    >>> check_type("message", b"fix a typo", str)
    Traceback (most recent call last):
    TypeError: message must be str, not bytes
    """
    if not isinstance(value, types):
        wanted = " or ".join(allowed.__name__ for allowed in types).replace("NoneType", "None")
        raise TypeError(f"{name} must be {wanted}, not {type(value).__name__}")


def check_bytes(**contents: object) -> None:
    """Raise TypeError if a content is not bytes.

    >>> check_bytes(base=b"", ours="text")
    Traceback (most recent call last):
    TypeError: ours must be bytes, not str: pass text.encode()
    """
    for name, content in contents.items():
        if not isinstance(content, bytes):
            hint = ": pass text.encode()" if isinstance(content, str) else ""
            raise TypeError(f"{name} must be bytes, not {type(content).__name__}{hint}")


def check_text(text: str, what: str) -> None:
    """Raise InvalidObject if a text can't be encoded as UTF-8, because of lone surrogates."""
    if text.isascii():
        return
    try:
        text.encode()
    except UnicodeEncodeError:
        raise InvalidObject(f"{what} is not UTF-8: {text[:60]!r}") from None


def check_message(message: str) -> None:
    """Raise InvalidValue if the message for a new commit or tag is too long."""
    length = len(message.rstrip("\n"))
    if length > MAX_MESSAGE_LENGTH:
        raise InvalidValue(
            f"the message has {length:,} characters, but the limit is {MAX_MESSAGE_LENGTH:,}",
            hint="shorten it, and commit the full text as a file",
        )


def check_choice(name: str, value: object, choices: Collection[object]) -> None:
    """Raise ValueError if a value is not one of the choices.

    >>> check_choice("style", "dif", ("merge", "diff3"))
    Traceback (most recent call last):
    ValueError: style must be 'merge' or 'diff3', not 'dif'
    """
    if value not in choices:
        raise ValueError(f"{name} must be {' or '.join(map(repr, choices))}, not {value!r}")


def is_refusal(answer: object) -> bool:
    """Return whether a check has refused. Raises TypeError if it is async, and so hasn't run."""
    if isinstance(answer, Awaitable):
        raise TypeError("check can't be async, because nothing here could await it")
    return answer is False


def path_bytes(name: str, path: FilePath) -> bytes:
    """Return a path as bytes."""
    try:
        raw = os.fspath(path)
    except TypeError:
        kind = type(path).__name__
        raise TypeError(f"{name} must be str, bytes or os.PathLike, not {kind}") from None
    if isinstance(raw, bytes):
        return raw
    return raw.encode(sys.getfilesystemencoding(), "surrogateescape")


def path_str(path: bytes) -> str:
    """Return a path as text. `path_bytes` converts it back to the same bytes.

    A commit may have any bytes in a path, and on Windows, `os.fsdecode` refuses all but UTF-8.
    """
    return path.decode(sys.getfilesystemencoding(), "surrogateescape")


def check_several[Item](name: str, values: Iterable[Item], *types: type) -> list[Item]:
    """Return several values as a list. Raises TypeError for a single one, as text is iterable.

    >>> check_several("paths", "soup.json", str)
    Traceback (most recent call last):
    TypeError: paths must be a list, not one value: pass ['soup.json']
    """
    if isinstance(values, (str, bytes, os.PathLike, *types)):
        raise TypeError(f"{name} must be a list, not one value: pass [{values!r}]")
    if not hasattr(values, "__iter__"):
        raise TypeError(f"{name} must be a list, not {type(values).__name__}")
    as_list = list(values)
    if types:
        for value in as_list:
            check_type(f"each of {name}", value, *types)
    return as_list
