"""The CPU time of short commands in a small repository, where the start of Python counts most.

`status`, `log -n 10` and `commit` may take as long as in Mercurial, which is written in Python,
too. The merge driver for git may take 1.5 times as long as `pyvcs status`.
"""

from __future__ import annotations

import json
import tempfile
from functools import partial
from pathlib import Path

from programs import ALL, begin, installed, make_files, path_of
from timing import EVERY, LONG, PYVCS, SHORT, Contestant, cpu_times, in_turn, row, run

FILES = 50
COMMITS = 12
DOCUMENTS = 200
SIDES = {"base": {}, "ours": {"key3": "ours"}, "theirs": {"key40": "theirs"}}


def edit(folder: Path) -> None:
    """Change one of the files."""
    with (folder / path_of(0)).open("a", encoding="utf-8") as file:
        file.write("one more line\n")


def make_repository(name: str, folder: Path, files: Path) -> None:
    """Create a repository with a short history."""
    begin(name, folder, files)
    for _ in range(COMMITS):
        edit(folder)
        for command in ALL[name].first:
            run(command, folder)


def beside_mercurial(folders: dict[str, Path]) -> None:
    """Measure the three commands."""
    logs = {"pyvcs": [*PYVCS, "log", "-n", "10"], "hg": ["hg", "log", "-l", "10"]}
    rows: dict[str, list[Contestant]] = {"status": [], "log -n 10": [], "commit": []}
    for name, folder in folders.items():
        rows["status"].append(Contestant(name, folder, [ALL[name].status]))
        rows["log -n 10"].append(Contestant(name, folder, [logs[name]]))
        rows["commit"].append(Contestant(name, folder, ALL[name].again, partial(edit, folder)))
    for command, contestants in rows.items():
        found = cpu_times(in_turn(contestants, SHORT))
        row(f"{command}, {FILES} files, CPU time", found, 1.0, beside=["hg"])


def write_sides(folder: Path, ending: str) -> None:
    """Write three versions of a document, which merge without a conflict."""
    for side, changes in SIDES.items():
        value = {f"key{number}": f"value {number}" for number in range(50)} | changes
        lines = "".join(f"{key}: {text}\n" for key, text in value.items())
        text = json.dumps(value, indent=2) if ending == "json" else lines
        (folder / side).write_text(text, encoding="utf-8")


def driver_beside_status(folder: Path, repository: Path) -> None:
    """Measure the merge driver for git."""
    status = Contestant("pyvcs status", repository, [ALL["pyvcs"].status])
    for ending in ("json", "yaml"):
        command = [*PYVCS, "git", "driver", *SIDES, "--path", f"settings.{ending}"]
        driver = Contestant("pyvcs", folder, [command], partial(write_sides, folder, ending))
        found = cpu_times(in_turn([driver, status], SHORT))
        row(f"git driver, {ending}, CPU time", found, 1.5)


def many_documents(root: Path) -> None:
    """Measure a `git merge` of documents that both sides changed, in different lines."""
    options = {"git": None, "pyvcs": [], "only-conflicts": ["--only-conflicts"]}
    contestants = []
    for name, chosen in options.items():
        folder = root / f"merge-{name}"
        folder.mkdir()
        run(["git", "init", "-q"], folder)
        for side, changes in SIDES.items():
            run(["git", "checkout", "-qb", side, *["base"] * bool(changes)], folder)
            for number in range(DOCUMENTS):
                value = {f"key{n}": f"value {number}" for n in range(50)} | changes
                (folder / f"{number}.json").write_text(json.dumps(value, indent=2), "utf-8")
            for command in ALL["git"].first:
                run(command, folder)
        if chosen is not None:
            run([*PYVCS, "git", "install-driver", "--private", *chosen], folder)
        back = partial(run, ["git", "checkout", "-q", "--detach", "ours"], folder)
        merge = ["git", "merge", "-q", "-m", "merged", "theirs"]
        contestants.append(Contestant(name, folder, [merge], back, 1 if chosen == [] else EVERY))
    row(f"git merge, {DOCUMENTS} documents, CPU time", cpu_times(in_turn(contestants, LONG)))


def main() -> None:
    """Run all measurements."""
    with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as top:
        root = Path(top)
        make_files(root / "files", FILES)
        folders = {name: root / name for name in installed("pyvcs", "hg")}
        for name, folder in folders.items():
            make_repository(name, folder, root / "files")
        beside_mercurial(folders)
        driver_beside_status(root, folders["pyvcs"])
        many_documents(root)


if __name__ == "__main__":
    main()
