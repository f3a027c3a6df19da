"""Give values their quotes and tags back after a user's choice was written into a document.

Idea.        `"no"`, `no` and `!Ref no` are one value for us, but not for other loaders. A writer
             that finds no text to copy, as after a rename, picks a spelling by itself. So we look
             up each newly written value in the text that it can have come from.
             In JSON, the writer would spread a moved record over several lines, so it gets its
             whole text back.
Invariant.   A value changes only if that text has it under the same key, or also as a list item,
             and never in the spelling that was written. So a newly typed value stays as it is.
Cost.        Linear in the parts in which the texts differ, times their depth.
Not handled. The quotes of keys, and the comments in a value that is written anew. A value that has
             several spellings in that text may get the wrong one of them.
"""

import re
from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import repeat
from typing import NamedTuple

from pyvcs.errors import CannotWrite, InvalidDocument
from pyvcs.merge.documents.check_quotes import quotes_count
from pyvcs.merge.documents.document import Document, with_parts
from pyvcs.merge.documents.node import Node
from pyvcs.merge.documents.pieces import ValueText
from pyvcs.merge.documents.write_document import EditedPart, ValueWriter, indentation
from pyvcs.merge.json.equality import ValueKeys, canonical_text, identical_values
from pyvcs.merge.json.items.match_items import card_name

_TAG_AND_ANCHOR = re.compile(r"(?:(?:(?P<tag>!\S*)|(?P<anchor>&\S+))\s+)*", re.ASCII)


class _Spelling(NamedTuple):
    """What decides the type of a value, besides its characters."""

    tag: str
    needs_its_quotes: bool


class _Found(NamedTuple):
    """A value in a text, and its key. A list item has none."""

    key: str | None
    node: Node

    @property
    def place(self) -> tuple[str | None, bool]:
        """The part of the `identity` that is quick to find: the key, and if it is a container."""
        return self.key, isinstance(self.node.value, (dict, list))

    @property
    def identity(self) -> tuple[str | None, str]:
        return self.key, canonical_text(self.node.value)


def with_spellings_kept(
    written: Document, old: Document, like: Iterable[bytes], *, parsed: Sequence[Document] = ()
) -> Document:
    """Return a document that was `written` over `old`, with the quotes and tags of its new values.

    These come from `old`, or from the versions in `like`. Raises CannotWrite if they disagree.
    """
    if written.format.name == "json" and not old.trivia:  # With comments, `like` was the model.
        return _with_records_kept(written, old, like, parsed)
    if written.format.name not in ("yaml", "toml") or written.text == old.text:
        return written
    whole = written.as_stream() if old.is_stream else written
    before, after = old.node(old.style), whole.node(whole.style)
    candidates = list(_only_in(before, after))
    for content in like:
        with suppress(InvalidDocument):
            candidates += _only_in(old.read_like(content, parsed).node(old.style), before)
    changed = list(_only_in(after, before))
    # To compare a container means to visit all its values, so we do it only where it can matter.
    in_doubt = {it.place for it in candidates + changed if any(_spelling(it.node, written))}
    sources: dict[tuple[str | None, str], set[_Spelling]] = defaultdict(set)
    for source in (it for it in candidates if it.place in in_doubt):
        sources[source.identity].add(_spelling(source.node, written))
    parts = []
    for new in (it for it in changed if it.place in in_doubt):
        spellings = sources.get(new.identity)
        if spellings and _spelling(new.node, written) not in spellings:
            parts.append(_respelled(new.node, spellings, written))
    return with_parts(whole, parts, whole.value) if parts else written


def _with_records_kept(
    written: Document, old: Document, like: Iterable[bytes], parsed: Sequence[Document]
) -> Document:
    """Give the newly written records of JSON the text that they have in `old`, or else in `like`.

    A record that was also edited only gets its text back if that was one line.
    """
    before, after, keys = old.node(old.style), written.node(old.style), ValueKeys()
    if after.text != written.text:
        return written  # The file has got another indentation.

    def records(node: Node, other: Node) -> dict[Hashable, Node | None]:
        """Return the records that differ, by name. Each list may count its own, so two are None."""
        found: dict[Hashable, Node | None] = {}
        for key, item in _only_in(node, other):
            if key is None and item is not node and isinstance(item.value, dict):
                name = card_name(item.value, keys)
                found[name] = None if name in found else item
        return found

    changed, sources = records(after, before), records(before, after)
    for content in like if changed.keys() - sources.keys() else ():
        with suppress(InvalidDocument):
            sources = records(old.read_like(content, parsed).node(old.style), before) | sources
    writer = ValueWriter(*old.format.formatting(old.style))
    parts: list[EditedPart] = []
    for name, new in changed.items():
        source = sources.get(name)
        if new is None or source is None or (parts and new.start < parts[-1].end):
            continue
        if identical_values(source.value, new.value):
            text = _text(source).replace("\n" + _margin(source), "\n" + _margin(new))
        elif "\n" in _text(new) and "\n" not in _text(source):
            texts = None, ValueText(source, source.start, 0), None
            text = writer.write(new.value, texts, column=0, label_width=0, indent=_margin(new))
        else:
            continue
        parts.append(EditedPart(new.start, new.end, text, new.value))
    return with_parts(written, parts, written.value) if parts else written


def _margin(node: Node) -> str:
    """Return the indentation of the line in which a value starts."""
    return indentation(node.text[max(node.text.rfind("\n", 0, node.start), 0) : node.start], "")


def _only_in(node: Node, other: Node | None, key: str | None = None) -> Iterator[_Found]:
    """Yield a value and all that are inside it, except where `other` has the same text."""
    if other and _text(other) == _text(node):
        return
    yield _Found(key, node)
    if not isinstance(node.value, (dict, list)):
        return
    if other and not isinstance(other.value, (dict, list)):
        other = None
    # Most members are unchanged, so we compare their texts before we make their nodes.
    unchanged = set(_member_texts(other)) if other else set()
    members, others = node.members, other.members if other else ()
    keys = other.value if other and isinstance(other.value, dict) else ()
    index_of: dict[str | None, int] = {name: index for index, name in enumerate(keys)}
    for index, (name, text) in enumerate(_member_texts(node)):
        if (name, text) not in unchanged:
            counterpart = others[index_of[name]].node if name in index_of else None
            yield from _only_in(members[index].node, counterpart, name)


def _member_texts(node: Node) -> Iterator[tuple[str | None, str]]:
    """Yield the key and the text of each value in a container. A list item has no key."""
    members = node.members
    keys = node.value if isinstance(node.value, dict) else repeat(None)
    for key, start, shape in zip(keys, members.starts, members.shapes, strict=False):
        yield key, node.text[start + shape.value_start : start + shape.value_end]


def _text(node: Node) -> str:
    return node.text[node.start : node.end]


def _prefix(node: Node) -> re.Match[str]:
    """Match the tag and the anchor of a value, but not those of the first key in a block."""
    end = min(node.members.starts, default=node.end) if node.is_block else node.end
    match = _TAG_AND_ANCHOR.match(node.text, node.start, max(end, node.start))
    assert match is not None
    return match


def _spelling(node: Node, document: Document) -> _Spelling:
    prefix = _prefix(node)
    has_quotes = (
        quotes_count(node.value, document) and node.text[prefix.end() : node.end] != node.value
    )
    return _Spelling(prefix["tag"] or "", has_quotes)


def _respelled(node: Node, spellings: set[_Spelling], document: Document) -> EditedPart:
    """Return the edit that gives a value its only spelling. Raises CannotWrite if there is none."""
    wanted, *others = spellings
    if others or node.is_block:
        raise CannotWrite("a value would lose its quotes or its tag")
    prefix = _prefix(node)
    text = "".join(f"{word} " for word in (prefix["anchor"], wanted.tag) if word)
    if not quotes_count(node.value, document):
        return EditedPart(node.start, prefix.end(), text, node.value)
    text += f'"{node.value}"' if wanted.needs_its_quotes else str(node.value)
    return EditedPart(node.start, node.end, text, node.value)
