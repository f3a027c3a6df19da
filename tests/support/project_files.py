"""Parse the modules of the product, for the tests of the project's rules.

Everything is read from source, nothing is imported, so that it works on a planted tree too.
"""

import ast
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

ROOT = Path(__file__).parents[2]

PACKAGES = {"vcs": "pyvcs", "merge": "pyvcs.merge", "objects": "pyvcs.objects", "cli": "pyvcs.cli"}
"""The folders of the product, and the names they are installed under."""


@dataclass(frozen=True, slots=True)
class Module:
    """A module of the product: its name when installed, its path below the root, its source."""

    name: str
    path: str
    source: str

    def parse(self) -> ast.Module:
        """Return the syntax tree of the source."""
        return ast.parse(self.source, self.path)


@cache
def load_product(root: Path = ROOT) -> dict[str, Module]:
    """All modules of the product by name."""
    modules: dict[str, Module] = {}
    for folder, package in PACKAGES.items():
        for path in sorted((root / folder).rglob("*.py")):
            below = path.relative_to(root / folder).with_suffix("").parts
            parts = below[:-1] if below[-1] == "__init__" else below
            name = ".".join((package, *parts))
            source = path.read_text(encoding="utf-8")
            where = path.relative_to(root).as_posix()
            modules[name] = Module(name, where, source)
    return modules


def plant(root: Path, files: Mapping[str, str]) -> Path:
    """Write a small tree of files, for a rule to judge; its root."""
    for name, text in files.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    return root
