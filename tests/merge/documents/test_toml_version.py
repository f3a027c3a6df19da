"""Merges read TOML 1.0, whichever `tomli` is installed.

Newer versions of `tomli` also read TOML 1.1, so we refuse its additions ourselves, and have to
learn any further ones. An upper bound would keep other packages from being installed beside pyvcs.
"""

import pytest

from pyvcs.errors import InvalidDocument
from pyvcs.merge.documents.read_toml import load_toml


@pytest.mark.parametrize(
    "value",
    [
        *("{\n}", "[{ a = [1],\r\n b = 2 }]", "{ a = 1 # why\n}", '{ a = "b", }'),
        *(r'"\e"', r'"""\x41"""', r'"\\\e"', r'{ "\x41" = 1 }'),
        *("07:30", "[07:30:00,07:30]", "2026-01-02T07:30+01:00", "2026-01-02 07:30Z"),
    ],
)
def test_what_only_toml_1_1_allows_is_refused(value: str) -> None:
    with pytest.raises(InvalidDocument, match="not TOML"):
        load_toml(f"key = {value}\n")


@pytest.mark.parametrize(
    "value",
    [
        *("{ a = [\n1,\n] }", '{ a = """\n""" }', '{ a = 1, "b" = "c" }', '",}" # {'),
        *(r"'\e'", r'"\\x41"', r'1 # "\e"', '"""\\\nend"""'),
        *('"07:30"', "07:30:00", "2026-01-02T07:30:00-01:00", "2026-01-02 07:30:00.5+01:00"),
    ],
)
def test_what_only_looks_like_toml_1_1_is_read(value: str) -> None:
    assert "key" in load_toml(f"key = {value}\n")
