"""Rebase a branch of many small commits in a large working tree, beside git.

Each commit edits one file, and main has changed another, so no contents have to be merged.
"""

from pathlib import Path

from commands import GIT, PYVCS
from measure import Row, Scale, check, measure_command_floor, run
from sample_data import has_files, text_files, write_files

TOOLS = (PYVCS, GIT)


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the rebase of one branch, each time after main has changed another file."""
    files = text_files(scale.size(10_000))
    commits = scale.size(100)
    paths = iter(list(files))
    row = Row(f"rebase {commits:,} commits among {len(files):,} files")

    def commit_an_edit(branch: str) -> None:
        path = next(paths)
        files[path] += b"one more line\n"
        for tool in TOOLS:
            tree = folder / tool.name
            run(tree, tool.name, "switch", branch)
            write_files(tree, {path: files[path]})
            run(tree, "sh", "-c", tool.commit)

    for tool in TOOLS:
        write_files(folder / tool.name, files)
        for command in (tool.init, tool.commit_new_files, tool.gc, f"{tool.name} branch topic"):
            run(folder / tool.name, "sh", "-c", command)
    for _ in range(commits):
        commit_an_edit("topic")
    for _ in scale.runs(3):
        commit_an_edit("main")
        for tool in TOOLS:
            tree = folder / tool.name
            run(tree, tool.name, "switch", "topic")
            row.cpu_time_and_memory(tool.name, tree, tool.name, "rebase", "main")
            check(has_files(tree, files), f"the rebase of {tool.name} lost an edit")
            rebased = run(tree, tool.name, "log", "--format=%s", "main..topic").splitlines()
            check(len(rebased) == commits, f"the rebase of {tool.name} lost a commit")
        measure_command_floor(row)
    return [row]
