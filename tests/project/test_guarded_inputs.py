"""The docs name each module that starts a program or loads marshal data, with a test."""

import ast
import re
from collections.abc import Iterator
from fnmatch import fnmatchcase

import pytest

from support.project_files import ROOT, Module, load_product

DANGEROUS = (
    *("subprocess*", "webbrowser*", "multiprocessing*", "pty*", "*.ProcessPoolExecutor"),
    *("os.system", "os.popen", "os.exec*", "os.spawn*", "os.posix_spawn*", "os.startfile"),
    *("asyncio.*subprocess*", "click.edit", "click.launch", "click.echo_via_pager"),
    *("marshal.load*", "pickle*", "shelve*", "pyvcs.state.cache_file.read_cache"),
)


def imported_names_in_use(module: Module) -> Iterator[str]:
    """Yield the full names that a module imports, and those of the attributes that it uses."""
    nodes = list(ast.walk(module.parse()))
    full_names = {}
    for node in nodes:
        if isinstance(node, ast.Import | ast.ImportFrom):
            prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
            for alias in node.names:
                full_names[alias.asname or alias.name] = prefix + alias.name
    yield from full_names.values()
    for node in nodes:
        if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name):
            yield f"{full_names.get(node.value.id, '')}.{node.attr}"


def is_dangerous(module: Module) -> bool:
    names = set(imported_names_in_use(module))
    return any(fnmatchcase(name, pattern) for name in names for pattern in DANGEROUS)


def rows() -> list[str]:
    """Return the rows of the tables of inputs, without their headers."""
    page = (ROOT / "docs/internals/inputs.md").read_text(encoding="utf-8")
    return re.findall(r"^\| .*\|$(?!\n\|-)", page, re.MULTILINE)


@pytest.mark.slow
def test_the_table_names_each_module_that_starts_a_program_or_loads_marshal_data() -> None:
    named = set(re.findall(r"`(.*?)`", "".join(rows())))
    dangerous = {module.path for module in load_product().values() if is_dangerous(module)}
    assert "vcs/state/cache_file.py" in dangerous
    assert dangerous - named == set()


def test_each_row_names_tests_that_exist() -> None:
    assert rows()
    for row in rows():
        tests = re.findall(r"`(tests/.*?)::(\w+)`", row)
        assert tests, row
        for path, name in tests:
            assert f"\ndef {name}(" in (ROOT / path).read_text(encoding="utf-8"), name


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("def start():\n    from subprocess import run", True),
        ("import os as system\nsystem.execv('a', [])", True),
        ("import marshal\nload = marshal.loads", True),
        ("from marshal import loads as load", True),
        ("import marshal, os\nmarshal.dumps(os.sep)", False),
    ],
)
def test_the_check_sees_through_the_forms_of_an_import(source: str, expected: bool) -> None:
    assert is_dangerous(Module("pyvcs.new", "vcs/new.py", source)) == expected
