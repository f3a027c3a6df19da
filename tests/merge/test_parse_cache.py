"""A command parses a large document once, and the library shares no values between calls.

The cache stays small. A parsed document takes several times the memory of its text, and a larger
cache saves `log -p` only a sixth of its time.
"""

import pytest

from pyvcs.errors import InvalidDocument
from pyvcs.merge.documents.read_document import parse_document
from pyvcs.merge.parse_cache import (
    MAX_BYTES,
    MAX_DOCUMENTS,
    MIN_BYTES,
    cached_parse,
    caching_parses,
)

LARGE = b"a = 1" + b" " * MIN_BYTES


def test_only_the_same_content_in_the_same_format_is_shared() -> None:
    with caching_parses():
        first = parse_document(b"a.toml", LARGE)
        assert parse_document(b"b.toml", LARGE) is first
        assert parse_document(b"a.toml", LARGE.replace(b"1", b"2")).value == {"a": 2}
        assert parse_document(b"a.yaml", LARGE).value == "a = 1"


def test_outside_a_command_each_caller_gets_its_own_value() -> None:
    with caching_parses():
        first = parse_document(b"a.toml", LARGE)
    second = parse_document(b"a.toml", LARGE)
    assert second.value is not first.value
    assert parse_document(b"a.toml", LARGE).value is not second.value


def test_an_invalid_document_fails_each_time() -> None:
    with caching_parses():
        for _ in range(2):
            with pytest.raises(InvalidDocument):
                parse_document(b"a.toml", LARGE + b"]")


@pytest.mark.parametrize(
    ("size", "later", "is_kept"),
    [
        (MIN_BYTES - 1, 0, False),
        (MIN_BYTES, MAX_DOCUMENTS - 1, True),
        (MIN_BYTES, MAX_DOCUMENTS, False),
        (MAX_BYTES, 1, True),
        (MAX_BYTES + 1, 0, True),
        (MAX_BYTES + 1, 1, False),
    ],
)
def test_the_cache_keeps_the_latest_documents(size: int, later: int, *, is_kept: bool) -> None:
    with caching_parses():
        first = cached_parse("format", b"x" * size, object)
        for number in range(later):
            cached_parse("format", b"%d" % number * size, object)
        assert (cached_parse("format", b"x" * size, object) is first) == is_kept
