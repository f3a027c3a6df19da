"""The rules that a program passes to `merge_file` add to the built-in ones."""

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
