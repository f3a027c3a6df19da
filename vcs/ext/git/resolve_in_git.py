"""Accept suggestions in a git repository that is in the middle of a merge, rebase or cherry-pick.

Idea.        Git's index has base, ours and theirs of each file in conflict. Merge them again as the
             driver does, and accept all suggestions.
Invariant.   A file is only replaced if it is still as the merge wrote it, and only staged if it has
             no conflict left.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from pyvcs.errors import NotFound
from pyvcs.ext.git.merge_driver import MergedForGit, conflict_style, merge_for_git
from pyvcs.ext.git.run_git import GitRepository, git_worktree
from pyvcs.merge.suggestions.names import NAMES
from pyvcs.merge.text.merge_text import merge_text
from pyvcs.operations.accept import NO_SUGGESTION, UNFIT_SUGGESTION, Acceptance
from pyvcs.state.atomic_write import replace_file

_FILE_MODES = (b"100644", b"100755")
_LABEL = re.compile(rb'(?m)^([<|>])\1{6,}.*$|"([<|>])\2{6,} (?:[^"\\]|\\[^n])*')
"""A marker with its label: on a line of its own, or in a string of a notebook."""

Stages = Mapping[int, tuple[bytes, str]]
"""The mode and hash of base (1), ours (2) and theirs (3)."""


def _unmerged_files(folder: str, paths: Sequence[str] = ()) -> dict[bytes, Stages]:
    """Return the files in conflict at or below some paths, or all, by their paths from the top."""
    wanted = [f":(literal){path}" for path in paths] or [":/"]
    listed = GitRepository(folder).run("ls-files", "--unmerged", "--full-name", "-z", "--", *wanted)
    found: dict[bytes, dict[int, tuple[bytes, str]]] = {}
    for entry in listed.split(b"\0")[:-1]:
        facts, _, path = entry.partition(b"\t")
        mode, sha, stage = facts.split()
        found.setdefault(path, {})[int(stage)] = mode, sha.decode()
    return {**found}


def _resolve(git: GitRepository, path: bytes, stages: Stages) -> MergedForGit | str:
    """Accept the suggestions for a file. Return its new merge, or why it was left alone."""
    name = os.fsdecode(path)
    if obstacle := _obstacle(git, name, stages):
        return obstacle
    versions = [
        git.run("cat-file", "blob", stages[n][1]) if n in stages else b"" for n in (1, 2, 3)
    ]
    done = merge_for_git(versions, path=name, top=git.folder, accept=NAMES)
    if done.content is None or not (done.accepted or done.is_clean):
        return done
    if not _is_unedited(git, name, versions, done.content):
        redo = f"`git checkout --merge -- {name}` discards your edits"
        return f"you have edited it since the merge ({redo})"
    # Convert line endings, and run filters, as a checkout does.
    sha = git.run("hash-object", "-w", "--stdin", stdin=done.content).strip().decode()
    content = git.run("cat-file", "--filters", f"--path={name}", sha)
    place = os.path.join(git.folder, name)
    if not done.accepted and Path(place).read_bytes() == content:  # git stopped at a rename, say
        return "its content is merged; check it, then `git add` it"
    replace_file(place, content)
    if done.is_clean:
        git.run("update-index", "--add", "--", name)
    return done


def _obstacle(git: GitRepository, name: str, stages: Stages) -> str:
    """Return why a conflict is not only about content that pyvcs may merge, or ""."""
    place = os.path.join(git.folder, name)
    if not stages.keys() >= {2, 3}:
        return "one side deleted or renamed it"
    if any(mode not in _FILE_MODES for mode, _ in stages.values()):
        return "it is a link or a submodule"
    if 1 not in stages and stages[2][0] != stages[3][0]:
        return "both sides added it, with different modes"
    if os.path.islink(place) or not os.path.isfile(place):
        return "you have removed it since the merge"
    if git.run("check-attr", "-z", "merge", "--", name).split(b"\0")[2] in (b"unset", b"binary"):
        return "its attributes forbid merging it"
    return ""


def _is_unedited(git: GitRepository, name: str, versions: Sequence[bytes], new: bytes) -> bool:
    """Return whether a file is as a merge wrote it.

    Most of git's merges record that in AUTO_MERGE. For the others, repeat the merge.
    """
    sha = git.run("hash-object", "-w", "--", name).strip().decode()
    if git.attempt("rev-parse", "--verify", "-q", f"AUTO_MERGE:{name}")[1].strip() == sha.encode():
        return True
    found = _without_labels(git.run("cat-file", "blob", sha))
    by_driver = merge_for_git(versions, path=name, top=git.folder).content
    base, ours, theirs = versions
    by_lines = merge_text(base=base, ours=ours, theirs=theirs, style=conflict_style(git.folder))
    return found in (_without_labels(each or b"") for each in (new, by_driver, by_lines.content))


def _without_labels(content: bytes) -> bytes:
    return _LABEL.sub(rb"\1\2", content)


def accept_suggestions_in_git(folder: str, paths: Sequence[str] = ()) -> Iterator[Acceptance]:
    """Accept the suggestions for the conflicts of git's merge, rebase or cherry-pick.

    `paths` start at `folder`; by default, all files count. Yields what happened at each place.
    Files without conflicts are staged, and files that you have edited stay as they are. Raises
    NotFound if git has no conflict at a path.
    """
    top = git_worktree(folder) or folder
    for asked in [[path] for path in paths] or [[]]:
        if not _unmerged_files(folder, asked):
            raise NotFound(
                f"git has no conflict in {asked[0] if asked else top}",
                hint="`git status` lists them",
            )
    for path, stages in _unmerged_files(folder, paths).items():
        yield from _outcomes(path, _resolve(GitRepository(top), path, stages))


def _outcomes(path: bytes, done: MergedForGit | str) -> Iterator[Acceptance]:
    if isinstance(done, str):
        yield Acceptance(path, None, why_open=done)
        return
    for each in done.accepted:
        yield Acceptance(path, each.pointer, each.suggestion)
    for each in done.merged.conflicts:
        why = each.reason or (UNFIT_SUGGESTION if each.suggestion else NO_SUGGESTION)
        yield Acceptance(path, each.pointer, why_open=why)
    if done.is_clean and not done.accepted:
        yield Acceptance(path, None)
