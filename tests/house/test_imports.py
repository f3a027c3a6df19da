"""Imports run down only, never in a circle, and the outside world is touched at the edge only.

    cli -> the door (pyvcs) -> pyvcs.server, pyvcs.git -> pyvcs.sync -> pyvcs.* -> merge -> objects

Each rule is a function from modules to findings. `ruff` knows the other rules of imports: which
modules load too slowly for the top of a file, and that names begin with `pyvcs`.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

import pytest
from house import Module, import_graph, imports_of, is_within, load_product, plant

Rule = Callable[[Mapping[str, Module]], list[str]]

LAYERS: tuple[tuple[str, ...], ...] = (
    ("pyvcs.objects.errors",),
    ("pyvcs.objects",),
    ("pyvcs.objects.backends",),
    ("pyvcs.objects.graph", "pyvcs.objects.packs"),
    ("pyvcs.objects.store",),
    ("pyvcs.merge.result", "pyvcs.merge.file_format", "pyvcs.merge.sides"),
    ("pyvcs.merge.sequence",),
    ("pyvcs.merge.text",),
    ("pyvcs.merge.json",),
    ("pyvcs.merge.rules",),
    ("pyvcs.merge.merged_file",),
    ("pyvcs.merge.documents",),
    ("pyvcs.merge.driver",),
    ("pyvcs.merge.tree",),
    ("pyvcs.merge.merge_bases",),
    ("pyvcs.merge.virtual_bases",),
    ("pyvcs.merge.canonical",),
    ("pyvcs.merge.server_merge",),
    ("pyvcs.merge.suggestions",),  # the engine ends above this line
    ("pyvcs.merge",),
    ("pyvcs.storage",),
    ("pyvcs.refs", "pyvcs.worktree"),
    ("pyvcs.history",),
    ("pyvcs.replica",),
    ("pyvcs.plumbing",),
    ("pyvcs.conflicts",),
    ("pyvcs.porcelain",),
    ("pyvcs.sync.report", "pyvcs.sync.protocol"),
    ("pyvcs.sync.transfer",),
    ("pyvcs.sync.peers",),
    ("pyvcs.sync.server",),
    ("pyvcs.sync.transports",),
    ("pyvcs.sync",),
    ("pyvcs.live",),
    ("pyvcs.git", "pyvcs.server"),
    ("pyvcs.history_reader",),
    ("pyvcs.repository",),
    ("pyvcs",),  # the door alone, not what is below
    ("pyvcs.cli",),
    ("pyvcs.__main__",),
)
"""The order of the house, from the ground up: each row may import those above it in this list."""

PLACES = {place: number for number, places in enumerate(LAYERS) for place in places}

WORLD = {
    *("fcntl", "glob", "mmap", "msvcrt", "os", "resource", "shutil", "tempfile"),
    *("ftplib", "http", "imaplib", "smtplib", "socket", "socketserver", "ssl", "urllib.request"),
    *("multiprocessing", "pty", "select", "selectors", "signal", "subprocess"),
    *("getpass", "platform", "pwd", "random", "secrets", "time", "uuid"),
}
"""Modules that reach the disk, the network, other processes, clocks or randomness."""

CALLS = {"utcnow", "today", "now", "open", "input", "breakpoint"}
"""Functions that do so and need no import, or one that is allowed."""

MAY_TOUCH_THE_WORLD = {
    "pyvcs.objects.backends": "they keep bytes on a disk or behind a network",
    "pyvcs.sync.transports": "they carry bytes to a peer",
    "pyvcs.server": "it answers requests from the network",
    "pyvcs.git": "it reads and writes repositories of git",
    "pyvcs.cli": "it is the shell around everything",
    "pyvcs.__main__": "it starts the shell",
    "pyvcs.storage.location": "it finds the folder of a repository",
    "pyvcs.storage.git_folder": "it reads the refs of git",
    "pyvcs.replica": "the composition root: opens backends, reads the clock",
    "pyvcs.objects.arguments": "it takes paths as the caller has them",
    "pyvcs.repository": "the door: takes paths as the caller has them",
    "pyvcs.sync.repair": "it clones a remote into a temporary folder to copy what is missing",
    "pyvcs.sync.bucket_repository": "it finds the folder of its cache",
    "pyvcs.sync.clone": "it makes the folder of a replica, and removes it when that fails",
    "pyvcs.worktree": "it is the working tree",
    "pyvcs.storage.parallel": "it forks a process that works beside it",
    "pyvcs.storage.config": "it reads and replaces settings files, and asks git who commits",
    "pyvcs.storage.lock": "a lock of the operating system",
    "pyvcs.storage.atomic_write": "it writes files outside the store",
    "pyvcs.plumbing.load_merge_rules": "it reads rules that are in no tree",
}


def layer(name: str) -> int:
    """How high a module stands; imports go to lower or equal numbers."""
    return PLACES[room(name)]


def room(name: str) -> str:
    """The place of a module: the longest name in LAYERS that it begins with."""
    around = [place for place in PLACES if place != "pyvcs" and is_within(name, [place])]
    return "pyvcs" if name == "pyvcs" else max(around, key=len, default="pyvcs.porcelain")


def upward_imports(modules: Mapping[str, Module]) -> list[str]:
    """Imports of a higher layer, or of another room of the same layer."""
    return [
        f"{modules[name].path}:{line}: {name} imports {target}, which stands above or beside it"
        for name, targets in import_graph(modules).items()
        for target, line in targets.items()
        if layer(target) > layer(name)
        or (layer(target) == layer(name) and room(target) != room(name))
    ]


def circles(modules: Mapping[str, Module]) -> list[str]:
    """Modules that reach themselves through their imports."""
    graph = import_graph(modules)
    return [
        f"{modules[name].path}: {name} imports itself through {next(iter(sorted(round_trip)))}"
        for name in graph
        for round_trip in [{t for t in graph[name] if name in reach(graph, t)}]
        if round_trip
    ]


def reach(graph: Mapping[str, Mapping[str, int]], start: str) -> set[str]:
    """`start` and everything that it imports, directly or not."""
    seen = {start}
    waiting = [start]
    while waiting:
        new = set(graph[waiting.pop()]) - seen
        seen |= new
        waiting += new
    return seen


def libraries_of_the_command_line(modules: Mapping[str, Module]) -> list[str]:
    """Imports of click outside `cli`."""
    return [
        f"{module.path}:{found.line}: imports {found.target}, which only cli/ may know"
        for module in modules.values()
        for found in imports_of(module)
        if is_within(found.target, ["click"]) and not is_within(module.name, ["pyvcs.cli"])
    ]


def touches_of_the_world(modules: Mapping[str, Module]) -> list[str]:
    """Disk, network, processes, clocks and randomness outside the rooms for them."""
    return [
        f"{module.path}:{line}: uses {what}, see MAY_TOUCH_THE_WORLD in test_imports.py"
        for module in modules.values()
        if not is_within(module.name, MAY_TOUCH_THE_WORLD)
        for line, what in world_uses(module)
    ]


def world_uses(module: Module) -> Iterator[tuple[int, str]]:
    """Line and name of everything in a module that reaches the outside world."""
    pure = layer(module.name) < PLACES["pyvcs.storage"]
    for found in imports_of(module):
        disk = pure and is_within(found.target, ["pathlib"]) and "Pure" not in found.target
        if disk or is_within(found.target, WORLD):
            yield found.line, found.target
    for node in ast.walk(module.tree):
        if not isinstance(node, ast.Call) or _last_name(node.func) not in CALLS:
            continue
        called = ast.unparse(node.func)
        clock = called.endswith((".utcnow", ".today", "datetime.now"))
        if clock or called in {"open", "input", "io.open", "breakpoint"}:
            yield node.lineno, called


def _last_name(node: ast.expr) -> str:
    """The last word of a dotted name."""
    return getattr(node, "attr", getattr(node, "id", ""))


RULES: tuple[Rule, ...] = (
    upward_imports,
    circles,
    libraries_of_the_command_line,
    touches_of_the_world,
)

VIOLATIONS: list[tuple[Rule, str, str]] = [
    (upward_imports, "objects/new.py", "import pyvcs.merge.sequence.diff\n"),
    (upward_imports, "merge/new.py", "def f():\n    from pyvcs.repository import Repository\n"),
    (upward_imports, "vcs/new.py", "DOORS = {'Session': 'pyvcs.sync.protocol.session:Session'}\n"),
    (upward_imports, "vcs/git/new.py", "from pyvcs.server import __doc__\n"),
    (upward_imports, "vcs/__init__.py", "from pyvcs.cli import commands\n"),
    (circles, "merge/merge_bases.py", "if TYPE_CHECKING:\n    from pyvcs.merge.bases2 import x\n"),
    (libraries_of_the_command_line, "merge/new.py", "import click\n"),
    (touches_of_the_world, "objects/new.py", "from pathlib import Path\n"),
    (touches_of_the_world, "merge/new.py", "def f():\n    return open('x')\n"),
    (touches_of_the_world, "vcs/new.py", "import datetime\nNOW = datetime.datetime.now()\n"),
    (touches_of_the_world, "vcs/sync/protocol/session.py", "import socket\n"),
]


@pytest.mark.parametrize("rule", RULES)
def test_the_product_keeps_the_rule(rule: Rule) -> None:
    assert rule(load_product()) == []


@pytest.mark.parametrize(("rule", "path", "source"), VIOLATIONS)
def test_the_rule_catches_a_planted_violation(
    rule: Rule, path: str, source: str, tmp_path: Path
) -> None:
    files = {
        "vcs/__init__.py": "from pyvcs.repository import Repository\n",
        "vcs/repository.py": "class Repository: ...\n",
        "vcs/sync/protocol/session.py": "",
        "vcs/server/__init__.py": "",
        "merge/merge_bases.py": "",
        "merge/bases2.py": "from pyvcs.merge import merge_bases\n",
        "merge/sequence/diff.py": "from pathlib import PurePosixPath\n",
        "objects/backends/directory.py": "import os\n",
        "cli/commands/__init__.py": "import click\n",
    }
    good = load_product(plant(tmp_path / "good", files))
    assert rule(good) == []
    findings = rule(load_product(plant(tmp_path / "bad", {**files, path: source})))
    assert any(finding.startswith(path) for finding in findings), findings
