"""Read the values of a document in its versions, and follow them from one to another."""

from collections.abc import Collection

from pyvcs.errors import InvalidDocument, PathUnknown
from pyvcs.merge.documents.document import Document
from pyvcs.merge.documents.read_document import parse_document
from pyvcs.merge.file_format import RULES_PATH, format_of
from pyvcs.merge.json.address import identities_at
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.json_diff import find_previous_paths
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer, split_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.tree.side import rules_in
from pyvcs.merge.values.compare import compare
from pyvcs.merge.values.selector import Selector, is_pattern, name_in
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import in_quotes, path_argument
from pyvcs.queries.blame_search import FileVersion, FileVersions, Suspects
from pyvcs.queries.commit_files import file_in
from pyvcs.queries.value_diff import nothing_in_document

_MAX_CACHED_DOCUMENTS = 8
_SAMPLE_COUNT = 8
_SAMPLE_BYTES = 1_000


class DocumentValues:
    """The `Values` of a document. A position is a pointer, at which there may be nothing.

    The rules of `rules_from` say how to recognize records, also in older versions.
    Raises InvalidDocument if the file has no values in `commit`, and PathUnknown if it is missing.
    """

    def __init__(
        self, versions: FileVersions, commit: Oid, path: bytes, *, rules_from: Oid
    ) -> None:
        replica = versions.replica
        self.newest = FileVersion(path, file_in(replica, commit, path))
        self.cache_key = ("values", path, versions.at(rules_from, RULES_PATH))
        self._versions = versions
        tree = replica.history.graph.tree(rules_from)
        self.rules = rules_for_path(rules_in(replica.store, tree), path)
        self._documents: dict[Oid, Json | InvalidDocument] = {}
        self._latest: Document | None = None
        self._keys = ValueKeys()
        if isinstance(error := self._read(self.newest), InvalidDocument):
            raise InvalidDocument(
                f"{in_quotes(path)} in {commit.short()} has no values: {error}",
                hint=f"`pyvcs blame {path_argument(path)}` shows lines",
            )

    def _read(self, file: FileVersion) -> Json | InvalidDocument:
        if file.oid not in self._documents:
            if len(self._documents) > _MAX_CACHED_DOCUMENTS:
                self._documents.clear()
                self._keys = ValueKeys()  # They would keep all versions in memory.
            try:
                content = self._versions.read(file)
                is_alike = self._latest and _have_common_text(self._latest.content, content)
                like = self._latest if is_alike else None
                self._latest = parse_document(file.path, content, like=like)
                self._documents[file.oid] = self._latest.value
            except InvalidDocument as error:
                self._documents[file.oid] = error
        return self._documents[file.oid]

    def _document(self, file: FileVersion) -> Json:
        """Return the value of a version. In one that doesn't parse, no pointer finds anything."""
        document = self._read(file)
        return None if isinstance(document, InvalidDocument) else document

    def is_valid(self, file: FileVersion) -> bool:
        """Return whether a version parses."""
        return not isinstance(self._read(file), InvalidDocument)

    def plain_pointer(self, selector: Selector) -> str | None:
        """Return the JSON pointer that a selector is, or None if that needs a comparison."""
        if is_pattern(selector.steps):
            return None
        names = list(map(name_in, selector.steps))
        is_toml = format_of(self.newest.path) == "toml"  # Its header `[a.b]` is a single key.
        for depth, name in enumerate(names):
            parent = self.value(self.newest, join_pointer(names[:depth]))
            if isinstance(parent, list) and not bytes.isdigit(name.encode(errors="replace")):
                return self._field_of_card(selector)
            if is_toml and isinstance(parent, dict) and name not in parent:
                return None
        return join_pointer(names)

    def _field_of_card(self, selector: Selector) -> str | None:
        """Return the pointer of a scalar. A comparison would guess moves, and ignore their rule."""
        for pointer in self.selected(selector) if self.rules.has_moves else ():
            if not isinstance(self.value(self.newest, pointer), dict | list):
                return pointer
        return None

    def selected(self, selector: Selector) -> list[str]:
        """Return the JSON pointers that a selector means in the newest version."""
        as_new = compare(self.newest.path, None, self._versions.read(self.newest), self.rules)
        return [change.pointer for change in as_new.find(selector) or ()]

    def position(self, pointer: str) -> str:
        """Return the position of a pointer in the newest version."""
        return pointer

    def nothing_at(self, pointer: str) -> PathUnknown:
        """Return the error for a pointer that leads nowhere."""
        return nothing_in_document(self.newest.path, pointer)

    def value(self, file: FileVersion, position: str) -> SideValue:
        """Return the value at a position, or ABSENT."""
        return resolve_pointer(self._document(file), position)

    def pointer(self, file: FileVersion, position: str) -> str:  # noqa: ARG002 - as for tables
        """Return the pointer of a position."""
        return position

    def records(self, file: FileVersion, position: str) -> tuple[dict[str, Json], ...]:
        """Return the ids and names of the records that a position is in, outermost first."""
        document, steps = self._document(file), split_pointer(position)
        while resolve_pointer(document, join_pointer(steps)) is ABSENT:
            steps.pop()
        return tuple(identities_at(document, tuple(steps), self.rules))

    def find_unchanged(
        self, earlier: FileVersion, later: FileVersion, suspects: Suspects[str]
    ) -> list[str | None]:
        """Return the earlier pointer of each value that is equal there, or missing in both."""
        if not (self.is_valid(earlier) and self.is_valid(later)):
            return [None] * len(suspects.positions)
        found = self._previous(earlier, later, suspects.positions, changed_too=False)
        others = set(suspects.positions).difference(found)
        for missing in (each for each in others if self.value(later, each) is ABSENT):
            before = self.follow(earlier, later, missing)
            if before is not None and self.value(earlier, before) is ABSENT:
                found[missing] = before
        return [found.get(pointer) for pointer in suspects.positions]

    def follow(self, earlier: FileVersion, later: FileVersion, position: str) -> str | None:
        """Return the earlier position of a value, even if it has changed, or is missing in one.

        Returns None if it is in a new item of a list: an index says nothing about a missing item.
        """
        old, new = self._document(earlier), self._document(later)
        steps = split_pointer(position)
        prefixes = [join_pointer(steps[:length]) for length in range(len(steps) + 1)]
        present = [prefix for prefix in prefixes if resolve_pointer(new, prefix) is not ABSENT]
        found = self._previous(earlier, later, present, changed_too=True)
        # A card may have moved into a list that is new.
        depth = max(map(prefixes.index, found))
        pointer = found[prefixes[depth]]
        for step in steps[depth:]:
            if isinstance(resolve_pointer(old, pointer), list):
                return None
            pointer += join_pointer([step])
        return pointer

    def source(self, earlier: FileVersion, later: FileVersion, position: str) -> str | None:
        """Return the earlier pointer of a card that has come from another list, or None."""
        around, _, step = position.rpartition("/")
        if not (self.rules.has_moves and step.isdigit()):
            return None
        found = self._previous(earlier, later, [around, position], changed_too=True)
        old = found.get(position)
        return old if old and old.rpartition("/")[0] != found.get(around) else None

    def _previous(
        self,
        earlier: FileVersion,
        later: FileVersion,
        pointers: Collection[str],
        *,
        changed_too: bool,
    ) -> dict[str, str]:
        old, new = self._document(earlier), self._document(later)
        return find_previous_paths(
            old,
            new,
            pointers,
            changed_too=changed_too,
            keys=self._keys,
            rules=self.rules,
        )


def _have_common_text(old: bytes, new: bytes) -> bool:
    """Return False if nearly all records differ. Then it is quicker to parse `new` by itself."""
    starts = range(0, len(new), len(new) // _SAMPLE_COUNT + 1)
    return any(new[start : start + _SAMPLE_BYTES] in old for start in starts)
