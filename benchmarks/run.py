"""Run the benchmarks, and print their ratios. A full run also writes RESULTS.md and chart.svg."""

import argparse
import os
import shutil
import sys
import sysconfig
import tempfile
import time
from pathlib import Path

import chart
import commands
import conflict_memory
import data_rules
import document_store
import fleet
import git_driver
import git_host
import history
import idle_watch
import json_merges
import large_blame
import large_documents
import large_table
import line_merges
import lock_conflict
import long_history
import many_writers
import rebase
import replication
import report
import restore_column
import servers
import sync_conflict
import value_history
import web_backend
import wide_records
from measure import BenchmarkFailed, Row, Scale, run

BENCHMARKS = {
    "commands": commands.benchmark,
    "rebase": rebase.benchmark,
    "history": history.benchmark,
    "long_history": long_history.benchmark,
    "large_blame": large_blame.benchmark,
    "value_history": value_history.benchmark,
    "git_driver": git_driver.benchmark,
    "git_host": git_host.benchmark,
    "large_documents": large_documents.benchmark,
    "large_table": large_table.benchmark,
    "restore_column": restore_column.benchmark,
    "data_rules": data_rules.benchmark,
    "lock_conflict": lock_conflict.benchmark,
    "sync_conflict": sync_conflict.benchmark,
    "conflict_memory": conflict_memory.benchmark,
    "wide_records": wide_records.benchmark,
    "json_merges": json_merges.benchmark,
    "web_backend": web_backend.benchmark,
    "line_merges": line_merges.benchmark,
    "document_store": document_store.benchmark,
    "replication": replication.benchmark,
    "servers": servers.benchmark,
    "many_writers": many_writers.benchmark,
    "watched_edit": replication.watched_edit,
    "fleet": fleet.benchmark,
    "fleet_with_hub": fleet.with_hub,
    "idle_watch": idle_watch.benchmark,
}

NEED_NO_PROGRAMS = ("json_merges", "web_backend", "line_merges")
"""These benchmarks only compare with Python libraries."""


def main() -> None:
    """Run the benchmarks that the command line asks for."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", nargs="?", choices=BENCHMARKS, help="run only this benchmark")
    parser.add_argument("--quick", action="store_true", help="test the benchmarks with tiny data")
    options = parser.parse_args()
    names = [options.name] if options.name else list(BENCHMARKS)
    _require_optimised_python()
    if options.name not in NEED_NO_PROGRAMS:
        _require_programs()
    versions = report.describe_versions()

    started = time.monotonic()
    rows = []
    loads = []
    with tempfile.TemporaryDirectory() as home:
        _use_default_settings(Path(home))
        for name in names:
            rows += _run_benchmark(name, Scale(is_quick=options.quick))
            loads.append(os.getloadavg()[0])
    effort = report.describe_effort(time.monotonic() - started, loads)
    print("\n".join(effort + versions), file=sys.stderr)

    # Every run builds the page, so that a quick one finds what would fail after half an hour.
    page = report.results_page(rows, effort + versions)
    is_full_run = not options.name and not options.quick
    if is_full_run:
        here = Path(__file__).parent
        (here / "RESULTS.md").write_text(page, encoding="utf-8")
        chart.draw(here)


def _require_optimised_python() -> None:
    has_option = "--enable-optimizations" in sysconfig.get_config_var("CONFIG_ARGS")
    # Debian optimises its Python, but sysconfig does not show that.
    is_from_distribution = sys.base_prefix == "/usr"
    if not (has_option or is_from_distribution):
        sys.exit(
            f"error: the Python in {sys.base_prefix} was built without --enable-optimizations\n"
            "hint: use that of your distribution: `make bench SCRATCH_PYTHON=/usr/bin/python3`"
        )


def _require_programs() -> None:
    needed = (*report.PROGRAMS, "time", "git-json-merge", "haproxy", "ssh", "sshd")
    missing = [program for program in needed if not shutil.which(program)]
    if missing:
        sys.exit(
            f"error: the benchmarks need these programs: {', '.join(missing)}\n"
            "hint: benchmarks/README.md says how to install them"
        )


def _use_default_settings(home: Path) -> None:
    """Hide the user's settings, and put the commands of this Python first on the PATH."""
    path = os.pathsep.join([str(Path(sys.executable).parent), os.environ["PATH"]])
    os.environ.clear()
    os.environ.update(PATH=path, HOME=str(home), TMPDIR=str(home), LANG="C.UTF-8", HGUSER="Ada")
    for program in ("pyvcs", "git"):
        run(home, program, "config", "--global", "user.name", "Ada")
        run(home, program, "config", "--global", "user.email", "ada@example.org")
    run(home, "git", "config", "--global", "init.defaultBranch", "main")
    # A gc in the background would change a repository while we measure it.
    run(home, "git", "config", "--global", "gc.autoDetach", "false")


def _run_benchmark(name: str, scale: Scale) -> list[Row]:
    print(f"Running {name}", file=sys.stderr)
    with tempfile.TemporaryDirectory() as folder:
        try:
            rows = BENCHMARKS[name](Path(folder), scale)
        except BenchmarkFailed as error:
            sys.exit(f"error: the benchmark {name} failed: {error}")
    print(report.ratio_table(rows), end="\n\n", flush=True)
    return rows


if __name__ == "__main__":
    main()
