"""Files and functions stay small enough to read."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path

from house import ROOMS, ROOT

MAX_FILE = 600
MAX_FUNCTION = 60
"""Without the docstring, in which an algorithm explains itself at length."""


def oversized(path: Path) -> Iterator[str]:
    """Yield the file, if it has too many lines, and its functions that have too many."""
    source = path.read_text(encoding="utf-8")
    lines = source.count("\n")
    if lines > MAX_FILE:
        yield f"{path}: {lines} lines, more than {MAX_FILE}"
    for node in ast.walk(ast.parse(source)) if lines > MAX_FUNCTION else ():
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            length = function_lines(node)
            if length > MAX_FUNCTION:
                yield f"{path}:{node.lineno}: {node.name} has {length} lines, not {MAX_FUNCTION}"


def function_lines(node: ast.FunctionDef | ast.AsyncFunctionDef) -> int:
    """Count from the `def` to the last line, without the docstring."""
    docstring = node.body[0] if ast.get_docstring(node, clean=False) is not None else None
    explained = (docstring.end_lineno or 0) - docstring.lineno + 1 if docstring else 0
    return (node.end_lineno or 0) - node.lineno + 1 - explained


def test_files_and_functions_are_small() -> None:
    folders = (*ROOMS, "tests", "benchmarks")
    files = [path for folder in folders for path in sorted((ROOT / folder).rglob("*.py"))]
    assert [finding for path in files for finding in oversized(path)] == []


def test_counts_lines_without_docstrings(tmp_path: Path) -> None:
    path = tmp_path / "long.py"
    body = "\n".join(f"    x = {n}" for n in range(MAX_FUNCTION))
    docstring = '    """Explain.' + "\n" * 90 + '    """'
    source = f"async def f():\n{body}\ndef g():\n{docstring}\n{body[:-10]}\n"
    path.write_text(source + "#\n" * (MAX_FILE + 1 - source.count("\n")))
    assert [finding.split(": ")[1] for finding in oversized(path)] == [
        "601 lines, more than 600",
        "f has 61 lines, not 60",
    ]
