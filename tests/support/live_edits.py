"""Commit live edits as the server does for a page."""

import json

from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.live.edit_document import DocumentEdit, edit_documents
from pyvcs.identity import Identity
from pyvcs.merge.json.json_diff import compare_json
from pyvcs.merge.json.value import Json
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica


class Page(dict[str, int]):
    """The numbers in a document on main, as one person sees and edits them."""

    def __init__(self, replica: Replica, path: str, *, author: Identity) -> None:
        self._reader, self._path, self._author = DocumentReader(replica), path.encode(), author
        self.poll()

    def poll(self) -> Oid:
        """Load the tip, and return it."""
        self._seen = self._reader.read(self._reader.replica.refs.tips["main"], self._path)
        self.update(json.loads(self._seen.content))
        return self._seen.commit

    def flush(self, message: str = "") -> str:
        """Commit the edits, and return the id of the commit."""
        value: Json = {**self}
        changes = [change.operation for change in compare_json(self._seen.value, value)]
        edit = DocumentEdit(self._seen, "main", changes, message, self._author)
        [commit] = edit_documents(self._reader, [edit])
        assert isinstance(commit, Oid)
        self._seen = self._reader.read(commit, self._path)
        return str(commit)
