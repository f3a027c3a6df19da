"""Trees: the entries of a folder, sorted by name."""

import re
from bisect import bisect_left
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import groupby, islice, pairwise
from operator import ge, itemgetter
from typing import NamedTuple
from unicodedata import ucd_3_2_0

from pyvcs.errors import InvalidObject
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.paths.tree_paths import display

MAX_NAME_BYTES = 4096
"""Limit for names. No file system supports longer ones."""

MAX_DEPTH = 256
"""Limit for nested folders. Projects use about 20. This makes recursive walks safe."""

MAX_FOLDER_BYTES = 4096
"""Limit for the path of a folder, as on Linux. A tiny tree could have gigabytes of paths."""

# Unicode's Default_Ignorable_Code_Point: HFS+ and the case-insensitive folders of ext4 ignore some
# or all of these characters, so there, `.py\u200cvcs` is the same name as `.pyvcs`.
_IGNORED = re.compile(
    "[\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200b-\u200f\u202a-\u202e\u2060-\u206f"
    "\u3164\ufe00-\ufe0f\ufeff\uffa0\ufff0-\ufff8\U0001bca0-\U0001bca3\U0001d173-\U0001d17a"
    "\U000e0000-\U000e0fff]"
)
# The folders of pyvcs, git, Mercurial and jj. If a peer could write there, it could install hooks.
_OWN_FOLDERS = frozenset((".pyvcs", ".git", ".hg", ".jj"))
_SHORT_NAMES = frozenset(("pyvcs", "git"))

_PLAIN = bytes(code for code in range(32, 127) if code not in b"/\\") + b"\0"
_PLAIN_LENGTH = 255
_RESERVED_AFTER_DOT = (
    b"\0",  # the name `.`
    b".\0",  # the name `..`
    *(b"%s%c" % (name.encode()[1:], end) for name in _OWN_FOLDERS for end in b"\0.: "),
)
"""How a name that may be reserved continues after its first dot. NUL stands for its end.

A dot alone must not cause the slow check, because nearly every root has a `.gitignore`.
"""


class TreeEntry(NamedTuple):
    """An entry of a folder. This is a tuple because it is faster than a dataclass."""

    name: bytes
    mode: Mode
    oid: Oid


def folded(name: bytes) -> str:
    """Return a name in the form that file systems compare if they ignore case or composition.

    Only folds characters of Unicode 3.2, as HFS+ does. Their folding never changes, so a tree is
    valid in all versions of Python, or in none.
    """
    if name.isascii():
        return name.decode("ascii").lower()
    text = name.decode("utf-8", "surrogateescape")
    runs = groupby(text, lambda character: ucd_3_2_0.category(character) == "Cn")
    return "".join("".join(run) if is_newer else _fold("".join(run)) for is_newer, run in runs)


def _fold(text: str) -> str:
    from unicodedata import normalize  # depends on the version of Unicode: for no other function

    return normalize("NFC", normalize("NFC", text).casefold())


def without_ignorable(text: str) -> str:
    """Return a name without the characters that some file systems ignore."""
    return _IGNORED.sub("", text)


def is_own_folder(name: bytes) -> bool:
    """Return whether a common file system treats `name` as `.pyvcs`, `.git`, `.hg` or `.jj`.

    Considers case; trailing dots and spaces, short names (`PYVCS~1`), streams
    (`.pyvcs::$INDEX_ALLOCATION`) and backslashes (`a\\.pyvcs`) on Windows; and characters that some
    file systems ignore.
    """
    # Most names are ruled out by their first letter: only `PYVCS~1` and `GIT~1` need no dot.
    if name[:1] not in b".pPgG" and name.isascii() and b"\\" not in name:
        return False
    text = name.decode("utf-8", "surrogateescape")
    if not text.isascii():
        text = without_ignorable(text).replace("\u017f", "s")  # the long s is a lower-case `S`
    return any(map(_is_own, text.split("\\")))


def _is_own(part: str) -> bool:
    windows_name = part.split(":", 1)[0].rstrip(". ")
    if not windows_name.isascii():
        return False
    stem, _, number = windows_name.lower().partition("~")
    return (stem in _SHORT_NAMES and number.isdigit()) or windows_name.lower() in _OWN_FOLDERS


def check_name(name: bytes) -> None:
    """Raise InvalidObject if a tree can't contain this name."""
    if not name or name in (b".", b"..") or b"/" in name or b"\0" in name:
        raise InvalidObject(f"{display(name)} is not a valid name for a tree entry")
    if b"\\" in name and b".." in name.split(b"\\"):
        raise InvalidObject(f"{display(name)} leads out of its folder on Windows")
    if len(name) > MAX_NAME_BYTES:
        raise InvalidObject(f"a name can have at most {MAX_NAME_BYTES} bytes, not {len(name)}")
    if is_own_folder(name):
        raise InvalidObject(
            f"{display(name)} is the folder of a version control system on some file systems",
            hint="rename the file or ignore it",
        )


def check_names(names: list[bytes]) -> None:
    """Raise InvalidObject if a name is invalid, or if some file system confuses two of them."""
    if are_plain(names):
        return
    seen: dict[str, bytes] = {}
    for name in names:
        check_name(name)
        first = seen.setdefault(folded(name), name)
        if first != name:
            raise InvalidObject(
                f"{display(first)} and {display(name)} are the same name on file systems"
                " that ignore case or Unicode composition",
                hint="rename one of them",
            )


def are_plain(names: list[bytes]) -> bool:
    """Return whether all names are valid and different. This is fast, and False if in doubt.

    It looks at all names at once. Checking each name would take most of the time for reading a
    large tree.
    """
    joined = b"\0".join(names)
    lowered = joined.lower()
    distinct = set(lowered.split(b"\0"))
    return (
        joined.count(b"\0") == len(names) - 1
        and not joined.translate(None, _PLAIN)
        and b"" not in distinct
        and len(distinct) == len(names)
        and len(max(names, key=len)) <= _PLAIN_LENGTH
        and not _may_be_reserved(b"\0" + lowered)
    )


def _may_be_reserved(names: bytes) -> bool:
    """Return whether one of the names may be `.`, `..` or the folder of a version control system.

    The names are in lower case, each after a NUL.
    """
    if b"~" in names and (b"\0git~" in names or b"\0pyvcs~" in names):
        return True
    hidden = names.split(b"\0.")[1:]
    return any((name + b"\0").startswith(_RESERVED_AFTER_DOT) for name in hidden)


def check_path(path: bytes) -> None:
    """Raise InvalidObject unless `path` is valid: valid names, separated by single slashes."""
    check_depth(path)
    for name in path.split(b"/"):
        check_name(name)


def is_too_deep(path: bytes) -> bool:
    """Return whether the folder at `path` exceeds MAX_DEPTH or MAX_FOLDER_BYTES.

    Nobody can commit such a folder, but a faulty or hostile replica may send one. Readers skip it,
    so that everybody can still merge, and check out the rest.
    """
    return path.count(b"/") >= MAX_DEPTH or path.rfind(b"/") > MAX_FOLDER_BYTES


def check_depth(path: bytes) -> None:
    """Raise InvalidObject if the folder at `path` exceeds MAX_DEPTH or MAX_FOLDER_BYTES."""
    if is_too_deep(path):
        raise InvalidObject(
            f"{display(path[:60])} is nested more than {MAX_DEPTH} folders deep,"
            f" or the path of its folder has more than {MAX_FOLDER_BYTES} bytes"
        )


@dataclass(frozen=True, slots=True)
class Tree:
    """The entries of a folder, sorted by the bytes of their names.

    Names must differ even if case and Unicode composition are ignored, because otherwise some file
    systems couldn't store them. Raises InvalidObject with the names that break a rule.
    """

    entries: tuple[TreeEntry, ...] = ()

    def __post_init__(self) -> None:
        names = [entry.name for entry in self.entries]
        check_names(names)
        if any(map(ge, names, islice(names, 1, None))):
            self._raise_unsorted()

    def _raise_unsorted(self) -> None:
        for first, second in pairwise(self.entries):
            if first.name >= second.name:
                raise InvalidObject(
                    f"tree entries {display(first.name)} and {display(second.name)} are not in"
                    " order"
                )

    @classmethod
    def of(cls, entries: Iterable[TreeEntry]) -> Tree:
        """Return a tree of entries in any order."""
        return cls(tuple(sorted(entries, key=itemgetter(0))))

    def get(self, name: bytes) -> TreeEntry | None:
        """Return the entry with this name, or None."""
        index = bisect_left(self.entries, name, key=itemgetter(0))
        if index < len(self.entries) and self.entries[index].name == name:
            return self.entries[index]
        return None

    def __iter__(self) -> Iterator[TreeEntry]:
        return iter(self.entries)

    def __len__(self) -> int:
        return len(self.entries)
