"""Live documents: JSON files that several programs, pages and people edit at the same time."""

from pyvcs.ext.live.document import Document, open_document
from pyvcs.ext.live.document_conflicts import DocumentConflict
from pyvcs.ext.live.reducer import Reducer
from pyvcs.ext.live.value_history import ValueChange

__all__ = ["Document", "DocumentConflict", "Reducer", "ValueChange", "open_document"]
