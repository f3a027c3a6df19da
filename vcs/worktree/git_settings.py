"""Ask git how it treats the files of a working tree: its configuration, and their attributes.

Git starts only when an answer is needed, and answers for many files at once.
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from typing import TypeAlias

from blake3 import blake3

from pyvcs.state.git_folder import EMPTY_TREE, HEAD, GitFolder, run_git
from pyvcs.worktree.line_endings import EndingRule
from pyvcs.worktree.stat_cache import StatCache

ATTRIBUTES = b".gitattributes"

Attributes: TypeAlias = Mapping[str, str]

_NAMES = ("text", "crlf", "eol", "filter", "ident", "working-tree-encoding")
_KEYS = r"^(core\.(autocrlf|eol|filemode|symlinks)|filter\..*\.(clean|process))$"
_CONFIG_LINES = re.compile(rb"(?im)^\s*(?:autocrlf|eol|filemode|symlinks)\b.*")
_FALSE = ("false", "no", "off", "0", "")


class GitSettings:
    """Git's answers for the working tree at `root`. They are cached until `forget`."""

    def __init__(self, root: bytes, folder: GitFolder) -> None:
        self._root, self._folder = root, folder
        self.forget()

    def forget(self) -> None:
        """Drop all answers, because files or settings may have changed."""
        self._config: dict[str, str] | None = None
        self._attributes: dict[bytes, Attributes] = {}
        self._expected: list[bytes] = []
        self._changed: set[bytes] | None = None

    def expect(self, paths: Iterable[bytes]) -> None:
        """Name files to include if git is asked for attributes."""
        self._expected += paths

    def fingerprint(self, cache: StatCache) -> bytes:
        """Return bytes that change with the usual places for these settings, without running git.

        They are the configuration of the repository and the user, and the attributes at the top and
        in those folders in which the cache's commit has them.
        """
        shared = self._folder.shared
        own = os.environ.get("GIT_CONFIG_GLOBAL") or os.path.expanduser("~/.gitconfig")
        configs = _read(os.path.join(shared, b"config")), _read(os.fsencode(own))
        folders = sorted({b"", *(x for x, names in cache.packed().items() if ATTRIBUTES in names)})
        files = [os.path.join(self._root, folder, ATTRIBUTES) for folder in folders]
        rules = map(_read, [os.path.join(shared, b"info/attributes"), *files])
        return blake3(b"\0".join([*_CONFIG_LINES.findall(b"\n".join(configs)), *rules])).digest()

    def is_on(self, key: str) -> bool:
        """Return a setting that is true by default, such as `core.filemode`."""
        return self._settings().get(key, "true") not in _FALSE

    def attributes(self, path: bytes) -> Attributes:
        """Return the attributes of a file that are about conversions."""
        known = self._attributes
        if path not in known:
            paths, self._expected = {path, *self._expected}, []
            known |= self._check_attributes(self._root, paths)
        return known[path]

    def attributes_with(
        self, files: Mapping[bytes, bytes], paths: Collection[bytes]
    ) -> Mapping[bytes, Attributes]:
        """Return the attributes that `paths` would have with these `.gitattributes` files."""
        from tempfile import TemporaryDirectory  # it loads three compression libraries

        with TemporaryDirectory(prefix=b"pyvcs-") as root:
            for path, content in files.items():
                with suppress(OSError):  # the working tree can't have such a path either
                    os.makedirs(os.path.dirname(root + b"/" + path), exist_ok=True)
                    with open(root + b"/" + path, "wb") as file:
                        file.write(content)
            return self._check_attributes(root, paths)

    def rule(self, attributes: Attributes) -> EndingRule:
        """Return how git converts the line endings of a file with these attributes."""
        settings = self._settings()
        autocrlf = settings.get("core.autocrlf", "false")
        if autocrlf != "input":
            autocrlf = "false" if autocrlf in _FALSE else "true"
        return EndingRule.of(attributes, autocrlf=autocrlf, eol=settings.get("core.eol", ""))

    def other_conversion(self, path: bytes) -> str | None:
        """Return the attribute with which git converts more than the line endings of a file."""
        attributes = self.attributes(path)
        name = attributes.get("filter")
        if name and any(self._settings().get(f"filter.{name}.{x}") for x in ("clean", "process")):
            return f"filter={name}"
        encoding = attributes.get("working-tree-encoding", "unset")
        if encoding.lower() not in ("unset", "", "utf-8", "utf8"):
            return f"working-tree-encoding={encoding}"
        return "ident" if attributes.get("ident") == "set" else None

    def is_unchanged(self, path: bytes) -> bool:
        """Return whether git's index says that a file of its HEAD is unchanged."""
        changed = self._changed
        if changed is None:
            listed = self._git(self._root, "diff-index", "--name-only", "-z", self._head(), "--")
            changed = self._changed = set(listed.split(b"\0"))
        return path not in changed

    def _head(self) -> str:
        return self._folder.refs().ids.get(HEAD, EMPTY_TREE)

    def _settings(self) -> Mapping[str, str]:
        config = self._config
        if config is None:
            asked = ("config", "-z", "--get-regexp", _KEYS)
            listed = os.fsdecode(self._git(self._root, *asked, may_be_missing=True))
            rows = (row.partition("\n") for row in listed.split("\0"))
            config = {key: value.lower() if has_value else "true" for key, has_value, value in rows}
            self._config = config
        return config

    def _check_attributes(self, root: bytes, paths: Collection[bytes]) -> dict[bytes, Attributes]:
        asked = b"".join(b"./%s\0" % path for path in paths)  # with `./`, no name is special
        listed = self._git(root, "check-attr", "-z", "--stdin", *_NAMES, stdin=asked)
        values = map(os.fsdecode, listed.split(b"\0")[2::3])
        rows = zip(*[values] * len(_NAMES), strict=True)
        return {
            path: {name: x for name, x in zip(_NAMES, row, strict=True) if x != "unspecified"}
            for path, row in zip(paths, rows, strict=True)
        }

    def _git(
        self, root: bytes, *arguments: str, stdin: bytes = b"", may_be_missing: bool = False
    ) -> bytes:
        where = f"--git-dir={os.fsdecode(self._folder.own)}", "--work-tree=."
        what = f"git {arguments[0]} in {os.fsdecode(self._root)}"
        return run_git(root, what, *where, *arguments, stdin=stdin, may_be_missing=may_be_missing)


def _read(path: bytes) -> bytes:
    """Return the content of a regular file, or nothing. A commit may bring a link to a device."""
    with suppress(OSError):
        if os.path.isfile(path):
            with open(path, "rb") as file:
                return file.read(1 << 20)
    return b""
