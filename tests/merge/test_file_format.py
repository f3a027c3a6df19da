"""The format of a file, and binary files."""

import pytest

from pyvcs.merge.file_format import format_of, is_binary


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        (b"a.json", True),
        (b"x/nb.ipynb", True),
        (b"map.GeoJSON", True),
        (b"site.webmanifest", True),
        (b"x/composer.lock", True),
        (b"yarn.lock", False),
        (b"a.json5", False),
        (b"a.json/readme", False),
        (b"json", False),
        (b"\xff.json", True),
    ],
)
def test_names_tell_which_files_are_tried_as_json(path: bytes, expected: bool) -> None:
    assert (format_of(path) == "json") is expected


@pytest.mark.parametrize(
    ("contents", "expected"),
    [
        ((b'{"a": 1}', b" [1]", b"\xef\xbb\xbf{}"), "json"),
        ((None, b"{}", b"{}"), "json"),
        ((b"", b"{}", b"{}"), "json"),
        ((b"{}", b"{}", b"text"), None),
        ((b"", b""), None),
        ((), None),
    ],
)
def test_other_names_are_tried_as_json_if_all_versions_look_like_it(
    contents: tuple[bytes | None, ...], expected: str | None
) -> None:
    assert format_of(b"Board.tldr", *contents) == expected
    assert format_of(b"x.jsonl", *contents) == "jsonl"


def test_a_nul_among_the_first_8000_bytes_makes_a_content_binary() -> None:
    assert is_binary(b"a\0b")
    assert not is_binary(b"plain")
    assert is_binary(b"x" * 7_999 + b"\0")
    assert not is_binary(b"x" * 8_000 + b"\0")
