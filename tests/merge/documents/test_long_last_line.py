"""A long last line needs no newline. In quadratic time, these merges would take half an hour."""

import pytest

from pyvcs.merge import merge_file


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "template"),
    [("a.yaml", b"a: %d\nb: %d\nc: %s"), ("a.toml", b"a = %d\nb = %d\nc = '%s'")],
)
def test_a_long_last_line_does_not_stall_a_merge(name: str, template: bytes) -> None:
    def version(a: int, b: int) -> bytes:
        return template % (a, b, b"QUJD" * 250_000)

    merged = merge_file(name, base=version(1, 1), ours=version(2, 1), theirs=version(1, 2))
    assert merged.value == version(2, 2)
