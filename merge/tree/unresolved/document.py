"""Read and write the values that are in conflict, in one version of a document.

An `OpenDocument` combines the text of the document with the hunks of its conflict file, and finds
the value of each hunk by its address, such as `["db", "port"]`. A *content* is such a value as JSON
text, which is how a hunk stores its sides. A missing value has an empty content.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from functools import cached_property

from pyvcs.errors import InvalidDocument
from pyvcs.merge.conflicts.conflict import ConflictHunk
from pyvcs.merge.conflicts.siblings import Siblings
from pyvcs.merge.conflicts.value_hunks import (
    Leaf,
    decode_value,
    document_value,
    encode_value,
    hides_sides,
    leaves_of,
)
from pyvcs.merge.documents.read_document import parse_document
from pyvcs.merge.documents.resolved_document import document_with_value
from pyvcs.merge.json.address import Addresses, Location, card_addresses, is_card
from pyvcs.merge.json.places import Move, unmade_moves, with_card, with_moves
from pyvcs.merge.json.pointer import join_pointer, set_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_conflict import ValueConflict, take
from pyvcs.merge.result import ConflictKind


class OpenDocument:
    """One version of a data file (JSON, YAML, etc.), together with its unresolved conflicts.

    `text` is the raw file, and `value` is its parsed data, or ABSENT if it doesn't parse. `hunks`
    maps ids to the entries of its conflict file.
    """

    def __init__(
        self, path: bytes, text: bytes, file_format: str, hunks: Iterable[ConflictHunk] = ()
    ) -> None:
        self.text = text
        self.value = document_value(path, text, file_format)
        self.hunks = {hunk.id: hunk for hunk in hunks}
        self._path = path
        self._format = file_format
        self.addresses = Addresses(self.value)

    def locate(self, hunk: ConflictHunk) -> Location:
        """Find the value that a conflict is about, and return its key path and current value."""
        return self.addresses.locate(decode_value(hunk.address))

    def is_certain_at(self, hunk: ConflictHunk) -> bool:
        """Return whether the value that a conflict is about is present or definitely deleted.

        False means that we can't tell, for example because several list items match its address.
        """
        if self.locate(hunk).value is not ABSENT:
            return True
        address = decode_value(hunk.address)
        if not self.addresses.is_deleted(address):
            return False
        if is_card(address[-1]):
            return True
        # If Bob sets /db to null, he hasn't deleted /db/port from the object that Ann still has.
        # The conflict about /db decides that.
        parent = self.addresses.locate(address[:-1]).value
        return isinstance(parent, dict if isinstance(address[-1], str) else list)

    def has_deleted_around(self, hunk: ConflictHunk) -> bool:
        """Return whether a list or object enclosing a conflict has definitely been deleted."""
        address = decode_value(hunk.address)
        return any(self.addresses.is_deleted(address[:end]) for end in range(len(address)))

    def content_at(self, hunk: ConflictHunk) -> bytes:
        """Return the file's current value at a conflict as JSON text, or b"" if it is missing."""
        return encode_value(self.locate(hunk).value)

    def contents_near(self, hunk: ConflictHunk) -> Counter[bytes]:
        """Count the values at a conflict's location, treating list positions as wildcards.

        For a conflict at /cards/2/title, this counts the titles of all cards.
        """
        values = [self.value]
        for step in decode_value(hunk.address):
            if isinstance(step, str):
                values = [v[step] for v in values if isinstance(v, dict) and step in v]
            else:
                values = [item for v in values if isinstance(v, list) for item in v]
        return Counter(map(encode_value, values))

    def listed(self, hunk: ConflictHunk) -> list[ConflictHunk]:
        """Return this document's conflict with the same id as `hunk`, in a list, or else []."""
        return [self.hunks[hunk.id]] if hunk.id in self.hunks else []

    def siblings_at(self, hunk: ConflictHunk) -> Siblings[bytes]:
        """Return the file's value at a conflict, plus the alternatives in its conflict file."""
        return Siblings.of(self.content_at(hunk), self.listed(hunk))

    @cached_property
    def text_leaves(self) -> frozenset[Leaf]:
        """The scalars and string lines in the file itself, ignoring its conflict file."""
        return frozenset(leaves_of(self.value))

    def all_leaves(self) -> set[Leaf]:
        """Return the scalars and string lines in both the file and its conflict file."""
        return leaves_of_hunks(self.hunks.values()) | self.text_leaves

    def with_content(
        self, hunk: ConflictHunk, content: bytes, *, like: Iterable[bytes]
    ) -> OpenDocument | None:
        """Return a copy of the document with a conflicting value set to `content` (JSON text).

        Returns None if the value can't be written there. `like` gives other versions of the file,
        from which the value's formatting is copied.
        """
        try:
            document = parse_document(self._path, self.text, self._format)
            like = list(like)
            models = [Addresses(document_value(self._path, text, self._format)) for text in like]
            value = _with_value(document.value, hunk, decode_value(content), models)
            if value is ABSENT:
                return None
            text = document_with_value(document, value, like).content
        except InvalidDocument, ValueError:
            return None
        return OpenDocument(self._path, text, self._format, self.hunks.values())


def _with_value(
    document: Json, hunk: ConflictHunk, value: SideValue, models: Sequence[Addresses]
) -> SideValue:
    """Return a copy of `document` with `value` at a conflict's location; ABSENT on failure."""
    address, now = decode_value(hunk.address), Addresses(document)
    path, old = now.locate(address)
    if old is not ABSENT and hunk.kind is ConflictKind.MOVE:
        moves = [Move(address[0], value, models)]
        moved = with_moves(document, moves)
        return ABSENT if unmade_moves(Addresses(moved), moves) else moved
    if old is not ABSENT:
        return take(document, [(ValueConflict(path, hunk.kind, old, (old, value)), value)])
    card, *inside = next(card_addresses(address), address)
    if is_card(card) and not inside and value is not ABSENT and now.is_deleted([card]):
        for model in models:
            if model.locate([card]).value is not ABSENT:
                restored = with_card(now, value, card, model)
                return restored.document if restored else ABSENT
    (at, parent), key = now.locate(address[:-1]), address[-1]
    # Only a member can be added: an address doesn't say where an item belongs in its list.
    if not isinstance(parent, dict) or not isinstance(key, str) or value is ABSENT:
        return ABSENT
    return set_pointer(document, join_pointer((*at, key)), value)


def leaves_of_side(hunk: ConflictHunk, content: bytes) -> set[Leaf]:
    """Return the scalars and string lines in one side of a conflict, with full key paths."""
    if not content or hunk.kind is ConflictKind.MOVE:
        return set()
    above = tuple(step for step in decode_value(hunk.address) if isinstance(step, str))
    return {Leaf(above + leaf.keys, leaf.content) for leaf in leaves_of(decode_value(content))}


def leaves_of_hunks(hunks: Iterable[ConflictHunk]) -> set[Leaf]:
    """Return the scalars and string lines in all sides of the given conflicts.

    `order` and `review` conflicts are skipped, because the file already includes their changes.
    """
    leaves: set[Leaf] = set()
    for hunk in filter(hides_sides, hunks):
        for content in hunk.contents:
            leaves |= leaves_of_side(hunk, content)
    return leaves
