"""Give strings and keys their quotes back after a document was written from its values.

In YAML, `"no"` and `no` are the same value for us, but not for all loaders. In TOML, a date and a
string look alike, too. A writer that finds no text to copy chooses the quotes by itself.
"""

import re
from collections.abc import Iterator
from operator import attrgetter
from typing import NamedTuple

from pyvcs.merge.documents.document import Document, with_parts
from pyvcs.merge.documents.node import Member, Node
from pyvcs.merge.documents.write_document import EditedPart

_NEEDS_ITS_CONTEXT = re.compile(r"""\n|^[^"'].*[,\[\]{}]""")
"""Text that depends on its indentation, or that can't stand between brackets."""


class Original(NamedTuple):
    """A value and its `label`, as they were written. Its parts may be from different versions."""

    label: str
    value: Node | dict[str | int, Original]

    @classmethod
    def of(cls, member: Member) -> Original:
        """Return a member of a container, with its key or dash as the label."""
        return cls(member.node.text[member.start : member.label_end], member.node)


def with_quotes_of(original: Original, document: Document) -> Document:
    """Return a document in which the same strings and keys are quoted as in the `original`."""
    parts = sorted(_requoted(document.node(document.style), original), key=attrgetter("start"))
    return with_parts(document, parts, document.value) if parts else document


def _requoted(written: Node, original: Original) -> Iterator[EditedPart]:
    inside = original.value
    if isinstance(inside, Node):
        text = inside.text[inside.start : inside.end]
        if text == written.text[written.start : written.end]:
            return
        if isinstance(inside.value, str):
            yield from _spelled(text, inside.value, written.text, written.start, written.end)
        inside = {step: Original.of(member) for step, member in inside.members_by_step()}
    for step, member in written.members_by_step():
        if isinstance(step, str):
            yield from _spelled(
                inside[step].label, step, written.text, member.start, member.label_end
            )
        yield from _requoted(member.node, inside[step])


def _spelled(wanted: str, value: str, text: str, start: int, end: int) -> Iterator[EditedPart]:
    """Yield the `wanted` spelling for a part of a text, if only one of the two has quotes."""
    found = text[start:end]
    spellings = {wanted, found}
    is_quoted = any(each.endswith(("'", '"')) for each in spellings - {value})
    if value in spellings and is_quoted and not _NEEDS_ITS_CONTEXT.search(wanted):
        yield EditedPart(start, end, wanted, value)
