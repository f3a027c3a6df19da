"""Find the files that git would have converted before a commit, because of `.gitattributes`.

pyvcs stores bytes as they are. On a host, such a file would bypass Git LFS, lack the encryption of
git-crypt, or seem modified in every checkout of git.

Submodules are checked here too. An export only keeps those that a parent commit has at the same
path, so one that was moved, or added by a rebased commit, would reach the host as a plain file.
Likewise, an export doesn't undo the renaming of a file whose name our trees don't allow.
"""

import os
import re
from collections.abc import Iterable, Iterator

from pyvcs.git.git_commits import claimed_overrides, claimed_sha
from pyvcs.git.git_objects import Sha
from pyvcs.git.run_git import GitRepository
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.operations.steps.git_attributes import ATTRIBUTES
from pyvcs.paths.path_text import quoted_path
from pyvcs.sync.git.mirror import Mirror

_MODULES = b".gitmodules"
_RULE_FILES = (ATTRIBUTES, _MODULES)
_LINK = re.compile(rb"Subproject commit \S*\s*")
_MAX_LINK_BYTES = 1024
_NO_VALUE = (b"unspecified", b"unset", b"")
_CHANGES = ("diff-tree", "-r", "-c", "-z", "--root", "--no-commit-id", "--no-renames", "--raw")
_CHECK_ATTR = ("check-attr", "--cached", "-z", "--stdin")
_ATTRIBUTES = ("filter", "working-tree-encoding", "text", "eol")


def unconverted_file(mirror: Mirror, target: Oid) -> str | None:
    """Return why the host must not get an exported commit or tag, if there is a reason.

    Each new commit is checked against its own rules, since a later one may remove them. The last
    one's rules count, too: they may have arrived from the host after you committed.
    """
    store = mirror.replica.store
    has_rules: dict[Oid, bool] = {}
    for commit in _made_with_pyvcs(mirror, target):
        # No rule can have come from an empty host.
        last = store.peeled(target) if mirror.tips else commit
        for rules_from in dict.fromkeys([commit, last]):
            if _has_rules(store, store.commit(rules_from).tree, has_rules):
                for problem in _problems(mirror, commit, rules_from, last=mirror.shas[target]):
                    return f"in {commit.short()}, {problem}"
    return None


def renamed_file(mirror: Mirror, target: Oid) -> bytes | None:
    """Return a path that an import has renamed, if the host would get it under our name.

    Only the files of `target` count, so that one more commit can correct the name.
    """
    store = mirror.replica.store
    ours = _made_with_pyvcs(mirror, target)
    if store.peeled(target) not in ours:
        return None

    def renamed_in(commits: Iterable[Oid]) -> set[bytes]:
        overrides = (each for oid in commits for each in claimed_overrides(store.commit(oid)))
        return {each.path for each in overrides if each.name}

    def is_in(commits: Iterable[Oid], path: bytes) -> bool:
        return any(entry_at(store, store.commit(oid).tree, path) for oid in commits)

    bases = {parent for oid in ours for parent in store.commit(oid).parents}.difference(ours)
    # A rebase or a cherry-pick brings such a file from a branch that is not an ancestor.
    elsewhere = renamed_in(store.commits_of(mirror.tips.values()))
    paths = renamed_in(bases) | {path for path in elsewhere if not is_in(bases, path)}
    return min((path for path in paths if is_in([store.peeled(target)], path)), default=None)


def _made_with_pyvcs(mirror: Mirror, target: Oid) -> list[Oid]:
    """Return the commits that the host lacks, except those that git has made."""
    store, new = mirror.replica.store, mirror.new_commits([target])
    return [oid for oid in new if claimed_sha(store.commit(oid)) != mirror.shas[oid]]


def _has_rules(store: ObjectStore, tree: Oid, cache: dict[Oid, bool]) -> bool:
    """Return whether a tree has one of `_RULE_FILES` at any depth. This saves calls of git."""
    if tree not in cache:
        cache[tree] = any(
            _has_rules(store, oid, cache) if mode is Mode.TREE else name.lower() in _RULE_FILES
            for name, mode, oid in store.tree(tree)
        )
    return cache[tree]


def _problems(mirror: Mirror, oid: Oid, rules_from: Oid, *, last: Sha) -> Iterator[str]:
    """Yield a sentence for each file of a commit that git would have stored differently.

    The rules are those of the commit `rules_from`. Line ends and encodings leak nothing, so they
    don't count if the `last` commit has corrected them.
    """
    git = mirror.git
    store = mirror.replica.store
    commit = mirror.shas[oid]
    tree = store.commit(oid).tree
    has_submodules = entry_at(store, tree, _MODULES) is not None
    fields = git.run(*_CHANGES, commit).split(b"\0")
    paths = [
        path
        for change, path in zip(fields[::2], fields[1::2], strict=False)
        # There is a colon and a mode for each parent, and then the new mode. 100 is a plain file.
        if change.split()[change.count(b":")].startswith(b"100")
    ]
    git.run("read-tree", mirror.shas[rules_from])
    values = git.run(*_CHECK_ATTR, *_ATTRIBUTES, stdin=b"\0".join(paths)).split(b"\0")[2::3]
    for number, path in enumerate(paths):
        program, encoding, text, eol = values[4 * number : 4 * number + 4]
        entry = entry_at(store, tree, path) if has_submodules else None
        if entry and _is_link(store, entry.oid):
            yield f"the submodule {quoted_path(path)} would become a plain file"
        if program not in _NO_VALUE:
            yield f"{quoted_path(path)} needs git's filter {quoted_path(program)}"
        is_encoded = encoding.lower() not in (*_NO_VALUE, b"utf-8", b"utf8")
        if is_encoded and not _is_utf8(_content(git, last, path)):
            yield f"git would convert {quoted_path(path)} from {quoted_path(encoding)} to UTF-8"
        is_text = text != b"unset" and (text, eol) != (b"unspecified", b"unspecified")
        if is_text and _has_crlf(git, last, path) and not _has_crlf(git, f"{commit}^", path):
            yield f"{quoted_path(path)} has CRLF line ends, which git would store as LF"


def _is_link(store: ObjectStore, blob: Oid) -> bool:
    """Return whether a file stands for a submodule, without loading a large one."""
    return store.blob_size(blob) <= _MAX_LINK_BYTES and bool(_LINK.fullmatch(store.blob(blob)))


def _content(git: GitRepository, revision: str, path: bytes) -> bytes:
    return git.attempt("cat-file", "blob", f"{revision}:{os.fsdecode(path)}").output


def _has_crlf(git: GitRepository, revision: str, path: bytes) -> bool:
    content = _content(git, revision, path)
    return b"\r\n" in content and b"\0" not in content


def _is_utf8(content: bytes) -> bool:
    return b"\0" not in content and content.decode(errors="ignore").encode() == content
