"""The rules that a program passes to `merge_file` add to the built-in ones."""

import pytest

from pyvcs.merge import merge_file


def project(version: int, dependencies: str) -> bytes:
    return f"[project]\nversion = {version}\ndependencies = [{dependencies}]\n".encode()


BASE, OURS, THEIRS = project(1, '"a"'), project(5, '"a", "b"'), project(2, '"a", "c"')


def test_built_in_rules_stay() -> None:
    rules = {"/project/version": "max"}
    merged = merge_file("pyproject.toml", base=BASE, ours=OURS, theirs=THEIRS, rules=rules)
    assert merged.value == project(5, '"a", "b", "c"')
    assert not merged.warnings


def test_a_declared_rule_overrides_a_built_in_one() -> None:
    rules = {"/project/version": "max", "/project/dependencies": {"whole": True}}
    merged = merge_file("pyproject.toml", base=BASE, ours=OURS, theirs=THEIRS, rules=rules)
    assert [conflict.pointer for conflict in merged.conflicts] == ["/project/dependencies"]


def test_built_in_rules_stay_with_strict() -> None:
    theirs = project(1, '"a", "c"')
    merged = merge_file("pyproject.toml", base=BASE, ours=OURS, theirs=theirs, strict=True)
    assert merged.value == project(5, '"a", "b", "c"')


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("a.json", b'[{"name": "rent",\n"amount": %d,\n"to": "Ann",\n"approved": %d}]'),
        ("a.yaml", b"- name: rent\n  amount: %d\n  to: Ann\n  approved: %d\n"),
        ("a.toml", b'[[pay]]\nname = "rent"\namount = %d\nto = "Ann"\napproved = %d\n'),
        ("a.csv", b"name,amount,approved\nrent,%d,%d\ngas,5,0\nwater,6,0\n"),
    ],
)
def test_strict_combines_no_edits_of_a_record_without_an_identity(path: str, text: bytes) -> None:
    base, ours, theirs = text % (10, 0), text % (25, 0), text % (10, 1)
    assert merge_file(path, base=base, ours=ours, theirs=theirs).value == text % (25, 1)
    merged = merge_file(path, base=base, ours=ours, theirs=theirs, strict=True)
    assert not merged.is_clean
    assert not merged.warnings


def test_strict_leaves_text_alone() -> None:
    merged = merge_file("a.txt", base=b"a\nb\n", ours=b"z\na\nb\n", theirs=b"a\n", strict=True)
    assert (merged.value, merged.warnings) == (b"z\na\n", ())
