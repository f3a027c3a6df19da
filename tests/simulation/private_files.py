"""Say which files commits must leave out, without any code of pyvcs.

A private file has a mark, such as `p1201q`, by which the checks know it at any path and in any
store. It has no tokens: other checks would miss them in commits. Nor do ignore files.
"""

import re
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from simulation.conflict_files import subject_of
from simulation.contents import Files

MARK = re.compile(r"p\d+q")

ENV, TEMPLATE = ".env", ".env.example"
KEY = "backup.dat"
"""A private key. Only its content gives it away."""
SECRETS = (ENV, "id_rsa", KEY)
FOLDER = "private"
NAMES = ("a.local", "b.local", f"{FOLDER}/pay", f"{FOLDER}/2024/tax", *SECRETS)
"""What people call their private files, in any folder."""
OWN = ".own"
"""The ending of further private files. Each has a name of its own, which no older rule matches."""

EXCLUDE = ".pyvcs/exclude"
IGNORE_FILES = (".gitignore", ".pyvcsignore")
"""In the order in which their rules apply."""

_ASIDE = re.compile(r" \(aside [0-9a-f]{10}\)")
"""A merge adds this to the name of a file whose path is taken."""
_BASE_NAMES = {PurePosixPath(name).name for name in (*NAMES, TEMPLATE, *IGNORE_FILES)}


def is_private_or_rules(path: str) -> bool:
    """Return whether a path is that of a private file, an ignore file, or a conflict in either."""
    name = _ASIDE.sub("", subject_of(path)).rpartition("/")[2]
    return name in _BASE_NAMES or name.endswith(OWN)


def is_secret(path: str) -> bool:
    return PurePosixPath(path).name in SECRETS


def is_left_out(path: str, files: Files, exclude: str) -> bool:
    """Return whether a new file is ignored, or is a secret that `exclude` doesn't allow."""
    file = PurePosixPath(path)
    if any(_is_ignored(each, files, exclude) for each in (file, *file.parents[:-1])):
        return True
    return is_secret(path) and not _last_match(exclude, file).startswith("!")


def _is_ignored(path: PurePosixPath, files: Files, exclude: str) -> bool:
    """Return whether the last rule for a file or folder ignores it. The nearest file comes last."""
    rule = _last_match(exclude, path)
    for folder in reversed(path.parents):
        for name in IGNORE_FILES:
            if file := files.get(str(folder / name)):
                rule = _last_match(file.text, path.relative_to(folder)) or rule
    return bool(rule) and not rule.startswith("!")


def _last_match(rules: str, path: PurePosixPath) -> str:
    """Return the last rule that matches, or "". A rule is a whole path, or a pattern for names."""
    for rule in reversed(rules.splitlines()):
        pattern = rule.removeprefix("!").removesuffix("/")
        if pattern == f"/{path}" or fnmatchcase(path.name, pattern):
            return rule
    return ""
