"""Ignore rules: which new files a commit leaves out.

They work as in git: the last line that matches a path decides. The lines of a folder come after
those of its parent folders, and in each folder, `.pyvcsignore` comes after `.gitignore`. The user's
global excludes file, `.pyvcs/exclude` and `.git/info/exclude` come first. Files in an ignored
folder are always ignored.
"""

import os
import re
from codecs import BOM_UTF8
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from functools import cached_property, partial

from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.merge.rules.gitignore_pattern import Pattern, parse_line
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.objects.tree import is_own_folder
from pyvcs.paths.tree_paths import base_name, folder_of, path_prefixes
from pyvcs.state.trust import is_trusted
from pyvcs.worktree.git_excludes import content_or_empty, global_excludes, repository_excludes_path
from pyvcs.worktree.worktree import Worktree

IGNORE_FILES = (b".gitignore", b".pyvcsignore")
"""The ignore files of a folder. Later ones take precedence."""

EXCLUDE_KEY = "exclude"
"""The ignore file in the repository's own folder, which is not synced."""

_TEMPORARY = (
    rb"(?i)(^|[._-])((te?mp|partial)([._-]|$)|staging$)"
    rb"|\.(new|part|(cr)?download|incomplete|orig)$|[~#]$|^\.goutputstream-"
)

_TEMPORARY_FOLDER = rb"(?i).\.(te?mp|staging|new|part(ial)?|(cr)?download|incomplete)$"
"""Only an ending counts, because people keep their own things in a folder such as `temp`."""


@dataclass(frozen=True)
class IgnoreRule:
    """A line of an ignore file. `source` is a path in the working tree, or an absolute one."""

    source: bytes
    line_number: int
    text: bytes
    pattern: Pattern

    @cached_property
    def names_in_full(self) -> bool:
        """Whether it spells out a name, as `private/` does, but not `*.log` or `private/*`."""
        name = base_name(self.text.rstrip(b"/ "))
        return not re.search(rb"[*?]", re.sub(rb"\\.", b"", name))

    @property
    def is_catch_all(self) -> bool:
        """Whether it is for any name, as `/*` and `.*` are, and so says nothing about a folder."""
        return re.fullmatch(rb"[*?/. ]+", self.text) is not None


def is_temporary(path: bytes, *, is_dir: bool) -> bool:
    """Return whether programs use such a name for what they are about to publish, or to replace.

    >>> [is_temporary(path, is_dir=False) for path in (b"tmp-7", b"plan.md~", b"staging.yml")]
    [True, True, False]
    >>> [is_temporary(path, is_dir=True) for path in (b"site.new", b"tmp")]
    [True, False]
    """
    return re.search(_TEMPORARY_FOLDER if is_dir else _TEMPORARY, base_name(path)) is not None


class Ignore:
    """The ignore rules of a working tree.

    `read` returns the content of a file in it, or None if there is no such file. `excludes` returns
    the contents of this machine's ignore files, by absolute path. Rules that ignore the whole
    folder `inner` are left out.
    """

    def __init__(
        self,
        read: Callable[[bytes], bytes | None],
        excludes: Callable[[], Mapping[bytes, bytes | None]] = dict,
        inner: bytes = b"",
    ) -> None:
        self._inner = inner
        self.read = read
        self._excludes = excludes
        self._rules_by_folder: dict[bytes, list[_FolderRules]] = {}
        self._ignored_folders: dict[bytes, IgnoreRule | None] = {b"": None}

    def is_ignored(self, path: bytes, *, is_dir: bool) -> bool:
        """Return whether the file or folder at `path` is ignored, maybe because a parent folder is.

        `.pyvcs` is always ignored. A conflict file follows the rules for its subject. The result
        doesn't apply to tracked files and their conflict files.
        """
        if self.rule_for(path, is_dir=is_dir) is not None:
            return True
        folder = path if is_dir else folder_of(path)
        return any(map(is_own_folder, folder.split(b"/")))

    def ignored_files(self, paths: Iterable[bytes]) -> set[bytes]:
        """Return the files among `paths` that are ignored."""
        return {path for path in paths if self.is_ignored(path, is_dir=False)}

    def rule_for(self, path: bytes, *, is_dir: bool) -> IgnoreRule | None:
        """Return the rule that ignores a path or a folder above it, or None."""
        if is_dir:
            return self._rule_for_folder(path)
        if rule := self._rule_for_folder(folder_of(path)):
            return rule
        if conflict_name := parse_conflict_name(path):
            return self.rule_for(conflict_name.subject, is_dir=False)
        return self._own_rule(path, is_dir=False)

    def files_for(self, folder: bytes) -> list[Mapping[bytes, bytes | None]]:
        """Return the contents of the ignore files that decide about the files of a folder."""
        return [rules.files for rules in self._rules_for(folder)]

    def _rule_for_folder(self, folder: bytes) -> IgnoreRule | None:
        if folder not in self._ignored_folders:
            inherited = self._rule_for_folder(folder_of(folder))
            self._ignored_folders[folder] = inherited or self._own_rule(folder, is_dir=True)
        return self._ignored_folders[folder]

    def _own_rule(self, path: bytes, *, is_dir: bool) -> IgnoreRule | None:
        """Return the rule that ignores this path itself. The deepest matching file decides."""
        folder, _, name = path.rpartition(b"/")
        for rules in self._rules_for(folder):
            if rule := rules.last_match(path, name, is_dir=is_dir):
                return rule if rule.pattern.ignores else None
        return None

    def _rules_for(self, folder: bytes) -> list[_FolderRules]:
        """Return all rules that apply to the files of a folder, the deepest first."""
        if folder in self._rules_by_folder:
            return self._rules_by_folder[folder]
        if folder:
            prefix = folder + b"/"
            inherited = self._rules_for(folder_of(folder))
        else:
            prefix = b""
            inherited = [_FolderRules(prefix, self._excludes(), self._inner)]
        paths = [prefix + name for name in IGNORE_FILES]
        own = _FolderRules(prefix, {path: self.read(path) for path in paths}, self._inner)
        self._rules_by_folder[folder] = [rules for rules in (own, *inherited) if rules.lines]
        return self._rules_by_folder[folder]


class _FolderRules:
    """The patterns in the ignore `files` of one folder. `prefix` is its path, with a final `/`."""

    def __init__(self, prefix: bytes, files: Mapping[bytes, bytes | None], inner: bytes) -> None:
        self._prefix = prefix
        self.files = files
        self.lines: list[IgnoreRule] = []
        for source, content in files.items():
            if not content:
                continue
            for number, line in enumerate(content.removeprefix(BOM_UTF8).split(b"\n"), 1):
                if pattern := parse_line(line):
                    self.lines.append(IgnoreRule(source, number, line.removesuffix(b"\r"), pattern))
        if inner and inner.startswith(prefix):
            any_file = inner.removeprefix(prefix) + b"/\0\0"  # Only rules like `data/*` match it.
            for path in path_prefixes(any_file):
                is_dir = path != any_file
                while rule := self.last_match(prefix + path, base_name(path), is_dir=is_dir):
                    self.lines.remove(rule)

    def last_match(self, path: bytes, name: bytes, *, is_dir: bool) -> IgnoreRule | None:
        """Return the last line that matches the path, or None."""
        relative_path = path.removeprefix(self._prefix)
        for rule in reversed(self.lines):
            pattern = rule.pattern
            if pattern.folders_only and not is_dir:
                continue
            if pattern.matches(name if pattern.by_name else relative_path):
                return rule
        return None


def worktree_ignore(worktree: Worktree) -> Ignore:
    """Return the ignore rules of the files on disk, together with those of this machine.

    As in git, a symlink or an unreadable file has no rules; see unusable_ignore_files.py.
    """
    return Ignore(partial(read_rules, worktree), partial(local_excludes, worktree))


def read_rules(worktree: Worktree, path: bytes) -> bytes | None:
    """Return the content of an ignore file, or None if there is no readable file at `path`."""
    try:
        return worktree.read(path)
    except PermissionError:
        return None


def has_rules(content: bytes) -> bool:
    """Return whether the content of an ignore file is more than comments and blank lines."""
    return bool(_FolderRules(b"", {b"": content}, inner=b"").lines)


def local_excludes(worktree: Worktree) -> dict[bytes, bytes]:
    """Return this machine's ignore files by absolute path: the user's, then the repository's."""
    paths = (_exclude_path(worktree), repository_excludes_path(worktree.root))
    return global_excludes(worktree.root) | {path: content_or_empty(path) for path in paths}


def ignored_outside(
    worktree: Worktree, files: Iterable[bytes], committed: Iterable[bytes]
) -> set[bytes]:
    """Return the `files`, or their topmost folders, that a working tree around this one ignores.

    A rule for our whole folder, such as `data/` or `data/*`, says nothing about what is private.
    Nor does one that covers a `committed` file: that project leaves such files to us.
    """
    root = top = os.path.realpath(worktree.root)
    while top == root or not _is_working_tree(os.fsdecode(top)):
        if top == os.path.dirname(top):
            return set()
        top = os.path.dirname(top)
    inner = os.path.relpath(root, top).replace(os.fsencode(os.sep), b"/")
    excludes = partial(local_excludes, Worktree(top, os.path.join(top, b".pyvcs")))
    ignore = Ignore(lambda path: content_or_empty(os.path.join(top, path)), excludes, inner)
    found: dict[IgnoreRule, set[bytes]] = {}
    for file in files:
        for path in path_prefixes(file):
            if rule := ignore.rule_for(inner + b"/" + path, is_dir=path != file):
                found.setdefault(rule, set()).add(path)
                break
    for file in committed:
        if not found:
            break
        if rule := ignore.rule_for(inner + b"/" + file, is_dir=False):
            found.pop(rule, None)
    return set().union(*found.values())


def _is_working_tree(folder: str) -> bool:
    paths = (os.path.join(folder, name) for name in (".git", ".pyvcs"))
    return any(os.path.exists(path) and is_trusted(path, folder, os.environ) for path in paths)


def is_allowed_here(worktree: Worktree, path: bytes) -> bool:
    """Return whether a `!` line matches a file itself in `.pyvcs/exclude`, which no sync writes."""
    own = _exclude_path(worktree)
    rules = _FolderRules(b"", {own: content_or_empty(own)}, inner=b"")
    rule = rules.last_match(path, base_name(path), is_dir=False)
    return rule is not None and not rule.pattern.ignores


def is_ignored_edit(worktree: Worktree, ignore: Ignore, path: bytes) -> bool:
    """Return whether a rule covers a committed file, and no `!` in .pyvcs/exclude allows it.

    An ignore file syncs even under a rule such as `.*`, because other machines need its rules.
    """
    subject = subject_of(path)
    if base_name(subject) in IGNORE_FILES:
        return False
    return ignore.is_ignored(subject, is_dir=False) and not is_allowed_here(worktree, subject)


def _exclude_path(worktree: Worktree) -> bytes:
    return os.path.join(worktree.repository_folder, os.fsencode(EXCLUDE_KEY))


def committed_ignore(
    objects: ObjectReader, commit: Oid | None, edits: Mapping[bytes, bytes | None] | None = None
) -> Ignore:
    """Return the rules of a commit, which all replicas share. `edits` replace some of its files."""
    tree = None if commit is None else objects.commit(commit).tree

    def read(path: bytes) -> bytes | None:
        if edits and path in edits:
            return edits[path]
        entry = None if tree is None else entry_at(objects, tree, path)
        if entry is None or not entry.mode.is_file:
            return None
        return objects.blob(entry.oid)

    return Ignore(read)
