"""Everyday commands on a large working tree, beside git, Mercurial and dulwich.

Mercurial and dulwich come from PyPI, with compiled parts. Mercurial runs without its command server
`chg`.
"""

import filecmp
import shutil
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from random import Random

from measure import MIB, Row, Scale, check, measure_command_floor, run, size_in_kib
from sample_data import Files, has_files, text_files, write_files


@dataclass(frozen=True)
class Tool:
    """A version control system, with its shell command for each step."""

    name: str
    store: str
    init: str
    commit_new_files: str
    commit: str
    status: str
    restore: str
    start_topic: str
    leave_topic: str
    merge_topic: str
    gc: str
    modified_label: str = "M"
    """The text that `status` prints before the path of an edited file."""


PYVCS = Tool(
    name="pyvcs",
    store=".pyvcs",
    init="pyvcs init",
    commit_new_files="pyvcs commit -qAm add",
    commit="pyvcs commit -qAm edit",
    status="pyvcs status --short",
    restore="pyvcs restore {path}",
    start_topic="pyvcs switch -c {topic}",
    leave_topic="pyvcs switch main",
    merge_topic="pyvcs merge -q {topic}",
    gc="pyvcs gc",
)
GIT = Tool(
    name="git",
    store=".git",
    init="git init",
    # So many new objects would start a gc, but nobody waits for it: it runs in the background.
    commit_new_files="git add . && git -c gc.auto=0 commit -qm add",
    commit="git commit -qam edit",
    status="git status --short",
    restore="git restore {path}",
    start_topic="git switch -c {topic}",
    leave_topic="git switch main",
    merge_topic="git -c gc.auto=0 merge -q --no-edit {topic}",
    gc="git gc",
)
MERCURIAL = Tool(
    name="Mercurial",
    store=".hg",
    init="hg init",
    commit_new_files="hg commit -qAm add",
    commit="hg commit -qm edit",
    status="hg status",
    restore="hg revert {path}",
    start_topic="hg branch {topic}",
    leave_topic="hg update default",
    merge_topic="hg merge -q {topic} && hg commit -qm merge",
    gc="true",  # Mercurial needs none
)
DULWICH = Tool(
    name="dulwich",
    store=".git",
    init="dulwich init",
    # As for git, an automatic gc does not count.
    commit_new_files="dulwich add . && GIT_AUTO_GC=0 dulwich commit -m add",
    commit="GIT_AUTO_GC=0 dulwich commit -a -m edit",
    status="dulwich status",
    restore="dulwich restore {path}",
    start_topic="dulwich switch -c {topic} HEAD",
    leave_topic="dulwich switch main",
    merge_topic="GIT_AUTO_GC=0 dulwich merge {topic}",
    gc="dulwich gc",
    modified_label="Changes not staged for commit:",
)
TOOLS = (PYVCS, GIT, MERCURIAL, DULWICH)


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the commands. Each step goes on in the repositories of the step before."""
    files = text_files(scale.size(10_000))
    return [
        first_commit(folder, scale, files),
        space(folder, files),
        *status_and_commit(folder, scale, files, TOOLS),
        merge(folder, scale, files),
        large_file(folder, scale),
    ]


def first_commit(folder: Path, scale: Scale, files: Files) -> Row:
    """Commit all files to a new repository."""
    row = Row(f"commit {len(files):,} new files")
    for tool in TOOLS:
        write_files(folder / tool.name, files)
    for _ in scale.runs(3):
        for tool in TOOLS:
            tree = folder / tool.name
            shutil.rmtree(tree / tool.store, ignore_errors=True)
            _shell(tree, tool.init)
            with row.cpu_time(tool.name):
                _shell(tree, tool.commit_new_files)
            _check_committed(tree, tool)
        measure_command_floor(row)
    return row


def space(folder: Path, files: Files) -> Row:
    """Measure the size of each repository after a gc."""
    row = Row(f"space for {len(files):,} files", unit="KiB")
    for tool in TOOLS:
        _shell(folder / tool.name, tool.gc)
        row.add(tool.name, size_in_kib(folder / tool.name / tool.store))
    return row


def status_and_commit(folder: Path, scale: Scale, files: Files, tools: Sequence[Tool]) -> list[Row]:
    """Edit one file, ask for the status, and commit."""
    status = Row(f"status of {len(files):,} files")
    commit = Row(f"commit 1 of {len(files):,} files")
    for number in scale.runs(7):
        path = list(files)[number]
        for tool in tools:
            tree = folder / tool.name
            write_files(tree, {path: files[path] + b"one more line\n"})
            with status.cpu_time(tool.name):
                output = _shell(tree, tool.status)
            expected = [*tool.modified_label.split(), path]
            check(output.split() == expected, f"{tool.name} shows a wrong status: {output}")
            with commit.cpu_time(tool.name):
                _shell(tree, tool.commit)
            _check_committed(tree, tool)
        measure_command_floor(status, commit)
    return [status, commit]


def merge(folder: Path, scale: Scale, files: Files) -> Row:
    """Merge two branches, each of which changed a different tenth of the files."""
    our_paths = list(files)[0::10]
    their_paths = list(files)[1::10]
    row = Row(f"merge, {len(our_paths):,} changed files a side")
    for number in scale.runs(3):
        topic = f"topic{number}"
        new_line = f"edit {number}\n".encode()
        ours = {path: files[path] + new_line for path in our_paths}
        theirs = {path: files[path] + new_line for path in their_paths}
        for tool in TOOLS:
            tree = folder / tool.name
            _shell(tree, tool.start_topic.format(topic=topic))
            write_files(tree, theirs)
            _shell(tree, tool.commit)
            _shell(tree, tool.leave_topic)
            write_files(tree, ours)
            _shell(tree, tool.commit)
            with row.cpu_time(tool.name):
                _shell(tree, tool.merge_topic.format(topic=topic))
            check(has_files(tree, ours | theirs), f"the merge of {tool.name} lost an edit")
            _check_committed(tree, tool)
        measure_command_floor(row)
    return row


def large_file(folder: Path, scale: Scale) -> Row:
    """Commit one file that can't be compressed, like a video."""
    size_mib = scale.size(200)
    row = Row(f"commit a new file of {size_mib} MiB")
    original = folder / "video"
    original.write_bytes(Random(1).randbytes(size_mib * MIB))
    for tool in TOOLS:
        tree = folder / f"video-{tool.name}"
        tree.mkdir()
        _shell(tree, tool.init)
        copy = shutil.copyfile(original, tree / "video")
        row.cpu_time_and_memory(tool.name, tree, "sh", "-c", tool.commit_new_files)
        copy.unlink()
        _shell(tree, tool.restore.format(path=copy.name))
        check(filecmp.cmp(original, copy, shallow=False), f"{tool.name} changed the large file")
    return row


def _shell(tree: Path, command: str) -> str:
    return run(tree, "sh", "-c", command)


def _check_committed(tree: Path, tool: Tool) -> None:
    check(not _shell(tree, tool.status), f"{tool.name} left changes uncommitted")
