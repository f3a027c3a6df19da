"""Accept suggestions in a git repository that is in the middle of a merge, rebase or cherry-pick.

Idea.        Git's index has base, ours and theirs of each file in conflict. Merge them again as the
             driver does, and accept all suggestions, or take one side of each conflict.
Invariant.   A file is only replaced if it is still as the merge wrote it, and only staged if it has
             no conflict left.
"""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import NamedTuple

from pyvcs.conflicts.open_conflicts import command_to_declare
from pyvcs.errors import InvalidDocument, NotFound, Refused
from pyvcs.ext.git_driver.merge_driver import (
    RULES_FILE,
    MergedForGit,
    conflict_style,
    merge_for_git,
    read_rules_file,
)
from pyvcs.git.run_git import GitRepository, git_worktree
from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.file.merged_file import MergedFile, SideCost
from pyvcs.merge.result import ConflictKind, SideName
from pyvcs.merge.rules.rules_file import rules_from
from pyvcs.merge.suggestions.new_identity import IdentityRule, Key, identity_rule
from pyvcs.merge.text.merge_text import merge_text
from pyvcs.merge.versions import Versions
from pyvcs.operations.resolve.by_identity import Declared, rules_in_conflict, unfit_key
from pyvcs.operations.resolve.by_suggestion import NO_SUGGESTION, UNFIT_SUGGESTION, Acceptance
from pyvcs.paths.path_text import git_argument
from pyvcs.state.atomic_write import replace_file

_FILE_MODES = (b"100644", b"100755")
_LABEL = re.compile(rb'(?m)^([<|>])\1{6,}.*$|"([<|>])\2{6,} (?:[^"\\]|\\[^n])*')
"""A marker with its label: on a line of its own, or in a string of a notebook."""

# The numbers of the stages in git's index.
_BASE = 1
_OURS = 2
_THEIRS = 3


class _IndexEntry(NamedTuple):
    """One version of a file in git's index."""

    mode: bytes
    sha: str


Stages = Mapping[int, _IndexEntry]
"""The versions of a file in conflict, by stage. A side without the file has no entry."""


def _unmerged_files(folder: str, paths: Sequence[str] = ()) -> dict[bytes, Stages]:
    """Return the files in conflict at or below some paths, or all, by their paths from the top."""
    pathspecs = [_git_pathspec(folder, path) for path in paths] or [":/"]
    listed = GitRepository(folder).run(
        "ls-files", "--unmerged", "--full-name", "-z", "--", *pathspecs
    )
    files: dict[bytes, dict[int, _IndexEntry]] = {}
    for entry in listed.split(b"\0")[:-1]:
        facts, _, path = entry.partition(b"\t")
        mode, sha, stage = facts.split()
        files.setdefault(path, {})[int(stage)] = _IndexEntry(mode, sha.decode())
    return dict(files)


def _git_pathspec(folder: str, path: str) -> str:
    """Return a typed path for git. The name of an existing file is no pattern."""
    return f":(literal){path}" if os.path.lexists(os.path.join(folder, path)) else path


def _resolve(
    git: GitRepository, path: bytes, stages: Stages, side: SideName | None, *, force: bool
) -> MergedForGit | str:
    """Accept the suggestions for a file. Return its new merge, or why it was left alone."""
    name = os.fsdecode(path)
    if obstacle := _obstacle(git, name, stages):
        return obstacle
    versions = _versions(git, stages)
    result = merge_for_git(
        versions, path=name, top=git.folder, accept_all=not side, side=side, force=force
    )
    if result.cost:
        return _why_refused(path, result.cost)
    if result.harm:
        return f"{result.harm}; edit the file and `git add` it, or add --force to insist"
    if side and not (result.accepted or result.is_clean):
        command = f"git checkout --{side} -- {git_argument(path)}"
        return (
            "pyvcs can't take a part of that side; edit the file and `git add` it,"
            f" or drop all edits of the other side with `{command}`"
        )
    if result.content is None or not (result.accepted or result.is_clean):
        return result
    return _write(git, path, versions, result) or result


def _why_refused(path: bytes, cost: SideCost) -> str:
    ways = [f"try `{command_to_declare(path, key)}`" for key in cost.keys.values()][:1]
    ways += ["edit the file and `git add` it", "or add --force to drop these edits"]
    return f"{cost.message}; {', '.join(ways)}"


def _versions(git: GitRepository, stages: Stages) -> list[bytes]:
    return [
        git.run("cat-file", "blob", stages[stage].sha) if stage in stages else b""
        for stage in (_BASE, _OURS, _THEIRS)
    ]


def _write(git: GitRepository, path: bytes, versions: Sequence[bytes], result: MergedForGit) -> str:
    """Write a new merge, and stage it if it is clean. Return why the file was left alone, or ""."""
    assert result.content is not None
    name = os.fsdecode(path)
    if not _is_unedited(git, name, versions, result.content):
        redo = f"`git checkout --merge -- {git_argument(path)}` discards your edits"
        return f"you have edited it since the merge ({redo})"
    content = _as_checked_out(git, name, result)
    full_path = os.path.join(git.folder, name)
    if not result.accepted and Path(full_path).read_bytes() == content:
        # Git stopped for another reason than the content, such as a rename.
        return "its content is merged; check it, then `git add` it"
    replace_file(full_path, content)
    if result.is_clean:
        git.run("update-index", "--add", "--", name)
    return ""


def _obstacle(git: GitRepository, name: str, stages: Stages) -> str:
    """Return why a conflict is not only about content that pyvcs may merge, or ""."""
    full_path = os.path.join(git.folder, name)
    if _OURS not in stages or _THEIRS not in stages:
        return "one side deleted or renamed it"
    if any(mode not in _FILE_MODES for mode, _ in stages.values()):
        return "it is a link or a submodule"
    if _BASE not in stages and stages[_OURS].mode != stages[_THEIRS].mode:
        return "both sides added it, with different modes"
    if os.path.islink(full_path) or not os.path.isfile(full_path):
        return "you have removed it since the merge"
    if git.run("check-attr", "-z", "merge", "--", name).split(b"\0")[2] in (b"unset", b"binary"):
        return "its attributes forbid merging it"
    return ""


def _is_unedited(git: GitRepository, name: str, versions: Sequence[bytes], new: bytes) -> bool:
    """Return whether a file is as a merge wrote it.

    Most of git's merges record that in AUTO_MERGE. For the others, repeat the merge.
    """
    sha = git.run("hash-object", "-w", "--", name).strip().decode()
    recorded = git.attempt("rev-parse", "--verify", "-q", f"AUTO_MERGE:{name}").output
    if recorded.strip() == sha.encode():
        return True
    on_disk = _without_labels(git.run("cat-file", "blob", sha))
    by_driver = merge_for_git(versions, path=name, top=git.folder).content
    base, ours, theirs = versions
    by_lines = merge_text(base=base, ours=ours, theirs=theirs, style=conflict_style(git.folder))
    merge_results = (new, by_driver, by_lines.content)
    return any(on_disk == _without_labels(content or b"") for content in merge_results)


def _without_labels(content: bytes) -> bytes:
    return _LABEL.sub(rb"\1\2", content)


def accept_suggestions_in_git(
    folder: str, paths: Sequence[str] = (), side: SideName | None = None, *, force: bool = False
) -> Iterator[Acceptance]:
    """Accept the suggestions for the conflicts of git's merge, rebase or cherry-pick.

    `paths` start at `folder`; by default, all files count. Yields the outcome of each conflict.
    Files without conflicts are staged, and files that you have edited stay as they are. Raises
    NotFound if git has no conflict at a path. A `side`, as git calls it, replaces the suggestions.
    If it would drop undisputed edits, the file stays in conflict, unless you `force` it.
    """
    top = git_worktree(folder) or folder
    for path, stages in _selected_files(folder, paths, top).items():
        yield from _outcomes(path, _resolve(GitRepository(top), path, stages, side, force=force))


def resolve_by_identity_in_git(
    folder: str, paths: Sequence[str], key: Sequence[str]
) -> list[Declared]:
    """Merge files in conflict again by the fields in `key`, and stage their rules.

    Raises Refused if the key can't apply to a file, or you have edited one. Then nothing changes.
    """
    git = GitRepository(git_worktree(folder) or folder)
    if _unmerged_files(git.folder, [RULES_FILE]):
        raise rules_in_conflict()
    is_edited = git.run("ls-files", "--modified", "--others", "--", RULES_FILE)
    if is_edited or Path(git.folder, RULES_FILE).is_symlink():
        # `git merge --abort` fails on a partly staged file, and discards a fully staged one.
        raise Refused(
            f"{RULES_FILE} has unstaged edits, or is a link",
            hint=f"`git add {RULES_FILE}` makes your edits part of this merge",
        )
    selected = _selected_files(folder, paths, git.folder)
    planned = [_merge_by(git, path, stages, tuple(key)) for path, stages in selected.items()]
    for rule, result in planned:
        name = os.fsdecode(rule.path)
        rules_file = rule.added_to(read_rules_file(git.folder))
        replace_file(os.path.join(git.folder, RULES_FILE), rules_file)
        replace_file(os.path.join(git.folder, name), _as_checked_out(git, name, result))
        git.run("update-index", "--add", "--", RULES_FILE, *([name] if result.is_clean else []))
    return [Declared(rule, _count_conflicts(result.merged)) for rule, result in planned]


def _merge_by(
    git: GitRepository, path: bytes, stages: Stages, key: Key
) -> tuple[IdentityRule, MergedForGit]:
    """Return the rule for a file, and the merge with it. Raises Refused."""
    name = os.fsdecode(path)
    if obstacle := _obstacle(git, name, stages):
        raise unfit_key(path, key, obstacle)
    base, ours, theirs = versions = Versions(*_versions(git, stages))
    merge = partial(merge_versions, path, base=base or None, ours=ours, theirs=theirs)
    on_disk = read_rules_file(git.folder)
    rules = rules_from(on_disk, path)
    old = merge(rules=rules)
    if old.is_clean:  # The driver didn't see a rule that arrived with this very merge.
        in_head = git.attempt("cat-file", "blob", f"HEAD:{RULES_FILE}").output
        old = merge(rules=rules_from(in_head or None, path))
    try:
        rule = identity_rule(path, key, rules, old.value, (each.pointer for each in old.conflicts))
        rules_file = rule.added_to(on_disk)
        rule.merge(versions, rules_from(rules_file, path))
    except InvalidDocument as error:
        raise unfit_key(path, key, error.message) from None
    result = merge_for_git(versions, path=name, top=git.folder, rules_file=rules_file)
    if not _is_unedited(git, name, versions, result.content or b""):
        raise unfit_key(path, key, "you have edited it since the merge")
    return rule, result


def _count_conflicts(merged: MergedFile) -> int:
    blocks = [part for part in merged.text if not isinstance(part, bytes)]
    return len(blocks or merged.conflicts)


def _as_checked_out(git: GitRepository, name: str, result: MergedForGit) -> bytes:
    """Convert the line endings of a merged file, and run filters, as a checkout does."""
    assert result.content is not None
    sha = git.run("hash-object", "-w", "--stdin", stdin=result.content).strip().decode()
    return git.run("cat-file", "--filters", f"--path={name}", sha)


def _selected_files(folder: str, paths: Sequence[str], top: str) -> dict[bytes, Stages]:
    for given in paths:
        if not _unmerged_files(folder, [given]):
            raise _no_conflict(given)
    unmerged = _unmerged_files(folder, paths)
    if not unmerged:
        raise _no_conflict(top)
    return unmerged


def _no_conflict(path: str) -> NotFound:
    return NotFound(f"git has no conflict in {path}", hint="`git status` lists them")


def _outcomes(path: bytes, result: MergedForGit | str) -> Iterator[Acceptance]:
    if isinstance(result, str):
        yield Acceptance(path, None, why_open=result)
        return
    for conflict in result.accepted:
        is_order = conflict.kind is ConflictKind.ORDER
        text = result.merged.text
        yield Acceptance(path, conflict.pointer, conflict.suggestion, is_order=is_order, text=text)
    for conflict in result.merged.conflicts:
        why = conflict.reason or (UNFIT_SUGGESTION if conflict.suggestion else NO_SUGGESTION)
        yield Acceptance(path, conflict.pointer, why_open=why)
    if result.is_clean and not result.accepted:
        yield Acceptance(path, None)
