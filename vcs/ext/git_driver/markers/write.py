"""Show the conflicts of a file to users of git: between markers, in every format.

These texts are never stored, so they are no part of the engine, and may change.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from pyvcs.errors import InvalidDocument
from pyvcs.ext.git_driver.markers.notebooks import is_notebook, notebook_with_markers
from pyvcs.merge.display.item_chunks import item_chunks
from pyvcs.merge.display.narrow import narrow
from pyvcs.merge.documents.document import Document, replace_value
from pyvcs.merge.documents.read_document import parse_document
from pyvcs.merge.documents.spellings import with_spellings_kept
from pyvcs.merge.file.cards_in_lines import with_cards_once
from pyvcs.merge.file.merged_file import MergedFile
from pyvcs.merge.json.aliases import is_review_of_aliases
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.json.value_conflict import ValueConflicts
from pyvcs.merge.text.conflict_markers import (
    Labels,
    MarkerBlock,
    Style,
    Text,
    as_block,
    write_markers,
)
from pyvcs.merge.text.merge_text import merge_blocks
from pyvcs.merge.versions import Versions


@dataclass(frozen=True, slots=True)
class GitMarkers:
    """The markers that git asks for."""

    labels: Labels
    style: Style
    length: int

    def around_blocks(self, text: Text) -> bytes:
        """Return the result of a merge by lines with markers."""
        return write_markers(text, style=self.style, length=self.length)

    def around_lines(self, versions: Sequence[bytes]) -> bytes:
        """Return base, ours and theirs as one text with markers.

        If their lines merge cleanly, ignore the base, so that every difference gets markers.
        """
        base, ours, theirs = versions
        for old in base, b"":
            text = merge_blocks(
                base=old, ours=ours, theirs=theirs, labels=self.labels, style=self.style
            )
            if any(isinstance(part, MarkerBlock) for part in text):
                break
        return self.around_blocks(text)

    def around_items(
        self, path: bytes, merged: MergedFile, conflicts: ValueConflicts, versions: Sequence[bytes]
    ) -> bytes | None:
        """Return a merged document with markers at its conflicts; a notebook stays valid.

        `versions` are base, ours and theirs. Returns None if the sides can't be written.
        """
        try:
            document = parse_document(path, merged.content, parsed=merged.parsed)
            return self._around_items(document, conflicts, versions, merged.parsed)
        except InvalidDocument:
            return None

    def _around_items(
        self,
        document: Document,
        conflicts: ValueConflicts,
        versions: Sequence[bytes],
        parsed: Sequence[Document],
    ) -> bytes | None:
        base, _, _ = versions
        base_value = document.read_like(base, parsed).value if base else ABSENT
        values, spans = narrow(document.value, conflicts, base_value)
        _, our_value, their_value = values
        if is_notebook(our_value) and is_notebook(their_value):
            notebook = notebook_with_markers(values, self.around_lines)
            return replace_value(document, notebook).content

        def written(index: int) -> Document:
            like = [versions[index]] if versions[index] else []
            side = replace_value(document, values[index], like=like, parsed=parsed)
            return with_spellings_kept(side, document, like, parsed=parsed)

        if any(is_review_of_aliases(each.kind, each.base, each.sides) for each in conflicts):
            # The aliases of the base may have no anchor now, and the original lines hide the doubt.
            return self.around_lines([b"", written(1).content, written(2).content])
        if spans is None:  # the documents are in conflict as a whole
            return None
        documents = [written(index) for index in range(3)]
        chunks = item_chunks(documents, values, spans)
        if not any(chunk.is_conflict for chunk in chunks):
            return None
        text: Text = [
            as_block(chunk, self.labels) if chunk.is_conflict else b"".join(chunk.ours)
            for chunk in chunks
        ]
        # A conflict without a base, in which one side has nothing, is where an item has arrived.
        moved = any(c.kind == "move" or (c.base is ABSENT and ABSENT in c.sides) for c in conflicts)
        texts = Versions(*(each.content for each in documents))
        return self.around_cards(text, texts, moved=moved)

    def around_cards(self, text: Text, texts: Versions[bytes], *, moved: bool) -> bytes:
        """Return a text with markers. If a card or a row has `moved`, its conflicts become one."""
        # Git lets you take another side in each block, so both ends of a move must be in one.
        text = with_cards_once(text, texts, self.labels, moved=moved)
        if self.style == "merge":
            text = [part if isinstance(part, bytes) else part._replace(base=None) for part in text]
        # The other styles would move lines that the sides share out of the block.
        return write_markers(text, style="diff3", length=self.length)
