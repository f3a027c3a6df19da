"""Versions that are parsed already save time, and change no answer."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.errors import InvalidDocument
from pyvcs.merge.documents.document import Document
from pyvcs.merge.documents.read_document import formats_of, parse_document
from support.generators.drawn_sources import drawn_source, edited_source

seeds = st.integers(0, 2**64)


@pytest.fixture(autouse=True, scope="module")
def _reuse_even_short_texts() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as settings:
        settings.setattr("pyvcs.merge.documents.reparse.MIN_CUT", 0)
        yield


def drawn_versions(kind: str, rng: Random) -> list[bytes]:
    """Return a text, and two edits of it."""
    base = drawn_source(kind, rng)
    sides = [edited_source(kind, base, rng) for _ in range(2)]
    return [text.encode() for text in (base, *sides)]


def outcome(parse: Callable[[], Document]) -> object:
    """Return all that a document says, or why it is invalid."""
    try:
        found = parse()
    except InvalidDocument as error:
        return repr(error)
    return found.content, repr(found.value), found.style, found.is_stream, found.node(found.style)


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["yaml", "toml"])
@given(seed=seeds)
def test_they_change_no_value_no_position_and_no_error(kind: str, seed: int) -> None:
    rng = Random(seed)
    contents = drawn_versions(kind, rng)
    parsed: list[Document] = []
    for content in rng.sample(contents, rng.randint(1, 3)):
        with suppress(InvalidDocument):
            version = next(formats_of(kind)).read(content)
            parsed.append(version.as_stream() if kind == "yaml" and rng.random() < 0.3 else version)
    for content in contents:
        parse = partial(parse_document, f"a.{kind}".encode(), content)
        assert outcome(partial(parse, parsed=parsed)) == outcome(parse)


@pytest.mark.parametrize(
    ("path", "content", "other"),
    [
        (b"a.json", b"{}", parse_document(b"a.json", b'{\r\n\t"a" : "\\u00fc"\r\n}')),
        (b"a.yaml", b"a: 1\n", parse_document(b"a.yaml", b"a: 1\n").as_stream()),
        (b"a.yaml", b"a = 1\n", parse_document(b"a.toml", b"a = 1\n")),
    ],
    ids=["style", "stream", "format"],
)
def test_they_do_not_pass_on_how_they_were_read(
    path: bytes, content: bytes, other: Document
) -> None:
    parse = partial(parse_document, path, content)
    assert outcome(partial(parse, parsed=[other])) == outcome(parse)
