"""Each known bug in docs/reference/rare-limits.md has a test that fails until it is fixed.

An item of the list gives the names of its tests in HTML comments, which readers don't see.
"""

from __future__ import annotations

import ast
import re

from support.page_examples import reference_page
from support.project_files import ROOT

_, *BUGS = reference_page("rare-limits.md").partition("\n## Known bugs")[2].split("\n- ")


def expected_failures() -> set[str]:
    """Return the names of the tests that are expected to fail, for some or all parameters."""
    names = set()
    for path in ROOT.glob("tests/**/test_*.py"):
        source = path.read_text(encoding="utf-8")
        if "xfail" not in source and "known_bug" not in source:
            continue
        marks = [
            "xfail",
            "known_bug",
            *re.findall(r"^(\w+) = pytest.mark.xfail", source, re.MULTILINE),
        ]
        for node in ast.parse(source).body:
            if isinstance(node, ast.FunctionDef) and re.search("|".join(marks), ast.unparse(node)):
                names.add(node.name)
    return names


def test_each_known_bug_has_a_test_that_is_expected_to_fail() -> None:
    """If you have fixed a bug and removed its mark, delete its item, too."""
    failing = expected_failures()
    assert BUGS
    for bug in BUGS:
        tests = set(re.findall(r"<!-- (\w+) -->", bug))
        assert tests, bug
        assert tests <= failing, bug
