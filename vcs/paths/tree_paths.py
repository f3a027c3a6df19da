"""Paths in a tree: bytes, with `/` between names. b"" is the root.

The last functions quote names for messages, and for the commands that hints suggest.
"""

import shlex
from collections.abc import Collection, Iterable, Iterator
from itertools import accumulate


def base_name(path: bytes) -> bytes:
    """Return the last name of a path.

    >>> base_name(b"a/b/c")
    b'c'
    """
    return path.rpartition(b"/")[2]


def folder_of(path: bytes) -> bytes:
    """Return the folder of a path; b"" is the root.

    >>> folder_of(b"a/b/c"), folder_of(b"a")
    (b'a/b', b'')
    """
    return path.rpartition(b"/")[0]


def folders_above(path: bytes) -> Iterator[bytes]:
    """Yield the folders above a path, the nearest first and the root last.

    >>> list(folders_above(b"a/b/c"))
    [b'a/b', b'a', b'']
    """
    while path:
        path = folder_of(path)
        yield path


def join(directory: bytes, name: bytes) -> bytes:
    """Return the path of a name in a directory; b"" is the whole tree."""
    return directory + b"/" + name if directory else name


def path_prefixes(path: bytes) -> list[bytes]:
    """Return the folders above a path from the top, and the path itself.

    >>> path_prefixes(b"a/b/c")
    [b'a', b'a/b', b'a/b/c']
    """
    return list(accumulate(path.split(b"/"), join)) if path else []


def in_the_way_of(files: Collection[bytes], paths: Iterable[bytes]) -> set[bytes]:
    """Return those of `paths` that can't exist beside `files`, as one is a folder of the other.

    >>> sorted(in_the_way_of({b"a/b"}, [b"a", b"a/b", b"a/b/c", b"a/d"]))
    [b'a', b'a/b/c']
    """
    folders = {folder for file in files for folder in folders_above(file)}
    return {
        path
        for path in paths
        if path in folders or any(folder in files for folder in folders_above(path))
    }


def is_within(path: bytes, folder: bytes) -> bool:
    """Return whether `path` is `folder` or below it; b"" is the whole tree.

    >>> is_within(b"a/b", b"a"), is_within(b"a", b"a"), is_within(b"ab", b"a")
    (True, True, False)
    """
    return not folder or path == folder or path.startswith(folder + b"/")


def is_selected(path: bytes, paths: Collection[bytes]) -> bool:
    """Return whether `path` is at or below one of `paths`. An empty collection selects all.

    A shell's `*` can name thousands of paths, so pass a set if you ask about many files.
    """
    return not paths or path in paths or any(folder in paths for folder in folders_above(path))


def with_folders(files: Iterable[bytes]) -> set[bytes]:
    """Return all paths that select one of `files`: these themselves, and the folders above them."""
    return {path for file in files for path in (file, *folders_above(file))}


def has_wildcards(path: bytes) -> bool:
    """Return whether a path may be meant as a pattern, such as `*.csv`."""
    return b"*" in path or b"?" in path or b"[" in path


def display(path: bytes) -> str:
    """Return a path or name for messages: UTF-8 in quotes on one line, with other bytes escaped."""
    text = path.decode("utf-8", "backslashreplace").replace("\n", "\\n")
    return f"'{text}'"


def shell_word(text: str) -> str:
    r"""Return a text as one word for a POSIX shell, so that the command in a hint works as printed.

    Characters that a terminal can't show become escapes in `$'...'`, which bash and zsh read.

    >>> print(shell_word("menu.json"), shell_word("$5 menu"), shell_word("a\nb"))
    menu.json '$5 menu' $'a\012b'
    """
    if text.isprintable():
        return shlex.quote(text)
    return f"$'{''.join(map(_escaped, text))}'"


def _escaped(character: str) -> str:
    if character.isprintable() and character not in "'\\":
        return character
    return "".join(f"\\{byte:03o}" for byte in character.encode("utf-8", "surrogateescape"))


def file_argument(name: str) -> str:
    """Return the name of a file or folder as an argument that no command takes for an option.

    A colon at the start would look like one of git's special patterns.

    >>> print(file_argument("-n"), file_argument("my notes"))
    ./-n 'my notes'
    """
    return shell_word(f"./{name}" if name.startswith(("-", ":")) else name)
