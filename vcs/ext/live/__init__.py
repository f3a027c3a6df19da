"""Live documents: JSON files that several programs, pages and people edit at the same time."""

from typing import TYPE_CHECKING

from pyvcs.lazy_names import lazy_getattr

if TYPE_CHECKING:
    from pyvcs.ext.live.document import Document, ValueChange
    from pyvcs.ext.live.library import open_document
    from pyvcs.ext.live.reducer import Reducer

__all__ = ["Document", "Reducer", "ValueChange", "open_document"]

_MODULE_OF = {
    "Document": "pyvcs.ext.live.document",
    "Reducer": "pyvcs.ext.live.reducer",
    "ValueChange": "pyvcs.ext.live.document",
    "open_document": "pyvcs.ext.live.library",
}

if not TYPE_CHECKING:  # or type checkers would accept any name
    __getattr__ = lazy_getattr(__name__, _MODULE_OF)


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
