"""`git merge` with pyvcs as its merge driver, beside git alone.

git can merge these files by itself, so this shows what the driver costs.
"""

import json
import shutil
from pathlib import Path

from measure import Row, Scale, check, run
from sample_data import Files, has_files, record, write_files


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Merge documents that both sides changed, in lines that are far apart."""
    count = scale.size(20)
    plain = folder / "plain"
    _create_branches(plain, count)
    expected = _documents(count, edited=["first", "last"])

    def measure(work: str, *options: str) -> Row:
        row = Row(work)
        with_driver = shutil.copytree(plain, folder / "with-driver")
        run(with_driver, "pyvcs", "git", "install-driver", *options)
        attribute = run(with_driver, "git", "check-attr", "merge", "document0.json")
        check("pyvcs" in attribute, "git does not use the driver")
        for _ in scale.runs(3):
            for program, tree in {"pyvcs": with_driver, "git": plain}.items():
                run(tree, "git", "reset", "--hard", "ours")
                with row.cpu_time(program):
                    run(tree, "git", "merge", "-q", "--no-edit", "theirs")
                check(has_files(tree, expected), f"the merge of {program} lost an edit")
        shutil.rmtree(with_driver)
        return row

    return [
        measure(f"merge driver, {count} files"),
        measure(f"merge driver, {count} files, `--only-conflicts`", "--only-conflicts"),
    ]


def _create_branches(tree: Path, count: int) -> None:
    write_files(tree, _documents(count, edited=[]))
    run(tree, "git", "init")
    run(tree, "git", "add", ".")
    run(tree, "git", "commit", "-m", "base")
    for branch, key in {"ours": "first", "theirs": "last"}.items():
        run(tree, "git", "switch", "-c", branch)
        write_files(tree, _documents(count, edited=[key]))
        run(tree, "git", "commit", "-am", branch)
        run(tree, "git", "switch", "main")


def _documents(count: int, *, edited: list[str]) -> Files:
    files = {}
    for number in range(count):
        document = {"first": record(number), "last": record(count + number)}
        for key in edited:
            document[key]["price"] += 1
        files[f"document{number}.json"] = json.dumps(document, indent=2).encode() + b"\n"
    return files
